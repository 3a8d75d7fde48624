# Behind a proxy, give every node the proxy's address as its public_url.
data_dir: /var/lib/parley
nodes:
  - { id: 1, host: node1, port: 7400, db_path: node.db, public_url: "https://localhost:8401" }
  - { id: 2, host: node2, port: 7400, db_path: node.db, public_url: "https://localhost:8402" }
  - { id: 3, host: node3, port: 7400, db_path: node.db, public_url: "https://localhost:8403" }
