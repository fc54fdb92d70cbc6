/** Words a finding so that the author of a state machine can act on it. */

import { printable } from '@gaios/sm-base';

const VALUE_LENGTH_MAX = 80;

/** An incarnation is named `node.start/group`. */
export const nodeOf = (incarnation: string): string => `node ${Number.parseInt(incarnation)}`;

/** The replica with which that of `incarnation` is compared. */
export const otherThan = (incarnation: string, other: string | undefined): string => {
  if (other === undefined) return 'another node';
  return nodeOf(other) === nodeOf(incarnation) ? 'the same node before its restart' : nodeOf(other);
};

export const textOfOperation = (operation: {
  readonly value: string;
  readonly groupIdx: number;
  readonly instanceId: number;
  readonly batchIndex: number;
}): string => {
  const { value, groupIdx, instanceId, batchIndex } = operation;
  const shown = value.length > VALUE_LENGTH_MAX ? `${value.slice(0, VALUE_LENGTH_MAX)}…` : value;
  return `the value ${printable(JSON.stringify(shown))} (group ${groupIdx}, instance ${instanceId}, batchIndex ${batchIndex})`;
};

export const LOADED_CAUSES =
  'Probably the saved state is incomplete, has changed while it was saved, or was loaded on top of the old state. ' +
  'If a store contains later operations than getCheckpointInstanceId says, execute must return EXECUTED_BEFORE for them.';

export const CANNOT_LOAD = 'because it cannot load a checkpoint';
const LOAD_ADVICE = 'Check that loadSnapshot or loadCheckpointState can read all that the machine has saved.';

const ONE_MACHINE =
  'execute must not read another machine, so keep state that is checked together in one machine.';

/** Why a replica may differ at an instance. `held` says, by `smId`, up to which instance its machines have loaded their states. */
export const causesOf = (smId: number, instanceId: number, held: ReadonlyMap<number, number>): string => {
  // A store may contain a part of the instance after the one that it reports.
  const [ahead] = [...held].find(([id, upTo]) => id !== smId && upTo > 0 && upTo >= instanceId - 1) ?? [];
  const own = held.get(smId) ?? 0;
  return [
    ahead !== undefined &&
      `The node was replaying its log, and another machine of the group was already further. If machine ${smId} reads machine ${ahead}, that is the cause: ${ONE_MACHINE}`,
    own > 0
      ? `The machine had continued from a saved state of instance ${own}. Check that this state is saved and loaded whole, and contains exactly the operations that its position says.`
      : 'If the machine keeps its state across restarts, check that getCheckpointInstanceId reports it.',
    'Check also that execute and stateHash use no clock, no random numbers, and nothing that belongs to one node or is shared between objects.',
  ]
    .filter(Boolean)
    .join(' ');
};

/** What to do about the findings that have no advice of their own, by check. */
const ADVICE: Readonly<Record<string, string>> = {
  stalled: `A machine has thrown, or has not answered. If an operation is invalid, return that as its result. If the error is from another machine: ${ONE_MACHINE}`,
  stopped:
    'If the error is from your machine, check that `stateMachine` gives each node, disk and group a folder of its own.',
  audit: `Check that execute and stateHash depend only on the operations, and that a checkpoint has the whole state. Also, ${ONE_MACHINE}`,
  history:
    'Check that getCheckpointInstanceId returns the last instance that the stored state contains completely.',
  results:
    'Gaios does not copy an instance of a class, so a later operation may change such a result. Return plain data.',
  workload: 'Put the `index` of `workload.operation` into each value, so that all values are different.',
};

/** The classes of the machines on bytes that a user has given to a run. */
export class UserClasses {
  /** By `smId`. Groups may have different classes under one id. */
  readonly #names = new Map<number, Set<string>>();

  get isEmpty(): boolean {
    return this.#names.size === 0;
  }

  add(smId: number, name: string): void {
    this.#names.set(smId, (this.#names.get(smId) ?? new Set<string>()).add(name));
  }

  /** Checkers and nodes know a machine only by its id. This puts in the names of the classes, and adds the advice. */
  explain(check: string, message: string): string {
    if (this.isEmpty) return message;
    const named = message.replaceAll(/\b(?:state )?machine (\d+)/g, (text, smId: string) => {
      const names = this.#names.get(Number(smId));
      return names === undefined ? text : `${[...names].join(' or ')} (state machine ${smId})`;
    });
    const advice = message.includes(CANNOT_LOAD) ? LOAD_ADVICE : ADVICE[check];
    return advice === undefined ? named : `${named}\n${advice}`;
  }
}
