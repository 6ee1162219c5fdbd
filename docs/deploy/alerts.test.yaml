# Checks that each rule is silent for ten healthy minutes, and fires after that: promtool test rules alerts.test.yaml

rule_files: [alerts.yaml]
tests:
  - interval: 1m
    input_series:
      - { series: 'up{job="lockstep",instance="a"}', values: 1x10 0x20 }
      - { series: 'lockstep_group_has_leader{instance="a",group="0"}', values: 1x10 0x20 }
      - {
          series: 'lockstep_group_leader_changes_total{instance="a",group="0"}',
          values: 1x10 2+1x20,
        }
      - { series: 'lockstep_peer_connected{instance="a",peer="n2"}', values: 1x10 0x20 }
      - {
          series: 'lockstep_member_lag_seconds{instance="a",group="0",member="n2"}',
          values: 0.3x10 60+60x20,
        }
      - { series: 'lockstep_group_snapshot_incoming_bytes{instance="a",group="0"}', values: 900x30 }
      - {
          series: 'lockstep_group_snapshot_received_bytes{instance="a",group="0"}',
          values: 0+10x10 100x20,
        }
      - { series: 'lockstep_group_snapshot_failing{instance="a",group="0"}', values: 0x10 1x20 }
      - { series: 'lockstep_group_rolled_back{instance="a",group="0"}', values: 0x10 1x20 }
      - {
          series: 'lockstep_member_clock_ahead_seconds{instance="a",member="n2"}',
          values: 0x10 -60x20,
        }
      - { series: 'lockstep_limit_used{instance="a",limit="heap_bytes"}', values: 70x10 90x20 }
      - { series: 'lockstep_limit_max{instance="a",limit="heap_bytes"}', values: 100x31 }
      - {
          series: 'lockstep_limit_refusals_total{instance="a",limit="redis_clients"}',
          values: 0x10 1+1x20,
        }
      - { series: 'lockstep_disk_nearly_full{instance="a"}', values: 0x10 1x20 }
      - { series: 'lockstep_disk_slow{instance="a"}', values: 0x10 1x20 }
      - {
          series: 'lockstep_event_loop_delay_seconds_bucket{instance="a",le="0.05"}',
          values: 0+6000x31,
        }
      - {
          series: 'lockstep_event_loop_delay_seconds_bucket{instance="a",le="0.5"}',
          values: 0+6000x10 66100+6100x20,
        }
      - {
          series: 'lockstep_event_loop_delay_seconds_bucket{instance="a",le="+Inf"}',
          values: 0+6000x10 66100+6100x20,
        }
    promql_expr_test:
      - expr: ALERTS
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - { labels: '{alertname="LockstepServerDown"}', value: 1 }
          - { labels: '{alertname="LockstepNoLeader"}', value: 1 }
          - { labels: '{alertname="LockstepLeaderChangesOften"}', value: 1 }
          - { labels: '{alertname="LockstepPeerUnreachable"}', value: 1 }
          - { labels: '{alertname="LockstepMemberBehind"}', value: 1 }
          - { labels: '{alertname="LockstepSnapshotStalled"}', value: 1 }
          - { labels: '{alertname="LockstepSnapshotFailing"}', value: 1 }
          - { labels: '{alertname="LockstepRolledBack"}', value: 1 }
          - { labels: '{alertname="LockstepClockWrong"}', value: 1 }
          - { labels: '{alertname="LockstepLimitNear"}', value: 1 }
          - { labels: '{alertname="LockstepLimitReached"}', value: 1 }
          - { labels: '{alertname="LockstepDiskNearlyFull"}', value: 1 }
          - { labels: '{alertname="LockstepDiskSlow"}', value: 1 }
          - { labels: '{alertname="LockstepEventLoopDelayed"}', value: 1 }
