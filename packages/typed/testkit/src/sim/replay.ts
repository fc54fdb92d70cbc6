/**
 * Executes the history of one machine twice more: on one object, and on a row of objects that each have only what the one
 * before has saved. Both must go through the same states, and every state that a replica has loaded must be among them.
 */

import type { Skip } from '@gaios/handles/internal';
import { decodeEntry, replicaOf, type MachineReplica } from '@gaios/machine';
import { recordedSkips } from '@gaios/machine/internal';
import { isSnapshotMachine, type StateMachine } from '@gaios/sm-base';
import {
  NO_RESULT,
  textOfReply,
  type ExecutedOperation,
  type LoadedState,
  type RealFiles,
} from '@gaios/testkit-base/internal';
import { violated } from '@gaios/testkit-base/util/internal';
import type { Failures } from './failures.ts';
import { checkState, isOnSqlite, release } from './objects.ts';
import type { SimulatedClass, StateCheck } from './machine-options.ts';
import { stateOf, textOfEntry } from './replicas.ts';
import type { ClassVersions } from './versions.ts';

export interface ReplayParts {
  readonly versions: ClassVersions;
  readonly groupIdx: number;
  readonly history: readonly ExecutedOperation[];
  /** What replicas have loaded, or have at the end. */
  readonly held: readonly (LoadedState & { readonly incarnation: string })[];
  readonly files: RealFiles;
  readonly failures: Failures;
  readonly skips: readonly Skip[];
  readonly check: StateCheck<SimulatedClass> | undefined;
}

/** The most objects in the row. Opening a database takes much longer than loading a snapshot. */
const RESTARTS_MAX = { memory: 500, sqlite: 8 };

export const DIVERGENCE_CAUSES =
  'Usual causes: a handler uses a field outside the saved state, or an object or variable of a module.';

/** @throws SimViolation */
export const replay = async (parts: ReplayParts): Promise<void> => {
  const { versions, groupIdx, history, files, failures } = parts;
  const machineClass = versions.newest;
  const kind = isOnSqlite(machineClass) ? 'sqlite' : 'memory';
  const every = Math.ceil(history.length / RESTARTS_MAX[kind]);
  const [first = '', second = ''] = kind === 'sqlite' ? [files.newFolder(), files.newFolder()] : [];
  const construct = (folder: string): StateMachine => {
    const machine = versions.construct(folder);
    (replicaOf(machine) as MachineReplica).skipping.source = recordedSkips(parts.skips);
    return machine;
  };
  const steady = construct(first);
  let restarted = construct(second);
  const replica = replicaOf(steady) as MachineReplica;
  replica.observer = failures.observer;
  try {
    const states = [stateOf(steady, groupIdx)];
    for (const [index, { value: text, instanceId, batchIndex, nowMs, result }] of history.entries()) {
      const isRestart = index % every === every - 1;
      if (isRestart) restarted = await successorOf(restarted, () => construct(second), groupIdx);
      const value = Buffer.from(text, 'latin1');
      const context = { groupIdx, instanceId, batchIndex, nowMs };
      const results = [steady, restarted].map((each) => textOfReply(each.execute(value, context)));
      states.push(stateOf(steady, groupIdx));
      if (['upgrade', 'switch'].includes(decodeEntry(value)?.kind ?? ''))
        failures.upgraded(replica, groupIdx);
      const isCompared = (index + 1) % every === every - 1 || index === history.length - 1;
      if (
        results.every((each) => each === (result === NO_RESULT ? results[0] : result)) &&
        (!isCompared || stateOf(restarted, groupIdx) === states.at(-1))
      )
        continue;
      const where = `${textOfEntry(value)} at ${groupIdx}/${instanceId}.${batchIndex}`;
      violated('state', `after a restart, ${machineClass.name} has a different result or state by ${where}`);
    }
    for (const each of parts.held) checkHeld(parts, states, each);
    if (versions.isDropped) return;
    if (replica.inForce(groupIdx) === undefined)
      versions.begin(steady, groupIdx, history.at(-1)?.instanceId ?? 0);
    checkState('check', parts.check, steady, { machine: machineClass, groupIdx });
  } finally {
    release(steady);
    release(restarted);
  }
};

const successorOf = async (
  machine: StateMachine,
  make: () => StateMachine,
  groupIdx: number,
): Promise<StateMachine> => {
  release(machine);
  const next = make();
  if (isSnapshotMachine(machine) && isSnapshotMachine(next))
    await next.loadSnapshot(groupIdx, machine.beginSnapshot(groupIdx).bytes);
  return next;
};

/** `states[n]` is the state after n operations. A database may also contain a part of the next instance. */
const checkHeld = (
  { versions: { newest: machineClass }, history }: ReplayParts,
  states: readonly string[],
  { incarnation, instanceId, state }: ReplayParts['held'][number],
): void => {
  const countUpTo = (last: number): number => history.findLastIndex((each) => each.instanceId <= last) + 1;
  const most = countUpTo(isOnSqlite(machineClass) ? instanceId + 1 : instanceId);
  if (states.slice(countUpTo(instanceId), most + 1).includes(state)) return;
  violated(
    'checkpoint',
    `${machineClass.name} of ${incarnation} differs from a replay up to instance ${instanceId}`,
  );
};
