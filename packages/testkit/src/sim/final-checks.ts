/**
 * The second phase of a run, without faults. Every machine that is not lost runs, every group elects a leader, a last
 * proposal of each node is executed, every call ends, and all replicas become equal. Then the power fails once more,
 * and everything that was acknowledged must still be there. If the membership changes in this run, the operator also
 * replaces lost machines. In the end no configuration is joint, and every member is bound and has caught up.
 */

import { BusyLog, type LogEnd } from './busy-log.ts';
import { violated } from './checkers/violation.ts';
import type { Clients } from './cluster/clients.ts';
import type { Phase } from './cluster/phase.ts';
import type { SimNode } from './cluster/sim-node.ts';
import { statusLines } from './cluster/status-lines.ts';
import type { World } from './world.ts';

/** A last step, in which all replicas take a checkpoint. */
export interface LastCheckpoints {
  begin(): void;
  isDone(): boolean;
  complaint(): string;
  /** @throws SimViolation */
  check(): void;
}

interface LastProposal {
  /** The process to which the proposal was made. */
  process: SimNode['process'];
  readonly again: () => void;
}

/** How long it takes the operator to notice that a node has no link to a member of group 0, ms. */
const NOTICED_MS = 15_000;

export class FinalChecks {
  /** Time limit of each step, simulated ms. Enough for several elections, the slowest retries and catching up. */
  static readonly limitMs = 120_000;
  /** Time between two looks whether the step is complete, ms. */
  static readonly pollMs = 25;
  readonly #world: World;
  readonly #clients: Clients;
  readonly #groups: readonly number[];
  /** The progress of each node and the time since it last changed, by incarnation and group. */
  readonly #seen = new Map<string, { readonly chosenUpTo: number; readonly sinceMs: number }>();
  /** Last proposals that have not succeeded yet, by `node/group`. */
  readonly #wanted = new Map<string, LastProposal>();
  readonly #checkpoints: LastCheckpoints | undefined;
  readonly #keepsWriting: boolean;
  readonly #beganMs: number;
  /** The busy log of each group, since the last look at which the replicas were equal or something else was open. */
  #busyLogs: BusyLog[] = [];
  /** How far the replicas of each group must have come, if they may lag. */
  #due: readonly (LogEnd | undefined)[] = [];
  /** Time of the last request to add a node to group 0 again. */
  #askedMs = -Infinity;
  #takesCheckpoints = false;

  constructor(world: World, clients: Clients, checkpoints?: LastCheckpoints, keepsWriting = false) {
    this.#keepsWriting = keepsWriting;
    this.#world = world;
    this.#beganMs = world.nowMs;
    this.#clients = clients;
    this.#checkpoints = checkpoints;
    this.#groups = Array.from({ length: world.groupCount }, (_, groupIdx) => groupIdx);
  }

  /** `recovered` and then `quiet` come between the recovery and the last power failure; `last` follow it. */
  *phases(recovered: () => readonly Phase[], last: readonly Phase[] = [], quiet?: Phase): Iterable<Phase> {
    yield { name: 'everything must come right', begin: () => this.#begin() };
    yield* recovered();
    if (quiet !== undefined) {
      yield quiet;
      // The power must fail just after writes, or a late sync would go unnoticed.
      yield { name: 'all nodes propose once more', begin: () => this.#wantFrom(this.#world.living) };
    }
    yield { name: 'the power fails once more', begin: () => this.#powerLoss() };
    yield* last;
    if (this.#checkpoints !== undefined)
      yield { name: 'all take a checkpoint', begin: () => this.#takeCheckpoints() };
  }

  isDone(): boolean {
    const { living, watcher, operator, mover, roster } = this.#world;
    mover?.finish();
    this.#help();
    this.#repeat();
    const isSettled =
      living.every(({ isUp }) => isUp) &&
      this.#wanted.size === 0 &&
      watcher.calls.open === 0 &&
      operator.open === 0 &&
      (mover?.open.length ?? 0) === 0 &&
      this.#clients.openReads === 0 &&
      this.#groups.every((groupIdx) => roster.configuration(groupIdx).outgoing === undefined);
    const areEqual = isSettled && this.#groups.every((groupIdx) => this.#isEqual(groupIdx));
    const mayLag = this.#keepsWriting && isSettled && !areEqual;
    if (!mayLag) this.#busyLogs = [];
    this.#due = mayLag ? this.#groups.map((groupIdx) => this.#lookAtLog(groupIdx)) : [];
    return (
      (mayLag ? this.#due.every((due, groupIdx) => this.#isEqual(groupIdx, due)) : areEqual) &&
      (!this.#takesCheckpoints || this.#checkpoints?.isDone() === true)
    );
  }

  /** Explains why the step is not complete. */
  complaint(): string {
    const { watcher, operator, mover } = this.#world;
    const { size } = this.#wanted;
    const moves = (mover?.open ?? []).map((move) => `the move of ${move} is not done`);
    const open = `${watcher.calls.open} proposals, ${this.#clients.openReads} reads and ${operator.open} changes are open, ${size} last proposals wanted`;
    const checkpoints = this.#checkpoints === undefined ? '' : `\n${this.#checkpoints.complaint()}`;
    return `after ${FinalChecks.limitMs} ms without faults: ${[open, ...moves, ...statusLines(this.#world)].join('\n')}${checkpoints}`;
  }

  /** Checks that every live replica of a member has executed the whole history, or what is due, in its present incarnation. */
  check(): void {
    const { living, watcher } = this.#world;
    for (const node of living) {
      const { incarnation } = node;
      for (const groupIdx of this.#groups) {
        if (!this.#mustRun(node, groupIdx)) continue;
        const whole = watcher.operations.count(groupIdx);
        const own = watcher.operations.countOf(`${incarnation}/${groupIdx}`, groupIdx);
        if (own > whole || own < (this.#due[groupIdx]?.operations ?? whole))
          violated('durability', `replica ${incarnation}/${groupIdx} has ${own} of ${whole} operations`);
      }
    }
    this.#checkpoints?.check();
  }

  #begin(): void {
    for (const node of this.#world.nodes) node.process?.resume();
    this.#help();
    for (const node of this.#world.living) node.boot();
    this.#wantFrom(this.#world.living);
  }

  #takeCheckpoints(): void {
    this.#takesCheckpoints = true;
    this.#checkpoints?.begin();
  }

  #powerLoss(): void {
    const { nodes, living, random } = this.#world;
    for (const node of nodes) node.crash(random.chance(0.5) ? 'lost' : 'kept');
    for (const node of living) node.boot();
    this.#wantFrom(living);
  }

  /** Gives an empty folder to members that are lost, were never set up, or whose disk is of no use any more. */
  #help(): void {
    const { nodes, roster, operator, changes, nowMs } = this.#world;
    if (!changes) return;
    // A change that timed out may be chosen later, but not after a sound group has chosen the last proposals.
    const isQuiet = this.#wanted.size === 0 && nowMs >= this.#beganMs + NOTICED_MS;
    if (isQuiet) roster.dropEndedRequests();
    this.#takeIn();
    for (const node of nodes) {
      const groups = this.#groups.filter((groupIdx) => roster.isMember(node.nodeId, groupIdx));
      const isStranded = groups.some(
        (groupIdx) => roster.isFormer(node, groupIdx) || this.#isLost(node, groupIdx),
      );
      const isGone = groups.length > 0 && (node.lost || node.off);
      if (!isGone && !(isStranded && this.#mayBeEmptied(node))) continue;
      roster.forgot(node.nodeId);
      operator.setUp(node);
      this.#wantFrom([node]);
    }
  }

  /**
   * Every node has to be a member of group 0 (docs/membership.md, "Group 0"). A node that was removed from group 0
   * alone keeps running its present groups, but starts no others. And if it shares no group with another node, a purge or a
   * backup on that node fails. When the operator notices either, the node is added to group 0.
   */
  #takeIn(): void {
    const { nodes, living, roster, operator, nowMs } = this.#world;
    const lacks = (node: SimNode, groupIdx: number): boolean =>
      roster.isMember(node.nodeId, groupIdx) && node.position(groupIdx) === undefined;
    const isUnlinked = ({ nodeId }: SimNode): boolean =>
      nowMs >= this.#beganMs + NOTICED_MS &&
      this.#groups.some((groupIdx) => roster.isMember(nodeId, groupIdx)) &&
      living.some(
        (other) =>
          other.isUp &&
          roster.isBound(other, 0) &&
          other.node?.status().peers.some((peer) => peer.nodeId === nodeId && peer.state === 'up') === false,
      );
    if (operator.open > 0 || nowMs - this.#askedMs < STRANDED_MS) return;
    const out = nodes.find(
      (node) =>
        node.isUp &&
        !roster.isMember(node.nodeId, 0) &&
        (this.#groups.some((groupIdx) => lacks(node, groupIdx)) || isUnlinked(node)),
    );
    if (out === undefined) return;
    const { nodeId } = out;
    const address = roster.joining(nodeId).at(-1)?.address ?? '';
    const at = living.find((node) => node.isUp && roster.isBound(node, 0));
    if (at === undefined) return;
    this.#askedMs = nowMs;
    const operation = { kind: 'addLearner', nodeId, address } as const;
    operator.ask({ groupIdx: 0, operation, at, options: { timeoutMs: CHANGE_MS } });
  }

  /** Repeats last proposals whose process died, because nobody learns what became of them. */
  #repeat(): void {
    for (const wanted of this.#wanted.values()) {
      if (wanted.process?.isDead !== true) continue;
      wanted.process = undefined;
      wanted.again();
    }
  }

  /** Whether the node knows no member that could tell it more, and has made no progress for a while. */
  #isLost(node: SimNode, groupIdx: number): boolean {
    const { roster, nowMs } = this.#world;
    const chosenUpTo = node.position(groupIdx)?.chosenUpTo ?? 0;
    const name = `${node.incarnation}/${groupIdx}`;
    const last = this.#seen.get(name);
    if (last?.chosenUpTo !== chosenUpTo) this.#seen.set(name, { chosenUpTo, sinceMs: nowMs });
    return roster.isLost(node, groupIdx) && last !== undefined && nowMs - last.sinceMs > STRANDED_MS;
  }

  #mayBeEmptied(node: SimNode): boolean {
    const { roster } = this.#world;
    return roster.isUnbound(node) || roster.mayLose(node.nodeId);
  }

  /**
   * Every member must run its group, with one exception. A disk that has lost its binding in group 0 starts no further
   * groups, and the operator cannot replace that disk while another group needs it for its quorum.
   */
  #mustRun(node: SimNode, groupIdx: number): boolean {
    const { roster } = this.#world;
    if (!roster.isMember(node.nodeId, groupIdx)) return false;
    if (node.position(groupIdx) !== undefined || roster.isBound(node, groupIdx)) return true;
    return !roster.isFormer(node, 0) || this.#mayBeEmptied(node);
  }

  #wantFrom(nodes: readonly SimNode[]): void {
    for (const node of nodes) {
      for (const groupIdx of this.#groups) {
        const again = (): void => this.#propose(node, groupIdx);
        this.#wanted.set(`${node.nodeId}/${groupIdx}`, { process: undefined, again });
        again();
      }
    }
  }

  /**
   * Makes a proposal to no machine, and repeats it until it succeeds. A call that times out is not a failure of the
   * group.
   */
  #propose(node: SimNode, groupIdx: number): void {
    const { clock, watcher, roster } = this.#world;
    const again = (): void => void clock.setTimer(RETRY_MS, () => this.#propose(node, groupIdx));
    if (this.#isDelayed(node, groupIdx)) return again();
    if (node.lost || (watcher.logs[groupIdx]?.length !== 0 && !roster.isBound(node, groupIdx))) {
      this.#wanted.delete(`${node.nodeId}/${groupIdx}`);
      return;
    }
    if (!node.isUp || node.node === undefined) return again();
    const wanted = this.#wanted.get(`${node.nodeId}/${groupIdx}`);
    if (wanted !== undefined) wanted.process = node.process;
    const through = (): void => {
      watcher.tell(node.nodeId, `the last proposal to group ${groupIdx} is through`);
      this.#wanted.delete(`${node.nodeId}/${groupIdx}`);
    };
    node.node.propose(groupIdx, new Uint8Array(0), 0, { timeoutMs: 10_000 }).then(through, again);
  }

  /**
   * Whether a member's disk is not bound yet, but will be. If the membership changes, members are bound sooner or
   * later, unless their disk can never be bound again.
   */
  #isDelayed(node: SimNode, groupIdx: number): boolean {
    const { roster, changes } = this.#world;
    if (!changes || !roster.isMember(node.nodeId, groupIdx) || roster.isBound(node, groupIdx)) return false;
    return !roster.isFormer(node, groupIdx) || this.#mayBeEmptied(node);
  }

  #lookAtLog(groupIdx: number): LogEnd | undefined {
    const { living, watcher, nowMs } = this.#world;
    return (this.#busyLogs[groupIdx] ??= new BusyLog()).look({
      atMs: nowMs,
      instanceId: Math.max(...living.map((node) => node.position(groupIdx)?.chosenUpTo ?? 0)),
      operations: watcher.operations.count(groupIdx),
    });
  }

  /** Whether all members have executed the same instances, or those `due`, and all that can be bound are bound. */
  #isEqual(groupIdx: number, due?: LogEnd): boolean {
    const { living, roster } = this.#world;
    const members = living.filter((node) => this.#mustRun(node, groupIdx));
    const first = members[0]?.position(groupIdx);
    return members.every((node) => {
      const group = node.position(groupIdx);
      if (group === undefined || first === undefined || this.#isDelayed(node, groupIdx)) return false;
      const { state, chosenUpTo, executedUpTo, checksum, leader } = group;
      return (
        state === (roster.isBound(node, groupIdx) ? 'running' : 'joining') &&
        leader !== 0 &&
        leader === first.leader &&
        chosenUpTo === executedUpTo &&
        (due === undefined ? executedUpTo === first.executedUpTo : executedUpTo >= due.instanceId) &&
        (executedUpTo !== first.executedUpTo || checksum === first.checksum)
      );
    });
  }
}

const RETRY_MS = 300;
const CHANGE_MS = 10_000;
/** The time within which a node that asks its peers is answered, if it ever is. */
const STRANDED_MS = 3_000;
