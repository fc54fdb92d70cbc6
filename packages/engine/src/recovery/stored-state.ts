/** Reads what a node has on disk: for each group, its metadata and the log above `chosenUpTo`. */

import { isSameAddress, type LogRecord, type LogStorage, type StoredGroup } from '@gaios/sm-base';
import type { Member, StoredReplica } from '@gaios/core';
import { decodeConcluded } from '@gaios/core';
import { INSTANCE_MAX } from '../api/limits.ts';

/**
 * How many bytes of the log's tail are read at a time. The whole tail is bounded by how far a replica accepts values
 * ahead of what is chosen.
 */
const PAGE_BYTES = 8 * 1024 * 1024;

/** All groups that are on disk, by index. */
export const readStored = async (storage: LogStorage): Promise<Map<number, StoredReplica>> => {
  const stored = new Map<number, StoredReplica>();
  for (const row of await storage.groups()) {
    stored.set(row.groupIdx, { stored: row, tail: await readTail(storage, row) });
  }
  return stored;
};

/** What a group has accepted or learned above `chosenUpTo`. */
export const readTail = async (
  storage: LogStorage,
  { groupIdx, meta }: StoredGroup,
): Promise<LogRecord[]> => {
  const tail: LogRecord[] = [];
  let from = meta.chosenUpTo + 1;
  for (;;) {
    const page = await storage.read({ groupIdx, from, to: INSTANCE_MAX, bytesMax: PAGE_BYTES });
    const last = page.at(-1);
    if (last === undefined) return tail;
    tail.push(...page);
    from = last.instanceId + 1;
  }
};

/**
 * Describes how the members in the options differ from those in the log; undefined if they do not. The options count at
 * the first start only. Later the log decides, and a difference is reported but has no effect.
 */
export const memberMismatch = (stored: StoredReplica, initial: readonly Member[]): string | undefined => {
  const bytes = stored.stored?.meta.configuration;
  const concluded = bytes === undefined || bytes.length === 0 ? undefined : decodeConcluded(bytes);
  if (concluded === undefined) return undefined;
  const { members } = concluded.configuration;
  const asInLog = (member: Member): Member => ({
    ...member,
    address: members.find(({ address }) => isSameAddress(address, member.address))?.address ?? member.address,
  });
  const inLog = describe(members);
  const inOptions = describe(initial.map(asInLog));
  return inLog === inOptions ? undefined : `the log says ${inLog}, the options say ${inOptions}`;
};

const describe = (members: readonly Member[]): string =>
  members
    .toSorted((a, b) => a.nodeId - b.nodeId)
    .map(({ nodeId, address, role }) => `${nodeId}=${address}${role === 'learner' ? ' (learner)' : ''}`)
    .join(',');
