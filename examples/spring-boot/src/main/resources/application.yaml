spring:
  application.name: shop
  datasource.url: jdbc:h2:tcp://localhost:9092/mem:shop
  main.web-application-type: none # instances on one host would compete for port 8080
  sql.init.mode: always
  task.scheduling.pool.size: 2 # shipping goes on while an order waits for its lock

balsa:
  follow-node-list: true
  nodes: # all instances; the environment variable BALSA_NODE_ID says which one this is
    n1: localhost:7101
    n2: localhost:7102
    n3: localhost:7103
  data-directory: data/${balsa.node-id}
  leadership.ttl: 5s # when a leader dies, another instance leads after this time
