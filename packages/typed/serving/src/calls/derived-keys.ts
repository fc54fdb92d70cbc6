/** Tells callers the group of a call whose member derives its key, and refuses the call elsewhere (docs/typed/keys.md). */

import { createHash } from 'node:crypto';
import { decodeValue } from '@gaios/codec';
import { answerTo, type Definition, type Idempotency } from '@gaios/machine';
import {
  groupOfKey,
  shortKey,
  type AttemptOptions,
  type MachineRequest,
  type Routed,
} from '@gaios/handles/internal';
import { derivedKey, haveKeysJustChanged, haveOtherKeys } from '@gaios/machine/internal';
import type { KeyedCall } from '@gaios/machine/internal';
import { GaiosError, NO_BYTES } from '@gaios/sm-base';
import { andThen, isThenable, limited, notExecuted, timeLeft, type TimeLeft } from '@gaios/engine/internal';
import { idempotencyOf, isRefusalOfClass, type NodeRequest } from '@gaios/services/internal';
import type { MachineEndpoint } from './endpoint.ts';

/** How many inputs of key functions a node remembers. */
const FINISHED_MAX = 8_192;

/**
 * Derives the key of a call. Returns undefined if the member has no key function. A function that has returned for the same
 * input needs no time limit: a call without a key comes twice, and many calls have the argument of an earlier one.
 * @throws GaiosError KEY_FAILED
 */
const keyOf = (
  { failures, shared, facts }: MachineEndpoint,
  definition: Definition,
  call: KeyedCall,
): ReturnType<typeof derivedKey> =>
  derivedKey(definition, call, {
    failed: (failure) => failures.failed(failure),
    limited: (body, around) => {
      const { finishedKeys } = shared;
      const input = inputOf(definition, call);
      if (finishedKeys.has(input)) return around(body);
      const finishing = (): string => {
        const key = body();
        if (finishedKeys.size >= FINISHED_MAX) finishedKeys.clear();
        finishedKeys.add(input);
        return key;
      };
      const run = { kind: 'key function', name: call.name, ...facts } as const;
      return shared.userCode.limited(run, finishing, around, definition.release?.hash);
    },
  });

const inputOf = ({ smId, release, version }: Definition, { name, argument, caller }: KeyedCall): string =>
  createHash('sha256')
    .update(`${smId} ${release?.hash ?? version} ${argument.length} ${name}\n`)
    .update(argument)
    .update(caller ?? NO_BYTES)
    .digest('base64');

/**
 * `definition` is the version that will execute the call, and `argument` the output of its schema.
 * @throws GaiosError WRONG_GROUP, KEY_FAILED
 */
export const checkGroup = (
  machine: MachineEndpoint,
  definition: Definition,
  { name, caller }: KeyedCall,
  argument: Uint8Array,
): void | Promise<void> => {
  return andThen(keyOf(machine, definition, { name, argument, caller }), (key) => {
    if (key === undefined) return;
    const groupOfCall = groupOfKey(key, definition.groups);
    const { groupIdx, smId } = machine.facts;
    if (groupOfCall === groupIdx) return;
    const detail = `the key of this call of ${definition.name}.${name} belongs to group ${groupOfCall}, not to group ${groupIdx}. Call it without a key`;
    throw new GaiosError('WRONG_GROUP', detail, { facts: { groupIdx, smId, name } });
  });
};

/** Answers the request `route`. Its answer is only a hint, so it needs no leader: the group checks the call itself. */
export const route = async (
  machine: MachineEndpoint,
  request: MachineRequest<'route'>,
  options: AttemptOptions,
): Promise<Routed> => {
  const left = timeLeft(machine.shared.clock, options);
  try {
    const idempotency = idempotencyOf(request);
    if (idempotency === undefined) return await derive(machine, request, left);
    let derived: Routed;
    try {
      derived = await derive(machine, request, left);
    } catch (error) {
      // The caller of a repeat must not conclude that nothing has run.
      if (!isRefusalOfClass(error) || !derivesKeys(machine)) throw error;
      const first = await groupWithAnswer(machine, request, idempotency, 0, left);
      if (first === undefined) throw error;
      return first;
    }
    // The call's own group knows as well whether the key functions have changed.
    if (!machine.serves && request.groupIdx === 0 && derived.groupIdx !== 0)
      return await machine.shared.service.request({ ...request, groupIdx: derived.groupIdx }, left());
    const version = versionWithNewKeys(machine);
    if (version === undefined) return derived;
    return (await groupWithAnswer(machine, request, idempotency, version, left)) ?? derived;
  } catch (error) {
    throw notExecuted(error);
  }
};

/** Answers the request `hasAnswer`. */
export const hasAnswer = async (
  machine: MachineEndpoint,
  { name, idempotency, caller, version }: NodeRequest<'hasAnswer'>,
  options: AttemptOptions,
): Promise<boolean> => {
  await machine.read(options);
  const inForce = machine.entryVersion();
  const { replica, facts } = machine;
  const reply = replica.read(facts.groupIdx, (store) => answerTo(store, { name, idempotency, caller }));
  const [code] = reply?.status === 'failed' ? (decodeValue(reply.value) as [string]) : [];
  if (reply !== undefined && code !== 'IDEMPOTENCY_KEY_REUSED') return true;
  // Until it has switched, the group may still execute a copy that is under way.
  if (inForce === 0 || inForce >= version) return false;
  throw new GaiosError('UNAVAILABLE', `group ${facts.groupIdx} does not run the new key functions yet`, {
    facts,
  });
};

/** The version in force, if it can be read, and then the newest one of this node. */
const definitionsOf = (machine: MachineEndpoint): readonly [Definition, Definition] => {
  const { definition } = machine.replica;
  return [machine.peek((replica, at) => replica.inForce(at)) ?? definition, definition];
};

const derivesKeys = (machine: MachineEndpoint): boolean =>
  definitionsOf(machine).some(({ keyFunctions }) => keyFunctions.size > 0);

const derive = async (
  machine: MachineEndpoint,
  { of: kind, name, argument: input, caller }: MachineRequest<'route'>,
  left: TimeLeft,
): Promise<Routed> => {
  const all = definitionsOf(machine);
  const definition = all.find((each) => each.find(kind, name) && each.keyFunctions.has(name));
  if (definition === undefined) {
    const known = all.find((each) => each.find(kind, name)) ?? all[0];
    known.member(kind, name);
    const detail = `${known.name}.${name} does not derive its key, so the call needs a key or a group`;
    throw new GaiosError('INVALID_ARGUMENT', detail, { facts: { name } });
  }
  const checked = machine.checkArgument(definition, { kind, name, argument: input });
  const argument = isThenable(checked)
    ? await limited(machine.shared.clock, checked, { facts: machine.facts, ...left() })
    : checked;
  const derived = keyOf(machine, definition, { name, argument, caller });
  const key = (isThenable(derived) ? await derived : derived) as string;
  return { groupIdx: groupOfKey(key, definition.groups), key: shortKey(key) };
};

/** The version in force, if an earlier one may have sent the same call to another group. @throws GaiosError GROUP_STALLED */
const versionWithNewKeys = (machine: MachineEndpoint): number | undefined => {
  const { replica, shared, facts } = machine;
  const definition = machine.inForce() ?? replica.definition;
  const hasChanged =
    definition.release === undefined
      ? replica.versions.all.some(
          (each) => each.version < definition.version && haveOtherKeys(each, definition),
        )
      : replica.read(facts.groupIdx, (store) => haveKeysJustChanged(store, shared.clock.wallMs()));
  return hasChanged ? definition.version : undefined;
};

/**
 * Finds the group that has already answered this call, if there is one. Rejects if a group that may have answered
 * cannot be asked.
 */
const groupWithAnswer = async (
  machine: MachineEndpoint,
  { smId, name, caller }: MachineRequest<'route'>,
  idempotency: Idempotency,
  version: number,
  left: TimeLeft,
): Promise<Routed | undefined> => {
  const { service, staticGroups } = machine.shared;
  const ask = async (_: unknown, groupIdx: number): Promise<Routed> => {
    const request = { kind: 'hasAnswer', groupIdx, smId, name, idempotency, caller, version } as const;
    return (await service.request(request, left())) ? { groupIdx } : Promise.reject(undefined);
  };
  try {
    return await Promise.any(Array.from({ length: staticGroups.get(smId) ?? 0 }, ask));
  } catch (none) {
    const failure = (none as AggregateError).errors.find((each) => each !== undefined && !isGone(each));
    if (failure !== undefined) throw failure;
    return undefined;
  }
};

const isGone = (error: unknown): boolean =>
  error instanceof GaiosError && error.code === 'UNKNOWN_GROUP' && error.facts['state'] === 'destroyed';
