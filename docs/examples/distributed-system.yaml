# Three nodes on one machine, and their clients, share this file. docs/reference/configuration.md explains the keys.
# Start each node with its number: NODE=1 balsa serve --config distributed-system.yaml
cluster:
  id: shop
  follow_node_list: true

node:
  id: n${NODE:-1}
  data_directory: data/shop-n${NODE:-1}
  client_port: 720${NODE:-1}

nodes:
  - {id: n1, address: 127.0.0.1, port: 7101, role: coordinator, metadata: {zone: a}}
  - {id: n2, address: 127.0.0.1, port: 7102, role: coordinator, metadata: {zone: b}}
  - {id: n3, address: 127.0.0.1, port: 7103, role: coordinator, metadata: {zone: c}}

network:
  heartbeat_interval: 100ms
  election_timeout: 500ms
  rpc_timeout: 2s
  # Clients read the retries and the strategy with ServiceClients.fromFile.
  retry:
    max_attempts: 4
    initial_delay: 100ms
    max_delay: 2s
    backoff: 2.0
  load_balancer:
    strategy: least_connection
    # The leader runs these checks for the service instances that request them.
    health_check:
      interval: 10s
      timeout: 2s
      threshold: 3
      path: /health

# Locks always need a quorum, whatever is set here.
consistency:
  level: strong
  replication_factor: 3
  # These defaults hold for locks and keys. They apply to the ap map below only with cap.strategy ap.
  # write_consistency: quorum
  # read_consistency: quorum

fault_tolerance:
  replicas: 3
  failure_detection:
    timeout: 2s
    heartbeat_interval: 500ms
    suspicion_threshold: 2
    failure_threshold: 4
  recovery:
    auto_recovery: true
    recovery_timeout: 1m
    data_sync_strategy: delta

monitoring:
  metrics:
    enabled: true
    endpoints: ["127.0.0.1:730${NODE:-1}"]
    interval: 1s
  logging:
    level: info
    format: text
    output: stderr
    topics: [raft=info, network=warn]
  tracing:
    enabled: false
    service: shop
    sample: 0.01

cap:
  strategy: cp
  # Degradation is off, so reads never fall back to a stale copy.
  availability:
    min_available_nodes: 1
    degradation: {auto_degradation: false, degradation_threshold: 0.5, degradation_strategy: read_replica}
    rate_limit: {requests_per_second: 100000, burst_size: 10000, strategy: token_bucket}
  # Merging and synchronization apply to these maps, which stay writable in a partition.
  maps: {flags: ap}
  partition_tolerance:
    partition_detection: {strategy: heartbeat}
    partition_recovery: {recovery_strategy: data_sync, data_merge_strategy: last_write_wins}
    data_synchronization:
      interval: 1s
      batch_size: 1000
      compression: {enabled: false, algorithm: zstd, level: 3}
