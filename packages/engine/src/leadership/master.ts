/**
 * The master of one group, as this node knows it (docs/master.md). Combines the record in the log, which
 * `MasterStateMachine` keeps on every node, with the lease and the user's callbacks. Users see it only where
 * `useMaster` is set.
 */

import { GaiosError, type ErrorCode } from '@gaios/sm-base';
import { MasterStateMachine, type RecordedMaster } from '@gaios/master';
import { appended, NONE, votersOf, type Configuration } from '@gaios/core';
import type { CallOptions, KnownMaster, MasterStatus } from '../api/types.ts';
import type { NodeContext } from '../context/node-context.ts';
import { MasterTransfer, type TransferHost } from './master-transfer.ts';

/** What `GroupMaster` needs from its group. */
export interface MasterHost extends TransferHost {
  readonly view: TransferHost['view'] & {
    readonly leader: number;
    readonly configuration: Configuration;
  };
  /** Whether this node holds the group's lease right now. It reads the clock at each call. */
  holdsLease(): boolean;
  isUp(nodeId: number): boolean;
  peerLags(nodeId: number): boolean;
  peerIsStalled(nodeId: number): boolean;
  masterChanged(node: number, version: number): void;
}

const NOBODY: KnownMaster = { node: 0, version: 0 };

export class GroupMaster {
  readonly machine: MasterStateMachine;
  readonly isUsed: boolean;
  readonly #node: NodeContext;
  readonly #host: MasterHost;
  /** The last instance that is replayed from the log on disk at the start. */
  readonly #replayTo: number;
  /** The executed changes of master that have not been reported to the user yet, in order. */
  #untold: readonly RecordedMaster[] = NONE;
  #toldVersion = 0;
  #transfer: MasterTransfer | undefined;

  constructor(node: NodeContext, host: MasterHost, replayTo: number) {
    this.#node = node;
    this.#host = host;
    this.#replayTo = replayTo;
    this.isUsed = node.options.useMaster(host.groupIdx);
    this.machine = new MasterStateMachine((...change) => this.#changed(...change));
  }

  /**
   * Whether this process is master now: it holds the lease at the recorded ballot, and `masterChanged` has been called.
   * Reads the clock at each call.
   */
  get isMine(): boolean {
    const { self } = this.#node;
    const host = this.#host;
    const { recorded } = this.machine;
    if (!this.isUsed || recorded === undefined || recorded.version > this.#toldVersion) return false;
    if (recorded.nodeId !== self.nodeId || recorded.boot !== self.boot) return false;
    const { role, ballot } = host.view;
    return role === 'leader' && ballot === recorded.ballot && host.holdsLease();
  }

  /**
   * The master as far as this node knows, which is only a hint. It is the node that the log records, provided that this
   * node follows it as leader and it is up. If the record names this node, the present process must have made the
   * record.
   */
  get known(): KnownMaster {
    const { self } = this.#node;
    const host = this.#host;
    const { recorded } = this.machine;
    if (recorded === undefined || recorded.nodeId !== host.view.leader) return NOBODY;
    const { nodeId: node, version, boot } = recorded;
    const isThere = node === self.nodeId ? boot === self.boot : host.isUp(node);
    return isThere ? { node, version } : NOBODY;
  }

  /**
   * Whether `waitFor` can stop waiting: any master is known (`true`), or the given node is master. For this node,
   * `isMine` must hold.
   */
  isMet(target: true | number): boolean {
    const { nodeId } = this.#node.self;
    const { node } = this.known;
    if (node === 0 || (target !== true && target !== node)) return false;
    return node !== nodeId || this.isMine;
  }

  get status(): MasterStatus | undefined {
    if (!this.isUsed) return undefined;
    const { nodeId: recordedNode = 0, version: recordedVersion = 0 } = this.machine.recorded ?? {};
    return { ...this.known, isMine: this.isMine, recordedNode, recordedVersion };
  }

  /** @throws GaiosError MASTER_NOT_USED */
  check(): void {
    if (this.isUsed) return;
    const { groupIdx } = this.#host;
    const detail = `group ${groupIdx} has no master: the option useMaster does not include it`;
    throw new GaiosError('MASTER_NOT_USED', detail, { facts: { groupIdx } });
  }

  /**
   * Hands the group over to the node `to`. With `hasAsked`, the successor has asked for the group itself, so it is not
   * asked whether it can lead. Rejects with INVALID_ARGUMENT, NOT_MASTER, TRANSFER_FAILED, TIMEOUT, ABORTED, CLOSED or
   * GROUP_STOPPED.
   */
  async transfer(to: number, call: CallOptions, hasAsked = false): Promise<void> {
    const { deadlines, options } = this.#node;
    const host = this.#host;
    this.#checkSuccessor(to);
    if (call.signal?.aborted === true) throw this.#failure('ABORTED', to, undefined, call.signal.reason);
    if (host.view.role !== 'leader') throw this.#failure('NOT_MASTER', to);
    if (this.#transfer !== undefined)
      throw this.#failure('TRANSFER_FAILED', to, 'another transfer is under way');
    const objection = this.#objectionTo(to);
    if (objection !== undefined) throw this.#failure('TRANSFER_FAILED', to, objection);
    const transfer = new MasterTransfer(host, this.machine, deadlines, { to, ...call });
    this.#transfer = transfer;
    if (hasAsked) transfer.begin();
    else transfer.ask(options.tuning.campaignTimeoutMs);
    try {
      await transfer.settled;
    } finally {
      this.#transfer = undefined;
    }
  }

  /** Passes a member's answer on whether it can lead to the transfer under way, if there is one. */
  heard(nodeId: number, canLead: boolean): void {
    this.#transfer?.heard(nodeId, canLead);
  }

  /** Lets a transfer under way check whether it has ended. Called after each turn of the group. */
  turned(): void {
    this.#transfer?.check();
  }

  /**
   * Reports new versions of the master. Called when everything up to `upTo` is executed. Of the versions that are
   * replayed at the start, only the last one is reported. After that, each version is.
   */
  executed(upTo: number): void {
    const replayTo = this.#replayTo;
    const host = this.#host;
    if (this.#untold.length === 0 || upTo < replayTo) return;
    const untold = this.#untold;
    this.#untold = NONE;
    for (const { nodeId, version } of untold) {
      // Set the version before the callback runs, so that `isMaster` is already true within it.
      this.#toldVersion = version;
      if (this.isUsed) host.masterChanged(nodeId, version);
    }
  }

  endAll(code: ErrorCode, cause?: unknown): void {
    this.#transfer?.end(code, undefined, cause);
  }

  #changed(recorded: RecordedMaster, instanceId = recorded.version): void {
    if (instanceId <= this.#replayTo) this.#untold = [recorded];
    else this.#untold = appended(this.#untold, recorded);
  }

  /** Why a voter cannot take over, as far as this node knows without asking it. */
  #objectionTo(to: number): string | undefined {
    const host = this.#host;
    if (!host.isUp(to)) return `node ${to} is not up`;
    if (host.peerIsStalled(to))
      return `the group is stalled on node ${to}, whose log says why; choose another node`;
    if (!host.peerLags(to)) return undefined;
    return `the machines of node ${to} lag behind the log; try again when they have caught up`;
  }

  #checkSuccessor(to: number): void {
    const { self } = this.#node;
    const host = this.#host;
    const voters = votersOf(host.view.configuration).filter((nodeId) => nodeId !== self.nodeId);
    if (voters.includes(to)) return;
    const why = to === self.nodeId ? 'is this node itself' : 'is not a voter of the group';
    throw new GaiosError(
      'INVALID_ARGUMENT',
      `node ${to} ${why}; possible successors: ${voters.length === 0 ? 'none' : voters.join(', ')}`,
      { facts: { groupIdx: host.groupIdx, to, voters } },
    );
  }

  #failure(
    code: 'ABORTED' | 'NOT_MASTER' | 'TRANSFER_FAILED',
    to: number,
    detail?: string,
    cause?: unknown,
  ): GaiosError {
    const { groupIdx, view } = this.#host;
    const facts = { groupIdx, to, leader: view.leader };
    return new GaiosError(code, detail, { facts, cause });
  }
}
