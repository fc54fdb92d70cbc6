/** All that a node does for slots that move between groups (docs/internals/slots.md). `Node` documents the calls. */

import type { AttemptOptions } from '@gaios/machine/caller';
import { GaiosError } from '@gaios/sm-base';
import { SLOTS_PER_GROUP } from '@gaios/sm-base/internal';
import {
  CONFLICT_ADVICE,
  conflictLines,
  GROUP_COUNT_MAX,
  isOpenRow,
  TIMEOUT_MAX_MS,
  type GroupsApi,
} from '@gaios/engine/internal';
import type { MachinesStatus } from '../api/service-types.ts';
import type { SlotMove, SpreadOptions } from '../api/slot-types.ts';
import type { MachinesContext } from '../machines/context.ts';
import { SlotDisputes } from './slot-disputes.ts';
import { SlotDriver } from './slot-driver.ts';
import type { SlotGroups } from './slot-groups.ts';
import { checkInteger, PAUSE_MS, persist, SlotMoves } from './slot-moves.ts';
import { planSpread } from './slot-spread.ts';
import { SlotSurvey } from './slot-survey.ts';

const CONCURRENCY = { default: 4, max: 64 };

export class Slots {
  readonly moves: SlotMoves;
  readonly survey: SlotSurvey;
  readonly disputes: SlotDisputes;
  readonly #context: MachinesContext;
  readonly #staticGroups: ReadonlyMap<number, number>;
  readonly #driver: SlotDriver;

  constructor(context: MachinesContext, groups: SlotGroups, staticGroups: ReadonlyMap<number, number>) {
    this.#context = context;
    this.#staticGroups = staticGroups;
    this.#driver = new SlotDriver(context, groups);
    this.moves = new SlotMoves(context, groups, staticGroups);
    this.survey = new SlotSurvey(context, groups, this.moves, () => this.smIds);
    this.disputes = new SlotDisputes(context, this.survey, () => this.smIds);
  }

  /** The machines whose slots can move. */
  get smIds(): number[] {
    const first = this.#context.groups.at(0);
    return [...this.#staticGroups.keys()].filter(
      (smId) => first?.machines.get(smId)?.exportSlot !== undefined,
    );
  }

  changed(groupIdx: number): void {
    const group = this.#context.groups.at(groupIdx);
    if (group === undefined) return;
    this.#driver.changed(group);
    this.disputes.changed(group);
    if (groupIdx === 0) this.survey.review(group.leads && group.hasReplayed);
  }

  listed(): void {
    this.survey.listed();
    this.changed(0);
  }

  close(): void {
    this.#driver.close();
    this.survey.close();
    this.disputes.close();
  }

  status(groupIdx: number): Pick<MachinesStatus, 'movingSlots' | 'slotProblems'> {
    const group = this.#context.groups.at(groupIdx);
    if (group === undefined) return {};
    const movingSlots = [...group.executor.slots].flatMap(([smId, rows]) =>
      [...rows].flatMap(([slot, row]) =>
        isOpenRow(row) ? { smId, slot, state: row.state as 'leaving' } : [],
      ),
    );
    const slotProblems = [...this.#driver.problems(group), ...(groupIdx === 0 ? this.survey.problems : [])];
    return {
      ...(movingSlots.length > 0 && { movingSlots }),
      ...(slotProblems.length > 0 && { slotProblems }),
    };
  }

  /** It keeps no state, so a call that is repeated goes on where the last one has ended. */
  async spread(
    smId: number,
    groups: number,
    directory: Pick<GroupsApi, 'createGroup' | 'showGroups'>,
    {
      concurrency = CONCURRENCY.default,
      pauseMs = PAUSE_MS,
      dryRun,
      onProgress,
      timeoutMs,
      signal,
    }: SpreadOptions & AttemptOptions,
  ): Promise<SlotMove[]> {
    const { clock } = this.#context;
    const options = { timeoutMs, signal };
    const staticGroups = this.moves.groupsOf(smId);
    checkInteger(
      'the number of groups',
      groups,
      staticGroups,
      Math.min(GROUP_COUNT_MAX, staticGroups * SLOTS_PER_GROUP),
    );
    checkInteger('concurrency', concurrency, 1, CONCURRENCY.max);
    checkInteger('pauseMs', pauseMs, 1, TIMEOUT_MAX_MS);
    // No group is created for a class whose slots cannot move.
    await persist(clock, options, 'group 0 has not answered', (left) =>
      this.moves.prepare(smId, [], left).then(() => true),
    );
    const plan = planSpread(await this.#owners(smId, options), groups);
    if (dryRun === true) return plan;
    const kind = directory.showGroups().find(({ groupIdx }) => groupIdx === staticGroups - 1)?.kind ?? '';
    for (const groupIdx of new Set(plan.map(({ to }) => to)))
      if (!this.#context.directory.exists(groupIdx)) await directory.createGroup({ groupIdx, kind }, options);
    const errors: unknown[] = [];
    let [next, moved] = [0, 0];
    const work = async (): Promise<void> => {
      for (let move = plan[next++]; move !== undefined && errors.length === 0; move = plan[next++]) {
        const to = { groupIdx: move.to, smId, slot: move.slot };
        const attempt = (): Promise<unknown> =>
          this.moves.move(to, options, { pauseMs, renewsTimeout: true });
        // An election may have used up the pause. A slot that is too large fails twice.
        await attempt().catch((error: GaiosError) =>
          error.code === 'NOT_EXECUTED' ? attempt() : Promise.reject(error),
        );
        moved++;
        onProgress?.({ ...move, moved, total: plan.length });
      }
    };
    await Promise.all(
      Array.from({ length: concurrency }, () => work().catch((error: unknown) => errors.push(error))),
    );
    if (errors.length > 0) throw errors[0];
    return plan;
  }

  /** The group of each slot, once the moves of an interrupted spread have ended. */
  #owners(smId: number, options: AttemptOptions): Promise<number[]> {
    return persist(this.#context.clock, options, 'other moves are still under way', async (left) => {
      const { staticGroups, groups, moves, conflicts } = await this.survey.show(smId, left(), 0);
      if (conflicts.length > 0)
        throw new GaiosError('SLOT_CONFLICT', `${conflictLines(conflicts).join('; ')}. ${CONFLICT_ADVICE}`, {
          facts: { smId },
        });
      const owners: number[] = [];
      for (const { groupIdx, slots } of groups) for (const slot of slots) owners[slot] = groupIdx;
      const isWhole =
        groups.reduce((sum, { slots }) => sum + slots.length, 0) === staticGroups * SLOTS_PER_GROUP;
      return isWhole && moves.length === 0 ? owners : undefined;
    });
  }
}
