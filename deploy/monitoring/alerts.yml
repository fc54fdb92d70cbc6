# Alert rules for Prometheus (docs/operating.md). The thresholds suit the default tuning within one region.
# A cluster is told from others by `job` and `namespace`. What concerns all its nodes gives one alert.
groups:
  - name: gaios
    rules:
      # Also if the targets have vanished from discovery, and so have no `up`.
      - alert: GaiosClusterDown
        expr: >-
          (
          count by (job, namespace) (last_over_time(gaios_groups[1d]) or up{job=~".*gaios.*"} == 0)
          unless count by (job, namespace) (gaios_groups)
          )
          or absent(last_over_time(gaios_groups[1d]) or up{job=~".*gaios.*"})
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'No node of {{ or $labels.job "Gaios" }} answers.'
          description: >-
            Start the nodes, or read their logs to see why they ended. Empty no folder. If they run, check the
            discovery, the token and the address that Prometheus uses.

      - alert: GaiosNodeDown
        expr: up{job=~".*gaios.*"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} does not answer.'
          description: >-
            Start the node, or read its log to see why it ended. If it runs, check the token and the address
            that Prometheus uses. Stop no other node meanwhile.

      - alert: GaiosNodeMissing
        expr: >-
          max by (job, namespace) (count without (peer) (gaios_peer_up)) + 1
          > count by (job, namespace) (up)
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.job }} has more nodes than Prometheus knows.'
          description: >-
            A node has vanished from discovery, so its alerts cannot fire. `gaios status` shows whether it
            runs. Bring it back, or add it to the targets.

      # If the last node goes, too, this fires on until GaiosClusterDown does.
      - alert: GaiosNoLeader
        expr: >-
          gaios_groups_without_leader > 0
          unless gaios_groups_without_leader <= gaios_groups_stalled_everywhere
        for: 1m
        keep_firing_for: 2m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} has groups without a leader or a quorum.'
          description: >-
            Run `gaios status` against all nodes, and bring back the voters or the links that are down. If a
            majority is lost for good, follow "A quorum is lost for good" in docs/recovery.md.

      - alert: GaiosNodeJoining
        expr: gaios_groups_joining > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} is still joining its groups.'
          description: >-
            The node does not serve these groups, and may have no vote in them. `gaios status` gives the
            reason. If it is catching up, wait. Stop no other node meanwhile; see "A disk is lost" in
            docs/recovery.md.

      - alert: GaiosGroupStopped
        expr: gaios_groups_stopped > 0
        labels: { severity: critical }
        annotations:
          summary: 'Groups have stopped on {{ $labels.instance }}.'
          description: >-
            `gaios status` gives the reason. After a failed write, repair the disk or free space, and restart
            the node; see docs/recovery.md.

      - alert: GaiosGroupStalled
        expr: max by (job, namespace) (gaios_groups_stalled_everywhere) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'A group of {{ $labels.job }} cannot execute on any voter.'
          description: >-
            `gaios status` names the machine, and the log has the error. Nothing is lost, and the other groups serve.
            Remove the cause, or deploy corrected code with a rolling restart; see "A group is stalled" in
            docs/recovery.md.

      - alert: GaiosReplicaStalled
        expr: >-
          gaios_groups_stalled > 0
          unless gaios_groups_stalled <= gaios_groups_stalled_everywhere
          unless gaios_groups_forked > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'A state machine cannot execute on {{ $labels.instance }}.'
          description: >-
            Calls through this node fail. Its log has the error. `gaios status` says whether to stop a
            deployment or to go on with it; see "A node refuses new code" in docs/recovery.md.

      - alert: GaiosReplicaDiffers
        expr: max by (job, namespace) (gaios_groups_forked) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The replicas of {{ $labels.job }} differ.'
          description: >-
            Stop any deployment that is under way. `gaios status` names the node and the machine, and says
            what to do; see "What to do" in docs/forks.md.

      - alert: GaiosReplicaReloaded
        expr: increase(gaios_fork_reloads_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} differed from the majority, and has loaded its state.'
          description: >-
            The node may have given wrong answers for some seconds. Its log names the machine. Look for state
            outside the machine, and check the memory of the computer; see docs/forks.md.

      - alert: GaiosPeerDown
        expr: gaios_peer_up == 0
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has lost node {{ $labels.peer }}.'
          description: >-
            `gaios status` says why the link is down or refused. Start that node or repair the link. Replace a
            node that will not return; see docs/membership.md.

      # Longer than `replaceAfterMs`, after which a cluster that manages itself copies its large groups.
      - alert: GaiosUnderReplicated
        expr: sum by (job, namespace) (gaios_groups_under_replicated) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'Groups of {{ $labels.job }} have lacked a voter for 15 minutes.'
          description: >-
            The next failure may stop them. `gaios status` names the node that is missing, and the next step.
            Stop no other node meanwhile.

      - alert: GaiosAutopilotPaused
        expr: max by (job, namespace) (gaios_autopilot_state{state="paused"}) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: 'The autopilot of {{ $labels.job }} has been paused for an hour.'
          description: >-
            No new node can join, and no lost node is replaced. When your work is done, run `gaios autopilot
            resume`.

      - alert: GaiosFrequentElections
        expr: increase(gaios_leader_changes_total[15m]) / gaios_groups > 8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The groups of {{ $labels.instance }} keep changing their leaders.'
          description: >-
            Look at the round trips, the commits and the event loop of all nodes. If they cannot be made
            faster, raise `electionTimeoutMs`.

      # After SLOT_MOVED, a handle repeats its proposal in the slot's new group. So that end counts on neither side.
      - alert: GaiosProposalsFail
        expr: >-
          sum without (end) (rate(gaios_proposals_total{end=~"TIMEOUT|NO_QUORUM|OVERLOADED"}[5m]))
          / sum without (end) (rate(gaios_proposals_total{end!="SLOT_MOVED"}[5m])) > 0.05
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'More than 5% of the proposals of {{ $labels.instance }} time out or are refused.'
          description: >-
            The lines "a proposal was slow" in the log of the node say where they wait. With OVERLOADED, send
            less, or spread the load over more groups and nodes.

      - alert: GaiosOverloaded
        expr: sum without (place) (rate(gaios_overload_refusals_total[2m])) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} or its clients keep refusing calls as overloaded.'
          description: >-
            `gaios top` shows who causes the load. Send less, make the handlers faster, or spread the load
            over more groups and nodes.

      - alert: GaiosSlowProposals
        expr: histogram_quantile(0.99, rate(gaios_propose_seconds_bucket[5m])) > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'Proposals of {{ $labels.instance }} take more than a second.'
          description: >-
            The lines "a proposal was slow" in the log of the node say where they wait; see "Slow proposals"
            in docs/operating.md.

      - alert: GaiosSlowReads
        expr: histogram_quantile(0.99, rate(gaios_read_seconds_bucket[5m])) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'Reads of {{ $labels.instance }} take more than half a second.'
          description: >-
            A read waits for the leader and for execution. Look at the round trips, the lag of execution, and
            the time that your queries take.

      - alert: GaiosSlowDisk
        expr: histogram_quantile(0.99, rate(gaios_commit_seconds_bucket[5m])) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The disk of {{ $labels.instance }} takes more than 100 ms for a sync.'
          description: >-
            Look for other writers on the volume and for its limit of operations, or give the data folder a
            faster one. A node whose write takes half of `electionTimeoutMs` sends no heartbeats.

      - alert: GaiosSlowLink
        expr: histogram_quantile(0.99, rate(gaios_peer_round_trip_seconds_bucket[5m])) > 0.25
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'Round trips from {{ $labels.instance }} to node {{ $labels.peer }} take more than 250 ms.'
          description: >-
            Check the network, and the event loops of both nodes. If the nodes are that far apart, raise
            `electionTimeoutMs` and this threshold.

      - alert: GaiosEventLoopBlocked
        expr: >-
          histogram_quantile(0.99, rate(gaios_event_loop_delay_seconds_bucket[5m])) > 0.1
          or rate(gaios_event_loop_delay_seconds_sum[5m]) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The event loop of {{ $labels.instance }} runs late.'
          description: >-
            Profile the process for long synchronous work and garbage collection, and check that it gets a
            core and is not throttled.

      - alert: GaiosClockOffset
        expr: abs(gaios_peer_clock_offset_seconds) > 0.5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The clocks of {{ $labels.instance }} and node {{ $labels.peer }} differ by more than half a second.'
          description: >-
            Repair the time synchronisation of the node that differs from all others. The log stays safe, but
            its agreed time follows the clocks.

      - alert: GaiosExecutionLags
        expr: gaios_execution_lag_instances > 1000 unless gaios_groups_stalled > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The state machines of {{ $labels.instance }} are behind the log.'
          description: >-
            After a start, wait for the replay. Otherwise `execute` is slower than the proposals come: make it
            faster, offer `executeBatch`, or propose less.

      - alert: GaiosFollowerLags
        expr: gaios_follower_lag_instances > 1000
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'Node {{ $labels.peer }} is behind its leader {{ $labels.instance }}.'
          description: >-
            Look at the disk and the link of that node. If it is catching up, wait, and stop no other node
            until it has.

      - alert: GaiosCheckpointsFail
        expr: increase(gaios_checkpoints_failed_total[15m]) > 0
        for: 20m
        labels: { severity: warning }
        annotations:
          summary: 'Checkpoints keep failing on {{ $labels.instance }}.'
          description: >-
            The lines "checkpoint failed" in the log of the node give the reason. The log grows until a
            checkpoint succeeds.

      - alert: GaiosCheckpointOverdue
        expr: gaios_checkpoint_lag_instances > 500000 and gaios_checkpoint_age_seconds > 3600
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'A group of {{ $labels.instance }} has much log and no recent checkpoint.'
          description: >-
            Run `gaios checkpoint create`, which says why if none can be made. Every machine of the group must
            offer checkpoints; see "Checkpoints" in docs/capacity.md.

      - alert: GaiosBackupOverdue
        expr: >-
          min by (job, namespace) (gaios_backup_age_seconds)
          > 1.5 * max by (job, namespace) (gaios_backup_interval_seconds)
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.job }} has no recent whole backup.'
          description: >-
            `gaios status` and the lines "backup failed" in the logs give the reason. No older backup is deleted
            meanwhile. See "On a schedule" in docs/backups.md.

      - alert: GaiosLogArchiveBehind
        expr: >-
          min by (job, namespace) (gaios_backup_log_age_seconds)
          > 60 + 5 * max by (job, namespace) (gaios_backup_log_interval_seconds)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The recent commands of {{ $labels.job }} cannot be restored.'
          description: >-
            `gaios status` says why: the destination is away, a group has no quorum or is stalled, or the archive
            has a gap and waits for a backup. See "The log archive" in docs/backups.md.

      - alert: GaiosHeapTooSmall
        expr: gaios_heap_live_bytes > gaios_heap_limit_bytes / 5
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} uses more than a fifth of its heap.'
          description: >-
            Checkpoints and migrations may soon fail. Raise --max-old-space-size, and restart one node at a time.
            See "The heap or the disk is getting too small" in docs/recovery.md.

      - alert: GaiosDiskTooSmall
        expr: >-
          3 * gaios_state_bytes > (
            min without (folder) (gaios_disk_free_bytes{folder!="data"})
            or min without (folder) (gaios_disk_free_bytes)
          )
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has little free space for the size of its state.'
          description: >-
            Checkpoints and migrations may soon fail. Grow the volume; never delete files of the data folder.
            See "The heap or the disk is getting too small" in docs/recovery.md.

      - alert: GaiosDiskLow
        expr: gaios_disk_low == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The data disk of {{ $labels.instance }} is nearly full.'
          description: >-
            The node has freed what it could, and commands will soon be refused. Grow the volume; never delete
            files of the data folder. See "A disk fills up" in docs/recovery.md.

      - alert: GaiosDiskFillsUp
        expr: >-
          gaios_disk_free_bytes < 2 ^ 30
          or predict_linear(gaios_disk_free_bytes[1h], 4 * 3600) < 0
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: 'The volume of {{ $labels.instance }} is nearly full, or will be within four hours.'
          description: >-
            Free space or grow the volume; never delete files of the data folder. If the log grows, check the
            checkpoints and the lag of followers. A node with a full disk stops voting.

      - alert: GaiosLogRepaired
        expr: increase(gaios_log_repairs_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has found damaged values in its log, and repaired them.'
          description: >-
            Check the health of the disk, and replace it if this happens again; see "A disk is damaged" in
            docs/recovery.md.

      - alert: GaiosCertificateExpires
        expr: gaios_certificate_expiry_timestamp_seconds - time() < 7 * 86400
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The certificate of node {{ $labels.node_id }} expires within a week.'
          description: >-
            Renew it; see "Renew a certificate" in docs/security.md. No connection can be opened with an
            expired one. If your certificates live for less than a month, lower this threshold.

      - alert: GaiosCertificateNotReloaded
        expr: gaios_certificate_reload_failing > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} refuses its new TLS files for {{ $labels.port }}.'
          description: >-
            The node goes on with the earlier certificate, and may not start again with these files. `gaios
            status` gives the reason. Correct the files before you restart it; see "Renew a certificate" in
            docs/security.md.

      - alert: GaiosClientsRefused
        expr: increase(gaios_client_connections_refused_total[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has refused connections of clients.'
          description: >-
            The node is at `gaios_client_connections_max`. Look for a program that connects for each call.
            Otherwise raise `clientConnectionsMax` and the limit of open files.

      - alert: GaiosTimersOverdue
        expr: gaios_machine_timers_overdue > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Timers of machine {{ $labels.sm_id }} are overdue on {{ $labels.instance }}.'
          description: >-
            Timers wait while the group has no leader, and while its backlog of effects is full. Otherwise
            more of them become due than the group can fire: spread their times.

      - alert: GaiosEffectBacklog
        expr: gaios_machine_effects_waiting > 100
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'Effects of machine {{ $labels.sm_id }} pile up on {{ $labels.instance }}.'
          description: >-
            Read the log of the master, which performs them, and repair what they call. When the backlog is
            full, commands are rejected with BACKLOG_FULL.

      # A single failure does not fire it.
      - alert: GaiosHandlerFails
        expr: max by (job, namespace, sm_id, name) (increase(gaios_machine_failures_total[10m])) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'The handler {{ $labels.name }} of machine {{ $labels.sm_id }} keeps failing in {{ $labels.job }}.'
          description: >-
            Each failure is undone, and its caller gets COMMAND_FAILED. The log of each node has the stack.
            Fix the bug, and deploy again; see "Finding the cause" in docs/typed/failures.md.

      - alert: GaiosDeadLetters
        expr: max by (job, namespace, sm_id) (gaios_machine_dead_letters) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Machine {{ $labels.sm_id }} of {{ $labels.job }} has dead letters.'
          description: >-
            Timers or continuations have failed, and their work is not done. Deploy the fix, and then retry or
            drop them; see "Dead letters" in docs/typed/failures.md. They count towards the limit of the
            outbox.

      - alert: GaiosMessagesStopped
        expr: max by (job, namespace, sm_id) (gaios_machine_channels_stopped) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'Machine {{ $labels.sm_id }} of {{ $labels.job }} has stopped sending messages.'
          description: >-
            After a repair or a restore, sender and receiver disagree about what was executed. No message
            passes between them until you decide; see "After a repair or restore" in docs/typed/messages.md.

      - alert: GaiosMessagesWait
        expr: >-
          max by (job, namespace, sm_id) (gaios_machine_messages_blocked_seconds > 0 or gaios_machine_messages_waiting > 1000)
          unless max by (job, namespace, sm_id) (gaios_machine_channels_stopped) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'Messages of machine {{ $labels.sm_id }} wait in {{ $labels.job }}.'
          description: >-
            None is lost. The lines "messages cannot be delivered" in the log of the leader name the receiver:
            give its group a quorum, end its stall, or finish its upgrade. Without such lines, the receiver is
            too slow. When the outbox is full, commands are rejected with BACKLOG_FULL.
