/** `SMFac`, the registry of a group's state machines, and the checks that are made on each machine. */

import { GaiosError } from './errors.ts';
import { isSnapshotMachine, SnapshotStateMachine } from './snapshot-state-machine.ts';
import { isTyped, RESERVED_SM_ID, StateMachine } from './state-machine.ts';
import { printable } from './text.ts';

/**
 * The methods that every state machine must have. They are checked when the machine is added, since a missing method
 * would otherwise show only when it is first called.
 */
const METHODS = ['execute', 'getCheckpointInstanceId'] as const;

const whyInvalid = (machine: StateMachine, smId: number): string | undefined => {
  if (typeof machine === 'function' && smId === undefined)
    return 'a state machine must be an object, not a class or a function: create it with `new`';
  const Class: unknown = (machine as StateMachine | undefined)?.constructor;
  if (smId === undefined && typeof Class === 'function' && 'smId' in Class)
    return `${printable(Class.name || 'the class')} has \`static smId\`, but a StateMachine needs \`smId\` on the object: remove \`static\``;
  if (typeof smId !== 'number')
    return `a state machine must be an object whose smId is a number from 1 to ${RESERVED_SM_ID - 1}, not of type ${typeof smId}`;
  if (!Number.isInteger(smId) || smId < 1 || smId >= RESERVED_SM_ID)
    return `smId ${smId} is out of range: it must be from 1 to ${RESERVED_SM_ID - 1}`;
  // Look for the methods instead of using `instanceof`, since the user's class may extend the `StateMachine` of another
  // copy of this package.
  const missing = METHODS.find((name) => typeof machine[name] !== 'function');
  if (missing !== undefined)
    return `state machine ${smId} has no ${missing}(): extend StateMachine and implement execute()`;
  return cannotLoad(machine) ? `state machine ${smId} has beginSnapshot(), but no loadSnapshot()` : undefined;
};

/**
 * Whether the machine can make snapshots but cannot load them. Without this check, the mistake would show only at a
 * restart, when the log that the checkpoint covers is already deleted.
 */
const cannotLoad = (machine: Partial<SnapshotStateMachine>): boolean =>
  typeof machine.beginSnapshot === 'function' &&
  machine.loadCheckpoint === SnapshotStateMachine.prototype.loadCheckpoint &&
  typeof machine.loadSnapshot !== 'function';

/**
 * The key under which a proxy for a user's machine, such as one that runs on a thread, says whether that machine is
 * atomic.
 */
export const IS_ATOMIC: unique symbol = Symbol.for('gaios.isAtomic');

/**
 * Whether a machine's state is unchanged after `execute` has thrown, so that the operation can simply be tried again.
 *
 * A class says so with `static atomicExecute`. Without that field, Gaios trusts only its own machines, and a class that stores
 * its position and has `executeBatch`, whose batch is a transaction. `SqliteStateMachine` and `FolderStateMachine` are such classes.
 */
export const isAtomic = (machine: StateMachine): boolean => {
  if (machine.smId >= RESERVED_SM_ID || isTyped(machine)) return true;
  const prototype = Object.getPrototypeOf(machine) as StateMachine;
  const declared: unknown =
    Reflect.get(machine, IS_ATOMIC) ?? Reflect.get(prototype.constructor, 'atomicExecute');
  if (typeof declared === 'boolean') return declared;
  if (machine.executeBatch === undefined || isSnapshotMachine(machine)) return false;
  return prototype.getCheckpointInstanceId !== StateMachine.prototype.getCheckpointInstanceId;
};

/**
 * Finds the state machines of one group by their `smId`. A node makes one for each group, from the option
 * `stateMachines` and from `addStateMachine`.
 */
export class SMFac {
  readonly #groupIdx: number;
  readonly #machines = new Map<number, StateMachine>();
  /** Caches the result of the last `get`, since the next call usually asks for the same machine. */
  #latest: StateMachine | undefined;

  /** `builtIn`: the state machines of Gaios itself, which have reserved ids. */
  constructor(groupIdx: number, machines: Iterable<StateMachine> = [], builtIn: Iterable<StateMachine> = []) {
    this.#groupIdx = groupIdx;
    for (const machine of builtIn) this.#machines.set(machine.smId, machine);
    for (const machine of machines) this.add(machine);
  }

  /**
   * @throws GaiosError INVALID_ARGUMENT if the id or a method is invalid, DUPLICATE_STATE_MACHINE if the id is taken
   */
  add(machine: StateMachine): void {
    const smId = (machine as Partial<StateMachine> | undefined)?.smId as number;
    const why = whyInvalid(machine, smId);
    if (why !== undefined) {
      throw new GaiosError('INVALID_ARGUMENT', why, { facts: { groupIdx: this.#groupIdx, smId } });
    }
    if (this.#machines.has(smId)) {
      throw new GaiosError('DUPLICATE_STATE_MACHINE', `group ${this.#groupIdx} already has machine ${smId}`, {
        facts: { groupIdx: this.#groupIdx, smId },
      });
    }
    this.#machines.set(smId, machine);
  }

  /** @internal Removes a machine. Use this only for a machine that has executed nothing. */
  remove(smId: number): void {
    this.#machines.delete(smId);
    this.#latest = undefined;
  }

  get(smId: number): StateMachine | undefined {
    if (this.#latest?.smId !== smId) this.#latest = this.#machines.get(smId);
    return this.#latest;
  }

  /** The state machines that users added, in order of their ids. */
  users(): StateMachine[] {
    return this.all().filter(({ smId }) => smId < RESERVED_SM_ID);
  }

  /** All state machines in order of their ids, so that all replicas process them in the same order. */
  all(): StateMachine[] {
    return [...this.#machines.values()].toSorted((a, b) => a.smId - b.smId);
  }
}
