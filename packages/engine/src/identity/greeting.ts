/**
 * The greeting that a node sends in each handshake. It describes the sender's cluster, the sender's disk, and what the
 * sender has seen of the receiver's disk (docs/internals/protocol.md, "Who may connect"). It is JSON, so that fields
 * can be added.
 */

import { parseJson } from '@gaios/sm-base';
import { isCount } from '@gaios/sm-base/internal';
import type { Run, Sighting } from './disk-history.ts';

/** Which cluster a node belongs to, and how it knows. */
export interface Affiliation {
  /** The history id of group 0; 0: the node belongs to no cluster yet. */
  readonly clusterId: number;
  /** The ids that the cluster had before its last repairs. */
  readonly formerIds: readonly number[];
  /**
   * The most recent of `formerIds`, back to the last repair that was made on restored folders. A node that is still in
   * one of these clusters must stop (fencing.ts). Absent if there are none.
   */
  readonly repairedIds?: readonly number[] | undefined;
  /** Set if the cluster is a copy (copies.ts). A copy sends no `repairedIds`. */
  readonly copyId?: number | undefined;
  /** Whether the node has some of the log of group 0. If it has none, any `clusterId` was adopted from a peer. */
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
  /** What the sender has seen of the receiver's most recent disks. */
  readonly sightings: readonly Sighting[];
  /**
   * The receiver may give up its disk and rebuild: the sender refuses that disk as a restored copy, and every group has
   * a quorum without the receiver.
   */
  readonly mayRebuild: boolean;
}

/** The longest address that a greeting may have. Any host name with a port is shorter. */
const ADDRESS_LENGTH_MAX = 300;

export const encodeGreeting = (greeting: Greeting): string => JSON.stringify(greeting);

/** Parses and validates a greeting. Returns undefined if there is none, or if this release cannot read it. */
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
