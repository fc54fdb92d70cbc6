/**
 * The values that the comparison proposes to the log, where the audit machine executes them. They change no replicated
 * state, and earlier releases ignore them.
 */

import { isCount } from './encoding.ts';
import { isFork, type Fork } from './fork.ts';

/**
 * One hash in a report. `aspect` says what was hashed, and `scheme` how. Only hashes with the same scheme are compared.
 */
export type HashRow = readonly [smId: number, aspect: string, scheme: string, hash: string];

/** The value that begins a round of the comparison, at the end of the instance in which it is chosen. */
export interface Compare {
  readonly kind: 'compare';
  /**
   * Asks for the state hashes of the machines `smIds`, whose files differ between the replicas' checkpoints at the
   * instance `checkpoint`.
   */
  readonly differing?: { readonly checkpoint: number; readonly smIds: readonly number[] };
  /** Asks for the state hashes of these plain `StateMachine`s. */
  readonly states?: readonly number[];
  /** Asks only the node `nodeId` to hash these plain `StateMachine`s, so that it learns how long that takes. */
  // The field is named `trial` in stored logs. The startup check makes this request.
  readonly trial?: { readonly nodeId: number; readonly smIds: readonly number[] };
  /**
   * Makes the replicas hash even if they would pause after their last hashes, because a replica that has just started
   * waits for the result. Absent before 0.11.0.
   */
  readonly isUrgent?: boolean;
  /**
   * Records that a node has started with the comparison turned off. No replay of a plain `StateMachine` is checked
   * against earlier rounds. Absent before 0.13.0.
   */
  readonly isOff?: boolean;
}

/** A replica's report of its hashes in a round. A later report may add further hashes to the same round. */
export interface Hashes {
  readonly kind: 'hashes';
  readonly nodeId: number;
  readonly storageId: string;
  /** The boot number of the process that has made the report. Absent before 0.13.0. */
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
  /**
   * Says that the reporting node encodes all strings correctly. Absent before 0.8.0, when the codec could write a
   * string wrongly.
   */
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
