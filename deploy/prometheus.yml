# Prometheus for a three-node cluster. HTTP is on the gRPC port + 1000 unless http_port is set.
global:
  evaluation_interval: 15s
rule_files:
  - alerts.yml # add an `alerting` section to send them to your Alertmanager
scrape_configs:
  - job_name: parley # one job per cluster, with a name starting with "parley"
    scrape_interval: 5s
    scheme: https # http if the nodes have no certificates
    tls_config:
      ca_file: certs/ca.crt
    static_configs:
      - targets: ["10.0.0.1:8400", "10.0.0.2:8400", "10.0.0.3:8400"]
