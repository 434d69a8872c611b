spring:
  application.name: orders

server.port: 0 # any free one: callers find it in the registry
management.endpoints.web.exposure.include: health,balsatargets

balsa:
  follow-node-list: true
  nodes: # all instances; the environment variable BALSA_NODE_ID says which one this is
    gateway: localhost:7101
    orders-1: localhost:7102
    orders-2: localhost:7103
    stock-1: localhost:7104
    stock-2: localhost:7105
  data-directory: data/${balsa.node-id}
  session.ttl: 10s # an instance that dies leaves the registry after this time
  discovery.instance-id: ${balsa.node-id}
