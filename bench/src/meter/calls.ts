/** What both kinds of callers of the meter share. */

export interface Turn {
  readonly callers: number;
  readonly calls: number;
}

export const ACCOUNTS = 1_000;

/** Makes a fixed number of calls, so that a turn is the same work on a busy host. Rejects if a call fails. */
export const makeCalls = async (call: (caller: number) => Promise<unknown>, turn: Turn): Promise<void> => {
  let left = turn.calls;
  const loop = async (_: unknown, caller: number): Promise<void> => {
    while (left-- > 0) await call(caller);
  };
  await Promise.all(Array.from({ length: turn.callers }, loop));
};
