/**
 * The values that a `Machine` has in the log: three magic bytes, the version, the kind, a nonce of 16 bytes, and the
 * fields of the kind as one CBOR array. The magic bytes keep a stray value from looking like a newer version, which
 * would stall the group. A new kind or field needs a new version.
 */

import { decodeValue, encodeValue } from '@gaios/codec';
import { GaiosError } from '@gaios/sm-base';
import { SESSION_WINDOW } from './service.ts';

export interface CommandEntry {
  readonly kind: 'command';
  readonly name: string;
  /** The output of the schema, encoded. */
  readonly argument: Uint8Array;
  /** '' for a command without a session, whose `number` and `floor` are 0. */
  readonly session: string;
  readonly number: number;
  readonly floor: number;
}

/** An entry of the outbox. The id tells it from one that got the same position after a repair. */
export type EffectRef = readonly [position: number, id: string];

export type Entry =
  | CommandEntry
  | { readonly kind: 'open' }
  | { readonly kind: 'close'; readonly session: string }
  | { readonly kind: 'tick' }
  | { readonly kind: 'performed'; readonly effects: readonly EffectRef[] }
  | { readonly kind: 'groups'; readonly groups: number };

type Kind = Entry['kind'];
type EntryOf<K extends Kind> = Extract<Entry, { kind: K }>;

interface Row<E> {
  readonly fields: (entry: E) => readonly unknown[];
  /** Undefined if the fields are not those of this kind. */
  readonly entry: (fields: readonly unknown[]) => E | undefined;
}

const rows: { readonly [K in Kind]: Row<EntryOf<K>> } = {
  command: {
    fields: ({ name, argument, session, number, floor }) => [name, argument, session, number, floor],
    entry: ([name, argument, session, number, floor]) =>
      typeof name === 'string' && isBytes(argument) && (session === '' || isSequence(session, number, floor))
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
    fields: ({ effects }) => effects,
    entry: (effects) => (effects.every(isEffectRef) ? { kind: 'performed', effects } : undefined),
  },
  groups: {
    fields: ({ groups }) => [groups],
    entry: ([groups]) => (isPositive(groups) ? { kind: 'groups', groups } : undefined),
  },
};

/** The position of a kind is its number in the log. */
const KINDS: readonly Kind[] = ['command', 'open', 'close', 'tick', 'performed', 'groups'];
const MAGIC = [0xff, 0x47, 0x4d];
const VERSION = 1;
const VERSION_AT = 3;
const KIND_AT = 4;
const NONCE_AT = 5;
const NONCE_BYTES = 16;
const FIELDS_AT = NONCE_AT + NONCE_BYTES;
const UNBOUNDED = { bytesMax: Infinity };

/** Draws a new nonce for each call. `random.nextInteger` has 53 random bits. */
export const encodeEntry = (entry: Entry, random: { nextInteger(): number }): Uint8Array => {
  const fields = encodeValue((rows[entry.kind] as Row<Entry>).fields(entry), UNBOUNDED);
  const value = new Uint8Array(FIELDS_AT + fields.length);
  value.set(MAGIC);
  value[VERSION_AT] = VERSION;
  value[KIND_AT] = KINDS.indexOf(entry.kind);
  for (let at = NONCE_AT; at < FIELDS_AT; at += 4) {
    const bits = random.nextInteger() >>> 0;
    for (let i = 0; i < 4; i++) value[at + i] = bits >>> (8 * i);
  }
  value.set(fields, FIELDS_AT);
  return value;
};

/**
 * Undefined if the bytes are no entry, on which all replicas agree.
 * @throws GaiosError MACHINE_VERSION_NEWER, since other replicas may understand the entry
 */
export const decodeEntry = (value: Uint8Array): Entry | undefined => {
  if (value[0] !== MAGIC[0] || value[1] !== MAGIC[1] || value[2] !== MAGIC[2]) return undefined;
  const version = value[VERSION_AT] ?? 0;
  if (version > VERSION) {
    const detail = `the entry has format ${version}, and this version of Gaios reads up to ${VERSION}`;
    throw new GaiosError('MACHINE_VERSION_NEWER', detail, { facts: { version } });
  }
  const kind = KINDS[value[KIND_AT] ?? -1];
  if (version !== VERSION || kind === undefined) return undefined;
  const fields = decoded(value.subarray(FIELDS_AT))?.value;
  return Array.isArray(fields) ? rows[kind].entry(fields) : undefined;
};

/** The nonce of an entry, as 32 hex digits. */
export const nonceOf = (value: Uint8Array): string =>
  Array.from(value.subarray(NONCE_AT, FIELDS_AT), (byte) => byte.toString(16).padStart(2, '0')).join('');

/** Undefined if the bytes are no value. Any other error is this replica's own, and must not become a verdict. */
export const decoded = (bytes: Uint8Array): { readonly value: unknown } | undefined => {
  try {
    return { value: decodeValue(bytes) };
  } catch (error) {
    if (error instanceof GaiosError) return undefined;
    throw error;
  }
};

/** An entry as plain data for people, with a command's argument decoded. Never throws. */
export const describeEntry = (value: Uint8Array): Readonly<Record<string, unknown>> => {
  let entry: Entry | undefined;
  try {
    entry = decodeEntry(value);
  } catch {
    return { kind: 'newer', version: value[VERSION_AT] };
  }
  if (entry === undefined) return { kind: 'undecodable' };
  if (entry.kind === 'open') return { kind: 'open', session: nonceOf(value) };
  return entry.kind === 'command' ? { ...entry, argument: decoded(entry.argument)?.value } : { ...entry };
};

export const isSessionId = (id: unknown): id is string =>
  typeof id === 'string' && id.length === 2 * NONCE_BYTES;

export const isSequence = (session: unknown, number: unknown, floor: unknown): boolean =>
  isSessionId(session) &&
  isPositive(number) &&
  isPositive(floor) &&
  floor <= number &&
  number - floor < SESSION_WINDOW;

const isPositive = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) > 0;
const isBytes = (value: unknown): value is Uint8Array => ArrayBuffer.isView(value);
const isEffectRef = (value: unknown): value is EffectRef =>
  Array.isArray(value) && isPositive(value[0]) && typeof value[1] === 'string';
