/**
 * Keeps a start from loading a checkpoint in which Gaios 0.7.0 or earlier wrote a text wrongly, if the log can take its place
 * (CHANGELOG.md, "Changed texts"). Such a checkpoint matches its hashes. If nothing can take its place, it is loaded as
 * those versions did, since it has the only copy of all the other values.
 */

import type { StoredCheckpoint } from '@gaios/checkpoint';
import { withPin } from '@gaios/checkpoint/internal';
import { AUDIT_SM_ID, contentsOf, decodeBatch, GaiosError, type StateMachine } from '@gaios/sm-base';
import type { Hashes } from '../audits/comparison-values.ts';
import { RELEASED } from '../audits/hashed-machine.ts';
import { decodeAudit, hasKeptState } from '../audits/values.ts';
import { setAsideCheckpoint } from './startup.ts';
import type { CheckpointedGroup, CheckpointShared } from './types.ts';

/** How much log is read at a time. */
const PAGE_BYTES = 256 * 1024;
/** A voter reports its hashes right after a checkpoint's marker. A node that does not report must not read its whole log. */
const REPORT_WITHIN_BYTES = 16 * 1024 * 1024;
/** In a group that has been idle since a checkpoint, the last report is among so many instances before it. */
const REPORT_BEFORE_INSTANCES = 64;
/** The ids of the lock, the queue and the map. Their sources change with Gaios, but their old entries keep their outcomes. */
const RECIPE_SM_IDS = new Set([99_000_001, 99_000_002, 99_000_003]);
/** A smaller snapshot was always written whole (`SHORT_WRITE_BYTES_MIN` of `machine`). */
const SNAPSHOT_BYTES_MIN = 8192;

const DAMAGE = 'Gaios 0.7.0 or earlier seems to have changed a long text in it';

/** The machines whose snapshots in this checkpoint could have a wrong text. */
export const proneMachines = (group: CheckpointedGroup, { manifest }: StoredCheckpoint): StateMachine[] =>
  group.machines
    .users()
    .filter(
      (machine) =>
        group.audit.comparison.machines.get(machine.smId)?.replays === true &&
        manifest.files.some(({ smId, size }) => smId === machine.smId && size >= SNAPSHOT_BYTES_MIN),
    );

/** `usable`: the checkpoints from which the log continues, newest first. Never rejects. */
export const setAsideShortWrites = async (
  shared: CheckpointShared,
  group: CheckpointedGroup,
  usable: readonly StoredCheckpoint[],
): Promise<void> => {
  const { store, telemetry, self } = shared;
  const { groupIdx } = group;
  try {
    const wrong: StoredCheckpoint[] = [];
    for (const checkpoint of usable) {
      const report = await ownReportNear(group, self.nodeId, checkpoint);
      if (checkpoint === usable[0]) group.audit.forks.mayHaveShortWrites = report?.hasWholeTexts !== true;
      if (report === undefined || report.hasWholeTexts === true) break;
      if (!(await withPin(store, checkpoint, () => hasShortWrite(shared, group, checkpoint)))) break;
      wrong.push(checkpoint);
    }
    if (wrong[0] === undefined) return;
    if (!(await canReplay(shared, group, usable[wrong.length]).catch(() => false))) {
      const detail = `a checkpoint is loaded although ${DAMAGE}, since the log cannot take its place. Check your long texts and values (CHANGELOG.md, "Changed texts")`;
      return telemetry.log('error', detail, { groupIdx, id: wrong[0].id });
    }
    for (const checkpoint of wrong) {
      const error = new GaiosError('CHECKPOINT_DAMAGED', DAMAGE, { facts: { groupIdx, id: checkpoint.id } });
      await setAsideCheckpoint(shared, checkpoint, error);
    }
  } catch (error) {
    // The start meets the same trouble, and knows what to do about it.
    telemetry.log('debug', 'the texts of a checkpoint could not be examined', { groupIdx, error });
  }
};

const hasShortWrite = async (
  { store }: CheckpointShared,
  group: CheckpointedGroup,
  checkpoint: StoredCheckpoint,
): Promise<boolean> => {
  let isFound = false;
  for (const machine of proneMachines(group, checkpoint)) {
    const pieces: Uint8Array[] = [];
    await store.verify(checkpoint, [machine.smId], pieces);
    await group.executor.inSlices(async (slices) => {
      if ((await contentsOf(machine, group.groupIdx)?.hasShortWrite?.(pieces, slices)) === true)
        isFound = true;
    });
  }
  return isFound;
};

/** A manifest does not say which version has made it. This node's next report in the log does, or else its last one. */
const ownReportNear = async (
  group: CheckpointedGroup,
  self: number,
  { manifest: { instanceId } }: StoredCheckpoint,
): Promise<Hashes | undefined> => {
  const ownIn = (value: Uint8Array): Hashes | undefined =>
    reportsIn(value).find(({ nodeId }) => nodeId === self);
  let bytes = 0;
  for await (const value of logBetween(group, instanceId + 1, group.view.chosenUpTo)) {
    const own = ownIn(value);
    if (own !== undefined || (bytes += value.length) > REPORT_WITHIN_BYTES) return own;
  }
  let last: Hashes | undefined;
  const from = Math.max(group.view.minChosen, instanceId + 1 - REPORT_BEFORE_INSTANCES);
  for await (const value of logBetween(group, from, instanceId)) last = ownIn(value) ?? last;
  return last;
};

/**
 * Whether the state follows from the log after `older`, or from the whole log: no operator has chosen it, and the classes
 * that would execute the log again are those that have executed it. Rejects if the checkpoint or the log is damaged.
 */
const canReplay = async (
  { store }: CheckpointShared,
  group: CheckpointedGroup,
  older: StoredCheckpoint | undefined,
): Promise<boolean> => {
  const { view, audit } = group;
  const from = (older?.manifest.instanceId ?? 0) + 1;
  if (view.minChosen > from) return false;
  if (older !== undefined) await store.verify(older);
  const hasChanged = ([smId, source]: readonly [string, string]): boolean => {
    if (source === RELEASED || RECIPE_SM_IDS.has(Number(smId))) return false;
    const machine = audit.comparison.machines.get(Number(smId));
    return machine === undefined || (machine.replays && machine.code !== source);
  };
  for await (const value of logBetween(group, from, view.chosenUpTo))
    if (hasKeptState(value) || reportsIn(value).some(({ code }) => Object.entries(code).some(hasChanged)))
      return false;
  return true;
};

const reportsIn = (value: Uint8Array): Hashes[] =>
  decodeBatch(value).proposals.flatMap(({ smId, payload }) => {
    const said = smId === AUDIT_SM_ID ? decodeAudit(payload) : undefined;
    return said?.kind === 'hashes' ? [said] : [];
  });

async function* logBetween(
  { logRepair }: CheckpointedGroup,
  from: number,
  to: number,
): AsyncGenerator<Uint8Array> {
  for (let next = from; next <= to;) {
    const page = await logRepair.read({ from: next, to, bytesMax: PAGE_BYTES });
    if (page[0]?.instanceId !== next)
      throw new GaiosError('STORAGE_DAMAGED', `the log lacks instance ${next}`);
    for (const { value } of page) yield value;
    next += page.length;
  }
}
