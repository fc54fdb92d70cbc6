/**
 * The encoding of a group's membership. It is part of checkpoints, which may come from the network, so the decoder
 * checks everything.
 */

import { GaiosError } from '@gaios/sm-base';
import type { Configuration, FormerEra, Member } from '@gaios/core';
import { isCount } from '@gaios/sm-base/internal';
import { fromBytes, isRecord, toBytes } from './json-bytes.ts';
import { isNodeId } from './validate.ts';

const FORMAT = 1;
const STORAGE_ID = /^([0-9a-f]{32})?$/;

export const encodeMembership = (configuration: Configuration): Uint8Array => {
  const { gid, life, initialGroups, version, members, outgoing, formerDisks, formerEras } = configuration;
  return toBytes({
    format: FORMAT,
    gid,
    life,
    initialGroups,
    version,
    members: members.map(plain),
    outgoing: outgoing?.map(plain),
    formerDisks,
    formerEras: formerEras?.map(plainGeneration),
  });
};

const plainGeneration = ({ gid, certainUpTo, upTo, plan }: FormerEra): FormerEra => ({
  gid,
  certainUpTo,
  upTo,
  plan,
});

const plain = ({ nodeId, address, role, storageId }: Member): Member => ({
  nodeId,
  address,
  role,
  storageId,
});

/** @throws GaiosError STORAGE_DAMAGED if the bytes are not a membership */
export const decodeMembership = (bytes: Uint8Array): Configuration => {
  const { format, gid, life, initialGroups, version, members, outgoing, formerDisks, formerEras } =
    fromBytes(bytes) ?? {};
  const isSound =
    format === FORMAT &&
    isCount(gid) &&
    (life === undefined || isCount(life)) &&
    (initialGroups === undefined || isCount(initialGroups)) &&
    isCount(version) &&
    isSide(members) &&
    (outgoing === undefined || (isSide(outgoing) && agree(members, outgoing))) &&
    (formerDisks === undefined || areDisks(formerDisks)) &&
    areUnbound(formerDisks ?? [], [...members, ...(outgoing ?? [])]) &&
    (formerEras === undefined || areGenerations(formerEras));
  if (!isSound)
    throw new GaiosError('STORAGE_DAMAGED', 'not a membership', { facts: { bytes: bytes.length } });
  return {
    gid,
    ...(life === undefined ? {} : { life }),
    ...(initialGroups === undefined ? {} : { initialGroups }),
    version,
    members,
    ...(outgoing === undefined ? {} : { outgoing }),
    ...(formerDisks === undefined ? {} : { formerDisks }),
    ...(formerEras === undefined ? {} : { formerEras }),
  };
};

const areGenerations = (generations: unknown): generations is readonly FormerEra[] =>
  Array.isArray(generations) &&
  generations.every(
    (generation) =>
      isRecord(generation) &&
      isCount(generation['gid']) &&
      isCount(generation['certainUpTo']) &&
      isCount(generation['upTo']) &&
      typeof generation['plan'] === 'string',
  );

const isSide = (side: unknown): side is readonly Member[] =>
  Array.isArray(side) &&
  side.every(isMember) &&
  side.some(({ role }) => role === 'voter') &&
  new Set(side.map(({ nodeId }) => nodeId)).size === side.length;

const isMember = (member: unknown): member is Member => {
  if (!isRecord(member)) return false;
  const { nodeId, address, role, storageId } = member;
  return (
    isNodeId(nodeId) &&
    typeof address === 'string' &&
    (role === 'voter' || role === 'learner') &&
    typeof storageId === 'string' &&
    STORAGE_ID.test(storageId)
  );
};

/**
 * Whether both sides of a joint configuration bind each node to the same disk. They must, since a node has only one
 * disk.
 */
const agree = (members: readonly Member[], outgoing: readonly Member[]): boolean =>
  outgoing.every((old) =>
    members.every(({ nodeId, storageId }) => nodeId !== old.nodeId || storageId === old.storageId),
  );

const areDisks = (disks: unknown): disks is readonly string[] =>
  Array.isArray(disks) &&
  disks.every((disk) => typeof disk === 'string' && disk !== '' && STORAGE_ID.test(disk)) &&
  new Set(disks).size === disks.length;

const areUnbound = (former: readonly string[], members: readonly Member[]): boolean =>
  members.every(({ storageId }) => !former.includes(storageId));
