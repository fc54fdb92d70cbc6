/** The kinds of entries, and their fields in each format. The order of the rows is stored: add a new kind at the end. */

import { isChannelEntry, isDelivery, isPause } from './messages.ts';
import type { ChannelEntry, PauseEntry } from './messages.ts';
import {
  isSequence,
  isSessionId,
  SESSION_WINDOW,
  WIDE_WINDOW,
  type Idempotency,
  type DeliveryEntry,
} from '@gaios/handles/internal';

export interface CommandEntry {
  readonly kind: 'command';
  readonly name: string;
  /** The output of the schema, encoded. */
  readonly argument: Uint8Array;
  /** '' for a command without a session, whose `number` and `floor` are 0. */
  readonly session: string;
  readonly number: number;
  readonly floor: number;
  /** Only in format 2: the command runs even if the outbox is full. */
  readonly ignoresBacklog?: boolean;
  /** Only for a strict machine. */
  readonly idempotency?: Idempotency | undefined;
}

/** Only in format 2. */
interface Owned {
  /** The subject to whom the session belongs; '' or absent for none. */
  readonly owner?: string | undefined;
}

/** One or more commands of one `session`. All get the `floor` of the last. */
export interface CommandsEntry extends Owned {
  readonly kind: 'commands';
  /** The encoded `Caller` of them all. */
  readonly caller?: Uint8Array | undefined;
  readonly commands: readonly CommandEntry[];
}

/** The commands of several sessions or callers, which run in this order. It is written only under revision 2. */
export interface SharedEntry {
  readonly kind: 'shared';
  readonly parts: readonly CommandsEntry[];
}

/**
 * An entry of the outbox. The id tells it from one that got the same position after a repair. In format 2 it has the
 * encoded `EffectOutcome`.
 */
export type EffectRef = readonly [position: number, id: string, outcome?: Uint8Array];

/** Puts a version of a strict class in force. */
export interface UpgradeEntry {
  readonly kind: 'upgrade';
  /** The version whose state is migrated; 0 for the first entry of a new machine. */
  readonly from: number;
  readonly to: number;
  /** The shape of the state, or the steps of the schema, as the proposer's class has them. */
  readonly fields: readonly string[];
  /** The commands that every voter has. */
  readonly commands: readonly string[];
  readonly revision?: number | undefined;
}

/** Puts a release in force. Only in format 3. */
export interface SwitchEntry {
  readonly kind: 'switch';
  /** The number of the target, which later entries name as their version. */
  readonly to: number;
  readonly hash: string;
  /** The packed release. */
  readonly bytes: Uint8Array;
  readonly label?: string | undefined;
  /** An operator has accepted what a trial reports as `needsConfirmation`. */
  readonly isConfirmed?: boolean | undefined;
}

export interface DeadLettersEntry {
  readonly kind: 'deadLetters';
  readonly action: 'retry' | 'drop';
  readonly ids: readonly number[];
}

/** Moves the clock of durations. `after` is the number of advances before it. */
export interface AdvanceEntry {
  readonly kind: 'advance';
  readonly after: number;
  readonly byMs: number;
  /** The durations start that were among the first so many timers set. The leader had executed these when it measured. */
  readonly startsUpTo: number;
}

/** Erases what the machine keeps of calls that are at least `ageMs` old, and the events up to this number. */
export interface PurgeEntry {
  readonly kind: 'purge';
  readonly ageMs: number;
  readonly events: number;
}

type Body =
  | CommandEntry
  | CommandsEntry
  | SharedEntry
  | ({ readonly kind: 'open' } & Owned)
  | ({ readonly kind: 'close'; readonly session: string } & Owned)
  | { readonly kind: 'tick' }
  | { readonly kind: 'performed'; readonly effects: readonly EffectRef[] }
  | { readonly kind: 'groups'; readonly groups: number }
  | UpgradeEntry
  /** Every voter has these commands, which were added without a new version. */
  | { readonly kind: 'deployed'; readonly commands: readonly string[] }
  | DeadLettersEntry
  | DeliveryEntry
  | ChannelEntry
  | PauseEntry
  | AdvanceEntry
  | SwitchEntry
  | PurgeEntry
  /** Ends the refusals that skips have recorded. */
  | { readonly kind: 'allow' };

export type Entry = Body & {
  /** Only in format 2: the strict version that was in force when the entry was made; 0 if there was none. */
  readonly version?: number | undefined;
  /** Only in format 3: the revision of the rules that is in force from this entry on. */
  readonly revision?: number | undefined;
};

export type Kind = Entry['kind'];

interface Row<E> {
  readonly fields: (entry: E) => readonly unknown[];
  /** Undefined if the fields are not those of this kind. */
  readonly entry: (fields: readonly unknown[]) => E | undefined;
}

export type AnyRow = Row<Entry>;
type Rows<K extends Kind> = { readonly [Each in K]: Row<Extract<Body, { kind: Each }>> };

export const format1: Rows<'command' | 'open' | 'close' | 'tick' | 'performed' | 'groups'> = {
  command: {
    fields: ({ name, argument, session, number, floor }) => [name, argument, session, number, floor],
    entry: ([name, argument, session, number, floor]) =>
      isCommand(name, argument, session, number, floor, SESSION_WINDOW)
        ? ({ kind: 'command', name, argument, session, number, floor } as CommandEntry)
        : undefined,
  },
  open: { fields: () => [], entry: () => ({ kind: 'open' }) },
  close: {
    fields: ({ session }) => [session],
    entry: ([session]) => (isSessionId(session) ? { kind: 'close', session } : undefined),
  },
  tick: { fields: () => [], entry: () => ({ kind: 'tick' }) },
  performed: {
    fields: ({ effects }) => effects.map(([position, id]) => [position, id]),
    entry: (effects) => (effects.every(isEffectRef) ? { kind: 'performed', effects } : undefined),
  },
  groups: {
    fields: ({ groups }) => [groups],
    entry: ([groups]) => (isPositive(groups) ? { kind: 'groups', groups } : undefined),
  },
};

/** For a kind whose only field is a map with the properties of its entry. */
const asObject = <E extends Entry>(
  kind: E['kind'],
  isValid: (fields: Record<string, unknown>) => boolean,
): Row<E> => ({
  fields: ({ kind: _kind, version: _version, revision: _revision, ...fields }: Entry) => [fields],
  entry: ([fields]) =>
    typeof fields === 'object' && fields !== null && isValid({ ...fields })
      ? ({ ...fields, kind } as E)
      : undefined,
});

export const format2: Rows<Exclude<Kind, 'command'>> = {
  commands: {
    fields: ({ commands, owner = '', caller }) => [
      commands[0]?.session,
      commands.at(-1)?.floor,
      owner,
      caller,
      ...commands.map(({ name, argument, number, ignoresBacklog = false, idempotency }) => {
        if (idempotency !== undefined) return [name, argument, number, ignoresBacklog, idempotency];
        return ignoresBacklog ? [name, argument, number, true] : [name, argument, number];
      }),
    ],
    entry: ([session, floor, owner, caller, ...rows]) => {
      if (typeof owner !== 'string' || (caller !== undefined && !isBytes(caller))) return undefined;
      const commands: CommandEntry[] = [];
      for (const row of rows) {
        const [name, argument, number, ignoresBacklog = false, idempotency] = Array.isArray(row)
          ? (row as unknown[])
          : [];
        if (
          !isCommand(name, argument, session, number, floor, WIDE_WINDOW) ||
          typeof ignoresBacklog !== 'boolean'
        )
          return undefined;
        if (idempotency !== undefined && !(areNames(idempotency) && idempotency.length === 2))
          return undefined;
        commands.push({
          kind: 'command',
          name,
          argument,
          session,
          number,
          floor,
          ignoresBacklog,
          idempotency,
        } as CommandEntry);
      }
      return commands.length > 0 ? { kind: 'commands', commands, owner, caller } : undefined;
    },
  },
  open: {
    fields: ({ owner = '' }) => [owner],
    entry: ([owner]) => (typeof owner === 'string' ? { kind: 'open', owner } : undefined),
  },
  close: {
    fields: ({ session, owner = '' }) => [session, owner],
    entry: ([session, owner]) =>
      isSessionId(session) && typeof owner === 'string' ? { kind: 'close', session, owner } : undefined,
  },
  tick: format1.tick,
  performed: {
    fields: ({ effects }) => effects,
    entry: (effects) =>
      effects.every((each): each is EffectRef => isEffectRef(each) && isBytes(each[2]))
        ? { kind: 'performed', effects }
        : undefined,
  },
  groups: format1.groups,
  upgrade: {
    fields: ({ from, to, fields, commands }) => [from, to, fields, commands],
    entry: ([from, to, fields, commands]) =>
      isCount(from) && isPositive(to) && from < to && areNames(fields) && areNames(commands)
        ? { kind: 'upgrade', from, to, fields, commands }
        : undefined,
  },
  deployed: {
    fields: ({ commands }) => commands,
    entry: (commands) => (areNames(commands) ? { kind: 'deployed', commands } : undefined),
  },
  deadLetters: {
    fields: ({ action, ids }) => [action, ...ids],
    entry: ([action, ...ids]) =>
      (action === 'retry' || action === 'drop') && ids.every(isPositive)
        ? { kind: 'deadLetters', action, ids }
        : undefined,
  },
  delivery: asObject('delivery', isDelivery),
  channel: asObject('channel', isChannelEntry),
  pause: asObject('pause', isPause),
  advance: {
    fields: ({ after, byMs, startsUpTo }) => [after, byMs, startsUpTo],
    entry: ([after, byMs, startsUpTo]) =>
      isCount(after) && isCount(byMs) && isCount(startsUpTo)
        ? { kind: 'advance', after, byMs, startsUpTo }
        : undefined,
  },
  switch: asObject(
    'switch',
    ({ to, hash, bytes, label = '', isConfirmed = false }) =>
      isPositive(to) && areNames([hash, label]) && isBytes(bytes) && typeof isConfirmed === 'boolean',
  ),
  allow: { fields: () => [], entry: () => ({ kind: 'allow' }) },
  purge: asObject('purge', ({ ageMs, events }) => isCount(ageMs) && isCount(events)),
  shared: {
    fields: ({ parts }) => parts.map(format2.commands.fields),
    entry: (rows) => {
      const parts = rows.map((row) => (Array.isArray(row) ? format2.commands.entry(row) : undefined));
      return parts.length > 0 && parts.every((part) => part !== undefined)
        ? { kind: 'shared', parts }
        : undefined;
    },
  },
};

/** The id of a session is the nonce of the entry that opened it. */
const isCommand = (
  name: unknown,
  argument: unknown,
  session: unknown,
  number: unknown,
  floor: unknown,
  window: number,
): boolean =>
  typeof name === 'string' &&
  isBytes(argument) &&
  (session === '' || isSequence(session, number, floor, window));

const isPositive = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) > 0;
const isCount = (value: unknown): value is number => value === 0 || isPositive(value);
const isBytes = (value: unknown): value is Uint8Array => ArrayBuffer.isView(value);
const isEffectRef = (value: unknown): value is EffectRef =>
  Array.isArray(value) && isPositive(value[0]) && typeof value[1] === 'string';
const areNames = (value: unknown): value is readonly string[] =>
  Array.isArray(value) && value.every((each) => typeof each === 'string');
