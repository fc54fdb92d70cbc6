/** A replay or a restore cannot go on, for a reason that has no code. The message may have several lines. */

interface Options {
  /** The caller has named the wrong module, machine or group. */
  readonly isUsage?: boolean;
  readonly facts?: Readonly<Record<string, unknown>>;
  readonly cause?: unknown;
}

export class ReplayError extends Error {
  readonly isUsage: boolean;
  readonly facts: Readonly<Record<string, unknown>>;

  constructor(message: string, { isUsage = false, facts = {}, cause }: Options = {}) {
    super(message, cause === undefined ? undefined : { cause });
    this.isUsage = isUsage;
    this.facts = facts;
  }
}

export const usageError = (message: string): ReplayError => new ReplayError(message, { isUsage: true });
