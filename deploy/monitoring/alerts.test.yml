# Run with `promtool test rules alerts.test.yml`. Each alert fires for the node `bad`, and not for the node `good`.
rule_files: [alerts.yml]
tests:
  - name: GaiosClusterDown
    interval: 1m
    input_series:
      - series: gaios_groups{job="bad",instance="a"}
        values: 1x10 stale
      - series: gaios_groups{job="good",instance="b"}
        values: 1x10 stale
      - series: gaios_groups{job="good",instance="c"}
        values: 1x90
    alert_rule_test:
      - { eval_time: 690s, alertname: GaiosClusterDown, exp_alerts: [] }
      - eval_time: 30m
        alertname: GaiosClusterDown
        exp_alerts:
          - exp_labels: { severity: critical, job: bad }
            exp_annotations:
              summary: 'No node of bad answers.'
              description: >-
                Start the nodes, or read their logs to see why they ended. Empty no folder. If they run, check
                the discovery, the token and the address that Prometheus uses.

  - name: GaiosNodeDown
    interval: 1m
    input_series:
      - series: up{job="gaios",instance="bad"}
        values: 0x90
      - series: up{job="gaios",instance="good"}
        values: 1x90
    alert_rule_test:
      - { eval_time: 90s, alertname: GaiosNodeDown, exp_alerts: [] }
      - eval_time: 30m
        alertname: GaiosNodeDown
        exp_alerts:
          - exp_labels: { severity: warning, instance: bad, job: gaios }
            exp_annotations:
              summary: 'bad does not answer.'
              description: >-
                Start the node, or read its log to see why it ended. If it runs, check the token and the
                address that Prometheus uses. Stop no other node meanwhile.

  - name: GaiosNodeMissing
    interval: 1m
    input_series:
      - series: gaios_peer_up{job="bad",instance="a",peer="2"}
        values: 1x90
      - series: up{job="bad",instance="a"}
        values: 1x90
      - series: gaios_peer_up{job="good",instance="b",peer="2"}
        values: 0x90
      - series: up{job="good",instance="b"}
        values: 1x90
      - series: up{job="good",instance="c"}
        values: 0x90
    alert_rule_test:
      - { eval_time: 570s, alertname: GaiosNodeMissing, exp_alerts: [] }
      - eval_time: 30m
        alertname: GaiosNodeMissing
        exp_alerts:
          - exp_labels: { severity: warning, job: bad }
            exp_annotations:
              summary: 'bad has more nodes than Prometheus knows.'
              description: >-
                A node has vanished from discovery, so its alerts cannot fire. `gaios status` shows whether it
                runs. Bring it back, or add it to the targets.

  - name: GaiosNoLeader
    interval: 1m
    input_series:
      - series: gaios_groups_without_leader{instance="bad"}
        values: 3x90
      - series: gaios_groups_stalled_everywhere{instance="bad"}
        values: 2x90
      - series: gaios_groups_without_leader{instance="good"}
        values: 0x19 3 0x70
      - series: gaios_groups_without_leader{instance="stalled"}
        values: 1x90
      - series: gaios_groups_stalled_everywhere{instance="stalled"}
        values: 1x90
    alert_rule_test:
      - { eval_time: 30s, alertname: GaiosNoLeader, exp_alerts: [] }
      - eval_time: 20m
        alertname: GaiosNoLeader
        exp_alerts:
          - exp_labels: { severity: critical, instance: bad }
            exp_annotations:
              summary: 'bad has groups without a leader or a quorum.'
              description: >-
                Run `gaios status` against all nodes, and bring back the voters or the links that are down. If
                a majority is lost for good, follow "A quorum is lost for good" in docs/recovery.md.

  - name: GaiosNodeJoining
    interval: 1m
    input_series:
      - series: gaios_groups_joining{instance="bad"}
        values: 2x90
      - series: gaios_groups_joining{instance="good"}
        values: 0x20 2x9 0x60
    alert_rule_test:
      - { eval_time: 870s, alertname: GaiosNodeJoining, exp_alerts: [] }
      - eval_time: 30m
        alertname: GaiosNodeJoining
        exp_alerts:
          - exp_labels: { severity: warning, instance: bad }
            exp_annotations:
              summary: 'bad is still joining its groups.'
              description: >-
                The node does not serve these groups, and may have no vote in them. `gaios status` gives the
                reason. If it is catching up, wait. Stop no other node meanwhile; see "A disk is lost" in
                docs/recovery.md.

  - name: GaiosGroupStopped
    interval: 1m
    input_series:
      - series: gaios_groups_stopped{instance="bad"}
        values: 1x90
      - series: gaios_groups_stopped{instance="good"}
        values: 0x90
    alert_rule_test:
      - eval_time: 30m
        alertname: GaiosGroupStopped
        exp_alerts:
          - exp_labels: { severity: critical, instance: bad }
            exp_annotations:
              summary: 'Groups have stopped on bad.'
              description: >-
                `gaios status` gives the reason. After a failed write, repair the disk or free space, and
                restart the node; see docs/recovery.md.

  - name: GaiosGroupStalled
    interval: 1m
    input_series:
      - series: gaios_groups_stalled_everywhere{job="bad",instance="a"}
        values: 1x90
      - series: gaios_groups_stalled_everywhere{job="bad",instance="b"}
        values: 1x90
      - series: gaios_groups_stalled_everywhere{job="good",instance="c"}
        values: 0x90
    alert_rule_test:
      - { eval_time: 30s, alertname: GaiosGroupStalled, exp_alerts: [] }
      - eval_time: 30m
        alertname: GaiosGroupStalled
        exp_alerts:
          - exp_labels: { severity: critical, job: bad }
            exp_annotations:
              summary: 'A group of bad cannot execute on any voter.'
              description: >-
                `gaios status` names the machine, and the log has the error. Nothing is lost, and the other groups serve.
                Remove the cause, or deploy corrected code with a rolling restart; see "A group is stalled" in
                docs/recovery.md.

  - name: GaiosReplicaStalled
    interval: 1m
    input_series:
      - series: gaios_groups_stalled{instance="bad"}
        values: 1x90
      - series: gaios_groups_stalled{instance="shared"}
        values: 1x90
      - series: gaios_groups_stalled_everywhere{instance="shared"}
        values: 1x90
      - series: gaios_groups_stalled{instance="forked"}
        values: 1x90
      - series: gaios_groups_forked{instance="forked"}
        values: 1x90
    alert_rule_test:
      - { eval_time: 30s, alertname: GaiosReplicaStalled, exp_alerts: [] }
      - eval_time: 30m
        alertname: GaiosReplicaStalled
        exp_alerts:
          - exp_labels: { severity: critical, instance: bad }
            exp_annotations:
              summary: 'A state machine cannot execute on bad.'
              description: >-
                Calls through this node fail. Its log has the error. `gaios status` says whether to stop a
                deployment or to go on with it; see "A node refuses new code" in docs/recovery.md.

  - name: GaiosReplicaDiffers
    interval: 1m
    input_series:
      - series: gaios_groups_forked{job="bad",instance="a"}
        values: 1x90
      - series: gaios_groups_forked{job="bad",instance="b"}
        values: 1x90
      - series: gaios_groups_forked{job="good",instance="c"}
        values: 0x90
    alert_rule_test:
      - { eval_time: 30s, alertname: GaiosReplicaDiffers, exp_alerts: [] }
      - eval_time: 30m
        alertname: GaiosReplicaDiffers
        exp_alerts:
          - exp_labels: { severity: critical, job: bad }
            exp_annotations:
              summary: 'The replicas of bad differ.'
              description: >-
                Stop any deployment that is under way. `gaios status` names the node and the machine, and says
                what to do; see "What to do" in docs/forks.md.

  - name: GaiosReplicaReloaded
    interval: 1m
    input_series:
      - series: gaios_fork_reloads_total{instance="bad"}
        values: 0 1x89
      - series: gaios_fork_reloads_total{instance="good"}
        values: 0x90
    alert_rule_test:
      - eval_time: 30m
        alertname: GaiosReplicaReloaded
        exp_alerts:
          - exp_labels: { severity: warning, instance: bad }
            exp_annotations:
              summary: 'bad differed from the majority, and has loaded its state.'
              description: >-
                The node may have given wrong answers for some seconds. Its log names the machine. Look for
                state outside the machine, and check the memory of the computer; see docs/forks.md.

  - name: GaiosPeerDown
    interval: 1m
    input_series:
      - series: gaios_peer_up{instance="bad",peer="2"}
        values: 0x90
      - series: gaios_peer_up{instance="good",peer="2"}
        values: 1x10 0 0 1x80
    alert_rule_test:
      - { eval_time: 150s, alertname: GaiosPeerDown, exp_alerts: [] }
      - eval_time: 12m
        alertname: GaiosPeerDown
        exp_alerts:
          - exp_labels: { severity: warning, instance: bad, peer: '2' }
            exp_annotations:
              summary: 'bad has lost node 2.'
              description: >-
                `gaios status` says why the link is down or refused. Start that node or repair the link.
                Replace a node that will not return; see docs/membership.md.

  - name: GaiosUnderReplicated
    interval: 1m
    input_series:
      # The leader changes after ten minutes.
      - series: gaios_groups_under_replicated{job="bad", instance="a"}
        values: 2x9 0x80
      - series: gaios_groups_under_replicated{job="bad", instance="b"}
        values: 0x9 2x80
      - series: gaios_groups_under_replicated{job="good", instance="a"}
        values: 0x18 5x11 0x60
    alert_rule_test:
      - { eval_time: 870s, alertname: GaiosUnderReplicated, exp_alerts: [] }
      - eval_time: 30m
        alertname: GaiosUnderReplicated
        exp_alerts:
          - exp_labels: { severity: warning, job: bad }
            exp_annotations:
              summary: 'Groups of bad have lacked a voter for 15 minutes.'
              description: >-
                The next failure may stop them. `gaios status` names the node that is missing, and the next
                step. Stop no other node meanwhile.

  - name: GaiosAutopilotPaused
    interval: 1m
    input_series:
      - series: gaios_autopilot_state{job="bad", instance="a", state="paused"}
        values: 1x90
      - series: gaios_autopilot_state{job="good", instance="a", state="paused"}
        values: 1x30 stale
      - series: gaios_autopilot_state{job="good", instance="b", state="idle"}
        values: 1x90
    alert_rule_test:
      - { eval_time: 59m, alertname: GaiosAutopilotPaused, exp_alerts: [] }
      - eval_time: 70m
        alertname: GaiosAutopilotPaused
        exp_alerts:
          - exp_labels: { severity: warning, job: bad }
            exp_annotations:
              summary: 'The autopilot of bad has been paused for an hour.'
              description: >-
                No new node can join, and no lost node is replaced. When your work is done, run `gaios
                autopilot resume`.

  - name: GaiosFrequentElections
    interval: 1m
    input_series:
      - series: gaios_leader_changes_total{instance="bad"}
        values: 0+100x90
      - series: gaios_groups{instance="bad"}
        values: 100x90
      - series: gaios_leader_changes_total{instance="good"}
        values: 0x9 600x80
      - series: gaios_groups{instance="good"}
        values: 100x90
    alert_rule_test:
      - { eval_time: 270s, alertname: GaiosFrequentElections, exp_alerts: [] }
      - eval_time: 20m
        alertname: GaiosFrequentElections
        exp_alerts:
          - exp_labels: { severity: warning, instance: bad }
            exp_annotations:
              summary: 'The groups of bad keep changing their leaders.'
              description: >-
                Look at the round trips, the commits and the event loop of all nodes. If they cannot be made
                faster, raise `electionTimeoutMs`.

  - name: GaiosProposalsFail
    interval: 1m
    input_series:
      - series: gaios_proposals_total{instance="bad",end="ok"}
        values: 0+90x90
      - series: gaios_proposals_total{instance="bad",end="TIMEOUT"}
        values: 0+10x90
      - series: gaios_proposals_total{instance="good",end="ok"}
        values: 0+90x90
      - series: gaios_proposals_total{instance="good",end="TIMEOUT"}
        values: 0+1x90
      - series: gaios_proposals_total{instance="good",end="ABORTED"}
        values: 0+50x90
      - series: gaios_proposals_total{instance="bad",end="SLOT_MOVED"}
        values: 0+200x90
      - series: gaios_proposals_total{instance="good",end="SLOT_MOVED"}
        values: 0+200x90
    alert_rule_test:
      - { eval_time: 270s, alertname: GaiosProposalsFail, exp_alerts: [] }
      - eval_time: 30m
        alertname: GaiosProposalsFail
        exp_alerts:
          - exp_labels: { severity: critical, instance: bad }
            exp_annotations:
              summary: 'More than 5% of the proposals of bad time out or are refused.'
              description: >-
                The lines "a proposal was slow" in the log of the node say where they wait. With OVERLOADED,
                send less, or spread the load over more groups and nodes.

  - name: GaiosOverloaded
    interval: 1m
    input_series:
      - series: gaios_overload_refusals_total{instance="bad",place="handles"}
        values: 0+600x90
      - series: gaios_overload_refusals_total{instance="good",place="proposals"}
        values: 0x27 5000x60
    alert_rule_test:
      - { eval_time: 270s, alertname: GaiosOverloaded, exp_alerts: [] }
      - eval_time: 30m
        alertname: GaiosOverloaded
        exp_alerts:
          - exp_labels: { severity: warning, instance: bad }
            exp_annotations:
              summary: 'bad or its clients keep refusing calls as overloaded.'
              description: >-
                `gaios top` shows who causes the load. Send less, make the handlers faster, or spread the load
                over more groups and nodes.

  - name: GaiosSlowProposals
    interval: 1m
    input_series:
      - series: gaios_propose_seconds_bucket{instance="bad",le="1"}
        values: 0x90
      - series: gaios_propose_seconds_bucket{instance="bad",le="2.5"}
        values: 0+10x90
      - series: gaios_propose_seconds_bucket{instance="bad",le="+Inf"}
        values: 0+10x90
      - series: gaios_propose_seconds_bucket{instance="good",le="1"}
        values: 0+10x90
      - series: gaios_propose_seconds_bucket{instance="good",le="2.5"}
        values: 0+10x90
      - series: gaios_propose_seconds_bucket{instance="good",le="+Inf"}
        values: 0+10x90
    alert_rule_test:
      - { eval_time: 570s, alertname: GaiosSlowProposals, exp_alerts: [] }
      - eval_time: 30m
        alertname: GaiosSlowProposals
        exp_alerts:
          - exp_labels: { severity: warning, instance: bad }
            exp_annotations:
              summary: 'Proposals of bad take more than a second.'
              description: >-
                The lines "a proposal was slow" in the log of the node say where they wait; see "Slow
                proposals" in docs/operating.md.

  - name: GaiosSlowReads
    interval: 1m
    input_series:
      - series: gaios_read_seconds_bucket{instance="bad",le="0.5"}
        values: 0x90
      - series: gaios_read_seconds_bucket{instance="bad",le="1"}
        values: 0+10x90
      - series: gaios_read_seconds_bucket{instance="bad",le="+Inf"}
        values: 0+10x90
      - series: gaios_read_seconds_bucket{instance="good",le="0.5"}
        values: 0+10x90
      - series: gaios_read_seconds_bucket{instance="good",le="1"}
        values: 0+10x90
      - series: gaios_read_seconds_bucket{instance="good",le="+Inf"}
        values: 0+10x90
    alert_rule_test:
      - { eval_time: 570s, alertname: GaiosSlowReads, exp_alerts: [] }
      - eval_time: 30m
        alertname: GaiosSlowReads
        exp_alerts:
          - exp_labels: { severity: warning, instance: bad }
            exp_annotations:
              summary: 'Reads of bad take more than half a second.'
              description: >-
                A read waits for the leader and for execution. Look at the round trips, the lag of execution,
                and the time that your queries take.

  - name: GaiosSlowDisk
    interval: 1m
    input_series:
      - series: gaios_commit_seconds_bucket{instance="bad",le="0.1"}
        values: 0x90
      - series: gaios_commit_seconds_bucket{instance="bad",le="0.25"}
        values: 0+10x90
      - series: gaios_commit_seconds_bucket{instance="bad",le="+Inf"}
        values: 0+10x90
      - series: gaios_commit_seconds_bucket{instance="good",le="0.1"}
        values: 0+10x90
      - series: gaios_commit_seconds_bucket{instance="good",le="0.25"}
        values: 0+10x90
      - series: gaios_commit_seconds_bucket{instance="good",le="+Inf"}
        values: 0+10x90
    alert_rule_test:
      - { eval_time: 570s, alertname: GaiosSlowDisk, exp_alerts: [] }
      - eval_time: 30m
        alertname: GaiosSlowDisk
        exp_alerts:
          - exp_labels: { severity: warning, instance: bad }
            exp_annotations:
              summary: 'The disk of bad takes more than 100 ms for a sync.'
              description: >-
                Look for other writers on the volume and for its limit of operations, or give the data folder
                a faster one. A node whose write takes half of `electionTimeoutMs` sends no heartbeats.

  - name: GaiosSlowLink
    interval: 1m
    input_series:
      - series: gaios_peer_round_trip_seconds_bucket{instance="bad",peer="2",le="0.25"}
        values: 0x90
      - series: gaios_peer_round_trip_seconds_bucket{instance="bad",peer="2",le="0.5"}
        values: 0+10x90
      - series: gaios_peer_round_trip_seconds_bucket{instance="bad",peer="2",le="+Inf"}
        values: 0+10x90
      - series: gaios_peer_round_trip_seconds_bucket{instance="good",peer="2",le="0.25"}
        values: 0+10x90
      - series: gaios_peer_round_trip_seconds_bucket{instance="good",peer="2",le="0.5"}
        values: 0+10x90
      - series: gaios_peer_round_trip_seconds_bucket{instance="good",peer="2",le="+Inf"}
        values: 0+10x90
    alert_rule_test:
      - { eval_time: 570s, alertname: GaiosSlowLink, exp_alerts: [] }
      - eval_time: 30m
        alertname: GaiosSlowLink
        exp_alerts:
          - exp_labels: { severity: warning, instance: bad, peer: '2' }
            exp_annotations:
              summary: 'Round trips from bad to node 2 take more than 250 ms.'
              description: >-
                Check the network, and the event loops of both nodes. If the nodes are that far apart, raise
                `electionTimeoutMs` and this threshold.

  - name: GaiosEventLoopBlocked
    interval: 1m
    input_series:
      - series: gaios_event_loop_delay_seconds_bucket{instance="bad",le="0.1"}
        values: 0+10x90
      - series: gaios_event_loop_delay_seconds_bucket{instance="bad",le="0.25"}
        values: 0+10x90
      - series: gaios_event_loop_delay_seconds_bucket{instance="bad",le="+Inf"}
        values: 0+10x90
      - series: gaios_event_loop_delay_seconds_sum{instance="bad"}
        values: 0+10x90
      - series: gaios_event_loop_delay_seconds_bucket{instance="good",le="0.1"}
        values: 0+10x90
      - series: gaios_event_loop_delay_seconds_bucket{instance="good",le="0.25"}
        values: 0+10x90
      - series: gaios_event_loop_delay_seconds_bucket{instance="good",le="+Inf"}
        values: 0+10x90
      - series: gaios_event_loop_delay_seconds_sum{instance="good"}
        values: 0+1x90
    alert_rule_test:
      - { eval_time: 570s, alertname: GaiosEventLoopBlocked, exp_alerts: [] }
      - eval_time: 30m
        alertname: GaiosEventLoopBlocked
        exp_alerts:
          - exp_labels: { severity: warning, instance: bad }
            exp_annotations:
              summary: 'The event loop of bad runs late.'
              description: >-
                Profile the process for long synchronous work and garbage collection, and check that it gets a
                core and is not throttled.

  - name: GaiosClockOffset
    interval: 1m
    input_series:
      - series: gaios_peer_clock_offset_seconds{instance="bad",peer="2"}
        values: -0.8x90
      - series: gaios_peer_clock_offset_seconds{instance="good",peer="2"}
        values: 0.1x90
    alert_rule_test:
      - { eval_time: 270s, alertname: GaiosClockOffset, exp_alerts: [] }
      - eval_time: 30m
        alertname: GaiosClockOffset
        exp_alerts:
          - exp_labels: { severity: warning, instance: bad, peer: '2' }
            exp_annotations:
              summary: 'The clocks of bad and node 2 differ by more than half a second.'
              description: >-
                Repair the time synchronisation of the node that differs from all others. The log stays safe,
                but its agreed time follows the clocks.

  - name: GaiosExecutionLags
    interval: 1m
    input_series:
      - series: gaios_execution_lag_instances{instance="bad"}
        values: 5000x90
      - series: gaios_execution_lag_instances{instance="stalled"}
        values: 5000x90
      - series: gaios_groups_stalled{instance="stalled"}
        values: 1x90
      - series: gaios_execution_lag_instances{instance="good"}
        values: 20x90
    alert_rule_test:
      - { eval_time: 270s, alertname: GaiosExecutionLags, exp_alerts: [] }
      - eval_time: 30m
        alertname: GaiosExecutionLags
        exp_alerts:
          - exp_labels: { severity: warning, instance: bad }
            exp_annotations:
              summary: 'The state machines of bad are behind the log.'
              description: >-
                After a start, wait for the replay. Otherwise `execute` is slower than the proposals come:
                make it faster, offer `executeBatch`, or propose less.

  - name: GaiosFollowerLags
    interval: 1m
    input_series:
      - series: gaios_follower_lag_instances{instance="bad",peer="2"}
        values: 5000x90
      - series: gaios_follower_lag_instances{instance="good",peer="2"}
        values: 20x90
    alert_rule_test:
      - { eval_time: 570s, alertname: GaiosFollowerLags, exp_alerts: [] }
      - eval_time: 30m
        alertname: GaiosFollowerLags
        exp_alerts:
          - exp_labels: { severity: warning, instance: bad, peer: '2' }
            exp_annotations:
              summary: 'Node 2 is behind its leader bad.'
              description: >-
                Look at the disk and the link of that node. If it is catching up, wait, and stop no other node
                until it has.

  - name: GaiosCheckpointsFail
    interval: 1m
    input_series:
      - series: gaios_checkpoints_failed_total{instance="bad"}
        values: 0+1x90
      - series: gaios_checkpoints_failed_total{instance="good"}
        values: 0x9 2x80
    alert_rule_test:
      - { eval_time: 1170s, alertname: GaiosCheckpointsFail, exp_alerts: [] }
      - eval_time: 30m
        alertname: GaiosCheckpointsFail
        exp_alerts:
          - exp_labels: { severity: warning, instance: bad }
            exp_annotations:
              summary: 'Checkpoints keep failing on bad.'
              description: >-
                The lines "checkpoint failed" in the log of the node give the reason. The log grows until a
                checkpoint succeeds.

  - name: GaiosCheckpointOverdue
    interval: 1m
    input_series:
      - series: gaios_checkpoint_lag_instances{instance="bad"}
        values: 600000x90
      - series: gaios_checkpoint_age_seconds{instance="bad"}
        values: 4000+60x90
      - series: gaios_checkpoint_lag_instances{instance="good"}
        values: 30x90
      - series: gaios_checkpoint_age_seconds{instance="good"}
        values: 90000+60x90
    alert_rule_test:
      - { eval_time: 570s, alertname: GaiosCheckpointOverdue, exp_alerts: [] }
      - eval_time: 30m
        alertname: GaiosCheckpointOverdue
        exp_alerts:
          - exp_labels: { severity: warning, instance: bad }
            exp_annotations:
              summary: 'A group of bad has much log and no recent checkpoint.'
              description: >-
                Run `gaios checkpoint create`, which says why if none can be made. Every machine of the group
                must offer checkpoints; see "Checkpoints" in docs/capacity.md.

  - name: GaiosBackupOverdue
    interval: 1m
    input_series:
      - series: gaios_backup_age_seconds{job="bad",instance="a"}
        values: 5460+60x90
      - series: gaios_backup_interval_seconds{job="bad",instance="a"}
        values: 3600x90
      # One node with a recent backup is enough.
      - series: gaios_backup_age_seconds{job="good",instance="b"}
        values: 0+60x90
      - series: gaios_backup_age_seconds{job="good",instance="c"}
        values: 9000+60x90
      - series: gaios_backup_interval_seconds{job="good",instance="b"}
        values: 3600x90
    alert_rule_test:
      - { eval_time: 29m, alertname: GaiosBackupOverdue, exp_alerts: [] }
      - eval_time: 45m
        alertname: GaiosBackupOverdue
        exp_alerts:
          - exp_labels: { severity: warning, job: bad }
            exp_annotations:
              summary: 'bad has no recent whole backup.'
              description: >-
                `gaios status` and the lines "backup failed" in the logs give the reason. No older backup is deleted
                meanwhile. See "On a schedule" in docs/backups.md.

  - name: GaiosLogArchiveBehind
    interval: 1m
    input_series:
      - series: gaios_backup_log_age_seconds{job="bad",instance="a"}
        values: 70+60x20
      - series: gaios_backup_log_interval_seconds{job="bad",instance="a"}
        values: 1x20
      # One node that reaches the destination is enough.
      - series: gaios_backup_log_age_seconds{job="good",instance="b"}
        values: 2x20
      - series: gaios_backup_log_age_seconds{job="good",instance="c"}
        values: 70+60x20
      - series: gaios_backup_log_interval_seconds{job="good",instance="b"}
        values: 1x20
    alert_rule_test:
      - { eval_time: 4m, alertname: GaiosLogArchiveBehind, exp_alerts: [] }
      - eval_time: 10m
        alertname: GaiosLogArchiveBehind
        exp_alerts:
          - exp_labels: { severity: warning, job: bad }
            exp_annotations:
              summary: 'The recent commands of bad cannot be restored.'
              description: >-
                `gaios status` says why: the destination is away, a group has no quorum or is stalled, or the archive
                has a gap and waits for a backup. See "The log archive" in docs/backups.md.

  - name: GaiosHeapTooSmall
    interval: 1m
    input_series:
      - series: gaios_heap_live_bytes{instance="bad"}
        values: 100x90
      - series: gaios_heap_limit_bytes{instance="bad"}
        values: 490x90
      - series: gaios_heap_live_bytes{instance="good"}
        values: 100x90
      - series: gaios_heap_limit_bytes{instance="good"}
        values: 510x90
    alert_rule_test:
      - { eval_time: 14m, alertname: GaiosHeapTooSmall, exp_alerts: [] }
      - eval_time: 30m
        alertname: GaiosHeapTooSmall
        exp_alerts:
          - exp_labels: { severity: warning, instance: bad }
            exp_annotations:
              summary: 'bad uses more than a fifth of its heap.'
              description: >-
                Checkpoints and migrations may soon fail. Raise --max-old-space-size, and restart one node at a time.
                See "The heap or the disk is getting too small" in docs/recovery.md.

  - name: GaiosDiskTooSmall
    interval: 1m
    input_series:
      - series: gaios_state_bytes{instance="bad"}
        values: 100x90
      - series: gaios_disk_free_bytes{instance="bad",folder="data"}
        values: 290x90
      - series: gaios_state_bytes{instance="good"}
        values: 100x90
      - series: gaios_disk_free_bytes{instance="good",folder="data"}
        values: 310x90
      - series: gaios_state_bytes{instance="apart"}
        values: 100x90
      - series: gaios_disk_free_bytes{instance="apart",folder="data"}
        values: 50x90
      - series: gaios_disk_free_bytes{instance="apart",folder="checkpoints"}
        values: 310x90
    alert_rule_test:
      - { eval_time: 14m, alertname: GaiosDiskTooSmall, exp_alerts: [] }
      - eval_time: 30m
        alertname: GaiosDiskTooSmall
        exp_alerts:
          - exp_labels: { severity: warning, instance: bad }
            exp_annotations:
              summary: 'bad has little free space for the size of its state.'
              description: >-
                Checkpoints and migrations may soon fail. Grow the volume; never delete files of the data folder.
                See "The heap or the disk is getting too small" in docs/recovery.md.

  - name: GaiosDiskLow
    interval: 1m
    input_series:
      - series: gaios_disk_low{instance="bad"}
        values: 1x90
      - series: gaios_disk_low{instance="good"}
        values: 0x90
    alert_rule_test:
      - { eval_time: 30s, alertname: GaiosDiskLow, exp_alerts: [] }
      - eval_time: 2m
        alertname: GaiosDiskLow
        exp_alerts:
          - exp_labels: { severity: critical, instance: bad }
            exp_annotations:
              summary: 'The data disk of bad is nearly full.'
              description: >-
                The node has freed what it could, and commands will soon be refused. Grow the volume; never delete
                files of the data folder. See "A disk fills up" in docs/recovery.md.

  - name: GaiosDiskFillsUp
    interval: 1m
    input_series:
      - series: gaios_disk_free_bytes{instance="bad",folder="data"}
        values: 20000000000-100000000x90
      - series: gaios_disk_free_bytes{instance="good",folder="data"}
        values: 20000000000-1000000x90
    alert_rule_test:
      - { eval_time: 870s, alertname: GaiosDiskFillsUp, exp_alerts: [] }
      - eval_time: 30m
        alertname: GaiosDiskFillsUp
        exp_alerts:
          - exp_labels: { severity: critical, instance: bad, folder: data }
            exp_annotations:
              summary: 'The volume of bad is nearly full, or will be within four hours.'
              description: >-
                Free space or grow the volume; never delete files of the data folder. If the log grows, check
                the checkpoints and the lag of followers. A node with a full disk stops voting.

  - name: GaiosLogRepaired
    interval: 1m
    input_series:
      - series: gaios_log_repairs_total{instance="bad"}
        values: 0 1x89
      - series: gaios_log_repairs_total{instance="good"}
        values: 0x90
    alert_rule_test:
      - eval_time: 30m
        alertname: GaiosLogRepaired
        exp_alerts:
          - exp_labels: { severity: warning, instance: bad }
            exp_annotations:
              summary: 'bad has found damaged values in its log, and repaired them.'
              description: >-
                Check the health of the disk, and replace it if this happens again; see "A disk is damaged" in
                docs/recovery.md.

  - name: GaiosCertificateExpires
    interval: 1m
    input_series:
      - series: gaios_certificate_expiry_timestamp_seconds{instance="bad",node_id="2"}
        values: 400000x90
      - series: gaios_certificate_expiry_timestamp_seconds{instance="good",node_id="2"}
        values: 900000x90
    alert_rule_test:
      - { eval_time: 570s, alertname: GaiosCertificateExpires, exp_alerts: [] }
      - eval_time: 30m
        alertname: GaiosCertificateExpires
        exp_alerts:
          - exp_labels: { severity: warning, instance: bad, node_id: '2' }
            exp_annotations:
              summary: 'The certificate of node 2 expires within a week.'
              description: >-
                Renew it; see "Renew a certificate" in docs/security.md. No connection can be opened with an
                expired one. If your certificates live for less than a month, lower this threshold.

  - name: GaiosCertificateNotReloaded
    interval: 1m
    input_series:
      - series: gaios_certificate_reload_failing{instance="bad",port="peers"}
        values: 1x90
      - series: gaios_certificate_reload_failing{instance="good",port="peers"}
        values: 0x28 1 1 0x60
    alert_rule_test:
      - { eval_time: 570s, alertname: GaiosCertificateNotReloaded, exp_alerts: [] }
      - eval_time: 30m
        alertname: GaiosCertificateNotReloaded
        exp_alerts:
          - exp_labels: { severity: warning, instance: bad, port: peers }
            exp_annotations:
              summary: 'bad refuses its new TLS files for peers.'
              description: >-
                The node goes on with the earlier certificate, and may not start again with these files.
                `gaios status` gives the reason. Correct the files before you restart it; see "Renew a
                certificate" in docs/security.md.

  - name: GaiosClientsRefused
    interval: 1m
    input_series:
      - series: gaios_client_connections_refused_total{instance="bad"}
        values: 0x24 3x65
      - series: gaios_client_connections_refused_total{instance="good"}
        values: 3x90
    alert_rule_test:
      - eval_time: 30m
        alertname: GaiosClientsRefused
        exp_alerts:
          - exp_labels: { severity: warning, instance: bad }
            exp_annotations:
              summary: 'bad has refused connections of clients.'
              description: >-
                The node is at `gaios_client_connections_max`. Look for a program that connects for each call.
                Otherwise raise `clientConnectionsMax` and the limit of open files.

  - name: GaiosTimersOverdue
    interval: 1m
    input_series:
      - series: gaios_machine_timers_overdue{instance="bad",sm_id="1"}
        values: 4x90
      - series: gaios_machine_timers_overdue{instance="good",sm_id="1"}
        values: 0x10 4 4 0x80
    alert_rule_test:
      - { eval_time: 270s, alertname: GaiosTimersOverdue, exp_alerts: [] }
      - eval_time: 12m
        alertname: GaiosTimersOverdue
        exp_alerts:
          - exp_labels: { severity: warning, instance: bad, sm_id: '1' }
            exp_annotations:
              summary: 'Timers of machine 1 are overdue on bad.'
              description: >-
                Timers wait while the group has no leader, and while its backlog of effects is full. Otherwise
                more of them become due than the group can fire: spread their times.

  - name: GaiosEffectBacklog
    interval: 1m
    input_series:
      - series: gaios_machine_effects_waiting{instance="bad",sm_id="1"}
        values: 500x90
      - series: gaios_machine_effects_waiting{instance="good",sm_id="1"}
        values: 5x90
    alert_rule_test:
      - { eval_time: 870s, alertname: GaiosEffectBacklog, exp_alerts: [] }
      - eval_time: 30m
        alertname: GaiosEffectBacklog
        exp_alerts:
          - exp_labels: { severity: warning, instance: bad, sm_id: '1' }
            exp_annotations:
              summary: 'Effects of machine 1 pile up on bad.'
              description: >-
                Read the log of the master, which performs them, and repair what they call. When the backlog
                is full, commands are rejected with BACKLOG_FULL.

  - name: GaiosHandlerFails
    interval: 1m
    input_series:
      - series: gaios_machine_failures_total{job="bad",instance="a",sm_id="1",name="pay"}
        values: 0+1x90
      - series: gaios_machine_failures_total{job="bad",instance="b",sm_id="1",name="pay"}
        values: 0+1x90
      - series: gaios_machine_failures_total{job="good",instance="c",sm_id="1",name="pay"}
        values: 1x22 2x68
    alert_rule_test:
      - { eval_time: 870s, alertname: GaiosHandlerFails, exp_alerts: [] }
      - eval_time: 30m
        alertname: GaiosHandlerFails
        exp_alerts:
          - exp_labels: { severity: warning, job: bad, sm_id: '1', name: pay }
            exp_annotations:
              summary: 'The handler pay of machine 1 keeps failing in bad.'
              description: >-
                Each failure is undone, and its caller gets COMMAND_FAILED. The log of each node has the
                stack. Fix the bug, and deploy again; see "Finding the cause" in docs/typed/failures.md.

  - name: GaiosDeadLetters
    interval: 1m
    input_series:
      - series: gaios_machine_dead_letters{job="bad",instance="a",sm_id="1"}
        values: 2x90
      - series: gaios_machine_dead_letters{job="bad",instance="b",sm_id="1"}
        values: 2x90
      - series: gaios_machine_dead_letters{job="good",instance="c",sm_id="1"}
        values: 0x90
    alert_rule_test:
      - { eval_time: 270s, alertname: GaiosDeadLetters, exp_alerts: [] }
      - eval_time: 30m
        alertname: GaiosDeadLetters
        exp_alerts:
          - exp_labels: { severity: warning, job: bad, sm_id: '1' }
            exp_annotations:
              summary: 'Machine 1 of bad has dead letters.'
              description: >-
                Timers or continuations have failed, and their work is not done. Deploy the fix, and then
                retry or drop them; see "Dead letters" in docs/typed/failures.md. They count towards the limit
                of the outbox.

  - name: GaiosMessagesStopped
    interval: 1m
    input_series:
      - series: gaios_machine_channels_stopped{job="bad",instance="a",sm_id="1"}
        values: 1x90
      - series: gaios_machine_channels_stopped{job="bad",instance="b",sm_id="1"}
        values: 1x90
      - series: gaios_machine_channels_stopped{job="good",instance="c",sm_id="1"}
        values: 0x90
    alert_rule_test:
      - { eval_time: 30s, alertname: GaiosMessagesStopped, exp_alerts: [] }
      - eval_time: 30m
        alertname: GaiosMessagesStopped
        exp_alerts:
          - exp_labels: { severity: critical, job: bad, sm_id: '1' }
            exp_annotations:
              summary: 'Machine 1 of bad has stopped sending messages.'
              description: >-
                After a repair or a restore, sender and receiver disagree about what was executed. No message
                passes between them until you decide; see "After a repair or restore" in docs/typed/messages.md.

  - name: GaiosMessagesWait
    interval: 1m
    input_series:
      - series: gaios_machine_messages_blocked_seconds{job="bad",instance="a",sm_id="1"}
        values: 60+60x90
      - series: gaios_machine_messages_blocked_seconds{job="bad",instance="b",sm_id="1"}
        values: 60+60x90
      - series: gaios_machine_messages_blocked_seconds{job="good",instance="c",sm_id="1"}
        values: 0x90
      - series: gaios_machine_messages_waiting{job="good",instance="c",sm_id="1"}
        values: 20x90
      - series: gaios_machine_messages_waiting{job="stopped",sm_id="1"}
        values: 5000x90
      - series: gaios_machine_channels_stopped{job="stopped",sm_id="1"}
        values: 1x90
    alert_rule_test:
      - { eval_time: 570s, alertname: GaiosMessagesWait, exp_alerts: [] }
      - eval_time: 30m
        alertname: GaiosMessagesWait
        exp_alerts:
          - exp_labels: { severity: warning, job: bad, sm_id: '1' }
            exp_annotations:
              summary: 'Messages of machine 1 wait in bad.'
              description: >-
                None is lost. The lines "messages cannot be delivered" in the log of the leader name the
                receiver: give its group a quorum, end its stall, or finish its upgrade. Without such lines,
                the receiver is too slow. When the outbox is full, commands are rejected with BACKLOG_FULL.
