/**
 * Keeps a group that a repair or a restore has taken back from serving a slot that it had given away (docs/internals/slots.md,
 * "Conflicts"). The directory records what the comparison has found, so that no later start needs the other groups.
 */

import type { AttemptOptions } from '@gaios/handles/internal';
import { GaiosError } from '@gaios/sm-base';
import { disputesOf, sleep, type ServedGroup, type SlotTable } from '@gaios/engine/internal';
import { CONFLICT_ADVICE } from '@gaios/sm-base/internal';
import type { MachinesContext } from '../machines/context.ts';
import { persist } from './slot-moves.ts';
import type { SlotSurvey } from './slot-survey.ts';

/** The time for one request, and the wait before the next comparison, ms. */
const STEP_MS = 2_000;
const AGAIN_MS = 200;

/** A call without a place may touch any slot. */
type Call = AttemptOptions & { readonly place?: { readonly slot: number } | undefined };

export class SlotDisputes {
  readonly #context: MachinesContext;
  readonly #survey: Pick<SlotSurvey, 'lastingConflicts'>;
  readonly #smIds: () => number[];
  #isComparing = false;
  #isClosed = false;

  constructor(context: MachinesContext, survey: Pick<SlotSurvey, 'lastingConflicts'>, smIds: () => number[]) {
    this.#context = context;
    this.#survey = survey;
    this.#smIds = smIds;
  }

  close(): void {
    this.#isClosed = true;
  }

  changed(group: ServedGroup): void {
    if (!this.#isComparing && this.#isDue(group)) void this.#compareAll();
  }

  /** Returns undefined if the group may serve the call at once. Throws or rejects with SLOT_CONFLICT, or as a wait does. */
  admit(group: ServedGroup, smId: number, call: Call): Promise<unknown> | undefined {
    if (group.machines.get(smId)?.exportSlot === undefined) return undefined;
    const slot = call.place?.slot;
    if (this.#admits(group, smId, slot)) return undefined;
    const what = `after a repair, group ${group.groupIdx} waits for group 0 and the groups that have moved slots, to compare their slots`;
    return persist(this.#context.clock, { timeoutMs: call.timeoutMs, signal: call.signal }, what, () => {
      const refusal = this.#isClosed ? new GaiosError('CLOSED') : group.refusal(false);
      if (refusal !== undefined) throw refusal;
      this.changed(group);
      return Promise.resolve(this.#admits(group, smId, slot) || undefined);
    });
  }

  /** Whether a comparison has told this group not to serve the slot. */
  isDisputedIn(groupIdx: number, smId: number, slot: number): boolean {
    const disputed = this.#context.directory.entryOf(groupIdx)?.compared?.disputed ?? [];
    return disputed.some((each) => each[0] === smId && each[1] === slot);
  }

  /** False if that is not known yet. @throws GaiosError SLOT_CONFLICT */
  #admits(group: ServedGroup, smId: number, slot: number | undefined): boolean {
    const [{ directory, groups }, { groupIdx }] = [this.#context, group];
    if (this.#isDue(group)) return false;
    const entry = directory.entryOf(groupIdx);
    const found = entry?.compared?.disputed.find((each) => each[0] === smId && each[1] === (slot ?? each[1]));
    if (entry !== undefined && found === undefined) return true;
    if (groups.at(0)?.hasReplayed === false) return false;
    if (found === undefined) return true;
    const detail = `slot ${found[1]} of machine ${smId} has several owners, so group ${groupIdx} does not serve it. ${CONFLICT_ADVICE}`;
    throw new GaiosError('SLOT_CONFLICT', detail, { facts: { groupIdx, smId, slot: found[1] } });
  }

  #isDue(group: ServedGroup): boolean {
    if (group.view.configuration.formerEras === undefined) return false;
    const { directory, groups } = this.#context;
    if (directory.entryOf(group.groupIdx)?.compared?.gid === group.historyId) return false;
    const first = groups.at(0);
    // No slot moves before an upgrade from 0.11.0 is finished, and such a node could not record a comparison.
    // On a new node, either group may be the first to catch up.
    const isUpgraded = Math.max(group.clusterVersion, first?.clusterVersion ?? 1) > 1;
    return (isUpgraded || first?.hasReplayed === false) && this.#smIds().length > 0;
  }

  async #compareAll(): Promise<void> {
    const { clock, groups, telemetry } = this.#context;
    this.#isComparing = true;
    // The first wait leaves the execution that has called this.
    for (await sleep(clock, 0); !this.#isClosed; await sleep(clock, AGAIN_MS)) {
      const due = groups.all.filter((group) => !group.isStopped && this.#isDue(group));
      if (due.length === 0) break;
      await this.#compare(due).catch((error: unknown) =>
        telemetry.log('debug', 'the slots of repaired groups could not be compared yet', { error }),
      );
    }
    this.#isComparing = false;
  }

  /** One comparison serves all groups that have a quorum, since it asks every group. */
  async #compare(due: readonly ServedGroup[]): Promise<void> {
    const options = { timeoutMs: STEP_MS };
    const confirm = async (
      group: ServedGroup,
    ): Promise<{ groupIdx: number; gid: number; table: SlotTable }> => {
      const { groupIdx, historyId } = group;
      const refusal = group.refusal(false);
      if (refusal !== undefined) throw refusal;
      await group.read(options);
      return { groupIdx, gid: historyId, table: group.executor.slots };
    };
    const live = (await Promise.allSettled(due.map(confirm))).flatMap((each) =>
      each.status === 'fulfilled' ? each.value : [],
    );
    if (live.length === 0) return;
    const conflicts = await Promise.all(this.#smIds().map((smId) => this.#survey.lastingConflicts(smId)));
    await this.#context.groups.at(0)?.requireClusterVersion(2, 'comparing slots', options);
    await Promise.all(
      live.map(({ groupIdx, gid, table }) =>
        this.#context.directory.compared(
          { groupIdx, gid, disputed: disputesOf(conflicts.flat(), groupIdx, table) },
          options,
        ),
      ),
    );
  }
}
