/**
 * Carries out a repair plan, one folder after the other. First it copies the rows that a folder lacks, in pages, as a
 * learner stores chosen values above a gap. Then one commit for all groups moves the folder from the old generation to
 * the new one. After an interruption at any point, the same call continues the repair.
 */

import { GaiosError, type GroupWrite, type LogRecord, type StoredGroup } from '@gaios/sm-base';
import { withCopyId, withoutRollbacks, type Purpose } from '@gaios/engine/internal';
import { adoptDisk, OfflineFolder, SqliteLogStorage } from '@gaios/storage-sqlite';
import {
  copyIdAfter,
  lastWriteOf,
  outcomeOf,
  type Outcome,
  fillingOf,
  type Filling,
  type RepairPlan,
  type Survivor,
  hashIn,
  isForRestored,
  nameOf,
  planRepair,
} from '@gaios/operations/internal';
import { INSTANCE_MAX } from '../parse.ts';
import { recordsOf, withSurvivors } from './survey.ts';

export interface Applied {
  readonly nodeId: number;
  readonly folder: string;
  /** Groups that were written. Empty if the folder was already in the new generation. */
  readonly groups: readonly number[];
  /** Set if the folder's cluster is a copy now. */
  readonly copyId?: number | undefined;
}

export interface ApplyOptions {
  /** Without it, a repair of group 0 makes a copy. */
  readonly as?: Purpose | undefined;
  /** Called before and after each folder is written. */
  readonly onFolder?: (nodeId: number, what: 'begins' | 'ends') => void | Promise<void>;
}

/** Size of one commit of copied rows, bytes. */
const COMMIT_BYTES = 4 * 2 ** 20;

/**
 * Plans the repair again, and carries it out only if it is the plan that the operator has seen.
 * @throws GaiosError REPAIR_PLAN_CHANGED, REPAIR_NOT_NEEDED, STORAGE_MOVED; as `withSurvivors` and `planRepair`
 */
export const applyRepair = async (
  folders: readonly string[],
  hash: string,
  { as, onFolder = () => {} }: ApplyOptions = {},
): Promise<readonly Applied[]> => {
  const plan = withSurvivors(folders, (survivors) =>
    planRepair(survivors, { restored: isForRestored(hash) }),
  );
  if (plan.hash !== hash && isDone(plan, hash) && (plan.hash === '' || plan.isRestored))
    return plan.survivors.map(toApplied([]));
  if (plan.hash === '')
    throw new GaiosError('REPAIR_NOT_NEEDED', undefined, { facts: { groups: plan.groups.length } });
  if (plan.hash !== hash) {
    throw new GaiosError('REPAIR_PLAN_CHANGED', undefined, { facts: { asked: hash, now: plan.hash } });
  }
  // Check all folders before the first one is written.
  for (const { folder, moved } of plan.survivors) {
    // A copy has to be the latest only in its old generation, which restored folders leave.
    if (moved === undefined || plan.isRestored) continue;
    throw new GaiosError('STORAGE_MOVED', `${folder}: ${moved}; adopt it first (\`gaios disk adopt\`)`, {
      facts: { folder },
    });
  }
  const name = nameOf(plan);
  const outcomes = plan.groups.flatMap((group) =>
    group.kind === 'untouched' ? [] : [outcomeOf(name, group, plan.survivors)],
  );
  const copyId = copyIdAfter(outcomes, as);
  const applied: Applied[] = [];
  for (const survivor of plan.survivors) {
    await onFolder(survivor.identity.nodeId, 'begins');
    applied.push(await applyTo(survivor, outcomes, plan, copyId));
    await onFolder(survivor.identity.nodeId, 'ends');
  }
  return applied;
};

const toApplied =
  (groups: readonly number[]) =>
  ({ folder, identity, copyId }: Survivor): Applied => ({ nodeId: identity.nodeId, folder, groups, copyId });

/** Whether the plan was already carried out on all folders. */
const isDone = ({ survivors }: RepairPlan, hash: string): boolean =>
  survivors.every(({ groups }) =>
    [...groups.values()].some(({ concluded }) =>
      concluded?.configuration.formerEras?.some((era) => hashIn(era.plan) === hash),
    ),
  );

const applyTo = async (
  survivor: Survivor,
  outcomes: readonly Outcome[],
  { survivors, isRestored }: RepairPlan,
  newCopyId: number | undefined,
): Promise<Applied> => {
  const { nodeId } = survivor.identity;
  const own = outcomes.filter(({ nodeIds }) => nodeIds.includes(nodeId));
  if (own.length === 0) return toApplied([])(survivor);
  const copyId = own.some(({ groupIdx }) => groupIdx === 0) ? newCopyId : survivor.copyId;
  if (survivor.moved !== undefined) adoptDisk(survivor.folder, { force: true });
  // The folder may be the last copy, so never let the storage set it aside and begin with an empty disk.
  const left = { ifMoved: 'refuse', ifDamaged: 'refuse' } as const;
  const storage = await SqliteLogStorage.open({ dataDir: survivor.folder, nodeId, ...left });
  try {
    const stored = await storage.groups();
    checkUnchanged(survivor, storage.identity.boot, stored);
    const writes: GroupWrite[] = [];
    for (const outcome of own) {
      const { groupIdx } = outcome;
      const filling = fillingOf(outcome, nodeId, survivors);
      await copyRows(storage, groupIdx, filling, survivors);
      const meta = stored.find((each) => each.groupIdx === groupIdx)?.meta;
      const open = await openAbove(storage, outcome);
      writes.push(lastWriteOf(outcome, meta, { open, beginsAt: filling.beginsAt }));
    }
    const record = withCopyId(await storage.nodeRecord(), copyId);
    await storage.commit(writes, isRestored ? withoutRollbacks(record) : record);
  } finally {
    await storage.close();
  }
  return toApplied(own.map(({ groupIdx }) => groupIdx))({ ...survivor, copyId });
};

/** The folder was not locked between planning and now, so a node may have used it. */
const checkUnchanged = (
  { folder, identity, groups }: Survivor,
  boot: number,
  stored: readonly StoredGroup[],
): void => {
  // The boot number proves that nobody else has opened the folder. Newly accepted values need not show in `meta`.
  const isNext = boot === identity.boot + 1 && stored.length === groups.size;
  const isUnchanged = stored.every(({ groupIdx, meta }) => {
    const seen = groups.get(groupIdx)?.meta;
    return (
      seen !== undefined &&
      seen.chosenUpTo === meta.chosenUpTo &&
      seen.promised === meta.promised &&
      seen.checksum === meta.checksum
    );
  });
  if (!isNext || !isUnchanged)
    throw new GaiosError('REPAIR_PLAN_CHANGED', `${folder} has changed in the meantime`, {
      facts: { folder },
    });
};

/** Instances above the outcome for which the folder has accepted something. */
const openAbove = async (storage: SqliteLogStorage, { groupIdx, chosenUpTo }: Outcome): Promise<number[]> => {
  const open: number[] = [];
  for (let from = chosenUpTo + 1; ;) {
    const page = await storage.read({ groupIdx, from, to: INSTANCE_MAX, bytesMax: COMMIT_BYTES });
    const last = page.at(-1);
    if (last === undefined) return open;
    open.push(...page.map(({ instanceId }) => instanceId));
    from = last.instanceId + 1;
  }
};

const copyRows = async (
  storage: SqliteLogStorage,
  groupIdx: number,
  { pieces }: Filling,
  survivors: readonly Survivor[],
): Promise<void> => {
  let records: LogRecord[] = [];
  let bytes = 0;
  const commit = async (): Promise<void> => {
    const write: GroupWrite = { groupIdx, records };
    if (records.length > 0) await storage.commit([write]);
    records = [];
    bytes = 0;
  };
  for (const { nodeId, from, to } of pieces) {
    const folder = OfflineFolder.open(survivors.find(({ identity }) => identity.nodeId === nodeId)!.folder);
    try {
      for (const record of recordsOf(folder, groupIdx, from, to)) {
        records.push({ ...record, chosen: true });
        bytes += record.value.length;
        if (bytes >= COMMIT_BYTES) await commit();
      }
      await commit();
    } finally {
      folder.close();
    }
  }
};
