/** The metrics that each test of metrics.long.test.ts moves. test/guards/metrics.test.ts demands that none is left out. */

import type { MetricName } from '../../src/api/metric-rows.ts';

export const metricsOf = {
  calls: [
    'gaios_proposals_total',
    'gaios_propose_seconds',
    'gaios_reads_total',
    'gaios_read_seconds',
    'gaios_commits_total',
    'gaios_commit_seconds',
    'gaios_committed_bytes_total',
    'gaios_executed_total',
    'gaios_log_instances',
  ],
  quorum: [
    'gaios_groups',
    'gaios_groups_led',
    'gaios_groups_without_leader',
    'gaios_peers_up',
    'gaios_peer_up',
    'gaios_proposals_waiting',
    'gaios_reads_waiting',
    'gaios_slow_proposals_total',
    'gaios_campaigns_total',
    'gaios_leader_changes_total',
    'gaios_master_changes_total',
  ],
  peers: ['gaios_peer_round_trip_seconds', 'gaios_peer_clock_offset_seconds'],
  follower: ['gaios_follower_lag_instances'],
  stall: [
    'gaios_stalls_total',
    'gaios_groups_stalled',
    'gaios_groups_stalled_everywhere',
    'gaios_execution_lag_instances',
  ],
  // In packages/operations/test/headroom.long.test.ts, since they need a process and a disk of their own.
  headroom: ['gaios_heap_live_bytes', 'gaios_heap_limit_bytes', 'gaios_state_bytes', 'gaios_disk_low'],
  joining: ['gaios_groups_joining', 'gaios_groups_under_replicated'],
  // In packages/autopilot/test/autopilot/managed.long.test.ts, since it needs `discover`.
  autopilot: ['gaios_autopilot_state'],
  pause: ['gaios_pauses_total', 'gaios_event_loop_delay_seconds'],
  checkpoints: [
    'gaios_checkpoints_made_total',
    'gaios_checkpoints_failed_total',
    'gaios_checkpoints_sent_total',
    'gaios_checkpoints_installed_total',
    'gaios_checkpoint_sent_bytes_total',
    'gaios_cleaned_instances_total',
    'gaios_checkpoint_age_seconds',
    'gaios_checkpoint_lag_instances',
  ],
  repair: ['gaios_log_repairs_total'],
  fork: ['gaios_groups_forked', 'gaios_fork_reloads_total'],
  comparison: ['gaios_groups_not_compared'],
  lives: ['gaios_group_changes_total', 'gaios_foreign_lives_total', 'gaios_rejected_messages_total'],
  stop: ['gaios_groups_stopped'],
  machines: ['gaios_machine_commands_total', 'gaios_machine_timers_overdue', 'gaios_machine_effects_waiting'],
  strict: [
    'gaios_machine_failures_total',
    'gaios_machine_dead_letters',
    'gaios_machine_messages_waiting',
    'gaios_machine_messages_blocked_seconds',
  ],
  real: [
    'gaios_log_bytes',
    'gaios_disk_free_bytes',
    'gaios_certificate_expiry_timestamp_seconds',
    'gaios_certificate_reload_failing',
    'gaios_client_connections',
    'gaios_client_connections_max',
    'gaios_client_connections_refused_total',
    'gaios_backup_age_seconds',
    'gaios_backup_interval_seconds',
    'gaios_backup_log_age_seconds',
    'gaios_backup_log_interval_seconds',
  ],
  // A handler takes no virtual time, so packages/typed/serving/test/machines/slow-handlers.test.ts reads this one.
  handlers: ['gaios_machine_handler_seconds'],
  // It takes a long overload, so packages/node/test/overload.long.test.ts reads this one.
  overload: ['gaios_overload_refusals_total'],
  // Only a class with `exportSlot` moves, so packages/services/test/slots/copies.long.test.ts reads this one.
  slots: ['gaios_slot_move_seconds'],
  // Only a restore stops a channel, so packages/typed/serving/test/machines/message-backups.long.test.ts reads it.
  restore: ['gaios_machine_channels_stopped'],
} satisfies Record<string, MetricName[]>;
