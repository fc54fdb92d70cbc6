/** Stands in for the machine of one group: learns its names, and passes each call to the session or sends it by itself. */

import { hasConditions } from '@gaios/sm-base/internal';
import { encodePooled, encodeValue } from '@gaios/codec';
import { GaiosError, printable } from '@gaios/sm-base';
import type {
  AttemptOptions,
  MachineRequest,
  MachineService,
  MachineTarget,
  MemberDescription,
} from './protocol/service.ts';
import { isSilence, needsBound, notRepeated } from './protocol/silences.ts';
import { AdmissionQueue } from './admission-queue.ts';
import { CallQueue } from './call-queue.ts';
import { backoffMs, Call, type CallerClock } from './call.ts';
import type { CallerOrder } from './sessions/caller-order.ts';
import { CallError, isTransient } from './errors.ts';
import type { GroupCounts } from './group-counts.ts';
import { LiveWatcher, type FindSource, type LiveSource } from './live-watcher.ts';
import { encodeLiveArgument, type LiveView } from './live.ts';
import { conditionsOf, withOwnOptions } from './conditions.ts';
import { hasOptionsShape, whyMisplaced, whyNoCallOptions, type Binding, type CallKind } from './options.ts';
import { WatchingCallers } from './own-commands.ts';
import type { Seen } from './seen.ts';
import { Session } from './sessions/session.ts';
import type { Signals } from './signals.ts';
import type { HandleProposeOptions, MachineCallOptions, ViewOptions } from './types.ts';

export interface StubParts {
  readonly service: MachineService;
  readonly clock: CallerClock;
  readonly target: MachineTarget;
  readonly signals: Signals;
  readonly seen: Seen;
  readonly timeoutMs: () => number;
  readonly isOfNode: boolean;
  readonly isUrgent: boolean;
  readonly order: CallerOrder;
  /** False for a machine on bytes, whose values may run in any order. */
  readonly isOrdered: boolean;
  readonly isPerforming?: () => boolean;
  readonly isMaster?: (groupIdx: number) => boolean;
  readonly refused?: () => void;
  readonly groupCounts: GroupCounts;
  /** Why watchers must end, once the node or client is closing and its last call is over. */
  readonly closed: () => GaiosError | undefined;
  /** Counts a call. @throws GaiosError CLOSED, OVERLOADED */
  readonly began: () => void;
  readonly ended: () => void;
}

/** A call whose member is not known yet. Until then, its first parameter may be the argument or the options. */
export class NamedCall extends Call {
  binding!: Binding;
  /** How many watchers were made before it. */
  watchersBefore = 0;
  /** Why the first parameter cannot be encoded. */
  encodingError: unknown;
  /** The names were asked for after this call began. */
  hasFreshNames = false;
  /** Set once another stub has found its member, checked it, and found its group. */
  routedAs: 'command' | 'view' | undefined;
}

/** The node encodes the argument again, and so decides whether its machine takes a `Date`. */
export const ARGUMENT = { name: 'argument', exact: true };
const NO_ARGUMENT = encodeValue(undefined);
const ON_BYTES = { command: 'propose', view: 'read' } as const satisfies Record<string, CallKind>;

/** Tells a live watcher which group to ask, if that may be another than the stub's. */
export type FindGroup = (name: string, argument: Uint8Array) => FindSource;

export class Stub {
  readonly #parts: StubParts;
  readonly #session: Session;
  readonly #queue: CallQueue<NamedCall>;
  #members: ReadonlyMap<string, MemberDescription> | undefined;
  #isDescribing = false;
  #isConfirming = false;
  /** By member, since a quick view does not wait for one that runs in a reader. */
  readonly #queues = new Map<string, AdmissionQueue>();
  readonly #watching: WatchingCallers;
  #watchersMade = 0;
  /** The numbers of the watchers that are fetching the present cursor. Later calls wait, so that these miss nothing. */
  readonly #startingWatchers = new Set<number>();
  #closed: GaiosError | undefined;

  constructor(parts: StubParts) {
    this.#parts = parts;
    this.#queue = new CallQueue(parts.clock);
    this.#session = new Session(parts, this.#queue);
    this.#watching = new WatchingCallers(parts.clock);
  }

  call(
    binding: Binding,
    name: string,
    parameters: readonly unknown[],
    traceparent?: string,
  ): Promise<unknown> {
    const { clock, target, groupCounts, timeoutMs, began, ended } = this.#parts;
    try {
      began();
    } catch (error) {
      return Promise.reject(new CallError(error, 'not-executed'));
    }
    const call = new NamedCall(name, clock, timeoutMs(), ended);
    const member = this.#members?.get(name);
    this.#parts.order.place(call);
    call.parameters = this.#parts.isOrdered ? parameters : withOwnOptions(parameters);
    call.binding = binding;
    call.caller = binding.caller;
    call.key = binding.key;
    call.place = binding.place;
    call.openSlots = binding.openSlots;
    call.follower = binding.follower;
    call.follower?.began(call);
    call.traceparent = traceparent;
    call.isOfPerformer = this.#parts.isPerforming?.() ?? false;
    try {
      // At once, because the caller may change the object after the call.
      call.argument = member?.takesArgument === false ? NO_ARGUMENT : encodePooled(parameters[0], ARGUMENT);
    } catch (error) {
      call.encodingError = error;
    }
    const isNext = this.#startingWatchers.size === 0 && this.#queue.first === undefined;
    if (member !== undefined && isNext && groupCounts.isConfirmed(target.smId, binding.groups))
      this.#start(call, member);
    else {
      this.#applyWhileWaiting(call, member);
      call.watchersBefore = this.#watchersMade;
      call.hasFreshNames = this.#members === undefined;
      this.#queue.push(call, this.#advance);
      this.#advance();
    }
    return call.promise;
  }

  /** @throws GaiosError INVALID_ARGUMENT, NOT_ENCODABLE, VALUE_TOO_LARGE */
  live(binding: Binding, name: string, value: unknown, findGroup?: FindGroup): LiveView {
    const { clock, signals } = this.#parts;
    const { caller, groups } = binding;
    const argument = encodeLiveArgument(name, value);
    const source = findGroup?.(name, argument) ?? this.liveSource(binding, name, argument);
    return {
      machine: this,
      id: `${argument.join()} ${caller?.join()} ${groups} ${binding.slot} ${name}`,
      watch: (options) => new LiveWatcher({ name, clock, signals, source, ...options }),
    };
  }

  close(error: GaiosError, timeoutMs: number): Promise<void> {
    this.#closed = error;
    this.#queue.failAll(error);
    for (const queue of this.#queues.values()) queue.failAll(error);
    this.closeRouting(error);
    const closed = this.#session.close(error, timeoutMs);
    this.#parts.order.close(error);
    return closed;
  }

  /** The members of the machine, by name. Undefined until a node has named them. */
  protected get members(): ReadonlyMap<string, MemberDescription> | undefined {
    return this.#members;
  }

  /** Sends a checked call to its group. A subclass that must first find the group passes the call to `take` of that stub. */
  protected route(call: NamedCall, kind: 'command' | 'view'): void {
    this.#send(call, kind);
  }

  /** Fails the calls that `route` has not passed on. */
  protected closeRouting(_error: GaiosError): void {}

  /** Makes later calls wait until the function that this returns is called. */
  protected holdCalls(): () => void {
    const number = this.#watchersMade++;
    this.#startingWatchers.add(number);
    return () => {
      this.#startingWatchers.delete(number);
      this.#advance();
    };
  }

  liveSource(binding: Binding, name: string, argument: Uint8Array): LiveSource {
    const { service, target } = this.#parts;
    const { caller, place } = binding;
    return {
      ask: async (after, silences, options) => {
        await this.admit(binding, options);
        const request = { kind: 'live', name, argument, caller, place, after, silences, ...target } as const;
        const answer = await service.request(request, options);
        if (answer.reply !== undefined) this.#parts.seen.note(answer.position);
        return answer;
      },
      join: () => this.#watching.join(caller),
    };
  }

  /** Checks, before each request of a watcher, that the stub is open and that the number of groups is right. */
  protected admit(binding: Binding, options: AttemptOptions): ReturnType<GroupCounts['confirm']> {
    const { target, groupCounts } = this.#parts;
    this.checkOpen();
    return groupCounts.confirm(target.smId, binding, options);
  }

  protected checkOpen(): void {
    const refusal = this.#closed ?? this.#parts.closed();
    if (refusal !== undefined) throw refusal;
  }

  /** Takes a call that another stub has checked and routed here. */
  protected take(call: NamedCall, kind: 'command' | 'view'): void {
    this.#parts.order.place(call);
    if (this.#startingWatchers.size === 0 && this.#queue.first === undefined) return this.#send(call, kind);
    call.routedAs = kind;
    call.watchersBefore = this.#watchersMade;
    this.#queue.push(call, this.#advance);
    this.#advance();
  }

  readonly #advance = (): void => {
    const { target, groupCounts, order } = this.#parts;
    order.changed();
    for (let call = this.#queue.first; call !== undefined; call = this.#queue.first) {
      const [oldestStarting = Infinity] = this.#startingWatchers;
      if (oldestStarting < call.watchersBefore) return;
      if (call.routedAs !== undefined) {
        this.#queue.shift();
        call.stopWaiting();
        this.#send(call, call.routedAs);
        continue;
      }
      if (!groupCounts.isConfirmed(target.smId, call.binding.groups)) return void this.#confirm(call.binding);
      const known = this.#members?.get(call.name);
      if (this.#members === undefined || (known === undefined && !call.hasFreshNames)) {
        // The nodes may have been upgraded since they told their names.
        call.hasFreshNames = true;
        return void this.#describe();
      }
      this.#queue.shift();
      call.stopWaiting();
      const member = known ?? formerCommand(call);
      if (member === undefined) call.fail(unknownName(call.name, [...this.#members.keys()]));
      else this.#start(call, member, true);
    }
  };

  async #confirm(binding: Binding): Promise<void> {
    if (this.#isConfirming) return;
    const { target, groupCounts } = this.#parts;
    this.#isConfirming = true;
    await this.#queue.obtain(
      (options) => groupCounts.confirm(target.smId, binding, options),
      (call) => call.binding.groups === binding.groups,
    );
    this.#isConfirming = false;
    this.#advance();
  }

  async #describe(): Promise<void> {
    if (this.#isDescribing) return;
    const { service, target } = this.#parts;
    this.#isDescribing = true;
    this.#members = undefined;
    const members = await this.#queue.obtain((options) =>
      service.request({ kind: 'describe', ...target }, options),
    );
    this.#isDescribing = false;
    this.#members = members && new Map(members.map((member) => [member.name, member]));
    this.#advance();
  }

  #start(call: NamedCall, { name, kind, takesArgument }: MemberDescription, hasWaited = false): void {
    if (kind === 'feed')
      return call.fail(
        new GaiosError('INVALID_ARGUMENT', `${printable(name)} is a feed: call watch('${printable(name)}')`),
      );
    const at = takesArgument ? 1 : 0;
    const options = call.parameters[at];
    const tooMany = call.parameters.length > at + 1 ? 'there are too many parameters' : undefined;
    const callKind = this.#parts.isOrdered ? kind : ON_BYTES[kind];
    const why = tooMany ?? (options === undefined ? undefined : whyNoCallOptions(options, callKind));
    if (why !== undefined) {
      const takes = takesArgument
        ? 'takes one argument, followed by options'
        : 'has no schema, and takes only options';
      // Explain the parameters only if the caller may have meant this one as an argument.
      const hint = tooMany === undefined && hasOptionsShape(options) ? '' : ` ${takes}`;
      return call.fail(
        new GaiosError('INVALID_ARGUMENT', `${printable(name)}${hint}: ${why}`, { facts: { name } }),
      );
    }
    if (!takesArgument) call.argument = NO_ARGUMENT;
    else if (call.encodingError !== undefined) return call.fail(call.encodingError);
    this.#apply(call, options);
    const misplaced = options === undefined ? undefined : whyMisplaced(options as object, callKind);
    if (misplaced !== undefined) call.fail(new GaiosError('INVALID_ARGUMENT', misplaced));
    else if (call.signal?.aborted === true) call.handleEvent();
    else if (hasWaited && call.leftMs <= 0) call.timeOut();
    else this.route(call, kind);
  }

  #send(call: NamedCall, kind: 'command' | 'view'): void {
    const { seen, order } = this.#parts;
    call.seen = seen;
    if (kind === 'command') call.watching = this.#watching;
    if (kind === 'command' && call.conditions?.requestId === undefined) this.#session.add(call);
    else if (order.hasDoubts && isLinearizable(call))
      order.holdView(call, this.#session, () => this.#sendAlone(call));
    else this.#sendAlone(call);
  }

  /** Sends a call that is safe to repeat without a session: a view, or a value with a request id. */
  #sendAlone(call: Call): void {
    let queue = this.#queues.get(call.name);
    if (queue === undefined) this.#queues.set(call.name, (queue = new AdmissionQueue(this.#parts)));
    if (queue.isOpen()) this.#attempt(queue, call);
    else queue.push(call);
  }

  /** `{ timeoutMs: 5 }` alone may be an argument. Until the member is known, it can only lengthen the time of its call. */
  #applyWhileWaiting(call: NamedCall, member: MemberDescription | undefined): void {
    const { parameters, encodingError } = call;
    const options = member === undefined ? parameters.at(-1) : parameters[member.takesArgument ? 1 : 0];
    if (options === undefined || whyNoCallOptions(options) !== undefined) return;
    const mayBeArgument = member === undefined && parameters.length === 1 && encodingError === undefined;
    if (!mayBeArgument) return this.#apply(call, options);
    call.timeoutMs = Math.max(call.timeoutMs, (options as MachineCallOptions).timeoutMs ?? 0);
  }

  #apply(call: Call, options: unknown): void {
    const given = (options ?? {}) as MachineCallOptions & HandleProposeOptions;
    const { timeoutMs, signal, idempotencyKey, minVersion } = given;
    const { target, isMaster } = this.#parts;
    if (hasConditions(given)) {
      const hasMoved = (call.place?.epoch ?? 0) > 0;
      call.conditions = conditionsOf(given, { groupIdx: target.groupIdx, hasMoved, isMaster });
    }
    call.timeoutMs = timeoutMs ?? this.#parts.timeoutMs();
    call.mayLeave = timeoutMs === undefined && signal !== undefined;
    call.idempotencyKey = idempotencyKey;
    call.consistency = (options as ViewOptions | undefined)?.consistency;
    call.minVersion = minVersion;
    call.follow(signal, this.#parts.signals);
  }

  #attempt(queue: AdmissionQueue, call: Call, failures = 0, unansweredAttempts = 0): void {
    if (call.isOver) return;
    if (this.#closed !== undefined) return call.fail(this.#closed);
    const { service, clock, target, isUrgent } = this.#parts;
    const request =
      call.conditions === undefined
        ? this.#viewOf(call, unansweredAttempts)
        : call.command(target, undefined, isUrgent || undefined);
    const wasUnaccounted = call.isUnaccounted;
    call.isUnaccounted = request.kind === 'command';
    queue.sent(call);
    service.request<'command' | 'view'>(request, call.attempt()).then(
      (reply) => {
        queue.answered(call);
        call.answer(reply);
        return this.#sendNext(queue);
      },
      (error: unknown) => {
        const known = error instanceof GaiosError ? error : undefined;
        if (known?.outcome === 'not-executed') call.isUnaccounted = wasUnaccounted;
        const isRefused = queue.failed(call, error) && !call.isUnaccounted;
        this.#sendNext(queue);
        if (needsBound(request) && known?.code === 'NOT_DEPLOYED')
          return call.fail(notRepeated(call.name, known));
        if (!isTransient(error) || isRefused) return call.fail(error);
        call.failure = error;
        call.wait();
        const again = (): void =>
          this.#attempt(queue, call, failures + 1, unansweredAttempts + Number(isSilence(error)));
        return void clock.setTimer(backoffMs(failures), again);
      },
    );
  }

  #viewOf(call: Call, silences: number): MachineRequest<'view'> {
    const { target, seen, isUrgent } = this.#parts;
    const { name, argument, caller, key, traceparent } = call;
    const { groupIdx, smId } = target;
    const nearby = seen.nearby(call.consistency, groupIdx);
    call.covers = nearby === undefined ? seen.unplaced : 0;
    return {
      kind: 'view',
      groupIdx,
      smId,
      name,
      argument,
      caller,
      silences,
      nearby,
      place: call.place,
      openSlots: call.openSlots,
      isUrgent: isUrgent || undefined,
      key,
      traceparent,
    };
  }

  #sendNext(queue: AdmissionQueue): void {
    for (let call = queue.next(); call !== undefined; call = queue.next()) this.#attempt(queue, call);
  }
}

const isLinearizable = ({ consistency }: Call): boolean =>
  consistency === undefined || consistency === 'linearizable' || consistency === 'lease';

/** A release may have renamed or removed a command whose idempotency key still has an answer. Only a node can tell. */
const formerCommand = ({ name, parameters }: NamedCall): MemberDescription | undefined => {
  const options = parameters.at(-1) as MachineCallOptions | null | undefined;
  const hasKey = options?.idempotencyKey !== undefined && whyNoCallOptions(options) === undefined;
  return hasKey ? { name, kind: 'command', takesArgument: parameters.length > 1 } : undefined;
};

const unknownName = (name: string, known: readonly string[]): GaiosError => {
  const shown = printable(name.slice(0, 80));
  const detail = `the machine has no command or view "${shown}"; it has ${printable(known.join(', ')) || 'none'}`;
  return new GaiosError('UNKNOWN_NAME', detail, { facts: { name: shown, known } });
};
