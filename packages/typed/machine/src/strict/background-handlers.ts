/** Runs the handlers for which no caller waits: timers and continuations. What fails becomes a dead letter. */

import { decodeState } from '@gaios/codec';
import { decodeLoggedState } from '@gaios/codec/internal';
import type { DeadLettersEntry, EffectRef } from '../protocol/entry-kinds.ts';
import type { StrictContext } from '../protocol/members.ts';
import { codeOf, type DeadLettersResult } from '@gaios/handles/internal';
import type { Definition } from '../replica/definition.ts';
import { TIMERS_PER_OPERATION } from '../replica/limits.ts';
import { addEffect, isBacklogFull, removeEffect } from '../replica/outbox.ts';
import type { Operation } from '../replica/rules.ts';
import type { Header, Store } from '../replica/store.ts';
import { cancelTimer } from '../replica/timers.ts';
import type { StoredMessage } from './channels.ts';
import { addDeadLetter, findDeadLetter, removeDeadLetter, type Work } from './dead-letters.ts';
import { cancelDuration, firstDuration } from './durations.ts';
import { report, type Transactions, type Verdict } from './transactions.ts';
import { firstWaiting, startWaiting, stopWaiting, type DueTimer } from './waiting-timers.ts';

type Continuation = Extract<Work, { readonly outcome: Uint8Array }>;

export class BackgroundHandlers {
  readonly #definition: Definition;
  readonly #transactions: Transactions;

  constructor(definition: Definition, transactions: Transactions) {
    this.#definition = definition;
    this.#transactions = transactions;
  }

  /** A timer that is set meanwhile waits for the next operation, so one that sets itself cannot hold up the others. */
  fireTimers(operation: Operation): void {
    const { store, header } = operation;
    const setBefore = header.timersSet;
    for (let count = 0; count < TIMERS_PER_OPERATION; count++) {
      const timer = takeDueTimer(store, header, setBefore);
      if (timer === undefined) return;
      const work = { kind: 'timer', name: timer.name, key: timer.key, payload: timer.payload } as const;
      const status = this.#perform(operation, work, false);
      if (status === 'backlog-full') startWaiting(store, header, timer);
      else if (status !== 'done') addDeadLetter(store, header, work);
    }
  }

  performed(operation: Operation, ref: EffectRef): void {
    const { store, header } = operation;
    const effect = removeEffect(store, header, ref);
    if (effect === undefined) return;
    const { name, id: key, payload } = effect;
    const work = { kind: 'continuation', name, key, payload, outcome: ref[2] as Uint8Array } as const;
    if (this.#perform(operation, work, true) !== 'done') addDeadLetter(store, header, work);
  }

  /** A message cannot be taken out of its channel, so one whose member an upgrade has removed is still delivered. */
  answered(
    operation: Operation,
    { id: key, member: name, payload, version }: StoredMessage,
    outcome: Uint8Array,
  ): void {
    const work = { kind: 'message', name, key, payload, outcome } as const;
    const isRemoved = version < this.#definition.version && !this.#hasHandlerFor(work);
    if (isRemoved || this.#perform(operation, work, true) !== 'done')
      addDeadLetter(operation.store, operation.header, work);
  }

  settleDeadLetters(operation: Operation, { action, ids }: DeadLettersEntry): DeadLettersResult {
    const { store, header } = operation;
    const result = { removed: [] as number[], failed: [] as number[] };
    for (const id of ids) {
      const letter = findDeadLetter(store, id);
      if (letter === undefined) continue;
      const isOver =
        action === 'drop' ||
        (this.#hasHandlerFor(letter) && this.#perform(operation, letter, true) === 'done');
      if (isOver) removeDeadLetter(store, header, letter);
      result[isOver ? 'removed' : 'failed'].push(id);
    }
    return result;
  }

  #hasHandlerFor({ kind, name }: Work): boolean {
    return this.#definition.find(kind === 'continuation' ? 'effect' : kind, name) !== undefined;
  }

  /** @throws GaiosError UNKNOWN_NAME */
  #perform(operation: Operation, work: Work, ignoresBacklog: boolean): Verdict['status'] {
    const { name, key, payload } = work;
    if (work.kind === 'effect') {
      addEffect(operation.store, operation.header, { id: key, name, payload });
      return 'done';
    }
    if (work.kind !== 'timer') return this.#continue(operation, work);
    const { handler } = this.#definition.member('timer', name);
    return this.#run(operation, 'timer', name, (at) => handler(decodeState(payload), at), ignoresBacklog);
  }

  /**
   * Runs the continuation of an effect or a message. A message that has none fails unless it was executed, since nobody
   * would hear of that otherwise.
   */
  #continue(operation: Operation, { kind, name, payload, outcome }: Continuation): Verdict['status'] {
    const { continuation } = this.#definition.member(kind === 'message' ? kind : 'effect', name);
    if (continuation !== undefined) {
      const invoke = (at: StrictContext): unknown =>
        continuation(decodeLoggedState(outcome), decodeState(payload), at);
      return this.#run(operation, 'continuation', name, invoke, true);
    }
    const { status } = decodeState(outcome) as { readonly status: string };
    if (kind !== 'message' || status === 'done') return 'done';
    const message = `a message of ${this.#definition.name}.${name} has the outcome ${status}, and there is no continuation`;
    operation.observer.failed({ name, message });
    return 'failed';
  }

  /** Nobody would hear of a rejection, so it counts as a failure. */
  #run(
    operation: Operation,
    kind: 'timer' | 'continuation',
    name: string,
    invoke: (at: StrictContext) => unknown,
    ignoresBacklog: boolean,
  ): Verdict['status'] {
    const verdict = this.#transactions.run(operation, { kind, name, invoke, ignoresBacklog });
    report(operation.observer, verdict);
    if (verdict.status === 'rejected') {
      const message = `${this.#definition.name}.${name} rejected with ${codeOf(verdict.rejection)}`;
      operation.observer.failed({ name, message });
    }
    return verdict.status;
  }
}

const takeDueTimer = (store: Store, header: Header, setBefore: number): DueTimer | undefined => {
  const [waiting] = isBacklogFull(header) ? [] : firstWaiting(store, header, 1);
  if (waiting !== undefined) {
    stopWaiting(store, header, waiting.name, waiting.key);
    return waiting;
  }
  const duration = firstDuration(store, header);
  if (duration !== undefined && duration.leftMs <= 0) {
    cancelDuration(store, header, duration.timer.name, duration.timer.key);
    return duration.timer;
  }
  const timer = header.timers === 0 ? undefined : store.firstTimer();
  if (timer === undefined || timer.dueMs > header.nowMs || timer.order > setBefore) return undefined;
  cancelTimer(store, header, timer.name, timer.key);
  return timer;
};
