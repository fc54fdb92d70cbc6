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
  readonly #unfinished = new Map<Call, Sent>();
  /** The groups that have answered a call since the last sweep. */
  readonly #answering = new Set<number>();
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
      began: (call) => {
        this.#unfinished.set(call, sent);
        this.#timer ??= this.#clock.setTimer(SILENT_MS, this.#sweep);
      },
      ended: (call) => void this.#unfinished.delete(call),
      answered: () => void this.#answering.add(at.groupIdx),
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

  /** Looks at the calls whose group has been silent since the last sweep. One timer serves all calls. */
  readonly #sweep = (): void => {
    const oldMs = this.#clock.monotonicMs() - SILENT_MS;
    for (const [call, { smId, at, send }] of this.#unfinished) {
      if (call.startMs > oldMs) break;
      if (this.#answering.has(at.groupIdx)) continue;
      if (!this.#routes.hasLeft(smId, at)) this.#routes.suspect(smId, at);
      else if (isWellFormed(call) && call.leftMs > 0) call.replaceIfHarmless(() => again(call, send));
    }
    this.#answering.clear();
    this.#timer = this.#unfinished.size === 0 ? undefined : this.#clock.setTimer(SILENT_MS, this.#sweep);
  };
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
