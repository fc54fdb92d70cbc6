/**
 * The membership of one group, as this node knows it and changes it (docs/membership.md). `SystemVSM` keeps the
 * executed membership on every node. A `MembershipChanger` carries out the change that a user asked this node for.
 * `LeaderDuties` does what a leader does on its own. Those classes only decide. This file gives them the members'
 * progress and the time, and proposes the changes that they ask for.
 */

import { GaiosError, NO_BYTES, SYSTEM_SM_ID, type ErrorCode, type Identity } from '@gaios/sm-base';
import {
  encodeMembership,
  LeaderDuties,
  MembershipChanger,
  newAddresses,
  planMembership,
  statusLine,
  SystemVSM,
  type ChangeReport,
  type ChangeRequest,
  type ChangerOptions,
  type FactMessage,
  type FactMessageOf,
  type MembershipOperation,
  type Plan,
  type ProposalFate,
  type TargetMember,
} from '@gaios/config-sm';
import { restOf } from '@gaios/config-sm/internal';
import {
  applyChange,
  boundStorage,
  decodeChange,
  encodeChange,
  initialConfiguration,
  memberOf,
  membersOf,
  votersOf,
  type Configuration,
  type ConfigurationChange,
  type ReplicaView,
  type Speaker,
  type StoredReplica,
} from '@gaios/core';
import type { ChangeOptions, EngineEvents } from '../api/types.ts';
import type { NodeContext } from '../context/node-context.ts';
import type { Due } from '../util/deadlines.ts';
import type { GroupBootstrap } from '../recovery/bootstrap.ts';
import type { Proposals } from '../requests/proposals.ts';
import { MemberProbe, type MemberProbeHost } from './member-probe.ts';
import { OwnRemoval } from './own-removal.ts';
import { isRemoval, RemovalNotices } from './removal-notices.ts';
import { isByProgress } from '../util/with-timeout.ts';
import { JoinProgress, ownBytes } from './join-progress.ts';

interface MembershipGroup {
  readonly groupIdx: number;
  readonly bootstrap: GroupBootstrap;
  readonly tuning: { readonly heartbeatIntervalMs: number; readonly timeoutMs: number };
  readonly leads: boolean;
  readonly awaitsCure: boolean;
  readonly isUnfit: boolean;
  readonly isUnderCheck: boolean;
  readonly isRemoved: boolean;
  readonly view: ReplicaView;
  readonly replica: { campaign(mayStand: boolean): void };
  readonly executor: { readonly executedUpTo: number; readonly availableUpTo: number };
  readonly proposals: Pick<Proposals, 'propose'>;
  readonly leadership: {
    readonly isKnown: boolean;
    readonly cannotLead: boolean;
    transfer(nodeId: number): boolean;
    readonly memberReach: { askedBy(nodeId: number): void };
    fortifiersCover(configuration: Configuration): boolean;
  };
  readonly master: { heard(nodeId: number, canLead: boolean): void };
  refusal(forProposal: boolean): GaiosError | undefined;
  heardFrom(nodeId: number): void;
}

interface MembershipShared extends NodeContext {
  readonly liveness: Pick<MemberProbeHost, 'speaker'> & { refusalBy(nodeId: number): string | undefined };
  readonly sender: { facts(to: number, message: FactMessage): void };
  readonly priorities: { of(nodeId: number, groupIdx: number): number };
  readonly listener: { membershipChanged(change: EngineEvents['membershipChange'][0]): void };
  readonly checkMembers: (groupIdx: number, members: readonly TargetMember[]) => void;
  readonly whyUnreached: (nodeId: number) => string | undefined;
  readonly whyStalled: (nodeId: number, groupIdx: number) => string | undefined;
  readonly sharesStall: (nodeId: number, groupIdx: number) => boolean;
}

/** What the engine adds to the options of a change. */
type ChangeRules = Pick<ChangeRequest, 'readmit' | 'continues'> & Pick<ChangerOptions, 'refusal'>;

/** The change that a user asked this node for. */
interface Call {
  readonly changer: MembershipChanger;
  readonly force: boolean;
  readonly joins: JoinProgress;
  readonly byProgress: boolean;
  readonly resolve: (report: ChangeReport) => void;
  readonly reject: (error: GaiosError) => void;
  readonly release: () => void;
}

const rules = { applyChange, decodeChange, initialConfiguration };
/**
 * If the members' answers do not allow a change, it is refused only after this many rounds of asking. A member on a
 * busy computer may miss one or two rounds, but not this many.
 */
const REFUSE_AFTER_ROUNDS = 10;

export class GroupMembership implements Due, MemberProbeHost {
  dueMs = Infinity;
  heapIndex = -1;
  readonly machine: SystemVSM;
  /** The last thing that this node, as leader, did about the disk of each node. For people. */
  readonly steps = new Map<number, string>();
  readonly #group: MembershipGroup;
  readonly #shared: MembershipShared;
  readonly #duties: LeaderDuties;
  readonly #probe: MemberProbe;
  readonly #notices: RemovalNotices;
  readonly #removal: OwnRemoval;
  readonly #intervalMs: number;
  /**
   * Whether the directory, the option `followNodeId` or a peer has said that this node should have a replica of the
   * group.
   */
  #isPlaced: boolean;
  /** The last configuration that `followLog` has taken from the log, without this replica having executed it. */
  #stored: Configuration | undefined;
  #leads = false;
  #call: Call | undefined;
  #onCallEnded: (() => void) | undefined;
  #planners: (() => void)[] = [];
  #nextRoundMs = Infinity;
  #working = false;
  #again = false;
  #ended = false;

  constructor(group: MembershipGroup, shared: MembershipShared, { stored, joinsAt }: StoredReplica) {
    const { bootstrap } = group;
    const isListed = group.groupIdx === 0 || bootstrap.life > 0 || joinsAt !== undefined;
    this.#isPlaced = isListed || shared.options.followNodeId !== undefined;
    this.#group = group;
    this.#shared = shared;
    this.#intervalMs = group.tuning.heartbeatIntervalMs;
    this.#duties = new LeaderDuties({
      self: shared.self.nodeId,
      retryMs: this.#intervalMs,
      covers: (change) => this.#isCovered(change),
      priorityOf: (nodeId) => shared.priorities.of(nodeId, group.groupIdx),
    });
    this.#probe = new MemberProbe(this, this.#intervalMs);
    this.#notices = new RemovalNotices(this, (nodeId) => this.#tell(nodeId, 0));
    this.#removal = new OwnRemoval(group, shared.self.nodeId, shared.liveness);
    this.machine = new SystemVSM({
      groupIdx: group.groupIdx,
      initialMembers: bootstrap.members,
      life: bootstrap.life,
      rules,
      replayedUpTo: stored?.meta.chosenUpTo ?? 0,
      onMembershipChange: (groupIdx, members, version, configuration, isLoaded = false) => {
        shared.listener.membershipChanged({ groupIdx, members, version });
        if (version > (this.#stored?.version ?? 0)) this.#configured(configuration, isLoaded);
      },
    });
  }

  /** The configuration that this replica has executed, or a later one that `followLog` has taken from the log. */
  get current(): Configuration {
    const { configuration } = this.machine;
    return this.#stored !== undefined && this.#stored.version > configuration.version
      ? this.#stored
      : configuration;
  }

  /** Whether this node knows that it was removed, from its log or from a member. */
  get hasLeft(): boolean {
    return this.#removal.isKnown;
  }

  /**
   * Lets a replica take part in changes of members while its code stalls it (`awaitsCure`). The replica cannot execute
   * a change, so this method takes each configuration from the core, as soon as the executor could have executed it
   * (docs/internals/subsystems.md, "Curing a stalled group").
   */
  followLog(): void {
    const { awaitsCure, view, executor } = this.#group;
    const { configuration } = view;
    if (
      !awaitsCure ||
      configuration.version <= this.current.version ||
      configuration.version > executor.availableUpTo
    )
      return;
    this.#stored = configuration;
    this.#configured(configuration, true);
  }

  // ---------------------------------------------------------------- calls

  /**
   * Changes the members of the group. Rejects with CHANGE_UNDER_WAY if this node is already making a change to this
   * group, and as `MembershipChanger` does.
   */
  change(
    operation: MembershipOperation,
    options: ChangeOptions,
    { readmit = [], continues = false, refusal: further }: ChangeRules = {},
  ): Promise<ChangeReport> {
    const { groupIdx, tuning } = this.#group;
    const { signal, force = false, version, timeoutMs = tuning.timeoutMs } = options;
    // A continued change with no steps left proposes nothing. So even a node that was removed may confirm its own
    // removal.
    const proposes = !continues || restOf(this.known, operation) !== undefined;
    const refusal = this.#refusal(proposes) ?? this.#stranger();
    if (refusal !== undefined) return Promise.reject(refusal);
    if (signal?.aborted === true) return Promise.reject(this.#error('ABORTED', signal.reason));
    if (this.#call !== undefined) {
      const detail = 'this node is already making a change to this group';
      return Promise.reject(new GaiosError('CHANGE_UNDER_WAY', detail, { facts: { groupIdx } }));
    }
    const changer = new MembershipChanger({
      groupIdx,
      request: {
        operation,
        force,
        readmit,
        continues,
        ...(version === undefined ? {} : { fromVersion: version }),
      },
      startMs: this.nowMs(),
      timeoutMs,
      factsIntervalMs: this.#intervalMs,
      retryMs: this.#intervalMs,
      refuseAfterMs: REFUSE_AFTER_ROUNDS * this.#intervalMs,
      refusal: further,
      checkPeers: (peers) => this.#shared.transport.checkPeers?.(peers),
      checkMembers: (members) => this.#shared.checkMembers(groupIdx, members),
      whyUnreached: this.#shared.whyUnreached,
      whyStalled: (nodeId) => this.#shared.whyStalled(nodeId, groupIdx),
    });
    const abort = (): void => this.#cancel(changer, this.#error('ABORTED', signal?.reason));
    signal?.addEventListener('abort', abort, { once: true });
    const release = (): void => signal?.removeEventListener('abort', abort);
    return new Promise((resolve, reject) => {
      const joins = new JoinProgress(changer, this.#shared.longOperations);
      this.#call = { changer, force, joins, byProgress: isByProgress(options), resolve, reject, release };
      changer.configured(this.known);
      this.#work();
    });
  }

  /** Whether this node is making a change. If so, `ended` is called once the change has ended. */
  isChanging(ended: () => void): boolean {
    if (this.#call !== undefined) this.#onCallEnded = ended;
    return this.#call !== undefined;
  }

  /** Returns what a change would do, without making it. It first asks the members for their progress again. */
  async plan(operation: MembershipOperation): Promise<Plan> {
    const refusal = this.#refusal(false);
    if (refusal !== undefined) throw refusal;
    await new Promise<void>((resolve) => {
      this.#planners.push(resolve);
      this.#ask();
      this.#work();
    });
    const configuration = this.known;
    const plan = planMembership(configuration, operation, this.#probe.facts());
    this.#shared.transport.checkPeers?.(newAddresses(configuration, plan.target));
    return plan;
  }

  /**
   * Returns why a change or a plan must be refused, if it must. A replica that waits to be added refuses all other
   * calls, but knows enough to plan a change, or to confirm that a change is done.
   */
  #refusal(proposes: boolean): GaiosError | undefined {
    return this.without === undefined || proposes || this.#ended ? this.#groupRefusal(proposes) : undefined;
  }

  #groupRefusal(proposes: boolean): GaiosError | undefined {
    const { leads, awaitsCure } = this.#group;
    const refusal = this.#group.refusal(proposes);
    return leads && awaitsCure && refusal?.code === 'GROUP_STALLED' ? undefined : refusal;
  }

  /** Returns NOT_A_MEMBER if this node has learned nothing of the group yet, and is not one of its initial voters. */
  #stranger(): GaiosError | undefined {
    const { version, members } = this.known;
    const own = members.find(({ nodeId }) => nodeId === this.self.nodeId);
    if (version > 0 || own?.role === 'voter') return undefined;
    return new GaiosError('NOT_A_MEMBER', undefined, { facts: { groupIdx: this.#group.groupIdx } });
  }

  endAll(code: ErrorCode, cause?: unknown): void {
    this.#ended = true;
    const call = this.#call;
    if (call !== undefined) this.#cancel(call.changer, this.#error(code, cause));
    for (const planner of this.#planners.splice(0)) planner();
    this.#shared.deadlines.remove(this);
  }

  // ---------------------------------------------------------------- joining

  /**
   * Whether this replica is empty, and must not fetch the log until its node has been added to the group. The options
   * of a new node name all initial groups, but the node may be meant for only some of them, and the others need not fit
   * on its disk (O21). A disk that has made any promise already takes part, and does not wait.
   */
  get awaitsAddition(): boolean {
    if (this.#isPlaced) return false;
    const { historyId, promised } = this.#group.view;
    return historyId === 0 && promised === 0;
  }

  /**
   * While this replica waits to be added: the configuration that the peers have sent, which does not include this node.
   */
  get without(): Configuration | undefined {
    return this.awaitsAddition ? this.#probe.told : undefined;
  }

  /** The configuration that this node has executed or, while it waits to be added, the one that the peers have sent. */
  get known(): Configuration {
    return this.without ?? this.current;
  }

  /** Asks a peer for the group's members. A replica that waits to be added sends this instead of asking for the log. */
  askForMembers(nodeId: number): void {
    const { groupIdx } = this.#group;
    this.#shared.sender.facts(nodeId, { kind: 'AskForFacts', groupIdx, gid: 0, version: 0 });
  }

  /**
   * Ends the wait to be added, and makes the replica ask for the log. Called when a peer shows that this node is a
   * member.
   */
  #added(): void {
    if (!this.awaitsAddition) return;
    this.#isPlaced = true;
    this.#group.replica.campaign(false);
  }

  // ---------------------------------------------------------------- what comes in

  receive(from: Identity, message: FactMessage): void {
    const { view, bootstrap, replica, leadership } = this.#group;
    // Ignore a message from another incarnation of the group. Until this node knows the group's history id, compare
    // with the history id with which the group is to be bootstrapped.
    const historyId = view.historyId || bootstrap.historyId;
    if (message.gid !== 0 && historyId !== 0 && message.gid !== historyId) return;
    this.#group.heardFrom(from.nodeId);
    if (message.kind === 'AskForFacts') {
      // A peer that has the log, and so a history id, asks only members. So its question shows that this node has been
      // added.
      if (message.gid !== 0) this.#added();
      leadership.memberReach.askedBy(from.nodeId);
      return this.#tell(from.nodeId, message.version);
    }
    const { version } = this.current;
    const lacked = (this.answerOf(from.nodeId, -Infinity)?.chosenUpTo ?? 0) < version;
    const sent = this.#probe.answered(from, message);
    this.#group.master.heard(from.nodeId, message.cannotLead !== true);
    if (this.awaitsAddition) {
      if (sent !== undefined && memberOf(sent, this.self.nodeId) !== undefined) this.#added();
      return this.#work();
    }
    if (sent !== undefined) this.#removal.told(this.current, sent);
    // Begin a new round if the peer has just caught up with the configuration, since its disk can then be bound
    // (`#askForBinding`). Other answers must not begin a round, because each round brings more answers, without end.
    if (lacked && message.chosenUpTo >= version && !this.#probe.isAsking) this.#check();
    const { configuration: told } = this.#probe.facts();
    // If a peer's configuration has removed this node, campaign without standing. That only asks the other members
    // which instances are chosen, so that this node learns of its removal from the log.
    if (told !== undefined && isRemoval(this.current, told, this.self.nodeId)) replica.campaign(false);
    this.#work();
  }

  /**
   * Sends this node's progress (`Facts`) to a peer. The message includes this node's configuration only if that is
   * newer than `version`, which the receiver knows.
   */
  #tell(nodeId: number, version: number): void {
    const configuration = this.current;
    const isNews = configuration.version > version;
    this.#shared.sender.facts(nodeId, {
      ...this.own,
      ...ownBytes(this.#shared.longOperations),
      ...(this.#group.leadership.cannotLead && { cannotLead: true }),
      configuration: isNews ? encodeMembership(configuration) : NO_BYTES,
    });
  }

  /**
   * Checks whether this node has become the leader or been deposed, and starts or ends its duties. Called after events
   * of the replica.
   */
  turned(): void {
    const { leads } = this.#group;
    if (leads === this.#leads) return;
    this.#leads = leads;
    this.#duties.leads(leads);
    if (!leads) this.steps.clear();
    if (leads) this.#check();
  }

  peerUp(peer: Identity): void {
    this.#notices.heard(this.current, peer);
    this.#check();
  }

  proposedBy(peer: Speaker): void {
    this.#notices.heard(this.current, peer);
  }

  peerDown(nodeId: number): void {
    this.#probe.peerDown(nodeId);
    if (this.#call !== undefined || this.#planners.length > 0) this.#work();
  }

  /**
   * Tries a waiting duty again. With more support, the leader's lease may cover a change that it did not cover before.
   */
  supportChanged(): void {
    if (this.#duties.deadlineMs !== Infinity) this.#work();
  }

  onDue(): void {
    this.#work();
  }

  // ---------------------------------------------------------------- facts

  /**
   * Asks the other live members for their positions in the log, and returns the ids of those asked. This does not begin
   * a round of the probe. Read the answers with `answerOf`.
   */
  askHowFar(): readonly number[] {
    const { groupIdx, view } = this.#group;
    const configuration = this.current;
    if (this.#ended || view.historyId === 0) return [];
    const asked = membersOf(configuration).filter((nodeId) => this.speaker(nodeId) !== undefined);
    for (const to of asked)
      this.#shared.sender.facts(to, {
        kind: 'AskForFacts',
        groupIdx,
        gid: view.historyId,
        version: configuration.version,
      });
    return asked;
  }

  /** The newest configuration that a peer has sent. */
  get told(): Configuration | undefined {
    return this.#probe.told;
  }

  answerOf(nodeId: number, sinceMs: number): FactMessageOf<'Facts'> | undefined {
    return this.#probe.answerOf(nodeId, sinceMs);
  }

  /**
   * Whether a quorum of the configuration's voters has stored that the configuration is chosen. A voter that has only
   * accepted the configuration would need a quorum of the former members to find out that it is chosen.
   */
  isSettled(configuration: Configuration): boolean {
    if (configuration.outgoing !== undefined) return false;
    const voters = votersOf(configuration);
    return voters.filter((nodeId) => this.#hasStored(nodeId, configuration)).length * 2 > voters.length;
  }

  /**
   * Whether the node has executed the configuration, or taken it from its log (`followLog`), on its bound disk. This
   * goes by the node's last answer.
   */
  #hasStored(nodeId: number, configuration: Configuration): boolean {
    const facts = this.#probe.facts().nodes.get(nodeId);
    if (facts?.storageId !== boundStorage(configuration, nodeId)) return false;
    const answer = nodeId === this.self.nodeId ? this.own : this.answerOf(nodeId, -Infinity);
    return (answer?.storedUpTo ?? facts.executedUpTo) >= configuration.version;
  }

  /**
   * Returns the last instance that counts as executed by a member. In a stalled group, no voter can execute a change.
   * So for a member that shares this replica's stall, an instance counts once the member has stored it (M4, M5).
   */
  progressOf(nodeId: number, { executedUpTo, storedUpTo = executedUpTo }: FactMessageOf<'Facts'>): number {
    const { awaitsCure, groupIdx } = this.#group;
    return awaitsCure && this.#shared.sharesStall(nodeId, groupIdx) ? storedUpTo : executedUpTo;
  }

  nowMs(): number {
    return this.#shared.clock.monotonicMs();
  }

  speaker(nodeId: number): Identity | undefined {
    return this.#shared.liveness.speaker(nodeId);
  }

  get self(): Identity {
    return this.#shared.self;
  }

  get own(): FactMessageOf<'Facts'> {
    const { groupIdx, view, executor, leads, awaitsCure, isUnfit } = this.#group;
    const { availableUpTo } = executor;
    // With `discover`, a learner that is unfit or still in its startup check reports that it has executed nothing. A
    // learner gets a vote on the strength of what it has executed (M4), and the autopilot would hear too late that its
    // state cannot be trusted.
    const isRefusingVote =
      !view.votes && this.#shared.options.discover !== undefined && (isUnfit || this.#group.isUnderCheck);
    const executedUpTo = isRefusingVote ? 0 : executor.executedUpTo;
    const { historyId, leader } = view;
    // A disk that is not bound reports only the instances that it has stored. The leader binds the disk for having
    // them, so a crash must not lose them (M9).
    const chosenUpTo = view.bound ? view.chosenUpTo : availableUpTo;
    const fortifiers = leads ? this.#fortifiers() : [];
    return {
      kind: 'Facts',
      groupIdx,
      gid: historyId,
      leader,
      chosenUpTo,
      executedUpTo,
      fortifiers,
      configuration: NO_BYTES,
      ...(awaitsCure && { storedUpTo: availableUpTo }),
    };
  }

  /**
   * Returns the members that have fortified this leader, which means that they back its lease. The core answers that
   * only for a quorum, so each member is tested with a configuration in which it is the only voter.
   */
  #fortifiers(): number[] {
    const configuration = this.current;
    const { outgoing, ...rest } = configuration;
    const all = [...configuration.members, ...(outgoing ?? [])];
    return membersOf(configuration).filter((nodeId) => {
      const member = all.find((each) => each.nodeId === nodeId);
      return (
        member !== undefined &&
        this.#group.leadership.fortifiersCover({ ...rest, members: [{ ...member, role: 'voter' }] })
      );
    });
  }

  // ---------------------------------------------------------------- work

  #configured(configuration: Configuration, isLoaded: boolean): void {
    for (const nodeId of this.steps.keys()) {
      const member = configuration.members.find((each) => each.nodeId === nodeId);
      if (member === undefined || member.storageId === this.speaker(nodeId)?.storageId)
        this.steps.delete(nodeId);
    }
    this.#notices.configured(configuration);
    this.#askForBinding(configuration);
    this.#duties.configured(configuration);
    this.#call?.changer.configured(configuration, isLoaded);
    if (this.#call !== undefined || this.#isBusyLeader()) this.#ask();
    this.#work();
  }

  /**
   * Sends this node's progress to the leader unasked, if this disk is not bound yet. The leader binds the disk only
   * once it has the present configuration (M9), and would not ask again for a while.
   */
  #askForBinding(configuration: Configuration): void {
    const { leader, bound } = this.#group.view;
    if (bound || leader === 0 || memberOf(configuration, this.self.nodeId) === undefined) return;
    this.#tell(leader, configuration.version);
  }

  /** Asks for facts if this node leads and has a duty: a disk that is not bound, or a joint configuration. */
  #check(): void {
    if (!this.#isBusyLeader()) return;
    this.#ask();
    this.#work();
  }

  /**
   * Whether a leader has to keep asking for facts: the configuration is joint, or a member runs on a disk that is not
   * bound. A former disk that the leader has already refused does not count.
   */
  #isBusy(): boolean {
    const { members, outgoing, formerDisks = [], version } = this.current;
    if (version === 0) return false;
    if (outgoing !== undefined) return true;
    return members.some(({ nodeId, storageId }) => {
      const present = nodeId === this.self.nodeId ? undefined : this.speaker(nodeId)?.storageId;
      if (present === undefined || present === storageId) return false;
      return !formerDisks.includes(present) || !this.steps.has(nodeId);
    });
  }

  #ask(): void {
    if (this.#ended) return;
    const { historyId } = this.#group.view;
    const { version } = this.current;
    const told = this.#probe.facts().configuration;
    const nodeIds = new Set([...membersOf(this.current), ...(told === undefined ? [] : membersOf(told))]);
    for (const to of this.#probe.ask([...nodeIds])) {
      this.#shared.sender.facts(to, {
        kind: 'AskForFacts',
        groupIdx: this.#group.groupIdx,
        gid: historyId,
        version,
      });
    }
    this.#nextRoundMs = this.nowMs() + this.#intervalMs;
  }

  /**
   * Carries out what the changer and the duties ask for. If this method is called again from within, it makes another
   * pass afterwards instead of recursing.
   */
  #work(): void {
    if (this.#working || this.#ended) {
      this.#again = true;
      return;
    }
    this.#working = true;
    try {
      do {
        this.#again = false;
        this.#workOnce();
      } while (this.#again && !this.#ended);
    } finally {
      this.#working = false;
    }
    this.#arm();
  }

  #workOnce(): void {
    const nowMs = this.nowMs();
    const changer = this.#call?.changer;
    this.#duties.tick(nowMs);
    changer?.tick(nowMs);
    if (this.#probe.finished()) this.#roundOver();
    // Begin the leader's next round only if no change is under way. A changer decides for itself when it needs new
    // facts.
    if (changer === undefined && this.#nextRoundMs <= nowMs && this.#isBusyLeader()) this.#ask();
    this.#doDuties();
    this.#doChange();
  }

  #roundOver(): void {
    const facts = this.#probe.facts();
    if (this.#leads) this.#duties.facts(facts);
    const call = this.#call;
    call?.changer.facts(facts);
    if (call?.joins.update((nodeId) => this.answerOf(nodeId, -Infinity)) === true && call.byProgress)
      call.changer.progressed();
    for (const planner of this.#planners.splice(0)) planner();
  }

  #isBusyLeader(): boolean {
    return this.#leads && this.#isBusy();
  }

  #arm(): void {
    if (this.#ended) return;
    const { deadlines } = this.#shared;
    const dueMs = Math.min(
      this.#probe.deadlineMs,
      this.#leads ? this.#duties.deadlineMs : Infinity,
      this.#call?.changer.deadlineMs ?? Infinity,
      this.#call === undefined && this.#isBusyLeader() ? this.#nextRoundMs : Infinity,
    );
    // Set the deadline at least 1 ms ahead. Work that is overdue here waits for something else, and would otherwise
    // make the timer fire again and again.
    deadlines.set(this, dueMs === Infinity ? Infinity : Math.max(dueMs, this.nowMs() + 1));
  }

  #doDuties(): void {
    const { groupIdx, leadership } = this.#group;
    const { propose, transferTo, events } = this.#duties.take();
    for (const event of events) {
      const line = statusLine(event);
      if ('nodeId' in event) this.steps.set(event.nodeId, line);
      this.#shared.telemetry.emit('membershipDuty', { groupIdx, line, ...event });
    }
    if (transferTo !== 0) leadership.transfer(transferTo);
    if (propose !== undefined) {
      this.#propose(propose, (fate) => this.#duties.proposed(propose.fromVersion, fate));
    }
  }

  #doChange(): void {
    const call = this.#call;
    if (call === undefined) return;
    const { changer } = call;
    const { propose, askFacts, events, outcome } = changer.take();
    const { groupIdx } = this.#group;
    for (const event of events) this.#shared.telemetry.emit('membershipProgress', { groupIdx, ...event });
    if (outcome !== undefined) {
      this.#call = undefined;
      call.release();
      if (outcome.ok) call.resolve(outcome.report);
      else call.reject(outcome.error);
      const ended = this.#onCallEnded;
      this.#onCallEnded = undefined;
      return ended?.();
    }
    if (askFacts) {
      this.#ask();
      this.#again = true;
    }
    if (propose === undefined) return;
    const settled = (fate: ProposalFate): void => changer.proposed(propose.fromVersion, fate);
    if (call.force || this.#isCovered(propose)) return this.#propose(propose, settled);
    this.#again = true;
    const error = new GaiosError('NO_QUORUM', 'the new quorum does not support the leader yet');
    settled({ kind: 'failed', error });
  }

  #propose(change: ConfigurationChange, settled: (fate: ProposalFate) => void): void {
    const end = (fate: ProposalFate): void => {
      settled(fate);
      this.#work();
    };
    this.#start(encodeChange(change)).then(
      () => end({ kind: 'executed' }),
      (error: unknown) =>
        end({
          kind: 'failed',
          error:
            error instanceof GaiosError ? error : new GaiosError('NOT_EXECUTED', undefined, { cause: error }),
        }),
    );
  }

  async #start(payload: Uint8Array): Promise<unknown> {
    const refusal = this.#groupRefusal(true);
    if (refusal !== undefined) throw refusal;
    const options = { timeoutMs: this.#group.tuning.timeoutMs, waitForRoom: true };
    return this.#group.proposals.propose({ smId: SYSTEM_SM_ID, payload }, options, this.#group.awaitsCure);
  }

  /**
   * Whether the members that back the leader's lease are also a quorum of the changed configuration. If they are not,
   * the change would end the lease, so it waits for more of them unless it is forced. Only the leader knows who backs
   * it. So this returns true on a node that cannot reach the leader.
   */
  #isCovered(change: ConfigurationChange): boolean {
    const configuration = this.current;
    const target: Configuration = { ...change, version: configuration.version };
    if (this.#group.leads) return this.#group.leadership.fortifiersCover(target);
    const { leader } = this.#probe.facts();
    if (leader !== 0 && leader !== this.self.nodeId && this.speaker(leader) === undefined) return true;
    const fortifiers = this.#probe.fortifiersOf(this.#group.view.leader);
    return [target.members, target.outgoing ?? target.members].every((members) => {
      const voters = votersOf({ ...configuration, members, outgoing: [] });
      return voters.filter((nodeId) => fortifiers.has(nodeId)).length * 2 > voters.length;
    });
  }

  #cancel(changer: MembershipChanger, error: GaiosError): void {
    if (this.#call?.changer !== changer) return;
    changer.cancel(error);
    this.#doChange();
  }

  #error(code: ErrorCode, cause?: unknown): GaiosError {
    const { groupIdx } = this.#group;
    return new GaiosError(code, undefined, { facts: { groupIdx }, cause });
  }
}
