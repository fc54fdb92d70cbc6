/**
 * Hides Gaios's SIGTERM listener from libraries that end the process at SIGTERM only if nobody else listens. Such a
 * library would do nothing if it saw Gaios's listener. So this file wraps the methods of `process` that list listeners.
 * It also wraps `process.exit` and `process.kill`, so that the library's attempt to end the process waits until the
 * nodes have handed over. Listing the listeners ends nothing by itself, since a logger or a leak detector may list
 * them, too.
 */

import { EventEmitter } from 'node:events';

type Method = (...parameters: unknown[]) => unknown;

export interface Hiding {
  readonly listener: object;
  /** Whether the code that lists the listeners now would be the only listener, apart from `listener`. */
  readonly isAlone: () => boolean;
  /**
   * Takes over each call that would end the process, once `listener` has been hidden from somebody. It may postpone the
   * call.
   */
  readonly end: (ending: () => void) => void;
}

/** The listeners for SIGTERM, including a hidden one. */
export const stopListeners = (): object[] => EventEmitter.prototype.listeners.call(process, 'SIGTERM');

/** Hides the listener, and returns a function that undoes this. */
export const hideListener = ({ listener, isAlone, end }: Hiding): (() => void) => {
  // Do not hide the listener while any listener is being removed. Node.js itself counts the listeners then, and would
  // stop catching the signal if it found none.
  let isRemoving = false;
  const beginRemoval = (): void => void (isRemoving = true);
  const endRemoval = (): void => void (isRemoving = false);
  const emitter: NodeJS.EventEmitter = process;
  emitter.prependListener('removeListener', beginRemoval).on('removeListener', endRemoval);
  let hasHidden = false;
  const answer = (call: () => unknown, [event, counted]: unknown[]): unknown => {
    const all = call() as number | object[];
    if (event !== 'SIGTERM' || counted !== undefined || isRemoving) return all;
    if (!stopListeners().includes(listener) || !isAlone()) return all;
    hasHidden = true;
    return typeof all === 'number' ? all - 1 : all.filter((each) => each !== listener);
  };
  const restores = [
    ...['listenerCount', 'listeners', 'rawListeners'].map((name) => wrap(name, answer)),
    wrap('exit', (call) => (hasHidden ? end(call) : call())),
    wrap('kill', (call, [pid, signal = 'SIGTERM']) => {
      if (!hasHidden || pid !== process.pid || signal !== 'SIGTERM') return call();
      end(call);
      return true;
    }),
  ];
  return () => {
    for (const restore of restores) restore();
    emitter.off('removeListener', beginRemoval).off('removeListener', endRemoval);
  };
};

/** Replaces a method of the process. Returns the function that puts it back. */
const wrap = (
  name: string,
  around: (call: () => unknown, parameters: unknown[]) => unknown,
): (() => void) => {
  const own = Object.getOwnPropertyDescriptor(process, name);
  const method = Reflect.get(process, name) as Method;
  const value: Method = (...parameters) => around(() => method.apply(process, parameters), parameters);
  Object.defineProperty(process, name, { value, configurable: true, writable: true });
  return () => (own ? Reflect.defineProperty(process, name, own) : Reflect.deleteProperty(process, name));
};
