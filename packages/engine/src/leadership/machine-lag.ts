/**
 * Tracks which replicas lag in executing the log, here and on the peers, and which are current, that is, up to date
 * (packages/engine/README.md, "Lagging machines"). Only groups that have something left to execute are watched, and
 * nothing is sent while none of them lags.
 *
 * A leader hands over only to a voter that has said that it is current. Silence proves nothing: the peer may be busy
 * with a migration, or run a release of Gaios that does not know the question.
 */

import type { PeerPayload } from '@gaios/proto';
import type { NodeContext } from '../context/node-context.ts';
import type { PeerLiveness } from '../peers/liveness.ts';
import type { PeerSender } from '../peers/peer-sender.ts';
import type { Due } from '../util/deadlines.ts';
import { Backlog, CHECKS, type ExecutionProgress } from './backlog.ts';

export interface LagFacts {
  /** The machines of this node lag behind the log. */
  readonly isHere: boolean;
  /** Whether this node's machines lag while those of another voter are current. */
  readonly isOnlyHere: boolean;
  /** The other nodes whose machines lag. */
  readonly peers: readonly number[];
}

type LagMessage = Extract<PeerPayload, { kind: 'lag' }>['message'];
type LaggingGroup = Extract<LagMessage, { kind: 'Lagging' }>['groups'][number];

/** A group, as `MachineLag` sees it. */
export interface Executing {
  readonly groupIdx: number;
  /** How far the group's machines are, or undefined once the group has stopped. */
  readonly progress: ExecutionProgress | undefined;
  /** Whether this replica votes, executes and has caught up. */
  readonly mayLead: boolean;
  /**
   * Tells the group that this replica lags while the voter `nodeId` is current. `isRepeated` says that the voter's
   * previous answer also called it current.
   */
  outrunBy(nodeId: number, isRepeated: boolean): void;
}

export interface LagPeers {
  readonly liveness: Pick<PeerLiveness, 'nodeIds' | 'isUp'>;
  readonly sender: Pick<PeerSender, 'lag'>;
}

/** The groups that a peer has named in its last message of one kind. */
interface Heard {
  readonly groupIdxs: ReadonlySet<number>;
  readonly atMs: number;
}

export class MachineLag implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #node: NodeContext;
  readonly #peers: LagPeers;
  readonly #groupAt: (groupIdx: number) => Executing | undefined;
  readonly #backlogs = new Map<Executing, Backlog>();
  /** What each node has last said about its lag. */
  readonly #heard = { Lagging: new Map<number, Heard>(), Current: new Map<number, Heard>() };
  /** Whether the last message to the peers has named a group. */
  #hasTold = false;
  #closed = false;

  constructor(node: NodeContext, peers: LagPeers, groupAt: (groupIdx: number) => Executing | undefined) {
    this.#node = node;
    this.#peers = peers;
    this.#groupAt = groupAt;
  }

  /**
   * Starts watching a group for lag. Call it if the group still has chosen instances to execute at the end of its turn.
   */
  watch(group: Executing, progress: ExecutionProgress): void {
    if (this.#backlogs.has(group)) return;
    this.#backlogs.set(group, new Backlog(progress));
    if (this.heapIndex < 0) this.#checkLater();
  }

  lags(group: Executing): boolean {
    return this.#backlogs.get(group)?.lags === true;
  }

  /** Whether this replica lags while some live voter has said that it is current. */
  lagsAlone(group: Executing): boolean {
    const isCurrent = (nodeId: number): boolean => this.#hasSaid('Current', nodeId, group.groupIdx);
    return this.lags(group) && this.#peers.liveness.nodeIds.some(isCurrent);
  }

  peerLags(nodeId: number, groupIdx: number): boolean {
    return this.#hasSaid('Lagging', nodeId, groupIdx);
  }

  /** What is known about the group's lagging replicas, or undefined if none is known to lag. */
  facts(group: Executing): LagFacts | undefined {
    const peers = [...this.#heard.Lagging.keys()].filter((nodeId) => this.peerLags(nodeId, group.groupIdx));
    const isHere = this.lags(group);
    return isHere || peers.length > 0 ? { isHere, isOnlyHere: this.lagsAlone(group), peers } : undefined;
  }

  /** Makes this node stop telling peers that it is current. A node that is closing must not offer to lead. */
  close(): void {
    this.#closed = true;
  }

  received(from: number, message: LagMessage): void {
    const named =
      message.kind === 'Lagging' ? message.groups.map(({ groupIdx }) => groupIdx) : message.groupIdxs;
    const repeated = new Set(named.filter((groupIdx) => this.#hasSaid(message.kind, from, groupIdx)));
    this.#heard[message.kind].set(from, { groupIdxs: new Set(named), atMs: this.#node.clock.monotonicMs() });
    if (message.kind === 'Lagging') return this.#answer(from, message.groups);
    for (const groupIdx of named) {
      const group = this.#groupAt(groupIdx);
      if (group !== undefined && this.lags(group)) group.outrunBy(from, repeated.has(groupIdx));
    }
  }

  onDue(): void {
    const groups: LaggingGroup[] = [];
    for (const [group, backlog] of this.#backlogs) {
      this.#check(group, backlog);
      if (this.lags(group)) groups.push({ groupIdx: group.groupIdx, instanceId: backlog.recentUpTo });
    }
    if (groups.length > 0 || this.#hasTold) this.#tell(groups);
    if (this.#backlogs.size > 0) this.#checkLater();
  }

  #check(group: Executing, backlog: Backlog): void {
    const { groupIdx, progress } = group;
    if (progress === undefined) return void this.#backlogs.delete(group);
    const { telemetry } = this.#node;
    const behind = progress.availableUpTo - progress.executedUpTo;
    const hasLagged = backlog.lags;
    if (behind > 0) backlog.check(progress);
    else this.#backlogs.delete(group);
    if (hasLagged === this.lags(group)) return;
    if (hasLagged) telemetry.log('info', 'the machines of a group have caught up with its log', { groupIdx });
    else telemetry.log('warn', 'the machines of a group lag behind its log', { groupIdx, instances: behind });
  }

  #tell(groups: readonly LaggingGroup[]): void {
    const { liveness, sender } = this.#peers;
    this.#hasTold = groups.length > 0;
    for (const nodeId of liveness.nodeIds)
      if (liveness.isUp(nodeId)) sender.lag(nodeId, { kind: 'Lagging', groups });
  }

  #answer(to: number, groups: readonly LaggingGroup[]): void {
    const isCurrent = ({ groupIdx, instanceId }: LaggingGroup): boolean => {
      const group = this.#groupAt(groupIdx);
      return !this.#closed && group?.mayLead === true && (group.progress?.executedUpTo ?? 0) >= instanceId;
    };
    const groupIdxs = groups.filter(isCurrent).map(({ groupIdx }) => groupIdx);
    this.#peers.sender.lag(to, { kind: 'Current', groupIdxs });
  }

  /**
   * Whether a live peer's last message of this kind has named the group. A message expires after `executeLagMs`,
   * because the later message that would replace it may be lost.
   */
  #hasSaid(kind: LagMessage['kind'], nodeId: number, groupIdx: number): boolean {
    const heard = this.#heard[kind].get(nodeId);
    if (heard?.groupIdxs.has(groupIdx) !== true || !this.#peers.liveness.isUp(nodeId)) return false;
    return this.#node.clock.monotonicMs() < heard.atMs + this.#node.options.tuning.executeLagMs;
  }

  #checkLater(): void {
    const { deadlines, clock, options } = this.#node;
    deadlines.set(this, clock.monotonicMs() + options.tuning.executeLagMs / CHECKS);
  }
}
