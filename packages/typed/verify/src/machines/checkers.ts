/** Compares the journal of one group with what was seen outside (verify/README.md, "Machines"). */

import type { Outcome } from '@gaios/sm-base';
import { violated } from '@gaios/testkit-base/internal';
import { attachedTo, type Digest } from '@gaios/verify/harness/attachments';
import { checkDigest } from '../harness/attachment-checker.ts';
import type { Line } from './journal.ts';

export interface CommandSeen {
  /** Rises in the order of the calls. */
  readonly id: number;
  /** The process that called it. */
  readonly caller: object;
  /** The journal was known to be this long when it was called. */
  readonly known: number;
  readonly rejects: boolean;
  /** Undefined if its caller has died. */
  end?: { readonly position: number; readonly isRejection: boolean } | { readonly outcome: Outcome };
}

export interface ViewSeen {
  readonly known: number;
  readonly length: number;
  /** The number in its cursor. */
  readonly events: number;
}

export interface WatchSeen {
  /** The number in the cursor that it was given. */
  readonly after: number | undefined;
  readonly known: number;
  /** A command that was called through the same handle, after `watch`. */
  command?: number;
  readonly events: {
    readonly number: number;
    readonly position: number;
    readonly digest: Digest | undefined;
  }[];
  /** How many events a view counted after the watcher had got COMPACTED. */
  compactedAt?: number;
}

export interface AttemptSeen {
  readonly id: string;
  readonly position: number;
  /** The performer has returned, and its signal had not aborted. */
  isDone: boolean;
}

export class Seen {
  readonly commands: CommandSeen[] = [];
  readonly views: ViewSeen[] = [];
  readonly watches: WatchSeen[] = [];
  readonly attempts: AttemptSeen[] = [];
  /** The greatest length of the journal that any answer has shown. */
  known = 0;
  /** The cursor that a watcher got last, on whichever node. */
  cursor: string | undefined;
}

const positionsOf = (journal: readonly Line[], kind: Line['kind']): number[] =>
  journal.flatMap((line, position) => (line.kind === kind ? position : []));

/** A command runs once and in call order, and its caller is told the truth. */
export const checkCommands = (journal: readonly Line[], { commands }: Seen): void => {
  const positions = new Map<number, number>();
  for (const [position, line] of journal.entries()) {
    if (line.kind !== 'command') continue;
    if (positions.has(line.id)) violated('commands', `command ${line.id} has run twice`);
    checkDigest(`command ${line.id}`, line.digest);
    if (line.digest?.[0] !== attachedTo(line.id).attachment?.number)
      violated('values', `command ${line.id} has run without its own attachment`);
    positions.set(line.id, position);
  }
  const last = new Map<object, number>();
  for (const { id, caller, known, rejects, end } of commands) {
    const position = positions.get(id);
    if (end !== undefined && 'position' in end && (end.position !== position || end.isRejection !== rejects))
      violated('commands', `command ${id} has run at ${position}, but was answered ${JSON.stringify(end)}`);
    const outcome = end !== undefined && 'outcome' in end ? end.outcome : 'unknown';
    if (outcome === (position === undefined ? 'executed' : 'not-executed'))
      violated('commands', `the outcome of command ${id} was ${outcome}, which is false`);
    if (position === undefined) continue;
    if (position < known || position < (last.get(caller) ?? 0))
      violated('commands', `command ${id} has run before one that was called earlier`);
    last.set(caller, position);
  }
};

/** The journal only grows. So views are linearizable if each call sees what any answer had shown before it. */
export const checkViews = (journal: readonly Line[], { views }: Seen): void => {
  const emitted = positionsOf(journal, 'emit');
  for (const { known, length, events } of views) {
    if (length < known || length > journal.length)
      violated('views', `a view sees ${length} lines, after ${known} of ${journal.length} were seen`);
    if (events !== emitted.filter((position) => position < length).length)
      violated('views', `the cursor of a view that sees ${length} lines is at event ${events}`);
  }
};

/** A timer fires once, in order and never early. One that was due by the last command has fired. */
export const checkTimers = (journal: readonly Line[]): void => {
  const pending = new Map<string, { readonly set: number; readonly dueMs: number }>();
  let lastCommandMs = 0;
  for (const [position, line] of journal.entries()) {
    if (line.kind === 'command') lastCommandMs = line.nowMs;
    if (line.kind === 'set') pending.set(line.key, { set: position, dueMs: line.dueMs });
    if (line.kind === 'cancel' && pending.delete(line.key) !== line.existed)
      violated('timers', `cancel at ${position} returns ${line.existed}`);
    if (line.kind !== 'fire') continue;
    const [first] = [...pending.values()].toSorted((a, b) => a.dueMs - b.dueMs || a.set - b.set);
    if (pending.get(line.key)?.set !== line.set)
      violated(
        'timers',
        `the timer that was set at ${line.set} fires again, or after it was replaced or cancelled`,
      );
    if (first?.set !== line.set)
      violated('timers', `the timer of ${line.set} fires before that of ${first?.set}`);
    else if (line.nowMs < first.dueMs)
      violated('timers', `the timer of ${line.set} fires ${first.dueMs - line.nowMs} ms early`);
    pending.delete(line.key);
  }
  for (const { set, dueMs } of pending.values())
    if (dueMs <= lastCommandMs) violated('timers', `the timer of ${set} never fires`);
};

/** A watcher sees no gap and no repeat, and is told COMPACTED only if that is so. */
export const checkWatchers = (journal: readonly Line[], { watches }: Seen, eventsMax: number): void => {
  const emitted = positionsOf(journal, 'emit');
  for (const { after, known, command, events, compactedAt } of watches) {
    const [first] = events;
    const start = after ?? (first?.number ?? 1) - 1;
    for (const [index, { number, position, digest }] of events.entries()) {
      checkDigest(`event ${number}`, digest);
      if (number !== start + index + 1 || emitted[number - 1] !== position)
        violated(
          'watchers',
          `event ${start + index + 1} is next, but that of line ${position} comes as ${number}`,
        );
    }
    if (after === undefined && first !== undefined) {
      const own = journal.findIndex((line) => line.kind === 'command' && line.id === command);
      if (first.position < known)
        violated('watchers', `a watcher of the present gets the old event ${first.number}`);
      if (own >= 0 && (emitted[start - 1] ?? -1) > own)
        violated(
          'watchers',
          `a watcher misses an event of command ${command}, which was called after it began`,
        );
    }
    if (compactedAt !== undefined && start + events.length >= compactedAt - eventsMax)
      violated('watchers', `COMPACTED after event ${start + events.length}, of only ${compactedAt}`);
  }
};

/**
 * An effect is performed at least once, under an id of its own. The simulator itself checks that no replay performs it.
 * Timers may add effects until the run ends, so only those up to the last command must be done.
 */
export const checkEffects = (journal: readonly Line[], { attempts }: Seen): void => {
  for (const { id, position } of attempts) {
    const line = journal[position];
    if (line?.kind !== 'add' || line.id !== id)
      violated('effects', `${id} is performed, but line ${position} did not add it`);
  }
  const done = new Set(attempts.filter(({ isDone }) => isDone).map(({ position }) => position));
  const lastCommand = positionsOf(journal, 'command').at(-1) ?? 0;
  const ids = new Set<string>();
  for (const [position, line] of journal.entries()) {
    if (line.kind !== 'add') continue;
    if (ids.has(line.id)) violated('effects', `two effects have the id ${line.id}`);
    ids.add(line.id);
    if (position < lastCommand && !done.has(position))
      violated('effects', `the effect of line ${position} is never performed`);
  }
};
