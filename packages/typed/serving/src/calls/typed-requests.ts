/** Answers the requests for the typed machines that run on this node. Requests may come from anybody. */

import { hasConditions } from '@gaios/sm-base/internal';
import {
  decodeEntry,
  isChannelEntry,
  listDeadLetters,
  listInDoubt,
  nonceOf,
  type DeadLettersResult,
  type Entry,
} from '@gaios/machine';
import { invalid, isSessionId, resultOf, type AttemptOptions } from '@gaios/handles/internal';
import { refusedNames } from '@gaios/machine/internal';
import { notExecuted } from '@gaios/engine/internal';
import {
  ONLY_FOR_BYTES,
  needsSlots,
  type CommandOrder,
  withPosition,
  type NodeAnswer,
  type NodeKind,
  type NodeRequest,
  type RequestOptions,
} from '@gaios/services/internal';
import { checkForPeer, command, view } from './calls.ts';
import { hasAnswer, route } from './derived-keys.ts';
import { allEvents, eventsOfFeed } from './watchers/feed.ts';
import { groupsOf } from '../machines/key-groups.ts';
import { inspect } from './inspection/inspect.ts';
import { liveView } from './live-request.ts';
import { follow, isFollowed } from '../machines/load/followed-calls.ts';
import type { MachineEndpoint } from './endpoint.ts';

type Handler<K extends NodeKind> = (
  machine: MachineEndpoint,
  request: NodeRequest<K>,
  options: RequestOptions,
  order: CommandOrder,
) => Promise<NodeAnswer<K>>;

/** The most dead letters that one request lists, retries or drops. */
export const DEAD_LETTERS_MAX = 1_000;

const IN_DOUBT_MAX = 1_000_000;

/** Passes a request to the handler of its kind. It may also throw at once. */
export const answerTyped = <K extends NodeKind>(
  machine: MachineEndpoint,
  request: NodeRequest<K> & { readonly kind: K },
  options: RequestOptions,
  order: CommandOrder,
): Promise<NodeAnswer<K>> => {
  const asked = request as NodeRequest;
  const handler = (handlers as Partial<Record<NodeKind, unknown>>)[request.kind] as Handler<K>;
  if (asked.kind === 'command' && (asked.minVersion ?? 1) > 1) throw invalid(ONLY_FOR_BYTES);
  if (asked.kind === 'command' && hasConditions(asked))
    throw invalid('requestId, ifMasterVersion and confirm are only for the values of a StateMachine');
  const answer = isFollowed(machine, asked)
    ? follow(machine, asked, options, (own) => handler(machine, request, own, order))
    : handler(machine, request, options, order);
  return withPosition(machine.group, asked, answer);
};

const hasNoSlots = ({ replica }: MachineEndpoint): Promise<never> => Promise.reject(needsSlots(replica.smId));

const handlers: { readonly [K in Exclude<NodeKind, 'named' | 'list'>]: Handler<K> } = {
  describe: (machine) =>
    Promise.resolve(machine.replica.describe(machine.peek((replica, at) => replica.inForce(at)))),

  open: async (machine, { owner }, options) => {
    const { value } = await submit(machine, { kind: 'open', owner }, options);
    const isWide = decodeEntry(value)?.version !== undefined;
    return { gid: machine.group.historyId, id: nonceOf(value), ...(isWide && { isWide }) };
  },

  close: async (machine, { session, owner }, options) => {
    if (!isSessionId(session.id)) throw invalid('the session id is not valid');
    await submit(machine, { kind: 'close', session: session.id, owner }, options);
    return undefined;
  },

  command,

  view,

  events: allEvents,

  feed: eventsOfFeed,

  live: liveView,

  groups: (machine, { groups }, options) =>
    groupsOf(machine, groups, options, () => submit(machine, { kind: 'groups', groups }, options)),

  check: checkForPeer,

  route,

  hasAnswer,

  remembered: () => Promise.resolve(undefined),

  firstReply: hasNoSlots,
  locate: hasNoSlots,
  slotRows: hasNoSlots,
  slotPage: hasNoSlots,
  slotSizes: hasNoSlots,
  slotCheck: hasNoSlots,
  slotVersion: hasNoSlots,
  slotStep: hasNoSlots,
  slotSteps: hasNoSlots,
  slotsEmpty: hasNoSlots,
  slotAgreement: hasNoSlots,

  code: ({ replica, shared }) => Promise.resolve(shared.peerCode.own(replica)),

  upgrade: (machine, { confirm = false, without = [] }, options) => {
    if (typeof confirm !== 'boolean') throw invalid('confirm must be true or false');
    if (!Array.isArray(without) || !without.every(Number.isInteger))
      throw invalid('without must be an array of node ids');
    return machine.upgrader.upgradeNow(options, { confirm, without });
  },

  tryUpgrade: (machine, request, options) => machine.upgrader.tryUpgrade(request, options),

  trySwitch: (machine, request, options) => machine.upgrader.trySwitch(request, options),

  skip: (machine, { choices }, options) => machine.skips.skip(machine.facts, choices, options),

  allow: async (machine, _, options) => {
    await machine.read(options);
    machine.check();
    if (refusedNames(machine.replica.header(machine.group.groupIdx)).length === 0) return [];
    const { reply } = await machine.submit({ kind: 'allow' }, options);
    return resultOf('allow', reply.status, reply.value) as readonly string[];
  },

  inspect,

  life: (machine) => Promise.resolve(machine.inbox.expectDelivery()),

  deliver: (machine, request, options) => machine.inbox.deliver(request, options),

  messagesInDoubt: async (machine, { to, countMax }, options) => {
    if (!Number.isInteger(to?.groupIdx) || !Number.isInteger(to.smId))
      throw invalid('identify the receiver as { groupIdx, smId }');
    if (!Number.isInteger(countMax) || countMax < 1 || countMax > IN_DOUBT_MAX)
      throw invalid(`countMax must be an integer from 1 to ${IN_DOUBT_MAX}`);
    await machine.read(options);
    machine.check();
    return machine.replica.read(machine.group.groupIdx, (store) => listInDoubt(store, to, countMax));
  },

  resumeMessages: async (machine, { to, resends }, options) => {
    const entry = { kind: 'channel', to, step: 'resume', resends } as const;
    if (!isChannelEntry(entry))
      throw invalid('identify the receiver as { groupIdx, smId }, and say whether to `resend`');
    await machine.read(options);
    if (machine.entryVersion() === 0) return false;
    const { reply } = await machine.submit(entry, options);
    return resultOf('resume', reply.status, reply.value) as boolean;
  },

  deadLetters: async (machine, { countMax, afterId = 0 }, options) => {
    if (!Number.isSafeInteger(afterId) || afterId < 0)
      throw invalid('afterId must be the id of a dead letter');
    if (!Number.isInteger(countMax) || countMax < 1 || countMax > DEAD_LETTERS_MAX)
      throw invalid(`countMax must be an integer from 1 to ${DEAD_LETTERS_MAX}`);
    await machine.read(options);
    machine.check();
    return machine.replica.read(machine.group.groupIdx, (store) => listDeadLetters(store, countMax, afterId));
  },

  settleDeadLetters: async (machine, { action, ids }, options) => {
    const isId = (id: unknown): boolean => Number.isSafeInteger(id) && (id as number) > 0;
    if (!Array.isArray(ids) || ids.length > DEAD_LETTERS_MAX || !ids.every(isId))
      throw invalid(`pass the dead letters as an array of up to ${DEAD_LETTERS_MAX} ids`);
    await machine.read(options);
    if (machine.entryVersion() === 0) return { removed: [], failed: [] };
    const { reply } = await machine.submit({ kind: 'deadLetters', action, ids }, options);
    return resultOf(action, reply.status, reply.value) as DeadLettersResult;
  },
};

/** Submits an entry that may be the first of its machine. */
const submit = async (
  machine: MachineEndpoint,
  entry: Entry,
  options: AttemptOptions,
): ReturnType<MachineEndpoint['submit']> => {
  try {
    if (!machine.isBegun) await machine.upgrader.begin(options);
  } catch (error) {
    throw notExecuted(error);
  }
  return machine.submit(entry, options);
};
