/**
 * At the master: performs the entries of one machine's outbox, and removes them through the log (docs/typed/effects.md). It
 * works from the committed state, and forgets everything when the mastership ends.
 */

import { decodeState, encodeValue, VALUE_BYTES_MAX } from '@gaios/codec';
import type { StoredEffect } from '@gaios/machine';
import type { EffectOutcome } from '@gaios/machine/caller';
import { GaiosError } from '@gaios/sm-base';
import type { Due } from '@gaios/engine/internal';
import { GiveUp, type Performer, SparseLog, Mastership } from '@gaios/services/internal';
import type { Drained, EffectDrain, RunningAttempt } from './effect-drain.ts';
import { EffectQueue, type Turn } from './effect-queue.ts';
import { EffectOutcomes, REMOVAL_BYTES } from './effect-outcomes.ts';
import type { Backlog } from '../machines/backlog.ts';
import type { LocalMachine } from '../machines/local-machine.ts';
import { performInSpan } from '../machines/load/followed-calls.ts';

/** A call of `perform`. */
export interface Registration {
  readonly performer: Performer<never>;
  readonly timeoutMs: number;
  readonly concurrency: number;
  readonly attemptsMax: number;
  readonly ageMsMax: number;
  readonly receiver: ((payload: never) => unknown) | undefined;
}

/** What belongs to one mastership. */
interface Term {
  readonly signal: AbortSignal;
  readonly queues: Map<string, EffectQueue>;
  readonly attempts: Set<RunningAttempt & { readonly controller: AbortController }>;
  /** The position of the last entry that is in a queue. */
  seen: number;
}

const NO_RESULT = encodeValue({ status: 'done', value: undefined });
const BACKOFF_MIN_MS = 100;
const BACKOFF_MAX_MS = 30_000;
/** Performers are registered after the node has started, so they may be missing for this long, ms. */
const PERFORMER_GRACE_MS = 5_000;

type PerformingMachine = LocalMachine & { readonly backlog: Backlog };

export class EffectRunner implements Due, Drained {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #machine: PerformingMachine;
  readonly #registrationOf: (name: string) => Registration | undefined;
  /** Set while the group is being handed over. */
  readonly #drain: () => EffectDrain | undefined;
  readonly #mastership: Mastership;
  #term: Term | undefined;
  readonly #outcomes: EffectOutcomes;
  /** An outage of what the performer calls fails every entry. */
  readonly #log: SparseLog;
  #hasWarnedOfMaster = false;

  constructor(
    machine: PerformingMachine,
    registrationOf: (name: string) => Registration | undefined,
    drain: () => EffectDrain | undefined,
  ) {
    this.#drain = drain;
    this.#machine = machine;
    this.#registrationOf = registrationOf;
    this.#log = new SparseLog(machine.shared);
    this.#outcomes = new EffectOutcomes(machine, () => drain()?.changed());
    this.#mastership = new Mastership(machine.group, machine.shared, () => {
      drain()?.changed();
      this.review();
    });
  }

  get attempts(): Iterable<RunningAttempt> {
    return this.#term?.attempts ?? [];
  }

  get hasOutcomes(): boolean {
    return this.#outcomes.arePending;
  }

  /** Called when the state, the leader or the performers may have changed. */
  review(): void {
    const machine = this.#machine;
    if (!machine.shared.options.performEffects) return;
    if (this.#term === undefined && !machine.group.leads) return;
    const backlog = machine.peek((replica, groupIdx) => replica.header(groupIdx).effects);
    if (backlog === 0 && (this.#term?.attempts.size ?? 0) === 0) return void (this.#term = undefined);
    if (!machine.group.master.isUsed) return this.#warnOfMaster(backlog);
    const term = this.#currentTerm();
    if (term === undefined) return;
    for (const { position, name } of machine.peek((replica, at) => replica.effectsAfter(at, term.seen)) ??
      []) {
      const queue = term.queues.get(name) ?? new EffectQueue();
      term.queues.set(name, queue);
      queue.arrived.push({ position, failures: 0 });
      term.seen = position;
    }
    for (const [name, queue] of term.queues) this.#start(term, name, queue);
  }

  onDue(): void {
    this.review();
  }

  stop(): void {
    this.#mastership.stop();
    this.#currentTerm();
    this.#outcomes.stop();
  }

  #currentTerm(): Term | undefined {
    const signal = this.#mastership.check();
    const earlier = this.#term;
    if (earlier?.signal === signal) return earlier;
    this.#term = signal && { signal, queues: new Map(), attempts: new Set(), seen: 0 };
    for (const { controller } of earlier?.attempts ?? []) controller.abort(earlier?.signal.reason);
    return this.#term;
  }

  /** `perform` can refuse only the groups that run when it is called. */
  #warnOfMaster(backlog: number | undefined): void {
    if (this.#hasWarnedOfMaster || backlog === undefined) return;
    this.#hasWarnedOfMaster = true;
    const message = 'effects are not performed: the option useMaster does not include the group';
    this.#machine.shared.telemetry.log('warn', message, this.#machine.facts);
  }

  #warnOfPerformer(name: string, queue: EffectQueue): void {
    const { clock, telemetry } = this.#machine.shared;
    if (!queue.isAnyWaiting) return;
    queue.warnAtMs ??= clock.monotonicMs() + PERFORMER_GRACE_MS;
    if (clock.monotonicMs() < queue.warnAtMs) return;
    queue.warnAtMs = Infinity;
    const message = 'an effect has no performer at the master: call node.perform on every node';
    telemetry.log('warn', message, { ...this.#machine.facts, name });
  }

  #start(term: Term, name: string, queue: EffectQueue): void {
    const registration = this.#registrationOf(name);
    if (registration === undefined) return this.#warnOfPerformer(name, queue);
    queue.warnAtMs = undefined;
    if (this.#drain()?.admits(registration) === false) return;
    this.#sortArrivals(queue, registration);
    for (;;) {
      if (queue.running >= registration.concurrency) return;
      const turn = queue.next(registration.concurrency);
      if (turn === undefined) return;
      const found = this.#find(turn.position);
      if (found?.effect !== undefined) {
        const attempt = { effect: found.effect, registration, failures: turn.failures };
        void this.#attempt(term, queue, turn, attempt);
        continue;
      }
      queue.end(turn, false);
      if (found === undefined) return void queue.arrived.push(turn);
    }
  }

  #sortArrivals(queue: EffectQueue, registration: Registration): void {
    for (const entry of queue.arrived.splice(0)) {
      const effect = registration.receiver && this.#find(entry.position)?.effect;
      queue.add(entry, effect && this.#receiverOf({ effect, registration, failures: entry.failures }));
    }
  }

  /** Entries whose receiver is unknown are still performed. They count as those of one receiver. */
  #receiverOf(attempt: Attempt): string {
    try {
      const { registration, effect } = attempt;
      const name = registration.receiver?.(decodeState(effect.payload) as never);
      if (typeof name === 'string') return name;
      throw new TypeError('it must return a string');
    } catch (error) {
      this.#warn('the option receiver of a performer failed', attempt, { error });
      return '';
    }
  }

  /**
   * Looks up an entry of the outbox. Returns undefined if the state cannot be read now, and no `effect` if the entry is
   * gone.
   */
  #find(position: number): { readonly effect: StoredEffect | undefined } | undefined {
    return this.#machine.peek((replica, groupIdx) => ({ effect: replica.effectAt(groupIdx, position) }));
  }

  async #attempt(term: Term, queue: EffectQueue, turn: Turn, attempt: Attempt): Promise<void> {
    const controller = new AbortController();
    const startMs = this.#machine.shared.clock.monotonicMs();
    const running = { controller, registration: attempt.registration, startMs };
    let hasFailed = false;
    term.attempts.add(running);
    try {
      this.#conclude(attempt, await this.#perform(attempt, controller));
    } catch (error) {
      hasFailed = true;
      if (!term.signal.aborted) this.#failed(queue, attempt, error);
    }
    queue.end(turn, hasFailed);
    term.attempts.delete(running);
    this.#drain()?.ended(running, hasFailed);
    if (hasFailed || queue.isAnyWaiting) this.#reviewSoon();
  }

  /** Fails as soon as the signal aborts. A performer that returns after that may have left its work undone. */
  async #perform(
    { effect, registration, failures }: Attempt,
    controller: AbortController,
  ): Promise<EffectOutcome> {
    const { clock, performerCalls } = this.#machine.shared;
    const { performer, timeoutMs } = registration;
    const { signal } = controller;
    // Not within the turn of the group, which may outlast the lease.
    await Promise.resolve();
    this.#currentTerm();
    signal.throwIfAborted();
    const ageMs = Math.max(0, clock.wallMs() - effect.addedMs);
    if (ageMs > registration.ageMsMax) return { status: 'unknown', reason: 'age' };
    const timer = clock.setTimer(timeoutMs, () =>
      controller.abort(new GaiosError('TIMEOUT', `the performer did not return within ${timeoutMs} ms`)),
    );
    const aborted = new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
    const { groupIdx } = this.#machine.group;
    const context = { id: effect.id, signal, ageMs, attempt: failures + 1, groupIdx };
    const perform = (): unknown =>
      performInSpan(this.#machine, { name: effect.name, ...context }, () =>
        performer(decodeState(effect.payload) as never, context),
      );
    const tracked = this.#machine.backlog.wasFull ? performerCalls.track(perform) : undefined;
    try {
      const value = await Promise.race([aborted, (tracked?.run ?? perform)()]);
      signal.throwIfAborted();
      return value instanceof GiveUp
        ? { status: 'unknown', reason: value.reason }
        : { status: 'done', value };
    } finally {
      tracked?.end();
      timer.cancel();
      aborted.catch(() => {});
    }
  }

  #conclude(attempt: Attempt, outcome: EffectOutcome, error?: unknown): void {
    const { position, id } = attempt.effect;
    if (outcome.status === 'unknown')
      this.#warn('gave up on an effect', attempt, { reason: outcome.reason, error });
    this.#outcomes.add([position, id, this.#encode(attempt, outcome)], (this.#term?.attempts.size ?? 0) > 1);
  }

  /** What a performer returns gets into the log only if a continuation is going to read it. */
  #encode(attempt: Attempt, outcome: EffectOutcome): Uint8Array {
    const { replica, group } = this.#machine;
    const inForce = this.#machine.peek((_, groupIdx) => replica.inForce(groupIdx));
    const isRead = [inForce, ...replica.versions.all].some(
      (each) => each?.find('effect', attempt.effect.name)?.continuation,
    );
    if (!isRead) return NO_RESULT;
    try {
      const bytesMax = Math.min(VALUE_BYTES_MAX, group.tuning.valueBytesMax - 2 * REMOVAL_BYTES);
      return encodeValue(outcome, { name: 'outcome', exact: true, bytesMax });
    } catch (error) {
      this.#warn('the result of a performer cannot be stored, so its outcome is unknown', attempt, { error });
      return encodeValue({ status: 'unknown', reason: 'result' });
    }
  }

  #warn(message: string, { effect: { name, id }, failures }: Attempt, more: object): void {
    const { facts } = this.#machine;
    this.#log.write('warn', message, () => ({ ...facts, name, id, attempt: failures + 1, ...more }));
  }

  #failed(queue: EffectQueue, attempt: Attempt, error: unknown): void {
    const { clock, random } = this.#machine.shared;
    const { effect, failures, registration } = attempt;
    if (error instanceof GiveUp) return this.#conclude(attempt, { status: 'unknown', reason: error.reason });
    if (failures + 1 >= registration.attemptsMax)
      return this.#conclude(attempt, { status: 'unknown', reason: 'attempts' }, error);
    this.#warn('an effect failed, and will be retried', attempt, { error });
    const backoffMs = Math.min(BACKOFF_MAX_MS, BACKOFF_MIN_MS * 2 ** failures) * (0.5 + random.next() / 2);
    clock.setTimer(backoffMs, () => {
      queue.arrived.push({ position: effect.position, failures: failures + 1 });
      this.#reviewSoon();
    });
  }

  /** Not at once: performers that never wait, or thousands of retries, would keep the event loop from sending heartbeats. */
  #reviewSoon(): void {
    const { clock, deadlines } = this.#machine.shared;
    if (this.heapIndex < 0) deadlines.set(this, clock.monotonicMs());
  }
}

interface Attempt {
  readonly effect: StoredEffect;
  readonly registration: Registration;
  readonly failures: number;
}
