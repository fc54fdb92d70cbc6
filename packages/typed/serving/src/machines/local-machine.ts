/** One machine of a group that runs on this node: the ways to its log and its committed state. */

import { encodeEntry, isNew, type Definition, type Entry, type MachineReplica } from '@gaios/machine';
import type { AttemptOptions, Reply } from '@gaios/handles/internal';
import { entryVersionOf, isOwnFunction, type CalledMachine, type CallRules } from '@gaios/machine/internal';
import { isSynchronous } from '@gaios/schemas/internal';
import { EXECUTED_BEFORE, GaiosError, type ErrorCode } from '@gaios/sm-base';
import {
  type Lane,
  type ServedGroup,
  notExecuted,
  type ProposeCall,
  type ProposeOptions,
  type ProposeResult,
  type ReadOptions,
  type ReadResult,
  requestOf,
} from '@gaios/engine/internal';
import type {
  MachinesContext,
  Observation,
  LiveQueues,
  CallRequest,
  NodeService,
} from '@gaios/services/internal';
import type { Linger } from './commands/linger.ts';
import type { OpenBatches } from './commands/open-batches.ts';
import type { SchemaCalls } from './commands/schema-calls.ts';
import type { PeerCode } from './peer-code.ts';
import type { PerformerCalls } from './performer-calls.ts';
import type { TrialMarkers } from './trials/markers.ts';
import type { TrialRecords } from './trials/trial-records.ts';
import type { UpgradeTrials } from './trials/upgrade-trials.ts';
import { Stopped, type UserCode } from './hangs/user-code.ts';

/** `mayLeave` is that of the command's request. */
export type CommandOptions = AttemptOptions & { readonly mayLeave?: boolean };

/** A call whose argument is to be checked. */
export interface SchemaCall extends Pick<CallRequest, 'name' | 'argument' | 'lane' | 'ownLane'> {
  readonly kind: Parameters<Definition['check']>[0];
}

/** What all machines of a node share. */
export interface SharedServices extends MachinesContext {
  readonly callRules: CallRules;
  /** Serves all groups of the cluster, wherever they run. */
  readonly service: NodeService;
  readonly observation: Observation;
  readonly userCode: UserCode;
  readonly linger: Linger;
  readonly openBatches: WeakMap<ServedGroup, OpenBatches>;
  readonly peerCode: PeerCode;
  readonly liveQueues: LiveQueues;
  readonly trialMarkers: TrialMarkers;
  readonly trialRecords: TrialRecords;
  readonly upgradeTrials: UpgradeTrials;
  /** The `static groups` of each class that declares it, by smId. */
  readonly staticGroups: Map<number, number>;
  /** The smIds of the classes with key functions, in this node's code or in a release that it has run. */
  readonly derivingKeys: Set<number>;
  /** Hashes of the inputs for which a key function has lately returned within its time limit. */
  readonly finishedKeys: Set<string>;
  readonly performerCalls: PerformerCalls;
  readonly schemaCalls: SchemaCalls;
  /**
   * When a failure of each handler was last logged, and how many there were since. The key is `smId/name`, for all
   * groups together.
   */
  readonly loggedFailures: Map<string, { readonly atMs: number; unlogged: number }>;
}

/** This process has no class for the state that the machine has, or cannot load its release. */
export const LACKS_CLASS: ReadonlySet<ErrorCode> = new Set([
  'MACHINE_VERSION_NEWER',
  'MACHINE_VERSION_MISSING',
  'MACHINE_FIELDS_CHANGED',
  'RELEASE_DAMAGED',
  'INVALID_RELEASE',
]);

const NO_CONTEXTS: readonly undefined[] = [];

export class LocalMachine implements CalledMachine {
  readonly group: ServedGroup;
  readonly replica: MachineReplica;
  readonly shared: SharedServices;
  /** Watchers that wait for an event. */
  readonly #watchers = new Set<() => void>();
  /** The number of events when they were last woken. */
  #eventsEmitted = 0;
  #isBegun = false;

  constructor(group: ServedGroup, replica: MachineReplica, shared: SharedServices) {
    this.group = group;
    this.replica = replica;
    this.shared = shared;
    replica.clock = () => group.timestamps.presentMs();
  }

  get facts(): { readonly groupIdx: number; readonly smId: number } {
    return { groupIdx: this.group.groupIdx, smId: this.replica.smId };
  }

  get clock(): CalledMachine['clock'] {
    return this.shared.clock;
  }

  get agreedTime(): CalledMachine['agreedTime'] {
    return this.group.timestamps;
  }

  get performsEffects(): boolean {
    return this.shared.options.performEffects;
  }

  /** Whether the committed state may be used. That of a stalled replica may be half changed, or differ from the others. */
  get serves(): boolean {
    return !this.group.isStopped && !this.group.executor.isStalled;
  }

  /** Whether the group is stalled only because a transaction did not fit on the disk. That was rolled back, so the state is sound. */
  #lacksRoom(): boolean {
    const { isStopped, executor } = this.group;
    const error = executor.stall?.error;
    const isFull = error instanceof GaiosError && error.code === 'STORAGE_FULL';
    return (
      isFull && !isStopped && !executor.isRestoring && this.group.refusal(false)?.code === 'GROUP_STALLED'
    );
  }

  /** Whether the machine has a version. Only a strict machine needs an entry for that. */
  get isBegun(): boolean {
    const hasEntry = (replica: MachineReplica, at: number): boolean => !isNew(replica.header(at));
    return (this.#isBegun ||= this.#lacksRoom()
      ? hasEntry(this.replica, this.group.groupIdx)
      : this.peek(hasEntry) === true);
  }

  /**
   * Reads the state at once. Returns undefined if it cannot be read now. The group reports why, as it cannot execute
   * either.
   */
  peek<T>(read: (replica: MachineReplica, groupIdx: number) => T): T | undefined {
    try {
      return this.serves ? read(this.replica, this.group.groupIdx) : undefined;
    } catch (error) {
      if (error instanceof GaiosError) return undefined;
      throw error;
    }
  }

  /** The version in force; undefined for a new strict machine. @throws GaiosError if the group refuses reads */
  inForce(): Definition | undefined {
    if (!this.#lacksRoom()) this.check();
    return this.replica.inForce(this.group.groupIdx);
  }

  /**
   * The version in force, as entries name it; 0 until a strict one is in force.
   * @throws GaiosError as `inForce` does
   */
  entryVersion(): number {
    return entryVersionOf(this.inForce());
  }

  /** Runs a function of a feed. See `UserCode.run`. */
  runFeed<T>(name: string, body: () => T, of: Definition, mayHang: boolean): T {
    const run = { groupIdx: this.group.groupIdx, smId: this.replica.smId, kind: 'feed', name } as const;
    return this.shared.userCode.run(run, body, of.release?.hash, mayHang);
  }

  /** Runs a schema, as `Definition.check` does. */
  checkArgument(
    definition: Definition,
    { kind, name, argument, lane, ownLane = '' }: SchemaCall,
  ): Uint8Array | Promise<Uint8Array> {
    const schema = definition.find(kind, name)?.schema;
    if (schema === undefined || isOwnFunction(Reflect.get(schema['~standard'], 'validate')))
      return definition.check(kind, name, argument);
    const { userCode, schemaCalls } = this.shared;
    const run = { groupIdx: this.group.groupIdx, smId: this.replica.smId, kind: 'schema', name } as const;
    const body = (): Uint8Array | Promise<Uint8Array> => definition.check(kind, name, argument);
    if (!isSynchronous(schema)) {
      const check: typeof body = () => userCode.runUnlimited(run, body);
      // Only a command of the node's own handles can hold up the calls of its schema.
      return kind === 'command' && lane === undefined ? schemaCalls.run(ownLane, check) : check();
    }
    try {
      return userCode.run(run, body, definition.release?.hash);
    } catch (error) {
      return schemaFailed(definition, name, error);
    }
  }

  /** Proposes an entry under the version in force, and again if another has taken effect before it. The machine has begun. */
  async submit(
    entry: Entry,
    options: ProposeOptions,
    isBackground = false,
  ): Promise<{ readonly value: Uint8Array; readonly reply: Reply }> {
    for (;;) {
      let value: Uint8Array;
      try {
        const version = this.entryVersion();
        value = this.encode(version === 0 ? entry : { ...entry, version });
      } catch (error) {
        throw notExecuted(error);
      }
      const reply = await (entry.kind === 'open'
        ? this.group.proposals.proposeQueued<Reply>(this.#requestOf(value, options), options).then(replyOf)
        : this.propose(value, options, isBackground));
      if (reply.status !== 'early') return { value, reply };
    }
  }

  encode(entry: Entry): Uint8Array {
    return encodeEntry(entry, this.shared.random);
  }

  /** May also throw. `isBackground`: no caller waits for it, so a node that closes does not either. */
  propose(value: Uint8Array, options: ProposeOptions, isBackground = false): Promise<Reply> {
    const request = this.#requestOf(value, options);
    return this.group.proposals.propose<Reply>(request, options, isBackground).then(replyOf);
  }

  /** Like `propose`, for the commands of callers. They wait in the group's admission queue, and may be refused there. */
  proposeCommands(
    entry: Entry,
    options: CommandOptions,
    lane: Lane,
    weight = 1,
    skipsQueue = false,
  ): Promise<Reply> {
    const requests = [this.#requestOf(this.encode(entry), options)];
    const call = {
      requests,
      contexts: NO_CONTEXTS,
      single: true,
      options,
      mayLeave: options.mayLeave === true,
      lane,
      weight,
      skipsQueue,
    };
    const result = this.group.proposals.start(call);
    return (result as Promise<ProposeResult<Reply>>).then(replyOf);
  }

  /** A linearizable read; without a query, a barrier. May also throw. */
  read(
    options: AttemptOptions & ReadOptions,
    query?: unknown,
    lane?: ProposeCall['lane'],
  ): Promise<ReadResult> {
    // Only a local read may show the last state. Another replica may have had the room, and have answered.
    if (options.consistency !== 'local' || !this.#lacksRoom()) this.check();
    if (query !== undefined) this.group.viewed();
    return this.group.read(options, query === undefined ? 0 : this.replica.smId, query, lane);
  }

  /** @throws GaiosError if the group refuses reads */
  check(): void {
    const refusal = this.group.refusal(false);
    if (refusal !== undefined) throw refusal;
  }

  /** Call it before a command or a linearizable view. @throws GaiosError GROUP_STALLED if no state has a majority */
  checkSplit(): void {
    const refusal = this.group.splitRefusal(this.replica.smId);
    if (refusal !== undefined) throw refusal;
  }

  /**
   * Call it before a caller that has waited here is shown the state. A skip does not ask a disk that has lost its binding, so
   * this replica may have finished a handler that the group then skips (K6). The caller's next attempt goes to a member.
   * @throws GaiosError NOT_A_MEMBER
   */
  checkBound(): void {
    const { historyId, view, groupIdx, membership } = this.group;
    if ((historyId !== 0 && !view.bound) || membership.hasLeft)
      throw new GaiosError('NOT_A_MEMBER', undefined, { facts: { groupIdx } });
  }

  /** Whether somebody on this node waits for the machine's next change. */
  get isWatched(): boolean {
    return this.#watchers.size > 0;
  }

  /** Resolves when there may be a new event, or the group has ended, or `signal` aborts, or after `waitMs`. */
  nextEvent(waitMs: number, signal: AbortSignal | undefined): Promise<void> {
    if (this.#watchers.size === 0) this.#eventsEmitted = this.#countEvents();
    return this.waitAmong(this.#watchers, waitMs, signal);
  }

  /** Resolves when the function that this adds to `waiting` is called, or `signal` aborts, or after `waitMs`. */
  waitAmong(waiting: Set<() => void>, waitMs: number, signal: AbortSignal | undefined): Promise<void> {
    const { clock, deadlines } = this.shared;
    return new Promise((resolve) => {
      const wake = (): void => {
        waiting.delete(wake);
        deadlines.remove(due);
        signal?.removeEventListener('abort', wake);
        resolve();
      };
      const due = { dueMs: Infinity, heapIndex: -1, onDue: wake };
      waiting.add(wake);
      deadlines.set(due, clock.monotonicMs() + waitMs);
      signal?.addEventListener('abort', wake);
    });
  }

  /** Called when the group has executed something, or loaded a checkpoint. */
  executed(): void {
    if (this.#watchers.size > 0 && this.#countEvents() !== this.#eventsEmitted) this.wakeWatchers();
  }

  wakeWatchers(): void {
    for (const wake of this.#watchers) wake();
  }

  #requestOf(value: Uint8Array, options: ProposeOptions): ReturnType<typeof requestOf> {
    const refusal = this.group.refusal(true);
    if (refusal !== undefined) throw refusal;
    return requestOf(this.group, value, this.replica.smId, options);
  }

  #countEvents(): number {
    return this.peek((replica, groupIdx) => replica.header(groupIdx).eventsEmitted) ?? -1;
  }
}

const schemaFailed = (definition: Definition, name: string, error: unknown): never => {
  if (!(error instanceof Stopped)) throw error;
  const detail = `the schema of ${definition.name}.${name} has not checked the argument: ${error.message}`;
  throw new GaiosError('INVALID_ARGUMENT', detail, { facts: { name, reason: 'TIME_LIMIT' } });
};

/** A database from another node may hold the entry already. The session has the reply, which a repeat fetches. */
const replyOf = ({ result }: ProposeResult<Reply | typeof EXECUTED_BEFORE>): Reply => {
  if (result === EXECUTED_BEFORE) throw new GaiosError('RESULT_LOST', undefined, { outcome: 'executed' });
  return result;
};
