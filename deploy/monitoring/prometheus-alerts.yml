# Alert rules for Balsa. Add this file to `rule_files` in the configuration of Prometheus.
# docs/operations/monitoring.md says what to do about each alert.
groups:
  - name: balsa
    rules:
      - alert: BalsaIsDown
        expr: max by (job) (up{job="balsa"}) == 0 or absent(up{job="balsa"})
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Prometheus gets metrics from no node of the job {{ $labels.job }}"
          description: "All nodes are down or out of reach, or they refuse the scrape, as they do without credentials once the cluster has users. The page Targets of Prometheus has the reason for each."
      - alert: BalsaNodeIsDown
        expr: up{job="balsa"} == 0 and on (job) max by (job) (up{job="balsa"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Prometheus gets no metrics from the node at {{ $labels.instance }}"
          description: "The node is down or out of reach, or it refuses the scrape. The page Targets of Prometheus has the reason."
      - alert: BalsaHasNoLeader
        expr: max by (cluster, group) (balsa_raft_leader_known) == 0
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "No node of cluster {{ $labels.cluster }} knows a leader{{ with $labels.group }} in group {{ . }}{{ end }}"
          description: "The cluster takes no commands, and locks can't be renewed. /readyz of each node names the members that it can't reach."
      - alert: BalsaNodeHasNoLeader
        expr: balsa_raft_leader_known == 0 and on (cluster, group) max by (cluster, group) (balsa_raft_leader_known) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} of cluster {{ $labels.cluster }} does not reach the leader{{ with $labels.group }} in group {{ . }}{{ end }}"
          description: "The other nodes have a leader. Check the network of this node, and its log."
      - alert: BalsaMemberIsSilent
        expr: balsa_raft_follower_silence_seconds > 10 unless balsa_raft_follower_learner == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Member {{ $labels.member }} of cluster {{ $labels.cluster }} does not answer the leader"
          description: "The cluster survives fewer further failures. Start the node again, or replace it."
      - alert: BalsaMemberIsSick
        expr: balsa_health == 2 unless ignoring (part) balsa_raft_learner == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.node }} of cluster {{ $labels.cluster }} is halted, hung, behind or corrupt ({{ $labels.part }})"
          description: "It can't stand in for another node. balsa health and its log say what to do."
      - alert: BalsaMemberCannotRestart
        expr: max without (group) (balsa_health{part=~"files|replica"}) == 1
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.node }} of cluster {{ $labels.cluster }} has lost a file that its restart needs"
          description: "Stop no node before you have saved a backup. balsa health names the file and the remedy."
      - alert: BalsaLinkIsBroken
        expr: max without (group) (balsa_health{part="link"}) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.node }} of cluster {{ $labels.cluster }} can't connect to another running voter"
          description: "The next failure or restart may stop the cluster. balsa health names the pair and the cause."
      - alert: BalsaLearnerIsSilent
        expr: balsa_raft_follower_silence_seconds > 10 and balsa_raft_follower_learner == 1
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "Worker or learner {{ $labels.member }} of cluster {{ $labels.cluster }} does not answer the leader"
          description: "The quorum is not affected. Check its log and start it, or remove it."
      - alert: BalsaLearnerIsUnhealthy
        expr: (balsa_health == 2 or balsa_health{part="requests"} == 1) and ignoring (part) balsa_raft_learner == 1
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "Worker or learner {{ $labels.node }} of cluster {{ $labels.cluster }} can't serve its clients ({{ $labels.part }})"
          description: "The quorum is not affected. balsa health and its log say what to do."
      - alert: BalsaSettingsRejectRequests
        expr: balsa_health{part="requests"} == 1 unless ignoring (part) balsa_raft_learner == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.node }} of cluster {{ $labels.cluster }} rejects requests because of its cap settings"
          description: "balsa health names the setting. Start the missing nodes, or change it."
      # The other parts have rules of their own. What the groups of a host share raises one alert for all of them.
      - alert: BalsaMemberIsSlow
        expr: balsa_health{part!~"leader|contact|network|link|state|certificate|requests|files|replica|disk|memory|connections|service"} == 1 or max without (group) (balsa_health{part=~"disk|memory|connections|service"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} of cluster {{ $labels.cluster }} has a lasting warning ({{ $labels.part }})"
          description: "It still counts as working. balsa health and its log say what to do."
      - alert: BalsaDropsLogLines
        expr: max by (cluster, node) (increase(balsa_log_dropped_lines_total[10m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} of cluster {{ $labels.cluster }} drops log lines"
          description: "Its log output is blocked or fails. Check the appender, or the process that reads the output."
      - alert: BalsaMemberLags
        expr: balsa_raft_follower_lag_entries > 10000 and balsa_raft_follower_silence_seconds <= 10
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Member {{ $labels.member }} of cluster {{ $labels.cluster }} is {{ $value }} entries behind"
          description: "It answers, but its disk or network is slower than the leader writes."
      # For nodes far from each other, write a time above the usual round trip.
      # An idle group on a host of many groups sends no heartbeats, so its last round trip stands still and does not count.
      - alert: BalsaNetworkIsSlow
        expr: balsa_raft_follower_round_trip_seconds > 0.1 and balsa_raft_follower_silence_seconds <= 10 unless changes(balsa_raft_follower_round_trip_seconds{group!=""}[3m]) + changes(balsa_raft_follower_silence_seconds[3m]) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Member {{ $labels.member }} of cluster {{ $labels.cluster }} answers the leader only after {{ $value | humanizeDuration }}"
          description: "The network between the two is slow, or the machine of the member is busy."
      # This counts the changes that every node in contact has seen since its start, so a rolling restart does not add up.
      # It subtracts, because increase() extrapolates three changes to more than three.
      # The second condition is for a crash loop, in which some node has always just started.
      - alert: BalsaLeaderChangesOften
        expr: max by (cluster) (min by (cluster, group) (balsa_raft_leader_changes_total - min_over_time(balsa_raft_leader_changes_total[15m]) and max_over_time(balsa_raft_leader_known[2m]) == 1)) > 3 or max by (cluster) (increase(balsa_raft_leader_changes_total[15m])) > 10
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Cluster {{ $labels.cluster }} has changed its leader {{ $value | humanize }} times in 15 minutes"
          description: "Look for slow syncs, long pauses of the JVM and lost packets, or set a longer network.election_timeout."
      - alert: BalsaSyncIsSlow
        expr: histogram_quantile(0.99, sum by (cluster, node, le) (rate(balsa_raft_log_sync_seconds_bucket[5m]))) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "One sync in a hundred takes {{ $value | humanizeDuration }} on node {{ $labels.node }} of cluster {{ $labels.cluster }}"
          description: "Each command waits for a sync on a majority of the nodes. Give the data directory a disk of its own, or a faster one."
      - alert: BalsaStandsStill
        expr: increase(balsa_process_pause_seconds_sum[5m]) > 5
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} of cluster {{ $labels.cluster }} stood still for {{ $value | humanizeDuration }} of 5 minutes"
          description: "Look for long garbage collections, a suspended machine and busy processors."
      - alert: BalsaCertificateEnds
        expr: balsa_tls_certificate_remaining_seconds and balsa_tls_certificate_ends_soon == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The certificate chain of node {{ $labels.node }} of cluster {{ $labels.cluster }} ends in {{ $value | humanizeDuration }}"
          description: "After that, other nodes and clients may reject the node. balsa health names the certificate, which may be that of a CA. Replace the file, or restore that of the cluster key; no restart is needed."
      # A new leader may reject a burst of retries. The window is shorter than the delay, so one burst raises no alert.
      - alert: BalsaRefusesRequests
        expr: sum by (cluster, node, kind, reason) (rate(balsa_requests_failed_total{reason=~"busy|no_room|unavailable|unknown"}[2m])) > 1
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} of cluster {{ $labels.cluster }} fails {{ $value | humanize }} requests a second ({{ $labels.kind }}, {{ $labels.reason }})"
          description: "docs/operations/monitoring.md explains the reasons."
      # The standby of an election waits for its lock as long as the leader is healthy, and looks like any other waiter.
      # To use this rule, replace the two names with those of all locks that have standbys, and uncomment it.
      # It needs the names of locks, which Prometheus gets only if it may list all locks.
      # The election of @LeaderOnly has the name of its Spring application, unless you give it another.
      #- alert: BalsaLockWaitIsLong
      #  expr: max by (cluster, lock) (balsa_state_lock_wait_seconds{lock!~"my-application|election-.*"}) > 600
      #  labels: {severity: warning}
      #  annotations:
      #    summary: "A client of cluster {{ $labels.cluster }} has waited {{ $value | humanizeDuration }} for the lock {{ $labels.lock }}"
      #    description: "`balsa lock show` names its holder and all waiters. If it is an election, exclude it from this rule: releasing it deposes a healthy leader."
      - alert: BalsaStateIsNearlyFull
        expr: balsa_state_size_bytes / balsa_state_limit_bytes > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The state of cluster {{ $labels.cluster }} takes {{ $value | humanizePercentage }} of its limit on node {{ $labels.node }}"
          description: "When it is full, the leader refuses new values. Delete keys, or give all nodes a larger heap."
      # The history, the log and snapshots fill their shares in normal operation, and the state has the rule above.
      - alert: BalsaMemoryShareIsExhausted
        expr: avg_over_time(balsa_memory_used_bytes{share!~"state|history|log|snapshots"}[2m]) / balsa_memory_limit_bytes >= 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} of cluster {{ $labels.cluster }} uses {{ $value | humanizePercentage }} of its memory for {{ $labels.share }}"
          description: "It rejects or delays what needs more. Reduce the load, or give the node a larger heap (-Xmx)."
      - alert: BalsaConnectionsNearLimit
        expr: balsa_connections_open / balsa_connections_limit > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} of cluster {{ $labels.cluster }} uses {{ $value | humanizePercentage }} of its client connections"
          description: "At the limit it rejects new clients. Look for clients that leak sessions, or raise network.max_connections and the heap."
      - alert: BalsaRejectsConnections
        expr: increase(balsa_connections_rejected_total[5m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.node }} of cluster {{ $labels.cluster }} rejects new clients at its limit of connections"
          description: "Close clients, or raise network.max_connections and the heap."
      - alert: BalsaHeapIsNearlyFull
        expr: jvm_gc_live_data_size_bytes / jvm_gc_max_data_size_bytes > 0.85 and on (instance, job) balsa_raft_term
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the heap of {{ $labels.instance }} is in use after a garbage collection"
          description: "Long pauses follow, and then the end of the process. Give the node a larger heap (-Xmx)."
      # A node warns at the same point: below both 10% and 10 GiB.
      - alert: BalsaDiskIsNearlyFull
        expr: disk_free_bytes / disk_total_bytes < 0.1 and disk_free_bytes < 10 * 2^30 and on (instance, job) balsa_raft_term
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} has {{ $value | humanizePercentage }} left"
          description: "A node that can't write its log stops. Free some space, but delete nothing in the data directory."
