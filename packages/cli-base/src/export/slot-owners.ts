/**
 * Decides which data an export leaves out, so that it has each key once. While a slot moves, both groups have some of its
 * keys, but only one of them owns it (docs/internals/slots.md).
 */

import { GaiosError } from '@gaios/sm-base';
import { ranges } from '@gaios/sm-base/internal';
import {
  conflictLines,
  hasArrived,
  initialRow,
  slotConflicts,
  type SlotRow,
  type SlotTable,
} from '@gaios/engine/internal';
import { CliError } from '../failure.ts';

export class SlotOwners {
  readonly #read: (groupIdx: number) => Promise<SlotTable>;
  readonly #tables = new Map<number, SlotTable>();
  /** The result of `foreignIn`, by group. */
  readonly #foreign = new Map<number, readonly number[]>();

  /** `read` gives the table of a group at the moment of the export. */
  constructor(read: (groupIdx: number) => Promise<SlotTable>) {
    this.#read = read;
  }

  /** The slots of which this group may have keys, although another group owns them. `table` is the group's own. */
  async foreignIn(groupIdx: number, smId: number, table: SlotTable): Promise<number[]> {
    this.#tables.set(groupIdx, table);
    const foreign: number[] = [];
    for (const [slot, row] of table.get(smId) ?? [])
      if (await this.#isForeign({ groupIdx, smId, slot }, row)) foreign.push(slot);
    this.#foreign.set(groupIdx, foreign);
    return foreign.toSorted((a, b) => a - b);
  }

  /** Call this after an export of all groups. @throws CliError if they are not of one moment, so that keys are doubled or missing */
  async checkWhole(smId: number): Promise<void> {
    // The loop also visits the tables that it adds.
    for (const table of this.#tables.values())
      for (const [slot, { peer, firstGroup = peer }] of table.get(smId) ?? [])
        for (const groupIdx of [peer, firstGroup]) await this.#tableOf(groupIdx, slot);
    const conflicts = slotConflicts(this.#tables).filter(
      (conflict) => conflict.smId === smId && conflict.owners.length !== 1,
    );
    // Running nodes may have given a later table of a group than the one by which a slot was left out.
    const missed = [...this.#foreign].flatMap(([groupIdx, slots]) =>
      slots.filter((slot) => this.#isTakenOver({ groupIdx, smId, slot })),
    );
    if (conflicts.length + missed.length === 0) return;
    const problems =
      conflicts.length > 0 ? conflictLines(conflicts) : [`slot ${ranges(missed)} has just moved`];
    throw new CliError(
      `nothing was exported, because the groups are not of one moment: ${problems.join('; ')}. Export another backup or an earlier time, or each group by itself with --group`,
    );
  }

  async #isForeign(at: SlotAt, row: SlotRow): Promise<boolean> {
    if (row.state !== 'arriving') return row.state === 'dropping';
    if (row.isCopied !== true) return row.after !== undefined;
    await this.#tableOf(row.peer, at.slot);
    return !this.#isTakenOver(at);
  }

  /** Whether the group has a whole copy of the slot, which its source has released. */
  #isTakenOver({ groupIdx, smId, slot }: SlotAt): boolean {
    const rowIn = (of: number): SlotRow | undefined => this.#tables.get(of)?.get(smId)?.get(slot);
    const row = rowIn(groupIdx);
    if (row?.state !== 'arriving') return false;
    return hasArrived(rowIn(row.peer) ?? initialRow(row.peer, row.peer), groupIdx, row);
  }

  async #tableOf(groupIdx: number, slot: number): Promise<void> {
    if (this.#tables.has(groupIdx)) return;
    const table = await this.#read(groupIdx).catch((cause: unknown) => {
      if (!(cause instanceof GaiosError) || cause.code !== 'UNKNOWN_GROUP') throw cause;
      throw new CliError(
        `nothing was exported, because it takes group ${groupIdx} to tell who owns slot ${slot}. Export another backup or time, or use --all-groups on a backup that has that group`,
      );
    });
    this.#tables.set(groupIdx, table);
  }
}

interface SlotAt {
  readonly groupIdx: number;
  readonly smId: number;
  readonly slot: number;
}
