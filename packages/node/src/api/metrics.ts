/** Every metric that Gaios reports, by name, with its help text and its labels. Each label has few possible values. */

interface Row {
  readonly help: string;
  readonly labels?: readonly string[];
  /** Of a deprecated metric: the one to use instead. */
  readonly replacedBy?: string;
}

export type MetricRow =
  | (Row & { readonly type: 'counter' | 'gauge' })
  | (Row & { readonly type: 'histogram'; readonly buckets: readonly number[] });

/** In ms: from a commit on a fast disk to a call that times out. */
const buckets = [0.25, 0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10_000];
const secondsBuckets = buckets.map((ms) => ms / 1000);

export const metricRows = {
  gaios_proposals_total: {
    type: 'counter',
    help: 'Proposals that ended, by result: ok, or the error code',
    labels: ['end'],
  },
  gaios_propose_seconds: {
    type: 'histogram',
    help: 'Time from propose to its result',
    buckets: secondsBuckets,
  },
  gaios_propose_ms: {
    type: 'histogram',
    help: 'Deprecated, use gaios_propose_seconds. Time from propose to its result, ms',
    buckets,
    replacedBy: 'gaios_propose_seconds',
  },
  gaios_reads_total: {
    type: 'counter',
    help: 'Reads that ended, by result: ok, or the error code',
    labels: ['end'],
  },
  gaios_read_seconds: { type: 'histogram', help: 'Time from read to its result', buckets: secondsBuckets },
  gaios_commits_total: { type: 'counter', help: 'Transactions written, one fsync each' },
  gaios_commit_seconds: {
    type: 'histogram',
    help: 'Duration of a transaction with its fsync',
    buckets: secondsBuckets,
  },
  gaios_commit_ms: {
    type: 'histogram',
    help: 'Deprecated, use gaios_commit_seconds. Duration of a transaction with its fsync, ms',
    buckets,
    replacedBy: 'gaios_commit_seconds',
  },
  gaios_committed_bytes_total: { type: 'counter', help: 'Bytes of values written to the log' },
  gaios_executed_total: { type: 'counter', help: 'Instances executed', labels: [] },
  gaios_leader_changes_total: { type: 'counter', help: 'Changes of the leader seen, over all groups' },
  gaios_master_changes_total: { type: 'counter', help: 'Changes of the master seen, over all groups' },
  gaios_campaigns_total: { type: 'counter', help: 'Campaigns started here, over all groups' },
  gaios_rejected_messages_total: { type: 'counter', help: 'Messages of peers that were refused' },
  gaios_stalls_total: { type: 'counter', help: 'Failed attempts of state machines to execute' },
  gaios_pauses_total: { type: 'counter', help: 'Times that this process did not run for too long' },
  gaios_group_changes_total: {
    type: 'counter',
    help: 'Groups created, drained, destroyed or given other members, according to the directory',
  },
  gaios_foreign_lives_total: {
    type: 'counter',
    help: 'Messages refused because they belong to another life of a group, or to a group that no longer runs here',
  },
  gaios_checkpoints_made_total: { type: 'counter', help: 'Checkpoints made' },
  gaios_checkpoints_failed_total: {
    type: 'counter',
    help: 'Failed attempts to make or transfer a checkpoint; they are repeated',
  },
  gaios_checkpoints_sent_total: { type: 'counter', help: 'Checkpoints sent to other nodes' },
  gaios_checkpoints_installed_total: {
    type: 'counter',
    help: 'Checkpoints of other nodes installed here',
  },
  gaios_checkpoint_sent_bytes_total: { type: 'counter', help: 'Bytes of checkpoints sent, compressed' },
  gaios_cleaned_instances_total: { type: 'counter', help: 'Instances deleted from the log, over all groups' },
  gaios_log_repairs_total: {
    type: 'counter',
    help: 'Damaged log values repaired from peers',
  },
  gaios_groups: { type: 'gauge', help: 'Groups that run on this node' },
  gaios_groups_stopped: { type: 'gauge', help: 'Groups that have stopped on this node' },
} as const satisfies Record<string, MetricRow>;

export type MetricName = keyof typeof metricRows;
