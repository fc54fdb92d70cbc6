/**
 * `Transport` in memory. A `MemoryNetwork` connects the nodes of one cluster. It draws the fate of each payload from
 * its random source when the payload is sent, and delivers by its clock, so the same seed gives the same run. Without
 * faults it keeps the contract of the port: each payload arrives at most once and, per peer and channel, in order.
 */

import type {
  Channel,
  Identity,
  Meeting,
  PeerAddress,
  PeerStatus,
  Transport,
  TransportHandlers,
} from '@gaios/sm-base';
import type { SeededRandom } from './seeded-random.ts';
import type { VirtualClock } from './virtual-clock.ts';

/** How one direction of a link behaves. */
export interface LinkBehaviour {
  /** Latency, ms, uniform between the two. */
  readonly delayMs: readonly [number, number];
  /** Probability that a payload is lost although the connection stays up. */
  readonly dropRate: number;
  /** Probability that a payload arrives twice, which the port does not allow. */
  readonly duplicateRate: number;
  /** Payloads may overtake each other, which the port does not allow either. */
  readonly reorder: boolean;
}

const linkDefault: LinkBehaviour = { delayMs: [0.1, 0.5], dropRate: 0, duplicateRate: 0, reorder: false };

/** How long a connection takes to come up, ms. */
const connectMs = 1;
/** How long a node waits before it dials a peer that does not know it again, ms. */
const redialMs = 1_000;

interface Attached {
  readonly self: Identity;
  readonly handlers: TransportHandlers;
  readonly transport: MemoryTransport;
}

/** One connection between two nodes, from up to down. Payloads under way are lost with it. */
interface Connection {
  open: boolean;
}

/** Payloads from one sender to one receiver on the same lane stay in order. */
interface Lane {
  lastDueMs: number;
}

interface Message {
  readonly channel: Channel;
  readonly payload: Uint8Array;
  readonly lane: string;
  /** Called with the number of bytes sent (positive) or arrived (negative). */
  readonly progress: (bytes: number) => void;
}

export interface PayloadSeen {
  readonly from: number;
  readonly to: number;
  readonly channel: Channel;
  readonly payload: Uint8Array;
}

/** `MemoryNetwork.#flushMs`, for the simulator. A method would be part of the public API. */
export let flushMs: (network: MemoryNetwork, from: number, to: number) => number;
/** Whether a fault keeps two nodes apart, in either direction. It is no method for the same reason. */
export let isCut: (network: MemoryNetwork, a: number, b: number) => boolean;

export class MemoryNetwork {
  readonly #clock: VirtualClock;
  readonly #random: SeededRandom;
  readonly #attached = new Map<number, Attached>();
  readonly #connections = new Map<string, Connection>();
  readonly #lanes = new Map<string, Lane>();
  /** Pairs that cannot connect, as `low-high`. */
  readonly #disconnected = new Set<string>();
  /** Directions that lose everything although the connection seems up, as `from>to`. */
  readonly #blocked = new Set<string>();
  /** Pairs that wait for `redialMs`, as `low-high`. */
  readonly #redialling = new Set<string>();
  readonly #links = new Map<string, Partial<LinkBehaviour>>();
  #behaviour: LinkBehaviour;
  /** Number of payloads so far. */
  sent = 0;
  delivered = 0;
  lost = 0;
  /** Called for each payload. If it returns false, the payload is lost. For schedules that must lose exact payloads. */
  filter: ((seen: PayloadSeen) => boolean) | undefined;

  constructor(clock: VirtualClock, random: SeededRandom, behaviour: Partial<LinkBehaviour> = {}) {
    this.#clock = clock;
    this.#random = random;
    this.#behaviour = { ...linkDefault, ...behaviour };
  }

  /** A transport for one incarnation of a node. Until `setPeers` is called, all other attached nodes are its peers. */
  transport(): MemoryTransport {
    return new MemoryTransport(this);
  }

  /** Changes the behaviour of all links that have none of their own. */
  setBehaviour(behaviour: Partial<LinkBehaviour>): void {
    this.#behaviour = { ...this.#behaviour, ...behaviour };
  }

  /** Changes the behaviour of one direction. `{}` restores the common behaviour. */
  setLink(from: number, to: number, behaviour: Partial<LinkBehaviour>): void {
    this.#links.set(direction(from, to), behaviour);
  }

  /** Breaks a connection and tells both sides. It stays down until `connect`. */
  disconnect(a: number, b: number): void {
    this.#disconnected.add(pair(a, b));
    this.#breakConnection(a, b, 'disconnected');
  }

  connect(a: number, b: number): void {
    this.#disconnected.delete(pair(a, b));
    this.#dial(a, b);
  }

  /** Loses everything that is sent in this direction. Neither side is told. */
  block(from: number, to: number): void {
    this.#blocked.add(direction(from, to));
  }

  unblock(from: number, to: number): void {
    this.#blocked.delete(direction(from, to));
  }

  /**
   * Cuts every link except those within one side. Nodes that are on no side are isolated. With `silent`, links are cut
   * by `block`, so that nodes notice only through timeouts. Replaces an earlier partition.
   */
  partition(sides: readonly (readonly number[])[], options: { readonly silent?: boolean } = {}): void {
    this.heal();
    const nodes = [...this.#attached.keys(), ...sides.flat()];
    const sideOf = (node: number): number => sides.findIndex((side) => side.includes(node));
    for (const a of new Set(nodes)) {
      for (const b of new Set(nodes)) {
        if (a === b || (sideOf(a) >= 0 && sideOf(a) === sideOf(b))) continue;
        if (options.silent) this.block(a, b);
        else if (a < b) this.disconnect(a, b);
      }
    }
  }

  /** Undoes every disconnect, block and partition. */
  heal(): void {
    this.#blocked.clear();
    this.#disconnected.clear();
    this.#dialAll();
  }

  /** Ends the process of a node: its transport is dead, its payloads under way are lost, and its peers are told. */
  crash(nodeId: number): void {
    const attached = this.#attached.get(nodeId);
    if (!attached) return;
    this.#attached.delete(nodeId);
    for (const peer of this.#attached.values()) this.#hangUp(peer, nodeId, 'connection reset', 0);
  }

  /** @internal */
  attach(attached: Attached): void {
    this.crash(attached.self.nodeId);
    this.#attached.set(attached.self.nodeId, attached);
    for (const other of this.#attached.keys()) {
      if (other !== attached.self.nodeId) this.#dial(attached.self.nodeId, other);
    }
  }

  /** @internal The peers of a node have changed: cuts it off from former peers and dials the others. */
  refresh(transport: MemoryTransport): void {
    const nodeId = transport.self?.nodeId;
    if (nodeId === undefined || this.#attached.get(nodeId)?.transport !== transport) return;
    for (const other of this.others(nodeId)) {
      if (!this.#areAcquainted(nodeId, other)) this.#breakConnection(nodeId, other, 'no longer a peer');
      this.#dial(nodeId, other);
    }
  }

  /** @internal Closes a transport. Its peers are told after everything that it has sent has arrived. */
  detach(transport: MemoryTransport): void {
    const attached = [...this.#attached.values()].find((each) => each.transport === transport);
    if (!attached) return;
    const { nodeId } = attached.self;
    this.#attached.delete(nodeId);
    for (const peer of this.#attached.values())
      this.#hangUp(peer, nodeId, 'closed', this.#flushMs(nodeId, peer.self.nodeId));
  }

  /** @internal */
  isUp(a: number, b: number): boolean {
    return this.#connections.get(pair(a, b))?.open === true;
  }

  /** @internal */
  others(nodeId: number): number[] {
    return [...this.#attached.keys()].filter((other) => other !== nodeId).toSorted((a, b) => a - b);
  }

  /** @internal Returns false if there is no connection. */
  carry(transport: MemoryTransport, to: number, message: Message): boolean {
    // A transport whose node crashed may still be called, even when a later incarnation of that node is attached.
    const sender = transport.self;
    if (!sender || this.#attached.get(sender.nodeId)?.transport !== transport) return false;
    const connection = this.#connections.get(pair(sender.nodeId, to));
    if (!connection?.open) return false;
    const from = sender.nodeId;
    const { channel, payload, lane, progress } = message;
    const seen = { from, to, channel, payload };
    this.sent++;
    const own = this.#links.get(direction(from, to));
    const { dropRate, duplicateRate, delayMs, reorder } = own
      ? { ...this.#behaviour, ...own }
      : this.#behaviour;
    // Every draw is made for every payload, so that a filter or a cut does not shift the random stream.
    const dropped = this.#random.chance(dropRate);
    const copies = this.#random.chance(duplicateRate) ? 2 : 1;
    const delays = [this.#random.between(...delayMs), this.#random.between(...delayMs)];
    if (this.filter?.(seen) === false || dropped || this.#blocked.has(direction(from, to))) {
      this.lost++;
      return true;
    }
    for (const delay of delays.slice(0, copies)) {
      const dueMs = reorder ? this.#clock.monotonicMs() + delay : this.#dueInOrder(from, to, lane, delay);
      const copy = new Uint8Array(payload); // the receiver owns the bytes and may keep views of them
      progress(copy.length);
      this.#clock.setTimer(dueMs - this.#clock.monotonicMs(), () => {
        progress(-copy.length);
        this.#deliver(connection, sender, { ...seen, payload: copy });
      });
    }
    return true;
  }

  #deliver(connection: Connection, sender: Identity, seen: PayloadSeen): void {
    const receiver = this.#attached.get(seen.to);
    if (!receiver || !connection.open || this.#blocked.has(direction(seen.from, seen.to))) {
      this.lost++;
      return;
    }
    this.delivered++;
    receiver.handlers.onMessage(sender, seen.payload, seen.channel);
  }

  #dueInOrder(from: number, to: number, laneName: string, delayMs: number): number {
    const key = `${direction(from, to)} ${laneName}`;
    const lane = this.#lanes.get(key) ?? { lastDueMs: 0 };
    this.#lanes.set(key, lane);
    lane.lastDueMs = Math.max(lane.lastDueMs, this.#clock.monotonicMs() + delayMs);
    return lane.lastDueMs;
  }

  static {
    flushMs = (network, from, to) => network.#flushMs(from, to);
    isCut = (network, a, b) =>
      network.#disconnected.has(pair(a, b)) ||
      network.#blocked.has(direction(a, b)) ||
      network.#blocked.has(direction(b, a));
  }

  /** How long it takes until everything that `from` has sent to a peer has arrived. */
  #flushMs(from: number, to: number): number {
    const prefix = `${direction(from, to)} `;
    const lanes = [...this.#lanes].filter(([key]) => key.startsWith(prefix));
    return Math.max(0, ...lanes.map(([, lane]) => lane.lastDueMs - this.#clock.monotonicMs()));
  }

  #dialAll(): void {
    const nodes = [...this.#attached.keys()].toSorted((a, b) => a - b);
    for (const a of nodes) for (const b of nodes) if (a < b) this.#dial(a, b);
  }

  /** Connects two nodes after a moment, if both are attached and may connect by then. */
  #dial(a: number, b: number): void {
    this.#clock.setTimer(connectMs, () => {
      const [left, right] = [this.#attached.get(Math.min(a, b)), this.#attached.get(Math.max(a, b))];
      if (!left || !right || this.#disconnected.has(pair(a, b)) || this.isUp(a, b)) return;
      if (!left.transport.isPeer(right.self.nodeId) && !right.transport.isPeer(left.self.nodeId)) return;
      if (!meet(left, right) || !admits(left, right) || !admits(right, left))
        return this.#dialLater(left, right);
      authenticated(left, right);
      authenticated(right, left);
      if (!this.#areAcquainted(a, b)) return;
      // Each side may refuse the other, as in a handshake. A refused node does not dial again by itself.
      const refusals = [tellRefusal(left, right), tellRefusal(right, left)];
      if (refusals.includes(true) || this.isUp(a, b)) return;
      this.#connections.set(pair(a, b), { open: true });
      left.handlers.onPeerUp(right.self);
      // The first handler may have closed its transport.
      if (this.isUp(a, b)) right.handlers.onPeerUp(left.self);
    });
  }

  /** What nodes say in a handshake may change without a call of `setPeers`. */
  #dialLater(left: Attached, right: Attached): void {
    const [a, b] = [left.self.nodeId, right.self.nodeId];
    if (left.handlers.admits === undefined || this.#redialling.has(pair(a, b))) return;
    this.#redialling.add(pair(a, b));
    this.#clock.setTimer(redialMs, () => {
      this.#redialling.delete(pair(a, b));
      this.#dial(a, b);
    });
  }

  /** Two nodes connect only if each is a peer of the other. */
  #areAcquainted(a: number, b: number): boolean {
    const [left, right] = [this.#attached.get(a), this.#attached.get(b)];
    return left?.transport.isPeer(b) === true && right?.transport.isPeer(a) === true;
  }

  #breakConnection(a: number, b: number, reason: string): void {
    const [left, right] = [this.#attached.get(Math.min(a, b)), this.#attached.get(Math.max(a, b))];
    const connection = this.#connections.get(pair(a, b));
    if (!connection?.open) return;
    connection.open = false;
    for (const [own, other] of [
      [left, right],
      [right, left],
    ] as const) {
      if (own && other) this.#tellDown(own, other.self.nodeId, reason);
    }
  }

  /** Ends a connection because one side is gone. The other side is told after payloads under way have arrived. */
  #hangUp(peer: Attached, goneId: number, reason: string, afterMs: number): void {
    const key = pair(peer.self.nodeId, goneId);
    const connection = this.#connections.get(key);
    if (!connection?.open) return;
    // The node may reconnect before the old connection is flushed, so new payloads must not use the old one.
    this.#connections.delete(key);
    const end = (): void => {
      connection.open = false;
      if (this.#attached.get(peer.self.nodeId) === peer) this.#tellDown(peer, goneId, reason);
    };
    if (afterMs > 0) this.#clock.setTimer(afterMs, end);
    else end();
  }

  #tellDown(own: Attached, nodeId: number, reason: string): void {
    if (this.isUp(own.self.nodeId, nodeId)) return; // it has reconnected
    own.handlers.onPeerDown(nodeId, reason);
  }
}

export class MemoryTransport implements Transport {
  readonly #network: MemoryNetwork;
  readonly #counts = new Map<number, { dropped: number; inFlightBytes: number }>();
  /** The identity of the node, once started. */
  self: Identity | undefined;
  #peerIds: ReadonlySet<number> | undefined;
  #closed = false;

  /** Use `MemoryNetwork.transport` instead. */
  constructor(network: MemoryNetwork) {
    this.#network = network;
  }

  // oxlint-disable-next-line typescript/require-await -- the port is asynchronous, this network is not
  async start(self: Identity, handlers: TransportHandlers): Promise<void> {
    this.self = self;
    this.#network.attach({ self, handlers, transport: this });
  }

  setPeers(peers: readonly PeerAddress[]): void {
    this.#peerIds = new Set(peers.map((peer) => peer.nodeId));
    this.#network.refresh(this);
  }

  /** @internal */
  isPeer(nodeId: number): boolean {
    return this.#peerIds?.has(nodeId) ?? true;
  }

  send(to: number, channel: Channel, payload: Uint8Array): void {
    this.#carry(to, channel, payload, channel);
  }

  sendUrgent(to: number, payload: Uint8Array): void {
    this.#carry(to, 'consensus', payload, 'urgent');
  }

  peers(): readonly PeerStatus[] {
    const own = this.self?.nodeId ?? 0;
    const ids = [...new Set([...this.#network.others(own), ...this.#counts.keys()])].toSorted(
      (a, b) => a - b,
    );
    return ids.map((nodeId) => ({
      nodeId,
      address: `memory:${nodeId}`,
      state: !this.#closed && this.#network.isUp(own, nodeId) ? 'up' : 'down',
      queuedBytes: this.#counts.get(nodeId)?.inFlightBytes ?? 0,
      dropped: this.#counts.get(nodeId)?.dropped ?? 0,
    }));
  }

  // oxlint-disable-next-line typescript/require-await -- the port is asynchronous, this network is not
  async close(): Promise<void> {
    this.#closed = true;
    this.#network.detach(this);
  }

  #carry(to: number, channel: Channel, payload: Uint8Array, lane: string): void {
    if (this.#closed || to === this.self?.nodeId) return;
    const counts = this.#counts.get(to) ?? { dropped: 0, inFlightBytes: 0 };
    this.#counts.set(to, counts);
    const progress = (bytes: number): void => void (counts.inFlightBytes += bytes);
    if (!this.#network.carry(this, to, { channel, payload, lane, progress })) counts.dropped++;
  }
}

/** Lets each side judge the other, and tells a side that is refused why. Returns whether both agree to connect. */
function meet(left: Attached, right: Attached): boolean {
  const [byLeft, byRight] = [meetingOf(left, right), meetingOf(right, left)];
  const first = left.handlers.meets?.(byLeft) ?? { rank: 0 };
  const second = right.handlers.meets?.({ ...byRight, isRefused: 'kind' in first }) ?? { rank: 0 };
  if ('kind' in first) right.handlers.onPeerRefused?.(left.self.nodeId, first.reason, first.kind);
  if ('kind' in second) left.handlers.onPeerRefused?.(right.self.nodeId, second.reason, second.kind);
  return 'rank' in first && 'rank' in second;
}

/** This network has no addresses: a node reaches each of its peers by its id. */
function meetingOf({ self, transport }: Attached, { self: peer, handlers }: Attached): Meeting {
  return {
    peer,
    commits: handlers.commits?.() ?? 0,
    greeting: handlers.greet?.(self.nodeId),
    introduction: handlers.introduce?.(self.nodeId),
    hasDialled: transport.isPeer(peer.nodeId),
    isNamed: true,
    isRefused: false,
  };
}

function admits({ self, handlers, transport }: Attached, other: Attached): boolean {
  const introduction = other.handlers.introduce?.(self.nodeId);
  return handlers.admits?.(other.self, introduction) ?? transport.isPeer(other.self.nodeId);
}

function authenticated({ self, handlers }: Attached, other: Attached): void {
  handlers.onAuthenticated?.(other.self, other.handlers.introduce?.(self.nodeId));
}

/** Whether a node refuses the other one. If so, the other one is told why. */
function tellRefusal({ self, handlers }: Attached, other: Attached): boolean {
  const reason = handlers.refuses?.(other.self, other.handlers.commits?.() ?? 0);
  if (reason !== undefined) other.handlers.onPeerRefused?.(self.nodeId, reason, 'restored-copy');
  return reason !== undefined;
}

function pair(a: number, b: number): string {
  return `${Math.min(a, b)}-${Math.max(a, b)}`;
}

function direction(from: number, to: number): string {
  return `${from}>${to}`;
}
