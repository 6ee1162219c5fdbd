# Prometheus alert rules for the servers of a job named lockstep. docs/operating.md explains the metrics.

groups:
  - name: lockstep
    rules:
      - alert: LockstepServerDown
        expr: up{job="lockstep"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not answer."
          description: Start the server, or replace it if its data directory is lost.
      - alert: LockstepNoLeader
        expr: lockstep_group_has_leader == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} knows no leader of group {{ $labels.group }}."
          description: Check that a majority of the voters is up and connected.
      - alert: LockstepLeaderChangesOften
        expr: increase(lockstep_group_leader_changes_total[15m]) > 5
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Group {{ $labels.group }} keeps changing its leader."
          description: The "leader" events in the log give the causes.
      - alert: LockstepPeerUnreachable
        expr: lockstep_peer_connected == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot reach {{ $labels.peer }}."
          description: The "peer-down" event in the log gives the reason.
      - alert: LockstepMemberBehind
        expr: lockstep_member_lag_seconds > 30
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.member }} is behind in group {{ $labels.group }}."
          description: Restart no other server until /ready answers 200.
      - alert: LockstepSnapshotStalled
        expr: lockstep_group_snapshot_incoming_bytes > 0 and changes(lockstep_group_snapshot_received_bytes[3m]) == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "The snapshot for {{ $labels.instance }} makes no progress."
          description: Check the network and the disk of this server.
      - alert: LockstepSnapshotFailing
        expr: lockstep_group_snapshot_failing == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot save its state, so its data directory grows."
          description: The "snapshot-failed" event in the log gives the reason.
      - alert: LockstepRolledBack
        expr: lockstep_group_rolled_back == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} runs on an old copy of its data directory."
          description: It may not vote until it has caught up. Keep all other servers running.
      - alert: LockstepClockWrong
        expr: lockstep_member_clock_ahead_seconds != 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The clock of {{ $labels.member }} differs from the cluster's date."
          description: Correct it, because a majority of wrong clocks can make keys expire early.
      - alert: LockstepLimitNear
        expr: lockstep_limit_used / lockstep_limit_max > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} uses over 80% of {{ $labels.limit }}."
          description: A server ends when it runs out of heap or memory.
      - alert: LockstepLimitReached
        expr: increase(lockstep_limit_refusals_total[5m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} turns clients away because of {{ $labels.limit }}."
          description: Look for a client that leaks connections.
      - alert: LockstepDiskNearlyFull
        expr: lockstep_disk_nearly_full == 1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The disk of {{ $labels.instance }} is nearly full."
          description: Free some space, because a server exits when a write fails.
      - alert: LockstepDiskSlow
        expr: avg_over_time(lockstep_disk_slow[5m]) > 0.5
        labels: { severity: warning }
        annotations:
          summary: "Writes of {{ $labels.instance }} often take half a second."
          description: A slow disk delays clients, and can cause elections.
      - alert: LockstepEventLoopDelayed
        expr: histogram_quantile(0.999, rate(lockstep_event_loop_delay_seconds_bucket[5m])) > 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} often pauses for over 100 ms."
          description: Check its processor time and its heap.
