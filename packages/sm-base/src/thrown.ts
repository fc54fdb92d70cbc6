/**
 * Remembers which errors a user's state machine has thrown. Such an error may quote the data of users, whatever its class,
 * so the status must not show its text.
 */

const thrown = new WeakSet<object>();

/** Notes that a state machine has thrown this error, and returns it. */
export const markThrown = <T>(error: T): T => {
  if (typeof error === 'object' && error !== null) thrown.add(error);
  return error;
};

export const isThrownByMachine = (error: unknown): boolean => thrown.has(error as object);
