/**
 * Builds this node's greeting for each handshake, and decides whether the process at the other end may connect
 * (docs/internals/protocol.md, "Who may connect"). This file gathers the facts for `verdict.ts`, and carries out the
 * verdict. Credentials cannot tell clusters apart, since the copies of a cluster have the same credentials and node
 * ids.
 *
 * A user's own transport may not deliver greetings. Then only the peer's disk is judged.
 */

import { isSameAddress, type Identity, type Meeting, type RefusalKind, type Verdict } from '@gaios/sm-base';
import type { NodeContext } from '../context/node-context.ts';
import { shareCluster, areStrangers, isBeforeRepair, type ClusterIdentity } from './cluster-identity.ts';
import { rankOf, UNKNOWN, type KnownConfigurations } from './disk-rank.ts';
import type { Fencing } from './fencing.ts';
import { decodeGreeting, encodeGreeting, type Greeting } from './greeting.ts';
import {
  copyLine,
  doubtLine,
  elsewhereLine,
  leftOutLine,
  removedReason,
  secondProcessLine,
  strangerLine,
  type TurnedAway,
} from './notices.ts';
import type { OwnDisk } from './own-disk.ts';
import type { RollbackDetector } from './rollback-detector.ts';
import { judge, type Facts, type Objection } from './verdict.ts';

export interface HandshakesHost extends KnownConfigurations {
  /**
   * Returns the first group of the cluster whose live voters are not a quorum without the node `nodeId`, if there is
   * one.
   */
  groupThatNeeds(nodeId: number): number | undefined;
}

export interface HandshakesParts {
  readonly host: HandshakesHost;
  readonly cluster: ClusterIdentity;
  readonly ownDisk: OwnDisk;
  readonly fencing: Fencing;
  readonly detector: RollbackDetector;
  /** Whether the node id may connect at all. */
  readonly admits: (meeting: Meeting) => boolean;
  readonly turnedAway: TurnedAway;
  /** Returns the address at which a node is dialled: its address in the log, or else in the options. */
  readonly addressOf: (nodeId: number) => string | undefined;
  readonly isUp: (nodeId: number) => boolean;
  /** Ends the connections to these nodes, so that they are judged anew. */
  readonly reconnect: (nodeIds: readonly number[]) => void;
}

/** A process of a peer, with its greeting. */
interface Greeted {
  readonly peer: Identity;
  readonly greeting: Greeting;
}

type Refusal = Exclude<Verdict, { readonly rank: number }>;

const refusal = (kind: RefusalKind, reason: string): Refusal => ({ kind, reason });

const startOf = ({ runs }: Greeting): number | undefined => runs.at(-1)?.startedMs;

const isSameBoot = (a: Identity, b: Identity): boolean => a.storageId === b.storageId && a.boot === b.boot;

const isSameProcess = (a: Greeted, b: Greeted): boolean =>
  isSameBoot(a.peer, b.peer) && startOf(a.greeting) === startOf(b.greeting);

export class Handshakes {
  readonly #node: NodeContext;
  readonly #parts: HandshakesParts;
  /** By node id: the process that answered this node's last dial, and the address that was dialled. */
  readonly #reached = new Map<number, Greeted & { readonly address: string | undefined }>();
  /**
   * By node id: the last process that passed the handshake. It may still be dropped in favour of an already connected
   * process.
   */
  readonly #passed = new Map<number, Greeted>();
  readonly #connected = new Map<number, Greeted>();

  constructor(node: NodeContext, parts: HandshakesParts) {
    this.#node = node;
    this.#parts = parts;
  }

  greet(nodeId: number): string {
    const { cluster, ownDisk, detector, turnedAway, host, isUp } = this.#parts;
    const { options, nodeId: self } = this.#node;
    const isCopy = turnedAway.has(nodeId, 'restored-copy');
    return encodeGreeting({
      ...cluster.affiliation,
      address: options.nodes.find((node) => node.nodeId === self)?.address ?? '',
      runs: ownDisk.runs,
      isRolledBack: ownDisk.isRolledBack,
      sightings: detector.sightingsOf(nodeId),
      mayRebuild: isCopy && !isUp(nodeId) && host.groupThatNeeds(nodeId) === undefined,
    });
  }

  meets(meeting: Meeting): Verdict {
    const { peer, hasDialled } = meeting;
    const { host, cluster, ownDisk, detector, addressOf } = this.#parts;
    const greeting = decodeGreeting(meeting.greeting);
    if (greeting === undefined) return ownDisk.isRolledBack ? this.#ownCopy : { rank: rankOf(peer, 0, host) };
    const greeted = { peer, greeting };
    if (hasDialled) this.#reached.set(peer.nodeId, { ...greeted, address: addressOf(peer.nodeId) });
    // If the peer has dialled, note its claim that this node is a member, even if the peer is refused below. Wherever
    // the peer itself is, the address that its log has for this member leads here.
    if (!hasDialled) this.#noteClaim(meeting, greeting);
    const known = greeting.isRolledBack ? `the disk of node ${peer.nodeId} is a restored copy` : undefined;
    const whyCopy = detector.refuses(peer, meeting.commits, greeting.runs) ?? known;
    const isOriginal = hasDialled && !this.#parts.isUp(peer.nodeId) && whyCopy === undefined;
    this.#parts.fencing.met(peer, greeting, isOriginal);
    const evidence = ownDisk.evidenceIn(greeting.sightings);
    const shown = { isCopy: whyCopy !== undefined, hasSeenMore: evidence !== undefined };
    const { objection, ownDisk: fate } = judge(this.#factsOf(meeting, greeted, shown));
    if (fate !== 'keep' && evidence !== undefined) ownDisk.shown(peer.nodeId, evidence, cluster.affiliation);
    if (fate === 'give up') ownDisk.rebuild();
    if (objection !== undefined) return this.#refuse(objection, meeting, greeted, whyCopy);
    if (!meeting.isRefused && this.#parts.admits(meeting)) this.#pass(meeting, greeted);
    return { rank: this.#rank(greeted) };
  }

  /**
   * Judges a peer only by its counters of boots and commits. Returns why it is refused as a restored copy, if it is.
   */
  refuses(peer: Identity, commits: number): string | undefined {
    const reason = this.#parts.detector.refuses(peer, commits);
    if (reason !== undefined) this.#reportCopy(peer, reason);
    return reason;
  }

  connected(peer: Identity): void {
    const passed = this.#passed.get(peer.nodeId);
    if (passed !== undefined && isSameBoot(passed.peer, peer)) this.#connected.set(peer.nodeId, passed);
    else this.#connected.delete(peer.nodeId);
    this.#parts.turnedAway.forget(peer.nodeId);
  }

  disconnected(nodeId: number): void {
    this.#connected.delete(nodeId);
  }

  /** Returns when the connected process of the node `nodeId` started, by that process's own clock. */
  startOf(nodeId: number): number | undefined {
    const connected = this.#connected.get(nodeId);
    return connected && startOf(connected.greeting);
  }

  /** Whether the node `nodeId` is connected, and had no log when it connected. */
  isEmpty(nodeId: number): boolean {
    return this.#connected.get(nodeId)?.greeting.hasLog === false;
  }

  /** Forgets the nodes that are not dialled any more. */
  setPeers(nodeIds: readonly number[]): void {
    for (const byNode of [this.#reached, this.#passed])
      for (const nodeId of byNode.keys()) if (!nodeIds.includes(nodeId)) byNode.delete(nodeId);
  }

  /**
   * Ends the connections that a new handshake would refuse. Call it when this node has learned more about the members.
   */
  review(): void {
    const own = this.#parts.cluster.affiliation;
    this.#reconnect((each) => areStrangers(own, each.greeting) || this.#isElsewhere(each));
  }

  #reconnect(mustGo: (connected: Greeted) => boolean): void {
    const nodeIds = [...this.#connected.values()].filter(mustGo).map(({ peer }) => peer.nodeId);
    if (nodeIds.length > 0) this.#parts.reconnect(nodeIds);
  }

  #pass(meeting: Meeting, greeted: Greeted): void {
    const { cluster, turnedAway, isUp } = this.#parts;
    const { peer, greeting } = greeted;
    const { nodeId } = peer;
    this.#noteClaim(meeting, greeting);
    // If this node adopts the peer's cluster id, repeat the handshakes with all other peers. A peer that had no cluster
    // when it connected may have joined a different cluster since.
    if (cluster.join(greeting)) this.#reconnect((each) => each.peer.nodeId !== nodeId);
    this.#passed.set(nodeId, greeted);
    const first = this.#connected.get(nodeId);
    if (first === undefined || isSameProcess(first, greeted)) return;
    // Report a second process only if the node is still up after two election timeouts. The first process may have
    // ended unnoticed, and then counts as down within one election timeout.
    const { clock, options } = this.#node;
    const sureAtMs = clock.monotonicMs() + 2 * options.tuning.electionTimeoutMs;
    const isShown = (): boolean => clock.monotonicMs() >= sureAtMs && isUp(nodeId);
    turnedAway.add(nodeId, 'second-process', secondProcessLine(nodeId, greeting.address), isShown);
  }

  #noteClaim({ peer, introduction }: Meeting, { hasLog }: Greeting): void {
    if (!hasLog || introduction === undefined) return;
    // Ignore the claim if the peer's log binds this very disk. This node is then an initial voter, and may have to
    // finish the bootstrap.
    if (introduction.groups.some(({ storageId }) => storageId === this.#node.self.storageId)) return;
    this.#parts.cluster.claimed({ nodeId: peer.nodeId, address: introduction.address });
  }

  #factsOf(meeting: Meeting, greeted: Greeted, shown: Pick<Facts, 'isCopy' | 'hasSeenMore'>): Facts {
    const { cluster, ownDisk, addressOf, isUp } = this.#parts;
    const { peer, greeting } = greeted;
    const first = this.#connected.get(peer.nodeId);
    const isAnother = first !== undefined && !isSameProcess(first, greeted);
    return {
      ...shown,
      cluster: this.#clusterOf(greeted),
      disk: this.#diskOf(greeted),
      place: this.#placeOf(meeting, greeted),
      isMember: addressOf(peer.nodeId) !== undefined,
      isNamed: meeting.isNamed,
      up: isUp(peer.nodeId) ? (isAnother ? 'another' : 'this one') : 'none',
      offersRebuild: greeting.mayRebuild,
      hasDialled: meeting.hasDialled,
      isRolledBack: ownDisk.isRolledBack,
      hasLog: cluster.affiliation.hasLog,
    };
  }

  #clusterOf({ peer, greeting }: Greeted): Facts['cluster'] {
    const { cluster, addressOf } = this.#parts;
    const own = cluster.affiliation;
    if (isBeforeRepair(own, greeting)) return 'repaired';
    if (!areStrangers(own, greeting)) return 'same';
    const isLeftOut = own.formerIds.includes(greeting.clusterId) && addressOf(peer.nodeId) === undefined;
    return isLeftOut ? 'left out' : 'other';
  }

  #diskOf(greeted: Greeted): Facts['disk'] {
    // First rank the disk without the peer's `boundAt`. Group 0 never takes a removed disk back, whatever the peer's
    // log says.
    if (rankOf(greeted.peer, 0, this.#parts.host) < UNKNOWN) return 'removed';
    return this.#rank(greeted) === UNKNOWN ? 'unknown' : 'bound';
  }

  #placeOf({ introduction }: Meeting, greeted: Greeted): Facts['place'] {
    const { peer, greeting } = greeted;
    if (this.#isAtAddress(greeted)) return 'at its address';
    const inOptions = this.#node.options.nodes.find(({ nodeId }) => nodeId === peer.nodeId);
    if (isSameAddress(inOptions?.address, greeting.address)) return 'as in the options';
    const isNewer = greeting.boundAt > (this.#parts.host.group0?.version ?? 0);
    return isNewer && isSameAddress(introduction?.address, greeting.address) ? 'moved' : 'elsewhere';
  }

  /**
   * Records the objection for the status, and returns the refusal for the peer. `whyCopy` is the reason for the
   * objection `copy`.
   */
  #refuse(objection: Objection, { isRefused }: Meeting, { peer, greeting }: Greeted, whyCopy = ''): Refusal {
    const { cluster, turnedAway, addressOf } = this.#parts;
    const { nodeId } = peer;
    const self = this.#node.nodeId;
    const [claimed, known] = [greeting.address, addressOf(nodeId) ?? ''];
    const noted = (kind: RefusalKind, line: string, reason: string): Refusal => {
      turnedAway.add(nodeId, kind, line);
      return refusal(kind, reason);
    };
    const refusals: Record<Objection, () => Refusal> = {
      'other cluster': () => {
        // If the peer refuses this node as well, add no status line, since that refusal already has one.
        if (!isRefused) turnedAway.add(nodeId, 'other-cluster', strangerLine(nodeId, claimed));
        const reason = `node ${self} belongs to a different cluster: ${cluster.affiliation.clusterId}, not ${greeting.clusterId}`;
        return refusal('other-cluster', reason);
      },
      removed: () => noted('not-a-peer', leftOutLine(nodeId, claimed), removedReason(nodeId)),
      copy: () => {
        this.#reportCopy(peer, whyCopy);
        return refusal('restored-copy', whyCopy);
      },
      'own copy': () => this.#ownCopy,
      doubt: () => noted('other', doubtLine(nodeId, claimed), `node ${self} takes this node for a clone`),
      'second process': () => {
        const reason = `two processes use this id: node ${nodeId} is already connected from ${known}`;
        return noted('second-process', secondProcessLine(nodeId, claimed), reason);
      },
      elsewhere: () => {
        const reason = `node ${nodeId} has an unknown disk, and is not at ${known}`;
        return noted('other-address', elsewhereLine(nodeId, { claimed, known }, true), reason);
      },
      'not as in the options': () => {
        turnedAway.add(nodeId, 'other-address', elsewhereLine(nodeId, { claimed, known }, false));
        return refusal('not-a-peer', `the options of node ${self} have another address for this node`);
      },
    };
    return refusals[objection]();
  }

  get #ownCopy(): Refusal {
    return refusal('other', `the disk of node ${this.#node.nodeId} is a restored copy`);
  }

  #reportCopy({ nodeId, storageId, boot }: Identity, reason: string): void {
    const { turnedAway, host, isUp } = this.#parts;
    const needy = isUp(nodeId) ? undefined : host.groupThatNeeds(nodeId);
    if (turnedAway.add(nodeId, 'restored-copy', copyLine(nodeId, reason, needy)))
      this.#node.telemetry.emit('copyRefused', { peer: { nodeId, storageId, boot }, reason });
  }

  /**
   * Whether the peer uses a member's node id, but is not at that member's address and has an unknown disk. A node id
   * for which this node has no address is left to the admission (peers/admission.ts).
   */
  #isElsewhere(greeted: Greeted): boolean {
    const isMember = this.#parts.addressOf(greeted.peer.nodeId) !== undefined;
    return isMember && !this.#isAtAddress(greeted) && this.#rank(greeted) === UNKNOWN;
  }

  #isAtAddress(greeted: Greeted): boolean {
    const { nodeId } = greeted.peer;
    const address = this.#parts.addressOf(nodeId);
    if (address === undefined) return false;
    const reached = this.#reached.get(nodeId);
    const isReached = reached?.address === address && isSameProcess(reached, greeted);
    return isReached || isSameAddress(address, greeted.greeting.address);
  }

  #rank({ peer, greeting }: Greeted): number {
    const { cluster, host } = this.#parts;
    return rankOf(peer, shareCluster(cluster.affiliation, greeting) ? greeting.boundAt : 0, host);
  }
}
