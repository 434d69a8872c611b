# Node n2 of three on one machine: see "Run a cluster" in README.md.
cluster:
  id: example
  follow_node_list: true

node:
  id: n2
  data_directory: data/n2
  client_port: 7202

# The console, the HTTP API and metrics.
http:
  endpoints: ["127.0.0.1:7302"]

# The same in every node's file.
nodes:
  - id: n1
    address: 127.0.0.1
    port: 7101
  - id: n2
    address: 127.0.0.1
    port: 7102
  - id: n3
    address: 127.0.0.1
    port: 7103

network:
  heartbeat_interval: 100ms
  election_timeout: 500ms
  rpc_timeout: 2s
