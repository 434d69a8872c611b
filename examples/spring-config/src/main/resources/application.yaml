spring:
  application:
    name: shop
  main:
    keep-alive: true
  config:
    import:
      - balsa:config/application.yaml
      - balsa:config/${spring.application.name}.yaml
balsa:
  mode: client
  nodes: 127.0.0.1:7201
