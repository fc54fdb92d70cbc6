/** Selects checkpoints by the command's options. */

import { GaiosError } from '@gaios/sm-base';
import { ahead, isLevel } from '../backups/old-group.ts';
import type { FoundCheckpoint, FoundCheckpoints } from '../replay/find.ts';

export interface Selection {
  /** Undefined: all groups. */
  readonly groups?: readonly number[];
  /** Undefined: the newest of each group. */
  readonly id?: string;
}

/** All selected checkpoints. @throws GaiosError CHECKPOINT_NOT_FOUND if there is none, or none of a named group */
export const meant = (
  { checkpoints }: FoundCheckpoints,
  { id, groups }: Selection,
): readonly FoundCheckpoint[] => {
  const found = checkpoints
    .filter(({ groupIdx }) => groups === undefined || groups.includes(groupIdx))
    .filter((each) => id === undefined || each.id === id);
  const missing = (groups ?? []).filter((groupIdx) => found.every((each) => each.groupIdx !== groupIdx));
  if (found.length > 0 && missing.length === 0) return found;
  const what = id === undefined ? 'no complete checkpoint' : `no complete checkpoint ${id}`;
  const where = missing.length === 0 ? '' : ` of group ${missing.join(', ')}`;
  const facts = { ...(id !== undefined && { id }), ...(missing.length > 0 && { groups: missing }) };
  throw new GaiosError('CHECKPOINT_NOT_FOUND', `${what}${where}`, { facts });
};

/**
 * The newest checkpoint of each group from which a new cluster can be made.
 * @throws GaiosError CHECKPOINT_NOT_FOUND; REPLICA_DIFFERS if all checkpoints of a group may differ from the state of
 *   the other nodes; CHECKPOINT_AHEAD if all of them hold state machines at later instances
 */
export const newest = (found: FoundCheckpoints, selection: Selection): readonly FoundCheckpoint[] => {
  const every = meant(found, selection);
  const all = every.filter(({ differs }) => !differs);
  const suspect = every.find(({ groupIdx }) => all.every((each) => each.groupIdx !== groupIdx));
  if (suspect !== undefined) throw differing(suspect);
  const level = new Map(all.filter(({ manifest }) => isLevel(manifest)).map((each) => [each.groupIdx, each]));
  const without = all.find(({ groupIdx }) => !level.has(groupIdx));
  if (without !== undefined) throw ahead(without.id, without.manifest);
  return [...level.values()];
};

const differing = ({ groupIdx, id }: FoundCheckpoint): GaiosError => {
  const detail = `group ${groupIdx}: this node's state differs from the other nodes' state; export it from another node`;
  return new GaiosError('REPLICA_DIFFERS', detail, { facts: { groupIdx, id } });
};
