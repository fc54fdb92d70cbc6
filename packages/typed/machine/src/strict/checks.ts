/**
 * Finds the mistakes in a handler that a transaction cannot undo, and that would let replicas differ. Only `gaios dev` and
 * the testkit check. A check never changes a verdict, since other replicas, and later replays, may run without it.
 */

import { encodeValue } from '@gaios/codec';
import { withLaterStopwatches } from '../determinism/other-clocks.ts';
import { codeOf, isRejection, rejectionsDroppedBy } from '@gaios/handles/internal';
import type { UserState } from './user-state.ts';

/** The first calls of each member are run twice more, and undone, to compare the outcomes. */
const CALLS_COMPARED = 20;
/** Larger values are not looked into. */
const FINGERPRINT_BYTES_MAX = 64 * 1024;

export interface Runs<Verdict> {
  /** Runs the handler, undoes it, and returns what it led to. */
  readonly trial: () => readonly Uint8Array[];
  readonly run: () => Verdict;
}

export class HandlerChecks {
  readonly #isReleased: boolean;
  readonly #calls = new Map<string, number>();
  readonly #state: UserState;
  #initialStateVaries: boolean | undefined;

  constructor({ release }: { readonly release: unknown }, state: UserState) {
    this.#isReleased = release !== undefined;
    this.#state = state;
  }

  /** `problem` continues a sentence that begins with the member. */
  watch<Verdict extends { readonly status: string }>(
    name: string,
    { trial, run }: Runs<Verdict>,
  ): { readonly verdict: Verdict; readonly problem: string | undefined } {
    const calls = this.#calls.get(name) ?? 0;
    this.#calls.set(name, calls + 1);
    const differs = calls < CALLS_COMPARED && textOf(...trial()) !== textOf(...withLaterStopwatches(trial));
    let verdict!: Verdict;
    const [dropped] = rejectionsDroppedBy(() => void (verdict = run()));
    if (differs) return { verdict, problem: DIFFERS };
    this.#initialStateVaries ??= this.#state.initialStateVaries?.(this.#isReleased) ?? false;
    if (this.#initialStateVaries && calls < CALLS_COMPARED) return { verdict, problem: VARIES };
    const isDropped = verdict.status === 'done' && isRejection(dropped);
    return { verdict, problem: isDropped ? drops(codeOf(dropped)) : undefined };
  }
}

const DIFFERS =
  'behaves differently each time it runs on the same state, so replicas would differ. ' +
  'It may use performance.now(), or an imported source of time or randomness (use at.nowMs, at.random() and at.uuid()), ' +
  'or a private field or variable that it changes';

const VARIES =
  'belongs to a class whose initial `state` depends on the clock or on chance, so each node would begin with a different state, ' +
  'and again after each restart. Begin with constants, and set such values in a command';

const drops = (code: string): string =>
  `called reject('${code}') and then succeeded. Return or throw the rejection; if you mean to ignore it, test it with isRejection`;

/** The same bytes for the same plain data. Empty for anything else, and for large values. */
export const fingerprintOf = (value: unknown): Uint8Array => {
  try {
    return encodeValue(value, { exact: true, bytesMax: FINGERPRINT_BYTES_MAX });
  } catch {
    return new Uint8Array(0);
  }
};

const textOf = (...parts: readonly Uint8Array[]): string =>
  parts.map((part) => Buffer.from(part).toString('latin1')).join();
