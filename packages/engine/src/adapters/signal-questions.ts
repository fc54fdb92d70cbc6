/**
 * Notices a library that ends the process at SIGTERM only if nobody else listens. Such a library finds the listener of the
 * nodes, and does nothing. That listener cannot hide, since the library would then cut the hand-over short.
 */

import { EventEmitter } from 'node:events';

const QUESTIONS = ['listenerCount', 'listeners', 'rawListeners'] as const;

/** The listeners for SIGTERM. `watchQuestions` does not count this as a question. */
export const stopListeners = (): object[] => EventEmitter.prototype.listeners.call(process, 'SIGTERM');

/** Calls `asked` whenever somebody asks the process who listens for SIGTERM. Returns the function that ends this. */
export const watchQuestions = (asked: () => void): (() => void) => {
  // Node.js itself asks whenever a listener is removed.
  let isRemoving = false;
  const begin = (): void => void (isRemoving = true);
  const end = (): void => void (isRemoving = false);
  const emitter: NodeJS.EventEmitter = process;
  emitter.prependListener('removeListener', begin).on('removeListener', end);
  const restores = QUESTIONS.map((name) => {
    const own = Object.getOwnPropertyDescriptor(process, name);
    const answer = emitter[name];
    const value = (...parameters: unknown[]): unknown => {
      if (parameters[0] === 'SIGTERM' && !isRemoving) asked();
      return Reflect.apply(answer, process, parameters);
    };
    Object.defineProperty(process, name, { value, configurable: true, writable: true });
    return () => (own ? Reflect.defineProperty(process, name, own) : Reflect.deleteProperty(process, name));
  });
  return () => {
    for (const restore of restores) restore();
    emitter.off('removeListener', begin).off('removeListener', end);
  };
};
