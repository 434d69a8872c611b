# One node of three. Only `node.id` differs between the three files. All keys: docs/configuration.md.
cluster:
  id: main
  # To add or remove nodes, edit `nodes` and restart one node at a time: see docs/membership.md.
  follow_node_list: true

node:
  id: n1
  data_directory: /var/lib/balsa/data
  bind_address: 0.0.0.0
  client_port: 7201

# HTTP API, console and metrics: http://127.0.0.1:7301. While the cluster has no users, each client of this port may change its state. So
# create users before you name an address that other machines reach, such as "0.0.0.0:7301". See docs/monitoring.md.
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
