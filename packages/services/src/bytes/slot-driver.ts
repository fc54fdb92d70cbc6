/**
 * Makes the steps of moves (docs/internals/slots.md). The leader of the destination drives a move, and the source alone
 * decides it. A driver keeps nothing that a move needs, and any number of them may run: each step replaces a row only if
 * that has not changed since it was read.
 */

import type { AttemptOptions } from '@gaios/machine/caller';
import { GaiosError, type ErrorCode } from '@gaios/sm-base';
import { isOpenRow, isReleased, reasonOf, sleep } from '@gaios/engine/internal';
import type { ServedGroup, SlotRow, SlotTable } from '@gaios/engine/internal';
import type { MachinesContext } from '../machines/context.ts';
import type { SlotAt, SlotGroups } from './slot-groups.ts';

/** The time for one request, ms. It doubles after each failure, since a page may be slow and yet sound. */
const STEP_MS = { min: 2_000, max: 60_000 };
/** The wait after a step, and the longest one after a failure, ms. */
const WAIT_MS = { min: 20, max: 500 };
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
  'VALUE_TOO_LARGE',
] as const);

/** What a leader remembers of an open row, across its revisions. */
interface Work {
  /** The revision for which a loop runs. */
  revision: number;
  problem?: string | undefined;
  firstPage?: Uint8Array;
  idleDrops: number;
}

interface Led {
  /** The table for whose rows the work has been started. */
  table: SlotTable | undefined;
  /** By `smId/slot`. */
  readonly works: Map<string, Work>;
  warnedMs: number;
}

/** What `exportSlot` has thrown may quote users' data, so only the node's log has it. */
const textOf = (error: unknown): string =>
  error instanceof GaiosError && error.code === 'MACHINE_QUERY_FAILED'
    ? "exportSlot has thrown; see the nodes' logs for the cause"
    : error instanceof GaiosError && error.code === 'GROUP_STALLED'
      ? 'a group is stalled'
      : reasonOf(error);

export class SlotDriver {
  readonly #context: MachinesContext;
  readonly #groups: SlotGroups;
  readonly #led = new WeakMap<ServedGroup, Led>();
  #isClosed = false;

  constructor(context: MachinesContext, groups: SlotGroups) {
    this.#context = context;
    this.#groups = groups;
  }

  close(): void {
    this.#isClosed = true;
  }

  /** The steps of this group that keep failing. Only its leader knows them. */
  problems(group: ServedGroup): string[] {
    return [...(this.#led.get(group)?.works.values() ?? [])].flatMap(({ problem }) => problem ?? []);
  }

  changed(group: ServedGroup): void {
    const table = group.executor.slots;
    if (table.size === 0 || this.#isClosed) return;
    if (!group.leads) return void this.#led.delete(group);
    const led = this.#led.get(group) ?? {
      table: undefined,
      works: new Map<string, Work>(),
      warnedMs: -Infinity,
    };
    if (led.table === table) return;
    this.#led.set(group, Object.assign(led, { table }));
    for (const [smId, rows] of table)
      for (const [slot, row] of rows) {
        if (!isOpenRow(row) && led.works.size === 0) continue;
        const id = `${smId}/${slot}`;
        if (!isOpenRow(row)) led.works.delete(id);
        else if (led.works.get(id)?.revision !== row.revision) {
          const work = Object.assign(led.works.get(id) ?? { idleDrops: 0 }, { revision: row.revision });
          led.works.set(id, work);
          void this.#drive(group, led, work, { groupIdx: group.groupIdx, smId, slot }, row);
        }
      }
  }

  /** Works until the row is replaced. The next row gets a loop of its own, so a slow peer never delays a thaw. */
  async #drive(group: ServedGroup, led: Led, work: Work, at: SlotAt, row: SlotRow): Promise<void> {
    const { clock, groups } = this.#context;
    const isDue = (): boolean =>
      !this.#isClosed &&
      groups.at(at.groupIdx) === group &&
      this.#led.get(group) === led &&
      group.executor.slots.get(at.smId)?.get(at.slot)?.revision === row.revision;
    const sinceMs = clock.monotonicMs();
    for (let failures = 0; isDue();) {
      const ageMs = clock.monotonicMs() - sinceMs;
      const options = { timeoutMs: Math.min(STEP_MS.max, STEP_MS.min * 2 ** failures) };
      let goesOn = false;
      try {
        if (row.state === 'arriving') goesOn = await this.#receive(at, row, options);
        else if (row.state === 'dropping') await this.#drop(at, row, work, options);
        else if (ageMs >= (row.pauseMs ?? 0)) await this.#thaw(at, row, undefined, options);
        failures = 0;
        if (work.idleDrops < IDLE_DROPS_MAX) work.problem = undefined;
        else this.#report(led, work, at, row, "the class's drop seems to delete nothing");
      } catch (error) {
        failures++;
        const isOld =
          clock.monotonicMs() - sinceMs >= TROUBLE_MS + (row.state === 'leaving' ? (row.pauseMs ?? 0) : 0);
        if (isOld && isDue()) this.#report(led, work, at, row, textOf(error), error);
      }
      if (!goesOn && isDue()) await sleep(clock, Math.min(WAIT_MS.max, WAIT_MS.min * 2 ** failures));
    }
  }

  #report(led: Led, work: Work, at: SlotAt, { state }: SlotRow, why: string, error?: unknown): void {
    const { clock, telemetry } = this.#context;
    work.problem = `slot ${at.slot} of machine ${at.smId} is still ${state}: ${why}`;
    if (clock.monotonicMs() < led.warnedMs + WARN_MS) return;
    led.warnedMs = clock.monotonicMs();
    telemetry.log('warn', work.problem, { ...at, error });
  }

  /** One step of the destination. Resolves with true if it has changed the source's row, so that the next step is due. */
  async #receive(here: SlotAt, own: SlotRow, options: AttemptOptions): Promise<boolean> {
    const { epoch, peer, pauseMs } = own;
    const [groups, self, there] = [this.#groups, here.groupIdx, { ...here, groupIdx: peer }];
    const { row: source } = await groups.row(there, options);
    // Each step carries the time of its cause, so that no restore to a time has an effect without it.
    const ofOwn = { revision: own.revision, atMs: source.atMs };
    const ofSource = { peer: self, revision: source.revision, atMs: own.atMs };
    // After a repair, the source may have lost its freeze, and then the pages are out of date.
    const hasBegun = own.after !== undefined || own.isCopied === true;
    if (source.state === 'owned' && source.epoch === epoch && !hasBegun) {
      await groups.step(there, { row: { ...ofSource, state: 'leaving', epoch, pauseMs } }, options);
      return true;
    }
    if (source.state === 'leaving' && source.epoch === epoch && source.peer === self) {
      if (own.isCopied === true) {
        await groups.step(there, { row: { ...ofSource, state: 'dropping', epoch: epoch + 1 } }, options);
        return true;
      }
      return this.#copy(here, { ...own, ...ofOwn }, options).then(
        () => false,
        (error: unknown) => this.#giveUp(there, source, error, options),
      );
    }
    if (!isReleased(source, self, own))
      await groups.step(here, { row: { ...ofOwn, state: 'dropping', epoch, peer } }, options);
    else if (own.isCopied === true)
      await groups.step(here, { row: { ...ofOwn, state: 'owned', epoch: epoch + 1, peer: self } }, options);
    else
      throw new GaiosError(
        'STORAGE_DAMAGED',
        'this group has lost a part of the copy: run `gaios slots show`',
      );
    return false;
  }

  async #copy(here: SlotAt, own: SlotRow, options: AttemptOptions): Promise<void> {
    const { page, version } = await this.#groups.page({ ...here, groupIdx: own.peer }, own.after, options);
    if (version !== own.version)
      throw new GaiosError(
        'NOT_DEPLOYED',
        `group ${own.peer} has changed to version ${version} during the copy`,
      );
    if (page === undefined)
      return this.#groups.step(here, { row: { ...own, after: undefined, isCopied: true } }, options);
    return this.#groups.step(
      here,
      { row: { ...own, after: page.last }, move: 'import', page: page.bytes },
      options,
    );
  }

  async #giveUp(there: SlotAt, source: SlotRow, error: unknown, options: AttemptOptions): Promise<true> {
    if (!(error instanceof GaiosError) || !FINAL.has(error.code)) throw error;
    this.#context.telemetry.log('warn', 'the copy of a slot has failed, so the slot stays', {
      ...there,
      error,
    });
    await this.#thaw(there, source, { code: error.code, message: textOf(error) }, options);
    return true;
  }

  #thaw(
    at: SlotAt,
    { epoch, revision }: SlotRow,
    failure: SlotRow['failure'],
    options: AttemptOptions,
  ): Promise<void> {
    const row = { state: 'owned', epoch: epoch + 1, peer: at.groupIdx, revision, atMs: 0, failure } as const;
    return this.#groups.step(at, { row }, options);
  }

  async #drop(at: SlotAt, own: SlotRow, work: Work, options: AttemptOptions): Promise<void> {
    const { page } = await this.#groups.page(at, undefined, options);
    if (page === undefined) return this.#groups.step(at, { row: { ...own, state: 'gone' } }, options);
    const isIdle = work.firstPage !== undefined && Buffer.compare(work.firstPage, page.bytes) === 0;
    work.idleDrops = isIdle ? work.idleDrops + 1 : 0;
    work.firstPage = new Uint8Array(page.bytes);
    // It goes on slowly, since the class may only be deleting from the end.
    if (work.idleDrops >= IDLE_DROPS_MAX) await sleep(this.#context.clock, WAIT_MS.max);
    return this.#groups.step(at, { row: own, move: 'drop' }, options);
  }
}
