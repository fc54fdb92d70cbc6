/** `Node`, the class that a service embeds. Its methods are the public API. */

import { checkRequestId, GaiosError, type RequestId, type SMCtx, type StateMachine } from '@gaios/sm-base';
import { Replica } from '@gaios/core';
import { systemClock } from './adapters/system-ports.ts';
import { openAdmin, type AdminServer } from './admin/server.ts';
import type {
  CallOptions,
  ChangeOptions,
  LoggedInstance,
  LoggedProposal,
  NodeApi,
  NodeOptions,
  NodeStatus,
  ProposeOptions,
  ProposeResult,
  ReadOptions,
  ReadResult,
  RequestOutcome,
  WaitTarget,
} from './api/types.ts';
import { openCheckpoints, type CheckpointManager } from './checkpoints/manager.ts';
import type { Balancer } from './leadership/balancer.ts';
import { checkCallOptions, checkTarget, NO_OPTIONS } from './api/call-options.ts';
import { OwnCertificate } from './runtime/certificates.ts';
import { checkConsistency } from './api/consistency.ts';
import type { Group } from './group/group.ts';
import { callHook, guardLogger, guardMetrics } from './api/hooks.ts';
import { readInstances } from './requests/log-reader.ts';
import { checkpointInstanceOf } from './api/machine-results.ts';
import { MasterCalls } from './master-calls.ts';
import type { DirectoryManager } from './directory/manager.ts';
import type { GroupMembership } from './membership/membership.ts';
import { closePorts, openPorts } from './runtime/open-ports.ts';
import { checkOptions, checkRow, type CheckedOptions } from './api/options.ts';
import type { ProposeCall } from './requests/proposals.ts';
import {
  contextsOf,
  noMachine,
  notExecuted,
  requestOf,
  requestsOf,
  targetsOf,
} from './requests/validate-proposal.ts';
import { readNodeRecord, readStored } from './recovery/stored-state.ts';
import { whyNotRestart, whyNotServing, type Readiness } from './api/readiness.ts';
import { Runtime, type RuntimePorts } from './runtime/runtime.ts';
import { groupStatus } from './runtime/status.ts';
import { Telemetry } from './api/telemetry.ts';
import { version } from './version.ts';

/**
 * Runs this process's part of all groups.
 *
 * ```ts
 * const node = await Node.run({ nodeId: 1, nodes, dataDir: './data', stateMachines: () => [new Counter()] });
 * const { result } = await node.propose(0, value, COUNTER_ID);
 * await node.close();
 * ```
 */
export class Node extends MasterCalls implements NodeApi {
  readonly #telemetry: Telemetry;
  #runtime!: Runtime;
  #admin: AdminServer | undefined;
  readonly #certificate: OwnCertificate | undefined;
  #timeoutMs = 0;
  #defaults: CallOptions = {};
  #closing: Promise<void> | undefined;

  private constructor(options: NodeOptions) {
    super();
    this.#telemetry = new Telemetry(this, options.logger, options.metrics, options.ports?.clock);
    const { tls, nodeId, ports } = options;
    const named = ports?.transport === undefined ? nodeId : undefined;
    this.#certificate = tls && new OwnCertificate(tls, named, ports?.clock ?? systemClock);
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
    const metrics = options.metrics && guardMetrics(options.metrics, logger);
    // From here on, and in transport and storage, only the guarded ones are known.
    const quiet = { ...options, logger, metrics };
    const node = new Node(quiet);
    node.#timeoutMs = checked.tuning.timeoutMs;
    const ports = await openPorts(quiet, checked, (peer) => node.#runtime?.whyUnknown(peer));
    try {
      await node.#start(quiet, checked, ports);
    } catch (error) {
      await node.#admin?.close();
      await (node.#runtime === undefined ? closePorts(ports) : node.#runtime.abandon());
      throw error;
    }
    return node;
  }

  override get nodeId(): number {
    return this.#runtime.options.nodeId;
  }

  /** The address of the admin port, `host:port`; undefined without the option `adminAddress`. */
  get adminAddress(): string | undefined {
    return this.#admin?.address;
  }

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
   * Waits as `read` does, without a query: for users who then read their own objects. Resolves with the last instance
   * that this node has executed.
   */
  async readBarrier(groupIdx: number, options: ReadOptions = {}): Promise<number> {
    const { instanceId } = await this.#read(this.#group(groupIdx), 0, undefined, options);
    return instanceId;
  }

  /**
   * Starts the proposals and reads made so far as soon as the calling code has returned. Without this, the node first
   * gathers calls until the next `setImmediate`. It is for services that have gathered their calls themselves, and only
   * affects speed. A second flush in the same round of the event loop has no effect. Never throws.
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
      read: (range: { from: number; to: number; bytesMax: number }) => group.readLog(range),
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

  getMyNodeId(): number {
    return this.nodeId;
  }

  /**
   * Adds a state machine to a running group. If this throws, nothing is added.
   * @throws GaiosError DUPLICATE_STATE_MACHINE, INVALID_ARGUMENT, UNKNOWN_GROUP, MACHINE_AHEAD_OF_LOG
   */
  addStateMachine(groupIdx: number, machine: StateMachine): void {
    const group = this.#group(groupIdx);
    // A value that is no machine at all is refused by `add`.
    if (typeof machine?.getCheckpointInstanceId === 'function') checkpointInstanceOf(machine, groupIdx);
    this.checkpoints.checkAdded(group, machine);
    group.machines.add(machine);
    group.executor.machineAdded(machine);
    this.checkpoints.at(groupIdx)?.machineAdded();
  }

  /** The state of this node, its peers and its groups, as plain data. */
  status(): NodeStatus {
    const { ports, options, groups } = this.#runtime;
    const { nodeId, storageId, boot } = ports.storage.identity;
    return {
      nodeId,
      storageId,
      boot,
      version,
      clusterName: options.clusterName,
      state: this.#state,
      peers: ports.transport.peers(),
      groups: groups.all.map((group) => groupStatus(group, this.checkpoints)),
      notices: [...this.#runtime.notices, ...(this.#certificate?.notices ?? [])],
    };
  }

  /**
   * Whether this node serves all of its groups. With `forRestart`: whether you can stop this node without an
   * interruption of service, as far as it knows. For that, every other voter must be up and have caught up, and they
   * must form a quorum without this node. `reasons` says why not.
   */
  readiness({ forRestart = false }: { readonly forRestart?: boolean } = {}): Readiness {
    const { options, groups, ports } = this.#runtime;
    const own = { nodeId: options.nodeId, certificateExpiresMs: this.#certificate?.expiresMs };
    const facts = {
      nodeId: options.nodeId,
      state: this.#state,
      groups: groups.all.map((group) => group.facts),
      certificates: [own, ...ports.transport.peers()].flatMap(({ nodeId, certificateExpiresMs: endMs }) =>
        endMs === undefined ? [] : { nodeId, leftMs: endMs - ports.clock.wallMs() },
      ),
    };
    const reasons = forRestart ? whyNotRestart(facts) : whyNotServing(facts);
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

  async #start(options: NodeOptions, checked: CheckedOptions, ports: RuntimePorts): Promise<void> {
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
      makeReplica: (replicaOptions, storedReplica) => new Replica(replicaOptions, storedReplica),
      stateMachines: options.stateMachines ?? (() => []),
      masterChanged: (change) => {
        const { groupIdx, node } = change;
        this.#tellUser('onMasterChange', () => options.onMasterChange?.(groupIdx, node, change.version));
        this.#telemetry.tell('masterChange', change);
      },
      membershipChanged: (change) => {
        const { groupIdx, members } = change;
        const tell = (): void => options.onMembershipChange?.(groupIdx, members, change.version);
        this.#tellUser('onMembershipChange', tell);
        this.#telemetry.tell('membershipChange', change);
      },
      groupChanged: (group) => {
        this.#tellUser('onGroupChange', () => options.onGroupChange?.(group));
        this.#telemetry.tell('groupChange', group);
      },
      stored,
      nodeRecord,
      checkpoints,
      filesAreGiven: options.ports?.files !== undefined,
    });
    this.#admin = await openAdmin(this, options, ports);
    await this.#runtime.start();
    await this.#runtime.replayed();
    this.#telemetry.log('info', 'node runs', { ...identity, version, groups: checked.groupCount });
    this.#certificate?.watch((notice) => this.#telemetry.log('warn', notice, {}));
  }

  async #close(): Promise<void> {
    this.#certificate?.stop();
    await this.#runtime.close();
    await this.#admin?.close();
  }

  get #state(): NodeStatus['state'] {
    if (this.#closing !== undefined) return 'closing';
    return this.#runtime.storageError === undefined ? 'running' : 'storage-failed';
  }

  #group(groupIdx: number): Group {
    const group = this.#runtime.groups.at(groupIdx);
    if (group !== undefined) return group;
    throw this.#runtime.directory.lives.absence(groupIdx);
  }

  #tellUser(name: string, tell: () => void): void {
    callHook(tell, (error) => this.#telemetry.log('error', `${name} threw`, { error }));
  }

  protected override listenerFailed(event: string, error: unknown): void {
    this.#telemetry.log('error', 'an event listener threw', { event, error });
  }

  protected override membershipOf(groupIdx: number): GroupMembership {
    return this.#group(groupIdx).membership;
  }

  protected override checkedCall(options: ChangeOptions): ChangeOptions {
    return this.#checkCall(options);
  }

  protected override get groupIdxs(): readonly number[] {
    return this.#runtime.groups.all.map(({ groupIdx }) => groupIdx);
  }

  protected override get checkpoints(): CheckpointManager {
    return this.#runtime.checkpoints;
  }

  protected override groupOf(groupIdx: number): Group {
    return this.#group(groupIdx);
  }

  protected override get balancer(): Balancer {
    return this.#runtime.balancer;
  }

  protected override get directory(): DirectoryManager {
    return this.#runtime.directory;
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
