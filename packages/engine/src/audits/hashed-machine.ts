/** The hashes that each round of the comparison takes of a machine, on a replica or in a replay without a node. */

import { createHash } from 'node:crypto';
import { contentsOf, type Contents, type Hashing, type StateMachine } from '@gaios/sm-base';
import { typedReplicaOf, typedSourcesOf, versionOf } from '@gaios/sm-base/internal';
import { isOnThread, traitsOf } from '../api/machine-results.ts';
import type { HashRow } from './comparison-values.ts';
import { CONTEXT, FORM, NUMBERS, PROPOSED_BY, RESULTS } from './bytes/aspects.ts';
import { ResultHash } from './bytes/result-hash.ts';
import { RELEASE, STATE, WHOLE_TEXTS } from './round.ts';
import type { TypedMachine } from './types.ts';

/** The version of the hashing. Raise it when equal outcomes or states get other hashes than in the last release. */
const SCHEME = 1;
/**
 * Takes the place of the source hash for a machine under a release. Its code comes from the log, so it is the same on
 * all replicas.
 */
export const RELEASED = 'released';

export interface HashingParts {
  readonly groupIdx: number;
  readonly onFailure: (error: unknown) => void;
}

/** Hashes one machine. Hashing never throws: a machine that cannot be read is left out of the round. */
export class HashedMachine {
  readonly smId: number;
  /** The replica of a typed machine. It is undefined for a plain `StateMachine`. */
  readonly replica: TypedMachine | undefined;
  /** The running hash of the results, which only a plain `StateMachine` has. The caller adds each result to it. */
  readonly results: ResultHash | undefined;
  /** Whether the machine's state was too large for a round. It is tried again at the next checkpoint. */
  isLarge = false;
  protected readonly machine: StateMachine;
  protected readonly groupIdx: number;
  protected readonly hashing: HashingParts;
  /** The hash of the machine's state in the last round that hashed it. */
  protected lastState: string | undefined;
  #code: string | undefined;

  constructor(machine: StateMachine, hashing: HashingParts) {
    this.smId = machine.smId;
    this.replica = typedReplicaOf(machine) as TypedMachine | undefined;
    this.results = this.replica === undefined ? new ResultHash() : undefined;
    this.machine = machine;
    this.groupIdx = hashing.groupIdx;
    this.hashing = hashing;
  }

  get name(): string {
    return this.replica?.name ?? '';
  }

  /** A hash of the source of the machine's class, or `RELEASED`. */
  get code(): string {
    if ((this.release ?? 0) > 0) return RELEASED;
    const { machine, replica } = this;
    return (this.#code ??= short(
      replica === undefined ? traitsOf(machine).source : typedSourcesOf(machine).join(),
    ));
  }

  get scheme(): string {
    // Put the machine's version into the scheme, since newer code may keep more in its state, or hash it differently.
    // For a plain `StateMachine`, version 1 is written as 0, which means no version.
    const version = this.safely(() => this.replica?.version(this.groupIdx) ?? versionOf(this.machine) - 1);
    const texts = this.replica?.isProneToShortWrites === true ? WHOLE_TEXTS : '';
    return `${texts}${SCHEME}/${version}.${this.#schema}`;
  }

  /**
   * The part of the scheme that names the version of the database schema. For a plain `StateMachine`, it begins with
   * `rows`. That keeps its hashes apart from those of Gaios 0.11.0, which hashed such a database in other ways.
   */
  get #schema(): string | number {
    const schemaVersion = this.contents?.schemaVersion;
    if (this.replica !== undefined) return schemaVersion ?? 0;
    const { hasRows, migrations } = traitsOf(this.machine);
    return hasRows ? `rows.${schemaVersion ?? migrations}` : 0;
  }

  /**
   * Returns the hashes of the machine's outcomes since the last call. The scheme includes the number of entries. All
   * replicas have the same log, so equally many entries up to this point are the same entries.
   */
  takeOutcomes(): HashRow[] {
    if (this.replica === undefined) return this.#takeResults();
    const { entries, hashes } = this.replica.outcomes.take();
    const scheme = `${this.scheme}/${entries}`;
    return Object.entries(hashes).map(([aspect, hash]) => [this.smId, aspect, scheme, hash]);
  }

  /**
   * Returns the hashes of the results since the last call. Their scheme names the code, since other code may return
   * other results. It also says whether the machine runs on a thread, which turns class instances into plain objects.
   */
  #takeResults(): HashRow[] {
    const { count, hash, form, numbers, byProposer, hadContext } = this.results!.take();
    if (count === 0) return [];
    const scheme = `${this.scheme}/${this.code}${isOnThread(this.machine) ? '.thread' : ''}/${count}`;
    const rows: HashRow[] = [
      [this.smId, RESULTS, scheme, hash],
      [this.smId, FORM, scheme, form],
      [this.smId, NUMBERS, scheme, numbers],
    ];
    if (hadContext) rows.push([this.smId, CONTEXT, '', '']);
    if (this.hashesState) return rows;
    for (const [nodeId, own] of byProposer)
      rows.push([this.smId, `${PROPOSED_BY}${nodeId}`, `${scheme}/${own.count}`, `${own.hash}`]);
    return rows;
  }

  /**
   * Whether the machine's state can be hashed. Such a hash can tell a fork from files that merely have different bytes.
   */
  get hashesState(): boolean {
    return this.machine.stateHash !== undefined || this.contents !== undefined;
  }

  /**
   * Returns a row with the number of the release in force. If a switch of release has no effect on some replicas, they
   * get different schemes, so no other row would show the difference.
   */
  releaseRows(): HashRow[] {
    const release = this.release;
    return release === undefined ? [] : [[this.smId, RELEASE, `${SCHEME}`, `${release}`]];
  }

  /** The hash of the machine's state, as one row. Returns no row if hashing takes more than `workMax`. */
  smallState(workMax: number): HashRow[] {
    this.lastState = this.smallHash(workMax);
    return this.lastState === undefined ? [] : [[this.smId, STATE, this.scheme, this.lastState]];
  }

  protected smallHash(workMax: number): string | undefined {
    const hashing = this.isLarge ? undefined : this.contents?.present();
    if (hashing === undefined) return undefined;
    const hash = this.safely(() => advance(hashing, workMax));
    if (hash !== undefined) return hash;
    hashing.return('');
    this.isLarge = true;
    return undefined;
  }

  protected get release(): number | undefined {
    return this.safely(() => this.replica?.releaseInForce?.(this.groupIdx));
  }

  protected get contents(): Contents | undefined {
    return this.safely(() => contentsOf(this.machine, this.groupIdx));
  }

  protected safely<T>(read: () => T): T | undefined {
    try {
      return read();
    } catch (error) {
      this.hashing.onFailure(error);
      return undefined;
    }
  }
}

/**
 * Returns a row of results, or of their form or numbers, with the code removed from its scheme. The row can then be
 * compared with the results of other code.
 */
export const ofAnyCode = ([smId, aspect, scheme, hash]: HashRow): HashRow => {
  const [revision, version, , count] = scheme.split('/');
  return [smId, aspect, `${revision}/${version}/${count}`, hash];
};

/** Runs a hashing, and returns its hash. Returns undefined if it has not ended within `workMax`. */
export const advance = (hashing: Hashing, workMax: number): string | undefined => {
  for (let work = 0; work <= workMax;) {
    const step = hashing.next();
    if (step.done === true) return step.value;
    work += step.value;
  }
  return undefined;
};

export const short = (data: string | Uint8Array): string =>
  createHash('sha256').update(data).digest('base64url').slice(0, 12);
