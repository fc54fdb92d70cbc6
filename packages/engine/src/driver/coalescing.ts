/**
 * Lets many groups take their steady-state step together (core steady-state.ts). All groups that propose in a turn send
 * one message to the followers that they need, and each follower answers with one message when all of its writes are
 * durable. Each group still counts its own votes.
 *
 * A follower handles the step of any group that is not settled as an `Accept`. Lost messages are made up for by the
 * leader of each group, which repeats what is not accepted.
 */

import type { Identity } from '@gaios/sm-base';
import {
  acceptOf,
  appended,
  NONE,
  type CoalescedMessage,
  type CoalescedMessageOf,
  type GroupMessage,
  type GroupProposal,
  type NextInstance,
  type Proposed,
  type Speaker,
  type Vote,
} from '@gaios/core';
import type { GroupCommit } from './group-commit.ts';
import type { OutboxLimits } from './outbox.ts';

export interface CoalescedGroup {
  readonly groupIdx: number;
  readonly life: number;
  readonly gid: number;
  readonly isStopped: boolean;
  /** Proposes the next instance, and gathers the write of the own vote. Undefined: the group has other work to do. */
  propose(bytesMax: number): Pick<Proposed, 'next' | 'to'> | undefined;
  /** Accepts the next instance, and gathers the write. Returns false if the group must handle an `Accept` instead. */
  accept(from: Speaker, gid: number, next: NextInstance): boolean;
  /** Counts the votes of several nodes for the same instance. */
  count(voters: readonly Speaker[], gid: number, vote: Vote): void;
}

export interface CoalescingParts {
  readonly self: Identity;
  readonly commits: Pick<GroupCommit, 'whenDurable'>;
  readonly limits: Pick<OutboxLimits, 'payloadBytesMax' | 'bulkBytes'>;
  readonly groupAt: (groupIdx: number) => CoalescedGroup | undefined;
  readonly send: (to: readonly number[], message: CoalescedMessage) => void;
  /** Handles a message of a single group. */
  readonly receive: (from: Identity, message: GroupMessage) => void;
  /** Ends the turn at once. */
  readonly flush: () => void;
}

interface Step extends GroupProposal {
  readonly group: CoalescedGroup;
}

interface Batch {
  readonly to: readonly number[];
  steps: readonly Step[];
}

const isSame = (some: readonly number[], others: readonly number[]): boolean => {
  if (some.length !== others.length) return false;
  for (let at = 0; at < some.length; at++) if (some[at] !== others[at]) return false;
  return true;
};

const isSameVote = (one: Vote, other: Vote): boolean =>
  one.instanceId === other.instanceId && one.ballot === other.ballot && one.checksum === other.checksum;

/** The most that a `CoalescedAccept` says of a group besides the value. */
const GROUP_BYTES = 40;
/**
 * Enough for a full batch of small proposals, which a step handles with less work for each. A payload exceeds
 * `payloadBytesMax` by this much at most.
 */
const VALUE_BYTES_MAX = 256 * 1024;

export class Coalescing {
  readonly #parts: CoalescingParts;
  /** What was proposed in this turn. Usually, all groups need the same followers. */
  #batches: readonly Batch[] = NONE;
  #bytes = 0;
  /** How often something came that own votes must not keep waiting. */
  #hurries = 0;
  /** The same number when the first step of `#batches` was proposed. */
  #hurriesAtFirst = 0;
  /** Own votes that are durable and not counted yet. */
  #own: readonly Step[] = NONE;

  constructor(parts: CoalescingParts) {
    this.#parts = parts;
  }

  /** Returns whether the group has proposed what it has. If not, take its effects. */
  propose(group: CoalescedGroup): boolean {
    const { limits } = this.#parts;
    const proposed = group.propose(Math.min(limits.bulkBytes, VALUE_BYTES_MAX));
    if (proposed === undefined) return false;
    const { next, to } = proposed;
    if (this.#batches.length === 0) this.#hurriesAtFirst = this.#hurries;
    const batch = this.#batchFor(to);
    const { groupIdx, life, gid } = group;
    batch.steps = appended(batch.steps, { group, groupIdx, life, gid, step: next });
    this.#bytes += next.value.length + GROUP_BYTES;
    if (this.#bytes >= limits.payloadBytesMax) this.ship();
    return true;
  }

  #batchFor(to: readonly number[]): Batch {
    for (const batch of this.#batches) if (isSame(batch.to, to)) return batch;
    const batch = { to, steps: NONE };
    this.#batches = appended(this.#batches, batch);
    return batch;
  }

  /** Sends what was proposed. Called at the end of a turn, before its writes are committed. */
  ship(): void {
    const batches = this.#batches;
    if (batches.length === 0) return;
    this.#batches = NONE;
    this.#bytes = 0;
    const { commits, send } = this.#parts;
    let isAwaited = true;
    for (const { to, steps } of batches) {
      if (to.length > 0) send(to, { kind: 'CoalescedAccept', proposals: steps });
      else isAwaited = false;
    }
    const hurries = this.#hurriesAtFirst;
    commits.whenDurable(() => this.#voted(batches, isAwaited && this.#hurries === hurries));
  }

  /**
   * The own votes are durable. They decide nothing before a follower has voted as well. So if no answer has come yet,
   * they are counted together with that: each group then has to be fetched from memory only once.
   */
  #voted(batches: readonly Batch[], isAwaited: boolean): void {
    this.#countOwn();
    for (const { steps } of batches) this.#own = this.#own.length === 0 ? steps : [...this.#own, ...steps];
    if (!isAwaited) this.#countOwn();
  }

  /**
   * Counts own votes as soon as they are durable. Call this before messages of single groups are handled, since they may
   * contain the vote that is missing, and when a group waits for its own vote before it proposes more.
   */
  hurry(): void {
    this.#hurries++;
    this.#countOwn();
  }

  #countOwn(): void {
    if (this.#own.length === 0) return;
    const own = this.#own;
    this.#own = NONE;
    for (const step of own) this.#countOne(step);
  }

  #countOne({ group, gid, step }: Step): void {
    group.count([this.#parts.self], gid, step);
  }

  receive(from: Identity, message: CoalescedMessage): void {
    if (message.kind === 'CoalescedAccept') this.#accept(from, message);
    else this.#count(from, message);
  }

  #accept(from: Identity, message: CoalescedMessageOf<'CoalescedAccept'>): void {
    const { commits, receive } = this.#parts;
    let accepted: readonly GroupProposal[] = NONE;
    let groups: readonly CoalescedGroup[] = NONE;
    for (const proposal of message.proposals) {
      const { groupIdx, life, gid, step } = proposal;
      const group = this.#groupOf(proposal);
      if (group?.accept(from, gid, step) === true) {
        groups = appended(groups, group);
        accepted = appended(accepted, proposal);
      } else receive(from, { groupIdx, ...(life === 0 ? {} : { life }), gid, message: acceptOf(step) });
    }
    if (accepted.length > 0) commits.whenDurable(() => this.#answer(from, accepted, groups));
  }

  #answer(from: Identity, accepted: readonly GroupProposal[], groups: readonly CoalescedGroup[]): void {
    // A group that has stopped meanwhile no longer votes. Its write may even have been discarded.
    const votes = groups.some(({ isStopped }) => isStopped)
      ? accepted.filter((_, at) => groups[at]?.isStopped === false)
      : accepted;
    if (votes.length > 0)
      this.#parts.send([from.nodeId], { kind: 'CoalescedAcceptReply', proposer: from.storageId, votes });
  }

  #count(from: Identity, message: CoalescedMessageOf<'CoalescedAcceptReply'>): void {
    const { self, groupAt, flush } = this.#parts;
    if (message.proposer !== self.storageId) return;
    this.#hurries++;
    const own = this.#own;
    this.#own = NONE;
    const both = [self, from];
    let at = 0;
    for (const { groupIdx, gid, step } of message.votes) {
      // Followers answer in the order in which the groups have proposed. Some may be missing.
      let mine = own[at];
      for (; mine !== undefined && mine.groupIdx !== groupIdx; mine = own[++at]) this.#countOne(mine);
      if (mine !== undefined) at++;
      const group = groupAt(groupIdx);
      const isOnePair = mine?.group === group && mine?.gid === gid && isSameVote(mine.step, step);
      if (mine !== undefined && !isOnePair) this.#countOne(mine);
      // A late vote may be for a former incarnation of the group. A new replica that hears a gid concludes that its
      // group already has a log, and would never bootstrap it.
      if (group?.gid === gid) group.count(isOnePair ? both : [from], gid, step);
    }
    for (; at < own.length; at++) this.#countOne(own[at] as Step);
    // This was the answer for all groups, so callers need not wait until the event loop has looked for more.
    flush();
  }

  #groupOf({ groupIdx, life }: GroupProposal): CoalescedGroup | undefined {
    const group = this.#parts.groupAt(groupIdx);
    return group?.life === life ? group : undefined;
  }
}
