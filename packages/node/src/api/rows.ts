/** The rows of `tuning.ts` for checkpoints and the deletion of log. */

const MiB = 1024 * 1024;
const hour = 3_600_000;

export const checkpointRows = {
  checkpointEveryInstances: {
    unit: 'count',
    default: 100_000,
    min: 0,
    max: 2 ** 47,
    reason:
      'instances after which a group makes a checkpoint; a restart then replays a few seconds at most; 0: never',
  },
  checkpointEveryBytes: {
    unit: 'bytes',
    default: 256 * MiB,
    min: 0,
    max: 2 ** 50,
    reason: 'executed log after which a group makes a checkpoint; 0: never',
  },
  checkpointEveryMs: {
    unit: 'ms',
    default: 0,
    min: 0,
    max: 366 * 24 * hour,
    reason: 'time after which a group makes a checkpoint, if anything was executed; 0: never',
  },
  checkpointRestMs: {
    unit: 'ms',
    default: 10_000,
    min: 0,
    max: 24 * hour,
    reason: 'shortest time between a checkpoint of a group and the next automatic one',
  },
  checkpointKeep: {
    unit: 'count',
    default: 2,
    min: 1,
    max: 100,
    reason: 'checkpoints of a group that stay on disk; the newest one may be damaged',
  },
  checkpointMakingsMax: {
    unit: 'count',
    default: 1,
    min: 1,
    max: 1_000,
    reason: 'groups that write a checkpoint at the same time; they share one disk',
  },
  checkpointWriteBytes: {
    unit: 'bytes',
    default: 64 * MiB,
    min: 0,
    max: 2 ** 40,
    reason: 'rate per second of writing checkpoints, so that the log has enough of the disk; 0: no limit',
  },
  checkpointSendBytes: {
    unit: 'bytes',
    default: 8 * MiB,
    min: 0,
    max: 2 ** 40,
    reason:
      'rate per second of sending checkpoints, so that proposals are not delayed, even on one core; 0: no limit',
  },
  checkpointSendsMax: {
    unit: 'count',
    default: 2,
    min: 1,
    max: 1_000,
    reason: 'transfers that this node sends at the same time; they share one rate, so more take longer each',
  },
  checkpointReceivesMax: {
    unit: 'count',
    default: 4,
    min: 1,
    max: 1_000,
    reason: 'groups that ask for or receive a checkpoint at the same time; the others wait',
  },
  checkpointHoldMs: {
    unit: 'ms',
    default: 600_000,
    min: 1_000,
    max: 24 * hour,
    reason: 'how long the log is kept for a silent receiver, which may be restarting or gone',
  },
  checkpointHoldBytes: {
    unit: 'bytes',
    default: 4096 * MiB,
    min: 0,
    max: 2 ** 50,
    reason:
      'log kept for a receiver, beyond the size of a checkpoint; one that is further behind gets another one',
  },
  holdLogCount: {
    unit: 'count',
    default: 10_000,
    min: 0,
    max: 2 ** 47,
    reason:
      'instances kept before the checkpoint, so that a node that is slightly behind does not need a checkpoint',
  },
  holdLogBytes: {
    unit: 'bytes',
    default: 64 * MiB,
    min: 0,
    max: 2 ** 50,
    reason: 'bounds the size of these instances; the default does not bound a holdLogCount that was raised',
  },
  cleanRowsPerTurn: {
    unit: 'count',
    default: 2_000,
    min: 1,
    max: 1_000_000,
    reason: 'instances deleted from a log at a time, since proposals share the disk',
  },
  cleanIntervalMs: {
    unit: 'ms',
    default: 100,
    min: 1,
    max: hour,
    reason: 'time between two such deletions',
  },
  cleanLagMax: {
    unit: 'count',
    default: 1_000_000,
    min: 0,
    max: 2 ** 47,
    reason: 'a live peer that is further behind the checkpoint is sent one, and the log is not kept for it',
  },
  cleanLagBytes: {
    unit: 'bytes',
    default: 1024 * MiB,
    min: 0,
    max: 2 ** 50,
    reason: 'the same as cleanLagMax, for the size of the log that the peer lacks',
  },
  cleanSettleMs: {
    unit: 'ms',
    default: 30_000,
    min: 0,
    max: hour,
    reason: 'time after a start without deletions, so that receivers can report again what they need',
  },
} as const;
