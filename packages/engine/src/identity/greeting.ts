/**
 * What a node tells a peer in each handshake about its cluster and about the two disks (docs/internals/protocol.md, "Who
 * may connect"). It is JSON, so that fields can be added.
 */

import { parseJson } from '@gaios/sm-base';
import { isCount } from '@gaios/sm-base/internal';
import type { Run, Sighting } from './disk-history.ts';

/** Which cluster a node belongs to, and how it knows. */
export interface Affiliation {
  /** The gid of group 0; 0: the node belongs to no cluster yet. */
  readonly clusterId: number;
  /** The ids that the cluster had before its last repairs. */
  readonly formerIds: readonly number[];
  /** The last of `formerIds`, back to the latest repair of copies. Those clusters must stop. Absent: none. */
  readonly repairedIds?: readonly number[] | undefined;
  /** Set if the cluster is a copy (copies.ts). It then names no `repairedIds`. */
  readonly copyId?: number | undefined;
  /** Whether the node has some of the log of group 0. Otherwise it has the id from a peer. */
  readonly hasLog: boolean;
  /** The version of the node's configuration of group 0, if that binds its disk. Otherwise 0. */
  readonly boundAt: number;
}

export interface Greeting extends Affiliation {
  /** The sender's address, according to its options. */
  readonly address: string;
  readonly runs: readonly Run[];
  /** The sender knows that its disk was rolled back. */
  readonly isRolledBack: boolean;
  /** The last disks of the receiver that the sender has met. */
  readonly sightings: readonly Sighting[];
  /** The sender refuses the receiver as a restored copy, and every group has a quorum without the receiver. */
  readonly mayRebuild: boolean;
}

/** More than a host name and a port take. */
const ADDRESS_LENGTH_MAX = 300;

export const encodeGreeting = (greeting: Greeting): string => JSON.stringify(greeting);

/** Undefined if there is no greeting, or none that this release can read. */
export const decodeGreeting = (text: string | undefined): Greeting | undefined => {
  if (text === undefined) return undefined;
  try {
    const fields = fieldsOf(parseJson(text));
    return isGreeting(fields) ? (fields as unknown as Greeting) : undefined;
  } catch {
    return undefined;
  }
};

type Fields = Readonly<Record<string, unknown>>;

const fieldsOf = (value: unknown): Fields => (value ?? {}) as Fields;

const isListOf = (value: unknown, isItem: (item: unknown) => boolean): boolean =>
  Array.isArray(value) && value.every((item) => isItem(item));

const isRun = (value: unknown): boolean => {
  const { boot, startedMs, commits } = fieldsOf(value);
  return isCount(boot) && isCount(commits) && Number.isSafeInteger(startedMs);
};

const isSighting = (value: unknown): boolean => {
  const { storageId, startedMs = 0, ...counters } = fieldsOf(value);
  return typeof storageId === 'string' && isRun({ startedMs, ...counters });
};

const isGreeting = (fields: Fields): boolean => {
  const { clusterId, formerIds, hasLog, boundAt, address, runs, isRolledBack, sightings, mayRebuild } =
    fields;
  return (
    [clusterId, boundAt, fields['copyId'] ?? 0].every(isCount) &&
    [hasLog, isRolledBack, mayRebuild].every((flag) => typeof flag === 'boolean') &&
    typeof address === 'string' &&
    address.length <= ADDRESS_LENGTH_MAX &&
    isListOf(formerIds, isCount) &&
    isListOf(fields['repairedIds'] ?? [], isCount) &&
    isListOf(runs, isRun) &&
    isListOf(sightings, isSighting)
  );
};
