/** The handles of one node or client. Those for the same machine share a session, so a handle is cheap to make. */

import { decodeValue, encodeValue } from '@gaios/codec';
import { GaiosError, RESERVED_SM_ID, SMCtx } from '@gaios/sm-base';
import { SLOTS_PER_GROUP } from '@gaios/sm-base/internal';
import type { AttemptOptions, LiveAnswer, MachineService } from './protocol/service.ts';
import { Call, type CallerClock } from './call.ts';
import { CallerOrder } from './sessions/caller-order.ts';
import { isTransient } from './errors.ts';
import { GroupCounts } from './group-counts.ts';
import { keyedHandle, listKeys, type KeyedHandle, type KeyedHandleOptions } from './keyed.ts';
import { LIVE, splitLiveParameters, type LiveViewOf } from './live.ts';
import type { FindSource } from './live-watcher.ts';
import { bindingOf, checkScan, type Binding, type Known } from './options.ts';
import { Seen } from './seen.ts';
import { Signals } from './signals.ts';
import { SlotCalls } from './slots/slot-calls.ts';
import { isOfGroup, SlotRoutes, type SlotLocation } from './slots/slot-routes.ts';
import { scanSlots } from './slots/slot-scan.ts';
import { Stub, type FindGroup, type StubParts } from './stub.ts';
import { Tracer, type OpenTelemetryApi } from './tracer.ts';
import type { CleanUp, NodeHandleOptions, ScanOptions, SlotResult, StateMachineHandle } from './types.ts';

/** The most calls that may be unfinished at once. More fail with OVERLOADED. */
const CALLS_MAX = 100_000;
/** How long closing waits for machines to end the sessions, ms. Those that stay open expire. */
const CLOSE_SESSIONS_MS = 500;
/** There may be any number of keys, so only this many handles with a key are kept. */
const KEYED_HANDLES_MAX = 1_024;
/** Each lane keeps its sessions, and on a client its connections. */
const LANES_MAX = 16;

/** Which of the callers of a node or client a handle belongs to. The default lane has an empty name. */
interface Lane {
  readonly name: string;
  readonly isUrgent: boolean;
}

export interface HandlesParts {
  readonly service: MachineService;
  /** A separate service for urgent handles, if their requests could wait behind others in `service`. */
  readonly urgentService?: () => MachineService;
  /** The service for the handles of a lane. The nodes must take it for a caller of its own. */
  readonly laneService?: (lane: string) => MachineService;
  /** The lane for a call that a schema makes, whichever handle it uses. Only a node has it. */
  readonly laneOfSchema?: () => string | undefined;
  readonly clock: CallerClock;
  /** The timeout of calls that name none. */
  readonly timeoutMs: () => number;
  /** The `static groups` of a machine as the nodes have it, for callers without its class; 0 if it has none. */
  readonly groupsOf: (smId: number) => number;
  /** Whether some member of a machine has a key function, as far as the nodes have told. */
  readonly derivesKeys?: (smId: number) => boolean;
  /** Whether the handles belong to a node and not to a client. Only a node may act for a caller. */
  readonly isOfNode: boolean;
  /** Whether the code that makes a call belongs to a performer. Only a node has it. */
  readonly isPerforming?: () => boolean;
  /** Whether the log of a group names this node as its master, as far as the node knows. Only a node has it. */
  readonly isMaster?: (groupIdx: number) => boolean;
  /** Counts a call that a handle has refused with OVERLOADED, and that no node has seen. */
  readonly refused?: () => void;
  readonly tracing?: OpenTelemetryApi | undefined;
}

const NO_SM_CTX =
  'a handle takes an smId, not an SMCtx, since its calls may be executed on another node. Use the result of the call, or pass the SMCtx to `node.propose`';

/** Makes the handles of `StateMachine`s. The protected methods let a subclass add those of another kind of machine. */
export class Handles {
  readonly #parts: HandlesParts;
  readonly #tracer: Tracer | undefined;
  readonly #handles = new Map<string, object>();
  #keyedHandles = new Map<string, object>();
  /**
   * The stub of each machine and group. Handles that name the group or a key share it, so that all their calls have one
   * order.
   */
  readonly #stubs = new Map<string, Stub>();
  /** By group. All its machines share it. */
  readonly #seen = new Map<number | undefined, Seen>();
  /** By group and lane. Each urgent stub has an order of its own instead, so that no other call holds it up. */
  readonly #orders = new Map<string, CallerOrder>();
  readonly #laneNames = new Set<string>();
  readonly #groupCounts: GroupCounts;
  readonly #routes: SlotRoutes;
  readonly #slotCalls: SlotCalls;
  /** The smIds of the state machines on bytes. */
  readonly #onBytes = new Set<number>();
  readonly #signals = new Signals();
  readonly #cleanUps = new Set<CleanUp>();
  #calls = 0;
  #isClosing = false;
  #closed: GaiosError | undefined;
  #onIdle: (() => void) | undefined;

  constructor(parts: HandlesParts) {
    this.#parts = parts;
    this.#tracer = parts.tracing && new Tracer(parts.tracing);
    this.#groupCounts = new GroupCounts(parts.service);
    this.#routes = new SlotRoutes(parts.service, parts.clock, parts.groupsOf);
    this.#slotCalls = new SlotCalls(this.#routes, parts.clock, this.#signals);
  }

  /** Returns the handle of a `StateMachine`. @throws GaiosError INVALID_ARGUMENT */
  stateMachine(smId: number, options: NodeHandleOptions = {}): StateMachineHandle {
    const known = this.known(smId);
    this.#onBytes.add(known.smId);
    const binding = bindingOf(known, options, this.#parts.isOfNode, true);
    const lane = this.laneOf(options);
    return this.kept(`bytes ${known.smId}`, binding, lane, () => this.#make(known.smId, binding, lane));
  }

  /** @throws GaiosError INVALID_ARGUMENT, NOT_ENCODABLE, VALUE_TOO_LARGE */
  scanSlots(machine: number, query: unknown, options: ScanOptions = {}): AsyncIterableIterator<SlotResult> {
    const known = this.known(machine);
    checkScan(known, options);
    const { lane, ...limits } = options;
    const bindingFor = (slot: number): Binding =>
      bindingOf(known, { slot, lane }, this.#parts.isOfNode, true);
    // This checks the lane before its name is kept.
    bindingFor(0);
    const used = this.laneOf(options);
    // At once, because the caller may change the object after the call.
    const argument = encodeValue(query, { name: 'argument', exact: true });
    this.#onBytes.add(known.smId);
    return scanSlots(known.declared * SLOTS_PER_GROUP, (slot, openSlots) => {
      const binding = { ...bindingFor(slot), openSlots };
      return this.connect(known.smId, binding, used).call(binding, 'read', [decodeValue(argument), limits]);
    });
  }

  /** @throws GaiosError INVALID_ARGUMENT */
  keyed(smId: number, key: string, options?: KeyedHandleOptions): KeyedHandle {
    return keyedHandle(this, smId, key, options);
  }

  listKeys(smId: number, options?: ScanOptions): AsyncIterableIterator<string> {
    return listKeys(this, smId, options);
  }

  /** Returns a function that removes the clean-up. @throws GaiosError INVALID_ARGUMENT */
  onClose(cleanUp: CleanUp): () => void {
    if (typeof cleanUp !== 'function') throw new GaiosError('INVALID_ARGUMENT', 'onClose takes a function');
    const own: CleanUp = (timeoutMs) => cleanUp(timeoutMs);
    if (this.#isClosing) void attempt(own, 0);
    else this.#cleanUps.add(own);
    return () => void this.#cleanUps.delete(own);
  }

  /**
   * Runs the clean-ups, refuses new calls, and lets the others end, all within `drainMs`. Then fails the rest with `reason`,
   * and closes the sessions.
   */
  async close(reason: GaiosError, drainMs: number): Promise<void> {
    this.#isClosing = true;
    if (this.#calls > 0 || this.#cleanUps.size > 0) {
      await new Promise<void>((resolve) => {
        const timer = this.#parts.clock.setTimer(drainMs, resolve);
        const drain = (): void => {
          this.#closed = reason;
          this.#onIdle = () => resolve(timer.cancel());
          if (this.#calls === 0) this.#onIdle();
        };
        if (this.#cleanUps.size === 0) drain();
        else void Promise.all(Array.from(this.#cleanUps, (each) => attempt(each, drainMs))).then(drain);
      });
    }
    this.#closed = reason;
    this.#slotCalls.close();
    await Promise.all(Array.from(this.#stubs.values(), (stub) => stub.close(reason, CLOSE_SESSIONS_MS)));
  }

  /** Says what this caller knows of a machine, given its `smId` or its class. @throws GaiosError INVALID_ARGUMENT */
  protected known(machine: number | Pick<Known, 'smId' | 'name'>): Known {
    const smId = typeof machine === 'number' ? machine : machine?.smId;
    if (!Number.isInteger(smId) || smId < 1 || smId >= RESERVED_SM_ID)
      throw new GaiosError('INVALID_ARGUMENT', `smId must be an integer from 1 to ${RESERVED_SM_ID - 1}`);
    if (machine instanceof SMCtx) throw new GaiosError('INVALID_ARGUMENT', NO_SM_CTX);
    const { groupsOf, derivesKeys } = this.#parts;
    const name = typeof machine === 'number' ? `machine ${smId}` : machine.name;
    const declared = this.groupsInClass(machine) || groupsOf(smId);
    return { smId, name, declared, derivesKeys: derivesKeys?.(smId) === true };
  }

  /** Returns the `static groups` that a caller can read from a class, or 0 to use the number that the nodes have. */
  protected groupsInClass(_machine: unknown): number {
    return 0;
  }

  /** Makes the stub of a machine in a group. `stubIn` is only given for the stub of the handles that have no key. */
  protected newStub(parts: StubParts, _stubIn: ((groupIdx: number) => Stub) | undefined): Stub {
    return new Stub(parts);
  }

  /** Returns the handle that was made before for the same `machine`, binding and lane, or else makes and keeps one. */
  protected kept<H extends object>(machine: string, binding: Binding, lane: Lane, make: () => H): H {
    const { groupIdx, groups, confirmedBy, caller, key, isKeyless } = binding;
    // There may be any number of callers, so their handles are not kept.
    if (caller !== undefined) return make();
    const id = `${machine}/${isKeyless ? 'any' : groupIdx}/${groups}/${confirmedBy}/${lane.isUrgent}/${lane.name}/${binding.slot}/${key}`;
    const kept = key === undefined ? this.#handles : this.#keyedHandles;
    let handle = kept.get(id);
    if (handle === undefined) {
      handle = make();
      kept.set(id, handle);
      if (this.#keyedHandles.size > KEYED_HANDLES_MAX) this.#keyedHandles = new Map([[id, handle]]);
    }
    return handle as H;
  }

  /** Returns the lane that the options name. @throws GaiosError INVALID_ARGUMENT if there would be too many */
  protected laneOf({ lane: name = '', urgent }: Pick<NodeHandleOptions, 'lane' | 'urgent'>): Lane {
    if (name !== '' && !this.#laneNames.has(name)) {
      if (this.#laneNames.size >= LANES_MAX)
        throw new GaiosError(
          'INVALID_ARGUMENT',
          `a client or node can have ${LANES_MAX} lanes: use one for each kind of work, not for each request`,
        );
      this.#laneNames.add(name);
    }
    return { name, isUrgent: urgent === true };
  }

  #make(smId: number, binding: Binding, lane: Lane): StateMachineHandle & { readonly [LIVE]: LiveViewOf } {
    const { stub, call } = this.connect(smId, binding, lane);
    const findGroup =
      binding.slot === undefined ? undefined : this.#watching(smId, binding.slot, binding, lane);
    const viewOf: LiveViewOf = (name, argument) => stub.live(binding, name, argument, findGroup);
    return {
      propose: (...parameters: unknown[]) => call(binding, 'propose', parameters),
      read: (...parameters: unknown[]) => call(binding, 'read', parameters),
      live: (...parameters: unknown[]) => {
        const [query, options] = splitLiveParameters(parameters);
        return viewOf('read', query).watch(options);
      },
      [LIVE]: viewOf,
    };
  }

  /** Returns the stub of a handle, and the function that makes its calls. */
  protected connect(
    smId: number,
    binding: Binding,
    lane: Lane,
  ): { readonly stub: Stub; readonly call: Stub['call'] } {
    const direct = this.#direct(smId, binding.isKeyless ? undefined : binding.groupIdx, binding, lane);
    const call =
      binding.slot === undefined ? direct.call : this.#following(smId, binding.slot, binding, lane);
    return { stub: direct.stub, call: this.#traced(smId, binding, call) };
  }

  #direct(
    smId: number,
    groupIdx: number | undefined,
    binding: Binding,
    lane: Lane,
  ): { readonly stub: Stub; readonly call: Stub['call'] } {
    const stub = this.#stubOf(smId, groupIdx, lane);
    const call: Stub['call'] = (_, member, parameters, traceparent) => {
      const name = this.#parts.laneOfSchema?.();
      const used =
        name === undefined ? stub : this.#stubOf(smId, groupIdx, { name, isUrgent: lane.isUrgent });
      return used.call(binding, member, parameters, traceparent);
    };
    return { stub, call };
  }

  /** Sends each call to the group that was last seen to own the slot, and again wherever the slot has moved. */
  #following(smId: number, slot: number, binding: Binding, lane: Lane): Stub['call'] {
    const home: SlotLocation = { groupIdx: binding.groupIdx, slot, epoch: 0, isFrozen: false };
    let last: { readonly at: SlotLocation; readonly call: Stub['call'] } | undefined;
    const callTo = (at: SlotLocation): Stub['call'] => {
      const follower = this.#slotCalls.followerOf(smId, at, (...again) => call(binding, ...again));
      return this.#direct(smId, at.groupIdx, { ...placed(binding, at), follower }, lane).call;
    };
    const call: Stub['call'] = (_, member, parameters, traceparent) => {
      const at = this.#routes.of(smId, slot) ?? home;
      if (last?.at !== at) last = { at, call: callTo(at) };
      return last.call(binding, member, parameters, traceparent);
    };
    return call;
  }

  /** Lets a watcher ask the group that was last seen to own the slot, and then each group to which the slot moves. */
  #watching(smId: number, slot: number, binding: Binding, lane: Lane): FindGroup {
    const home: SlotLocation = { groupIdx: binding.groupIdx, slot, epoch: 0, isFrozen: false };
    const known = (): SlotLocation => this.#routes.of(smId, slot) ?? home;
    const waitingFor = (name: string, { timeoutMs, signal }: AttemptOptions): Call => {
      const waiting = new Call(name, this.#parts.clock, timeoutMs, () => {});
      waiting.follow(signal, this.#signals);
      return waiting;
    };
    const find =
      (name: string, argument: Uint8Array, left?: SlotLocation): FindSource =>
      async ({ timeoutMs, signal }) => {
        if (left !== undefined)
          await this.#routes.follow(smId, left, waitingFor(name, { timeoutMs, signal }));
        const at = known();
        const { ask, join } = this.#stubOf(smId, at.groupIdx, lane).liveSource(
          placed(binding, at),
          name,
          argument,
        );
        const hasLeft = (): boolean => this.#routes.hasLeft(smId, at);
        const failed = async (error: unknown, options: AttemptOptions): Promise<LiveAnswer> => {
          if (isOfGroup(error)) await this.#routes.recheck(smId, at, error, waitingFor(name, options));
          else if (isTransient(error)) this.#routes.suspect(smId, at);
          if (hasLeft()) return NO_ANSWER;
          throw error;
        };
        return {
          join,
          ask: async (after, silences, options) =>
            hasLeft() ? NO_ANSWER : ask(after, silences, options).catch((error) => failed(error, options)),
          // A result that is still under way from the last owner may lack a value that this caller has proposed to the next.
          next: ({ reply }) =>
            reply?.status === 'moved' || hasLeft() ? find(name, argument, at) : undefined,
        };
      };
    return find;
  }

  #traced(smId: number, binding: Binding, call: Stub['call']): Stub['call'] {
    const tracer = this.#tracer;
    if (tracer === undefined) return call;
    const attributes = {
      'gaios.sm_id': smId,
      ...(!binding.isKeyless && { 'gaios.group': binding.groupIdx }),
    };
    return (_, name, parameters) => {
      const span = tracer.start(name, { kind: 'client', attributes });
      return span.follow(call(binding, name, parameters, span.traceparent));
    };
  }

  /** The stub of a machine in a group. Without a group, it is the stub of the handles that have no key. */
  #stubOf(smId: number, groupIdx: number | undefined, lane: Lane): Stub {
    const { name, isUrgent } = lane;
    const key = `${smId}/${groupIdx}/${isUrgent}/${name}`;
    let stub = this.#stubs.get(key);
    if (stub === undefined) {
      const seen = this.#seen.get(groupIdx) ?? new Seen();
      this.#seen.set(groupIdx, seen);
      const { service, urgentService, laneService } = this.#parts;
      const orderKey = isUrgent ? key : `${name} in ${groupIdx}`;
      const order = this.#orders.get(orderKey) ?? new CallerOrder();
      this.#orders.set(orderKey, order);
      const parts: StubParts = {
        ...this.#parts,
        service: (isUrgent && urgentService?.()) || (name !== '' && laneService?.(name)) || service,
        target: { groupIdx: groupIdx ?? 0, smId },
        isUrgent,
        order,
        isOrdered: !this.#onBytes.has(smId),
        signals: this.#signals,
        seen,
        groupCounts: this.#groupCounts,
        closed: () => (this.#calls === 0 ? this.#closed : undefined),
        began: this.#began,
        ended: this.#ended,
      };
      const stubIn = (found: number): Stub => this.#stubOf(smId, found, lane);
      stub = this.newStub(parts, groupIdx === undefined ? stubIn : undefined);
      this.#stubs.set(key, stub);
    }
    return stub;
  }

  readonly #began = (): void => {
    if (this.#closed !== undefined) throw this.#closed;
    if (this.#calls >= CALLS_MAX) {
      this.#parts.refused?.();
      throw new GaiosError(
        'OVERLOADED',
        `the limit of ${CALLS_MAX} unfinished calls has been reached; wait for some to finish`,
      );
    }
    this.#calls++;
  };

  readonly #ended = (): void => {
    if (--this.#calls === 0) this.#onIdle?.();
  };
}

/** Lets a watcher go on to the next owner of its slot. */
const NO_ANSWER: LiveAnswer = { cursor: '' };

/** The owner of a slot that has moved confirms the number of groups, so that the call does not need the slot's first group. */
const placed = (binding: Binding, { groupIdx, slot, epoch }: SlotLocation): Binding => ({
  ...binding,
  place: { slot, epoch },
  confirmedBy: epoch === 0 ? binding.confirmedBy : groupIdx,
});

/** Closing goes on whatever a clean-up does. */
const attempt = async (cleanUp: CleanUp, timeoutMs: number): Promise<void> => {
  try {
    await cleanUp(timeoutMs);
  } catch {}
};
