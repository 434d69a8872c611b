# Lets each alert fire once: promtool test rules deploy/monitoring/prometheus-alerts-test.yml
rule_files: [prometheus-alerts.yml]
evaluation_interval: 15s
tests:
  - name: a healthy cluster
    interval: 15s
    input_series:
      - {series: 'up{job="balsa",instance="i"}', values: '1x80'}
      - {series: 'balsa_process_pause_seconds_sum{cluster="c",node="n1"}', values: '0+0.1x80'}
      - {series: 'balsa_health{cluster="c",node="n1",part="log"}', values: '0x80'}
      - {series: 'balsa_tls_certificate_remaining_seconds{cluster="c",node="n1"}', values: '9000000x80'}
      - {series: 'balsa_tls_certificate_ends_soon{cluster="c",node="n1"}', values: '0x80'}
      - {series: 'balsa_raft_leader_known{cluster="c",node="n1"}', values: '1x80'}
      - {series: 'balsa_raft_leader_known{cluster="c",node="n2"}', values: '1x80'}
      - {series: 'balsa_raft_term{cluster="c",node="n1",instance="i",job="j"}', values: '7x80'}
      - {series: 'balsa_raft_leader_changes_total{cluster="c",node="n1"}', values: '1x80'}
      - {series: 'balsa_raft_follower_silence_seconds{cluster="c",node="n1",member="n2"}', values: '0.1x80'}
      - {series: 'balsa_raft_follower_lag_entries{cluster="c",node="n1",member="n2"}', values: '20x80'}
      - {series: 'balsa_raft_follower_round_trip_seconds{cluster="c",node="n1",member="n2"}', values: '0.002x80'}
      - {series: 'balsa_raft_log_sync_seconds_bucket{cluster="c",node="n1",le="0.001"}', values: '0+100x80'}
      - {series: 'balsa_raft_log_sync_seconds_bucket{cluster="c",node="n1",le="+Inf"}', values: '0+100x80'}
      - {series: 'balsa_requests_failed_total{cluster="c",node="n1",kind="command",reason="not_leader"}', values: '0+1000x80'}
      - {series: 'balsa_state_lock_wait_seconds{cluster="c",node="n1",lock="l"}', values: '20x80'}
      - {series: 'balsa_state_size_bytes{cluster="c",node="n1"}', values: '100x80'}
      - {series: 'balsa_state_limit_bytes{cluster="c",node="n1"}', values: '1000x80'}
      - {series: 'jvm_gc_live_data_size_bytes{instance="i",job="j"}', values: '100x80'}
      - {series: 'jvm_gc_max_data_size_bytes{instance="i",job="j"}', values: '1000x80'}
      - {series: 'disk_free_bytes{instance="i",job="j",path="data"}', values: '500x80'}
      - {series: 'disk_total_bytes{instance="i",job="j",path="data"}', values: '1000x80'}
    promql_expr_test:
      - {expr: 'count(ALERTS) or vector(0)', eval_time: 20m, exp_samples: [{labels: '{}', value: 0}]}
  - name: all nodes are down, or refuse the scrape
    interval: 15s
    input_series:
      - {series: 'up{job="balsa",instance="i"}', values: '1x10 0x70'}
      - {series: 'up{job="balsa",instance="k"}', values: '1x10 0x70'}
      - {series: 'balsa_raft_leader_known{cluster="c",node="n1"}', values: '1x10 stale'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{alertname="BalsaIsDown"}', value: 1}]}
  - name: no node is configured
    interval: 15s
    input_series:
      - {series: 'up{job="other",instance="i"}', values: '1x80'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{alertname="BalsaIsDown"}', value: 1}]}
  - name: no leader
    interval: 15s
    input_series:
      - {series: 'up{job="balsa",instance="i"}', values: '1x80'}
      - {series: 'balsa_raft_leader_known{cluster="c",node="n1"}', values: '0x80'}
      - {series: 'balsa_raft_leader_known{cluster="c",node="n2"}', values: '0x80'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{alertname="BalsaHasNoLeader"}', value: 1}]}
  - name: a failing service on a host of several groups
    interval: 15s
    input_series:
      - {series: 'up{job="balsa",instance="i"}', values: '1x80'}
      - {series: 'balsa_health{cluster="c",group="a",node="n1",part="service"}', values: '1x80'}
      - {series: 'balsa_health{cluster="c",group="b",node="n1",part="service"}', values: '1x80'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{alertname="BalsaMemberIsSlow"}', value: 1}]}
  - name: a group without a leader beside a healthy one
    interval: 15s
    input_series:
      - {series: 'up{job="balsa",instance="i"}', values: '1x80'}
      - {series: 'balsa_raft_leader_known{cluster="c",group="a",node="n1"}', values: '1x80'}
      - {series: 'balsa_raft_leader_known{cluster="c",group="b",node="n1"}', values: '0x80'}
      - {series: 'balsa_health{cluster="c",group="b",node="n1",part="leader"}', values: '1x80'}
    promql_expr_test:
      - {expr: 'count by (alertname, group) (ALERTS{alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{alertname="BalsaHasNoLeader",group="b"}', value: 1}]}
  - name: only voters raise critical alerts
    interval: 15s
    input_series:
      - {series: 'up{job="balsa",instance="i"}', values: '1x80'}
      - {series: 'balsa_raft_follower_silence_seconds{cluster="c",node="n1",member="n2"}', values: '30x80'}
      - {series: 'balsa_raft_follower_learner{cluster="c",node="n1",member="n2"}', values: '0x80'}
      - {series: 'balsa_health{cluster="c",node="n2",part="halt"}', values: '2x80'}
      - {series: 'balsa_raft_learner{cluster="c",node="n2"}', values: '0x80'}
      - {series: 'balsa_raft_follower_silence_seconds{cluster="c",node="n1",member="w1"}', values: '30x80'}
      - {series: 'balsa_raft_follower_learner{cluster="c",node="n1",member="w1"}', values: '1x80'}
      - {series: 'balsa_health{cluster="c",node="w1",part="halt"}', values: '2x80'}
      - {series: 'balsa_raft_learner{cluster="c",node="w1"}', values: '1x80'}
      - {series: 'balsa_health{cluster="c",node="w2",part="heap"}', values: '1x80'}
      - {series: 'balsa_health{cluster="c",node="n2",part="requests"}', values: '1x80'}
      - {series: 'balsa_health{cluster="c",node="w1",part="requests"}', values: '1x80'}
    promql_expr_test:
      - expr: 'count by (alertname, severity, node, member) (ALERTS{alertstate="firing"})'
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="BalsaMemberIsSilent",severity="critical",node="n1",member="n2"}', value: 1}
          - {labels: '{alertname="BalsaMemberIsSick",severity="critical",node="n2"}', value: 1}
          - {labels: '{alertname="BalsaLearnerIsSilent",severity="warning",node="n1",member="w1"}', value: 1}
          - {labels: '{alertname="BalsaLearnerIsUnhealthy",severity="warning",node="w1"}', value: 2}
          - {labels: '{alertname="BalsaSettingsRejectRequests",severity="critical",node="n2"}', value: 1}
          - {labels: '{alertname="BalsaMemberIsSlow",severity="warning",node="w2"}', value: 1}
  # The samples miss the edges of the window, as real ones do.
  - name: four changes of the leader are too many, and three are not
    interval: 40s
    input_series:
      - {series: 'up{job="balsa",instance="i"}', values: '1x80'}
      - {series: 'balsa_raft_leader_changes_total{cluster="three",node="n1"}', values: '1x21 2 3 4x56'}
      - {series: 'balsa_raft_leader_known{cluster="three",node="n1"}', values: '1x80'}
      - {series: 'balsa_raft_leader_changes_total{cluster="four",node="n1"}', values: '1x21 2 3 4 5x55'}
      - {series: 'balsa_raft_leader_known{cluster="four",node="n1"}', values: '1x80'}
      - {series: 'balsa_raft_leader_changes_total{cluster="one-group",group="a",node="n1"}', values: '1x21 2 3 4 5x55'}
      - {series: 'balsa_raft_leader_known{cluster="one-group",group="a",node="n1"}', values: '1x80'}
      - {series: 'balsa_raft_leader_changes_total{cluster="one-group",group="b",node="n1"}', values: '1x80'}
      - {series: 'balsa_raft_leader_known{cluster="one-group",group="b",node="n1"}', values: '1x80'}
    promql_expr_test:
      - expr: 'count by (alertname, cluster) (count_over_time(ALERTS{alertstate="firing"}[20m]))'
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="BalsaLeaderChangesOften",cluster="four"}', value: 1}
          - {labels: '{alertname="BalsaLeaderChangesOften",cluster="one-group"}', value: 1}
  - name: a node without contact does not hide the changes of the leader
    interval: 15s
    input_series:
      - {series: 'up{job="balsa",instance="i"}', values: '1x80'}
      - {series: 'balsa_raft_leader_changes_total{cluster="c",node="n1"}', values: '1+1x80'}
      - {series: 'balsa_raft_leader_known{cluster="c",node="n1"}', values: '1x80'}
      - {series: 'balsa_raft_leader_changes_total{cluster="c",node="n2"}', values: '1x80'}
      - {series: 'balsa_raft_leader_known{cluster="c",node="n2"}', values: '0x80'}
    promql_expr_test:
      - expr: 'count by (alertname) (count_over_time(ALERTS{alertstate="firing"}[20m]))'
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="BalsaLeaderChangesOften"}', value: 1}
          - {labels: '{alertname="BalsaNodeHasNoLeader"}', value: 1}
  - name: each leader crashes after a minute
    interval: 1m
    input_series:
      - {series: 'up{job="balsa",instance="i"}', values: '1x20'}
      - {series: 'balsa_raft_leader_changes_total{cluster="c",node="n1"}', values: '1 2 3 1 2 3 1 2 3 1 2 3 1 2 3 1 2 3 1 2 3'}
      - {series: 'balsa_raft_leader_known{cluster="c",node="n1"}', values: '1x20'}
      - {series: 'balsa_raft_leader_changes_total{cluster="c",node="n2"}', values: '3 1 2 3 1 2 3 1 2 3 1 2 3 1 2 3 1 2 3 1 2'}
      - {series: 'balsa_raft_leader_known{cluster="c",node="n2"}', values: '1x20'}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="BalsaLeaderChangesOften"}', value: 1}
  - name: a rolling restart that stops the leader five times
    interval: 15s
    input_series:
      - {series: 'up{job="balsa",instance="i"}', values: '1x80'}
      - {series: 'balsa_raft_leader_changes_total{cluster="c",node="n1"}', values: '7x19 1x3 2x3 3x3 4x3 5x44'}
      - {series: 'balsa_raft_leader_known{cluster="c",node="n1"}', values: '1x80'}
      - {series: 'balsa_raft_leader_changes_total{cluster="c",node="n2"}', values: '7x19 8x3 1x3 2x3 3x3 4x44'}
      - {series: 'balsa_raft_leader_known{cluster="c",node="n2"}', values: '1x80'}
      - {series: 'balsa_raft_leader_changes_total{cluster="c",node="n3"}', values: '7x19 8x3 9x3 1x3 2x3 3x44'}
      - {series: 'balsa_raft_leader_known{cluster="c",node="n3"}', values: '1x80'}
      - {series: 'balsa_raft_leader_changes_total{cluster="c",node="n4"}', values: '7x19 8x3 9x3 10x3 1x3 2x44'}
      - {series: 'balsa_raft_leader_known{cluster="c",node="n4"}', values: '1x80'}
      - {series: 'balsa_raft_leader_changes_total{cluster="c",node="n5"}', values: '7x19 8x3 9x3 10x3 11x3 1x44'}
      - {series: 'balsa_raft_leader_known{cluster="c",node="n5"}', values: '1x80'}
    promql_expr_test:
      - expr: 'count by (alertname) (count_over_time(ALERTS{alertstate="firing"}[20m]))'
        eval_time: 20m
        exp_samples: []
  - name: the last round trip of a sleeping group does not count
    interval: 15s
    input_series:
      - {series: 'up{job="balsa",instance="i"}', values: '1x80'}
      - {series: 'balsa_raft_follower_round_trip_seconds{cluster="c",group="asleep",node="n1",member="n2"}', values: '0.002x9 0.15x70'}
      - {series: 'balsa_raft_follower_silence_seconds{cluster="c",group="asleep",node="n1",member="n2"}', values: '0x80'}
      - {series: 'balsa_raft_follower_round_trip_seconds{cluster="c",group="busy",node="n1",member="n2"}', values: '0.15+0.001x80'}
      - {series: 'balsa_raft_follower_silence_seconds{cluster="c",group="busy",node="n1",member="n2"}', values: '0x80'}
      - {series: 'balsa_raft_follower_round_trip_seconds{cluster="c",group="steady",node="n1",member="n2"}', values: '0.15x80'}
      - {series: 'balsa_raft_follower_silence_seconds{cluster="c",group="steady",node="n1",member="n2"}', values: '0+0.001x80'}
    promql_expr_test:
      - expr: 'count by (alertname, group) (count_over_time(ALERTS{alertstate="firing"}[20m]))'
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="BalsaNetworkIsSlow",group="busy"}', value: 1}
          - {labels: '{alertname="BalsaNetworkIsSlow",group="steady"}', value: 1}
  - name: a disk is nearly full below both 10% and 10 GiB
    interval: 15s
    input_series:
      - {series: 'up{job="balsa",instance="i"}', values: '1x80'}
      - {series: 'disk_free_bytes{instance="large",job="j"}', values: '200000000000x80'}
      - {series: 'disk_total_bytes{instance="large",job="j"}', values: '4000000000000x80'}
      - {series: 'balsa_raft_term{instance="large",job="j",group="a"}', values: '7x80'}
      - {series: 'balsa_raft_term{instance="large",job="j",group="b"}', values: '7x80'}
      - {series: 'disk_free_bytes{instance="large-and-full",job="j"}', values: '10000000000x80'}
      - {series: 'disk_total_bytes{instance="large-and-full",job="j"}', values: '4000000000000x80'}
      - {series: 'balsa_raft_term{instance="large-and-full",job="j",group="a"}', values: '7x80'}
      - {series: 'balsa_raft_term{instance="large-and-full",job="j",group="b"}', values: '7x80'}
      - {series: 'disk_free_bytes{instance="small",job="j"}', values: '1000000000x80'}
      - {series: 'disk_total_bytes{instance="small",job="j"}', values: '2000000000x80'}
      - {series: 'balsa_raft_term{instance="small",job="j",group="a"}', values: '7x80'}
      - {series: 'balsa_raft_term{instance="small",job="j",group="b"}', values: '7x80'}
    promql_expr_test:
      - expr: 'count by (alertname, instance) (count_over_time(ALERTS{alertstate="firing"}[20m]))'
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="BalsaDiskIsNearlyFull",instance="large-and-full"}', value: 1}
  - name: requests that fail for minutes raise an alert, and one burst does not
    interval: 15s
    input_series:
      - {series: 'up{job="balsa",instance="i"}', values: '1x80'}
      - {series: 'balsa_requests_failed_total{cluster="c",node="burst",kind="command",reason="busy"}', values: '0x20 900x59'}
      - {series: 'balsa_requests_failed_total{cluster="c",node="lasting",kind="command",reason="busy"}', values: '0x20 30+30x19 600x39'}
    promql_expr_test:
      - expr: 'count by (alertname, node) (count_over_time(ALERTS{alertstate="firing"}[20m]))'
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="BalsaRefusesRequests",node="lasting"}', value: 1}
  - name: the standby of an election
    interval: 15s
    input_series:
      - {series: 'up{job="balsa",instance="i"}', values: '1x80'}
      - {series: 'balsa_state_lock_wait_seconds{cluster="c",node="n1",lock="reports"}', values: '0+15x80'}
    promql_expr_test:
      - expr: 'count by (alertname) (count_over_time(ALERTS{alertstate="firing"}[20m]))'
        eval_time: 20m
        exp_samples: []
  - name: everything else
    interval: 15s
    input_series:
      - {series: 'up{job="balsa",instance="i"}', values: '1x80'}
      - {series: 'up{job="balsa",instance="k"}', values: '0x80'}
      - {series: 'balsa_process_pause_seconds_sum{cluster="c",node="n1"}', values: '0+3x80'}
      - {series: 'balsa_log_dropped_lines_total{cluster="c",node="n1"}', values: '0+1x80'}
      - {series: 'balsa_health{cluster="c",node="n1",part="log"}', values: '2x80'}
      - {series: 'balsa_health{cluster="c",node="n1",part="files"}', values: '1x80'}
      - {series: 'balsa_health{cluster="c",node="n1",part="apply"}', values: '1x80'}
      - {series: 'balsa_health{cluster="c",node="n1",part="link"}', values: '1x80'}
      - {series: 'balsa_tls_certificate_remaining_seconds{cluster="c",node="n1"}', values: '90000x80'}
      - {series: 'balsa_tls_certificate_ends_soon{cluster="c",node="n1"}', values: '1x80'}
      - {series: 'balsa_raft_leader_known{cluster="c",node="n1"}', values: '1x80'}
      - {series: 'balsa_raft_leader_known{cluster="c",node="n2"}', values: '0x80'}
      - {series: 'balsa_raft_term{cluster="c",node="n1",instance="i",job="j"}', values: '7x80'}
      - {series: 'balsa_raft_leader_changes_total{cluster="c",node="n1"}', values: '1+1x80'}
      - {series: 'balsa_raft_follower_silence_seconds{cluster="c",node="n1",member="n2"}', values: '30x80'}
      - {series: 'balsa_raft_follower_silence_seconds{cluster="c",node="n1",member="n3"}', values: '0.1x80'}
      - {series: 'balsa_raft_follower_lag_entries{cluster="c",node="n1",member="n2"}', values: '20000x80'}
      - {series: 'balsa_raft_follower_lag_entries{cluster="c",node="n1",member="n3"}', values: '20000x80'}
      - {series: 'balsa_raft_follower_round_trip_seconds{cluster="c",node="n1",member="n2"}', values: '0.3x80'}
      - {series: 'balsa_raft_follower_round_trip_seconds{cluster="c",node="n1",member="n3"}', values: '0.3x80'}
      - {series: 'balsa_raft_log_sync_seconds_bucket{cluster="c",node="n1",le="0.1"}', values: '0+90x80'}
      - {series: 'balsa_raft_log_sync_seconds_bucket{cluster="c",node="n1",le="0.25"}', values: '0+100x80'}
      - {series: 'balsa_raft_log_sync_seconds_bucket{cluster="c",node="n1",le="+Inf"}', values: '0+100x80'}
      - {series: 'balsa_requests_failed_total{cluster="c",node="n1",kind="command",reason="busy"}', values: '0+1000x80'}
      - {series: 'balsa_state_size_bytes{cluster="c",node="n1"}', values: '900x80'}
      - {series: 'balsa_state_limit_bytes{cluster="c",node="n1"}', values: '1000x80'}
      - {series: 'balsa_memory_used_bytes{cluster="c",node="n1",share="responses"}', values: '950x80'}
      - {series: 'balsa_memory_limit_bytes{cluster="c",node="n1",share="responses"}', values: '1000x80'}
      - {series: 'balsa_memory_used_bytes{cluster="c",node="n1",share="history"}', values: '1000x80'}
      - {series: 'balsa_memory_limit_bytes{cluster="c",node="n1",share="history"}', values: '1000x80'}
      - {series: 'balsa_memory_used_bytes{cluster="c",node="n1",share="watches"}', values: '500x80'}
      - {series: 'balsa_memory_limit_bytes{cluster="c",node="n1",share="watches"}', values: '1000x80'}
      - {series: 'balsa_connections_open{cluster="c",node="n1"}', values: '1000x80'}
      - {series: 'balsa_connections_limit{cluster="c",node="n1"}', values: '1000x80'}
      - {series: 'balsa_connections_rejected_total{cluster="c",node="n1"}', values: '0+5x80'}
      - {series: 'balsa_connections_open{cluster="c",node="n2"}', values: '500x80'}
      - {series: 'balsa_connections_limit{cluster="c",node="n2"}', values: '1000x80'}
      - {series: 'balsa_connections_rejected_total{cluster="c",node="n2"}', values: '7x80'}
      - {series: 'jvm_gc_live_data_size_bytes{instance="i",job="j"}', values: '900x80'}
      - {series: 'jvm_gc_max_data_size_bytes{instance="i",job="j"}', values: '1000x80'}
      - {series: 'disk_free_bytes{instance="i",job="j",path="data"}', values: '50x80'}
      - {series: 'disk_total_bytes{instance="i",job="j",path="data"}', values: '1000x80'}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="BalsaNodeHasNoLeader"}', value: 1}
          - {labels: '{alertname="BalsaNodeIsDown"}', value: 1}
          - {labels: '{alertname="BalsaStandsStill"}', value: 1}
          - {labels: '{alertname="BalsaCertificateEnds"}', value: 1}
          - {labels: '{alertname="BalsaMemberIsSilent"}', value: 1}
          - {labels: '{alertname="BalsaMemberLags"}', value: 1}
          - {labels: '{alertname="BalsaDropsLogLines"}', value: 1}
          - {labels: '{alertname="BalsaMemberIsSick"}', value: 1}
          - {labels: '{alertname="BalsaMemberCannotRestart"}', value: 1}
          - {labels: '{alertname="BalsaLinkIsBroken"}', value: 1}
          - {labels: '{alertname="BalsaMemberIsSlow"}', value: 1}
          - {labels: '{alertname="BalsaNetworkIsSlow"}', value: 1}
          - {labels: '{alertname="BalsaLeaderChangesOften"}', value: 1}
          - {labels: '{alertname="BalsaSyncIsSlow"}', value: 1}
          - {labels: '{alertname="BalsaRefusesRequests"}', value: 1}
          - {labels: '{alertname="BalsaStateIsNearlyFull"}', value: 1}
          - {labels: '{alertname="BalsaMemoryShareIsExhausted"}', value: 1}
          - {labels: '{alertname="BalsaConnectionsNearLimit"}', value: 1}
          - {labels: '{alertname="BalsaRejectsConnections"}', value: 1}
          - {labels: '{alertname="BalsaHeapIsNearlyFull"}', value: 1}
          - {labels: '{alertname="BalsaDiskIsNearlyFull"}', value: 1}
