/** Looks at the slots of all groups: their owners, the groups' load, and what a repair or a partial restore has torn apart. */

import { invalid, type AttemptOptions } from '@gaios/handles/internal';
import type { Timer } from '@gaios/sm-base';
import { CONFLICT_ADVICE, SLOTS_PER_GROUP } from '@gaios/sm-base/internal';
import { conflictLines, initialRow, ownersOf, sleep, slotConflicts, timeLeft } from '@gaios/engine/internal';
import type { SlotConflict, SlotRow, SlotRows, TimeLeft } from '@gaios/engine/internal';
import type { SlotReport } from '../api/slot-types.ts';
import type { MachinesContext } from '../machines/context.ts';
import type { NodeAnswer } from '../machines/requests.ts';
import type { SlotAt, SlotGroups } from './slot-groups.ts';
import { persist, type SlotMoves } from './slot-moves.ts';

/** How long the load is measured. */
const MEASURE_MS = 1_000;
/** How long a comparison may take, and when it is repeated if it has failed or found a conflict. */
const COMPARE_MS = 10_000;
const AGAIN_MS = 2_000;
/** How long a group may take to answer, if the directory knows of no move of it. */
const UNMARKED_MS = 3_000;

type Dispute = readonly [smId: number, slot: number];

/** What the directory lists for one group. */
interface Disputes {
  readonly groupIdx: number;
  readonly gid: number;
  readonly disputed: readonly Dispute[];
}

type Look = ReadonlyMap<number, NodeAnswer<'slotRows'> & { readonly atMs: number }>;

const rowsOf = (look: Look): SlotRows =>
  new Map(Array.from(look, ([groupIdx, { rows }]) => [groupIdx, new Map(rows)]));

const hasChanged = (slot: number, before: SlotRows, after: SlotRows): boolean =>
  [...after].some(
    ([groupIdx, rows]) => before.get(groupIdx)?.get(slot)?.revision !== rows.get(slot)?.revision,
  );

/** The groups are asked at different moments. So a conflict counts only if no row of its slot has changed between two looks. */
const conflictsOf = (smId: number, before: SlotRows, after: SlotRows): SlotConflict[] =>
  slotConflicts(new Map(Array.from(after, ([groupIdx, rows]) => [groupIdx, new Map([[smId, rows]])]))).filter(
    ({ slot }) => !hasChanged(slot, before, after),
  );

export class SlotSurvey {
  /** What the last comparison has found. Only the leader of group 0 compares. */
  problems: readonly string[] = [];
  readonly #context: MachinesContext;
  readonly #groups: SlotGroups;
  readonly #moves: SlotMoves;
  readonly #smIds: () => number[];
  #isStale = true;
  #isComparing = false;
  #isClosed = false;
  #timer: Timer | undefined;

  constructor(context: MachinesContext, groups: SlotGroups, moves: SlotMoves, smIds: () => number[]) {
    this.#context = context;
    this.#groups = groups;
    this.#moves = moves;
    this.#smIds = smIds;
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  async show(smId: number, options: AttemptOptions, measureMs: number = MEASURE_MS): Promise<SlotReport> {
    const staticGroups = this.#moves.groupsOf(smId);
    const first = await this.#look(smId, options);
    await sleep(this.#context.clock, measureMs);
    const second = await this.#look(smId, options);
    const [before, rows] = [rowsOf(first), rowsOf(second)];
    const owned = new Map(Array.from(second.keys(), (groupIdx) => [groupIdx, [] as number[]]));
    for (let slot = 0; slot < staticGroups * SLOTS_PER_GROUP; slot++) {
      const { owners } = ownersOf(rows, slot, slot % staticGroups);
      // A slot that was handed over between two answers has no owner in this look.
      const [owner] = owners.length > 0 ? owners : ownersOf(before, slot, slot % staticGroups).owners;
      if (owner !== undefined) owned.get(owner)?.push(slot);
    }
    const groups = Array.from(second, ([groupIdx, { nodeId, operations, atMs }]) => {
      const earlier = first.get(groupIdx);
      const isMeasured =
        earlier?.nodeId === nodeId && operations >= earlier.operations && atMs > earlier.atMs;
      const load = isMeasured && {
        writesPerSecond: (1000 * (operations - earlier.operations)) / (atMs - earlier.atMs),
      };
      return { groupIdx, slots: owned.get(groupIdx)!, ...load };
    });
    const moves = [...second].flatMap(([to, each]) =>
      each.rows.flatMap(([slot, { state, peer }]) => (state === 'arriving' ? { slot, from: peer, to } : [])),
    );
    return { smId, staticGroups, groups, moves, conflicts: conflictsOf(smId, before, rows) };
  }

  /** Unlike `show`, it misses no conflict of a slot that is moving: it looks until it has seen each slot at rest. */
  async lastingConflicts(smId: number): Promise<SlotConflict[]> {
    const options = { timeoutMs: COMPARE_MS };
    await this.#markAgain(smId);
    const look = async (): Promise<SlotRows> => rowsOf(await this.#look(smId, options, 1));
    const open = new Set(Array(this.#moves.groupsOf(smId) * SLOTS_PER_GROUP).keys());
    const found: SlotConflict[] = [];
    for (let before = await look(); open.size > 0;) {
      const after = await look();
      found.push(...conflictsOf(smId, before, after).filter(({ slot }) => open.has(slot)));
      for (const slot of open) if (!hasChanged(slot, before, after)) open.delete(slot);
      before = after;
    }
    return found;
  }

  /** A repair of group 0 may have lost marks. A group that is broken, and never had a mark, must not stop the others. */
  async #markAgain(smId: number): Promise<void> {
    const { clock, directory, groups } = this.#context;
    const [first, options] = [groups.at(0), { timeoutMs: UNMARKED_MS }];
    if (first?.view.configuration.formerEras === undefined) return;
    await first.requireClusterVersion(2, 'comparing slots', options);
    const marked = new Set([0, ...this.#marked()]);
    const mark = async (groupIdx: number): Promise<void> => {
      const answer = await persist(clock, options, 'the group has not answered', (left) =>
        this.#groups.rows(groupIdx, smId, left()),
      ).catch(() => undefined);
      if (answer !== undefined && answer.rows.length > 0) await directory.keep(groupIdx, options);
    };
    await Promise.all(
      directory
        .show()
        .flatMap(({ groupIdx, state }) => (state === 'live' && !marked.has(groupIdx) ? mark(groupIdx) : [])),
    );
  }

  /** Makes a group the only owner of a slot that is in conflict. The other groups delete what they have of it. */
  async assign(to: SlotAt, options: AttemptOptions): Promise<void> {
    const { smId, slot } = to;
    const firstGroup = slot % this.#moves.groupsOf(smId, slot);
    let isTorn = false;
    await persist(this.#context.clock, options, `slot ${slot} was not assigned in time`, async (left) => {
      const [before, rows] = [rowsOf(await this.#look(smId, left())), rowsOf(await this.#look(smId, left()))];
      const { owners, isSound } = ownersOf(rows, slot, firstGroup);
      if (isSound && owners[0] === to.groupIdx) {
        await this.#endDisputes(this.#disputes(), (each) => each[0] === smId && each[1] === slot, left);
        return true;
      }
      isTorn ||= conflictsOf(smId, before, rows).some((each) => each.slot === slot);
      if (!isTorn && !isSound) return undefined;
      if (!isTorn) throw invalid(`slot ${slot} has one owner, group ${owners[0]}, so it can only be moved`);
      if (owners.length > 0 && !owners.includes(to.groupIdx))
        throw invalid(`group ${to.groupIdx} does not have slot ${slot}: name group ${owners.join(' or ')}`);
      const concerned = [...rows.keys()].filter(
        (each) => each !== to.groupIdx && (each === firstGroup || rows.get(each)!.has(slot)),
      );
      const rowIn = (groupIdx: number): SlotRow =>
        rows.get(groupIdx)?.get(slot) ?? initialRow(groupIdx, firstGroup);
      const epoch = 1 + Math.max(...[to.groupIdx, ...concerned].map((each) => rowIn(each).epoch));
      await this.#moves.prepare(smId, [to.groupIdx, ...concerned], left);
      // The new owner comes first, so that an interrupted call leaves a conflict, and never only another owner.
      for (const groupIdx of [to.groupIdx, ...concerned]) {
        const state = groupIdx === to.groupIdx ? 'owned' : 'dropping';
        const row = { state, epoch, peer: to.groupIdx, revision: rowIn(groupIdx).revision, atMs: 0 } as const;
        await this.#groups.step({ ...to, groupIdx }, { row }, left());
        // Another step may have come first. No copy is deleted before the new owner is certain.
        if ((await this.#groups.row(to, left())).row.epoch !== epoch) return undefined;
      }
      return undefined;
    });
  }

  #disputes(): Disputes[] {
    const { directory } = this.#context;
    return directory.show().flatMap(({ groupIdx }) => {
      const { compared } = directory.entryOf(groupIdx) ?? {};
      return compared === undefined || compared.disputed.length === 0 ? [] : { groupIdx, ...compared };
    });
  }

  async #endDisputes(
    all: readonly Disputes[],
    isOver: (dispute: Dispute) => boolean,
    left: TimeLeft,
  ): Promise<void> {
    const { directory, groups } = this.#context;
    for (const { groupIdx, gid, disputed } of all) {
      if (!disputed.some(isOver)) continue;
      await groups.at(0)?.requireClusterVersion(2, 'assigning a slot', left());
      await directory.compared({ groupIdx, gid, disputed: disputed.filter((each) => !isOver(each)) }, left());
    }
  }

  /** A dispute outlasts its conflict if `assign` is interrupted, or if a repair takes the other owner back. */
  async #endIdleDisputes(seen: readonly SlotConflict[]): Promise<void> {
    const [all, smIds] = [this.#disputes(), this.#smIds()];
    const isIdleIn =
      (conflicts: readonly SlotConflict[]) =>
      ([smId, slot]: Dispute): boolean =>
        smIds.includes(smId) &&
        !conflicts.some((each) => each.smId === smId && each.slot === slot && each.owners.length > 1);
    if (!all.some(({ disputed }) => disputed.some(isIdleIn(seen)))) return;
    const lasting = await Promise.all(smIds.map((smId) => this.lastingConflicts(smId)));
    await this.#endDisputes(
      all,
      isIdleIn(lasting.flat()),
      timeLeft(this.#context.clock, { timeoutMs: COMPARE_MS }),
    );
  }

  /** A group has changed in the directory, perhaps by a repair. */
  listed(): void {
    this.#isStale = true;
  }

  /** Call when group 0 has changed. Its leader compares the tables when it begins to lead, and after `listed`. */
  review(leads: boolean): void {
    if (leads && this.#isStale && !this.#isComparing) void this.#compare();
    if (leads) return;
    this.#isStale = true;
    if (this.problems.length > 0) this.problems = [];
  }

  async #compare(): Promise<void> {
    const { clock, groups, telemetry } = this.#context;
    const smIds = this.#smIds();
    this.#isStale = false;
    if (this.#isClosed || smIds.length === 0 || this.#marked().length + this.#disputes().length === 0) return;
    this.#isComparing = true;
    try {
      const reports = await Promise.all(smIds.map((smId) => this.show(smId, { timeoutMs: COMPARE_MS }, 0)));
      const conflicts = reports.flatMap((report) => report.conflicts);
      const problems = conflictLines(conflicts).map((line) => `${line}. ${CONFLICT_ADVICE}`);
      for (const line of problems) if (!this.problems.includes(line)) telemetry.log('error', line, {});
      this.problems = problems;
      await this.#endIdleDisputes(conflicts);
    } catch {
      // The status reports a group that does not answer.
      this.#isStale = true;
    }
    const again = (): void => {
      this.#isComparing = false;
      this.review(groups.at(0)?.leads === true);
    };
    this.#isStale ||= this.problems.length > 0 || this.#disputes().length > 0;
    if (this.#isStale && !this.#isClosed) this.#timer = clock.setTimer(AGAIN_MS, again);
    else this.#isComparing = false;
  }

  /** The groups that have taken part in a move. */
  #marked(): number[] {
    const { directory } = this.#context;
    return directory
      .show()
      .flatMap(({ groupIdx }) => (directory.entryOf(groupIdx)?.hasSlots === true ? groupIdx : []));
  }

  /** Asks the first groups, or `firstCount` of them, and those that have taken part in a move. */
  #look(smId: number, options: AttemptOptions, firstCount?: number): Promise<Look> {
    const { clock, groups } = this.#context;
    const staticGroups = this.#moves.groupsOf(smId);
    const ask = async (groupIdx: number, left: TimeLeft) => {
      try {
        return [
          [
            groupIdx,
            { ...(await this.#groups.rows(groupIdx, smId, left())), atMs: clock.monotonicMs() },
          ] as const,
        ];
      } catch (error) {
        // The slots of another machine have moved there.
        if (groupIdx >= staticGroups && (error as { code?: unknown }).code === 'UNKNOWN_STATE_MACHINE')
          return [];
        throw error;
      }
    };
    return persist(clock, options, 'not all groups have answered', async (left) => {
      // This node's copy of the directory may lag.
      await groups.at(0)?.read(left());
      const groupIdxs = [
        ...new Set([...Array(firstCount ?? staticGroups).keys(), ...this.#marked()]),
      ].toSorted((a, b) => a - b);
      return new Map((await Promise.all(groupIdxs.map((groupIdx) => ask(groupIdx, left)))).flat());
    });
  }
}
