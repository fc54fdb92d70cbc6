/**
 * Checks whether the history of one key is linearizable. Clients only use GET and `SET … GET`, and write each value
 * once. Histories may have any length, because they are cut into pieces where the state is known. Every answer contains
 * the state before it, so the checker has little to try. (With a third of plain SETs, ten at a time, the search
 * explodes.)
 */

import {
  checkLinearizable,
  type HistoryEntry,
  type Linearizability,
  type Model,
} from '../../../../verify/src/sim/checkers/linearizability.ts';

export interface RegisterCall {
  /** The written value. Undefined for a read. */
  readonly write: string | undefined;
  /** The value before the call, from the answer. Undefined if there was no answer. */
  readonly result: string | undefined;
  readonly calledAt: number;
  /** Infinity if the outcome is unknown. */
  readonly returnedAt: number;
}

/** The value before the first write. */
export const EMPTY = '';
/** Limit for the search in one piece, which has some hundreds of operations. */
const STEPS_MAX = 5_000_000;

/** The value, and how many of the calls that have answered with it are not ordered yet. */
type State = readonly [value: string, awaited: number];

/**
 * A value never comes back, so a write can only follow all other calls that have seen the value which it replaces. Without
 * this rule, the search tries each subset of the reads that overlap a write which it has ordered too early.
 */
const model = (initial: string, piece: readonly RegisterCall[]): Model<State, RegisterCall> => {
  const counts = new Map<string | undefined, number>();
  for (const { result } of piece) counts.set(result, (counts.get(result) ?? 0) + 1);
  const stateOf = (value: string): State => [value, counts.get(value) ?? 0];
  return {
    initial: stateOf(initial),
    key: ([value]) => value,
    step: ([value, awaited], { write, result }) => {
      if (result !== undefined && result !== value) return undefined;
      const left = result === undefined ? awaited : awaited - 1;
      if (write === undefined) return [value, left];
      return left === 0 ? stateOf(write) : undefined;
    },
  };
};

/** `calls` must not include refused calls. The verdict is `unknown` if a piece needs more than `STEPS_MAX` steps. */
export const checkRegister = (
  calls: readonly RegisterCall[],
): Linearizability & { readonly pieces: number } => {
  let initial = EMPTY;
  let steps = 0;
  const pieces = piecesOf(settled(calls));
  for (const piece of pieces) {
    const entries = piece.map((call): HistoryEntry<RegisterCall> => ({
      operation: call,
      calledAt: call.calledAt,
      returnedAt: call.returnedAt,
    }));
    const checked = checkLinearizable(model(initial, piece), entries, STEPS_MAX);
    steps += checked.steps;
    if (checked.verdict !== 'linearizable') return { verdict: checked.verdict, steps, pieces: pieces.length };
    initial = piece.at(-1)?.result ?? initial;
  }
  return { verdict: 'linearizable', steps, pieces: pieces.length };
};

/**
 * Removes open ends. If somebody saw the value of a write with an unknown outcome, the write happened before that
 * answer. If nobody saw it, it can be left out, because no answer depends on it. So can a read without an answer.
 */
const settled = (calls: readonly RegisterCall[]): RegisterCall[] => {
  const seenAt = new Map<string, number>();
  for (const { result, returnedAt } of calls) {
    if (result !== undefined) seenAt.set(result, Math.min(seenAt.get(result) ?? Infinity, returnedAt));
  }
  return calls.flatMap((call) => {
    if (call.returnedAt < Infinity) return [call];
    const seen = call.write === undefined ? undefined : seenAt.get(call.write);
    return seen === undefined ? [] : [{ ...call, returnedAt: seen }];
  });
};

/** Cuts the history after each read that overlaps no other call, because its answer is the state at that point. */
const piecesOf = (calls: readonly RegisterCall[]): RegisterCall[][] => {
  const sorted = calls.toSorted((a, b) => a.calledAt - b.calledAt);
  const pieces: RegisterCall[][] = [];
  let piece: RegisterCall[] = [];
  let busyUntil = -Infinity;
  for (const [index, call] of sorted.entries()) {
    piece.push(call);
    const alone = call.calledAt > busyUntil && call.returnedAt < (sorted[index + 1]?.calledAt ?? Infinity);
    busyUntil = Math.max(busyUntil, call.returnedAt);
    if (!alone || call.write !== undefined) continue;
    pieces.push(piece);
    piece = [];
  }
  if (piece.length > 0) pieces.push(piece);
  return pieces;
};
