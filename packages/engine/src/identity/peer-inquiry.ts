/**
 * Lets a node with fixed `nodes` ask its peers who they are, before its engine runs. A node with `discover` asks the
 * discovered addresses in the same way. The question is an ordinary handshake, so it works with every transport.
 *
 * A transport can be started only once. So this class starts the transport, and the engine later uses this class as its
 * transport.
 */

import type { Configuration } from '@gaios/core';
import type {
  Channel,
  Clock,
  Identity,
  LogStorage,
  PeerAddress,
  PeerStatus,
  Transport,
  TransportHandlers,
} from '@gaios/sm-base';
import { waitUntil } from '../util/sleep.ts';
import { ClusterIdentity } from './cluster-identity.ts';
import { RUNS_MAX } from './disk-history.ts';
import { decodeGreeting, encodeGreeting, type Affiliation } from './greeting.ts';
import { NodeRecordKeeper, type StoredRecord } from './node-record.ts';
import { RollbackDetector } from './rollback-detector.ts';

export type AnsweringNode = Affiliation & Pick<Identity, 'nodeId' | 'storageId'>;

export interface InquiryParts {
  readonly transport: Transport;
  readonly storage: LogStorage;
  readonly clock: Clock;
  /** This node's address, according to its options. */
  readonly address: string;
  /** How long `askAll` waits for a silent host. The peers then have `roundMs` to correct their answers. */
  readonly timeoutMs: number;
  readonly roundMs: number;
}

const ignore = (): undefined => undefined;

export class PeerInquiry implements Transport {
  readonly #parts: InquiryParts;
  #peers: readonly PeerAddress[] = [];
  #answers = new Map<number, AnsweringNode>();
  #greet: (nodeId: number) => string = () => '';
  #isStarted = false;
  /**
   * The handlers in use until the engine takes over. This node sends no heartbeats until then, so no peer counts it as
   * up.
   */
  #handlers: TransportHandlers = {
    onMessage: ignore,
    onPeerUp: ignore,
    onPeerDown: ignore,
    onPeerRefused: ignore,
    onAuthenticated: ignore,
    refuses: ignore,
    introduce: ignore,
    isRoutine: () => true,
    hasOtherDisk: () => false,
    commits: () => this.#parts.storage.commits,
    admits: ({ nodeId }) => this.#peers.some((peer) => peer.nodeId === nodeId),
    greet: (nodeId) => this.#greet(nodeId),
    meets: ({ peer: { nodeId, storageId }, greeting }) => {
      const affiliation = decodeGreeting(greeting);
      if (affiliation !== undefined) this.#answers.set(nodeId, { ...affiliation, nodeId, storageId });
      return { rank: 0 };
    },
  } satisfies Required<TransportHandlers>;

  constructor(parts: InquiryParts) {
    this.#parts = parts;
  }

  /** Sets the greeting that this node sends. Call it before `askAll`, and again when the disk has changed. */
  introduceAs(record: StoredRecord, group0: Configuration | undefined): void {
    const { storage, clock, address } = this.#parts;
    const keeper = new NodeRecordKeeper(record, ignore);
    const { affiliation } = new ClusterIdentity(storage.identity, keeper, () => group0);
    const { runs = [], rolledBack } = keeper.past;
    const { boot } = storage.identity;
    const present = { boot, startedMs: Math.round(clock.wallMs()), commits: storage.commits };
    this.#greet = (nodeId) =>
      encodeGreeting({
        ...affiliation,
        address,
        runs: [...runs, present].slice(-RUNS_MAX),
        isRolledBack: rolledBack !== undefined,
        sightings: new RollbackDetector(keeper).sightingsOf(nodeId),
        mayRebuild: false,
      });
  }

  /**
   * Dials the peers, and returns their answers. Waiting for a silent host takes seconds, in which the other answers can
   * become outdated. So all peers are then dialled again, and have `roundMs` to correct their answers. Rejects as
   * `Transport.start` does.
   */
  async askAll(peers: readonly PeerAddress[]): Promise<AnsweringNode[]> {
    const { transport, timeoutMs, roundMs } = this.#parts;
    this.#peers = peers;
    await this.#startOnce();
    const isTrying = (): boolean =>
      transport.peers().some(({ state, reason }) => state === 'connecting' && !reason);
    const first = await this.#dial(timeoutMs, isTrying);
    const second = await this.#dial(roundMs, () => this.#answers.size < peers.length);
    return [...new Map([...first, ...second]).values()];
  }

  async start(_self: Identity, handlers: TransportHandlers): Promise<void> {
    await this.#startOnce();
    // Close the connections of the inquiry, because the engine has not judged any of them.
    this.#parts.transport.setPeers([]);
    this.#handlers = handlers;
  }

  setPeers(peers: readonly PeerAddress[]): void {
    this.#parts.transport.setPeers(peers);
  }

  checkPeers(peers: readonly PeerAddress[]): void {
    this.#parts.transport.checkPeers?.(peers);
  }

  send(to: number, channel: Channel, payload: Uint8Array): void {
    this.#parts.transport.send(to, channel, payload);
  }

  sendUrgent(to: number, payload: Uint8Array): void {
    this.#parts.transport.sendUrgent(to, payload);
  }

  peers(): readonly PeerStatus[] {
    return this.#parts.transport.peers();
  }

  close(): Promise<void> {
    return this.#parts.transport.close();
  }

  async #startOnce(): Promise<void> {
    if (this.#isStarted) return;
    this.#isStarted = true;
    const names = Object.keys(this.#handlers) as (keyof TransportHandlers)[];
    const forward =
      (name: keyof TransportHandlers) =>
      (...parameters: unknown[]): unknown =>
        Reflect.apply(this.#handlers[name] ?? ignore, this.#handlers, parameters);
    const handlers = Object.fromEntries(names.map((name) => [name, forward(name)]));
    await this.#parts.transport.start(this.#parts.storage.identity, handlers as unknown as TransportHandlers);
  }

  async #dial(limitMs: number, isWaiting: () => boolean): Promise<ReadonlyMap<number, AnsweringNode>> {
    const { transport, clock } = this.#parts;
    transport.setPeers([]);
    this.#answers = new Map();
    transport.setPeers(this.#peers);
    await waitUntil(clock, () => !isWaiting(), limitMs);
    return this.#answers;
  }
}
