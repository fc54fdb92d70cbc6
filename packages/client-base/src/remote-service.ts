/**
 * Sends the requests of handles to the cluster. Each group has one connection at a time, to its leader if that can be
 * reached. Only reads from nearby go to the nearest replica instead. An attempt is sent once: when it fails the
 * handle repeats it, and by then the group has another connection.
 * Commands that overtake each other after a failure are put in order by their session.
 */

import type {
  AttemptOptions,
  MachineAnswer,
  MachineRequest,
  MachineService,
  RequestKind,
} from '@gaios/handles/internal';
import { isPoll, type NodeUrl, type Route, type Welcome } from '@gaios/proto/client';
import { GaiosError, printable, type Timer } from '@gaios/sm-base';
import { Attempt } from './attempt.ts';
import { Connection, type ConnectionListener } from './connection.ts';
import { KnownCluster } from './known-cluster.ts';
import { Pool } from './pool.ts';
import { SeenTime } from './seen-time.ts';
import { asStall, isStall, Stalls } from './stalls.ts';
import type { Tokens } from './tokens.ts';
import type { ClientPorts } from './types.ts';

const TICK_MS = 250;
/** After this many silent ticks, a node is suspected to have failed, and other connections are made ready. */
const SUSPECT_TICKS = 2;
/** After this many, its connection is closed. */
const SILENCE_TICKS = 5;
/** A very slow network looks like silence, so the timeout doubles this often while nothing succeeds. */
const DOUBLINGS_MAX = 4;
const DIAL_TICKS = 20;
/** While a call waits, its node is probed this many times in each election timeout of the cluster. */
const PROBES = 8;
/** When a ping is overdue by this many intervals between probes, the other nodes are asked whether its node is down. */
const SUSPECT_PROBES = 3;
/** A node that has failed a group does not get it back for this long, even if others call it the leader, ms. */
const COOLDOWN_MS = 200;
/** Such a node gets no read from nearby for this long, ms. */
const NEARBY_COOLDOWN_MS = 5_000;
/** A timeout counts as a failure of the node only from this length on. A shorter attempt may time out at a healthy node, ms. */
const FAILOVER_TIMEOUT_MIN_MS = 900;

interface GroupRoute {
  connection: Connection | undefined;
  /** The nodes that are best asked: the leader, or else those that run the group. */
  preferred: readonly number[];
  /** When each connection last failed the group. */
  readonly failedMs: WeakMap<Connection, number>;
  /** When a read from nearby has last timed out on each connection. */
  readonly timedOutMs: WeakMap<Connection, number>;
  /** The nodes that run the group, as a node that does not has last told. Empty: any node may. */
  members: readonly number[];
  /** Set while commands are under way on the group's last connection. Later ones wait here, so that they overtake none. */
  parked: Attempt[] | undefined;
}

interface Waiter {
  readonly dueMs: number;
  readonly resolve: (welcome: Welcome) => void;
  readonly reject: (error: GaiosError) => void;
}

export class RemoteService implements MachineService, ConnectionListener {
  /** By smId: the `static groups` of the classes that have it, as the nodes have told. */
  readonly staticGroups = new Map<number, number>();
  /** The smIds of those that have key functions on some node. */
  readonly derivingKeys = new Set<number>();
  /** All lanes of a client share it. */
  readonly seen: SeenTime;
  readonly #clock: ClientPorts['clock'];
  readonly #pool: Pool;
  readonly #another: (urls: readonly string[]) => RemoteService;
  readonly #routes = new Map<number, GroupRoute>();
  readonly #stalls = new Stalls();
  readonly #attempts = new Set<Attempt>();
  /** Attempts for which no connection is open. */
  #waiting: Attempt[] = [];
  #cluster: KnownCluster;
  #connecting: Waiter | undefined;
  /** That of the first node. */
  #welcome: Welcome | undefined;
  /** The first that a node has named. A call that was made for one user must never run for another. */
  #subject = '';
  /** Set while there are attempts, and so keeps the process alive. */
  #timer: Timer | undefined;
  #timerMs = Infinity;
  #tickMs = -Infinity;
  #isDebugged = false;
  #probeEveryMs = Infinity;
  #silences = 0;
  #refusals = 0;
  #closed: GaiosError | undefined;

  constructor(urls: readonly string[], tokens: Tokens, ports: ClientPorts, seen = new SeenTime()) {
    this.seen = seen;
    this.#clock = ports.clock;
    this.#pool = new Pool(urls, ports, (url) => new Connection(url, tokens, ports, this));
    this.#cluster = new KnownCluster(urls);
    this.#another = (known) => new RemoteService(known, tokens, ports, seen);
  }

  /** A service with connections of its own, to the same cluster and for the same subject. */
  another(): RemoteService {
    const other = this.#another([...new Set([...this.#pool.open, ...this.#pool.all].map(({ url }) => url))]);
    other.#cluster = this.#cluster.copy();
    other.#welcome = this.#welcome;
    other.#subject = this.#subject;
    return other;
  }

  /** Resolves when one node has accepted the hello. */
  connect(timeoutMs: number): Promise<Welcome> {
    return new Promise((resolve, reject) => {
      const nowMs = this.#clock.monotonicMs();
      this.#connecting = { dueMs: nowMs + timeoutMs, resolve, reject };
      this.#wakeBy(nowMs + timeoutMs, nowMs);
      this.#pool.dialSome();
    });
  }

  request<K extends RequestKind>(
    request: MachineRequest<K> & { readonly kind: K },
    options: AttemptOptions,
  ): Promise<MachineAnswer<K>> {
    const nowMs = this.#clock.monotonicMs();
    const attempt = new Attempt(request as MachineRequest, options, nowMs, this.#attempts, this.#cluster);
    if (this.#closed !== undefined) attempt.giveUp('CLOSED', this.#closed.message);
    if (!attempt.isOver) {
      this.#wakeBy(Math.min(attempt.dueMs, nowMs + this.#probeEveryMs), nowMs);
      this.#dispatch(attempt);
    }
    return attempt.promise as Promise<MachineAnswer<K>>;
  }

  /** A handle has refused a call. The next ping tells a node, so that the cluster's metrics show the overload. */
  countRefusal(): void {
    this.#refusals++;
  }

  close(reason: GaiosError): void {
    this.#closed = reason;
    this.#timer?.cancel();
    for (const attempt of this.#attempts) attempt.giveUp('CLOSED', reason.message);
    for (const connection of this.#pool.all) connection.end('CLOSED', reason.message);
  }

  // What connections report

  takeRefusals(): number {
    const count = this.#refusals;
    this.#refusals = 0;
    return count;
  }

  welcomed(connection: Connection, welcome: Welcome, nodes: readonly NodeUrl[]): void {
    this.#checkCluster(connection, nodes);
    if (this.#pool.isNeedless(connection, welcome.nodeId))
      throw new GaiosError('UNAVAILABLE', `the client is already connected to node ${welcome.nodeId}`);
    const { clusterName } = (this.#welcome ??= welcome);
    if (welcome.clusterName !== clusterName) {
      const detail = `the node belongs to the cluster "${welcome.clusterName}", not "${clusterName}"`;
      throw new GaiosError('CONNECTION_REFUSED', detail);
    }
    this.#subject ||= welcome.subject;
    if (welcome.subject !== '' && welcome.subject !== this.#subject)
      throw new GaiosError(
        'UNAUTHENTICATED',
        'the new token belongs to a different subject: connect a new client for that subject',
      );
    this.#isDebugged = welcome.isDebugged;
    this.#probeEveryMs = welcome.electionTimeoutMs / PROBES || Infinity;
    for (const { smId, groups, derivesKeys } of welcome.machines) {
      this.staticGroups.set(smId, groups);
      if (derivesKeys) this.derivingKeys.add(smId);
    }
  }

  opened(connection: Connection): void {
    this.#stalls.connected(connection.nodeId);
    for (const [groupIdx, route] of this.#routes)
      if (route.preferred.includes(connection.nodeId)) this.#follow(groupIdx, route);
    for (const attempt of this.#waiting.splice(0)) if (!attempt.isOver) this.#dispatch(attempt);
    this.#connecting?.resolve(this.#welcome as Welcome);
    this.#connecting = undefined;
  }

  closed(connection: Connection, wasOpen: boolean): void {
    if (this.#closed !== undefined) return;
    this.#pool.closed(connection);
    this.#cluster.closed(connection, wasOpen);
    for (const route of this.#routes.values())
      if (route.connection === connection) route.connection = undefined;
    if (wasOpen || (this.#connecting === undefined && this.#waiting.length === 0)) return;
    const { refusal } = this.#pool;
    if (refusal === undefined) return this.#pool.dialSome();
    for (const attempt of this.#waiting.splice(0)) attempt.giveUp(refusal.code, refusal.message);
    this.#connecting?.reject(refusal);
    this.#connecting = undefined;
  }

  learned(connection: Connection, nodes: readonly NodeUrl[]): void {
    this.#checkCluster(connection, nodes);
    this.#pool.learn(connection, nodes);
  }

  #checkCluster(connection: Connection, nodes: readonly NodeUrl[]): void {
    if (!this.#cluster.admits(connection, nodes, this.#pool.all))
      throw new GaiosError(
        'UNAVAILABLE',
        'the node does not belong to the cluster that this client has been using',
      );
  }

  routed(connection: Connection, { groupIdx, leader, members, obstacle }: Route): void {
    const route = this.#routes.get(groupIdx);
    if (route === undefined) return;
    if (members.length > 0) route.members = members;
    else if (!route.members.includes(connection.nodeId)) route.members = [];
    if (obstacle !== '') {
      this.#failed(route, connection);
      connection.abandon(`${connection.url}: ${printable(obstacle)}`, groupIdx);
    } else if (route.connection === connection) {
      route.preferred = leader === 0 ? members : [leader];
      this.#follow(groupIdx, route);
    }
  }

  /** A report may be wrong, so the client heeds no second one until a call has succeeded. */
  reportedDown(source: Connection, nodeId: number): void {
    if (this.#silences > 0) return;
    for (const each of this.#pool.open)
      if (each.nodeId === nodeId && this.#isOverdue(each))
        this.#endSilent(each, `no answer, and node ${source.nodeId} has lost contact with it, too`);
  }

  answered(connection: Connection, attempt: Attempt, error: GaiosError | undefined): void {
    const { kind, groupIdx } = attempt.request;
    if (error === undefined) {
      // A stalled replica still tells its members and routes, and where a slot is.
      if (kind !== 'describe' && kind !== 'route' && kind !== 'locate') this.#stalls.served(groupIdx);
      return void (this.#silences = 0);
    }
    const isSlow = error.code === 'TIMEOUT' && attempt.timeoutMs >= FAILOVER_TIMEOUT_MIN_MS;
    if (isSlow || error.code === 'UNAVAILABLE' || error.code === 'NO_QUORUM')
      this.#failed(this.#routeOf(groupIdx), connection);
    if (!isStall(error)) return;
    this.#stalls.reported(groupIdx, connection.nodeId, this.#clock.monotonicMs());
    const reachable = this.#pool.open.map(({ nodeId }) => nodeId);
    if (this.#stalls.isOfGroup(groupIdx, reachable)) attempt.fail(asStall(error));
  }

  // Choosing a connection

  #dispatch(attempt: Attempt): void {
    const route = this.#routeOf(attempt.request.groupIdx);
    if (route.parked !== undefined && isOrdinaryCommand(attempt)) return void route.parked.push(attempt);
    const isNearby = attempt.request.kind === 'view' && attempt.request.nearby !== undefined;
    const nearest = isNearby ? this.#nearest(route, attempt) : undefined;
    if (nearest !== undefined) this.#avoidAfterTimeout(attempt, route, nearest);
    const connection = nearest ?? (route.connection ??= this.#choose(route));
    if (connection !== undefined) return connection.send(attempt);
    if (this.#waiting.push(attempt) === 1) this.#pool.dialSome();
  }

  /** Any timeout counts here, however short, since another replica may answer in time. */
  #avoidAfterTimeout({ promise }: Attempt, { timedOutMs }: GroupRoute, connection: Connection): void {
    promise.catch(({ code, cause }: GaiosError) => {
      // The second is the reason that `AbortSignal.timeout` gives.
      if (code === 'TIMEOUT' || (cause as Error | undefined)?.name === 'TimeoutError')
        timedOutMs.set(connection, this.#clock.monotonicMs());
    });
  }

  #routeOf(groupIdx: number): GroupRoute {
    let route = this.#routes.get(groupIdx);
    if (route === undefined) {
      route = {
        connection: undefined,
        preferred: [],
        failedMs: new WeakMap(),
        timedOutMs: new WeakMap(),
        members: [],
        parked: undefined,
      };
      this.#routes.set(groupIdx, route);
    }
    return route;
  }

  /** A replica at which a read has timed out is only left for one that may do better. */
  #nearest({ members, failedMs, timedOutMs }: GroupRoute, { timeoutMs }: Attempt): Connection | undefined {
    const sinceMs = this.#clock.monotonicMs() - NEARBY_COOLDOWN_MS;
    const suits = (each: Connection): boolean =>
      (members.length === 0 || members.includes(each.nodeId)) &&
      each.silentTicks < SUSPECT_TICKS &&
      (failedMs.get(each) ?? -Infinity) < sinceMs;
    const other = this.#pool.nearest((each) => suits(each) && (timedOutMs.get(each) ?? -Infinity) < sinceMs);
    return other !== undefined && other.distanceMs < timeoutMs ? other : this.#pool.nearest(suits);
  }

  /** One that is not suspected, and has failed the group longest ago, so that all get their turn. */
  #choose({ failedMs }: GroupRoute): Connection | undefined {
    const suspected = (each: Connection): number => Number(each.silentTicks >= SUSPECT_TICKS);
    const failed = (each: Connection): number => failedMs.get(each) ?? Number.MIN_SAFE_INTEGER;
    return this.#pool.open.toSorted(
      (a, b) => suspected(a) - suspected(b) || failed(a) - failed(b) || b.heardMs - a.heardMs,
    )[0];
  }

  #follow(groupIdx: number, route: GroupRoute): void {
    if (route.connection !== undefined && route.preferred.includes(route.connection.nodeId)) return;
    const cooldownStartMs = this.#clock.monotonicMs() - COOLDOWN_MS;
    for (const nodeId of route.preferred) {
      const better = this.#pool.reach(nodeId);
      if (better === undefined || better.silentTicks >= SUSPECT_TICKS) continue;
      if ((route.failedMs.get(better) ?? -Infinity) > cooldownStartMs) continue;
      if (route.connection !== undefined && route.parked === undefined) void this.#park(groupIdx, route);
      return void (route.connection = better);
    }
  }

  /** Holds the group's commands back until those that are under way have ended. */
  async #park(groupIdx: number, route: GroupRoute): Promise<void> {
    const earlier = [...this.#attempts].filter(
      (each) => each.request.groupIdx === groupIdx && isOrdinaryCommand(each),
    );
    if (earlier.length === 0) return;
    const parked: Attempt[] = (route.parked = []);
    await Promise.allSettled(earlier.map(({ promise }) => promise));
    route.parked = undefined;
    for (const attempt of parked) if (!attempt.isOver) this.#dispatch(attempt);
  }

  #failed(route: GroupRoute, connection: Connection): void {
    route.failedMs.set(connection, this.#clock.monotonicMs());
    if (route.connection !== connection) return;
    route.connection = undefined;
    route.preferred = [];
    this.#pool.dialSome();
    if (this.#pool.open.every((each) => route.failedMs.has(each))) this.#pool.dialSpare();
  }

  // Time. One timer serves all deadlines, since one for each call would cost more than the call.

  #wakeBy(dueMs: number, nowMs: number): void {
    if (this.#tickMs === -Infinity) this.#tickMs = nowMs + TICK_MS;
    const wakeMs = Math.min(dueMs, this.#tickMs);
    if (wakeMs >= this.#timerMs) return;
    this.#timer?.cancel();
    this.#timerMs = wakeMs;
    // Deferred, so that the frames that arrived during a pause of this process are read first.
    this.#timer = this.#clock.setTimer(Math.max(0, Math.ceil(wakeMs - nowMs)), () =>
      this.#clock.defer(this.#wake),
    );
  }

  readonly #wake = (): void => {
    if (this.#closed !== undefined) return;
    const nowMs = this.#clock.monotonicMs();
    this.#timer?.cancel();
    this.#timerMs = Infinity;
    const nextMs = this.#expire(nowMs);
    if (nowMs >= this.#tickMs) {
      this.#tickMs = -Infinity;
      this.#tick();
    }
    if (nextMs === Infinity) this.#tickMs = -Infinity;
    else this.#wakeBy(Math.min(nextMs, this.#probe(nowMs)), nowMs);
  };

  /** Notices a frozen node as soon as its peers do. Closes nothing, since the link may only be slow. Returns when it is due again. */
  #probe(nowMs: number): number {
    const { open } = this.#pool;
    const suspects = open.filter((each) => this.#isOverdue(each)).length;
    for (const each of open)
      if (suspects > 0 || (each.hasCalls && nowMs - each.heardMs >= this.#probeEveryMs)) each.probe();
    if (suspects > 0) this.#pool.dialSome();
    if (suspects > 0 && suspects === open.length) this.#pool.dialSpare();
    const isWaiting = open.some((each) => each.hasCalls || each.overdueMs > -Infinity);
    return isWaiting ? nowMs + this.#probeEveryMs : Infinity;
  }

  #isOverdue({ overdueMs }: Connection): boolean {
    return overdueMs >= SUSPECT_PROBES * this.#probeEveryMs;
  }

  #endSilent(connection: Connection, reason: string): void {
    if (connection.isAwaited) this.#silences++;
    connection.end('UNAVAILABLE', reason);
  }

  /** Returns the next deadline. */
  #expire(nowMs: number): number {
    let nextMs = Infinity;
    let unreached: GaiosError | undefined;
    for (const attempt of this.#attempts) {
      if (attempt.dueMs > nowMs) nextMs = Math.min(nextMs, attempt.dueMs);
      // The node ends a poll in time, so its answer is on the way. Asking again would only add to a slow link's load.
      else if (attempt.isSent && isPoll(attempt.request)) nextMs = Math.min(nextMs, nowMs + TICK_MS);
      else if (attempt.isSent || this.#waiting.length === 0) attempt.giveUp('TIMEOUT');
      else attempt.giveUp('UNAVAILABLE', (unreached ??= this.#pool.failure).message);
    }
    this.#waiting = this.#waiting.filter(({ isOver }) => !isOver);
    if (this.#connecting !== undefined && this.#connecting.dueMs <= nowMs) {
      this.#connecting.reject(this.#pool.failure);
      this.#connecting = undefined;
    }
    return Math.min(nextMs, this.#connecting?.dueMs ?? Infinity);
  }

  /** Whether the client is connected to a node that may be at a breakpoint. */
  get isDebugged(): boolean {
    return this.#isDebugged && this.#pool.open.length > 0;
  }

  #tick(): void {
    const pool = this.#pool;
    const timeoutTicks = SILENCE_TICKS * 2 ** Math.min(DOUBLINGS_MAX, this.#silences);
    let needsAnother = this.#connecting !== undefined || this.#waiting.length > 0;
    for (const connection of pool.all) {
      connection.tick();
      const { state, silentTicks } = connection;
      // A view that was sent again would stop at its breakpoint again.
      if (this.#isDebugged && state === 'open') continue;
      needsAnother ||= state === 'open' && silentTicks >= SUSPECT_TICKS;
      if (silentTicks < (state === 'open' ? timeoutTicks : DIAL_TICKS)) continue;
      this.#endSilent(connection, `no answer for ${silentTicks * TICK_MS} ms`);
    }
    if (!needsAnother) return;
    for (const connection of pool.all) connection.ping();
    pool.dialSome();
    if (pool.open.every(isSilent) && pool.all.some(isSilent)) pool.dialSpare();
  }
}

const isOrdinaryCommand = ({ request }: Attempt): boolean =>
  request.kind === 'command' && request.isUrgent !== true;

/** Opening a connection takes several round trips, so it gets more time. */
const isSilent = ({ state, silentTicks }: Connection): boolean =>
  silentTicks >= (state === 'open' ? SUSPECT_TICKS : SILENCE_TICKS);
