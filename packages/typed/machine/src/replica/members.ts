/** Defines the members of a machine, and finds their names. */

import { printable } from '@gaios/sm-base';
import { staticGroupsOf } from '../protocol/classes.ts';
import { invalid, smIdOf } from '@gaios/handles/internal';
import type { DefineFeed } from '../protocol/feeds.ts';
import type {
  CommandContext,
  DefineCallable,
  DefineInternal,
  DefineView,
  ViewContext,
} from '../protocol/members.ts';
import type { Schema } from '@gaios/schemas/internal';
import { callsNothing, isOwnFunction, ownFunction } from '../determinism/hangs.ts';

type Handler = (...parameters: unknown[]) => unknown;

/** The option `key` of a command, view or feed. */
export interface KeyFunction {
  readonly derive: (argument: unknown, at: unknown) => unknown;
  /** The source code of the user's function. */
  readonly text: string;
  /** Most key functions only pick a property. They cannot hang, and a time limit would cost more than the rest of their call. */
  readonly callsNothing: boolean;
}

export interface CallableMember {
  readonly kind: 'command' | 'view';
  readonly schema: Schema | undefined;
  readonly handler: (argument: unknown, at: CommandContext | ViewContext) => unknown;
  /** A view that is declared to run in a reader. */
  readonly inReader?: boolean;
  /** See `addedIn`. */
  readonly since?: string;
  readonly keyFunction?: KeyFunction;
}

export interface TimerMember {
  readonly kind: 'timer';
  readonly handler: (payload: unknown, at: CommandContext) => unknown;
}

export interface EffectMember {
  readonly kind: 'effect';
  readonly continuation: ((outcome: unknown, payload: unknown, at: CommandContext) => unknown) | undefined;
}

export interface InternalMember {
  readonly kind: 'internal';
  readonly handler: TimerMember['handler'];
}

export interface MessageMember extends Omit<EffectMember, 'kind'> {
  readonly kind: 'message';
}

/** `key` and `filter` take an argument before `at` only if there is a schema. */
export interface FeedMember {
  readonly kind: 'feed';
  readonly schema: Schema | undefined;
  readonly by: Handler | undefined;
  /** The key or prefix of a watcher. */
  readonly key: Handler | undefined;
  readonly isByPrefix: boolean;
  readonly filter: Handler | undefined;
  readonly keyFunction?: KeyFunction;
}

export type Member =
  FeedMember | CallableMember | TimerMember | EffectMember | InternalMember | MessageMember;
export type MemberOf<K extends Member['kind']> = Member & { readonly kind: K };

/** Tells members from the other fields of a machine. */
const BRAND = Symbol('member');

export const asMember = <M extends Member>(member: M): M => Object.assign(member, { [BRAND]: true });

/**
 * Marks a command that this version of Gaios has added to a recipe. Its first use is recorded in the machine's header
 * (docs/internals/recipes.md, "Added commands").
 */
export const addedIn = <Command extends object>(since: '0.10.0', command: Command): Command =>
  Object.assign(command, { since });

/** Marks commands and views of a recipe, so that `isOwnMember` can tell whether a subclass has replaced them. */
export const markOwnMembers = (...members: readonly object[]): void => {
  for (const member of members) ownFunction((member as CallableMember).handler);
};

/** Whether both the handler and the schema are those of a recipe. */
export const isOwnMember = (member: Member | undefined): boolean => {
  const { handler, schema } = (member ?? {}) as Partial<CallableMember>;
  if (handler === undefined || schema === undefined) return false;
  return isOwnFunction(handler) && isOwnFunction(Reflect.get(schema['~standard'], 'validate'));
};

const isMember = (value: unknown): value is Member =>
  typeof value === 'object' && value !== null && BRAND in value;

const define =
  (kind: CallableMember['kind'], known: readonly string[]) =>
  (...given: unknown[]): CallableMember => {
    const [schema, first, rest] = split(kind, given);
    const handler = checkHandler(kind, first);
    if (schema === undefined && handler.length > 1) throw invalid(needsSchema(kind));
    const options = optionsOf(kind, schema, rest, known);
    return asMember({ kind, schema, handler: withArgument(schema, handler), ...options });
  };

const needsSchema = (kind: Member['kind']): string =>
  `a ${kind} with an argument needs a Standard Schema before its handler, such as a zod or valibot schema`;

const split = (
  kind: Member['kind'],
  [first, second, third]: readonly unknown[],
): [schema: Schema | undefined, handler: unknown, options: unknown] => {
  if (isSchema(first)) return [first, second, third];
  if (typeof second === 'function') throw invalid(needsSchema(kind));
  return [undefined, first, second];
};

const withArgument = (schema: Schema | undefined, handler: Handler): Handler =>
  schema === undefined ? (_, at) => handler(at) : handler;

const optionsOf = (
  kind: Member['kind'],
  schema: Schema | undefined,
  options: unknown,
  known: readonly string[],
): Pick<CallableMember, 'inReader' | 'keyFunction'> => {
  if (options === undefined) return {};
  const { reader = false, key } = Object(options) as { readonly reader?: unknown; readonly key?: unknown };
  const isKnown = (name: string): boolean => known.includes(name);
  if (
    typeof options !== 'object' ||
    typeof reader !== 'boolean' ||
    !Object.keys(options ?? {}).every(isKnown)
  )
    throw invalid(
      `a ${kind} takes only the options ${isKnown('reader') ? '{ reader: true } and ' : ''}{ key } after its handler`,
    );
  if (key === undefined) return { inReader: reader };
  if (Object.prototype.toString.call(key) !== '[object Function]')
    throw invalid(`the key of a ${kind} must be a synchronous function that returns a string`);
  const derive = key as Handler;
  if (schema === undefined && derive.length > 1)
    throw invalid(`the key function of a ${kind} without a schema takes only \`at\``);
  const text = Function.prototype.toString.call(derive);
  const keyFunction = { derive: withArgument(schema, derive), text, callsNothing: callsNothing(text) };
  return { inReader: reader, keyFunction };
};

export const defineCommand = define('command', ['key']) as DefineCallable<CommandContext>;
export const defineView = define('view', ['key', 'reader']) as DefineView<ViewContext>;

export const defineInternal = ((handler: unknown): InternalMember =>
  asMember({ kind: 'internal', handler: checkHandler('internal command', handler) })) as DefineInternal;

export const defineFeed = ((...parameters: unknown[]): FeedMember => {
  const [schema, rule, rest] = split('feed', parameters);
  const given = typeof rule === 'function' ? { filter: rule } : { ...(rule as object) };
  const { by, key, prefix, filter, ...others } = Object.fromEntries(
    Object.entries(given).map(([name, each]) => [
      name,
      each === undefined ? each : checkHandler('feed', each),
    ]),
  );
  const isIndex = by !== undefined && (key === undefined) !== (prefix === undefined);
  if ((!isIndex && typeof rule !== 'function') || Object.keys(others).length > 0)
    throw invalid(
      'a feed takes a filter function, or { by, key } or { by, prefix }, to which you can add `filter`',
    );
  if (schema === undefined && ((filter?.length ?? 0) > 2 || ((key ?? prefix)?.length ?? 0) > 1))
    throw invalid(needsSchema('feed'));
  const options = optionsOf('feed', schema, rest, ['key']);
  return asMember({
    kind: 'feed',
    schema,
    by,
    key: key ?? prefix,
    isByPrefix: key === undefined,
    filter,
    ...options,
  });
}) as DefineFeed<never, never>;

/** Some libraries' schemas are functions. */
const isSchema = (value: unknown): value is Schema =>
  typeof (value as Partial<Schema> | null | undefined)?.['~standard']?.validate === 'function';

/** @throws GaiosError INVALID_ARGUMENT */
export const checkHandler = (kind: string, handler: unknown): Handler => {
  if (typeof handler !== 'function') throw invalid(`each ${kind} needs a function as its handler`);
  if (Object.prototype.toString.call(handler) !== '[object Function]')
    throw invalid(
      `the handler of each ${kind} must be a synchronous function; for work that waits, use an effect`,
    );
  return handler as Handler;
};

/** @throws GaiosError INVALID_ARGUMENT */
export const versionOf = (machineClass: { readonly name: string; readonly version?: unknown }): number => {
  const { name, version = 1 } = machineClass;
  if (Number.isSafeInteger(version) && (version as number) >= 1) return version as number;
  throw invalid(`${printable(name)}.version must be a positive integer`);
};

/** Those of a handle, and the fields of the base classes. */
const RESERVED = ['then', 'watch', 'toJSON', 'smId', 'command', 'view', 'state', 'migrations'];

/**
 * The members in the public fields of a constructed machine. `base` is the prototype of the class that it extends.
 * @throws GaiosError INVALID_ARGUMENT
 */
export const collectMembers = (machine: object, base: object): ReadonlyMap<string, Member> => {
  const members = new Map<string, Member>();
  const seen = new Set<Member>();
  for (const [name, member] of Object.entries(machine)) {
    if (!isMember(member)) continue;
    const where = printable(`${machine.constructor.name}.${name}`);
    if (RESERVED.includes(name) || name in base || ENGINE_HOOKS.test(name))
      throw invalid(`${where} cannot be a ${member.kind}: Gaios uses this name itself`);
    if (seen.has(member))
      throw invalid(
        `${where} refers to the same ${member.kind} as another field: give each field its own definition`,
      );
    if ('keyFunction' in member && staticGroupsOf(machine.constructor) === 0)
      throw invalid(
        `${where} derives its key, which needs a StrictMachine or StrictSqliteMachine with \`static groups\``,
      );
    members.set(name, member);
    seen.add(member);
  }
  const { name } = machine.constructor;
  if ((machine as { smId?: unknown }).smId !== smIdOf(machine.constructor))
    throw invalid(`${printable(name)} has a field smId as well as \`static smId\`: remove the field`);
  return members;
};

/** The optional methods of `StateMachine`, which no prototype has. */
const ENGINE_HOOKS =
  /^(executeBatch|execute(Batch)?ForCheckpoint|beforePropose|(pin|lock|unlock|get|load)CheckpointState|(remove|setAside)Group|stateHash|beginSnapshot|loadCheckpoint)$/;
