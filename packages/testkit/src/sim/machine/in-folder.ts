/** Tells a machine of a release where to keep its files. */

import type { StateMachine } from '@gaios/sm-base';

/** The key of the method by which a typed machine on SQLite takes another folder. */
export const KEEP_FILES_IN: unique symbol = Symbol.for('gaios.keepFilesIn');

/** Constructs a machine whose files, if it has any, are in this folder. */
export const inFolder = (make: (directory: string) => StateMachine, directory: string): StateMachine => {
  const machine: StateMachine & { [KEEP_FILES_IN]?(directory: string): void } = make(directory);
  machine[KEEP_FILES_IN]?.(directory);
  return machine;
};
