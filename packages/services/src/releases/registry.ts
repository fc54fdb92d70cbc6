/**
 * The registry of releases, a state machine in group 0 (docs/internals/machines.md, "Releases"). It records the targets, and
 * keeps for each machine the last release that has it. It never runs that code, so every node has it, whatever its options.
 */

import { decodeState, encodeState } from '@gaios/codec';
import { RELEASES_SM_ID } from '@gaios/engine/internal';
import type { MigrationCost } from '@gaios/handles/internal';
import { GaiosError, NO_BYTES, StateMachine, type ExecuteContext } from '@gaios/sm-base';
import type { ReleaseTarget } from '../api/release-types.ts';

export { RELEASES_SM_ID };

/** A target with its code. */
export interface KeptRelease extends Pick<ReleaseTarget, 'number' | 'hash' | 'label'> {
  readonly bytes: Uint8Array;
  /** The release's machines, without those that a later target has. */
  readonly smIds: readonly number[];
  /** The machines that switch even if their trial asks for a confirmation. */
  readonly confirmed: readonly number[];
  /** The highest cost that the trials of each machine have measured. Gaios 0.4.0 stores it without reading it. */
  readonly costs?: readonly { readonly smId: number; readonly cost: MigrationCost }[];
}

/** Each is void unless `after` is the number of the present target, or 0 if there is none. */
export type RegistryEntry = { readonly after: number } & (
  | { readonly kind: 'target'; readonly release: KeptRelease; readonly isAdoption: boolean }
  | { readonly kind: 'adopted' }
  | { readonly kind: 'outrun' }
);

interface State {
  readonly format: number;
  /** Oldest first. */
  readonly history: readonly ReleaseTarget[];
  readonly kept: readonly KeptRelease[];
  readonly adoption: 'none' | 'underWay' | 'done';
  /** The target is stale: some group has already used its number, as after a repair of group 0. */
  readonly isOutrun: boolean;
}

const FORMAT = 1;
const HISTORY_MAX = 32;
const EMPTY: State = { format: FORMAT, history: [], kept: [], adoption: 'none', isOutrun: false };

/** Decodes an entry of the registry for people, and leaves out the code. @throws GaiosError NOT_DECODABLE */
export const describeRegistryEntry = (value: Uint8Array): object => {
  const entry = decodeState(value) as RegistryEntry;
  if (entry.kind !== 'target') return entry;
  return { ...entry, release: { ...entry.release, bytes: entry.release.bytes.length } };
};

export class ReleaseRegistry extends StateMachine<boolean> {
  readonly smId = RELEASES_SM_ID;
  /** While it is empty, checkpoints and comparisons are those of a Gaios without it. */
  readonly mayBeAbsent = true;
  /** Hears of each change, and of the releases in a checkpoint before its machines are loaded. It must not throw. */
  onChange: (kept: readonly KeptRelease[]) => void = () => {};
  #state = EMPTY;

  get target(): ReleaseTarget | undefined {
    return this.#state.history.at(-1);
  }

  /** The target's number; 0 if there is none. */
  get number(): number {
    return this.target?.number ?? 0;
  }

  get history(): readonly ReleaseTarget[] {
    return this.#state.history;
  }

  get kept(): readonly KeptRelease[] {
    return this.#state.kept;
  }

  get adoption(): State['adoption'] {
    return this.#state.adoption;
  }

  get isTargetStale(): boolean {
    return this.#state.isOutrun;
  }

  /** The release that a machine is to run. */
  keptFor(smId: number): KeptRelease | undefined {
    for (const each of this.#state.kept) if (each.smIds.includes(smId)) return each;
    return undefined;
  }

  /** Makes these machines count as new in the next target. Only `gaios dev` calls it, outside any node. */
  forget(smIds: readonly number[]): void {
    if (smIds.length > 0) this.#replace({ ...this.#state, kept: without(this.#state.kept, smIds) });
  }

  /** Returns whether the entry has counted. Only the services of nodes propose, so one that cannot be read stalls. */
  execute(value: Uint8Array, { nowMs }: ExecuteContext): boolean {
    const entry = decodeState(value) as RegistryEntry;
    if (entry.after !== this.number) return false;
    this.#replace(applied(this.#state, entry, nowMs));
    return true;
  }

  encodeState(): Uint8Array {
    return this.#state === EMPTY ? NO_BYTES : encodeState(this.#state);
  }

  previewState(bytes: Uint8Array): void {
    this.onChange(stateOf(bytes).kept);
  }

  loadState(bytes: Uint8Array): void {
    this.#replace(stateOf(bytes));
  }

  #replace(state: State): void {
    this.#state = state;
    this.onChange(state.kept);
  }
}

const applied = (state: State, entry: RegistryEntry, atMs: number): State => {
  if (entry.kind === 'adopted') return { ...state, adoption: 'done' };
  if (entry.kind === 'outrun') return { ...state, isOutrun: true };
  if (entry.kind !== 'target') throw tooNew();
  const { release, isAdoption } = entry;
  const { number, hash, label } = release;
  const target = {
    number,
    hash,
    ...(label !== undefined && { label }),
    atMs,
    ...(isAdoption && { isAdoption }),
  };
  const earlier = without(state.kept, release.smIds);
  return {
    format: FORMAT,
    history: [...state.history, target].slice(-HISTORY_MAX),
    kept: [...earlier, owned(release)],
    adoption: isAdoption ? 'underWay' : state.adoption,
    isOutrun: false,
  };
};

const without = (kept: readonly KeptRelease[], gone: readonly number[]): KeptRelease[] =>
  kept
    .map((each) => ({ ...each, smIds: each.smIds.filter((smId) => !gone.includes(smId)) }))
    .filter(({ smIds }) => smIds.length > 0);

/** @throws GaiosError NOT_DECODABLE, STORAGE_NEWER_FORMAT */
const stateOf = (bytes: Uint8Array): State => {
  if (bytes.length === 0) return EMPTY;
  const state = decodeState(bytes) as State;
  if (state.format !== FORMAT) throw tooNew();
  return { ...state, kept: state.kept.map(owned) };
};

/** A view would keep the whole batch or checkpoint in memory. */
const owned = (release: KeptRelease): KeptRelease => ({ ...release, bytes: new Uint8Array(release.bytes) });

const tooNew = (): GaiosError =>
  new GaiosError('STORAGE_NEWER_FORMAT', 'a later version of Gaios has written to the register of releases');
