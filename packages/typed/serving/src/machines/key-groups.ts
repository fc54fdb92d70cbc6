/**
 * Keeps the number of groups that a machine's keys are spread over from ever changing (packages/services/README.md, "Keys").
 * Group 0 registers the first number. Each group of a class with `static groups` also records it with its version.
 */

import { isNew, type Definition } from '@gaios/machine';
import { resultOf, type AttemptOptions } from '@gaios/handles/internal';
import { GaiosError } from '@gaios/sm-base';
import { GROUP_COUNT_MAX } from '@gaios/engine/internal';
import { LACKS_CLASS, type LocalMachine } from './local-machine.ts';

/** How long the first call of a group waits for group 0 before it does without, ms. */
const ASK_MS = 500;

/** Answers the request `groups`. `register` proposes its entry. */
export const groupsOf = async (
  machine: LocalMachine,
  groups: number,
  options: AttemptOptions,
  register: () => ReturnType<LocalMachine['submit']>,
): Promise<number> => {
  if (!Number.isInteger(groups) || groups < 1 || groups > GROUP_COUNT_MAX)
    throw new GaiosError('INVALID_ARGUMENT', `groups must be an integer from 1 to ${GROUP_COUNT_MAX}`);
  const { replica, group, shared } = machine;
  const inForce = machine.peek((_, groupIdx) => replica.inForce(groupIdx));
  if (group.groupIdx !== 0) return (inForce ?? replica.definition).groups || ask(machine, groups, options);
  // A number that is registered never changes, so a read from nearby need not ask the leader for it.
  if (!machine.peek(() => replica.header(0).groups)) await machine.read(options);
  const header = replica.header(0);
  const declared = (inForce?.release === undefined ? replica.definition : inForce).groups;
  if (header.groups !== 0) return header.groups;
  if (declared !== 0 && declared !== groups) return declared;
  if (declared > 1 && !isNew(header) && machine.inForce()?.groups === 0) {
    const detail = `${replica.name} already has data from calls without a key. With \`static groups\`, calls would look for that data in other groups. Remove \`static groups\`, or give the spread machine a different smId`;
    throw new GaiosError('GROUP_COUNT_DIFFERS', detail, {
      facts: { ...machine.facts, groups, registered: 1 },
    });
  }
  // The first number stays for ever, so a mistaken one must not get in.
  for (let groupIdx = 0; groupIdx < groups; groupIdx++) {
    if (shared.directory.exists(groupIdx)) continue;
    const detail = `the keys of ${replica.name} cannot be spread over ${groups} groups: there is no group ${groupIdx}. To create it, raise the option groupCount to ${groups}`;
    throw new GaiosError('UNKNOWN_GROUP', detail, { facts: { groupIdx, groups } });
  }
  const { reply } = await register();
  return resultOf('groups', reply.status, reply.value) as number;
};

/**
 * Checks a version's `static groups` against the number that group 0 has registered. Call it before the version takes
 * effect. Rejects with GROUP_COUNT_DIFFERS, or with the error of the request.
 */
export const confirmGroups = async (
  machine: LocalMachine,
  { name, smId, groups }: Definition,
  options: AttemptOptions,
): Promise<void> => {
  const registered = await ask(machine, groups, options);
  if (registered === groups) return;
  const detail = `the keys of ${name} are spread over ${registered} groups: write \`static groups = ${registered}\``;
  throw new GaiosError('GROUP_COUNT_DIFFERS', detail, { facts: { smId, groups, registered } });
};

/**
 * Like `confirmGroups`, before the first entry of a group. Such a group has not recorded a number yet, and a raised
 * number would lead keys to it. No call may depend on group 0, so this fails only on a refusal, or on a stall that this
 * class has caused.
 */
export const confirmGroupsIfPossible = async (machine: LocalMachine, first: Definition): Promise<void> => {
  if (first.groups === 0 || machine.group.groupIdx === 0) return;
  try {
    await confirmGroups(machine, first, { timeoutMs: ASK_MS });
  } catch (error) {
    if (!(error instanceof GaiosError) || isRefusal(error)) throw error;
    const { cause } = error;
    if (cause instanceof GaiosError && LACKS_CLASS.has(cause.code) && cause.facts['smId'] === first.smId)
      throw cause;
  }
};

export const isRefusal = ({ code }: GaiosError): boolean =>
  code === 'GROUP_COUNT_DIFFERS' || code === 'UNKNOWN_GROUP';

const ask = (
  { shared, replica: { smId } }: LocalMachine,
  groups: number,
  options: AttemptOptions,
): Promise<number> => shared.service.request({ kind: 'groups', groupIdx: 0, smId, groups }, options);
