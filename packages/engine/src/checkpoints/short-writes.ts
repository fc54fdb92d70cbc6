/**
 * Gaios 0.7.0 and earlier could write a long text wrongly into a snapshot (CHANGELOG.md, "Changed texts"), which is
 * called a short write here. Such a checkpoint still matches its hashes. This file keeps a start from loading it, if
 * replaying the log can restore the state instead. Otherwise the checkpoint is loaded as those versions did, since it
 * has the only copy of all the other values.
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
/**
 * How much log after a checkpoint is searched for this node's report of its hashes. A voter reports right after the
 * checkpoint's marker. The limit keeps a node that never reports from reading its whole log.
 */
const REPORT_WITHIN_BYTES = 16 * 1024 * 1024;
/**
 * How many instances before a checkpoint are searched for the last report, in a group that has been idle since the
 * checkpoint.
 */
const REPORT_BEFORE_INSTANCES = 64;
/**
 * The ids of the built-in lock, queue and map. Their source code changes with Gaios, but their old entries keep their
 * outcomes, so a replay is safe.
 */
const RECIPE_SM_IDS = new Set([99_000_001, 99_000_002, 99_000_003]);
/** A snapshot below this size was always written correctly (`SHORT_WRITE_BYTES_MIN` of the package `machine`). */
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

/**
 * Sets aside the newest checkpoints that have a wrongly written text, if the log can replace them. `usable` lists the
 * checkpoints from which the log continues, newest first. Never rejects.
 */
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
    // Only log the error. The start itself will run into the same problem, and handles it.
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

/**
 * Finds a report of this node that tells whether the checkpoint was made by an affected version of Gaios, which the
 * manifest does not say. It takes the first report in the log after the checkpoint, or else the last one before it.
 */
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
 * Whether replaying the log after `older`, or the whole log, would reproduce the state. That is so if no operator has
 * chosen a state by hand, and the classes that would execute the log are the same that executed it originally. Rejects
 * if the checkpoint or the log is damaged.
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
