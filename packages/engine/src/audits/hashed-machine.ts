/** The hashes that each round of the comparison takes of a machine, on a replica or in a replay without a node. */

import { createHash } from 'node:crypto';
import { contentsOf, type Contents, type Hashing, type StateMachine } from '@gaios/sm-base';
import { versionOf } from '@gaios/sm-base/internal';
import { isOnThread, traitsOf } from '../api/machine-results.ts';
import type { HashRow } from './comparison-values.ts';
import { CONTEXT, FORM, NUMBERS, PROPOSED_BY, RESULTS } from './bytes/aspects.ts';
import { ResultHash } from './bytes/result-hash.ts';
import { RELEASE, STATE, WHOLE_TEXTS } from './round.ts';
import type { TypedMachine, TypedMachines } from './types.ts';

/** Raise this when equal outcomes or states get other hashes than in the last release. */
const SCHEME = 1;
/** Stands for the code of a machine under a release. That comes from the log, so it is the same on all replicas. */
export const RELEASED = 'released';

export interface HashingParts {
  readonly groupIdx: number;
  readonly typedMachines: TypedMachines;
  readonly onFailure: (error: unknown) => void;
}

/** A machine that cannot be read is left out, so nothing throws. */
export class HashedMachine {
  readonly smId: number;
  /** The machine's replica. It is undefined for a machine on bytes. */
  readonly replica: TypedMachine | undefined;
  /** Only a machine on bytes has this. The caller adds each of its results. */
  readonly results: ResultHash | undefined;
  /** Whether the machine's state was too large for a round. It is tried again at the next checkpoint. */
  isLarge = false;
  protected readonly machine: StateMachine;
  protected readonly groupIdx: number;
  protected readonly hashing: HashingParts;
  /** The hash of its state in the last round that took one. */
  protected lastState: string | undefined;
  #code: string | undefined;

  constructor(machine: StateMachine, hashing: HashingParts) {
    this.smId = machine.smId;
    this.replica = hashing.typedMachines.replicaOf(machine);
    this.results = this.replica === undefined ? new ResultHash() : undefined;
    this.machine = machine;
    this.groupIdx = hashing.groupIdx;
    this.hashing = hashing;
  }

  get name(): string {
    return this.replica?.name ?? '';
  }

  /** A hash of the source of its class, or `RELEASED`. */
  get code(): string {
    if ((this.release ?? 0) > 0) return RELEASED;
    const { machine, hashing } = this;
    return (this.#code ??= short(
      this.replica === undefined ? traitsOf(machine).source : hashing.typedMachines.sourcesOf(machine).join(),
    ));
  }

  get scheme(): string {
    // Newer code of a machine on bytes may keep more in its state, or hash it differently. Version 1 counts as none.
    const version = this.safely(() => this.replica?.version(this.groupIdx) ?? versionOf(this.machine) - 1);
    const texts = this.replica?.isProneToShortWrites === true ? WHOLE_TEXTS : '';
    return `${texts}${SCHEME}/${version}.${this.#schema}`;
  }

  /** Gaios 0.11.0 has hashed the database of a machine on bytes in other ways, and its scheme has no `rows`. */
  get #schema(): string | number {
    const schemaVersion = this.contents?.schemaVersion;
    if (this.replica !== undefined) return schemaVersion ?? 0;
    const { hasRows, migrations } = traitsOf(this.machine);
    return hasRows ? `rows.${schemaVersion ?? migrations}` : 0;
  }

  /**
   * The hashes of the machine's outcomes since the last call. The log is the same everywhere, so equally many entries
   * up to here are the same entries.
   */
  takeOutcomes(): HashRow[] {
    if (this.replica === undefined) return this.#takeResults();
    const { entries, hashes } = this.replica.outcomes.take();
    const scheme = `${this.scheme}/${entries}`;
    return Object.entries(hashes).map(([aspect, hash]) => [this.smId, aspect, scheme, hash]);
  }

  /** Other code may return other results. So may a thread, which turns an instance of a class into a plain object. */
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

  /** Whether there is a hash of its state that can tell a fork from files that only differ in their bytes. */
  get hashesState(): boolean {
    return this.machine.stateHash !== undefined || this.contents !== undefined;
  }

  /** A switch that is void on only some replicas gives them different schemes, so that no other row would tell. */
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
    return this.safely(() => this.hashing.typedMachines.releaseOf(this.machine, this.groupIdx));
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

/** A row of results, or of their form or numbers, in a scheme that leaves out the code which has returned them. */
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
