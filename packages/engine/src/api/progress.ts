/** The progress of a long operation, and the functions that format it as text. */

/** A long operation that is under way on a node. */
export interface Progress {
  /**
   * The kind of operation. `verify` and `load` concern a checkpoint, and `replay` concerns the log. `join` is a change
   * of members that waits for `peer` to get its state.
   */
  readonly kind: 'checkpoint' | 'receive' | 'verify' | 'load' | 'replay' | 'join' | 'backup' | 'purge';
  readonly groupIdx?: number;
  readonly peer?: number;
  /** The work done so far: log entries for `replay`, steps for `purge`, and bytes for all other kinds. */
  readonly done: number;
  /** The whole amount of work, in the unit of `done`. Absent while it is not known. */
  readonly total?: number | undefined;
  readonly elapsedMs: number;
  /** The time since the operation last made progress. */
  readonly idleMs: number;
  /** The progress as one line of text, for people. */
  readonly text: string;
}

const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'] as const;

export const bytesText = (bytes: number): string => {
  let value = bytes;
  let unit = 0;
  while (value >= 1024 && unit < UNITS.length - 1) {
    value /= 1024;
    unit++;
  }
  return `${unit === 0 || value >= 100 ? Math.round(value) : value.toFixed(1)} ${UNITS[unit]}`;
};

export const amountText = (done: number, total?: number, text = bytesText): string =>
  total === undefined
    ? text(done)
    : `${done >= total ? 100 : Math.floor((100 * done) / total)} % of ${text(total)}`;

export const progressText = ({
  kind,
  groupIdx,
  peer,
  done,
  total,
  elapsedMs,
}: Omit<Progress, 'text'>): string => {
  const bytes = amountText(done, total);
  const texts: Record<Progress['kind'], string> = {
    checkpoint: `writing a checkpoint: ${bytes}`,
    receive: `receiving a checkpoint from node ${peer}: ${bytes}`,
    verify: `verifying a checkpoint: ${bytes}`,
    load: `loading a checkpoint: ${bytes}`,
    replay: `replaying the log: ${amountText(done, total, (count) => `${count} entries`)}`,
    join: `node ${peer} is getting its state: ${bytes}`,
    backup: `backing up: ${total === undefined ? 'waiting for checkpoints' : bytes}`,
    purge: total === undefined ? 'purging a database' : `purging: ${done} of ${total} steps done`,
  };
  return `${groupIdx === undefined ? '' : `group ${groupIdx}: `}${texts[kind]} after ${Math.round(elapsedMs / 1000)} s`;
};
