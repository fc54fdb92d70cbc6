/**
 * Keeps a start from loading a checkpoint in which Gaios 0.7.0 or earlier wrote a text wrongly, if the log can take its place
 * (docs/upgrading.md, "Changed texts"). Such a checkpoint matches its hashes. If nothing can take its place, it is loaded as
 * those versions did, since it has the only copy of all the other values.
 */

import type { StoredCheckpoint } from '@gaios/checkpoint';
import { withPin } from '@gaios/checkpoint/internal';
import { AUDIT_SM_ID, contentsOf, decodeBatch, GaiosError, type StateMachine } from '@gaios/sm-base';
import type { Hashes } from '../audits/comparison-values.ts';
import { hasKeptState } from '../audits/kept-state.ts';
import { decodeAudit } from '../audits/values.ts';
import { setAsideCheckpoint } from './startup.ts';
import type { CheckpointedGroup, CheckpointShared } from './types.ts';

/** How much log is read at a time. */
const PAGE_BYTES = 256 * 1024;
/** A voter reports its hashes right after a checkpoint's marker. A node that does not report must not read its whole log. */
const REPORT_WITHIN_BYTES = 16 * 1024 * 1024;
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
  const { store, telemetry } = shared;
  const { groupIdx, view } = group;
  try {
    const wrong: StoredCheckpoint[] = [];
    for (const checkpoint of usable) {
      if (!(await withPin(store, checkpoint, () => hasShortWrite(shared, group, checkpoint)))) break;
      wrong.push(checkpoint);
    }
    if (wrong[0] === undefined) return;
    const older = usable[wrong.length];
    const from = (older?.manifest.instanceId ?? 0) + 1;
    if (older !== undefined) await store.verify(older);
    if (view.minChosen > from || !(await canReplay(group, from))) {
      const detail = `a checkpoint is loaded although ${DAMAGE}, since the log cannot take its place. Check your long texts and values (docs/upgrading.md, "Changed texts")`;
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
  { store, self }: CheckpointShared,
  group: CheckpointedGroup,
  checkpoint: StoredCheckpoint,
): Promise<boolean> => {
  const machines = proneMachines(group, checkpoint);
  if (machines.length === 0 || !(await isOfEarlierVersion(group, self.nodeId, checkpoint))) return false;
  let isFound = false;
  for (const machine of machines) {
    const pieces: Uint8Array[] = [];
    await store.verify(checkpoint, [machine.smId], pieces);
    await group.executor.inSlices(async (slices) => {
      if ((await contentsOf(machine, group.groupIdx)?.hasShortWrite?.(pieces, slices)) === true)
        isFound = true;
    });
  }
  return isFound;
};

/** A manifest does not say which version has made it. This node's next report in the log does. */
const isOfEarlierVersion = async (
  group: CheckpointedGroup,
  self: number,
  { manifest }: StoredCheckpoint,
): Promise<boolean> => {
  let bytes = 0;
  for await (const value of logFrom(group, manifest.instanceId + 1)) {
    const own = reportsIn(value).find(({ nodeId }) => nodeId === self);
    if (own !== undefined) return own.hasWholeTexts !== true;
    if ((bytes += value.length) > REPORT_WITHIN_BYTES) break;
  }
  return false;
};

/** Whether the state follows from the log: no operator has chosen it, and no class has changed on the way. */
const canReplay = async (group: CheckpointedGroup, from: number): Promise<boolean> => {
  const sources = new Map<string, string>();
  for await (const value of logFrom(group, from)) {
    if (hasKeptState(value)) return false;
    for (const { nodeId, code } of reportsIn(value))
      for (const [smId, source] of Object.entries(code)) {
        const key = `${nodeId}/${smId}`;
        if ((sources.get(key) ?? source) !== source) return false;
        sources.set(key, source);
      }
  }
  return true;
};

const reportsIn = (value: Uint8Array): Hashes[] =>
  decodeBatch(value).proposals.flatMap(({ smId, payload }) => {
    const said = smId === AUDIT_SM_ID ? decodeAudit(payload) : undefined;
    return said?.kind === 'hashes' ? [said] : [];
  });

async function* logFrom({ view, logRepair }: CheckpointedGroup, from: number): AsyncGenerator<Uint8Array> {
  for (let [next, to] = [from, view.chosenUpTo]; next <= to;) {
    const page = await logRepair.read({ from: next, to, bytesMax: PAGE_BYTES });
    if (page[0]?.instanceId !== next)
      throw new GaiosError('STORAGE_DAMAGED', `the log lacks instance ${next}`);
    for (const { value } of page) yield value;
    next += page.length;
  }
}
