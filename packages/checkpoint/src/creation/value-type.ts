/**
 * Decides whether a machine gets an operation's value as a Buffer or as a plain Uint8Array. Normal execution, the
 * replay for a checkpoint and offline replays all use this file.
 */

import { RESERVED_SM_ID, type StateMachine } from '@gaios/sm-base';
import { isTyped, RUNS_ON_THREADS, type LoggedOperation } from '@gaios/sm-base/internal';

/** `Buffer` is cached here, because the global is a getter, which is too slow to call for each operation. */
const { Buffer } = globalThis;

/** A Buffer that shares its memory with the value. */
export const asBuffer = (value: Uint8Array): Uint8Array =>
  Buffer.isBuffer(value) ? value : Buffer.from(value.buffer, value.byteOffset, value.byteLength);

const asPlain = (value: Uint8Array): Uint8Array =>
  Buffer.isBuffer(value) ? new Uint8Array(value.buffer, value.byteOffset, value.byteLength) : value;

/**
 * Returns an operation's value in the type that this machine gets. A user's `StateMachine` gets a Buffer from cluster
 * version 3 on. An older entry is replayed with the type that it had originally: a plain Uint8Array, or a Buffer if the
 * machine runs on a thread and the entry is of cluster version 1.
 */
export const valueFor = (
  machine: StateMachine,
  { value, clusterVersion = 3 }: LoggedOperation,
): Uint8Array => {
  if (clusterVersion >= 3)
    return machine.smId >= RESERVED_SM_ID || isTyped(machine) ? asPlain(value) : asBuffer(value);
  return clusterVersion === 1 && RUNS_ON_THREADS in machine ? asBuffer(value) : value;
};
