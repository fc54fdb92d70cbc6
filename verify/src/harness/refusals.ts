/** Checks that a call which is refused for its wait has really waited until its time was nearly up (docs/capacity.md). */

import { violated } from '@gaios/testkit-base/internal';
import type { Client } from '../link/typed-link.ts';

/** A call with more than this left, and with more than half of its time, has a wide margin, ms. */
const MARGIN_MS = 1_200;

export interface Patience {
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

export const isRefusal = (error: unknown): boolean => {
  const { code, facts } = error as { readonly code?: string; readonly facts?: Record<string, unknown> };
  return code === 'OVERLOADED' && Number(facts?.['expectedWaitMs']) > 0;
};

/** @throws SimViolation */
export const checkRefusal = (what: string, waitedMs: number, timeoutMs: number): void => {
  if (timeoutMs - waitedMs > Math.max(MARGIN_MS, timeoutMs / 2))
    violated('refusals', `${what} was refused after ${Math.round(waitedMs)} of its ${timeoutMs} ms`);
};

interface Watch {
  /** That of the calls that name none. */
  readonly timeoutMs: number;
  readonly nowMs: () => number;
  /** Runs a check, and fails the run if it throws. */
  readonly check: (run: () => void) => void;
}

/** The same client, but each refusal of a call through its handles is checked. */
export const withCheckedRefusals = (client: Client, { timeoutMs, nowMs, check }: Watch): Client => {
  const watched = (name: string, call: (...all: unknown[]) => unknown, parameters: unknown[]): unknown => {
    const beganMs = nowMs();
    const options = parameters.at(-1) as Patience | null | undefined;
    const result = call(...parameters);
    // Such a caller may leave at any time, so its patience is not known.
    if (options?.signal !== undefined && options.timeoutMs === undefined) return result;
    const failed = (error: unknown): void => {
      if (isRefusal(error))
        check(() => checkRefusal(name, nowMs() - beganMs, options?.timeoutMs ?? timeoutMs));
    };
    (result as Promise<unknown>).catch(failed);
    return result;
  };
  const proxies = new WeakMap<object, object>();
  const proxyOf = <Handle extends object>(handle: Handle): Handle => {
    const get = (target: object, name: string | symbol): unknown => {
      const member: unknown = Reflect.get(target, name);
      const isCall = typeof member === 'function' && typeof name === 'string' && !NO_CALLS.has(name);
      return isCall
        ? (...all: unknown[]) => watched(name, member.bind(target) as () => unknown, all)
        : member;
    };
    if (!proxies.has(handle)) proxies.set(handle, new Proxy(handle, { get }));
    return proxies.get(handle) as Handle;
  };
  const around = <Make extends (...all: never[]) => object>(make: Make): Make =>
    ((...all: never[]) => proxyOf(make(...all))) as Make;
  return {
    ...client,
    machine: around(client.machine.bind(client)),
    stateMachine: around(client.stateMachine.bind(client)),
  };
};

const NO_CALLS: ReadonlySet<string> = new Set([
  'watch',
  'live',
  ...Object.getOwnPropertyNames(Object.prototype),
]);
