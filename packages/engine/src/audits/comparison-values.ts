/**
 * The values that the comparison writes to the log, for the audit machine. Earlier releases pass over
 * them, and they change no replicated state.
 */

import { isCount } from './encoding.ts';
import { isFork, type Fork } from './fork.ts';

/** A hash is compared only with hashes of the same scheme. */
export type HashRow = readonly [smId: number, aspect: string, scheme: string, hash: string];

/** Begins a round at the end of its instance. */
export interface Compare {
  readonly kind: 'compare';
  /** The files of these machines differ between the checkpoints of this instance. Their states are to be hashed. */
  readonly differing?: { readonly checkpoint: number; readonly smIds: readonly number[] };
  /** The states of these machines on bytes are to be hashed. */
  readonly states?: readonly number[];
  /** Only this node hashes these machines on bytes, to learn how long that takes. */
  // The log has this name for the request of a startup check.
  readonly trial?: { readonly nodeId: number; readonly smIds: readonly number[] };
  /** A replica that has started waits for these hashes, so no replica rests from its last ones. Absent before 0.11.0. */
  readonly isUrgent?: boolean;
  /** A node has started with the comparison turned off. No replay of a machine on bytes is held to earlier rounds. Absent before 0.13.0. */
  readonly isOff?: boolean;
}

/** What a replica has found in a round. A later value may add to it. */
export interface Hashes {
  readonly kind: 'hashes';
  readonly nodeId: number;
  readonly storageId: string;
  /** Which start of that node has made the report. Absent before 0.13.0. */
  readonly boot?: number | undefined;
  readonly instanceId: number;
  /** The checksum of the log up to the round. After a repair, the same instance may have another history. */
  readonly checksum: number;
  readonly rows: readonly HashRow[];
  /** A hash of the source of each class, by smId. It may differ, and only explains a difference of the rows. */
  readonly code: Readonly<Record<string, string>>;
  /** A hash of the source of each `stateHash`, by smId. Absent before 0.13.0. */
  readonly hashCode?: Readonly<Record<string, string>> | undefined;
  /** The version of SQLite, if a machine uses it. Like `code`, it only explains a difference. */
  readonly sqlite?: string | undefined;
  /** Absent before 0.8.0, when the codec could write a text wrongly. */
  readonly hasWholeTexts?: true | undefined;
}

/** All differences that one process knows of its own replica. */
export interface OwnForks {
  readonly kind: 'forks';
  readonly nodeId: number;
  readonly storageId: string;
  readonly boot: number;
  readonly forks: readonly Fork[];
}

export type ComparisonValue = Compare | Hashes | OwnForks;

export const isComparisonValue = (value: unknown): value is ComparisonValue => {
  const said = (value ?? {}) as ComparisonValue;
  if (said.kind === 'compare')
    return (
      isList(said.states ?? [], isCount) &&
      (said.trial === undefined || isList(said.trial?.smIds, isCount)) &&
      (said.differing === undefined ||
        (isCount(said.differing?.checkpoint) && isList(said.differing.smIds, isCount)))
    );
  if (!isCount(said.nodeId) || !isText(said.storageId)) return false;
  if (said.kind === 'forks') return isCount(said.boot) && isList(said.forks, isFork);
  return (
    said.kind === 'hashes' &&
    isCount(said.instanceId) &&
    isCount(said.checksum) &&
    isList(said.rows, isRow) &&
    typeof said.code === 'object' &&
    said.code !== null
  );
};

const isText = (value: unknown): boolean => typeof value === 'string';
const isList = (value: unknown, isItem: (item: unknown) => boolean): boolean =>
  Array.isArray(value) && value.every(isItem);
const isRow = (row: unknown): boolean =>
  Array.isArray(row) && row.length === 4 && isCount(row[0]) && row.slice(1).every(isText);
