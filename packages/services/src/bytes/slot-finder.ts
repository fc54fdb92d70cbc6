/**
 * Finds the group that owns a slot, without needing any other group (docs/internals/slots.md, "Calls"). A node does this for
 * its own handles and for its clients, since only a node knows all groups.
 */

import { commandReply, type AttemptOptions, type Reply, type SlotLocation } from '@gaios/handles/internal';
import { SLOTS_PER_GROUP } from '@gaios/sm-base/internal';
import { limited, timeLeft, type SlotRow, type TimeLeft } from '@gaios/engine/internal';
import type { MachinesContext } from '../machines/context.ts';
import type { NodeRequest } from '../machines/requests.ts';
import type { SlotGroups } from './slot-groups.ts';

/** How long the likely owner has for its answer before all groups are asked, ms. */
const ASK_ALL_AFTER_MS = 100;
/** How long a search waits for a group, ms. It is below the time that a caller gives to one `locate`. */
const SEARCH_MS = 1_500;

/** What a row says about the owner of its slot. */
interface Claim {
  readonly groupIdx: number;
  readonly epoch: number;
  /** The row is that of the owner itself. */
  readonly isOwn: boolean;
}

const owns = ({ state }: SlotRow): boolean => state === 'owned' || state === 'leaving';

export const claimOf = (groupIdx: number, row: SlotRow): Claim => ({
  groupIdx: owns(row) ? groupIdx : row.peer,
  epoch: row.epoch,
  isOwn: owns(row),
});

const newerOf = (a: Claim, b: Claim): Claim =>
  b.epoch > a.epoch || (b.epoch === a.epoch && b.isOwn) ? b : a;

export class SlotFinder {
  readonly #context: MachinesContext;
  readonly #groups: Pick<SlotGroups, 'row'>;
  readonly #staticGroups: ReadonlyMap<number, number>;
  /** By `smId/slot`. All callers of this node share a search. */
  readonly #searches = new Map<string, Promise<number>>();

  constructor(
    context: MachinesContext,
    groups: Pick<SlotGroups, 'row'>,
    staticGroups: ReadonlyMap<number, number>,
  ) {
    this.#context = context;
    this.#groups = groups;
    this.#staticGroups = staticGroups;
  }

  /** Makes one attempt. Undefined: the slot is between two owners. Rejects as a read in the owner's group does. */
  async find(smId: number, slot: number, left: TimeLeft): Promise<SlotLocation | undefined> {
    const groupIdx = await this.#likelyOwner(smId, slot, left());
    const { row } = await this.#groups.row({ groupIdx, smId, slot }, left());
    return owns(row) ? { groupIdx, slot, epoch: row.epoch, isFrozen: row.state === 'leaving' } : undefined;
  }

  /** Answers a `locate` of this node's callers, even if the group that it names is dead. Returns undefined for other requests. */
  intercept(request: NodeRequest, options: AttemptOptions): Promise<Reply> | undefined {
    if (request.kind !== 'locate' || request.reachesBytes !== true) return undefined;
    const { smId, slot } = request;
    const isSlot = Number.isInteger(slot) && slot >= 0 && slot < this.#groupsOf(smId) * SLOTS_PER_GROUP;
    return isSlot && this.#context.groups.at(0)?.machines.get(smId)?.exportSlot !== undefined
      ? this.#locate(request, timeLeft(this.#context.clock, options))
      : undefined;
  }

  /** Points the caller straight to the owner. The answer has no cursor, which is a user's key. */
  async #locate({ groupIdx, smId, slot }: NodeRequest<'locate'>, left: TimeLeft): Promise<Reply> {
    const owner = await this.#likelyOwner(smId, slot, left());
    if (owner !== groupIdx) return commandReply({ state: 'gone', epoch: 0, peer: owner });
    const { state, epoch, peer } = (await this.#groups.row({ groupIdx, smId, slot }, left())).row;
    return commandReply({ state, epoch, peer });
  }

  #groupsOf(smId: number): number {
    return this.#staticGroups.get(smId) ?? 0;
  }

  /** What this node's own replicas know, which may be out of date. */
  #localClaim(smId: number, slot: number): Claim {
    let newest: Claim = { groupIdx: slot % this.#groupsOf(smId), epoch: 0, isOwn: false };
    for (const { groupIdx, executor } of this.#context.groups.all) {
      const row = executor.slots.get(smId)?.get(slot);
      if (row !== undefined) newest = newerOf(newest, claimOf(groupIdx, row));
    }
    return newest;
  }

  /** The search may have begun before this call, so the caller must confirm its result. */
  #likelyOwner(smId: number, slot: number, options: AttemptOptions): Promise<number> {
    const id = `${smId}/${slot}`;
    const search =
      this.#searches.get(id) ?? this.#search(smId, slot).finally(() => this.#searches.delete(id));
    this.#searches.set(id, search);
    return limited(this.#context.clock, search, { ...options, facts: { smId, slot } });
  }

  /**
   * Asks the group that this node's replicas name, and each group that an answer names. If that fails or takes long, it asks all
   * groups that have taken part in a move. Resolves with the owner in the highest epoch that any answer has named. Never rejects.
   */
  #search(smId: number, slot: number): Promise<number> {
    const { clock, directory } = this.#context;
    const firstGroup = slot % this.#groupsOf(smId);
    const hint = this.#localClaim(smId, slot).groupIdx;
    const rows = new Map<number, SlotRow | undefined>();
    let newest: Claim | undefined;
    let [unanswered, isOver] = [0, false];
    return new Promise((resolve) => {
      const ask = (groupIdx: number): void => {
        if (rows.has(groupIdx)) return;
        rows.set(groupIdx, undefined);
        unanswered++;
        this.#groups.row({ groupIdx, smId, slot }, { timeoutMs: SEARCH_MS }).then(
          ({ row }) => answered(groupIdx, row),
          () => answered(groupIdx, undefined),
        );
      };
      const askAll = (): void => {
        ask(firstGroup);
        for (const { groupIdx } of directory.show()) if (directory.entryOf(groupIdx)?.hasSlots) ask(groupIdx);
      };
      const answered = (groupIdx: number, row: SlotRow | undefined): void => {
        if (isOver) return;
        unanswered--;
        rows.set(groupIdx, row);
        // A group that has never had the slot knows nothing about it.
        if (row !== undefined && (row.revision > 0 || owns(row))) {
          const claim = claimOf(groupIdx, row);
          newest = newerOf(newest ?? claim, claim);
          ask(newest.groupIdx);
        }
        // A group that is about to activate the slot will own it in a moment, so no other group has to answer.
        const isFound =
          newest !== undefined && (newest.isOwn || rows.get(newest.groupIdx)?.state === 'arriving');
        if (!isFound && unanswered === 0) askAll();
        if (!isFound && unanswered > 0) return;
        isOver = true;
        timer.cancel();
        resolve(newest?.groupIdx ?? hint);
      };
      const timer = clock.setTimer(ASK_ALL_AFTER_MS, askAll);
      ask(hint);
    });
  }
}
