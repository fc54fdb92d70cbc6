/**
 * Checks the promise of each consistency level (docs/requests.md, "What a read sees"), in true time. When a read is
 * called, the checker notes what it must see, based on everything that was answered anywhere before. The workload
 * checks that the read saw exactly the instances up to the one that it names.
 */

import { violated } from './violation.ts';

export type ReadLevel = 'linearizable' | 'lease' | 'bounded' | 'session' | 'local';

export interface ReadCall {
  readonly id: number;
  readonly groupIdx: number;
  readonly level: ReadLevel;
  /** In true time. */
  readonly calledMs: number;
  /** Identifies the process that is asked. */
  readonly incarnation: string;
  /** Calls `readBarrier`, which does not query a machine. */
  readonly isBarrier: boolean;
  /** The machine that is asked, if there may be several. */
  readonly smId?: number;
  /** For bounded reads. */
  readonly boundMs: number;
  /** For session reads: the last instance that the session saw. */
  readonly sawUpTo: number;
  /** For session reads: the session belongs to another incarnation of the group. */
  readonly isForeign: boolean;
}

export interface ReadsOptions {
  /** Clocks keep their drift bound, and clients use lease reads. */
  readonly leases: boolean;
  /** Whether this incarnation of a replica (or one of its machines) has executed all known operations up to an instance. */
  readonly hasExecuted: (incarnation: string, groupIdx: number, instanceId: number, smId?: number) => boolean;
}

/** The time at which an instance was first known to be chosen. Both numbers rise. */
interface Seen {
  readonly atMs: number;
  readonly instanceId: number;
}

interface Open extends ReadCall {
  /** The read must see at least the instances up to this one. */
  readonly least: number;
}

/** Errors that are allowed for every call. */
const COMMON = [
  'TIMEOUT',
  'NO_QUORUM',
  'ABORTED',
  'OVERLOADED',
  'CLOSED',
  'GROUP_STOPPED',
  'GROUP_STALLED',
] as const;

/** Errors that are allowed for calls that wait for other nodes. Those do not answer a node that was removed. */
const WAITING = [...COMMON, 'NOT_A_MEMBER'] as const;

const LEVEL_CODES: Readonly<Record<ReadLevel, readonly string[]>> = {
  linearizable: WAITING,
  lease: [...WAITING, 'NO_LEASE'],
  bounded: WAITING,
  session: WAITING,
  local: COMMON,
};

export class Reads {
  readonly #options: ReadsOptions;
  readonly #seen = new Map<number, Seen[]>();
  readonly #open = new Map<number, Open>();
  /** The last instance at which a process answered a read of a machine, by incarnation, group and machine. */
  readonly #last = new Map<string, number>();
  /** Number of answers by level. */
  readonly answers: Record<ReadLevel, number> = {
    linearizable: 0,
    lease: 0,
    bounded: 0,
    session: 0,
    local: 0,
  };

  constructor(options: ReadsOptions) {
    this.#options = options;
  }

  /** This instance was executed somewhere, or a read was answered at it. So it is chosen. */
  seen(groupIdx: number, instanceId: number, atMs: number): void {
    const all = this.#seen.get(groupIdx) ?? [];
    this.#seen.set(groupIdx, all);
    if (instanceId > (all.at(-1)?.instanceId ?? 0)) all.push({ atMs, instanceId });
  }

  /** The process has deleted its replica of the group. Local reads of a later one may see less. */
  dropped(incarnation: string, groupIdx: number): void {
    for (const key of this.#last.keys())
      if (key.startsWith(`${incarnation}/${groupIdx}/`)) this.#last.delete(key);
  }

  began(call: ReadCall): void {
    this.#open.set(call.id, { ...call, least: this.#leastOf(call) });
  }

  /** `isRemoved`: when the read arrived, its node had stored its own removal from the group. */
  answered(id: number, instanceId: number, atMs: number, isRemoved = false): void {
    const read = this.#take(id);
    const { groupIdx, level, isBarrier, incarnation, least, smId } = read;
    const name = `${isBarrier ? 'a read barrier' : 'a read'} of group ${groupIdx} at level ${level}, #${id}`;
    this.answers[level]++;
    if (instanceId < least)
      violated('reads', `${name} is answered at ${instanceId}, but ${least} was seen before`);
    if (isRemoved) violated('reads', `${name} is answered by a node that knows of its removal`);
    if (read.isForeign)
      violated(
        'reads',
        `${name} is answered although its session belongs to another incarnation of the group`,
      );
    if (level === 'lease' && !this.#options.leases) {
      violated('reads', `${name} is answered, although leases are not read by`);
    }
    if (
      !this.#options.hasExecuted(
        `${incarnation}/${groupIdx}`,
        groupIdx,
        instanceId,
        isBarrier ? undefined : smId,
      )
    ) {
      violated('reads', `${name} is answered at ${instanceId}, which its node has not executed`);
    }
    if (!isBarrier) this.#goesOn(`${incarnation}/${groupIdx}/${smId ?? 0}`, instanceId, name);
    this.seen(groupIdx, instanceId, atMs);
  }

  failed(id: number, code: string): void {
    const { level, isForeign, groupIdx } = this.#take(id);
    if (LEVEL_CODES[level].includes(code) || (isForeign && code === 'FOREIGN_SESSION')) return;
    violated('reads', `a read of group ${groupIdx} at level ${level}, #${id}, fails with ${code}`);
  }

  /** Within one incarnation, reads never go back, at any level. */
  #goesOn(incarnation: string, instanceId: number, name: string): void {
    const last = this.#last.get(incarnation) ?? 0;
    if (instanceId < last) {
      violated(
        'reads',
        `${name} is answered by ${incarnation} at ${instanceId}, and one before it at ${last}`,
      );
    }
    this.#last.set(incarnation, instanceId);
  }

  #leastOf({ groupIdx, level, calledMs, boundMs, sawUpTo }: ReadCall): number {
    if (level === 'local') return 0;
    if (level === 'session') return sawUpTo;
    if (level !== 'bounded') return this.#seen.get(groupIdx)?.at(-1)?.instanceId ?? 0;
    // If clocks exceed their bound, bounded reads promise nothing.
    if (!this.#options.leases) return 0;
    return this.#seen.get(groupIdx)?.findLast(({ atMs }) => atMs < calledMs - boundMs)?.instanceId ?? 0;
  }

  #take(id: number): Open {
    const read = this.#open.get(id) ?? violated('reads', `read ${id} ends twice, or never began`);
    this.#open.delete(id);
    return read;
  }
}
