/**
 * A network on which processes have addresses, so that two clusters can share it. Nodes dial, shake hands and refuse each
 * other in the order of `@gaios/transport-ws`, and all have the same secret.
 */

import type {
  Channel,
  Identity,
  LinkState,
  Meeting,
  PeerAddress,
  PeerStatus,
  RefusalKind,
  Transport,
  TransportHandlers,
} from '@gaios/sm-base';
import type { SeededRandom, VirtualClock } from '@gaios/testkit-base';

/** The computer of a process. */
export interface Endpoint {
  readonly address: string;
  /** The `nodes` option of its process. */
  readonly nodes: readonly PeerAddress[];
  reaches(other: this): boolean;
}

/** Time until a node dials a peer for the first time, again, and again after a refusal, ms. */
const FIRST_DIAL_MS = [1, 400] as const;
const REDIAL_MS = [50, 600] as const;
const REFUSED_MS = [500, 2_000] as const;
const DELAY_MS = [0.1, 2] as const;
/** Time until a connection is given up whose other end has fallen silent, ms. */
const GIVE_UP_MS = [1_500, 4_000] as const;

interface Link {
  address: string;
  state: LinkState;
  reason?: string | undefined;
  /** The next dial goes to the address in the options. */
  triesOther: boolean;
  isDialling: boolean;
  connection?: Connection | undefined;
}

interface Connection {
  readonly to: AddressedTransport;
  /** That of the verdict on `to`. */
  readonly rank: number;
  /** When the last payload of each lane arrives. */
  readonly dueMs: Record<Channel, number>;
  /** A payload was lost, so no later one arrives. */
  isBroken: boolean;
}

type Refusal = { readonly kind: RefusalKind; readonly reason: string };

export class AddressedNetwork<E extends Endpoint = Endpoint> {
  readonly clock: VirtualClock;
  readonly random: SeededRandom;
  readonly listening = new Set<AddressedTransport>();
  /** The rate of each connection. If it has one, bulk data does not hold up the rest. */
  bytesPerMs = Infinity;
  readonly #delivering: (from: E, to: E) => void;

  /** `delivering` is called before a payload is given to a node. */
  constructor(clock: VirtualClock, random: SeededRandom, delivering: (from: E, to: E) => void) {
    this.clock = clock;
    this.random = random;
    this.#delivering = delivering;
  }

  transport(endpoint: E): AddressedTransport {
    return new AddressedTransport(this as unknown as AddressedNetwork, endpoint);
  }

  delivering(from: E, to: E): void {
    this.#delivering(from, to);
  }

  /** Call when computers no longer reach each other. */
  rewired(): void {
    for (const transport of this.listening) transport.dropUnreachable();
  }
}

export class AddressedTransport implements Transport {
  readonly endpoint: Endpoint;
  readonly #network: AddressedNetwork;
  readonly #links = new Map<number, Link>();
  #self!: Identity;
  #handlers!: TransportHandlers;

  constructor(network: AddressedNetwork, endpoint: Endpoint) {
    this.#network = network;
    this.endpoint = endpoint;
  }

  start(self: Identity, handlers: TransportHandlers): Promise<void> {
    this.#self = self;
    this.#handlers = handlers;
    this.#network.listening.add(this);
    return Promise.resolve();
  }

  setPeers(peers: readonly PeerAddress[]): void {
    for (const nodeId of this.#links.keys()) {
      if (peers.some((peer) => peer.nodeId === nodeId)) continue;
      this.#hangUp(nodeId);
      this.#links.delete(nodeId);
    }
    for (const { nodeId, address } of peers) {
      const link = this.#links.get(nodeId) ?? {
        address,
        state: 'connecting',
        triesOther: false,
        isDialling: false,
      };
      link.address = address;
      this.#links.set(nodeId, link);
      this.#dialLater(nodeId, FIRST_DIAL_MS);
    }
  }

  send(to: number, channel: Channel, payload: Uint8Array): void {
    const connection = this.#links.get(to)?.connection;
    if (connection === undefined) return;
    const { clock, random, bytesPerMs } = this.#network;
    const { dueMs } = connection;
    const lane = bytesPerMs === Infinity ? 'consensus' : channel;
    const copy = new Uint8Array(payload);
    const leavesMs = Math.max(dueMs[lane], clock.monotonicMs() + random.between(...DELAY_MS));
    dueMs[lane] = leavesMs + copy.length / bytesPerMs;
    clock.setTimer(dueMs[lane] - clock.monotonicMs(), () => {
      if (this.#links.get(to)?.connection !== connection || connection.isBroken) return;
      if (!connection.to.#isOpen || !this.endpoint.reaches(connection.to.endpoint))
        return this.#break(to, connection);
      this.#network.delivering(this.endpoint, connection.to.endpoint);
      connection.to.#handlers.onMessage(this.#self, copy, channel);
    });
  }

  sendUrgent(to: number, payload: Uint8Array): void {
    this.send(to, 'consensus', payload);
  }

  peers(): readonly PeerStatus[] {
    return [...this.#links].map(([nodeId, { address, state, reason }]) => ({
      nodeId,
      address,
      state,
      ...(reason !== undefined && { reason }),
      queuedBytes: 0,
      dropped: 0,
    }));
  }

  /** Also ends the process: its handlers are not called any more. */
  close(): Promise<void> {
    this.#network.listening.delete(this);
    for (const nodeId of this.#links.keys()) this.#hangUp(nodeId);
    return Promise.resolve();
  }

  /** Ends the process without a word to its peers, as a loss of power does. */
  vanish(): void {
    this.#network.listening.delete(this);
  }

  /** The computer whose process is connected as this node. */
  connectedTo(nodeId: number): Endpoint | undefined {
    return this.#links.get(nodeId)?.connection?.to.endpoint;
  }

  dropUnreachable(): void {
    for (const [nodeId, { connection }] of this.#links)
      if (connection && !this.endpoint.reaches(connection.to.endpoint)) this.#hangUp(nodeId);
  }

  get #isOpen(): boolean {
    return this.#network.listening.has(this);
  }

  #break(nodeId: number, connection: Connection): void {
    const { clock, random } = this.#network;
    connection.isBroken = true;
    clock.setTimer(random.between(...GIVE_UP_MS), () => {
      if (this.#isOpen && this.#links.get(nodeId)?.connection === connection) this.#hangUp(nodeId);
    });
  }

  #hangUp(nodeId: number): void {
    const other = this.#links.get(nodeId)?.connection?.to;
    if (other === undefined) return;
    this.#lost(nodeId);
    other.#lost(this.#self.nodeId);
  }

  #lost(nodeId: number): void {
    const link = this.#links.get(nodeId);
    if (link?.connection === undefined) return;
    Object.assign(link, { connection: undefined, state: 'down', reason: 'connection lost' });
    if (!this.#isOpen) return;
    this.#handlers.onPeerDown(nodeId, 'connection lost');
    this.#dialLater(nodeId, REDIAL_MS);
  }

  #dialLater(nodeId: number, rangeMs: readonly [number, number]): void {
    const link = this.#links.get(nodeId);
    if (link === undefined || link.isDialling || link.connection !== undefined) return;
    link.isDialling = true;
    this.#network.clock.setTimer(this.#network.random.between(...rangeMs), () => {
      link.isDialling = false;
      if (this.#isOpen && this.#links.get(nodeId) === link && link.connection === undefined)
        this.#dial(nodeId, link);
    });
  }

  #dial(nodeId: number, link: Link): void {
    const { nodes } = this.endpoint;
    const inOptions = nodes.find((node) => node.nodeId === nodeId)?.address;
    const address = link.triesOther ? (inOptions ?? link.address) : link.address;
    const other = [...this.#network.listening].find(
      ({ endpoint }) => endpoint.address === address && this.endpoint.reaches(endpoint),
    );
    const isOtherDisk = other && address !== link.address && this.#handlers.hasOtherDisk?.(other.#self);
    const isThere = other !== undefined && other.#self.nodeId === nodeId && isOtherDisk !== true;
    const reason = isThere ? this.#shakeHands(other) : `node ${nodeId} is not at ${address}`;
    if (reason === undefined) return;
    Object.assign(link, { state: isThere ? 'refused' : 'down', reason, triesOther: !link.triesOther });
    this.#dialLater(nodeId, isThere ? REFUSED_MS : REDIAL_MS);
  }

  /** Returns why there is no connection. */
  #shakeHands(acceptor: AddressedTransport): string | undefined {
    const [ofDialler, ofAcceptor] = [this.#helloTo(acceptor), acceptor.#helloTo(this)];
    const first = acceptor.#admit(this, { ...ofDialler, hasDialled: false, isRefused: false });
    if ('kind' in first) {
      this.#handlers.meets?.({ ...ofAcceptor, hasDialled: true, isRefused: true });
      this.#handlers.onPeerRefused?.(acceptor.#self.nodeId, first.reason, first.kind);
      return first.reason;
    }
    const second = this.#admit(acceptor, { ...ofAcceptor, hasDialled: true, isRefused: false });
    if ('kind' in second) return second.reason;
    this.#connect(acceptor, second.rank);
    acceptor.#connect(this, first.rank);
    acceptor.#handlers.onPeerUp(this.#self);
    if (this.connectedTo(acceptor.#self.nodeId) !== undefined) this.#handlers.onPeerUp(acceptor.#self);
    return undefined;
  }

  #helloTo(other: AddressedTransport): Omit<Meeting, 'hasDialled' | 'isRefused'> {
    const { nodeId } = other.#self;
    const handlers = this.#handlers;
    return {
      peer: this.#self,
      isNamed: true,
      commits: handlers.commits?.() ?? 0,
      greeting: handlers.greet?.(nodeId),
      introduction: handlers.introduce?.(nodeId),
    };
  }

  #admit(other: AddressedTransport, meeting: Meeting): { readonly rank: number } | Refusal {
    const { peer, introduction, commits } = meeting;
    const handlers = this.#handlers;
    const verdict = handlers.meets?.(meeting) ?? { rank: 0 };
    if ('kind' in verdict) return verdict;
    if (handlers.admits?.(peer, introduction) === true) handlers.onAuthenticated?.(peer, introduction);
    const link = this.#links.get(peer.nodeId);
    if (link === undefined || handlers.admits?.(peer, introduction) === false)
      return { kind: 'not-a-peer', reason: `node ${peer.nodeId} is not among the peers` };
    const first = link.connection;
    if (first && (first.to.#self.storageId === peer.storageId || first.rank >= verdict.rank))
      return { kind: 'second-process', reason: `node ${peer.nodeId} is already connected` };
    const reason = handlers.refuses?.(peer, commits);
    if (reason !== undefined) return { kind: 'restored-copy', reason };
    if (first?.to !== other) this.#hangUp(peer.nodeId);
    return verdict;
  }

  #connect(to: AddressedTransport, rank: number): void {
    const link = this.#links.get(to.#self.nodeId) as Link;
    const connection = { to, rank, dueMs: { consensus: 0, bulk: 0 }, isBroken: false };
    Object.assign(link, { state: 'up', reason: undefined, connection });
  }
}
