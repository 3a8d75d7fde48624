# Three nodes on one machine, each in its own process: any one can fail.
#   parley server --id 1 --config config/three.yaml     (and 2, and 3)
# On real machines, use each node's host name or address; see config/five.yaml.
nodes:
  - { id: 1, host: 127.0.0.1, port: 7501, db_path: ../.parley/three/n1/parley.db }
  - { id: 2, host: 127.0.0.1, port: 7502, db_path: ../.parley/three/n2/parley.db }
  - { id: 3, host: 127.0.0.1, port: 7503, db_path: ../.parley/three/n3/parley.db }
# backup: { to: ../.parley/three/backups, every: 1h, keep: 24 }
