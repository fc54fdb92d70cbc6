/**
 * Asks the groups that have owned a slot before whether they have executed a request (docs/internals/slots.md, "Request ids").
 * Request ids do not move with a slot. But no epoch returns, so the answer of a former owner is final.
 */

import type { Reply } from '@gaios/handles/internal';
import { GaiosError, type RequestId, type SlotPlace } from '@gaios/sm-base';
import type { TimeLeft } from '@gaios/engine/internal';
import type { MachinesContext } from '../machines/context.ts';
import { claimOf } from './slot-finder.ts';
import type { MachineAt, SlotGroups } from './slot-groups.ts';

/** For each group, a revision of its row of the slot at which its time as the owner was over. */
type Owners = ReadonlyMap<number, number>;

/** Serves one machine in one group. */
export class FormerOwners {
  readonly #context: MachinesContext;
  readonly #groups: Pick<SlotGroups, 'row' | 'firstReply'>;
  readonly #at: MachineAt;
  readonly #groupCount: number;
  /** By slot. The owners before an epoch never change. */
  readonly #known = new Map<number, { readonly epoch: number; readonly owners: Owners }>();

  /** `groupCount` is the machine's `static groups`. */
  constructor(
    context: MachinesContext,
    groups: Pick<SlotGroups, 'row' | 'firstReply'>,
    at: MachineAt,
    groupCount: number,
  ) {
    this.#context = context;
    this.#groups = groups;
    this.#at = at;
    this.#groupCount = groupCount;
  }

  /** Undefined: no other group has executed the request, or ever will in an earlier epoch. The epoch of `place` must have begun. */
  async firstReply(place: SlotPlace, requestId: RequestId, left: TimeLeft): Promise<Reply | undefined> {
    const { smId, groupIdx: self } = this.#at;
    const asked = [...(await this.#ownersBefore(place, left))]
      .filter(([groupIdx]) => groupIdx !== self)
      .map(([groupIdx, revision]) =>
        this.#groups.firstReply({ groupIdx, smId, slot: place.slot }, { requestId, revision }, left()),
      );
    const answers = await Promise.allSettled(asked);
    // One group may have forgotten the number, or be down, while another has its result.
    for (const answer of answers)
      if (answer.status === 'fulfilled' && answer.value !== undefined) return answer.value;
    for (const answer of answers) if (answer.status === 'rejected') throw answer.reason;
    return undefined;
  }

  async #ownersBefore(place: SlotPlace, left: TimeLeft): Promise<Owners> {
    const { slot, epoch } = place;
    const known = this.#known.get(slot);
    if (known?.epoch === epoch) return known.owners;
    const owners = (await this.#followPointers(place, left)) ?? (await this.#askAll(slot, left));
    this.#known.set(slot, { epoch, owners });
    return owners;
  }

  /** Each row names the next owner. Undefined if that leaves an epoch out, as after a thaw, or if the slot was in a group twice. */
  async #followPointers({ slot, epoch }: SlotPlace, left: TimeLeft): Promise<Owners | undefined> {
    const owners = new Map<number, number>();
    for (let [groupIdx, reached] = [slot % this.#groupCount, 0]; reached < epoch;) {
      const { row } = await this.#groups.row({ groupIdx, smId: this.#at.smId, slot }, left());
      const next = claimOf(groupIdx, row);
      if (next.epoch !== ++reached) return undefined;
      owners.set(groupIdx, row.revision);
      groupIdx = next.groupIdx;
    }
    return owners;
  }

  /** Counts each group that has a row for the slot. Only group 0 and the groups that the directory marks can have one. */
  async #askAll(slot: number, left: TimeLeft): Promise<Owners> {
    const { groups, directory } = this.#context;
    const first = groups.at(0);
    const refusal = first === undefined ? new GaiosError('UNAVAILABLE') : first.refusal(false);
    if (refusal !== undefined) throw refusal;
    await first?.read(left());
    const revisionIn = async (groupIdx: number): Promise<[number, number]> => {
      try {
        return [
          groupIdx,
          (await this.#groups.row({ groupIdx, smId: this.#at.smId, slot }, left())).row.revision,
        ];
      } catch (error) {
        // The group has only other machines.
        if (error instanceof GaiosError && error.code === 'UNKNOWN_STATE_MACHINE') return [groupIdx, 0];
        throw error;
      }
    };
    const marked = directory.show().filter(({ groupIdx }) => directory.entryOf(groupIdx)?.hasSlots);
    const asked = new Set([0, slot % this.#groupCount, ...marked.map(({ groupIdx }) => groupIdx)]);
    const revisions = await Promise.all(Array.from(asked, revisionIn));
    return new Map(revisions.filter(([, revision]) => revision > 0));
  }
}
