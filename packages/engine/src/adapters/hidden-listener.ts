/**
 * Serves a library that ends the process at SIGTERM only if nobody else listens. If it found the listener of the nodes, it
 * would do nothing. So that listener hides, and the end that the library then asks for waits for the hand-over. The mere
 * question ends nothing, since a logger or a search for leaks may ask it, too.
 */

import { EventEmitter } from 'node:events';

type Method = (...parameters: unknown[]) => unknown;

export interface Hiding {
  readonly listener: object;
  /** Whether the one who asks now would be alone without `listener`. */
  readonly isAlone: () => boolean;
  /** Gets each call that would end the process, once somebody has been told that it is alone. */
  readonly end: (ending: () => void) => void;
}

/** The listeners for SIGTERM, including a hidden one. */
export const stopListeners = (): object[] => EventEmitter.prototype.listeners.call(process, 'SIGTERM');

/** Returns the function that shows the listener again. */
export const hideListener = ({ listener, isAlone, end }: Hiding): (() => void) => {
  // Node.js itself asks whenever a listener is removed, and would stop catching the signal.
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
