/** Does to a replayed machine what a deployment will do to its state: the migration of a `SqliteStateMachine`, or an upgrade. */

import { randomInt } from 'node:crypto';
import { encodeEntry, isNew, replicaOf, type Definition } from '@gaios/machine';
import type { MigrationCost } from '@gaios/handles/internal';
import type { StateMachine } from '@gaios/sm-base';
import { executeOne } from '@gaios/engine/internal';
import { isSqlite } from '@gaios/backups/restore/internal';
import { inForce, isStrictClass } from '@gaios/plugin/replay/internal';

export const RANDOM = { nextInteger: (): number => randomInt(2 ** 47) };

interface ReplayPosition {
  readonly groupIdx: number;
  /** The last instance that was executed. */
  readonly instanceId: number;
  readonly nowMs: number;
}

const stepsOf = (machine: StateMachine): number | undefined =>
  isSqlite(machine) && replicaOf(machine) === undefined ? machine.migrations.length : undefined;

/** Whether both are a `SqliteStateMachine`, and `next` has other migrations than `old`. */
export const isMigrated = (old: StateMachine, next: StateMachine): boolean => {
  const [before, after] = [stepsOf(old), stepsOf(next)];
  return before !== undefined && after !== undefined && before !== after;
};

/** Has `empty` load a checkpoint of `old`, which migrates it. */
export const loadStateOf = async (
  old: StateMachine,
  empty: StateMachine,
  { groupIdx, instanceId }: ReplayPosition,
): Promise<void> => {
  await old.lockCheckpointState?.(groupIdx, instanceId);
  try {
    const { directory, files } = await old.getCheckpointState!(groupIdx);
    await empty.loadCheckpointState?.(groupIdx, directory, files, instanceId);
  } finally {
    old.unlockCheckpointState?.(groupIdx);
  }
};

export interface Upgraded {
  /** 0: the machine had executed nothing. */
  readonly from: number;
  readonly to: number;
  /** The pending timers and effects whose names are gone. */
  readonly deadLetters: number;
  /** The hash of the release, if it is a switch. `to` is then only the next number. */
  readonly release?: string;
  /** Only for a switch with a migration. */
  readonly cost?: MigrationCost;
}

/**
 * Executes the entries that a leader would propose once every voter has this code. Undefined if there are none.
 * @throws GaiosError MACHINE_MIGRATION_FAILED
 */
export const upgrade = async (machine: StateMachine, at: ReplayPosition): Promise<Upgraded | undefined> => {
  const replica = replicaOf(machine);
  if (replica === undefined || !isStrictClass(machine)) return undefined;
  const { groupIdx, nowMs } = at;
  const { all, newest } = replica.versions;
  const countLetters = (): number => replica.header(groupIdx).strict?.deadLetters ?? 0;
  const lettersBefore = countLetters();
  const first = isNew(replica.header(groupIdx)) ? undefined : inForce(machine, groupIdx);
  if (first === newest) return undefined;
  let from: Definition | undefined = first;
  let { instanceId } = at;
  for (const to of first === undefined ? [newest] : all.slice(all.indexOf(first) + 1)) {
    const entry = to.rules.prepareUpgrade!(at, from?.version ?? 0, to.commands);
    const value = encodeEntry({ ...entry, version: from?.isStrict === true ? from.version : 0 }, RANDOM);
    await executeOne(machine, groupIdx, { value, instanceId: ++instanceId, batchIndex: 0, nowMs });
    from = to;
  }
  return { from: first?.version ?? 0, to: newest.version, deadLetters: countLetters() - lettersBefore };
};
