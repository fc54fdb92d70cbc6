/** Decides the type of the value that a machine gets. Execution, the replay for a checkpoint and offline replays all ask here. */

import { RESERVED_SM_ID, type StateMachine } from '@gaios/sm-base';
import { isTyped, RUNS_ON_THREADS, type LoggedOperation } from '@gaios/sm-base/internal';

/** Kept here, because the global is a getter, which is slow to read for each operation. */
const { Buffer } = globalThis;

/** A Buffer that shares its memory with the value. */
export const asBuffer = (value: Uint8Array): Uint8Array =>
  Buffer.isBuffer(value) ? value : Buffer.from(value.buffer, value.byteOffset, value.byteLength);

const asPlain = (value: Uint8Array): Uint8Array =>
  Buffer.isBuffer(value) ? new Uint8Array(value.buffer, value.byteOffset, value.byteLength) : value;

/**
 * What a machine gets as an operation's value. A user's `StateMachine` gets a Buffer from cluster version 3 on. Older entries
 * replay with the type that they had: a plain Uint8Array, or a Buffer under cluster version 1 on a thread.
 */
export const valueFor = (
  machine: StateMachine,
  { value, clusterVersion = 3 }: LoggedOperation,
): Uint8Array => {
  if (clusterVersion >= 3)
    return machine.smId >= RESERVED_SM_ID || isTyped(machine) ? asPlain(value) : asBuffer(value);
  return clusterVersion === 1 && RUNS_ON_THREADS in machine ? asBuffer(value) : value;
};
