/** `Node`, the class that a service embeds. Its methods are the public API. */

import { checkRequestId, GaiosError, type RequestId, type SMCtx, type StateMachine } from '@gaios/sm-base';
import { requireOperation, type MembershipOperation, type Plan } from '@gaios/config-sm';
import type { Configuration } from '@gaios/core';
import { replicaOf, smIdOf } from '@gaios/machine';
import type {
  AnyMachine,
  CleanUp,
  EffectResultOf,
  EffectsOf,
  Handle,
  MachineClass,
  NodeHandleOptions,
  NodeHandleOptionsOf,
  StrictClass,
  Timing,
} from '@gaios/machine/caller';
import {
  callHook,
  type CallOptions,
  type ChangedMembership,
  type ChangeOptions,
  checkCallOptions,
  checkConsistency,
  checkLeaving,
  type CheckpointInfo,
  checkpointInstanceOf,
  checkRow,
  checkTarget,
  contextsOf,
  type Group,
  type GroupChange,
  type GroupCheckpoints,
  groupFacts,
  type GroupInfo,
  type GroupMaster,
  groupStatus,
  guardLogger,
  guardMetrics,
  type KnownMaster,
  type LoggedInstance,
  type LoggedProposal,
  type Membership,
  type NewGroup,
  NO_OPTIONS,
  noMachine,
  notExecuted,
  openCheckpoints,
  OwnCertificate,
  Placement,
  type ProposeCall,
  type ProposeOptions,
  type ProposeResult,
  readableLog,
  readGauges,
  type Readiness,
  type ReadinessOptions,
  readInstances,
  readNodeRecord,
  type ReadOptions,
  type ReadResult,
  readStored,
  requestOf,
  type RequestOutcome,
  requestsOf,
  rollOut,
  Runtime,
  type RuntimePorts,
  systemClock,
  type TargetMember,
  targetsOf,
  Telemetry,
  type WaitTarget,
  whyNoTraffic,
  whyNotRestart,
  whyNotServing,
} from '@gaios/engine/internal';
import {
  type AdminServer,
  BACKUP_TOPIC,
  type BackupAnswer,
  type BackupOptions,
  type BackupRequest,
  type BackupResult,
  type CheckedNodeOptions,
  checkOptions,
  isBackupRequest,
  type NodeApi,
  NodeBackups,
  type NodeBackupsParts,
  NodeConsole,
  NodeMetrics,
  type NodeOptions,
  type NodeStatus,
  openAdmin,
  type OwnStatus,
} from '@gaios/operations/internal';
import {
  ClientPort,
  machineAdmin,
  type MachineAdmin,
  machineGauges,
  MachineHost,
  type MasterTask,
  type Performer,
  type PerformOptions,
  typedMachines,
} from '@gaios/services/internal';
import { GuardedEmitter } from './guarded-emitter.ts';
import { closePorts, openPorts } from './open-ports.ts';
import { version as gaiosVersion } from './version.ts';

/**
 * Runs this process's part of all groups.
 *
 * ```ts
 * const node = await Node.run({ nodeId: 1, nodes, dataDir: './data', stateMachines: () => [new Counter()] });
 * const total = await node.machine(Counter).add(2);
 * await node.close();
 * ```
 */
export class Node extends GuardedEmitter implements NodeApi {
  readonly #telemetry: Telemetry;
  readonly #metrics: NodeMetrics;
  #runtime!: Runtime<MachineHost>;
  #backups!: NodeBackups;
  #admin: AdminServer | undefined;
  #clients: ClientPort | undefined;
  readonly #certificate: OwnCertificate | undefined;
  #timeoutMs = 0;
  #defaults: CallOptions = {};
  #closing: Promise<void> | undefined;

  private constructor(options: NodeOptions, metrics: NodeMetrics) {
    super();
    this.#metrics = metrics;
    const clock = options.ports?.clock ?? systemClock;
    this.#telemetry = new Telemetry(this, clock, options.logger, options.metrics);
    this.#certificate = options.tls && new OwnCertificate(options.tls, options, clock);
  }

  /**
   * Opens the data folder, joins all groups, and resolves when the state machines have executed the log that this node
   * has on disk. The groups may not have a leader yet; `waitFor({ groupIdx, leader: true })` waits for one.
   *
   * Rejects with INVALID_OPTIONS (`facts.violations` lists everything that is wrong), or with an error of the storage
   * or the transport (STORAGE_*, TRANSPORT_*), for example if the log is damaged.
   */
  static async run(options: NodeOptions): Promise<Node> {
    const checked = checkOptions(options);
    const logger = options.logger && guardLogger(options.logger);
    const users = options.metrics && guardMetrics(options.metrics, logger);
    const metrics = new NodeMetrics({ users, hasAdminPort: options.adminAddress !== undefined });
    // From here on, and in transport and storage, only the guarded ones are known.
    const quiet = { ...options, logger, metrics: metrics.port };
    const node = new Node(quiet, metrics);
    node.#timeoutMs = checked.tuning.timeoutMs;
    const ports = await openPorts(
      quiet,
      checked,
      (peer) => node.#runtime?.whyUnknown(peer),
      node.#certificate?.tls,
    );
    try {
      await node.#start(quiet, checked, ports);
    } catch (error) {
      metrics.stop();
      await node.#clients?.close();
      await node.#admin?.close();
      await (node.#runtime === undefined ? closePorts(ports) : node.#runtime.abandon());
      throw error;
    }
    return node;
  }

  get nodeId(): number {
    return this.#runtime.options.nodeId;
  }

  /** The address of the admin port, `host:port`; undefined without the option `adminAddress`. */
  get adminAddress(): string | undefined {
    return this.#admin?.address;
  }

  /** The URL at which clients reach this node; undefined without the option `clients`, or until its server listens. */
  get clientUrl(): string | undefined {
    return this.#clients?.url;
  }

  // Machines

  /**
   * Returns a handle for a `Machine` or `SqliteMachine`.
   * @throws GaiosError INVALID_ARGUMENT
   */
  machine<M extends AnyMachine>(
    classOrSmId: (MachineClass<M> & { readonly '~strict'?: undefined }) | number,
    options?: NodeHandleOptions,
  ): Handle<M>;
  /**
   * Returns a handle for a strict machine. A class with `static groups` needs a `key`. With `caller`, the node acts for
   * that caller. Handles are cheap, so make one wherever you need it. Commands to one machine run once and in call
   * order, even through different handles.
   * @throws GaiosError INVALID_ARGUMENT
   */
  machine<Class extends StrictClass>(
    classOrSmId: Class | number,
    ...options: NodeHandleOptionsOf<Class>
  ): Handle<Class['prototype']>;
  machine(classOrSmId: MachineClass | number, options?: object): unknown {
    if (typeof classOrSmId !== 'number') smIdOf(classOrSmId);
    return this.#runtime.services.handles(() => this.#timeoutMs).handle(classOrSmId, options);
  }

  /**
   * What an operator can do with a strict machine in one group: upgrade it, and deal with its dead letters.
   * @throws GaiosError INVALID_ARGUMENT
   */
  machineAdmin(
    classOrSmId: MachineClass | number,
    { groupIdx = 0 }: { readonly groupIdx?: number | undefined } = {},
  ): MachineAdmin {
    const smId = typeof classOrSmId === 'number' ? classOrSmId : smIdOf(classOrSmId);
    return machineAdmin(this.#runtime.services.service, { groupIdx, smId }, (options) => {
      this.#checkCall(options);
      return { timeoutMs: options.timeoutMs ?? this.#timeoutMs, signal: options.signal };
    });
  }

  /**
   * Registers a function that `close` calls first, and waits for within `tuning.closeDrainMs`. Handles still work
   * meanwhile, so the function can release what the node holds. Its errors are ignored. Returns a function that
   * unregisters it.
   * @throws GaiosError INVALID_ARGUMENT
   */
  onClose(cleanUp: CleanUp): () => void {
    return this.#runtime.services.handles(() => this.#timeoutMs).onClose(cleanUp);
  }

  /** The node's clock, and how far the cluster's clocks may be off. The recipes use it to count a time to live. */
  get timing(): Timing {
    const { clock, random } = this.#runtime.ports;
    const { maxClockSkewMs, maxClockDriftPpm } = this.#runtime.options.tuning;
    return { clock, random, maxClockSkewMs, maxClockDriftPpm };
  }

  /**
   * Registers the function that does the work of an effect. Call it on every node: the master of each group runs the
   * function. Each entry of the outbox is performed at least once, in any order, and attempts may overlap. Returns a
   * function that unregisters the performer.
   * @throws GaiosError INVALID_ARGUMENT, UNKNOWN_NAME, MASTER_NOT_USED, CLOSED
   */
  perform<M extends AnyMachine, Name extends keyof EffectsOf<M> & string>(
    machineClass: MachineClass<M>,
    name: Name,
    performer: Performer<EffectsOf<M>[Name], EffectResultOf<M[Name & keyof M]>>,
    options: PerformOptions<EffectsOf<M>[Name]> = {},
  ): () => void {
    this.#checkCall(NO_OPTIONS);
    return this.#runtime.services.perform(machineClass, name, performer, options);
  }

  /**
   * Starts `task` each time this node becomes the master of the group, but not before its last run has ended. The task
   * gets a `MasterTaskContext`. If it throws, the error is logged, and it starts again after a second. Returns a
   * function that stops the task for good.
   * @throws GaiosError INVALID_ARGUMENT, UNKNOWN_GROUP, MASTER_NOT_USED, CLOSED
   */
  whileMaster(groupIdx: number, task: MasterTask): () => void {
    this.#checkCall(NO_OPTIONS);
    return this.#runtime.services.whileMaster(groupIdx, task);
  }

  // Proposals and reads

  /**
   * Appends a value to the log of a group, and resolves with what `execute` returned on this node. With 0 as
   * `smIdOrSMCtx`, no state machine executes the value. Do not modify `value` or transfer its buffer after the call.
   *
   * Every rejection has an `outcome`: `not-executed` (and it never will be), `unknown`, or `executed` (but the result
   * is lost). For a request that is repeated under its `requestId`, the outcome describes only this attempt.
   *
   * Rejects with INVALID_ARGUMENT, VALUE_TOO_LARGE, UNKNOWN_GROUP, UNKNOWN_STATE_MACHINE, OVERLOADED, NO_QUORUM,
   * TIMEOUT, ABORTED, CLOSED, GROUP_STOPPED, GROUP_STALLED, NOT_A_MEMBER, NOT_EXECUTED, RESULT_LOST or OUTCOME_UNKNOWN
   * (this node installed a checkpoint instead of executing the instance).
   * - With `requestId`, also: REQUEST_EXPIRED, REQUEST_ID_REUSED.
   * - With `ifMasterVersion`, also: MASTER_CHANGED, MASTER_NOT_USED.
   * - With `confirm`, also: NOT_CONFIRMED.
   * - If the group is being destroyed: GROUP_DRAINING, GROUP_DESTROYED.
   */
  propose<R = unknown>(
    groupIdx: number,
    value: Uint8Array,
    smIdOrSMCtx: number | SMCtx<never, R> | SMCtx = 0,
    options: ProposeOptions = NO_OPTIONS,
  ): Promise<ProposeResult<R>> {
    try {
      const checked = this.#checkCall(options);
      const group = this.#proposingGroup(groupIdx, options);
      const requests = [requestOf(group, value, smIdOrSMCtx, options)];
      const contexts = typeof smIdOrSMCtx === 'number' ? NO_CONTEXTS : [smIdOrSMCtx];
      return this.#propose(group, { requests, contexts, options: checked, single: true }, options);
    } catch (error) {
      return Promise.reject(notExecuted(error));
    }
  }

  /**
   * Like `propose`, for several values in one log instance. They are executed one after the other, either all or none.
   * Resolves with their results in the same order.
   */
  batchPropose<R = unknown>(
    groupIdx: number,
    values: readonly Uint8Array[],
    smIdOrSMCtxs: number | readonly (number | SMCtx)[] = 0,
    options: ProposeOptions = NO_OPTIONS,
  ): Promise<ProposeResult<R>[]> {
    try {
      const checked = this.#checkCall(options);
      const group = this.#proposingGroup(groupIdx, options);
      const targets = targetsOf(values, smIdOrSMCtxs);
      const requests = requestsOf(group, values, targets, options);
      const contexts = contextsOf(targets);
      return this.#propose(group, { requests, contexts, options: checked, single: false }, options);
    } catch (error) {
      return Promise.reject(notExecuted(error));
    }
  }

  /**
   * Calls `query` of a state machine between two instances. `options.consistency` sets what the read is sure to see;
   * the default is `linearizable`.
   *
   * Rejects with INVALID_ARGUMENT, NO_LEASE, FOREIGN_SESSION, UNKNOWN_GROUP, UNKNOWN_STATE_MACHINE, NOT_QUERYABLE,
   * OVERLOADED, NO_QUORUM, TIMEOUT, ABORTED, CLOSED, GROUP_STOPPED, GROUP_STALLED, NOT_A_MEMBER, GROUP_DRAINING or
   * GROUP_DESTROYED, or with the error that `query` threw.
   */
  async read<T = unknown>(
    groupIdx: number,
    smId: number,
    query: unknown,
    options: ReadOptions = NO_OPTIONS,
  ): Promise<ReadResult<T>> {
    const group = this.#group(groupIdx);
    const machine = group.machines.get(smId);
    if (machine === undefined) throw noMachine(groupIdx, smId);
    if (machine.query === undefined)
      throw new GaiosError('NOT_QUERYABLE', undefined, { facts: { groupIdx, smId } });
    return (await this.#read(group, smId, query, options)) as ReadResult<T>;
  }

  /**
   * Waits until the group serves requests, and this node has executed everything that was acknowledged anywhere before
   * the call. Use it after a start, or before you read a state machine's object yourself. Resolves with the last instance
   * that this node has executed. It takes the same options as `read`.
   */
  async readBarrier(groupIdx: number, options: ReadOptions = {}): Promise<number> {
    const { instanceId } = await this.#read(this.#group(groupIdx), 0, undefined, options);
    return instanceId;
  }

  /**
   * Starts the proposals and reads made so far as soon as the calling code has returned. Without this, the node first
   * gathers calls until the next `setImmediate`, or longer if many groups are busy. It is for services that have gathered
   * their calls themselves, and only affects speed. After a second flush in the same round of the event loop, the calls
   * start at the next `setImmediate`. Never throws.
   */
  flush(): void {
    this.#runtime.flush();
  }

  /**
   * Whether a request was executed, and its result, for a client that did not receive the answer. It does not matter
   * which node proposed the request. The answer is linearizable, but `not-executed` means "not yet": a copy of the
   * request may still be under way. Rejects as `readBarrier` does, and with INVALID_ARGUMENT.
   */
  async outcome<R = unknown>(
    groupIdx: number,
    requestId: RequestId,
    options: CallOptions = {},
  ): Promise<RequestOutcome<R>> {
    checkRequestId(requestId);
    await this.readBarrier(groupIdx, options);
    const known = this.#group(groupIdx).executor.answerTo(requestId);
    if (known === undefined) return { state: 'not-executed' };
    if (known === 'expired') return { state: 'expired' };
    return { state: 'executed', ...known, result: known.result as R };
  }

  /**
   * Waits until all conditions in `target` hold. Rejects with INVALID_ARGUMENT, UNKNOWN_GROUP, TIMEOUT, ABORTED,
   * CLOSED, GROUP_STOPPED or MASTER_NOT_USED.
   */
  async waitFor(target: WaitTarget, options: CallOptions = {}): Promise<void> {
    checkTarget(target);
    const group = this.#group(target.groupIdx);
    if (target.master !== undefined) group.master.check();
    const refusal = group.isStopped ? group.refusal(false) : undefined;
    if (refusal !== undefined) throw refusal;
    return group.waiters.wait(target, this.#checkCall(options));
  }

  // The log and its state machines

  /**
   * The chosen values of the instances `from` to `to`. Returns at least one instance, and no more than fit into
   * `readLogBytesMax`. Rejects with INSTANCE_NOT_FOUND (deleted from the log), INSTANCE_NOT_CHOSEN, INVALID_ARGUMENT or
   * STORAGE_DAMAGED.
   */
  async readLog(groupIdx: number, from: number, to: number): Promise<LoggedInstance[]> {
    const group = this.#group(groupIdx);
    const source = {
      groupIdx,
      availableUpTo: group.executor.availableUpTo,
      minChosen: group.view.minChosen,
      read: (range: { from: number; to: number; bytesMax: number }) => group.logRepair.read(range),
    };
    return readInstances(source, from, to, group.tuning.readLogBytesMax);
  }

  /** The proposals in one instance. Rejects as `readLog` does. */
  async getInstanceValue(groupIdx: number, instanceId: number): Promise<readonly LoggedProposal[]> {
    const [instance] = await this.readLog(groupIdx, instanceId, instanceId);
    return instance?.values ?? [];
  }

  /** The next instance that this node would propose or learn. */
  getNowInstanceId(groupIdx: number): number {
    return this.#group(groupIdx).view.chosenUpTo + 1;
  }

  /** The first instance that is still in this node's log. */
  getMinChosenInstanceId(groupIdx: number): number {
    return this.#group(groupIdx).view.minChosen;
  }

  /** The same as `nodeId`, under the name that phxpaxos uses. */
  getMyNodeId(): number {
    return this.nodeId;
  }

  /**
   * Adds a state machine to a running group. If this throws, nothing is added.
   * @throws GaiosError DUPLICATE_STATE_MACHINE, INVALID_ARGUMENT, UNKNOWN_GROUP, MACHINE_AHEAD_OF_LOG
   */
  addStateMachine(groupIdx: number, machine: StateMachine): void {
    const group = this.#group(groupIdx);
    const replica = replicaOf(machine);
    // A value that is no machine at all is refused by `add`.
    if (typeof machine?.getCheckpointInstanceId === 'function') checkpointInstanceOf(machine, groupIdx);
    this.#runtime.checkpoints.checkAdded(group, machine);
    if (replica !== undefined) this.#runtime.services.catalog.names.add(replica);
    replica?.take(groupIdx);
    try {
      group.machines.add(machine);
    } catch (error) {
      replica?.emptied();
      throw error;
    }
    group.audit.comparison.machines.changed();
    group.executor.machineAdded(machine);
    this.#runtime.services.added(group, machine);
    this.#runtime.checkpoints.at(groupIdx)?.machineAdded();
  }

  // Membership

  /**
   * The members of a group, each with the disk that it is bound to, as of the last instance executed on this node. Call
   * `readBarrier` first to see all changes that were completed before.
   * @throws GaiosError UNKNOWN_GROUP
   */
  showMembership(groupIdx: number): Membership {
    const {
      gid,
      version,
      members,
      outgoing,
      formerDisks = [],
    } = this.#group(groupIdx).membership.machine.configuration;
    return { groupIdx, gid, version, members, ...(outgoing === undefined ? {} : { outgoing }), formerDisks };
  }

  /**
   * What a change of the membership would do: its steps, the quorum before, during and after it, which nodes are live,
   * how far they are behind, and whose failure would cost the quorum. `refusals` lists the reasons for which the change
   * would be refused. Changes nothing. Rejects if the operation itself is invalid.
   */
  async planMembership(
    groupIdx: number,
    wanted: MembershipOperation | readonly TargetMember[],
  ): Promise<Plan> {
    this.#checkCall({});
    const operation = operationOf(wanted);
    requireOperation(operation);
    if (groupIdx === 0) this.#checkLeaving(operation);
    return this.#group(groupIdx).membership.plan(operation);
  }

  /**
   * Adds a voter. The node is a learner until it has caught up. You can start it before or after this call, on an empty
   * folder, as a learner.
   */
  addMember(
    groupIdx: number,
    nodeId: number,
    address: string,
    options?: ChangeOptions,
  ): Promise<ChangedMembership> {
    return this.#change(groupIdx, { kind: 'addMember', nodeId, address }, options);
  }

  addLearner(
    groupIdx: number,
    nodeId: number,
    address: string,
    options?: ChangeOptions,
  ): Promise<ChangedMembership> {
    return this.#change(groupIdx, { kind: 'addLearner', nodeId, address }, options);
  }

  /**
   * Removes any node, including this node and the leader. A leader hands over first. Stop the removed node only after
   * this call has resolved.
   */
  removeMember(groupIdx: number, nodeId: number, options?: ChangeOptions): Promise<ChangedMembership> {
    return this.#change(groupIdx, { kind: 'removeMember', nodeId }, options);
  }

  /** Removes this node from the group. */
  leave(groupIdx: number, options?: ChangeOptions): Promise<ChangedMembership> {
    return this.removeMember(groupIdx, this.nodeId, options);
  }

  /** Replaces node `from` by node `to`, which gets its role. `to` may already be a learner. */
  changeMember(
    groupIdx: number,
    from: number,
    to: { readonly nodeId: number; readonly address: string },
    options?: ChangeOptions,
  ): Promise<ChangedMembership> {
    return this.#change(groupIdx, { kind: 'changeMember', from, to }, options);
  }

  /** Makes a learner a voter. Rejects with LEARNER_BEHIND if the learner has not caught up. */
  promote(groupIdx: number, nodeId: number, options?: ChangeOptions): Promise<ChangedMembership> {
    return this.#change(groupIdx, { kind: 'promote', nodeId }, options);
  }

  demote(groupIdx: number, nodeId: number, options?: ChangeOptions): Promise<ChangedMembership> {
    return this.#change(groupIdx, { kind: 'demote', nodeId }, options);
  }

  /** Gives a member another address. Node and disk stay the same. Also works while the node is down. */
  changeAddress(
    groupIdx: number,
    nodeId: number,
    address: string,
    options?: ChangeOptions,
  ): Promise<ChangedMembership> {
    return this.#change(groupIdx, { kind: 'changeAddress', nodeId, address }, options);
  }

  /** Changes the membership to `target`, whatever it is now. */
  changeMembership(
    groupIdx: number,
    target: readonly TargetMember[],
    options?: ChangeOptions,
  ): Promise<ChangedMembership> {
    return this.#change(groupIdx, { kind: 'changeMembership', target }, options);
  }

  /**
   * Undoes a change of the members that is stuck halfway, in a joint configuration. The group returns to its old
   * members.
   */
  takeBack(groupIdx: number, options?: ChangeOptions): Promise<ChangedMembership> {
    return this.#change(groupIdx, { kind: 'takeBack' }, options);
  }

  /**
   * Makes the same change in every group of this node and returns the result of each. An error in one group does not
   * reject the call; it is in that group's result. A node leaves group 0 only if it is in no other group by then,
   * including those that do not run here (STILL_A_MEMBER; `force` overrides this).
   */
  async changeAllGroups(
    operation: MembershipOperation,
    options: ChangeOptions = {},
  ): Promise<readonly GroupChange[]> {
    requireOperation(operation);
    return rollOut(this, operation, this.#groupIdxs, options, async (groupIdx) => ({
      groupIdx,
      changed: await this.#change(groupIdx, operation, options),
    }));
  }

  // Groups at run time

  /**
   * Creates a group. All nodes learn of it from group 0, and its members start it. Resolves when the group is founded,
   * which takes all of its voters. While a voter is down, the call waits (event `groupProgress`). After TIMEOUT
   * (outcome `unknown`) the group exists all the same, and is founded as soon as all of its voters are up.
   *
   * Rejects with these codes when nothing was changed (outcome `not-executed`):
   * - INVALID_ARGUMENT: the index is out of range or 0, the kind is not a text, or an address differs from that in
   *   group 0
   * - UNKNOWN_MEMBER (a node is not in group 0), DUPLICATE_MEMBER, NO_VOTERS
   * - GROUP_EXISTS, GROUP_DRAINING, GROUP_LIMIT
   * - UNKNOWN_KIND: the nodes in `facts.nodeIds` have no machines for this kind
   * - NOT_A_MEMBER: this node is not in group 0
   *
   * Rejects with GROUP_DESTROYED (outcome `executed`) if somebody destroys the group meanwhile. Otherwise rejects as
   * `propose` does.
   */
  async createGroup(group: NewGroup, options: CallOptions = {}): Promise<GroupInfo> {
    const { timeoutMs = 0, ...checked } = this.#checkCall(options);
    const { directory } = this.#runtime;
    return directory.info(await withOutcome(directory.calls.create(group, { ...checked, timeoutMs })));
  }

  /**
   * Destroys a group. The group accepts no new calls (GROUP_DRAINING). Calls under way may finish; after `closeDrainMs`
   * they end with GROUP_DESTROYED. Then all members delete the group's log. A member that is down does so when it comes
   * back.
   *
   * Resolves when the directory lists the group as destroyed and this node has nothing of it any more. `createGroup`
   * may then use the index again, for another group with another gid.
   *
   * Rejects with INVALID_ARGUMENT for group 0, which cannot be destroyed, with UNKNOWN_GROUP, and as `propose` does.
   * After TIMEOUT (outcome `unknown`) the destruction continues on its own.
   */
  async destroyGroup(groupIdx: number, options: CallOptions = {}): Promise<void> {
    const { timeoutMs = 0, ...checked } = this.#checkCall(options);
    await withOutcome(this.#runtime.directory.calls.destroy(groupIdx, { ...checked, timeoutMs }));
  }

  /**
   * All groups that this node knows of, including destroyed ones, as of what it has executed of group 0. Call
   * `readBarrier(0)` first to see everything that was acknowledged anywhere before.
   */
  showGroups(): readonly GroupInfo[] {
    return this.#runtime.directory.show();
  }

  // The master

  /**
   * The master of a group as far as this node knows, or 0 if it knows none. This is a hint for finding the master. Work
   * that must not be done by two nodes at once needs `isMaster`, or a version that is checked where the work takes
   * effect (`getMasterWithVersion`).
   * @throws GaiosError UNKNOWN_GROUP, MASTER_NOT_USED
   */
  getMaster(groupIdx: number): number {
    return this.#masterOf(groupIdx).known.node;
  }

  /**
   * Like `getMaster`, with the master's version. The version is a fencing token: it grows with each new reign and each
   * new process.
   */
  getMasterWithVersion(groupIdx: number): KnownMaster {
    return this.#masterOf(groupIdx).known;
  }

  /**
   * Whether this process is master of a group at this moment: it holds the lease at the ballot that is recorded in the
   * log, and `onMasterChange` has been called. No other process gets true at the same time, as long as all clocks keep
   * `maxClockDriftPpm`. The answer holds for the moment of the call only. Use `ifMasterVersion` for anything that must
   * be fenced for longer.
   * @throws GaiosError UNKNOWN_GROUP, MASTER_NOT_USED
   */
  isMaster(groupIdx: number): boolean {
    return this.#masterOf(groupIdx).isMine;
  }

  /**
   * As leader of the group, this node relies on the support of each voter for no longer than `leaseMs` from now on, so
   * it knows sooner that it may no longer be master. This can only shorten the lease: a value above `electionTimeoutMs`
   * has no effect. How long the other nodes wait before they elect a new leader does not change. The minimum is three
   * heartbeat intervals.
   * @throws GaiosError UNKNOWN_GROUP, INVALID_ARGUMENT
   */
  setMasterLease(groupIdx: number, leaseMs: number): void {
    const group = this.#group(groupIdx);
    const leastMs = LEASE_BEATS * group.tuning.heartbeatIntervalMs;
    if (checkRow('masterLeaseMs', leaseMs) < leastMs) {
      throw new GaiosError(
        'INVALID_ARGUMENT',
        `a lease of ${leaseMs} ms is shorter than ${LEASE_BEATS} × heartbeatIntervalMs = ${leastMs}`,
        { facts: { groupIdx, leaseMs, leastMs } },
      );
    }
    group.leadership.setLeaseMs(leaseMs);
  }

  /**
   * Gives up mastership at once, if this node has it. The others elect a new master within milliseconds. This node does
   * not stand for election for twice `electionTimeoutMs`, even if it was not master. Use `transferMaster` if the master
   * should finish what is in flight and choose its successor.
   * @throws GaiosError UNKNOWN_GROUP, MASTER_NOT_USED
   */
  dropMaster(groupIdx: number): void {
    this.#masterOf(groupIdx);
    this.#group(groupIdx).leadership.drop();
  }

  /**
   * Hands the group over to another voter. This node finishes what is in flight; proposals that arrive meanwhile wait
   * and go to the successor. Resolves when the successor is recorded as master on this node. If the transfer fails
   * before the successor could begin, this node keeps leading and you can try again.
   * Rejects with UNKNOWN_GROUP, MASTER_NOT_USED, INVALID_ARGUMENT (`nodeId` is this node, an unknown node or a
   * learner), NOT_MASTER, TRANSFER_FAILED, TIMEOUT, ABORTED, CLOSED or GROUP_STOPPED.
   */
  async transferMaster(groupIdx: number, nodeId: number, options: CallOptions = {}): Promise<void> {
    const master = this.#masterOf(groupIdx);
    const refusal = this.#group(groupIdx).refusal(false);
    if (refusal !== undefined) throw refusal;
    await master.transfer(nodeId, this.#checkCall(options));
    this.#runtime.balancer.gaveUp(this.#group(groupIdx).leadership, nodeId);
  }

  /**
   * Whether this node holds the lease of a group at this moment. While it does, no other node can get a value chosen,
   * and with `leaseReads` this node answers linearizable reads without asking the others.
   */
  holdsLease(groupIdx: number): boolean {
    return this.#group(groupIdx).leadership.holdsLease();
  }

  // Checkpoints

  /**
   * All replicas of the group make a checkpoint at the same instance, and compare them (event `checkpointDivergence`).
   * Resolves with the checkpoint of this node when it is durable. Others may still be writing theirs. If you call this
   * again before the first checkpoint is done, the later one replaces it, and serves both calls.
   *
   * Rejects with UNKNOWN_GROUP, CHECKPOINT_NOT_OFFERED (`facts.smIds`: the machines that offer none; absent if this
   * node keeps none), CHECKPOINT_FAILED, errors of the disk, CHECKPOINT_NOT_FOUND (this node has skipped that
   * instance), TIMEOUT, and as `propose` does. After a TIMEOUT, the checkpoint is still made.
   */
  async checkpoint(groupIdx: number, options: CallOptions = {}): Promise<CheckpointInfo> {
    const group = this.#group(groupIdx);
    this.#runtime.checkpoints.checkCanTake(group);
    return this.#runtime.checkpoints.take(group, this.#checkCall(options));
  }

  /**
   * Chooses the state of this node when replicas differ, as `gaios fork resolve` does. First call `reloadState` on the
   * other nodes. If this replica had stopped, it goes on. Resolves when it has made a checkpoint, which the other nodes
   * then load. Rejects as `checkpoint` does.
   */
  async keepState(groupIdx: number, options: CallOptions = {}): Promise<void> {
    const checked = this.#checkCall(options);
    const group = this.#group(groupIdx);
    const { checkpoints } = this.#runtime;
    await group.audit.keep();
    if (checkpoints.at(groupIdx)?.areOffered !== true) return;
    checkpoints.checkCanTake(group);
    await checkpoints.take(group, checked);
  }

  /**
   * Gives up the state of this node. Its replica stops serving until it has loaded a new checkpoint of the other node;
   * call `keepState` there. Resolves when it has stopped. Rejects with UNKNOWN_GROUP, UNKNOWN_MEMBER, INVALID_ARGUMENT
   * or CHECKPOINT_NOT_OFFERED.
   */
  async reloadState(groupIdx: number, fromNodeId: number): Promise<void> {
    this.#checkCall(NO_OPTIONS);
    const group = this.#group(groupIdx);
    const facts = { groupIdx, nodeId: fromNodeId };
    if (fromNodeId === this.nodeId)
      throw new GaiosError('INVALID_ARGUMENT', 'a node cannot reload its state from itself', { facts });
    if (!group.members.some(({ nodeId }) => nodeId === fromNodeId))
      throw new GaiosError('UNKNOWN_MEMBER', undefined, { facts });
    await group.audit.forks.reload(fromNodeId);
  }

  /**
   * Makes a backup of all groups of the cluster (docs/backups.md). Groups that this node does not run, or cannot give,
   * come from its peers.
   *
   * Rejects with INVALID_ARGUMENT, CHECKPOINT_TARGET, CHECKPOINT_INCOMPLETE, S3_FAILED, errors of the disk, ABORTED and
   * CLOSED, and as `checkpoint` does (`facts.groups` names the group).
   */
  backup(options: BackupOptions): Promise<BackupResult> {
    return this.#backups.backUp(options);
  }

  /** The checkpoints of a group on this node's disk, oldest first. @throws GaiosError UNKNOWN_GROUP */
  listCheckpoints(groupIdx: number): readonly CheckpointInfo[] {
    this.#group(groupIdx);
    return this.#runtime.checkpoints.list(groupIdx);
  }

  /**
   * Reads a whole checkpoint and compares it with its hashes. Rejects with CHECKPOINT_NOT_FOUND, CHECKPOINT_DAMAGED
   * (`facts: { smId, path }`) and STORAGE_IO.
   */
  verifyCheckpoint(groupIdx: number, id: string): Promise<void> {
    return this.#runtime.checkpoints.verify(groupIdx, id);
  }

  /**
   * Pauses the replay that drives `executeForCheckpoint`, for one group or for all (phxpaxos: PauseCheckpointReplayer).
   */
  pauseCheckpointReplayer(groupIdx?: number): void {
    for (const { replay } of this.#checkpointsOf(groupIdx)) replay.replayer?.pause();
  }

  /** Starts or continues the replay that drives `executeForCheckpoint`, for one group or for all. */
  continueCheckpointReplayer(groupIdx?: number): void {
    for (const { replay } of this.#checkpointsOf(groupIdx)) replay.replayer?.continue();
  }

  /** Pauses the deletion of log, for one group or for all (phxpaxos: PausePaxosLogCleaner). */
  pauseLogCleaner(groupIdx?: number): void {
    for (const { cleaning } of this.#checkpointsOf(groupIdx)) cleaning.pause();
  }

  /** Ends the pause of `pauseLogCleaner`, for one group or for all. */
  continueLogCleaner(groupIdx?: number): void {
    for (const { cleaning } of this.#checkpointsOf(groupIdx)) cleaning.continue();
  }

  /**
   * Sets how many instances before the checkpoint stay in the log. A small number does no harm, not even 0.
   *
   * @throws GaiosError INVALID_ARGUMENT, UNKNOWN_GROUP, CLOSED
   */
  setHoldLogCount(groupIdx: number, count: number): void {
    this.#group(groupIdx);
    this.#runtime.checkpoints.of(groupIdx).cleaning.setHoldLogCount(count);
  }

  // Status and settings

  /** The state of this node, its peers and its groups, as plain data. */
  status(): NodeStatus {
    const { ports, options, groups } = this.#runtime;
    const { nodeId, storageId, boot } = ports.storage.identity;
    const { backups, notices } = this.#own;
    return {
      nodeId,
      storageId,
      boot,
      version: gaiosVersion,
      clusterName: options.clusterName,
      ...(options.zone === undefined ? {} : { zone: options.zone }),
      state: this.#state,
      peers: ports.transport.peers(),
      groups: groups.all.map((group) =>
        groupStatus(group, this.#runtime, this.#runtime.services.status(group.groupIdx)),
      ),
      ...(backups && { backups }),
      notices,
    };
  }

  /**
   * Whether this node serves all of its groups. With `forRestart`: whether you can stop this node without an
   * interruption of service, as far as it knows. For that, every other voter must be up and have caught up, and they
   * must form a quorum without this node. With `forTraffic`: whether this node should get calls. A fault that all
   * replicas of a group share does not count for that. `reasons` says why not.
   */
  readiness({ forRestart = false, forTraffic = false }: ReadinessOptions = {}): Readiness {
    const { options, groups, ports, stalls, directory } = this.#runtime;
    const own = { nodeId: options.nodeId, certificateExpiresMs: this.#certificate?.expiresMs };
    const facts = {
      nodeId: options.nodeId,
      state: this.#state,
      groups: groups.all
        .filter((group) => !directory.isIncoming(group))
        .map((group) => ({ stall: stalls.facts(group), ...groupFacts(group) })),
      certificates: [own, ...ports.transport.peers()].flatMap(({ nodeId, certificateExpiresMs: endMs }) =>
        endMs === undefined ? [] : { nodeId, leftMs: endMs - ports.clock.wallMs() },
      ),
    };
    const reasons = (forRestart ? whyNotRestart : forTraffic ? whyNoTraffic : whyNotServing)(facts);
    return { ready: reasons.length === 0, reasons };
  }

  /** Sets the default timeout of calls, ms. */
  setTimeoutMs(timeoutMs: number): void {
    this.#timeoutMs = checkRow('timeoutMs', timeoutMs);
  }

  /** Limits the proposals of a group that may wait on this node. phxpaxos: `SetMaxHoldThreads`. */
  setMaxPending(groupIdx: number, maxPending: number): void {
    const group = this.#group(groupIdx);
    group.tuning.maxPending = checkRow('maxPending', maxPending);
    group.proposals.roomChanged();
  }

  /**
   * Sets the threshold for overload, ms. While even the shortest wait is longer, a share of new proposals is refused.
   * 0, or -1 as in phxpaxos, turns this off.
   */
  setProposeWaitTimeThresholdMs(groupIdx: number, thresholdMs: number): void {
    const value = thresholdMs === -1 ? 0 : thresholdMs;
    this.#group(groupIdx).tuning.proposeWaitTimeThresholdMs = checkRow('proposeWaitTimeThresholdMs', value);
  }

  /** Limits the number of proposals in one instance. */
  setBatchCount(groupIdx: number, count: number): void {
    this.#group(groupIdx).tuning.batchCount = checkRow('batchCount', count);
  }

  /** Sets how long the leader waits for more proposals before it closes a batch, ms. */
  setBatchDelayMs(groupIdx: number, delayMs: number): void {
    this.#group(groupIdx).tuning.batchDelayMs = checkRow('batchDelayMs', delayMs);
  }

  // Closing

  /**
   * Stops this node. It refuses new calls, gives calls under way up to `closeDrainMs` to finish, and rejects the rest
   * with CLOSED and their outcome. It hands over the groups that it leads, and closes transport and storage. May be
   * called more than once; never rejects.
   */
  close(): Promise<void> {
    // The admin port answers until everything else is closed, so that operators can see that this node is closing.
    this.#closing ??= this.#close();
    return this.#closing;
  }

  /** Closes the node at the end of `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  // Internals

  async #start(options: NodeOptions, checked: CheckedNodeOptions, ports: RuntimePorts): Promise<void> {
    const { identity } = ports.storage;
    if (identity.nodeId !== checked.nodeId) {
      const facts = { nodeId: checked.nodeId, storedNodeId: identity.nodeId };
      throw new GaiosError('STORAGE_WRONG_NODE', undefined, { facts });
    }
    const stored = await readStored(ports.storage);
    const nodeRecord = await readNodeRecord(ports.storage);
    const checkpoints = await openCheckpoints(options, checked.tuning.checkpointKeep, this.#telemetry);
    this.#runtime = new Runtime({
      options: checked,
      ports,
      telemetry: this.#telemetry,
      stateMachines: options.stateMachines ?? (() => []),
      masterChanged: (change) => {
        const { groupIdx, node } = change;
        this.#tellUser('onMasterChange', () => options.onMasterChange?.(groupIdx, node, change.version));
        this.#telemetry.emit('masterChange', change);
      },
      membershipChanged: (change) => {
        const { groupIdx, members } = change;
        const tell = (): void => options.onMembershipChange?.(groupIdx, members, change.version);
        this.#tellUser('onMembershipChange', tell);
        this.#telemetry.emit('membershipChange', change);
      },
      groupChanged: (group) => {
        this.#tellUser('onGroupChange', () => options.onGroupChange?.(group));
        this.#telemetry.emit('groupChange', group);
      },
      stored,
      nodeRecord,
      checkpoints,
      version: gaiosVersion,
      filesAreGiven: options.ports?.files !== undefined,
      typedMachines,
      services: (context) => new MachineHost({ ...context, options: checked }),
    });
    this.#backups = this.#makeBackups(options);
    this.#admin = await openAdmin(this, options, this.#certificate?.tls, {
      nodesOnRecord: () => [...checked.nodes, ...ports.transport.peers()],
      ...ports,
      checkpoints,
      checkSound: (groupIdx, instanceId) => this.#runtime.checkpoints.checkSound(groupIdx, instanceId),
      pauseMessages: (...call) => this.#runtime.services.pauseMessages(...call),
      logOf: (groupIdx) => readableLog(this.#group(groupIdx), checkpoints),
      metrics: (which) => this.#metrics.text(which),
      placement: new Placement(this, this.#runtime, (call) => this.#checkCall(call)),
      console:
        options.adminAddress === undefined ? undefined : new NodeConsole(this.#runtime, () => this.#own),
    });
    await this.#runtime.start();
    this.#metrics.start({
      ...ports,
      readGauges: () => [
        ...readGauges(this.#runtime, this.#certificate?.expiresMs),
        ...machineGauges(this.#runtime.services, this.#runtime.groups.all),
        ...(this.#backups.schedule?.gauges ?? []),
        ...(this.#certificate?.gauges ?? []),
        ...(this.#clients?.gauges ?? []),
      ],
    });
    await this.#runtime.replayed();
    this.#clients = options.clients && new ClientPort(this.#runtime, options.clients, gaiosVersion);
    if (this.#clients !== undefined) await this.#clients.open(options.ports?.clients);
    this.#telemetry.log('info', 'node runs', {
      ...identity,
      version: gaiosVersion,
      groups: checked.groupCount,
    });
    this.#certificate?.watch((level, message) => this.#telemetry.log(level, message, {}));
    this.#backups.schedule?.start();
  }

  #makeBackups({ nodeId, backups }: NodeOptions): NodeBackups {
    const { ports, checkpoints, liveness, services } = this.#runtime;
    const parts: NodeBackupsParts = {
      nodeId,
      clock: ports.clock,
      telemetry: this.#telemetry,
      checkpoints,
      status: () => this.status(),
      checkpoint: (groupIdx, options) => this.checkpoint(groupIdx, options),
      pauseMessages: (...call) => services.pauseMessages(...call),
      group0: () => {
        const { gid, state, members } = this.#group(0);
        return { gid, state: state.state, nodeIds: members.map((member) => member.nodeId) };
      },
      isUp: (peer) => liveness.isUp(peer),
      askPeer: (peer, request, options) =>
        services.askPeer(peer, BACKUP_TOPIC, request, options) as Promise<BackupAnswer>,
    };
    services.answerPeers(BACKUP_TOPIC, {
      accepts: isBackupRequest,
      answer: (request: BackupRequest, timeoutMs) => this.#backups.lender.answer(request, timeoutMs),
    });
    return new NodeBackups(parts, backups);
  }

  async #close(): Promise<void> {
    const backupsEnded = this.#backups.close();
    this.#certificate?.stop();
    this.#metrics.stop();
    this.#clients?.drain();
    await this.#runtime.close();
    if (this.#clients !== undefined) await this.#clients.close();
    await this.#admin?.close();
    await backupsEnded;
    this.#backups.lender.close();
  }

  /** The part of the status that concerns no single group. */
  get #own(): OwnStatus {
    const notices = [
      ...this.#runtime.notices,
      ...(this.#certificate?.notices ?? []),
      ...(this.#clients?.notices ?? []),
      ...(this.#backups.schedule?.notices ?? []),
    ];
    const backups = this.#backups.schedule?.status;
    return { state: this.#state, version: gaiosVersion, notices, ...(backups && { backups }) };
  }

  get #state(): NodeStatus['state'] {
    if (this.#closing !== undefined) return 'closing';
    return this.#runtime.storageError === undefined ? 'running' : 'storage-failed';
  }

  #group(groupIdx: number): Group {
    const group = this.#runtime.groups.at(groupIdx);
    if (group !== undefined) return group;
    throw this.#runtime.directory.absence(groupIdx);
  }

  #tellUser(name: string, tell: () => void): void {
    callHook(tell, (error) => this.#telemetry.log('error', `${name} threw`, { error }));
  }

  protected override listenerFailed(event: string, error: unknown): void {
    this.#telemetry.log('error', 'an event listener threw', { event, error });
  }

  get #groupIdxs(): readonly number[] {
    return this.#runtime.groups.all.map(({ groupIdx }) => groupIdx);
  }

  async #change(
    groupIdx: number,
    operation: MembershipOperation,
    options: ChangeOptions = {},
  ): Promise<ChangedMembership> {
    const checked = this.#checkCall(options);
    requireOperation(operation);
    if (groupIdx === 0 && checked.force !== true) this.#checkLeaving(operation);
    const { configuration, steps } = await this.#group(groupIdx).membership.change(operation, checked);
    const { version, members } = configuration;
    return { groupIdx, version, members, steps };
  }

  /** @throws GaiosError LAST_VOTER if all voters of some other group would leave group 0 */
  #checkLeaving(operation: MembershipOperation): void {
    const { directory, groups } = this.#runtime;
    const configurationOf = (groupIdx: number): Configuration | undefined =>
      groups.at(groupIdx)?.membership.machine.configuration;
    checkLeaving(
      operation,
      this.#group(0).membership.machine.configuration,
      directory.show(),
      configurationOf,
    );
  }

  #masterOf(groupIdx: number): GroupMaster {
    const { master } = this.#group(groupIdx);
    master.check();
    return master;
  }

  /** The checkpoints of one group, or of all. */
  #checkpointsOf(groupIdx: number | undefined): readonly GroupCheckpoints[] {
    if (groupIdx === undefined) return this.#runtime.checkpoints.all;
    this.#group(groupIdx);
    return [this.#runtime.checkpoints.of(groupIdx)];
  }

  /** @throws GaiosError */
  #proposingGroup(groupIdx: number, { ifMasterVersion }: ProposeOptions): Group {
    const group = this.#group(groupIdx);
    if (ifMasterVersion !== undefined) group.master.check();
    return group;
  }

  /** May also throw. */
  #propose<T>(group: Group, call: ProposeCall, { confirm }: ProposeOptions): Promise<T> {
    const refusal = group.refusal(true);
    if (refusal !== undefined) throw refusal;
    const result = confirm === undefined ? group.proposals.start(call) : group.audit.confirmations.run(call);
    return result as Promise<T>;
  }

  /** May also throw. */
  #read(group: Group, smId: number, query: unknown, options: ReadOptions): Promise<ReadResult> {
    const checked = this.#checkCall(options);
    const { consistency } = checked;
    const isLocal = consistency === 'local';
    const refusal = group.refusal(false);
    // A stalled group still answers local reads, from the state that it has reached.
    if (refusal !== undefined && !(isLocal && refusal.code === 'GROUP_STALLED')) throw refusal;
    if (consistency !== undefined)
      checkConsistency(consistency, { groupIdx: group.groupIdx, gid: group.view.gid });
    return group.reads.start({ smId, query, options: checked });
  }

  /** Most calls pass no options and share one object, which saves an allocation for each call. */
  #withTimeout<O extends CallOptions>(options: O): O {
    if (options !== NO_OPTIONS) return { ...options, timeoutMs: this.#timeoutMs };
    if (this.#defaults.timeoutMs !== this.#timeoutMs) this.#defaults = { timeoutMs: this.#timeoutMs };
    return this.#defaults as unknown as O;
  }

  /** Checks the options and fills in the node's default timeout. */
  #checkCall<O extends CallOptions>(options: O): O {
    if (this.#closing !== undefined) throw new GaiosError('CLOSED');
    checkCallOptions(options);
    return options.timeoutMs === undefined ? this.#withTimeout(options) : options;
  }
}

const NO_CONTEXTS: readonly undefined[] = [];

/** The loss of one or two heartbeats must not end a lease. */
const LEASE_BEATS = 3;

const operationOf = (wanted: MembershipOperation | readonly TargetMember[]): MembershipOperation =>
  Array.isArray(wanted)
    ? { kind: 'changeMembership', target: wanted as readonly TargetMember[] }
    : (wanted as MembershipOperation);

/** An error without an outcome was thrown before anything was proposed, so nothing was executed. */
const withOutcome = async <T>(call: Promise<T>): Promise<T> => {
  try {
    return await call;
  } catch (error) {
    throw notExecuted(error);
  }
};
