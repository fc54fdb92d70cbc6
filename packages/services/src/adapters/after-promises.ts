import { nextTick } from '@gaios/engine/internal';

/** Runs `callback` when the pending promise callbacks, and all that they lead to, have run. */
export const afterPromises = (callback: () => void): void =>
  void Promise.resolve().then(() => nextTick(callback));
