/** Takes a command or a view from its request to the log or the state: checks it under the version in force, and asks. */

import { isSequence, type AttemptOptions, type Reply, type SessionId } from '@gaios/handles/internal';
import type { CommandEntry, Definition, Idempotency, ViewQuery } from '@gaios/machine';
import { recordedReply } from '@gaios/machine/internal';
import { GaiosError, NO_BYTES, printable } from '@gaios/sm-base';
import { andThen, isThenable, limited, notExecuted, timeLeft, type TimeLeft } from '@gaios/engine/internal';
import {
  type ServiceMetricName,
  recordedOr,
  laneOf,
  viewLaneOf,
  type CommandOrder,
  idempotencyOf,
  readNearby,
  type CallRequest,
  type Guard,
  type NodeAnswer,
  type NodeRequest,
  type RequestOptions,
} from '@gaios/services/internal';
import { checkGroup } from './derived-keys.ts';
import { withFirstAnswer } from '../machines/first-answer.ts';
import type { SchemaCall } from '../machines/local-machine.ts';
import { GroupQuery } from '../machines/views/group-query.ts';
import { checkBesideOwn } from '../releases/new-arguments.ts';
import type { MachineEndpoint } from './endpoint.ts';

interface Unchecked extends SchemaCall {
  readonly caller?: Uint8Array | undefined;
  readonly checkedBy?: number;
}

export interface Checked {
  readonly definition: Definition;
  /** The output of its schema. */
  readonly argument: Uint8Array;
}

interface Admitted extends Checked {
  readonly ignoresBacklog: boolean;
  readonly idempotency: Idempotency | undefined;
}

const EARLY: Reply = { status: 'early', value: NO_BYTES };

export const command = (
  machine: MachineEndpoint,
  request: CallRequest<'command'>,
  options: RequestOptions,
  order: CommandOrder,
): Promise<Reply> => {
  const idempotency = idempotencyOf(request);
  if (idempotency === undefined) return start(machine, request, options, order);
  return withFirstAnswer(machine, request, idempotency, options, (guard) =>
    start(machine, request, { ...options, guard }, order, idempotency),
  );
};

/** Nothing is awaited on the usual way, so that commands reach the log in the order in which they came. */
const start = (
  machine: MachineEndpoint,
  request: CallRequest<'command'>,
  options: RequestOptions,
  order: CommandOrder,
  idempotency?: Idempotency,
): Promise<Reply> => {
  const { sequence } = request;
  const { guard } = options;
  if (sequence !== undefined && !isSequence(sequence.session.id, sequence.number, sequence.floor))
    throw new GaiosError('INVALID_ARGUMENT', 'the session, number or floor of the command is invalid');
  if (isOutdated(machine, request)) return Promise.resolve(EARLY);
  const left = timeLeft(machine.shared.clock, options);
  const admitted = andThen(checkCall(machine, request, left, guard), (checked) =>
    admitCommand(machine, request, checked, idempotency),
  );
  const isNext =
    sequence === undefined ||
    (sequence.session.gid === machine.group.historyId && !order.mustWait(request, sequence));
  const reply =
    !isThenable(admitted) && isNext
      ? propose(machine, request, admitted, options)
      : proposeInTurn(machine, request, admitted, left, order);
  if (sequence !== undefined || request.checkedBy !== undefined) return reply;
  // The version has changed since the check. A handle repeats its commands itself, in call order.
  return reply.then((first) =>
    first.status === 'early' ? start(machine, request, { guard, ...left() }, order, idempotency) : first,
  );
};

export const view = async (
  machine: MachineEndpoint,
  request: CallRequest<'view'>,
  options: RequestOptions,
): Promise<Reply> => {
  const left = timeLeft(machine.shared.clock, options);
  try {
    // First, since the version that checks the call may be among what its caller has seen.
    const reading =
      request.nearby === undefined ? left : await readNearby(machine.group, request.nearby, left);
    if (isOutdated(machine, request)) return EARLY;
    for (;;) {
      const pending = checkCallInTime(machine, request, left, options.guard);
      const checked = isThenable(pending) ? await pending : pending;
      if (reading === left) machine.checkSplit();
      const query = queryOf(machine, request, checked);
      const { definition } = checked;
      const call = {
        machine,
        definition,
        query,
        unansweredAttempts: request.silences,
        left: reading,
        lane: viewLaneOf(request),
      };
      const reply = (await machine.views.read(call)).result as Reply;
      machine.checkBound();
      if (reply.status !== 'early' || request.checkedBy !== undefined) return reply;
    }
  } catch (error) {
    throw notExecuted(error);
  }
};

export const checkForPeer = async (
  machine: MachineEndpoint,
  { of: kind, name, argument }: NodeRequest<'check'>,
  options: AttemptOptions,
): Promise<NodeAnswer<'check'>> => {
  const left = timeLeft(machine.shared.clock, options);
  const pending = validateArgument(machine, { kind, name, argument }, left);
  const checked = await (isThenable(pending) ? awaitChecks(machine, pending, left) : pending);
  const { definition } = checked;
  return {
    argument: checked.argument,
    checkedBy: definition.version,
    isAdded: machine.shared.callRules.needsOptIn(definition, name),
  };
};

/** `checkCall`, limited to the time that is left. */
export const checkCallInTime = (
  machine: MachineEndpoint,
  request: Unchecked,
  left: TimeLeft,
  guard?: Guard,
): Checked | Promise<Checked> => {
  const pending = checkCall(machine, request, left, guard);
  return isThenable(pending) ? awaitChecks(machine, pending, left) : pending;
};

/** Runs the checks that every call must pass: its schema, then `authorize`, then those of its class. */
const checkCall = (
  machine: MachineEndpoint,
  request: Unchecked,
  left: TimeLeft,
  guard: Guard | undefined,
): Checked | Promise<Checked> => {
  const valid = validateArgument(machine, request, left);
  if (guard === undefined && !isThenable(valid)) return checkByClass(machine, request, valid);
  return andThen(authorize(machine, valid, request, guard), (checked) =>
    checkByClass(machine, request, checked),
  );
};

/** Rejects a call that the `CallRules` refuse, or whose derived key belongs to another group. */
const checkByClass = (
  machine: MachineEndpoint,
  request: Unchecked,
  checked: Checked,
): Checked | Promise<Checked> => {
  const { definition, argument } = checked;
  machine.shared.callRules.checkCall(machine, definition, request.name, argument);
  if (definition.keyFunctions.size === 0) return checked;
  return andThen(checkGroup(machine, definition, request, argument), () => checked);
};

const authorize = (
  { shared: { callRules } }: MachineEndpoint,
  pending: Checked | Promise<Checked>,
  { name }: Unchecked,
  guard: Guard | undefined,
): Checked | Promise<Checked> =>
  guard === undefined
    ? pending
    : andThen(pending, (checked) =>
        andThen(guard(checked.argument, callRules.needsOptIn(checked.definition, name)), () => checked),
      );

/** Runs the schema of the version in force, unless a peer has already done so. */
const validateArgument = (
  machine: MachineEndpoint,
  request: Unchecked,
  left: TimeLeft,
): Checked | Promise<Checked> => {
  const { kind, name, argument, checkedBy } = request;
  if (checkedBy !== undefined) return { definition: checkerOf(machine, request), argument };
  const definition = machine.upgrader.readyFor(kind, name);
  if (definition === undefined) return validateAfterBarrier(machine, request, left);
  if (definition === machine.replica.definition) return validateBy(machine, definition, request);
  // If this replica lags, a later version may be in force, whose schema takes the argument.
  try {
    const checked = validateBy(machine, definition, request);
    return isThenable(checked) ? checked.catch(() => validateAfterBarrier(machine, request, left)) : checked;
  } catch {
    return validateAfterBarrier(machine, request, left);
  }
};

const validateAfterBarrier = (
  machine: MachineEndpoint,
  request: Unchecked,
  left: TimeLeft,
): Promise<Checked> =>
  machine.upgrader
    .prepare(request.kind, request.name, left())
    .then((definition) => validateBy(machine, definition, request));

const validateBy = (
  machine: MachineEndpoint,
  definition: Definition,
  request: Unchecked,
): Checked | Promise<Checked> =>
  andThen(
    isOwnCodeWaiting(machine, definition, request)
      ? checkBesideOwn(machine, definition, request)
      : machine.checkArgument(definition, request),
    (argument) => ({ definition, argument }),
  );

const isOwnCodeWaiting = (
  { replica, upgrader }: MachineEndpoint,
  inForce: Definition,
  { kind, name }: Unchecked,
): boolean =>
  inForce !== replica.definition &&
  replica.definition.find(kind, name) !== undefined &&
  upgrader.mayCome(kind, name);

/** The process may have restarted with other code since it checked the argument, and an unknown name stalls a replica. */
const checkerOf = (machine: MachineEndpoint, { kind, name, checkedBy }: Unchecked): Definition => {
  const { replica, facts } = machine;
  const released = releasedIn(machine);
  const definition = (released ? [released] : replica.versions.all).find(
    (each) => each.isStrict && each.version === checkedBy,
  );
  if (definition?.find(kind, name) !== undefined) return definition;
  throw new GaiosError('UNAVAILABLE', `the code of ${replica.name} changed during the call`, { facts });
};

/**
 * Whether a peer has checked the argument with a release that is not in force here. A replica has only the release in
 * force, so the peer must check the argument again.
 */
const isOutdated = (machine: MachineEndpoint, { checkedBy }: Unchecked): boolean =>
  checkedBy !== undefined && checkedBy !== (releasedIn(machine)?.version ?? checkedBy);

const releasedIn = (machine: MachineEndpoint): Definition | undefined => {
  const definition = machine.inForce();
  return definition?.release && definition;
};

/** Refuses a command that this machine must not propose, and decides whether it may pass a full backlog of effects. */
const admitCommand = (
  machine: MachineEndpoint,
  request: CallRequest<'command'>,
  checked: Checked,
  idempotency: Idempotency | undefined,
): Admitted => {
  const { definition, argument } = checked;
  machine.checkSplit();
  machine.shared.callRules.checkCommand(machine, definition, request.name, argument);
  // A performer that books its result with a command must get past a full outbox, or that would never drain.
  const isOfPerformer = request.isOfPerformer === true;
  return { definition, argument, ignoresBacklog: isOfPerformer, idempotency };
};

const propose = (
  machine: MachineEndpoint,
  request: CallRequest<'command'>,
  { definition, argument, ignoresBacklog, idempotency }: Admitted,
  attempt: AttemptOptions,
): Promise<Reply> => {
  const { name, sequence, owner, caller, isOfPerformer, isUrgent } = request;
  const lane = laneOf(request, 'chained');
  const options = request.mayLeave === true ? { mayLeave: true, ...attempt } : attempt;
  machine.batches.flushOthers(lane);
  const { session, number = 0, floor = 0 } = sequence ?? {};
  const one: CommandEntry = {
    kind: 'command',
    name,
    argument,
    session: session?.id ?? '',
    number,
    floor,
    ignoresBacklog,
    idempotency,
  };
  const { version } = definition;
  if (isOfPerformer !== true && isUrgent !== true) {
    // Outside its session, since the trial does not wait for the earlier commands.
    const alone = (): Uint8Array =>
      machine.encode({
        kind: 'commands',
        commands: [{ ...one, session: '', number: 0, floor: 0 }],
        version,
        caller,
      });
    const noSpace = machine.group.spaceRefusal(machine.replica.smId, alone, name);
    if (noSpace !== undefined)
      return recordedOr(noSpace, attempt, (limits) => replyOf(machine, request, limits));
  }
  const reply = machine.batches.propose(one, { version, owner, caller }, options, lane);
  // The check has found the name in the class, so callers cannot invent labels.
  const { telemetry } = machine.shared;
  if (telemetry.measures)
    telemetry.count<ServiceMetricName>('gaios_machine_commands_total', 1, {
      sm_id: String(machine.replica.smId),
      command: printable(name),
    });
  return reply;
};

/** The reply that the session has recorded for an earlier copy of this command. */
const replyOf = async (
  machine: MachineEndpoint,
  { sequence, owner = '' }: CallRequest<'command'>,
  options: AttemptOptions,
): Promise<Reply | undefined> => {
  if (sequence === undefined) return undefined;
  await machine.read(options);
  machine.checkBound();
  return machine.peek((replica, at) => replica.read(at, (store) => recordedReply(store, sequence, owner)));
};

/** Waits for the checks, and for the commands of the session that came earlier. */
const proposeInTurn = async (
  machine: MachineEndpoint,
  request: CallRequest<'command'>,
  pending: Admitted | Promise<Admitted>,
  left: TimeLeft,
  order: CommandOrder,
): Promise<Reply> => {
  const { sequence } = request;
  const turn = order.join(request);
  let reply: Promise<Reply>;
  try {
    const [admitted] = await awaitChecks(machine, Promise.all([pending, turn?.ready]), left);
    if (sequence !== undefined && sequence.session.gid !== machine.group.historyId)
      await confirmSession(machine, sequence.session, left());
    reply = propose(machine, request, admitted, left());
  } catch (error) {
    throw notExecuted(error);
  } finally {
    turn?.leave();
  }
  return reply;
};

/**
 * The history ids may differ only because this node lags. So it passes a read barrier before it rejects the session.
 */
const confirmSession = async (
  machine: MachineEndpoint,
  { gid }: SessionId,
  options: AttemptOptions,
): Promise<void> => {
  await machine.read(options);
  if (gid !== machine.group.historyId)
    throw new GaiosError('FOREIGN_SESSION', undefined, { facts: machine.facts });
};

const queryOf = (
  { group }: MachineEndpoint,
  { name, caller }: CallRequest,
  { definition, argument }: Checked,
): ViewQuery => new GroupQuery(group, { name, caller, argument, version: definition.version });

const CHECKS_TIMED_OUT =
  'the call timed out while waiting for its schema, for the schema of an earlier command, or for clients.authorize if that is set';

/** Limits the wait, since a user's schema may never answer. */
const awaitChecks = <T>(
  { shared, group }: MachineEndpoint,
  checks: Promise<T>,
  left: TimeLeft,
): Promise<T> => {
  const { timeoutMs, signal } = left();
  const timeoutError = (): GaiosError => {
    if (group.leadership.isKnown)
      return new GaiosError('TIMEOUT', CHECKS_TIMED_OUT, { facts: { timeoutMs } });
    // The checks may wait for a read, and on a busy event loop its timer can fire after this one.
    const { code, detail, facts } = group.whyNoLeader;
    return new GaiosError(code, detail, { facts: { groupIdx: group.groupIdx, timeoutMs, ...facts } });
  };
  // Add 1 ms so that a pending read times out first; its error is more specific.
  return limited(shared.clock, checks, { timeoutMs: timeoutMs + 1, signal, facts: {}, timeoutError });
};
