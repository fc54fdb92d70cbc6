/**
 * Lets each node of a new cluster import the backup on its own disk. The nodes must agree on their disk ids and on the gids,
 * so these follow from a seed that all were given.
 */

import { createHash } from 'node:crypto';
import { GaiosError, type Random } from '@gaios/sm-base';
import type { TargetMember } from '@gaios/config-sm';
import type { OldGroup } from '../backups/old-group.ts';

const hashOf = (...parts: readonly unknown[]): Buffer =>
  createHash('sha256').update(JSON.stringify(parts)).digest();

export const seededDisk = (seed: string, nodeId: number): string =>
  hashOf('disk', seed, nodeId).toString('hex', 0, 16);

/** For a storage, which draws its id byte by byte. */
export const drawing = (storageId: string): Random => {
  const bytes = [...Buffer.from(storageId, 'hex')];
  return { next: () => (bytes.shift() ?? 0) / 256, nextInteger: () => 0 };
};

/**
 * The gids also depend on all that is imported. So nodes that were given different backups or members refuse each other.
 * @throws GaiosError INVALID_ARGUMENT if the cluster of the backup was itself restored with this seed
 */
export const seededGids = (
  seed: string,
  nodes: readonly TargetMember[],
  old: readonly OldGroup[],
): (() => number) => {
  const disks = nodes.map(({ nodeId }) => seededDisk(seed, nodeId));
  const used = old.flatMap(({ concluded: { configuration } }) => [
    ...configuration.members.map(({ storageId }) => storageId),
    ...(configuration.formerDisks ?? []),
  ]);
  if (used.some((storageId) => disks.includes(storageId)))
    throw new GaiosError('INVALID_ARGUMENT', 'this seed was used for an earlier restore; choose a new one');
  const members = nodes.map(({ nodeId, address, role }) => `${nodeId} ${address} ${role}`).toSorted();
  const states = old.map(({ manifest: { groupIdx, gid, instanceId, checksum } }) => [
    groupIdx,
    gid,
    instanceId,
    checksum,
  ]);
  const base = hashOf('gids', seed, members, states).toString('hex');
  let count = 0;
  return () => hashOf(base, count++).readUIntBE(0, 6) || 1;
};
