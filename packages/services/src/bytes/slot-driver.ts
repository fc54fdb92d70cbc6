/**
 * Makes the steps of moves (docs/internals/slots.md). The leader of the destination drives a move, and the source alone
 * decides it. A driver keeps nothing that a move needs, and any number of them may run: each step replaces a row only if
 * that has not changed since it was read.
 */

import type { AttemptOptions } from '@gaios/handles/internal';
import { GaiosError, type ErrorCode } from '@gaios/sm-base';
import { initialRow, isOpenRow, reasonOf, reasonWithoutValues, sleep } from '@gaios/engine/internal';
import type { ServedGroup, SlotRow, SlotTable } from '@gaios/engine/internal';
import type { ServiceMetricName } from '../api/service-metrics.ts';
import type { MachinesContext } from '../machines/context.ts';
import type { MachineAt, SlotGroups } from './slot-groups.ts';
import { SlotPages, withDigest, type CopyMemory } from './slot-pages.ts';
import {
  copied,
  dropped,
  dropping,
  nextStep,
  stepsOfDestination,
  stepsOfSource,
  thawed,
} from './slot-steps.ts';
import type { Move, StepName } from './slot-steps.ts';

/** The time for one request, ms. It doubles after each failure, since a page may be slow and yet sound. */
const STEP_MS = { min: 2_000, max: 60_000 };
/** The wait after a step, that of a driver which has nothing to do yet, and the longest one after a failure, ms. */
const WAIT_MS = { min: 20, idle: 100, max: 500 };
/** A follower makes a thaw or an activation that is overdue by this time, ms. Callers wait for both, and the leader's replica may be slow. */
const OVERDUE_MS = 1_000;
const PAUSE_SHARE_MIN = 0.2;
/** A step that has failed for this long is a problem for the operator. */
const TROUBLE_MS = 5_000;
/** The least time between two warnings about one group. */
const WARN_MS = 60_000;
/** After so many drops that leave the first page as it was, the class seems to delete nothing. */
const IDLE_DROPS_MAX = 100;
/** A copy that fails in one of these ways would fail again. So it is given up, and the slot's writes go on at once. */
const FINAL: ReadonlySet<ErrorCode> = new Set([
  'INVALID_ARGUMENT',
  'MACHINE_QUERY_FAILED',
  'NO_SPACE',
  'NOT_DEPLOYED',
  'REPLICA_DIFFERS',
  'VALUE_TOO_LARGE',
] as const);

/** What a replica remembers of an open row, across its revisions. */
interface Work extends CopyMemory {
  readonly smId: number;
  readonly slot: number;
  /** The revision for which a loop runs. */
  row: SlotRow;
  problem?: string | undefined;
  firstPage?: string | undefined;
  idleDrops: number;
}

/** The open rows of one group. */
interface Works {
  readonly group: ServedGroup;
  /** The table for whose rows the work has been started. */
  table: SlotTable | undefined;
  /** By `smId/slot`. */
  readonly all: Map<string, Work>;
  warnedMs: number;
}

/** One revision of an open row. A loop has several of them only for empty slots that move together. */
interface Task {
  readonly work: Work;
  readonly row: SlotRow;
}

/** One attempt of a loop. `ageMs` is the time since this replica has executed the last step. */
type Attempt = MachineAt & {
  readonly group: ServedGroup;
  readonly ageMs: number;
  readonly options: AttemptOptions;
};

/**
 * The pause counts from the agreed time of the freeze, whoever has led since. The replica's own clock helps if that time is ahead.
 * A replica that has just learned of the freeze waits for a share of the pause, so that a restarted cluster can finish its move.
 */
const isPauseOver = ({ group, ageMs }: Attempt, { atMs, pauseMs = 0 }: SlotRow): boolean =>
  ageMs >= pauseMs || (ageMs >= PAUSE_SHARE_MIN * pauseMs && group.timestamps.presentMs() >= atMs + pauseMs);

const add = <Key, Value>(lists: Map<Key, Value[]>, key: Key, value: Value): void =>
  void (lists.get(key)?.push(value) ?? lists.set(key, [value]));

/** What `exportSlot` has thrown may quote users' data, so only the node's log has it. */
const textOf = (error: unknown): string => {
  const code = error instanceof GaiosError ? error.code : undefined;
  if (code === 'MACHINE_QUERY_FAILED') return "exportSlot has thrown; see the nodes' logs for the cause";
  if (code === 'GROUP_STALLED') return 'a group is stalled';
  // Here, these two say what is wrong with a page, and quote none of it.
  return code === 'INVALID_ARGUMENT' || code === 'VALUE_TOO_LARGE'
    ? reasonOf(error)
    : reasonWithoutValues(error);
};

export class SlotDriver {
  readonly #context: MachinesContext;
  readonly #groups: SlotGroups;
  readonly #pages: SlotPages;
  readonly #works = new WeakMap<ServedGroup, Works>();
  #isClosed = false;

  constructor(context: MachinesContext, groups: SlotGroups) {
    this.#context = context;
    this.#groups = groups;
    this.#pages = new SlotPages(context, groups);
  }

  close(): void {
    this.#isClosed = true;
  }

  /** The steps of this group that keep failing. Only its leader knows them. */
  problems(group: ServedGroup): string[] {
    const works = group.leads ? this.#works.get(group)?.all.values() : undefined;
    return [...(works ?? [])].flatMap(({ problem }) => problem ?? []);
  }

  changed(group: ServedGroup): void {
    const table = group.executor.slots;
    if (table.size === 0 || this.#isClosed) return;
    const works = this.#works.get(group) ?? { group, table: undefined, all: new Map(), warnedMs: -Infinity };
    if (works.table === table) return;
    this.#works.set(group, Object.assign(works, { table }));
    this.#endWorks(works, table);
    const loops = new Map<string, Task[]>();
    for (const [smId, rows] of table)
      for (const [slot, row] of rows) {
        if (!isOpenRow(row)) continue;
        const id = `${smId}/${slot}`;
        const known: Work | undefined = works.all.get(id);
        if (known?.row.revision === row.revision) continue;
        const work = Object.assign(known ?? { smId, slot, idleDrops: 0 }, { row });
        works.all.set(id, work);
        add(loops, row.ifEmpty === true ? `${smId} ${row.peer} ${row.isCopied}` : id, { work, row });
      }
    for (const tasks of loops.values()) void this.#drive(works, tasks);
  }

  /** Forgets the rows that are at rest. The leader reports the slots that have arrived, in one line for those of one step. */
  #endWorks({ group, all }: Works, table: SlotTable): void {
    const arrived = new Map<string, Task[]>();
    for (const [id, work] of all) {
      const row = table.get(work.smId)?.get(work.slot);
      if (row !== undefined && isOpenRow(row)) continue;
      all.delete(id);
      if (row?.state === 'owned' && work.row.state === 'arriving' && group.leads)
        add(arrived, work.row.ifEmpty === true ? `${work.smId} ${work.row.peer}` : id, { work, row });
    }
    const { telemetry } = this.#context;
    for (const tasks of arrived.values()) {
      const [{ work, row }, slots] = [tasks[0]!, tasks.map((task) => task.work.slot)];
      const { smId, slot } = work;
      const durationMs = row.atMs - (work.row.beganMs ?? work.row.atMs);
      const pausedMs = row.atMs - (row.frozenMs ?? row.atMs);
      const facts = {
        smId,
        from: work.row.peer,
        to: group.groupIdx,
        bytes: row.bytes ?? 0,
        pausedMs,
        durationMs,
      };
      if (slots.length === 1) telemetry.log('info', 'a slot has moved', { slot, ...facts });
      else telemetry.log('info', 'empty slots have moved', { slots, ...facts });
      telemetry.observe<ServiceMetricName>('gaios_slot_move_seconds', durationMs / 1000, {
        sm_id: `${smId}`,
      });
    }
  }

  /** Works until the rows are replaced. The next row gets a loop of its own, so a slow peer never delays a thaw. */
  async #drive(works: Works, tasks: readonly Task[]): Promise<void> {
    const [{ clock, groups }, { group }] = [this.#context, works];
    const { groupIdx } = group;
    const isDue = ({ work, row }: Task): boolean =>
      !this.#isClosed &&
      groups.at(groupIdx) === group &&
      group.executor.slots.get(work.smId)?.get(work.slot)?.revision === row.revision;
    const sinceMs = clock.monotonicMs();
    for (let failures = 0, due = tasks; due.length > 0; due = due.filter(isDue)) {
      const [task] = due as [Task];
      const { work, row } = task;
      const options = { timeoutMs: Math.min(STEP_MS.max, STEP_MS.min * 2 ** failures) };
      const attempt = { group, groupIdx, smId: work.smId, ageMs: clock.monotonicMs() - sinceMs, options };
      let waitMs: number;
      try {
        waitMs = await this.#attempt(attempt, due);
        failures = 0;
        if (work.idleDrops < IDLE_DROPS_MAX) work.problem = undefined;
        else this.#report(works, task, "the class's drop seems to delete nothing");
      } catch (error) {
        waitMs = Math.min(WAIT_MS.max, WAIT_MS.min * 2 ** ++failures);
        const isOld =
          clock.monotonicMs() - sinceMs >= TROUBLE_MS + (row.state === 'leaving' ? (row.pauseMs ?? 0) : 0);
        // A drop waits for the end of a deployment. As a problem, that would hold up a rollout which checks the status.
        const isDeploying = error instanceof GaiosError && error.code === 'NOT_DEPLOYED';
        if (isOld && !isDeploying && isDue(task)) this.#report(works, task, textOf(error), error);
      }
      if (waitMs > 0 && due.some(isDue)) await sleep(clock, waitMs);
    }
  }

  #report(works: Works, { work, row }: Task, why: string, error?: unknown): void {
    const [{ clock, telemetry }, { smId, slot }, { groupIdx, leads }] = [this.#context, work, works.group];
    if (!leads) return;
    work.problem = `slot ${slot} of machine ${smId} is still ${row.state}: ${why}`;
    if (clock.monotonicMs() < works.warnedMs + WARN_MS) return;
    works.warnedMs = clock.monotonicMs();
    telemetry.log('warn', work.problem, { groupIdx, smId, slot, error });
  }

  /** Resolves with the wait before the next attempt, ms. */
  async #attempt(attempt: Attempt, tasks: readonly Task[]): Promise<number> {
    const { group, groupIdx, smId, ageMs, options } = attempt;
    const [{ work, row }] = tasks as [Task];
    const pauseMs = row.state === 'leaving' ? (row.pauseMs ?? 0) : 0;
    if (!group.leads) {
      const isAwaited = row.state === 'leaving' || row.isCopied === true;
      if (!isAwaited || ageMs < pauseMs + OVERDUE_MS || group.refusal(true) !== undefined)
        return WAIT_MS.idle;
      // This proves that the replica still belongs to its group, and has the row of today.
      await group.read(options);
      if (work.row !== row) return WAIT_MS.idle;
    }
    if (row.state === 'arriving') return this.#receive(attempt, tasks);
    if (row.state === 'dropping') await this.#drop(attempt, tasks[0]!);
    else if (isPauseOver(attempt, row))
      await this.#groups.step({ groupIdx, smId, slot: work.slot }, { row: thawed(groupIdx, row) }, options);
    return WAIT_MS.min;
  }

  /** Makes the next step for each of the destination's rows. They all have the same source. */
  async #receive(attempt: Attempt, tasks: readonly Task[]): Promise<number> {
    const [{ group, groupIdx: self, smId, ageMs, options }, groups] = [attempt, this.#groups];
    const [{ work, row }] = tasks as [Task];
    const there = { groupIdx: row.peer, smId };
    const { rows } = await (tasks.length === 1
      ? groups.row({ ...there, slot: work.slot }, options)
      : groups.rows(row.peer, smId, options));
    const [sources, steps] = [new Map(rows), new Map<StepName, Move[]>()];
    for (const { work: each, row: own } of tasks) {
      const source = sources.get(each.slot) ?? initialRow(own.peer, own.firstGroup ?? 0);
      const move = { slot: each.slot, self, own, source };
      add(steps, nextStep(move), move);
    }
    let waitMs = WAIT_MS.idle;
    for (const [name, moves] of steps) {
      if (!group.leads && name !== 'activate') continue;
      const earlyMs = name === 'copy' && row.isEarly === true ? (row.waitMs ?? 0) - ageMs : 0;
      if (earlyMs > 0) return Math.min(WAIT_MS.idle, Math.ceil(earlyMs));
      const isInSource = await this.#step(attempt, name, moves, work);
      // A step in the source makes the next one due, and one in the destination begins a new loop.
      waitMs = isInSource ? 0 : WAIT_MS.min;
    }
    return waitMs;
  }

  /** Resolves with true if the step has changed the source's rows. */
  async #step(
    attempt: Attempt,
    name: StepName,
    moves: readonly Move[],
    memory: CopyMemory,
  ): Promise<boolean> {
    const { smId, options } = attempt;
    const [{ own }] = moves as [Move];
    const there = { groupIdx: own.peer, smId };
    const make = (at: MachineAt, rowOf: (move: Move) => SlotRow): Promise<void> =>
      this.#groups.steps(
        at,
        moves.map((move) => [move.slot, rowOf(move)]),
        options,
      );
    if (name === 'lost')
      throw new GaiosError(
        'STORAGE_DAMAGED',
        'this group has lost a part of the copy: run `gaios slots show`',
      );
    if (name === 'activate' || name === 'discard' || name === 'restart')
      return make(attempt, stepsOfDestination[name]).then(() => false);
    if (name !== 'copy') return make(there, stepsOfSource[name]).then(() => true);
    try {
      await (own.ifEmpty === true
        ? this.#confirmEmpty(attempt, moves)
        : this.#copy(attempt, moves[0]!, memory));
      return false;
    } catch (error) {
      if (!(error instanceof GaiosError) || !FINAL.has(error.code)) throw error;
      const facts = { ...there, slot: moves[0]!.slot, error };
      this.#context.telemetry.log('warn', 'the copy of a slot has failed, so the slot stays', facts);
      const failure = { code: error.code, message: textOf(error) };
      return make(there, ({ source }) => thawed(own.peer, source, failure)).then(() => true);
    }
  }

  async #copy({ groupIdx, smId, options }: Attempt, move: Move, memory: CopyMemory): Promise<void> {
    const { slot, own, source } = move;
    const there = { groupIdx: own.peer, smId, slot, cursor: own.after, revision: source.revision };
    const answer = await this.#pages.next(there, memory, options);
    if (answer === undefined) return;
    const { page, version } = answer;
    if (version !== own.version)
      throw new GaiosError(
        'NOT_DEPLOYED',
        `group ${own.peer} has changed to version ${version} during the copy`,
      );
    const row = copied(move, page);
    const step = page === undefined ? { row } : ({ row, move: 'import', page: page.bytes } as const);
    await this.#groups.step({ groupIdx, smId, slot }, step, options);
  }

  /** The slots that are not empty stay where they are. */
  async #confirmEmpty(attempt: Attempt, moves: readonly Move[]): Promise<void> {
    const { smId, options } = attempt;
    const there = { groupIdx: moves[0]!.own.peer, smId };
    const slots = moves.map(({ slot, source }) => [slot, source.revision] as const);
    const empty = await this.#pages.emptyOnes(there, slots, options);
    const rowsOf = (isEmpty: boolean, rowOf: (move: Move) => SlotRow): [number, SlotRow][] =>
      moves.filter(({ slot }) => empty.has(slot) === isEmpty).map((move) => [move.slot, rowOf(move)]);
    await this.#groups.steps(there, rowsOf(false, stepsOfSource.thaw), options);
    await this.#groups.steps(attempt, rowsOf(true, copied), options);
  }

  /** Keys that a majority still has would return with the slot. So one replica's word is enough only to go on. */
  async #drop({ groupIdx, smId, options }: Attempt, { work, row }: Task): Promise<void> {
    const at = { groupIdx, smId, slot: work.slot };
    const { digest } = withDigest(await this.#groups.firstPage(at, options));
    if (digest === undefined && (await this.#pages.isEmpty(at, options))) {
      work.idleDrops = 0;
      return this.#groups.step(at, { row: dropped(row) }, options);
    }
    work.idleDrops = work.firstPage === digest ? work.idleDrops + 1 : 0;
    work.firstPage = digest;
    // It goes on slowly, since the class may only be deleting from the end.
    if (work.idleDrops >= IDLE_DROPS_MAX) await sleep(this.#context.clock, WAIT_MS.max);
    return this.#groups.step(at, { row: dropping(row), move: 'drop' }, options);
  }
}
