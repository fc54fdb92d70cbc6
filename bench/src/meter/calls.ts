/** What all callers of the meter share. */

export interface Turn {
  readonly callers: number;
  readonly calls: number;
}

export const ACCOUNTS = 1_000;
export const VALUE = new Uint8Array(100);

/** Makes a fixed number of calls, so that a turn is the same work on a busy host. Rejects if a call fails. */
export const makeCalls = async (call: (caller: number) => Promise<unknown>, turn: Turn): Promise<void> => {
  let left = turn.calls;
  const loop = async (_: unknown, caller: number): Promise<void> => {
    while (left-- > 0) await call(caller);
  };
  await Promise.all(Array.from({ length: turn.callers }, loop));
};

/** Proposes each value to a random group. */
export const makeProposals = (
  propose: (groupIdx: number, value: Uint8Array) => Promise<unknown>,
  groups: number,
  turn: Turn,
): Promise<void> => makeCalls(() => propose(Math.floor(Math.random() * groups), VALUE), turn);
