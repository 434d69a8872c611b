# One node of three. Only `node.id` differs between the three files. All keys: docs/reference/configuration.md.
cluster:
  id: main
  # The same file on all nodes. Create it once, with `balsa key create`: see docs/operations/operations.md.
  key: /etc/balsa/cluster.key
  # To add or remove nodes, edit `nodes` and restart one node at a time: see docs/operations/membership.md.
  follow_node_list: true

node:
  id: n1
  data_directory: /var/lib/balsa/data
  bind_address: 0.0.0.0
  client_port: 7201

# HTTP API, console and metrics: http://127.0.0.1:7301. For Prometheus or a load balancer's checks, name "0.0.0.0:7301".
# Other hosts then need HTTPS and credentials for all but probes and metrics. See docs/operations/monitoring.md.
http:
  endpoints: ["127.0.0.1:7301"]

# Replace the addresses by the names of your machines.
nodes:
  - id: n1
    address: balsa-1.example.com
    port: 7101
  - id: n2
    address: balsa-2.example.com
    port: 7101
  - id: n3
    address: balsa-3.example.com
    port: 7101
