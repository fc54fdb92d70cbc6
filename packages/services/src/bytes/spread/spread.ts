/** Carries out a spread (docs/reference/slots.md, "Spread"). It keeps no state, so a call that is repeated goes on where the last has ended. */

import type { AttemptOptions } from '@gaios/handles/internal';
import { GaiosError } from '@gaios/sm-base';
import { CONFLICT_ADVICE, SLOTS_PER_GROUP } from '@gaios/sm-base/internal';
import {
  conflictLines,
  GROUP_COUNT_MAX,
  sleep,
  TIMEOUT_MAX_MS,
  type GroupsApi,
  type TimeLeft,
} from '@gaios/engine/internal';
import type { LeftSlot, SlotMove, SlotReport, SpreadOptions } from '../../api/slot-types.ts';
import type { MachinesContext } from '../../machines/context.ts';
import type { SlotGroups } from '../slot-groups.ts';
import { checkInteger, PAUSE_MS, persist, type SlotMoves } from '../slot-moves.ts';
import { planSpread, type SlotUse } from './plan.ts';
import type { SlotSurvey } from '../slot-survey.ts';
import type { SlotUsage } from './usage.ts';

const CONCURRENCY = { default: 4, max: 64 };
/** A slot of this size has exceeded its pause for another reason, such as an election. So it gets a second attempt. */
const SMALL_BYTES = 1024 * 1024;

/** The time between two looks at the moves that a spread waits for, ms. */
const WAIT_MS = 200;

export interface SpreadParts {
  readonly context: MachinesContext;
  readonly groups: SlotGroups;
  readonly moves: SlotMoves;
  readonly survey: SlotSurvey;
  readonly usage: SlotUsage;
  readonly directory: Pick<GroupsApi, 'createGroup' | 'showGroups'>;
}

/** Works on `count` items at a time. After a failure it begins no further item, and rejects when the others have ended. */
const inParallel = async <T>(
  items: readonly T[],
  count: number,
  work: (item: T) => Promise<void>,
): Promise<void> => {
  const errors: unknown[] = [];
  let next = 0;
  const worker = async (): Promise<void> => {
    while (next < items.length && errors.length === 0) await work(items[next++]!);
  };
  await Promise.all(
    Array.from({ length: count }, () => worker().catch((error: unknown) => errors.push(error))),
  );
  if (errors.length > 0) throw errors[0];
};

/** One call of `spreadSlots`. */
export class Spread {
  readonly #parts: SpreadParts;
  readonly #smId: number;
  readonly #options: SpreadOptions;
  /** The limits of each step. */
  readonly #limits: AttemptOptions;
  readonly #concurrency: number;
  readonly #done: SlotMove[] = [];
  /** By slot. A slot that has moved or was left is fixed, so no slot moves twice, and the spread ends. */
  #slots: SlotUse[] = [];
  #total = 0;

  constructor(parts: SpreadParts, smId: number, options: SpreadOptions & AttemptOptions) {
    this.#parts = parts;
    this.#smId = smId;
    this.#options = options;
    this.#limits = { timeoutMs: options.timeoutMs, signal: options.signal };
    this.#concurrency = options.concurrency ?? CONCURRENCY.default;
  }

  async run(groups: number): Promise<SlotMove[]> {
    const { context, moves } = this.#parts;
    const { pauseMs = PAUSE_MS, maxBytesPerSecond = 1, dryRun } = this.#options;
    const staticGroups = moves.groupsOf(this.#smId);
    const groupsMax = Math.min(GROUP_COUNT_MAX, staticGroups * SLOTS_PER_GROUP);
    checkInteger('the number of groups', groups, staticGroups, groupsMax);
    checkInteger('concurrency', this.#concurrency, 1, CONCURRENCY.max);
    checkInteger('pauseMs', pauseMs, 1, TIMEOUT_MAX_MS);
    checkInteger('maxBytesPerSecond', maxBytesPerSecond, 1, Number.MAX_SAFE_INTEGER);
    // No group is created for a class whose slots cannot move.
    await persist(context.clock, this.#limits, 'group 0 has not answered', (left) =>
      moves.prepare(this.#smId, [], left).then(() => true),
    );
    await this.#measure();
    let plan = planSpread(this.#slots, groups);
    if (dryRun === true) return plan;
    while (plan.length > 0) {
      this.#total = this.#done.length + plan.length;
      await this.#createGroups(plan);
      await this.#moveEach(await this.#moveEmpty(plan));
      // Other slots move in the place of those that were left.
      plan = this.#done.length < this.#total ? planSpread(this.#slots, groups) : [];
    }
    return this.#done;
  }

  async #measure(): Promise<void> {
    const { context, groups, usage } = this.#parts;
    const [smId, owned] = [this.#smId, await this.#owned()];
    const total = owned.reduce((sum, { slots }) => sum + slots.length, 0);
    const [calls, sizes] = await Promise.all([
      usage.calls(smId),
      usage.sizes(smId, owned, this.#limits, (measured) => this.#options.onMeasure?.({ measured, total })),
    ]);
    for (const { groupIdx: owner, slots } of owned) {
      const what = `group ${owner} has not answered`;
      const answer = await persist(context.clock, this.#limits, what, (left) =>
        groups.rows(owner, smId, left()),
      );
      const rows = new Map(answer.rows);
      for (const slot of slots) {
        // Without the sizes, a slot that gets no calls may still be large. So the spread then counts slots.
        const use = { bytes: sizes.get(slot) ?? 0, calls: sizes.size === 0 ? 0 : (calls.get(slot) ?? 0) };
        this.#slots[slot] = { owner, ...use, isFixed: false };
        if (this.#isPinned(rows.get(slot))) this.#leave(slot, owner, 'pinned');
      }
    }
  }

  /** The slots of each group, once the moves of an interrupted spread have ended. It waits for those as long as their pages arrive. */
  async #owned(): Promise<SlotReport['groups']> {
    const [{ context, groups, survey }, smId] = [this.#parts, this.#smId];
    /** The revisions of the copies that were last seen. */
    let copies = '';
    const attempt = async (left: TimeLeft): Promise<SlotReport['groups'] | 'copying' | undefined> => {
      const { staticGroups, groups: owned, moves, conflicts } = await survey.show(smId, left(), 0);
      if (conflicts.length > 0)
        throw new GaiosError('SLOT_CONFLICT', `${conflictLines(conflicts).join('; ')}. ${CONFLICT_ADVICE}`, {
          facts: { smId },
        });
      const count = owned.reduce((sum, { slots }) => sum + slots.length, 0);
      if (moves.length === 0) return count === staticGroups * SLOTS_PER_GROUP ? owned : undefined;
      const some = moves.slice(0, CONCURRENCY.max);
      this.#options.onWait?.({ reason: 'moves', slots: some.map(({ slot }) => slot) });
      const rows = await Promise.all(
        some.map(({ slot, to }) => groups.row({ groupIdx: to, smId, slot }, left())),
      );
      const before = copies;
      copies = rows.map(({ row }) => row.revision).join();
      await sleep(context.clock, WAIT_MS);
      return copies === before ? undefined : 'copying';
    };
    for (;;) {
      const owned = await persist(context.clock, this.#limits, 'other moves are still under way', attempt);
      if (owned !== 'copying') return owned;
    }
  }

  async #createGroups(plan: readonly SlotMove[]): Promise<void> {
    const { context, directory, moves } = this.#parts;
    const last = moves.groupsOf(this.#smId) - 1;
    const kind = directory.showGroups().find(({ groupIdx }) => groupIdx === last)?.kind ?? '';
    const missing = [...new Set(plan.map(({ to }) => to))].filter((each) => !context.directory.exists(each));
    await inParallel(missing, CONCURRENCY.default, async (groupIdx) => {
      await directory.createGroup({ groupIdx, kind }, this.#limits);
    });
  }

  /** Moves the empty slots together, in one step for each pair of groups. Resolves with the other moves. */
  async #moveEmpty(plan: readonly SlotMove[]): Promise<SlotMove[]> {
    const pairs = new Map<string, { from: number; to: number; slots: number[] }>();
    for (const { slot, from, to } of plan) {
      if (this.#slots[slot]!.bytes > 0) continue;
      const pair = pairs.get(`${from} ${to}`) ?? { from, to, slots: [] };
      pairs.set(`${from} ${to}`, pair);
      pair.slots.push(slot);
    }
    await inParallel([...pairs.values()], this.#concurrency, async ({ from, to, slots }) => {
      // A voter looks for empty slots only for a limited time. So the rest is tried again, as long as any slot has moved.
      while (slots.length > 0) {
        const moved = await this.#parts.moves.moveEmpty({ smId: this.#smId, from, to, slots }, this.#limits);
        if (moved.length === 0) return;
        for (const slot of moved) this.#moved({ slot, from, to });
        slots = slots.filter((slot) => !this.#slots[slot]!.isFixed);
      }
    });
    return plan.filter(({ slot }) => !this.#slots[slot]!.isFixed);
  }

  #moveEach(plan: readonly SlotMove[]): Promise<void> {
    const count = Math.min(this.#concurrency, plan.length);
    const { maxBytesPerSecond: limit } = this.#options;
    return inParallel(plan, count, (move) => this.#move(move, limit && Math.ceil(limit / count)));
  }

  async #move(move: SlotMove, maxBytesPerSecond: number | undefined, isRepeat = false): Promise<void> {
    const [{ context, groups, moves }, smId, { slot }] = [this.#parts, this.#smId, move];
    // An operator may have moved the slot since the plan was made.
    const { groupIdx: owner } = await moves.locate(smId, slot, this.#limits);
    const { row } = await persist(context.clock, this.#limits, `group ${owner} has not answered`, (left) =>
      groups.row({ groupIdx: owner, smId, slot }, left()),
    );
    if (this.#isPinned(row)) return this.#leave(slot, owner, 'pinned');
    try {
      const { pauseMs, onWait } = this.#options;
      const settings = { pauseMs, maxBytesPerSecond, onWait, renewsTimeout: true };
      await moves.move({ groupIdx: move.to, smId, slot }, this.#limits, settings);
    } catch (error) {
      if (!(error instanceof GaiosError) || error.code !== 'NOT_EXECUTED') throw error;
      const exceedsPause = error.facts['exceedsPause'] === true;
      if (!isRepeat && (!exceedsPause || this.#slots[slot]!.bytes <= SMALL_BYTES))
        return this.#move(move, maxBytesPerSecond, true);
      if (exceedsPause) return this.#leave(slot, owner, 'pause');
      throw error;
    }
    this.#moved({ ...move, from: owner });
  }

  #isPinned(row: { readonly isPinned?: boolean | undefined } | undefined): boolean {
    return row?.isPinned === true && this.#options.ignorePins !== true;
  }

  #moved(move: SlotMove): void {
    this.#slots[move.slot] = { ...this.#slots[move.slot]!, owner: move.to, isFixed: true };
    const moved = this.#done.push(move);
    this.#options.onProgress?.({ ...move, moved, total: this.#total });
  }

  #leave(slot: number, groupIdx: number, reason: LeftSlot['reason']): void {
    const { bytes } = (this.#slots[slot] = { ...this.#slots[slot]!, owner: groupIdx, isFixed: true });
    if (reason === 'pause') {
      const message = 'a spread has left a slot in its group, since its copy took longer than the pause';
      this.#parts.context.telemetry.log('warn', message, { groupIdx, smId: this.#smId, slot, bytes });
    }
    this.#options.onLeft?.({ slot, groupIdx, bytes, reason });
  }
}
