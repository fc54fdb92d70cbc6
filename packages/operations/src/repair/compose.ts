/**
 * Composes the last commit to a folder, which covers all of its groups. Everything up to the repair's change of
 * configuration is chosen, at a ballot above all that any folder has promised or accepted, and the folder promises at
 * least that ballot. So no instance of the old generation is still open in a folder of the new generation. A node that
 * starts on the folder waits, as after any start, for the longest support that it may have given a leader, and then
 * promises any higher ballot.
 */

import {
  encodeBatch,
  GaiosError,
  InvariantViolation,
  SYSTEM_SM_ID,
  type GroupMeta,
  type GroupWrite,
  type LogRecord,
} from '@gaios/sm-base';
import {
  applyChange,
  encodeChange,
  encodeConcluded,
  makeBallot,
  type ConcludedConfiguration,
  type ConfigurationChange,
} from '@gaios/core';
import { chainChecksum, copyIdFor, type Purpose } from '@gaios/engine/internal';
import type { Wanted } from './fill.ts';
import { NO_OP } from './tail.ts';
import type { FinishedGroup, RepairedGroup, Survivor } from './model.ts';
import { nextGid } from './plan.ts';

/** The state of a group that all its folders share after the repair. Rows up to `upTo` are copies of the source's. */
export interface Outcome extends Wanted {
  /** Rows after `upTo`. */
  readonly records: readonly LogRecord[];
  readonly chosenUpTo: number;
  readonly checksum: number;
  readonly concluded: ConcludedConfiguration;
}

export const outcomeOf = (
  plan: string,
  group: RepairedGroup | FinishedGroup,
  survivors: readonly Survivor[],
): Outcome => (group.kind === 'repair' ? repaired(plan, group, survivors) : finished(group));

/**
 * The mark of the repaired cluster, if it is a copy. Only a repair of group 0 makes another cluster.
 * @throws GaiosError INVALID_ARGUMENT if a copy is wanted, but the cluster would stay the same
 */
export const copyIdAfter = (
  outcomes: readonly Outcome[],
  purpose: Purpose | undefined,
): number | undefined => {
  const zero = outcomes.find(({ groupIdx }) => groupIdx === 0);
  if (zero !== undefined) return copyIdFor(purpose, zero.concluded.configuration.gid);
  if (purpose !== 'copy') return undefined;
  const detail =
    'this repair makes no copy, because group 0 has a quorum, and keeps its identity. Stop the copies, and repair their folders with --restored (docs/recovery.md, "Copies for staging")';
  throw new GaiosError('INVALID_ARGUMENT', detail);
};

const finished = (group: FinishedGroup): Outcome => ({ ...group, records: [], chosenUpTo: group.upTo });

const repaired = (plan: string, group: RepairedGroup, survivors: readonly Survivor[]): Outcome => {
  const { groupIdx, source, certainUpTo, tail, current, members, ballot } = group;
  const at = certainUpTo + tail.length + 1;
  const change: ConfigurationChange = {
    gid: current.gid,
    fromVersion: current.version,
    members,
    repair: { gid: nextGid(plan, group), certainUpTo, plan },
  };
  const configuration = applyChange(current, change, at);
  if (configuration === current) throw new InvariantViolation('a repair can be applied', { groupIdx });
  const { nodeId, storageId, boot } = survivors.find(({ identity }) => identity.nodeId === source)!.identity;
  const proposal = { nodeId, storageId, boot, seq: 0, floor: 0, smId: SYSTEM_SM_ID };
  const changed = encodeBatch({ timeMs: 0, proposals: [{ ...proposal, payload: encodeChange(change) }] });
  const values = [...tail.map(({ value }) => value), changed];
  return {
    groupIdx,
    nodeIds: members.map((member) => member.nodeId),
    source,
    upTo: certainUpTo,
    records: values.map((value, index) => ({
      instanceId: certainUpTo + 1 + index,
      ballot,
      chosen: true,
      value,
    })),
    chosenUpTo: at,
    checksum: values.reduce(chainChecksum, group.checksum),
    concluded: { configuration, ballot },
  };
};

/**
 * The part of one group in the last commit. `meta` is what the folder has of the group so far.
 *
 * `open` lists the instances after the repair's change for which the folder accepted something in the old generation.
 * These acceptances must not count any more: reported at their own ballots, they could outbid what the new generation
 * has chosen. The store cannot delete them, so they become no-ops at the lowest ballot.
 *
 * `beginsAt` moves the beginning of the log, because no folder has the instances in between.
 */
export const lastWriteOf = (
  outcome: Outcome,
  meta: GroupMeta | undefined,
  { open, beginsAt }: { readonly open: readonly number[]; readonly beginsAt: number | undefined },
): GroupWrite => {
  const { groupIdx, records, chosenUpTo, checksum, concluded } = outcome;
  const promised = meta?.promised ?? 0;
  const isRaised = concluded.ballot > promised;
  return {
    groupIdx,
    records: [...records, ...open.map(forgotten)],
    ...(beginsAt === undefined ? {} : { deleteBelow: beginsAt }),
    meta: {
      promised: isRaised ? concluded.ballot : promised,
      promisedTo: isRaised ? '' : (meta?.promisedTo ?? ''),
      chosenUpTo,
      checksum,
      minChosen: beginsAt ?? meta?.minChosen ?? 1,
      configuration: encodeConcluded(concluded),
    },
  };
};

const forgotten = (instanceId: number): LogRecord => ({
  instanceId,
  ballot: makeBallot(1, 1),
  chosen: false,
  value: NO_OP,
});
