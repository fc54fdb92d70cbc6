/**
 * The caller's side of a session (docs/internals/machines.md, "Sessions"). It numbers commands in call order and keeps a
 * window of them under way. After a failure it lets the attempts under way end, and then sends all that are unanswered
 * again, in order and under the same numbers.
 */

import { GaiosError, InvariantViolation, type Timer } from '@gaios/sm-base';
import { SESSION_WINDOW, WIDE_WINDOW, WIDE_WINDOW_BYTES } from '../protocol/service.ts';
import type { MachineService, MachineTarget, Reply, SessionId } from '../protocol/service.ts';
import { CallLine, type CallLineParts } from './call-line.ts';
import { backoffMs, type Call, type CallerClock } from './call.ts';
import { isTransient } from './errors.ts';

export interface SessionParts extends CallLineParts {
  readonly service: MachineService;
  readonly target: MachineTarget;
  readonly isUrgent: boolean;
}

interface Slot {
  readonly number: number;
  readonly call: Call;
  isUnderWay: boolean;
}

export class Session {
  readonly #service: MachineService;
  readonly #clock: CallerClock;
  readonly #target: MachineTarget;
  readonly #isUrgent: true | undefined;
  /** Calls without a number. */
  readonly #queue: CallLine;
  #added = 0;
  /** Calls with a number, in its order. Some may be over. */
  #slots: Slot[] = [];
  /** The slots before it are over. */
  #first = 0;
  #id: SessionId | undefined;
  #window = SESSION_WINDOW;
  #nextNumber = 1;
  /** The position of the last call that got a number in this session. */
  #lastNumbered = 0;
  #isOpening = false;
  #bytesUnderWay = 0;
  /** A slot has to be sent again. Nothing is sent until no attempt is under way and the backoff is over. */
  #mustRepeat = false;
  #failures = 0;
  #backoff: Timer | undefined;
  /** Why the machine no longer knows this session. */
  #ended: GaiosError | undefined;

  constructor(parts: SessionParts) {
    this.#service = parts.service;
    this.#clock = parts.clock;
    this.#target = parts.target;
    this.#isUrgent = parts.isUrgent || undefined;
    this.#queue = new CallLine(parts);
  }

  add(call: Call): void {
    call.position = ++this.#added;
    if (this.#hasRoom() && this.#queue.isOpen()) return this.#begin(call);
    this.#queue.push(call);
    this.#advance();
  }

  /** Fails the calls that wait, and tells the machine, which otherwise keeps the session until it expires. */
  async close(reason: GaiosError, timeoutMs: number): Promise<void> {
    this.#backoff?.cancel();
    this.#queue.failAll(reason);
    for (const { call, isUnderWay } of this.#slots) {
      call.isUnaccounted ||= isUnderWay;
      call.fail(reason);
    }
    const session = this.#id;
    if (session === undefined) return;
    await this.#service.request({ kind: 'close', ...this.#target, session }, { timeoutMs }).catch(() => {});
  }

  /** The lowest number that is still awaited. */
  #floor(): number {
    while (this.#slots[this.#first]?.call.isOver === true) this.#first++;
    if (2 * this.#first > this.#slots.length) {
      this.#slots = this.#slots.slice(this.#first);
      this.#first = 0;
    }
    return this.#slots[this.#first]?.number ?? this.#nextNumber;
  }

  #hasRoom(): boolean {
    if (this.#id === undefined || this.#mustRepeat) return false;
    const window = this.#bytesUnderWay > WIDE_WINDOW_BYTES ? SESSION_WINDOW : this.#window;
    return this.#nextNumber - this.#floor() < window;
  }

  readonly #advance = (): void => {
    if (this.#mustRepeat) {
      if (this.#queue.underWay === 0)
        this.#backoff ??= this.#clock.setTimer(backoffMs(this.#failures++), this.#repeat);
      return;
    }
    while (this.#queue.first !== undefined) {
      if (this.#id === undefined) return void this.#open();
      const call = this.#hasRoom() ? this.#queue.next() : undefined;
      if (call === undefined) return;
      this.#begin(call);
    }
  };

  async #open(): Promise<void> {
    if (this.#isOpening) return;
    this.#isOpening = true;
    const opened = await this.#queue.obtain((options) =>
      this.#service.request({ kind: 'open', ...this.#target }, options),
    );
    this.#id = opened && { gid: opened.gid, id: opened.id };
    this.#window = opened?.isWide === true ? WIDE_WINDOW : SESSION_WINDOW;
    this.#isOpening = false;
    this.#nextNumber = 1;
    this.#lastNumbered = 0;
    this.#advance();
  }

  #begin(call: Call): void {
    if (call.position <= this.#lastNumbered)
      throw new InvariantViolation('H1: commands are numbered in call order');
    if (call.isUnaccounted)
      throw new InvariantViolation('H2: a command that may have run gets no new number');
    this.#lastNumbered = call.position;
    const slot = { number: this.#nextNumber++, call, isUnderWay: false };
    this.#slots.push(slot);
    this.#send(slot);
  }

  readonly #repeat = (): void => {
    if (this.#queue.underWay !== 0)
      throw new InvariantViolation('H3: nothing is repeated while an attempt is under way');
    this.#backoff = undefined;
    this.#mustRepeat = false;
    this.#slots = this.#slots.filter(({ call }) => !call.isOver && !this.#queue.refusesLate(call));
    this.#first = 0;
    if (this.#ended !== undefined) this.#leave(this.#ended);
    const floor = this.#floor();
    for (const [index, slot] of this.#slots.entries()) {
      // A command behind a number that was given up would be early, until the floor has passed that number. So
      // might those beyond the narrow window, and each copy costs room in the log.
      if (slot.number === floor + index && index < SESSION_WINDOW) this.#send(slot);
      else this.#mustRepeat = true;
    }
    this.#advance();
  };

  /** A command that may have run in the old session must not run again in a new one. */
  #leave(why: GaiosError): void {
    const calls = this.#slots.map(({ call }) => call);
    for (const call of calls) if (call.isUnaccounted) call.fail(why);
    this.#queue.unshift(calls);
    this.#slots = [];
    this.#id = undefined;
    this.#ended = undefined;
  }

  #send(slot: Slot): void {
    const { call, number } = slot;
    const { groupIdx, smId } = this.#target;
    const { name, argument, caller, idempotencyKey, minVersion, isOfPerformer, key, traceparent } = call;
    const sequence = { session: this.#id as SessionId, number, floor: this.#floor() };
    if (number - sequence.floor >= this.#window)
      throw new InvariantViolation('H4: a command is sent only within the window of its session');
    slot.isUnderWay = true;
    this.#queue.sent(call);
    this.#bytesUnderWay += argument.length;
    this.#service
      .request(
        {
          kind: 'command',
          groupIdx,
          smId,
          name,
          argument,
          sequence,
          caller,
          idempotencyKey,
          minVersion,
          isOfPerformer,
          isUrgent: this.#isUrgent,
          key,
          traceparent,
        },
        call.attempt(),
      )
      .then(
        (reply) => this.#settle(slot, () => this.#replied(call, reply)),
        (error: unknown) => this.#settle(slot, () => this.#failed(call, error)),
      );
  }

  #settle(slot: Slot, conclude: () => void): void {
    slot.isUnderWay = false;
    this.#bytesUnderWay -= slot.call.argument.length;
    conclude();
    if (!slot.call.isOver) {
      this.#mustRepeat = true;
      slot.call.wait(this.#advance);
    }
    this.#advance();
  }

  #replied(call: Call, reply: Reply): void {
    if (reply.status === 'expired') this.#ended = new GaiosError('SESSION_EXPIRED');
    if (reply.status === 'expired' || reply.status === 'early') return void this.#queue.failed(call);
    this.#failures = 0;
    this.#queue.answered(call);
    call.answer(reply);
  }

  #failed(call: Call, error: unknown): void {
    const known = error instanceof GaiosError ? error : undefined;
    if (known?.outcome !== 'not-executed') call.isUnaccounted = true;
    call.failure = error;
    const isRefused = this.#queue.failed(call, error);
    if (known?.code === 'FOREIGN_SESSION') this.#ended = known;
    else if (!isTransient(error)) call.fail(error);
    // Only a repeat can tell what has become of an earlier copy.
    else if (isRefused && !call.isUnaccounted) {
      call.fail(error);
      // Later commands would be early until the floor has passed this number, and would only fill the log.
      this.#mustRepeat = true;
    }
  }
}
