/**
 * Discovery on a running node. It answers the nodes that start, and keeps asking the discovered addresses at which it has
 * no peer. So it finds members that have moved, other clusters, clones, and the news that it was forgotten
 * or that its cluster was repaired.
 */

import { boundStorage, memberOf, type Configuration } from '@gaios/core';
import {
  areStrangers,
  leftOutLine,
  shareCluster,
  supersedes,
  type AutopilotContext,
} from '@gaios/engine/internal';
import { GaiosError, isSameAddress, printable, type Identity, type PeerAddress } from '@gaios/sm-base';
import type { Startup } from '../discovery/startup.ts';
import { FORGOTTEN, type Answer, type ProcessInfo, type MemberInfo } from '../discovery/process-info.ts';
import type { OwnAddress } from '../discovery/own-address.ts';
import type { Discovery } from '../discovery/discovery.ts';
import { copiesIn, successorOf } from '../discovery/successor.ts';
import { AddressProofs } from './address-proofs.ts';
import { roundMs, validMs } from './context.ts';
import { JOINING_MAX } from './policy.ts';

/** Where a node was seen. It counts as a member of the configuration `version` of group 0. */
interface Sighting {
  readonly address: string;
  readonly version: number;
  readonly untilMs: number;
}

/** For how many times `silentAfterMs` a sighting is kept. */
const KEPT = 3;

export class Neighbours {
  readonly #context: AutopilotContext;
  readonly #discovery: Discovery;
  readonly #ownAddress: OwnAddress;
  readonly #proofs: AddressProofs;
  readonly #onJoining: () => void;
  readonly #waitsFor: () => readonly string[];
  readonly #sightings = new Map<number, Sighting>();
  /** The addresses of the nodes that ask to join. Until a call to its address has reached a node, it is not proven. */
  readonly #joining = new Map<string, { isProven: boolean; problem?: string; untilMs: number }>();
  /** The member that has answered at each discovered address. */
  #answered = new Map<string, MemberInfo>();
  /** The notices about processes that should not be running. */
  readonly #conflicts = new Map<'stranger' | 'clone', { readonly line: string; untilMs: number }>();
  /** The repaired copies of this cluster. They are remembered, since the proof ends when the copied node goes down. */
  readonly #copyIds = new Set<number>();
  /** What the address book was told last, as JSON. */
  #inBook = '';
  #searchedMs = -Infinity;
  #isSearching = false;
  #isForgotten = false;

  constructor(
    context: AutopilotContext,
    startup: Startup,
    onJoining: () => void,
    waitsFor: () => readonly string[],
  ) {
    this.#ownAddress = startup.ownAddress;
    this.#proofs = new AddressProofs(
      (address) => this.#discovery.ask(address, this.#info),
      roundMs(context.node.options.tuning),
    );
    this.#context = context;
    this.#discovery = startup.discovery;
    this.#onJoining = onJoining;
    this.#waitsFor = waitsFor;
    for (const answer of startup.answers) this.#learn(answer);
    this.#updateBook();
  }

  start(): void {
    this.#discovery.answerWith((info) => this.#answer(info));
  }

  get address(): string {
    return this.#ownAddress.advertised;
  }

  /** The addresses of the nodes that should be added. Only the leader of group 0 has any. */
  get joining(): string[] {
    return [...this.#joining].flatMap(([address, { isProven }]) =>
      isProven && this.#unboundAt(address) === undefined ? address : [],
    );
  }

  get lines(): readonly string[] {
    if (this.#isForgotten) return [FORGOTTEN_LINE];
    return [...Array.from(this.#conflicts.values(), ({ line }) => line), ...this.#proofs.lines];
  }

  /** A node has said where it is. That may be this node. */
  heard(from: Identity, address: string): void {
    const { nodeId } = from;
    const isRecorded = isSameAddress(this.#group0 && memberOf(this.#group0, nodeId)?.address, address);
    const needsProof = !isRecorded && nodeId !== this.#context.node.nodeId;
    if (needsProof) this.#proofs.check(from, address, this.#nowMs);
    else this.#proofs.keep((each) => each !== nodeId);
    if (!needsProof || this.#proofs.has(nodeId, address)) this.#saw({ nodeId, address }, 0);
  }

  /** Whether another node has reached that node at its new address. A node that runs alone needs no proof. */
  isProven(nodeId: number, address: string): boolean {
    if (nodeId !== this.#context.node.nodeId) return this.#proofs.has(nodeId, address);
    const runsAlone = this.#context.node.options.replicas === 1 && this.#group0?.members.length === 1;
    return runsAlone || this.#discovery.reachedAt === address;
  }

  round(nowMs: number): void {
    const { node, groups, peers } = this.#context;
    const { tuning } = node.options;
    for (const map of [this.#sightings, this.#joining, this.#conflicts] as Map<
      unknown,
      { readonly untilMs: number }
    >[])
      for (const [key, { untilMs }] of map) if (nowMs >= untilMs) map.delete(key);
    this.#proofs.keep((nodeId) => peers.liveness.isUp(nodeId));
    this.#updateBook();
    const zero = groups.at(0);
    const isCutOff = zero?.leadership.isKnown !== true || zero.isRemoved;
    // Empty nodes that discover only each other bootstrap a cluster after `silentAfterMs`, unless a member asks them before.
    const intervalMs = isCutOff ? roundMs(tuning) : tuning.silentAfterMs / 2;
    if (this.#isSearching || nowMs < this.#searchedMs + intervalMs) return;
    this.#searchedMs = nowMs;
    this.#isSearching = true;
    void this.#search(isCutOff).finally(() => (this.#isSearching = false));
  }

  get #nowMs(): number {
    return this.#context.node.clock.monotonicMs();
  }

  get #group0(): Configuration | undefined {
    return this.#context.groups.at(0)?.view.configuration;
  }

  get #info(): ProcessInfo & { readonly member: MemberInfo } {
    const { node, groups, peers } = this.#context;
    const { nodeId, storageId } = node.self;
    const isBound = groups.all.some(({ view }) => boundStorage(view.configuration, nodeId) === storageId);
    const member = { nodeId, storageId, isBound, ...peers.cluster.affiliation };
    return { token: this.#discovery.token, address: this.address, member };
  }

  /** The members of group 0, and those of a newer configuration, each where it was last seen. */
  get #nodes(): PeerAddress[] {
    const { members = [] } = this.#context.groups.at(0) ?? {};
    const addresses = new Map(members.map(({ nodeId, address }) => [nodeId, address]));
    for (const [nodeId, { address, version }] of this.#sightings)
      if (addresses.has(nodeId) || version > (this.#group0?.version ?? 0)) addresses.set(nodeId, address);
    return Array.from(addresses, ([nodeId, address]) => ({ nodeId, address }));
  }

  #updateBook(): void {
    const nodes = this.#nodes;
    const text = JSON.stringify(nodes);
    if (text === this.#inBook) return;
    this.#inBook = text;
    this.#context.peers.setDiscovered(nodes);
  }

  #saw({ nodeId, address }: PeerAddress, version: number): void {
    const { silentAfterMs } = this.#context.node.options.tuning;
    this.#sightings.set(nodeId, {
      address,
      version: Math.max(version, this.#sightings.get(nodeId)?.version ?? 0),
      untilMs: this.#nowMs + KEPT * silentAfterMs,
    });
  }

  /** Never rejects. */
  async #search(asksAll: boolean): Promise<void> {
    const { liveness } = this.#context.peers;
    await this.#discovery.lookup.refresh(asksAll ? 'urgent' : 'calm');
    // Until its disk is bound, the cluster knows a node only by its address.
    if (this.#info.member.isBound) await this.#ownAddress.update();
    const { addresses } = this.#discovery.lookup;
    const answered = new Map<string, MemberInfo>();
    const answers: Answer[] = [];
    const ask = async (address: string): Promise<void> => {
      const known = this.#answered.get(address);
      const isPeer = known !== undefined && liveness.speaker(known.nodeId)?.storageId === known.storageId;
      if (isPeer && !asksAll) return void answered.set(address, known);
      const { answer } = await this.#discovery.ask(address, this.#info);
      if (answer === undefined) return;
      answers.push(answer);
      if (answer.member !== undefined) answered.set(address, answer.member);
      this.#learn(answer);
      if (answer.standing === 'forgotten') this.#forgotten();
    };
    await Promise.all(addresses.filter((address) => !isSameAddress(address, this.address)).map(ask));
    this.#answered = answered;
    const { peers } = this.#context;
    const group0 = this.#group0;
    if (group0 === undefined) return;
    const survey = { own: this.#info.member, group0, answers, peers: peers.speakers, copyIds: this.#copyIds };
    for (const clusterId of copiesIn(survey)) this.#copyIds.add(clusterId);
    const successor = successorOf(survey);
    if (successor !== undefined) peers.fencing.fence(successor);
  }

  /** Takes addresses from a node of this cluster, but never in place of a connection that works. */
  #learn({ token, address, member, members = [], version = 0 }: Answer): void {
    const { node, peers } = this.#context;
    if (member === undefined || token === this.#discovery.token) return;
    if (member.storageId === node.self.storageId) {
      const lineOf = areStrangers(peers.cluster.affiliation, member) ? repairedCopyLine : cloneLine;
      return this.#conflict('clone', lineOf(address));
    }
    const zero = this.#group0;
    const ownVersion = zero?.version ?? 0;
    const isKnown = zero !== undefined && boundStorage(zero, member.nodeId) === member.storageId;
    // A survivor that has not applied the repair yet has a line of its own (identity/fencing.ts).
    if (supersedes(peers.cluster.affiliation, member))
      return isKnown ? undefined : this.#conflict('stranger', leftOutLine(member.nodeId, address));
    if (areStrangers(peers.cluster.affiliation, member))
      return this.#conflict('stranger', strangerLine(address));
    const seen = [
      ...(version > ownVersion ? members.map((each) => ({ ...each, version })) : []),
      ...(isKnown || member.boundAt > ownVersion
        ? [{ nodeId: member.nodeId, address, version: member.boundAt }]
        : []),
    ];
    for (const each of seen)
      if (each.nodeId !== node.nodeId && !peers.liveness.isUp(each.nodeId)) this.#saw(each, each.version);
  }

  #conflict(kind: 'stranger' | 'clone', text: string): void {
    const { options, telemetry } = this.#context.node;
    const line = printable(text);
    if (!this.#conflicts.has(kind)) telemetry.log('warn', line, {});
    this.#conflicts.set(kind, { line, untilMs: this.#nowMs + KEPT * options.tuning.silentAfterMs });
  }

  #forgotten(): void {
    const { node } = this.#context;
    if (this.#isForgotten) return;
    this.#isForgotten = true;
    // If this fails, the next start asks again.
    try {
      node.storage.setAside?.(FORGOTTEN);
    } catch (error) {
      node.telemetry.log('error', 'the data of this node could not be set aside', { error });
    }
    this.#context.storageFailed(new GaiosError('NOT_A_MEMBER', FORGOTTEN_LINE));
  }

  #answer(asker: ProcessInfo): Answer {
    const info = this.#info;
    const zero = this.#context.groups.at(0);
    this.#learn(asker);
    if (zero === undefined || info.member.boundAt === 0) return info;
    if (asker.member !== undefined && !shareCluster(info.member, asker.member)) return info;
    const members = this.#nodes;
    const leader = zero.leadership.isKnown
      ? members.find(({ nodeId }) => nodeId === zero.view.leader)
      : undefined;
    const isJoining = zero.leads && asker.joins === info.member.clusterId;
    return {
      ...info,
      members,
      version: zero.view.configuration.version,
      leader: leader?.address,
      standing: asker.member && this.#standingOf(asker.member, asker.address),
      ...(isJoining && this.#admit(asker)),
    };
  }

  /** Undefined if the node is a member, or if this node cannot prove that it is none. */
  #standingOf({ nodeId, storageId, isBound }: MemberInfo, address: string): Answer['standing'] {
    const { groups, directory } = this.#context;
    const zero = groups.at(0);
    if (zero === undefined) return undefined;
    // The directory notes a forgotten disk before group 0 drops it, so the executed configuration is the one to ask.
    const { configuration } = zero.membership.machine;
    if (configuration.formerDisks?.includes(storageId) === true)
      return directory.machine.autopilot.forgotten.includes(storageId) ? 'forgotten' : 'removed';
    // A disk that was never bound has never voted. It counts only at the address under which it was added.
    const member = memberOf(zero.view.configuration, nodeId);
    const isPlaced = member?.storageId === storageId || isSameAddress(member?.address, address);
    return isBound || isPlaced || !zero.leads ? undefined : 'forgotten';
  }

  /** A node that joins asks again and again, until the policy has added a member at its address. */
  #admit({ address, token }: ProcessInfo): Pick<Answer, 'nodeId' | 'waitsFor'> {
    const known = this.#joining.get(address);
    if (known === undefined && this.#joining.size >= JOINING_MAX)
      return { waitsFor: 'many nodes are joining' };
    const untilMs = this.#nowMs + validMs(this.#context.node.options.tuning);
    if (known === undefined) void this.#prove(address, token, untilMs);
    else if (known.isProven) known.untilMs = untilMs;
    const nodeId = known?.isProven === true ? this.#unboundAt(address) : undefined;
    if (nodeId === undefined) return { waitsFor: known?.problem ?? this.#waitsFor()[0] };
    this.#joining.delete(address);
    return { nodeId };
  }

  /** An address that the others cannot reach would make a useless member, and might displace a real one. */
  async #prove(address: string, token: string, untilMs: number): Promise<void> {
    this.#joining.set(address, { isProven: false, untilMs });
    const { answer, problem = 'another node answers there' } = await this.#discovery.ask(address, this.#info);
    const isProven = answer?.token === token;
    this.#joining.set(address, {
      isProven,
      untilMs: this.#nowMs + validMs(this.#context.node.options.tuning),
      ...(!isProven && {
        problem: `the leader does not reach this node at ${address} (${problem}). If that address is wrong, set the option \`address\``,
      }),
    });
    if (isProven) this.#onJoining();
  }

  #unboundAt(address: string): number | undefined {
    return this.#group0?.members.find(
      (member) => member.storageId === '' && isSameAddress(member.address, address),
    )?.nodeId;
  }
}

const strangerLine = (address: string): string =>
  `the node at ${address} belongs to a different cluster with the same name and credentials. The two clusters never merge, and their data differs. Stop the nodes of one of them, and keep their folders (docs/self-managing.md, "Two clusters")`;

const cloneLine = (address: string): string =>
  `this node and the node at ${address} are clones: they run on copies of one data folder, and each may accept writes that the other never sees. Stop all clones but one, and keep their folders (docs/self-managing.md, "Two clusters")`;

const repairedCopyLine = (address: string): string =>
  `this node and the node at ${address} run on copies of one data folder, but in different clusters, since one copy was repaired. If one cluster is for staging, take the other's addresses out of its \`discover\` (docs/recovery.md, "Snapshots and copies of all nodes")`;

const FORGOTTEN_LINE =
  'this node was silent for so long that the cluster has replaced it. Restart this node: it then sets its data aside, and joins as a new node';
