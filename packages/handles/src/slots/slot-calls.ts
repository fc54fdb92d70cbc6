/**
 * Sends the calls of handles again when their slot is no longer in the group that has them (docs/internals/slots.md, "Calls").
 * A healthy group says so itself. For a group that fails or is silent, this class asks where the slot is. A command that
 * may have run always stays with its group, since only that group can tell what has become of it.
 */

import { decodeValue } from '@gaios/codec';
import type { Timer } from '@gaios/sm-base';
import { Call, type CallerClock, type SlotFollower } from '../call.ts';
import { CallError } from '../errors.ts';
import { whyNoCallOptions } from '../options.ts';
import type { Signals } from '../signals.ts';
import { isOfGroup, SILENT_MS, type SlotLocation, type SlotRoutes } from './slot-routes.ts';
import type { MachineCallOptions } from '../types.ts';

/** Makes a new call through the same handle. */
type Send = (name: string, parameters: readonly unknown[], traceparent?: string) => Promise<unknown>;

interface Sent {
  readonly smId: number;
  readonly at: SlotLocation;
  readonly send: Send;
}

export class SlotCalls {
  readonly #routes: SlotRoutes;
  readonly #clock: CallerClock;
  readonly #signals: Signals;
  /** The ends of the list of unfinished calls. Its links are fields of the calls, so that a call costs no allocation and no lookup. */
  #oldest: Call | undefined;
  #newest: Call | undefined;
  /** For each group, the number of sweeps that were over when it last answered a call. */
  readonly #answeredAt: number[] = [];
  #sweeps = 0;
  #timer: Timer | undefined;

  constructor(routes: SlotRoutes, clock: CallerClock, signals: Signals) {
    this.#routes = routes;
    this.#clock = clock;
    this.#signals = signals;
  }

  close(): void {
    this.#timer?.cancel();
  }

  /** The follower for the calls that one handle sends to the place `at`. */
  followerOf(smId: number, at: SlotLocation, send: Send): SlotFollower {
    const sent = { smId, at, send };
    return {
      began: this.#began,
      ended: this.#ended,
      answered: () => void (this.#answeredAt[at.groupIdx] = this.#sweeps),
      waits: (call) => this.#lookElsewhere(call, sent),
      moved: async (call) => {
        await this.#routes.follow(smId, at, this.#waitingFor(call));
        return again(call, send);
      },
      failed: (call, error) =>
        isOfGroup(error) && isWellFormed(call) ? this.#afterFailure(call, sent, error) : undefined,
    };
  }

  async #afterFailure(call: Call, { smId, at, send }: Sent, error: unknown): Promise<unknown> {
    if (await this.#routes.recheck(smId, at, error, this.#waitingFor(call))) return again(call, send);
    throw new CallError(error, 'not-executed');
  }

  /** Has the name, the remaining time and the signal of a call that has ended. */
  #waitingFor({ name, leftMs, parameters }: Call): Call {
    const waiting = new Call(name, this.#clock, leftMs, () => {});
    waiting.follow((parameters[1] as MachineCallOptions | undefined)?.signal, this.#signals);
    return waiting;
  }

  readonly #began = (call: Call): void => {
    call.older = this.#newest;
    if (this.#newest === undefined) this.#oldest = call;
    else this.#newest.newer = call;
    this.#newest = call;
    this.#timer ??= this.#clock.setTimer(SILENT_MS, this.#sweep);
  };

  readonly #ended = (call: Call): void => {
    const { older, newer } = call;
    if (older === undefined) this.#oldest = newer;
    else older.newer = newer;
    if (newer === undefined) this.#newest = older;
    else newer.older = older;
    call.older = call.newer = undefined;
  };

  /** One timer serves all calls. */
  readonly #sweep = (): void => {
    const oldMs = this.#clock.monotonicMs() - SILENT_MS;
    const old: Call[] = [];
    for (let call = this.#oldest; call !== undefined && call.startMs <= oldMs; call = call.newer)
      old.push(call);
    for (const call of old) if (!call.isOver) call.follower?.waits(call);
    this.#sweeps++;
    this.#timer = this.#oldest === undefined ? undefined : this.#clock.setTimer(SILENT_MS, this.#sweep);
  };

  /** Does nothing unless the call's group has been silent since the last sweep. */
  #lookElsewhere(call: Call, { smId, at, send }: Sent): void {
    if (this.#answeredAt[at.groupIdx] === this.#sweeps) return;
    if (!this.#routes.hasLeft(smId, at)) this.#routes.suspect(smId, at);
    else if (isWellFormed(call) && call.leftMs > 0) call.replaceIfHarmless(() => again(call, send));
  }
}

/** A stub checks a call only once it knows the machine's members. A call that would fail that check is not sent again. */
const isWellFormed = ({ argument, parameters }: Call): boolean =>
  argument !== undefined &&
  parameters.length <= 2 &&
  (parameters[1] === undefined || whyNoCallOptions(parameters[1]) === undefined);

/** Sends the argument as it was encoded, since the caller may have changed the object meanwhile. */
const again = ({ name, argument, parameters, leftMs, traceparent }: Call, send: Send): Promise<unknown> => {
  const options = { ...(parameters[1] as object | undefined), timeoutMs: Math.max(1, leftMs) };
  return send(name, [decodeValue(argument), options], traceparent);
};
