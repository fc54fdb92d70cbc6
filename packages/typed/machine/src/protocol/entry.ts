/**
 * The values that a machine has in the log (docs/internals/machines.md, "Entries"): three magic bytes, the format, the
 * kind, a nonce of 16 bytes, and the fields of the kind as one CBOR array. Format 2 also has a seed of 16 bytes, and its
 * first field is the version of the class. Format 3 has a revision after that version. The magic bytes keep a stray value
 * from looking like a newer format, which would stall the group.
 */

import { decodeValue } from '@gaios/codec';
import { decodeExcept, encodeOwn } from '@gaios/codec/internal';
import { GaiosError } from '@gaios/sm-base';
import { format1, format2 } from './entry-kinds.ts';
import type { AnyRow, CommandEntry, CommandsEntry, Entry, Kind } from './entry-kinds.ts';
import { revisionOf, SQL_REVISION } from './revisions.ts';

/** The highest format that this version of Gaios reads. */
export const ENTRY_FORMAT = 3;

const MAGIC = Uint8Array.of(0xff, 0x47, 0x4d);
const FORMAT_AT = 3;
const KIND_AT = 4;
const NONCE_AT = 5;
const SEED_AT = NONCE_AT + 16;
const SEED_END = SEED_AT + 16;

interface Format {
  readonly number: number;
  readonly rows: Readonly<Partial<Record<Kind, AnyRow>>>;
  /** The position of a kind is its number in the log. */
  readonly kinds: readonly Kind[];
  readonly fieldsAt: number;
}

const formatOf = (number: number, rows: object, fieldsAt: number): Format => ({
  number,
  rows,
  kinds: Object.keys(rows) as Kind[],
  fieldsAt,
});

const FORMAT_1 = formatOf(1, format1, SEED_AT);
const FORMAT_2 = formatOf(2, format2, SEED_END);
const FORMAT_3 = formatOf(3, format2, SEED_END);

/**
 * Writes the lowest format that can hold the entry. Draws a new nonce and seed for each call. `random.nextInteger` has 53
 * random bits.
 */
export const encodeEntry = (entry: Entry, random: { nextInteger(): number }): Uint8Array => {
  const { version, kind } = entry;
  const revision = kind === 'switch' ? Math.max(revisionOf(entry), 2) : revisionOf(entry);
  const strict = revision === 1 ? FORMAT_2 : FORMAT_3;
  const { number, rows, kinds, fieldsAt } = version === undefined ? FORMAT_1 : strict;
  const own = (rows[kind] as AnyRow).fields(entry);
  const fields = number === 1 ? own : number === 2 ? [version, ...own] : [version, revision, ...own];
  const value = encodeOwn(fields, fieldsAt);
  value.set(MAGIC);
  value[FORMAT_AT] = number;
  value[KIND_AT] = kinds.indexOf(kind);
  for (let at = NONCE_AT; at < fieldsAt; at += 4) {
    const bits = random.nextInteger() >>> 0;
    for (let i = 0; i < 4; i++) value[at + i] = bits >>> (8 * i);
  }
  return value;
};

/** Another strict entry with the nonce and the seed of `value`, so that it leads to the same ids and random numbers. */
export const rewriteEntry = (value: Uint8Array, entry: Entry): Uint8Array => {
  const rewritten = encodeEntry(entry, { nextInteger: () => 0 });
  rewritten.set(value.subarray(NONCE_AT, SEED_END), NONCE_AT);
  return rewritten;
};

/**
 * Undefined if the bytes are no entry, on which all replicas agree.
 * @throws GaiosError MACHINE_VERSION_NEWER, since other replicas may understand the entry
 */
export const decodeEntry = (value: Uint8Array): Entry | undefined => {
  if (value[0] !== MAGIC[0] || value[1] !== MAGIC[1] || value[2] !== MAGIC[2]) return undefined;
  const format = value[FORMAT_AT] ?? 0;
  if (format > ENTRY_FORMAT) throw newer(`format ${format}`, format);
  if (format === 0) return undefined;
  const { rows, kinds, fieldsAt } = format === 1 ? FORMAT_1 : FORMAT_2;
  const kind = kinds[value[KIND_AT] ?? -1];
  // An argument or a caller is only decoded further. The bytes in other kinds may be stored, and must be copies.
  const views = kind === 'command' || kind === 'commands' || kind === 'shared';
  const fields = decoded(value.subarray(fieldsAt), { views })?.value;
  if (!Array.isArray(fields)) return undefined;
  const row = kind && rows[kind];
  if (format === 1) return row?.entry(fields);
  // A later release may add kinds to this format, for features that this one lacks.
  if (row === undefined) throw newer(`kind ${value[KIND_AT]} of format ${format}`, format);
  const version: unknown = fields.shift();
  if (!Number.isSafeInteger(version) || (version as number) < 0) return undefined;
  const revision = format === 2 ? 1 : revisionIn(fields.shift());
  const entry = revision === undefined ? undefined : row.entry(fields);
  if (entry === undefined || (kind === 'switch' && format === 2)) return undefined;
  const versioned: { version?: number | undefined; revision?: number | undefined } = entry;
  versioned.version = version as number;
  if (format > 2) versioned.revision = revision;
  return entry;
};

/** @throws GaiosError MACHINE_VERSION_NEWER */
const revisionIn = (field: unknown): number | undefined => {
  if (!Number.isSafeInteger(field) || (field as number) < 2) return undefined;
  if ((field as number) > SQL_REVISION) throw newer(`revision ${field as number} of the rules`, ENTRY_FORMAT);
  return field as number;
};

const newer = (what: string, version: number): GaiosError =>
  new GaiosError(
    'MACHINE_VERSION_NEWER',
    `the entry has ${what}, which this version of Gaios cannot read: upgrade Gaios on this node`,
    { facts: { version } },
  );

/** The kind that a strict entry claims to have, without decoding it. */
export const kindOf = (value: Uint8Array): Kind | undefined => FORMAT_2.kinds[value[KIND_AT] ?? -1];

/** The nonce of an entry, as 32 hex digits. */
export const nonceOf = (value: Uint8Array): string =>
  value.subarray(NONCE_AT, SEED_AT).reduce((text, byte) => text + HEX[byte]!, '');

/** The first 32 bits of that nonce. */
export const shortNonceOf = (value: Uint8Array): number =>
  value[NONCE_AT]! |
  (value[NONCE_AT + 1]! << 8) |
  (value[NONCE_AT + 2]! << 16) |
  (value[NONCE_AT + 3]! << 24);

const HEX = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'));

/** The seed of an entry of format 2. It is no part of any id, so callers cannot predict what handlers draw from it. */
export const seedOf = (value: Uint8Array): Uint8Array => value.subarray(SEED_AT, SEED_END);

/** The commands of an entry of either format. */
export const commandsOf = (entry: Entry | undefined): readonly CommandEntry[] =>
  entry?.kind === 'command' ? [entry] : partsOf(entry).flatMap(({ commands }) => commands);

/** The commands of an entry of format 2, by session and caller. */
export const partsOf = (entry: Entry | undefined): readonly CommandsEntry[] => {
  if (entry?.kind === 'shared') return entry.parts;
  return entry?.kind === 'commands' ? [entry] : [];
};

/** Undefined if the bytes are no value. Any other error is this replica's own, and must not become a verdict. */
export const decoded = (
  bytes: Uint8Array,
  options?: { views?: boolean; encodedField?: string | undefined },
): { readonly value: unknown } | undefined => {
  try {
    const field = options?.encodedField;
    return { value: field === undefined ? decodeValue(bytes, options) : decodeExcept(bytes, field) };
  } catch (error) {
    if (error instanceof GaiosError) return undefined;
    throw error;
  }
};

/** An entry as plain data for people, with its arguments and outcomes decoded. Never throws. */
export const describeEntry = (value: Uint8Array): Readonly<Record<string, unknown>> => {
  let entry: Entry | undefined;
  try {
    entry = decodeEntry(value);
  } catch {
    return { kind: 'newer', version: value[FORMAT_AT] };
  }
  if (entry === undefined) return { kind: 'undecodable' };
  if (entry.kind === 'open') return { ...entry, session: nonceOf(value) };
  if (entry.kind === 'switch') return { ...entry, bytes: entry.bytes.length };
  if (entry.kind === 'performed') {
    const effects = entry.effects.map(([at, id, outcome]) => [
      at,
      id,
      ...(outcome ? [decoded(outcome)?.value] : []),
    ]);
    return { ...entry, effects };
  }
  if (entry.kind === 'delivery')
    return {
      ...entry,
      messages: entry.messages.map(([id, name, payload]) => [id, name, decoded(payload)?.value]),
    };
  if (entry.kind === 'channel' && entry.step === 'delivered')
    return { ...entry, outcomes: entry.outcomes.map(([id, outcome]) => [id, decoded(outcome)?.value]) };
  if (entry.kind === 'shared') {
    // For a reader it is a list of commands, each with its own caller.
    const commands = entry.parts.flatMap((part) =>
      part.commands.map((each) => ({ ...describeCommand(each), owner: part.owner, ...callerOf(part) })),
    );
    return { kind: 'commands', commands, version: entry.version };
  }
  const commands = commandsOf(entry).map(describeCommand);
  if (commands.length === 0) return { ...entry };
  const { version } = entry;
  const caller = entry.kind === 'commands' && callerOf(entry);
  if (commands.length > 1) return { ...entry, commands, ...caller };
  return { ...commands[0], ...caller, ...(version === undefined ? {} : { version }) };
};

const describeCommand = (command: CommandEntry): object => ({
  ...command,
  argument: decoded(command.argument)?.value,
});

const callerOf = ({ caller }: CommandsEntry): object | undefined =>
  caller && { caller: decoded(caller)?.value };
