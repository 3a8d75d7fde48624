# Three nodes on one host, at https://localhost:8401 to 8403. See docs/operating/containers.md.
x-container: &container
  image: ${PARLEY_IMAGE:-localhost/parley}
  read_only: true
  tmpfs: /tmp
  cap_drop: [ALL]
  security_opt: [no-new-privileges]

x-node: &node
  <<: *container
  restart: unless-stopped
  stop_grace_period: 30s
  depends_on:
    certs: { condition: service_completed_successfully }
  environment:
    PARLEY_CA: /etc/parley/certs/ca.crt
    PARLEY_SERVER: node1:7400,node2:7400,node3:7400

services:
  # Renews the certificates on each `up`. Only its own volume holds the CA's key.
  certs:
    <<: *container
    entrypoint: [sh, -ec]
    command:
      - |
        [ -f certs/ca.crt ] || parley certs init
        parley certs node --replace --dir certs --config /etc/parley/parley.yaml
        parley certs client --replace --operator
        cp certs/ca.crt certs/node-* certs/client.* /etc/parley/certs/
    volumes:
      - &config ./parley.yaml:/etc/parley/parley.yaml:ro
      - certs:/etc/parley/certs
      - authority:/var/lib/parley
  node1:
    <<: *node
    command: server --id 1 --config /etc/parley/parley.yaml
    ports: ["127.0.0.1:8401:8400"]
    volumes: [*config, "certs:/etc/parley/certs:ro", "node1:/var/lib/parley"]
  node2:
    <<: *node
    command: server --id 2 --config /etc/parley/parley.yaml
    ports: ["127.0.0.1:8402:8400"]
    volumes: [*config, "certs:/etc/parley/certs:ro", "node2:/var/lib/parley"]
  node3:
    <<: *node
    command: server --id 3 --config /etc/parley/parley.yaml
    ports: ["127.0.0.1:8403:8400"]
    volumes: [*config, "certs:/etc/parley/certs:ro", "node3:/var/lib/parley"]

volumes:
  authority:
  certs:
  node1:
  node2:
  node3:
