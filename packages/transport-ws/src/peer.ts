/**
 * The state of one peer, and the final decision on which process may act as that peer. The process's disk must not be
 * an older copy of a disk seen before (docs/recovery.md). Only one process may run as the peer. That is the process
 * whose disk this node ranks highest, or else the one that came first.
 */

import { isSameAddress, type PeerStatus } from '@gaios/sm-base';
import { duplicate, type Refusal } from './close-codes.ts';
import type { Connection } from './connection.ts';
import type { Hello } from './hello.ts';
import { Link, type LinkParts } from './link.ts';

export interface PeerParts extends Omit<LinkParts, 'channel'> {
  /**
   * The peer's address according to this node's options. It is dialled in turn with the peer's current address, which
   * comes from the log. If all nodes of a cluster move at once, the addresses in the log reach nobody who could change
   * them.
   */
  readonly otherAddress: string | undefined;
  /** Returns why the peer is refused if this node remembers more of the peer's disk than the disk has now. */
  readonly refuses: (hello: Hello) => string | undefined;
  readonly hasOtherDisk: (hello: Hello) => boolean;
  readonly boots: Boots;
}

/** The last process that was admitted on a disk. */
interface Admitted {
  readonly boot: number;
  readonly runId: string;
  readonly rank: number;
}

/**
 * For each disk (storageId) of a peer, the highest boot number seen, and the process that had it. The least recently
 * seen disk is first.
 */
export type Boots = Map<string, Admitted>;

export class Peer {
  readonly nodeId: number;
  readonly consensus: Link;
  readonly bulk: Link;
  /** Whether the last hello to this peer had an introduction. */
  isIntroduced = false;
  readonly #parts: PeerParts;
  readonly #boots: Boots;
  /** The run ids of the processes that tried to connect as this peer while another process was connected and alive. */
  readonly #secondRunIds = new Set<string>();
  /** The run id of the new process that has triggered a probe of the connected process, while that probe runs. */
  #probedFor: string | undefined;
  #address: string;
  /** When the consensus connection was last found silent or missing. */
  #silentMs = -Infinity;

  constructor(address: string, parts: PeerParts) {
    this.nodeId = parts.peerId;
    this.#address = address;
    this.#parts = parts;
    this.#boots = parts.boots;
    this.consensus = new Link({ channel: 'consensus', ...parts });
    this.bulk = new Link({ channel: 'bulk', fallback: this.consensus, ...parts });
  }

  /** The addresses of this peer. A certificate for the host of one of them is accepted as the peer's. */
  get addresses(): string[] {
    const { otherAddress } = this.#parts;
    return otherAddress === undefined ? [this.#address] : [this.#address, otherAddress];
  }

  /** Returns the address that this link should dial next. */
  addressFor(link: Link): string {
    return link.triesOther ? (this.#parts.otherAddress ?? this.#address) : this.#address;
  }

  /**
   * Judges the node that answered a dial to `address`. That address may be out of date, and belong to a node of another
   * cluster by now. If that node were let in, the real peer would be refused as a second process. A peer that has both
   * moved and lost its disk is refused here too, but it can still dial this node.
   */
  judgeDialled(hello: Hello, address: string): Refusal | undefined {
    if (!isSameAddress(address, this.#address) && this.#parts.hasOtherDisk(hello)) {
      return { code: 'wrongNode', reason: `another node ${this.nodeId} answers at ${address}` };
    }
    // Check for a restored copy here only if the peer sends no greeting. A peer that sends one learns from the
    // handshake whether its disk is a restored copy, and then refuses by itself.
    return hello.greeting === undefined ? this.restoredCopy(hello) : undefined;
  }

  get links(): readonly Link[] {
    return [this.consensus, this.bulk];
  }

  start(): void {
    for (const link of this.links) link.start();
  }

  moveTo(address: string): void {
    const hasMoved = !isSameAddress(address, this.#address);
    this.#address = address;
    if (hasMoved) for (const link of this.links) link.dialSoon();
  }

  /** Stops both links permanently. */
  forget(reason: string): void {
    for (const link of this.links) {
      const { active } = link;
      link.stop();
      active?.close('forgotten', reason);
    }
  }

  status(): PeerStatus {
    const { state, reason, active } = this.consensus;
    const certificateExpiresMs = active?.certificateExpiresMs;
    return {
      nodeId: this.nodeId,
      address: this.#address,
      state,
      ...(reason !== undefined && { reason }),
      ...(certificateExpiresMs !== undefined && { certificateExpiresMs }),
      queuedBytes: this.consensus.queuedBytes + this.bulk.queuedBytes,
      dropped: this.consensus.dropped + this.bulk.dropped,
    };
  }

  /**
   * Dials anew if the peer has fallen silent. Silence on the bulk connection alone proves nothing, since a ping may
   * wait behind a large transfer. So the bulk connection is replaced only if nothing has arrived on it since the
   * consensus connection was last found silent, even if that connection has been replaced by now.
   */
  redialIfSilent(nowMs: number): void {
    const { consensus, bulk } = this;
    const isQuiet = consensus.active?.pingIfQuiet(nowMs) ?? true;
    if (consensus.active?.isSilent(nowMs) ?? true) {
      this.#silentMs = nowMs;
      consensus.redial();
    }
    if (!bulk.active) return;
    const isSuspect = bulk.active.heard(nowMs) <= this.#silentMs;
    if (isQuiet || isSuspect) bulk.active.pingIfQuiet(nowMs);
    if (bulk.silent || (isSuspect && bulk.active.isSilent(nowMs))) bulk.redial();
  }

  /**
   * Decides whether to admit a peer that has proved its hello. `replaces` comes from the dialler's hello. `rank` comes
   * from the node's verdict, and a disk with a higher rank displaces one with a lower rank.
   */
  admit(hello: Hello, dialledBySelf: boolean, replaces: string | undefined, rank = 0): Refusal | undefined {
    const others = this.links.flatMap(({ active }) =>
      active && active.runId !== hello.session ? active : [],
    );
    const isOutranked = ({ peer: { storageId } }: Connection): boolean =>
      storageId !== hello.storageId && (this.#boots.get(storageId)?.rank ?? 0) < rank;
    const outranked = others.filter(isOutranked);
    const rivals = others.filter((each) => !isOutranked(each));
    const refusal = this.#secondProcess(hello, rivals) ?? this.#olderBoot(hello) ?? this.restoredCopy(hello);
    if (refusal) return refusal;
    this.#remember(hello, rank);
    for (const connection of outranked)
      connection.close('secondProcess', `another disk has the place of node ${this.nodeId}`);
    this.#closeSilent(rivals);
    const link = this[hello.channel];
    if (link.wants(dialledBySelf, replaces)) return undefined;
    // Probe the existing connection, since the peer dials although it seems to be connected. It may have lost that
    // connection without this side noticing.
    if (link.active) this.#probe([link.active]);
    return duplicate;
  }

  /**
   * Refuses a new process while another process is connected as the same peer. `others` are the connections of that
   * other process. They may be left over from before a restart, if the network lost their closing. So the newcomer
   * counts as a second process only if the first one answers a ping. Until that is known, it is turned away as a
   * duplicate, after which a node of any release soon dials again.
   */
  #secondProcess({ session: runId }: Hello, others: readonly Connection[]): Refusal | undefined {
    const nowMs = this.#parts.clock.monotonicMs();
    const living = others.find((connection) => !connection.isSilent(nowMs));
    if (!living) return undefined;
    // Run only one probe at a time, because a connection is closed if too many of its pongs wait behind a large
    // transfer.
    if (this.#probedFor !== runId) {
      this.#probedFor = runId;
      this.#probe(others, (isAlive) => this.#probed(runId, isAlive));
    }
    if (!this.#secondRunIds.has(runId)) return duplicate;
    const from = `${living.remoteAddress}, boot ${living.peer.boot}`;
    const reason = `node ${this.nodeId} is already connected from ${from}: two processes use this id`;
    return { code: 'secondProcess', reason };
  }

  #probed(runId: string, isSecond: boolean): void {
    this.#probedFor = undefined;
    if (!isSecond) return;
    if (this.#secondRunIds.size >= this.#parts.tuning.bootsRememberedMax) this.#secondRunIds.clear();
    this.#secondRunIds.add(runId);
  }

  #olderBoot({ storageId, boot, session: runId }: Hello): Refusal | undefined {
    const seen = this.#boots.get(storageId);
    if (seen === undefined || boot > seen.boot) return undefined;
    if (boot < seen.boot) {
      const reason = `boot ${boot} of this disk is older than boot ${seen.boot}: a restored copy?`;
      return { code: 'boot', reason };
    }
    // Refuse another process with the same boot number. Each start increases that number, so this disk is a copy that
    // lacks the other process's votes.
    if (runId === seen.runId) return undefined;
    return { code: 'boot', reason: `boot ${boot} of this disk was another process: a restored copy?` };
  }

  /**
   * Refuses a peer whose disk is a restored copy. It asks the node, which remembers across restarts how much was on the
   * peer's disk. A dialler also calls this before it proves itself. Otherwise an acceptor that it is going to refuse
   * would see the connection as up for a moment. A process that was admitted before is not checked again, since its
   * heartbeats may have reported more commits than a hello that is still on its way.
   */
  restoredCopy(hello: Hello): Refusal | undefined {
    if (this.#boots.get(hello.storageId)?.runId === hello.session) return undefined;
    const reason = this.#parts.refuses(hello);
    return reason === undefined ? undefined : { code: 'boot', reason };
  }

  #remember({ storageId, boot, session: runId }: Hello, rank: number): void {
    this.#boots.delete(storageId);
    this.#boots.set(storageId, { boot, runId, rank });
    const [oldest] = this.#boots.keys();
    if (this.#boots.size > this.#parts.tuning.bootsRememberedMax && oldest !== undefined)
      this.#boots.delete(oldest);
  }

  /**
   * Pings the connections of one process, and closes them unless the process answers on one of them within `probeMs`.
   */
  #probe(connections: readonly Connection[], then?: (isAlive: boolean) => void): void {
    const { clock, tuning } = this.#parts;
    const heard = (connection: Connection): number => connection.heard(clock.monotonicMs());
    const before = connections.map(heard);
    for (const connection of connections) connection.ping();
    clock.setTimer(tuning.probeMs, () => {
      const isAlive = connections.some((each, at) => each.isUp && heard(each) !== before[at]);
      if (!isAlive) this.#closeSilent(connections.filter((each) => each.isUp));
      then?.(isAlive);
    });
  }

  #closeSilent(connections: readonly Connection[]): void {
    for (const connection of connections) connection.close('silent', 'no answer to a ping');
    if (connections.length > 0) for (const link of this.links) link.dialSoon();
  }
}
