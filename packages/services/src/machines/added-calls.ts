/**
 * The calls that Gaios 0.10.0 has added to the map do what older calls do, under other names. So whatever guards the older
 * calls must guard them, too: `authorize`, and a subclass (docs/internals/recipes.md, "Added commands").
 */

import { decodeValue } from '@gaios/codec';
import type { Definition } from '@gaios/machine';
import { isOwnMember } from '@gaios/machine/internal';
import { GaiosError } from '@gaios/sm-base';
import type { LocalMachine, SchemaCall } from './local-machine.ts';

export const MAP_SM_ID = 99_000_003;

export interface OlderCall {
  readonly kind: 'command' | 'view';
  readonly name: string;
  readonly argument: object;
}

interface Argument {
  readonly key?: string;
  readonly value?: unknown;
  readonly by?: number;
  readonly ifVersion?: number;
  readonly ttlMs?: number;
  readonly expiresAt?: number;
}

const get = ({ key }: Argument): OlderCall => ({ kind: 'view', name: 'get', argument: { key } });

/** `set` knows no dates, so a date becomes a time to live. A date that has passed also deletes the key. */
const writes = (
  { key, ifVersion, expiresAt, ...given }: Argument,
  value: unknown,
  nowMs: number,
): OlderCall[] => {
  const ttlMs = expiresAt === undefined ? given.ttlMs : Math.max(1, Math.ceil(expiresAt - nowMs));
  const set = { kind: 'command', name: 'set', argument: { key, value, ttlMs, ifVersion } } as const;
  if (expiresAt === undefined || expiresAt > nowMs) return [set];
  return [set, { kind: 'command', name: 'delete', argument: { key, ifVersion } }];
};

const OLDER_CALLS = new Map<string, (argument: Argument, nowMs: number) => OlderCall[]>([
  ['getKeyExpiry', (argument) => [get(argument)]],
  ['setWithExpiry', (argument, nowMs) => writes(argument, argument.value, nowMs)],
  // The value stays as it is, and the caller does not learn it.
  ['setKeyExpiry', (argument, nowMs) => writes(argument, '', nowMs)],
  // The new count is not known yet, so the value is the farthest that such calls can reach. The caller learns the count.
  [
    'incrementCount',
    (argument, nowMs) => [
      ...writes(argument, Math.sign(argument.by || 1) * Number.MAX_SAFE_INTEGER, nowMs),
      get(argument),
    ],
  ],
]);

/** The older calls that do what this added call does. `argument` is the output of its schema, if there is one. */
export const olderCallsOf = (name: string, argument: Uint8Array | undefined, nowMs: number): OlderCall[] =>
  OLDER_CALLS.get(name)?.(Object(argument && decodeValue(argument)) as Argument, nowMs) ?? [];

/** Whether a member is an added call of the map. A user's class may have its own member of that name. */
export const isAddedCall = (definition: Definition, name: string): boolean =>
  OLDER_CALLS.has(name) && isOwnMember(definition.members.get(name));

/**
 * Refuses an added call that would bypass a member which a subclass has replaced. It happens before the log, since the
 * entries that are there must replay as they ran.
 * @throws GaiosError FORBIDDEN
 */
export const refuseBypass = (
  { shared, facts }: LocalMachine,
  definition: Definition,
  { name, argument }: Pick<SchemaCall, 'name' | 'argument'>,
): void => {
  const isReplaced = (older: string): boolean => !isOwnMember(definition.members.get(older));
  // This spares the usual call the decoding of its argument.
  if (!isAddedCall(definition, name) || !['get', 'set', 'delete'].some(isReplaced)) return;
  const bypassed = olderCallsOf(name, argument, shared.clock.wallMs()).find((each) => isReplaced(each.name));
  if (bypassed === undefined) return;
  const detail = `${definition.name} overrides ${bypassed.name}, which ${name} would bypass. To offer ${name}, override it, too`;
  throw new GaiosError('FORBIDDEN', detail, { facts: { ...facts, name }, outcome: 'not-executed' });
};
