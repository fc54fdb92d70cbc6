/** Lets the handles with a key follow their slots. A place is safe to name only if its group has said that it owns the slot. */

import { decodeValue, encodeValue } from '@gaios/codec';
import { GaiosError, type ErrorCode, type SlotPlace } from '@gaios/sm-base';
import type { MachineService, Reply } from '../protocol/service.ts';
import { backoffMs, type Call, type CallerClock } from '../call.ts';
import { isTransient } from '../errors.ts';

/** The time for one question to one group. */
const FIND_MS = 2_000;
/** A group that has not answered for this long may be dead, so its callers ask whether it still has their slots. */
export const SILENT_MS = 250;
/** The least time between two such questions about one slot. */
const SUSPECT_EVERY_MS = 1_000;
/** The errors with which a group ends a call before it looks at the call's place. A handle does not repeat them. */
const OF_A_GROUP: ReadonlySet<ErrorCode> = new Set([
  'GROUP_STALLED',
  'GROUP_STOPPED',
  'MASTER_CHANGED',
  'NO_SPACE',
  'NOT_DEPLOYED',
  'UNKNOWN_GROUP',
  'UNKNOWN_STATE_MACHINE',
] as const);
const FOUND: Reply = { status: 'result', value: encodeValue(undefined) };

export interface SlotLocation extends SlotPlace {
  readonly groupIdx: number;
  /** It is being copied. It answers reads, and takes no values. */
  readonly isFrozen: boolean;
}

interface Pointer {
  readonly state: string;
  readonly epoch: number;
  readonly peer: number;
}

/** Whether the call might have succeeded in another group. */
export const isOfGroup = (error: unknown): boolean =>
  error instanceof GaiosError && OF_A_GROUP.has(error.code);

const isSame = (a: SlotLocation, b: SlotLocation): boolean =>
  a.groupIdx === b.groupIdx && a.epoch === b.epoch;

/**
 * Asks until a group says that it owns the slot. A node points straight to the owner, except that a node of 0.12.0 points to
 * the slot's next group. Undefined: the source has released the slot, and the destination has yet to hear of it.
 */
const findSlot = async (
  rowIn: (groupIdx: number) => Promise<Pointer>,
  slot: number,
  first: number,
): Promise<SlotLocation | undefined> => {
  for (let groupIdx = first, asked = new Set<number>(); !asked.has(groupIdx);) {
    const { state, epoch, peer } = await rowIn(groupIdx);
    if (state === 'owned' || state === 'leaving')
      return { groupIdx, slot, epoch, isFrozen: state === 'leaving' };
    asked.add(groupIdx);
    groupIdx = peer;
  }
  return undefined;
};

export class SlotRoutes {
  readonly #service: MachineService;
  readonly #clock: CallerClock;
  /** The slots that are known to have moved. All lanes share them. */
  readonly #places = new Map<string, SlotLocation>();
  /** One search at a time for each slot, so that a route never goes back. */
  readonly #searches = new Map<string, Promise<SlotLocation | undefined>>();
  /** When `suspect` has last searched for each slot. */
  readonly #suspectedMs = new Map<string, number>();
  readonly #groupsOf: (smId: number) => number;

  /** `groupsOf` gives the `static groups` of a machine, or 0. */
  constructor(service: MachineService, clock: CallerClock, groupsOf: (smId: number) => number) {
    this.#groupsOf = groupsOf;
    this.#service = service;
    this.#clock = clock;
  }

  /** Undefined: as far as this caller knows, the slot is in its first group, in epoch 0. */
  of(smId: number, slot: number): SlotLocation | undefined {
    return this.#places.size === 0 ? undefined : this.#places.get(`${smId}/${slot}`);
  }

  /** Whether the slot is known to be at another place. After a restore, that place may have a lower epoch. */
  hasLeft(smId: number, at: SlotLocation): boolean {
    return !isSame(this.of(smId, at.slot) ?? at, at);
  }

  /** Searches in the background for a slot whose group is silent or keeps failing. */
  suspect(smId: number, at: SlotLocation): void {
    const [id, nowMs] = [`${smId}/${at.slot}`, this.#clock.monotonicMs()];
    if (nowMs < (this.#suspectedMs.get(id) ?? -Infinity) + SUSPECT_EVERY_MS) return;
    this.#suspectedMs.set(id, nowMs);
    void this.#searchAnew(smId, at);
  }

  /**
   * Searches for a slot whose group has failed a call with `error`, and resolves with `hasLeft`. `waiting` is as for `follow`.
   * A group that has had a slot is unknown only after a restore. The search then goes on until it finds an owner, since the
   * restored groups may have no leaders yet. Only that search rejects, as `follow` does.
   */
  async recheck(smId: number, at: SlotLocation, error: unknown, waiting: Call): Promise<boolean> {
    const isLost = at.epoch > 0 && error instanceof GaiosError && error.code === 'UNKNOWN_GROUP';
    const search = async (): Promise<void> => {
      for (let failures = 0; !waiting.isOver && !this.hasLeft(smId, at); failures++) {
        if ((await this.#searchAnew(smId, at)) !== undefined || !isLost) return;
        await this.#rest(failures);
      }
    };
    waiting.wait();
    void search().then(() => waiting.answer(FOUND));
    return waiting.promise.then(
      () => this.hasLeft(smId, at),
      (failure: unknown) => isLost && Promise.reject(failure),
    );
  }

  /**
   * Waits until a call that was refused at this place is worth another attempt. `waiting` has that call's name, time and
   * signal, and is over afterwards. Rejects with a CallError.
   */
  follow(smId: number, refused: SlotLocation, waiting: Call): Promise<unknown> {
    waiting.failure = new GaiosError('SLOT_MOVED', `slot ${refused.slot} is moving`);
    waiting.wait();
    this.#watch(smId, refused, waiting).then(
      () => waiting.answer(FOUND),
      (error: unknown) => waiting.fail(error),
    );
    return waiting.promise;
  }

  async #watch(smId: number, refused: SlotLocation, waiting: Call): Promise<void> {
    for (let failures = 0; !waiting.isOver; failures++) {
      if (this.hasLeft(smId, refused)) return;
      const found = await this.#search(smId, refused.slot, refused.groupIdx).catch((error: unknown) => {
        if (!isTransient(error)) throw error;
        waiting.failure = error;
      });
      if (found && !isSame(found, refused)) return;
      await this.#rest(failures);
      // The replica that has refused a read may only lag.
      if (found && waiting.name === 'read') return;
    }
  }

  #rest(failures: number): Promise<void> {
    return new Promise((resolve) => void this.#clock.setTimer(backoffMs(failures + 2), resolve));
  }

  /** Begins at the slot's first group, which exists in every history of the cluster. Never rejects. */
  async #searchAnew(smId: number, { slot }: SlotLocation): Promise<SlotLocation | undefined> {
    const groups = this.#groupsOf(smId);
    return groups > 0 ? this.#search(smId, slot, slot % groups).catch(() => undefined) : undefined;
  }

  #search(smId: number, slot: number, first: number): Promise<SlotLocation | undefined> {
    const id = `${smId}/${slot}`;
    const rowIn = async (groupIdx: number): Promise<Pointer> => {
      const reply = await this.#service.request(
        { kind: 'locate', groupIdx, smId, slot },
        { timeoutMs: FIND_MS },
      );
      return decodeValue(reply.value) as Pointer;
    };
    const search =
      this.#searches.get(id) ??
      findSlot(rowIn, slot, first)
        .then((found) => (found && this.#places.set(id, found), found))
        .finally(() => this.#searches.delete(id));
    this.#searches.set(id, search);
    return search;
  }
}
