/** Passes what happens in a run to the checkers of consensus, membership, leadership and the shipping of checkpoints. */

import { decodeMembership } from '@gaios/config-sm';
import { decodePayload, type PeerPayload } from '@gaios/proto';
import type { ExecuteContext, GroupWrite } from '@gaios/sm-base';
import {
  groupMessagesIn,
  leaderlessLimitMs,
  textOfValue,
  type ChangeEnd,
  type ChangeRequest,
  type Observer,
  type WatchedNode,
  type World,
} from '@gaios/testkit-base/internal';
import type { Node, NodeStatus } from 'gaios/engine';
import { Changes } from './checkers/changes.ts';
import { Deletions } from './checkers/deletions.ts';
import { Joins } from './checkers/joins.ts';
import { Lag } from './checkers/lag.ts';
import { Leadership } from './checkers/leadership.ts';
import { Leases } from './checkers/leases.ts';
import type { LogChecker } from './checkers/log.ts';
import { Masters } from './checkers/masters.ts';
import { Memberships } from './checkers/memberships.ts';
import { Progress } from './checkers/progress.ts';
import type { Readmissions } from './checkers/readmissions.ts';
import { Shipping } from './checkers/shipping.ts';
import { AgreedTime } from './checkers/time.ts';
import { clusterView, holdersOf, lagView } from './cluster-view.ts';
import { Statuses } from './statuses.ts';
import { timeFacts } from './time-facts.ts';

/**
 * How late a change of the members may end in true time, ms. The clocks of nodes run at other rates, and calls wait while a process is
 * paused.
 */
const LATE_MS = 60_000;

export interface ProtocolChecksParts {
  readonly world: World;
  readonly logs: readonly LogChecker[];
  readonly readmissions: Readmissions;
  /** Whether monotonic clocks keep their bound. */
  readonly clocksGoOn: boolean;
}

export class ProtocolChecks implements Observer {
  readonly leadership = new Leadership();
  readonly leases = new Leases();
  readonly #world: World;
  readonly #logs: readonly LogChecker[];
  readonly #lag = new Lag();
  readonly #progress = new Progress();
  readonly #masters = new Masters();
  readonly #memberships: Memberships;
  readonly #changes: Changes;
  readonly #joins: Joins;
  readonly #readmissions: Readmissions;
  readonly #shipping: Shipping;
  readonly #deletions: Deletions;
  readonly #time: AgreedTime | undefined;

  constructor({ world, logs, readmissions, clocksGoOn }: ProtocolChecksParts) {
    this.#world = world;
    this.#logs = logs;
    this.#readmissions = readmissions;
    this.#memberships = new Memberships(logs);
    this.#changes = new Changes(logs);
    this.#joins = new Joins(logs);
    this.#shipping = new Shipping({
      nowMs: () => world.nowMs,
      holdMs: world.optionOf('checkpointHoldMs'),
      clocksGoOn,
    });
    this.#deletions = new Deletions({
      logs,
      shipping: this.#shipping,
      checkpoints: world.checkpoints,
      fail: (error) => world.watcher.fail(error),
    });
    this.#time = clocksGoOn ? new AgreedTime(timeFacts(world, world.optionOf('maxClockSkewMs'))) : undefined;
  }

  booting(node: WatchedNode): void {
    this.#deletions.booting(node);
  }

  started(node: WatchedNode, running: Node): void {
    const [{ watcher }, { incarnation }] = [this.#world, node];
    running.on('masterChange', ({ groupIdx, node: master, version }) =>
      watcher.check(() => this.#masters.told(incarnation, groupIdx, master, version)),
    );
    running.on('membershipChange', ({ groupIdx, members, version }) =>
      watcher.check(() => this.#memberships.told(node, groupIdx, version, members)),
    );
    running.on('membershipProgress', (event) =>
      watcher.check(() => this.#changes.progress(incarnation, event.groupIdx, event)),
    );
    for (const { groupIdx, executedUpTo } of running.status().groups)
      this.#joins.executed(node, groupIdx, executedUpTo);
    this.#deletions.started(node, running);
  }

  sent(node: WatchedNode, to: number, payload: PeerPayload): void {
    if (payload.kind === 'checkpoint') {
      const { message } = payload;
      if (message.kind === 'TakeCheckpoint') this.#deletions.takes(node, to, message.groupIdx);
      this.#shipping.sent(node, to, message);
    }
    // Nobody can listen to the events of a node that is still starting.
    const facts = payload.kind === 'facts' ? payload.message : undefined;
    if (facts?.kind === 'Facts' && node.status(facts.groupIdx) === undefined)
      this.#joins.executed(node, facts.groupIdx, facts.executedUpTo);
    for (const { groupIdx, message } of groupMessagesIn(payload)) {
      this.#logs[groupIdx]?.sent(node.nodeId, node.disk.storageId, message);
      this.#joins.sent(node, groupIdx, message);
      this.#readmissions.sent(node, groupIdx, message);
    }
  }

  received(node: WatchedNode, from: number, payload: Uint8Array): void {
    const { isOn } = this.#world.checkpoints;
    const lacksGroup = this.#logs.some((log) => log.chosenUpTo(node.nodeId, node.disk.storageId) === 0);
    const decoded = isOn || lacksGroup ? decodePayload(payload) : undefined;
    if (isOn && decoded?.kind === 'checkpoint') this.#shipping.received(node, from, decoded.message);
    if (decoded?.kind !== 'facts' || decoded.message.kind !== 'Facts') return;
    const { groupIdx, gid, chosenUpTo, configuration } = decoded.message;
    if (configuration.length > 0)
      this.#joins.told(node.incarnation, groupIdx, decodeMembership(configuration));
    // The log of another incarnation of the group is of no use to a receiver.
    if (gid === this.#logs[groupIdx]?.historyId) this.#shipping.told(node, from, { groupIdx, chosenUpTo });
  }

  dropped({ nodeId, incarnation, disk }: WatchedNode, groupIdx: number): void {
    this.#readmissions.dropped(nodeId, disk.storageId, groupIdx);
    for (const checker of [this.#progress, this.#shipping]) checker.dropped(incarnation, groupIdx);
  }

  written(node: WatchedNode, write: GroupWrite, chosenBefore: number): void {
    this.#joins.written(write.groupIdx);
    if (write.deleteBelow !== undefined && !this.#world.watcher.isLeaving(node, write.groupIdx))
      this.#deletions.cleaning(node, write, chosenBefore);
  }

  proposed(groupIdx: number, value: Uint8Array): void {
    this.#time?.proposed(groupIdx, textOfValue(value));
  }

  executed({ nodeId }: WatchedNode, value: Uint8Array, context: ExecuteContext): void {
    this.#logs[context.groupIdx]?.executed(nodeId, context.instanceId, value);
    this.#time?.executed(context, textOfValue(value));
  }

  advanced(node: WatchedNode, groupIdx: number, executedUpTo: number): void {
    this.#joins.executed(node, groupIdx, executedUpTo);
  }

  changeAsked({ nodeId, incarnation, disk }: WatchedNode, { options, ...request }: ChangeRequest): void {
    const { nowMs } = this.#world;
    const { storageId, boot } = disk;
    this.#readmissions.requested(disk, request.groupIdx);
    if (options.force === true) this.#joins.forced(disk, request.groupIdx);
    const limitMs = nowMs + (options.timeoutMs ?? 0) + LATE_MS;
    this.#changes.began({ ...request, nodeId, incarnation, storageId, boot, calledMs: nowMs, limitMs });
  }

  changeWaits(id: number): void {
    this.#changes.late(id, this.#world.nowMs);
  }

  changeEnded(id: number, end?: ChangeEnd): void {
    if (end === undefined) this.#changes.orphaned(id);
    else this.#changes.ended(id, end);
  }

  isToldOutside(node: Pick<WatchedNode, 'nodeId' | 'incarnation'>, groupIdx: number): boolean {
    return this.#joins.isToldOutside(node, groupIdx);
  }

  /** Only an event can give a node the lease. */
  stepped(): void {
    const world = this.#world;
    if (!world.watcher.leases) return;
    for (let groupIdx = 0; groupIdx < world.groupCount; groupIdx++)
      this.leases.held(groupIdx, holdersOf(world, groupIdx));
  }

  look(known: ReadonlyMap<number, NodeStatus>): void {
    const world = this.#world;
    const statuses = new Statuses(known);
    const view = clusterView(world, statuses);
    this.leadership.look(world.nowMs, leaderlessLimitMs(world.pace), view);
    this.#lag.look(world.nowMs, world.optionOf('executeLagMs'), view.state, lagView(world, statuses));
    for (const [nodeId, { groups }] of known) {
      this.#progress.seen(world.node(nodeId).incarnation, groups);
      for (const { groupIdx, executedUpTo, checksum, membershipVersion, members } of groups) {
        this.#memberships.known(groupIdx, membershipVersion, members);
        this.#logs[groupIdx]?.checksum(nodeId, executedUpTo, Number.parseInt(checksum, 16));
      }
    }
    this.#time?.look();
  }

  finish(): void {
    this.#changes.finish();
    this.#joins.finish();
    this.#readmissions.finish();
  }
}
