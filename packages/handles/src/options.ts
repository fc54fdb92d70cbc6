/** Checks the options of handles, calls and watchers, which in plain JavaScript may be anything. */

import { printable, type SlotPlace } from '@gaios/sm-base';
import { isConsistency, LEVELS_TEXT, SLOTS_PER_GROUP } from '@gaios/sm-base/internal';
import { encodeCaller } from './protocol/callers.ts';
import { invalid } from './protocol/errors.ts';
import { groupOfKey, GROUPS_MAX, shortKey, slotOfKey } from './protocol/keys.ts';
import { whyNoIdempotencyKey } from './protocol/service.ts';
import type { SlotFollower } from './call.ts';
import { whyNoConditions } from './conditions.ts';
import type {
  HandleOptions,
  HandleProposeOptions,
  LiveOptions,
  NodeHandleOptions,
  ViewOptions,
} from './types.ts';

/** A timer with a longer delay fires at once. */
const TIMEOUT_MAX_MS = 2 ** 31 - 1;

const isWithin = (value: unknown, least: number, most: number): value is number =>
  typeof value === 'number' && value >= least && value <= most;

/** Why this is not an object with known options, whatever their values are. `offered` are the options that a message names. */
const whyWrongShape = (options: unknown, known: readonly string[], offered = known): string | undefined => {
  if (typeof options !== 'object' || options === null || Array.isArray(options))
    return 'options must be an object';
  if ('aborted' in options) return 'pass a signal as { signal }';
  const unknown = Object.keys(options).find((name) => !known.includes(name));
  if (unknown === undefined) return undefined;
  return `"${printable(unknown.slice(0, 80))}" is not an option; the options are ${offered.join(', ')}`;
};

/** Says why these are not valid options, of which only those in `known` may be given. */
export const whyInvalid = (
  options: unknown,
  known: readonly string[],
  offered = known,
): string | undefined => {
  const why = whyWrongShape(options, known, offered);
  if (why !== undefined) return why;
  const { signal, timeoutMs, idempotencyKey, consistency } = options as ViewOptions;
  if (consistency !== undefined && !isConsistency(consistency)) return LEVELS_TEXT;
  if (signal !== undefined && typeof signal?.addEventListener !== 'function')
    return 'signal must be an AbortSignal';
  if (timeoutMs !== undefined && !isWithin(timeoutMs, 1, TIMEOUT_MAX_MS))
    return `timeoutMs must be a number from 1 to ${TIMEOUT_MAX_MS}`;
  const { minVersion = 1 } = options as { readonly minVersion?: number };
  if (!Number.isSafeInteger(minVersion) || minVersion < 1) return 'minVersion must be an integer from 1';
  return idempotencyKey === undefined ? undefined : whyNoIdempotencyKey(idempotencyKey);
};

const OF_ALL_CALLS = ['timeoutMs', 'signal'];
const OF_PROPOSE = ['minVersion', 'requestId', 'ifMasterVersion', 'confirm'] as const;
const OF_ANY_CALL = [...OF_ALL_CALLS, 'idempotencyKey', 'consistency', ...OF_PROPOSE];

/** A command or view of a typed machine, or one of the two methods of a `StateMachine`. */
export type CallKind = 'command' | 'view' | 'propose' | 'read';

const OFFERED: Readonly<Record<CallKind, readonly string[]>> = {
  command: [...OF_ALL_CALLS, 'idempotencyKey'],
  view: [...OF_ALL_CALLS, 'consistency'],
  propose: [...OF_ALL_CALLS, ...OF_PROPOSE],
  read: [...OF_ALL_CALLS, 'consistency'],
};

/** Why these are not the options of any call. A message names only those of a call of this `kind`. */
export const whyNoCallOptions = (options: unknown, kind?: CallKind): string | undefined =>
  whyInvalid(options, OF_ANY_CALL, kind && OFFERED[kind]) ?? whyNoConditions(options as HandleProposeOptions);

/** Whether this is an object that has only options of calls. Their values may still be wrong. */
export const hasOptionsShape = (options: unknown): boolean =>
  whyWrongShape(options, OF_ANY_CALL) === undefined;

/** Finds an option that only another kind of call has. The node decides about `minVersion` for a typed machine. */
export const whyMisplaced = (
  options: ViewOptions & HandleProposeOptions,
  kind: CallKind,
): string | undefined => {
  const isCommand = kind === 'command' || kind === 'propose';
  if (isCommand && options.consistency !== undefined) return 'consistency is only for views';
  if (kind === 'propose')
    return options.idempotencyKey === undefined
      ? undefined
      : 'a StateMachine takes no idempotency key: pass a requestId';
  const name = OF_PROPOSE.find(
    (each) => options[each] !== undefined && !(isCommand && each === 'minVersion'),
  );
  return name && `${name} is only for propose, on the handle of a StateMachine`;
};

/** @throws GaiosError INVALID_ARGUMENT */
export const checkLiveOptions = (options: unknown): void => {
  const why = whyInvalid(options, ['signal', 'onConnection']);
  if (why !== undefined) throw invalid(`live: ${why}`);
  const { onConnection } = options as LiveOptions;
  if (onConnection !== undefined && typeof onConnection !== 'function')
    throw invalid('live: onConnection must be a function');
};

/** @throws GaiosError INVALID_ARGUMENT */
export const checkScan = ({ name, declared }: Known, options: unknown): void => {
  const why = whyInvalid(options, ['timeoutMs', 'signal', 'lane']);
  if (why !== undefined) throw invalid(`scanSlots: ${why}`);
  if (declared === 0)
    throw invalid(`scanSlots needs a StateMachine with \`static groups\`, but ${name} has none`);
};

/** What the calls of one handle have in common. */
export interface Binding {
  readonly groupIdx: number;
  /** 0 without a key. */
  readonly groups: number;
  /** The group that confirms `groups`: that of the key if the class has `static groups`, or else group 0. */
  readonly confirmedBy: number;
  /** The encoded `Caller`. */
  readonly caller: Uint8Array | undefined;
  /** Only for `gaios top`, and so it may be cut short. */
  readonly key: string | undefined;
  /** It has no key, so each call asks for its group. `groupIdx` is then 0. */
  readonly isKeyless: boolean;
  /** The slot of its key. */
  readonly slot?: number | undefined;
  /** Only for a machine on bytes: where the slot was last seen, and what follows if it has moved from there. */
  readonly place?: SlotPlace;
  readonly follower?: SlotFollower | undefined;
  /** Only of a scan: the further slots that its read names. */
  readonly openSlots?: Uint8Array;
}

/** What a caller knows of a machine. */
export interface Known {
  readonly smId: number;
  /** For messages. */
  readonly name: string;
  /** Its `static groups`, or 0. */
  readonly declared: number;
  /** Some member has a key function. */
  readonly derivesKeys: boolean;
}

/** @throws GaiosError INVALID_ARGUMENT, and as `encodeCaller` does */
export const bindingOf = (
  { name, declared, derivesKeys }: Known,
  options: NodeHandleOptions & { readonly slot?: number | undefined },
  isOfNode: boolean,
  isOnBytes = false,
): Binding => {
  if (!isOfNode && options?.caller !== undefined)
    throw invalid('a client cannot set the caller: the node identifies the caller with clients.authenticate');
  const why = whyInvalid(options, [
    'groupIdx',
    'key',
    'groups',
    'urgent',
    'lane',
    ...(isOfNode ? ['caller'] : []),
    ...(isOnBytes ? ['slot'] : []),
  ]);
  if (why !== undefined) throw invalid(`machine: ${why}`);
  if (typeof (options.urgent ?? false) !== 'boolean') throw invalid('machine: urgent must be true or false');
  const { lane } = options;
  if (lane !== undefined && !(typeof lane === 'string' && /^[^/]{1,64}$/.test(lane)))
    throw invalid('machine: lane must be a string of 1 to 64 characters, without a slash');
  const isKeyless =
    derivesKeys &&
    options.key === undefined &&
    options.groupIdx === undefined &&
    options.groups === undefined;
  const { groupIdx, groups } =
    options.slot === undefined
      ? groupOf(name, isKeyless ? 0 : declared, options)
      : groupOfSlot(declared, options);
  const caller = options.caller === undefined ? undefined : encodeCaller(options.caller);
  const key = options.key === undefined ? undefined : shortKey(options.key);
  const slot = options.key === undefined || !isOnBytes ? options.slot : slotOfKey(options.key, groups);
  return { groupIdx, groups, confirmedBy: declared === 0 ? 0 : groupIdx, caller, key, isKeyless, slot };
};

const groupOfSlot = (
  groups: number,
  { slot = 0, ...others }: HandleOptions & { readonly slot?: number | undefined },
): Pick<Binding, 'groupIdx' | 'groups'> => {
  if ((others.key ?? others.groupIdx ?? others.groups) !== undefined)
    throw invalid('pass either slot, or key, or groupIdx');
  if (groups === 0) throw invalid('only a class with `static groups` has slots');
  if (Number.isInteger(slot) && isWithin(slot, 0, groups * SLOTS_PER_GROUP - 1))
    return { groupIdx: slot % groups, groups };
  throw invalid(`slot must be an integer from 0 to ${groups * SLOTS_PER_GROUP - 1}`);
};

const groupOf = (
  name: string,
  declared: number,
  options: HandleOptions,
): Pick<Binding, 'groupIdx' | 'groups'> => {
  const { groupIdx, key, groups = declared } = options;
  if (key === undefined && options.groups === undefined) {
    if (groupIdx === undefined && declared > 0)
      throw invalid(`${name} is spread over ${declared} groups, so its handle needs { key } with a string`);
    if (groupIdx === undefined) return { groupIdx: 0, groups: 0 };
    if (Number.isInteger(groupIdx) && isWithin(groupIdx, 0, GROUPS_MAX - 1)) return { groupIdx, groups: 0 };
    throw invalid(`groupIdx must be an integer from 0 to ${GROUPS_MAX - 1}`);
  }
  if (groupIdx !== undefined) throw invalid('pass either groupIdx, or key and groups');
  if (typeof key !== 'string') throw invalid('key must be a string');
  if (!Number.isInteger(groups) || !isWithin(groups, 1, GROUPS_MAX)) {
    // A caller cannot tell a class without `static groups` from a machine that does not exist.
    const causes =
      options.groups === undefined
        ? `${name} does not exist on the nodes, or has no \`static groups\`, so check its smId. If that is right, `
        : '';
    throw invalid(
      `${causes}a key needs groups, an integer from 1 to ${GROUPS_MAX}, or \`static groups\` in the class of ${name}, which may be a StateMachine, a StrictMachine or a StrictSqliteMachine`,
    );
  }
  return { groupIdx: groupOfKey(key, groups), groups };
};
