/** The other nodes: who they are, which of them are let in and are up, and how to send to them. */

import { votersOf, type Configuration } from '@gaios/core';
import type { NodeRecord } from '@gaios/master';
import type { Channel, Identity, PeerAddress } from '@gaios/sm-base';
import type { NodeContext } from '../context/node-context.ts';
import { AddressBook } from './address-book.ts';
import { Admission, type AdmissionHost } from './admission.ts';
import { ClientUrls } from './client-urls.ts';
import { LeaseClock, type Moment } from './lease-clock.ts';
import { PeerLiveness } from './liveness.ts';
import { Refusals, Strangers } from './notices.ts';
import type { Side } from './peer-clocks.ts';
import { PeerSender } from './peer-sender.ts';
import { RollbackDetector } from './rollback-detector.ts';

/** The rest of the node. */
export interface PeersHost extends AdmissionHost {
  /** The configurations of all groups that run here. */
  readonly configurations: readonly Configuration[];
  receive(from: Identity, payload: Uint8Array, channel: Channel): void;
  peerUp(peer: Identity): void;
  peerDown(nodeId: number): void;
  /** A peer's support for this node has begun or lapsed. */
  supportChanged(nodeId: number): void;
  /** This node or a peer now supports other nodes than before. */
  supportersChanged(): void;
}

export interface NodeDisk {
  /** When the oldest unfinished write began; undefined: none is under way. */
  readonly commits: { readonly underWaySinceMs: number | undefined };
  storeRecord(record: Uint8Array, stored: () => void): void;
}

export class Peers {
  readonly sender: PeerSender;
  readonly liveness: PeerLiveness;
  readonly leaseClock: LeaseClock;
  readonly clientUrls: ClientUrls;
  readonly strangers: Strangers;
  readonly rollbackDetector: RollbackDetector;
  readonly #node: NodeContext;
  readonly #host: PeersHost;
  readonly #addressBook: AddressBook;
  readonly #admission: Admission;
  readonly #refusals: Refusals;
  /** The voters of all groups. Undefined: they may have changed. */
  #voters: Side | undefined;
  #started = false;

  /** `record` is what the disk holds about the support that was granted in the past, and about peers' disks. */
  constructor(node: NodeContext, record: NodeRecord, disk: NodeDisk, host: PeersHost) {
    const { self, clock, deadlines, transport, telemetry } = node;
    this.#node = node;
    this.#host = host;
    this.sender = new PeerSender(transport);
    this.#refusals = new Refusals(node.nodeId, (nodeId, reason, kind) =>
      telemetry.emit('peerRefused', { nodeId, reason, kind }),
    );
    this.strangers = new Strangers(() => clock.monotonicMs());
    this.rollbackDetector = new RollbackDetector(telemetry, record, (...write) => disk.storeRecord(...write));
    this.liveness = new PeerLiveness({
      self,
      clock,
      deadlines,
      transport,
      telemetry,
      limits: node.options.tuning,
      record,
      store: (bytes, stored) => this.rollbackDetector.store(bytes, stored),
      commits: () => node.storage.commits,
      heartbeat: (peer, message) => this.rollbackDetector.heard(peer, message),
      voters: () => (this.#voters ??= votersOfAll(host.configurations)),
      writingSinceMs: () => disk.commits.underWaySinceMs,
      up: (peer) => host.peerUp(peer),
      down: (nodeId) => {
        this.rollbackDetector.gone(nodeId);
        host.peerDown(nodeId);
      },
      supportChanged: (nodeId) => host.supportChanged(nodeId),
      supportersChanged: () => host.supportersChanged(),
    });
    this.leaseClock = new LeaseClock(
      () => this.liveness.leaseReading(),
      () => this.#moment(),
    );
    this.#addressBook = new AddressBook(node, () => this.#changed());
    this.#admission = new Admission(node, this.#addressBook, host, () => this.#changed());
    this.clientUrls = new ClientUrls(node, this.liveness, this.sender);
  }

  /** Messages for people about the peers that are refused. */
  get lines(): readonly string[] {
    return [...this.#refusals.lines, ...this.strangers.lines, ...this.rollbackDetector.lines];
  }

  has(nodeId: number): boolean {
    return this.#addressBook.has(nodeId);
  }

  /** What is wrong with a node that is there but does not answer, and what to do. Its name goes before the text. */
  whyUnreached(nodeId: number): string | undefined {
    const advice = `A new node needs an empty data folder, this cluster's credentials, and this cluster's members in its \`nodes\` option. If the address is wrong, run \`gaios member remove ${nodeId}\``;
    if (this.strangers.has(nodeId)) return `belongs to a different cluster. ${advice}`;
    const link = this.#node.transport.peers().find((peer) => peer.nodeId === nodeId);
    if (link?.state !== 'refused') return undefined;
    return `is not connected, because the connection to ${link.address} is refused (${link.reason}). The node at that address may belong to a different cluster. ${advice}`;
  }

  /** The processes that are up. */
  get speakers(): Identity[] {
    return this.liveness.nodeIds.flatMap((nodeId) => this.liveness.speaker(nodeId) ?? []);
  }

  /** Records the members of a group. Pass undefined if the group no longer runs here. */
  setMembers(groupIdx: number, members: readonly PeerAddress[] | undefined): void {
    if (members === undefined) this.#addressBook.delete(groupIdx);
    else this.#addressBook.set(groupIdx, members);
    this.#voters = undefined;
  }

  /** Starts the transport, which knows no peers until `start`. */
  listen(): Promise<void> {
    const { transport, storage, self } = this.#node;
    return transport.start(self, {
      onMessage: (from, payload, channel) => this.#host.receive(from, payload, channel),
      onPeerUp: (peer) => {
        // A user's transport may know nothing of introductions.
        this.#admission.authenticated(peer, undefined);
        this.#refusals.connected(peer.nodeId);
        this.liveness.connected(peer);
      },
      onPeerRefused: (nodeId, reason, kind) => this.#refusals.refused(nodeId, reason, kind),
      commits: () => storage.commits,
      refuses: (peer, commits) => this.rollbackDetector.refuses(peer, commits),
      hasOtherDisk: (peer) => this.#hasOtherDisk(peer),
      introduce: (nodeId) => this.#admission.introduce(nodeId),
      admits: (peer, introduction) => this.#admission.admits(peer, introduction),
      onAuthenticated: (peer, introduction) => this.#admission.authenticated(peer, introduction),
      onPeerDown: (nodeId, reason) => this.liveness.disconnected(nodeId, reason),
    });
  }

  /** Connects to the peers, and begins the heartbeats. */
  start(): void {
    this.#started = true;
    this.#changed();
    this.liveness.start();
  }

  #changed(): void {
    if (!this.#started) return;
    this.#admission.watch();
    const { peers } = this.#addressBook;
    const dialled = [...peers, ...this.#admission.sought];
    const nodeIds = peers.map(({ nodeId }) => nodeId);
    this.liveness.setPeers(nodeIds);
    this.#refusals.setPeers(dialled.map(({ nodeId }) => nodeId));
    this.clientUrls.setPeers(nodeIds);
    this.rollbackDetector.setPeers(nodeIds);
    try {
      this.#node.transport.setPeers(dialled);
    } catch (error) {
      // Usually the caller who proposes such an address gets an error before it is in a log. A node of an older version
      // may still have let it in.
      this.#node.telemetry.log('error', 'this node cannot reach the peers at the addresses in the log', {
        error,
      });
    }
  }

  #hasOtherDisk({ nodeId, storageId }: Identity): boolean {
    const bound = this.#host.configurations
      .flatMap(({ members }) => members)
      .filter((member) => member.nodeId === nodeId && member.storageId !== '');
    return bound.length > 0 && bound.every((member) => member.storageId !== storageId);
  }

  #moment(): Moment {
    const { clock } = this.#node;
    const nowMs = clock.monotonicMs();
    return { nowMs, uptimeMs: clock.uptimeMs?.() ?? nowMs };
  }
}

const votersOfAll = (configurations: readonly Configuration[]): Side =>
  [...new Set(configurations.flatMap(votersOf))].map((nodeId) => ({ nodeId, role: 'voter' }));
