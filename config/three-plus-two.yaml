# Three data nodes and two witnesses: any two data nodes can fail, even at once. A witness votes and
# keeps the log, but stores no messages and serves no clients, so it needs few resources.
# Run each node on its own machine: two witnesses on one machine fail together.
nodes:
  - { id: 1, host: 127.0.0.1, port: 7701, db_path: n1/parley.db }
  - { id: 2, host: 127.0.0.1, port: 7702, db_path: n2/parley.db }
  - { id: 3, host: 127.0.0.1, port: 7703, db_path: n3/parley.db }
  - { id: 4, host: 127.0.0.1, port: 7704, db_path: n4/parley.db, role: witness }
  - { id: 5, host: 127.0.0.1, port: 7705, db_path: n5/parley.db, role: witness }

# The base folder for relative db_paths. Default: this file's folder.
data_dir: ../.parley/three-plus-two

compaction:
  # While a data node is down, every node keeps up to this much log for it. Beyond that, sends fail
  # (WITNESS_LOG_FULL) until it returns or is removed. Default: 1 GiB.
  witness_log_bytes_max: 1073741824
