# Prometheus for a cluster of three. HTTP is on the gRPC port + 1000 unless http_port says otherwise.
global:
  evaluation_interval: 15s
rule_files:
  - alerts.yml # add an `alerting` section to send them to your Alertmanager
scrape_configs:
  - job_name: parley # one job for each cluster, with a name that starts with "parley"
    scrape_interval: 5s
    scheme: https # http where the nodes have no certificates
    tls_config:
      ca_file: certs/ca.crt
    static_configs:
      - targets: ["10.0.0.1:8400", "10.0.0.2:8400", "10.0.0.3:8400"]
