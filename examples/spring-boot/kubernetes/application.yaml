# Replaces the file in the jar.
spring:
  application.name: shop
  datasource.url: jdbc:h2:tcp://shop-database:9092/shop
  sql.init.mode: always
  task.scheduling.pool.size: 2

balsa:
  mode: auto
  cluster-id: shop
  cluster.key: /etc/shop-key/cluster.key
  node-id: ${HOSTNAME}
  data-directory: /var/lib/shop/balsa
  # When a pod starts, its own name may still resolve to the address of its predecessor.
  bind-address: 0.0.0.0
  # Readmits a pod that has lost its volume. That is safe, since a StatefulSet never runs two pods of the same name.
  restore-lost-nodes: true
  follow-node-list: true
  nodes:
    shop-0: shop-0.shop:7101
    shop-1: shop-1.shop:7101
    shop-2: shop-2.shop:7101
