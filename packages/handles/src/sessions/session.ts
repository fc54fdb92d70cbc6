/**
 * The caller's side of a session (docs/internals/machines.md, "Sessions"). It numbers commands in call order and keeps a
 * window of them under way. After a failure it lets the attempts under way end, and then sends all that are unanswered
 * again, in order. A command that may have run keeps its number.
 */

import { GaiosError, InvariantViolation, type Timer } from '@gaios/sm-base';
import { Withdrawn } from '@gaios/sm-base/internal';
import {
  SESSION_WINDOW,
  WIDE_WINDOW,
  WIDE_WINDOW_BYTES,
  type MachineService,
  type MachineTarget,
  type Reply,
  type SessionId,
} from '../protocol/service.ts';
import { AdmissionQueue, type AdmissionQueueParts } from '../admission-queue.ts';
import { CallQueue } from '../call-queue.ts';
import { backoffMs, type Call, type CallerClock } from '../call.ts';
import type { CallerOrder, Sender } from './caller-order.ts';
import { isTransient } from '../errors.ts';
import { CommandsInDoubt } from './in-doubt.ts';

export interface SessionParts extends AdmissionQueueParts {
  readonly service: MachineService;
  readonly target: MachineTarget;
  readonly isUrgent: boolean;
  readonly order: CallerOrder;
  /** As in `Sender`. */
  readonly isOrdered: boolean;
}

interface Slot {
  readonly number: number;
  readonly call: Call;
  isUnderWay: boolean;
  /** The floor of its first attempt. Later attempts have no lower one. */
  readonly floor: number;
}

/** With each reply, the estimate of the next one shrinks by this factor at most. */
const REPLY_DECAY = 0.99;

/**
 * A machine on bytes gets only so much of the wide window that its replies take no longer than this, ms. On a slow machine or
 * link, more values in the log would only make the group's other calls wait longer.
 */
const QUICK_REPLY_MS = 250;
/** Nor may they take more than this much longer than the quickest reply so far, ms. */
const QUEUE_MS = 100;
const TIMED_EVERY = 16;

/** Whether a reply shows what has become of the command, and not only of one copy. */
const isRecorded = ({ status }: Reply): boolean => status !== 'expired' && status !== 'early';

export class Session implements Sender {
  readonly isOrdered: boolean;
  readonly heldViews: CallQueue;
  inDoubt: CommandsInDoubt | undefined;
  readonly #order: CallerOrder;
  /** The calls that have yet to reach this session. */
  readonly #upstream: Pick<AdmissionQueue, 'first'>;
  readonly #service: MachineService;
  readonly #clock: CallerClock;
  readonly #target: MachineTarget;
  readonly #isUrgent: true | undefined;
  /** Calls without a number. */
  readonly #queue: AdmissionQueue;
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
  /**
   * Only for a machine on bytes: about the size of the largest recent reply. Undefined before the first one. Such a machine cannot
   * hold a command back for the size of its replies, since a replica may have lost them.
   */
  #replyBytes: number | undefined;
  /** One command at a time is timed, which saves reading the clock for each. */
  #timed: { readonly slot: Slot; readonly sentMs: number } | undefined;
  /**
   * How many commands may be under way, judging by the time of replies. It at most doubles with a timed reply, since a backlog
   * that left all at once would fill the log and the links again.
   */
  #room = WIDE_WINDOW;
  /** The time that a reply may take. */
  #quickMs = QUICK_REPLY_MS;
  /** A slot has to be sent again. Nothing is sent until no attempt is under way and the backoff is over. */
  #mustRepeat = false;
  /** The slots that are to be sent again now, as soon as the order admits each. */
  #due: Slot[] = [];
  /** Since the last repeat, a command has ended without a reply. Those behind it may have failed only for that reason. */
  #hasGivenUp = false;
  /** A command was cancelled while others were under way, so those behind its number may have to be sent again. */
  #hasGap = false;
  #failures = 0;
  #backoff: Timer | undefined;
  /** Why the machine no longer knows this session. */
  #ended: GaiosError | undefined;

  constructor(parts: SessionParts, upstream: Pick<AdmissionQueue, 'first'>) {
    this.isOrdered = parts.isOrdered;
    this.heldViews = new CallQueue(parts.clock);
    this.#order = parts.order;
    this.#upstream = upstream;
    this.#service = parts.service;
    this.#clock = parts.clock;
    this.#target = parts.target;
    this.#isUrgent = parts.isUrgent || undefined;
    this.#queue = new AdmissionQueue(parts);
    parts.order.join(this);
  }

  get isBusy(): boolean {
    return this.#queue.underWay > 0;
  }

  get firstUnsent(): number {
    return (this.#queue.first ?? this.#upstream.first)?.position ?? Infinity;
  }

  get firstToRepeat(): number {
    if (this.#due.length > 0) return (this.#due[0] as Slot).call.position;
    if (!(this.#mustRepeat || this.#hasGap) || this.#floor() === this.#nextNumber) return Infinity;
    return (this.#slots[this.#first] as Slot).call.position;
  }

  add(call: Call): void {
    if (this.#hasRoom() && this.#queue.isOpen() && this.#isAdmitted(call)) return this.#begin(call);
    this.#queue.push(call);
    this.advance();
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
    if (this.#id === undefined || this.#mustRepeat || this.#due.length > 0) return false;
    const { inDoubt } = this;
    if (
      inDoubt !== undefined &&
      (inDoubt.isAwaited || !this.#follows(inDoubt, this.#nextNumber, this.#floor()))
    )
      return false;
    const count = this.#nextNumber - this.#floor();
    if (count < SESSION_WINDOW) return true;
    // A reply that is still missing may be late already. The clock is read only for every so many commands.
    if (this.#nextNumber % TIMED_EVERY === 0 && this.#timedMs() > this.#quickMs) this.#room = SESSION_WINDOW;
    if (count >= this.#room) return false;
    const keptBytes = this.isOrdered ? 0 : count * (this.#replyBytes ?? Infinity);
    return count < this.#window && Math.max(this.#bytesUnderWay, keptBytes) <= WIDE_WINDOW_BYTES;
  }

  /** How long ago the timed command was sent, or 0 if there is none. */
  #timedMs(): number {
    return this.#timed === undefined ? 0 : this.#clock.monotonicMs() - this.#timed.sentMs;
  }

  /** The timed command has ended. One without a reply, such as a cancelled one, does not show that the machine is quick. */
  #resize(tookMs: number, hasReply: boolean): void {
    if (tookMs > QUICK_REPLY_MS) this.#room = SESSION_WINDOW;
    else if (hasReply) {
      this.#quickMs = Math.min(this.#quickMs, tookMs + QUEUE_MS);
      const room = Math.floor(this.#room * Math.min(2, this.#quickMs / tookMs));
      this.#room = Math.min(Math.max(SESSION_WINDOW, room), WIDE_WINDOW);
    }
  }

  /** Whether a command with this number and floor can run only after those in doubt, or else makes them void. */
  #follows({ upTo }: CommandsInDoubt, number: number, floor: number): boolean {
    return (this.isOrdered ? number : floor) > upTo;
  }

  readonly #isAdmitted = (call: Call): boolean => this.#order.admits(call, this);

  readonly advance = (): void => {
    this.inDoubt?.advance();
    for (; this.#due.length > 0; this.#due.shift()) {
      const slot = this.#due[0] as Slot;
      // The commands behind a gap would be early while an earlier one is under way.
      if (this.#hasGap || (slot.call.isOver && this.isBusy)) this.#repeatLater();
      else if (slot.call.isOver) continue;
      else if (this.#order.admitsRepeat(slot.call, this)) this.#send(slot);
      else return;
    }
    if (this.#mustRepeat) {
      if (this.#queue.underWay === 0)
        this.#backoff ??= this.#clock.setTimer(backoffMs(this.#failures++), this.#repeat);
      return;
    }
    while (this.#queue.first !== undefined) {
      if (this.#id === undefined) return void this.#open();
      const call = this.#hasRoom() ? this.#queue.next(this.#isAdmitted) : undefined;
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
    this.advance();
  }

  #begin(call: Call): void {
    if (call.position <= this.#lastNumbered)
      throw new InvariantViolation('H1: commands are numbered in call order');
    this.#lastNumbered = call.position;
    const slot = this.#nextSlot(call, this.#floor());
    call.onUnknown = this.#unknown;
    this.#slots.push(slot);
    this.#send(slot);
  }

  #nextSlot(call: Call, floor: number): Slot {
    if (call.isUnaccounted)
      throw new InvariantViolation('H2: a command that may have run gets no new number');
    call.number = this.#nextNumber++;
    return { floor, number: call.number, call, isUnderWay: false };
  }

  /**
   * Each number that was given up holds back the commands behind it for a round trip. So if no command may have run, all get
   * new numbers without gaps. Their old copies have all been answered, so none of those can still run.
   */
  #closeGaps(): void {
    const floor = this.#nextNumber;
    const hasGap = this.#floor() + this.#slots.length < floor;
    if (hasGap && this.#slots.every(({ call }) => !call.isUnaccounted))
      this.#slots = this.#slots.map(({ call }) => this.#nextSlot(call, floor));
  }

  readonly #repeat = (): void => {
    if (this.#queue.underWay !== 0)
      throw new InvariantViolation('H3: nothing is repeated while an attempt is under way');
    this.#backoff = undefined;
    this.#mustRepeat = false;
    this.#slots = this.#slots.filter(({ call }) => !call.isOver && !this.#queue.refusesLate(call));
    this.#first = 0;
    if (this.#ended !== undefined) this.#leave();
    this.#closeGaps();
    const floor = this.#floor();
    // A command that was given up is out of the way now. Any other cause may last, and each copy adds to the load.
    const window = this.#hasGivenUp && !this.#queue.isOverloaded ? this.#window : SESSION_WINDOW;
    this.#hasGivenUp = false;
    for (const [index, slot] of this.#slots.entries()) {
      // A command behind a number that was given up would be early, until the floor has passed that number.
      if (slot.number === floor + index && index < window) this.#due.push(slot);
      else this.#mustRepeat = true;
    }
    this.#order.changed();
    this.advance();
  };

  /** A command that may have run in the old session must not run again in a new one. */
  #leave(): void {
    const calls = this.#slots.map(({ call }) => call);
    for (const call of calls) if (call.isUnaccounted) call.fail(this.#ended);
    this.inDoubt?.settle();
    this.#queue.unshift(calls);
    this.#slots = [];
    this.#id = undefined;
    this.#ended = undefined;
  }

  #send(slot: Slot): void {
    const { call, number } = slot;
    const sequence = { session: this.#id as SessionId, number, floor: this.#floor() };
    if (number - sequence.floor >= this.#window)
      throw new InvariantViolation('H4: a command is sent only within the window of its session');
    slot.isUnderWay = true;
    if (!this.isOrdered) this.#timed ??= { slot, sentMs: this.#clock.monotonicMs() };
    this.#queue.sent(call);
    this.#order.changed();
    this.#bytesUnderWay += call.argument.length;
    this.#service.request(call.command(this.#target, sequence, this.#isUrgent), call.attempt()).then(
      (reply) => this.#settle(slot, reply),
      (error: unknown) => this.#settle(slot, undefined, error),
    );
  }

  /** An attempt has ended, with a reply or an error. */
  #settle(slot: Slot, reply: Reply | undefined, error?: unknown): void {
    slot.isUnderWay = false;
    if (this.#timed?.slot === slot) {
      this.#resize(this.#timedMs(), reply !== undefined);
      this.#timed = undefined;
    }
    this.#bytesUnderWay -= slot.call.argument.length;
    if (reply === undefined) this.#failed(slot.call, error);
    else this.#replied(slot, reply);
    this.#hasGap &&= this.isBusy;
    if (!slot.call.isOver) {
      this.#repeatLater();
      slot.call.wait(this.advance);
    }
    this.advance();
  }

  #replied({ call, number, floor }: Slot, reply: Reply): void {
    if (reply.status === 'expired') this.#ended = new GaiosError('SESSION_EXPIRED');
    if (!isRecorded(reply)) return void this.#queue.failed(call);
    // A node may answer an idempotency key from its state, without an entry.
    if (
      this.inDoubt !== undefined &&
      call.idempotencyKey === undefined &&
      // A refusal does not raise the session's floor.
      reply.status !== 'moved' &&
      this.#follows(this.inDoubt, number, floor)
    )
      this.inDoubt.settle();
    if (!this.isOrdered)
      this.#replyBytes = Math.max(reply.value.length, (this.#replyBytes ?? 0) * REPLY_DECAY);
    this.#failures = 0;
    this.#order.failure = undefined;
    this.#queue.answered(call);
    call.answer(reply);
  }

  #failed(call: Call, error: unknown): void {
    const known = error instanceof GaiosError ? error : undefined;
    const isOnlyCopy = !call.isUnaccounted;
    if (known?.outcome !== 'not-executed') call.isUnaccounted = true;
    call.failure = error;
    if (isTransient(error)) this.#order.failure = error;
    const isRefused = this.#queue.failed(call, error, call.number <= this.#floor());
    if (known?.code === 'FOREIGN_SESSION') this.#ended = known;
    else if (!isTransient(error)) call.fail(error);
    // Only a repeat can tell what has become of an earlier copy.
    else if (isRefused && !call.isUnaccounted) {
      call.fail(error);
      // Later commands would be early until the floor has passed this number, and would only fill the log.
      this.#mustRepeat = true;
    }
    this.#hasGivenUp ||= call.isOver;
    this.#hasGap ||= known?.code === 'ABORTED' && !call.isUnaccounted;
    if (error instanceof Withdrawn) void this.inDoubt?.expect(this.#isSettledBy(error, isOnlyCopy));
  }

  readonly #unknown = ({ number }: Call): void => {
    const session = this.#id as SessionId;
    const isCurrent = (): boolean => this.inDoubt === commands;
    const commands: CommandsInDoubt = (this.inDoubt ??= new CommandsInDoubt({
      clock: this.#clock,
      order: this.#order,
      sender: this,
      isInUse: () => isCurrent() && this.#floor() < this.#nextNumber,
      close: (options) => {
        if (isCurrent()) this.#retire();
        return this.#service.request({ kind: 'close', ...this.#target, session }, options);
      },
      settled: () => void (isCurrent() && (this.inDoubt = undefined)),
    }));
    commands.add(number);
  };

  /** The session is about to be closed. The commands of the next one wait for those in doubt, like any other call. */
  #retire(): void {
    this.inDoubt = undefined;
    this.#id = undefined;
    this.#order.changed();
  }

  /** Whether the node's late answer shows that a cancelled command has run, or never will. */
  async #isSettledBy({ answer }: Withdrawn, isOnlyCopy: boolean): Promise<boolean> {
    try {
      if (isRecorded((await answer) as Reply)) return true;
    } catch (error) {
      if (!(error instanceof GaiosError) || error.outcome !== 'not-executed') return false;
    }
    // The node has dropped the commands behind this one, too. No command of another machine may overtake their repeats.
    if (this.isBusy) this.#repeatLater();
    return isOnlyCopy;
  }

  /** All that are unanswered are sent again once no attempt is under way. That includes those that were due now. */
  #repeatLater(): void {
    this.#mustRepeat = true;
    this.#due = [];
  }
}
