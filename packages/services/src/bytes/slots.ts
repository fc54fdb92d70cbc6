/** All that a node does for slots that move between groups (docs/internals/slots.md). `Node` documents the calls. */

import type { AttemptOptions } from '@gaios/handles/internal';
import { isOpenRow, type GroupsApi } from '@gaios/engine/internal';
import type { MachinesStatus } from '../api/service-types.ts';
import type { SlotMove, SpreadOptions } from '../api/slot-types.ts';
import type { MachinesContext } from '../machines/context.ts';
import { SlotDisputes } from './slot-disputes.ts';
import { SlotDriver } from './slot-driver.ts';
import type { SlotGroups } from './slot-groups.ts';
import { SlotMoves } from './slot-moves.ts';
import { SlotSurvey } from './slot-survey.ts';
import { SlowMoves } from './slow-moves.ts';
import { Spread } from './spread/spread.ts';
import type { SlotUsage } from './spread/usage.ts';

export class Slots {
  readonly moves: SlotMoves;
  readonly survey: SlotSurvey;
  readonly disputes: SlotDisputes;
  readonly usage: SlotUsage;
  readonly groups: SlotGroups;
  readonly slowMoves: SlowMoves;
  readonly #context: MachinesContext;
  readonly #staticGroups: ReadonlyMap<number, number>;
  readonly #driver: SlotDriver;

  constructor(
    context: MachinesContext,
    groups: SlotGroups,
    staticGroups: ReadonlyMap<number, number>,
    usage: SlotUsage,
  ) {
    this.usage = usage;
    this.groups = groups;
    this.#context = context;
    this.#staticGroups = staticGroups;
    this.#driver = new SlotDriver(context, groups);
    this.moves = new SlotMoves(context, groups, staticGroups);
    this.slowMoves = new SlowMoves(context, this.moves.finder);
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

  spread(
    smId: number,
    count: number,
    directory: Pick<GroupsApi, 'createGroup' | 'showGroups'>,
    options: SpreadOptions & AttemptOptions,
  ): Promise<SlotMove[]> {
    const { moves, survey, usage } = this;
    const parts = { context: this.#context, groups: this.groups, moves, survey, usage, directory };
    return new Spread(parts, smId, options).run(count);
  }
}
