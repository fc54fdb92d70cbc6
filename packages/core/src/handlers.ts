/** What a replica does with each message, one row per kind. docs/internals/protocol.md describes the same table. */

import type { Acceptor } from './acceptor/acceptor.ts';
import type { Auditor } from './learner/auditor.ts';
import { ballotNode } from './protocol/ballot.ts';
import { isInitial } from './protocol/configuration.ts';
import type { Follower } from './follower.ts';
import type { Forwarding } from './requests/forwarding.ts';
import type { Leader } from './leader.ts';
import type { LearnServer } from './learner/learn-server.ts';
import type { Learner } from './learner/learner.ts';
import type { Lease } from './acceptor/lease.ts';
import type { MessageKind, MessageOf, Speaker } from './protocol/messages.ts';
import type { EffectBuffer } from './state/effect-buffer.ts';
import type { Pipeline } from './proposer/pipeline.ts';
import type { Proposer } from './proposer/proposer.ts';
import type { ReadIndexer } from './requests/read-index.ts';
import type { Relay } from './requests/relay.ts';
import type { ReplicaState } from './state/state.ts';
import type { Replication } from './proposer/replication.ts';
import type { VoterStatus } from './acceptor/voter-status.ts';

export type Handlers = { readonly [K in MessageKind]: (from: Speaker, message: MessageOf<K>) => void };

export interface HandlerParts {
  readonly state: ReplicaState;
  readonly out: EffectBuffer;
  readonly self: Speaker;
  readonly acceptor: Acceptor;
  readonly auditor: Auditor;
  readonly followerRole: Follower;
  readonly forwarding: Forwarding;
  readonly leaderRole: Leader;
  readonly learner: Learner;
  readonly lease: Lease;
  readonly pipeline: Pipeline;
  readonly proposer: Proposer;
  readonly readIndexer: ReadIndexer;
  readonly relay: Relay;
  readonly server: LearnServer;
  readonly replication: Replication;
  readonly voterStatus: VoterStatus;
  readonly audit: (from: Speaker, instanceId: number, checksum: number) => void;
}

export const handlersOf = (parts: HandlerParts): Handlers => {
  const { state, out, self, acceptor, auditor, followerRole, forwarding, leaderRole } = parts;
  const { learner, lease, pipeline, proposer, readIndexer, relay, server, replication, voterStatus, audit } =
    parts;
  /**
   * Handles a peer's report of which leader it follows, which may make the peer a relay. If the peer has a leader and
   * this replica's leader is down, the replica first stops following its own. That is done here because no `peerDown`
   * comes for a leader that already counted as down when its messages arrived.
   */
  const heardFollows = (peer: number, followed: number): void => {
    if (followed !== 0 && followerRole.liveLeader === 0) followerRole.leave();
    relay.heard(peer, followed, self.nodeId);
  };
  return {
    PrepareDryRun: (from, message) => {
      // Note that the candidate knows all instances before `message.from`. A voter that has missed the bootstrap of the
      // group finds out in this way that it is behind.
      learner.hear(from.nodeId, message.from - 1);
      if (!voterStatus.answersVotes(message.from)) return;
      const { liveLeader } = followerRole;
      const bond = followerRole.bondAgainst(from);
      const isTaken = bond !== 0 || ![0, from.nodeId].includes(proposer.fetcher);
      out.send(from.nodeId, acceptor.dryRun(from, message, liveLeader, isTaken));
      const isForLeader = liveLeader !== 0 && liveLeader !== from.nodeId;
      if (isForLeader) followerRole.refusedFor(state.leader.ballot, from.nodeId);
      else if (bond !== 0) followerRole.refusedFor(bond, from.nodeId);
    },
    PrepareDryRunReply: (from, message) => {
      heardFollows(from.nodeId, message.leader);
      const outcome = proposer.dryRunReply(from, message);
      const bond = outcome === 'quorum' ? lease.bondAgainst(self) : 0;
      if (bond !== 0) leaderRole.stepDown('bound to another leader');
      else if (outcome === 'quorum') proposer.prepare();
      else leaderRole.phase1(from, message.chosenUpTo, outcome);
    },
    Prepare: (from, message) => {
      if (!voterStatus.answersVotes(message.from)) return;
      const bond = followerRole.bondAgainst(from);
      const reply = acceptor.prepare(from, message, bond !== 0);
      if (reply.verdict === 'promised') out.vote(from.nodeId, reply);
      else out.send(from.nodeId, reply);
      if (reply.verdict === 'refused' && bond !== 0) followerRole.refusedFor(bond, from.nodeId);
    },
    PrepareReply: (from, message) => {
      const outcome = proposer.prepareReply(from, message);
      if (outcome === 'quorum') leaderRole.promised();
      else leaderRole.phase1(from, message.chosenUpTo, outcome);
    },
    Accept: (from, message) => {
      const isFree = followerRole.handleLeaderMessage(from, message);
      const first = message.entries.reduce((low, entry) => Math.min(low, entry.instanceId), Infinity);
      if (isFree && voterStatus.answersVotes(first)) {
        const reply = acceptor.accept(from, message);
        if (reply.verdict === 'accepted') {
          // Learn what is chosen before replying. A voter that the quorum does not need gets its `Accept` late
          // (proposer/thrifty.ts), and that message may say that the instances in it are already chosen. The reply then
          // acknowledges that as well, and the leader need not announce it again.
          followerRole.conclude(from, message);
          const { chosenUpTo, checksum } = state.learner;
          out.vote(from.nodeId, reply.chosenUpTo === chosenUpTo ? reply : { ...reply, chosenUpTo, checksum });
          if (lease.fortify(from, message.ballot)) lease.answer(from, message.ballot);
        } else out.send(from.nodeId, reply);
      }
      followerRole.learnFrom(from, message);
    },
    AcceptReply: (from, message) => {
      if (!leaderRole.isMyReign(message)) return;
      leaderRole.hearFollower(from, message);
      if (message.verdict === 'accepted') pipeline.acceptReply(from, message);
      if (message.verdict === 'refused') leaderRole.outbid(from, message.promised);
      leaderRole.conclude();
    },
    ProposerSendSuccess: (from, message) => {
      const isFree = followerRole.handleLeaderMessage(from, message);
      followerRole.learnFrom(from, message);
      // A replica that is bound to another leader sends no acknowledgement, so that the sender repeats the message.
      if (!isFree) return;
      // Learners fortify the leader, too. They may become voters, and count from then on.
      if (lease.isOn && voterStatus.isBound && !isInitial(state.configuration)) {
        // Raise the promise to the leader's ballot. The message proves that a quorum has promised this ballot, so a
        // lower promise is of no use any more.
        if (message.ballot > state.acceptor.promised) acceptor.promise(message.ballot, from.storageId);
        lease.fortify(from, message.ballot);
        lease.answer(from, message.ballot);
      }
      out.send(from.nodeId, {
        kind: 'ProposerSendSuccessReply',
        ballot: message.ballot,
        proposer: from.storageId,
        promised: state.acceptor.promised,
        chosenUpTo: state.learner.chosenUpTo,
        checksum: state.learner.checksum,
      });
    },
    ProposerSendSuccessReply: (from, message) => {
      if (!leaderRole.isMyReign(message)) return;
      leaderRole.hearFollower(from, message);
      lease.heardPromise(from, message.promised);
      leaderRole.outbid(from, message.promised);
    },
    Release: (from, message) => {
      lease.released(message.ballot, from.storageId);
      followerRole.released(from, message.ballot);
      if (lease.isOn) out.send(from.nodeId, { kind: 'ReleaseReply', ballot: message.ballot });
    },
    ReleaseReply: (from, message) => lease.releaseReply(from, message.ballot),
    Fortified: (from, message) => lease.fortifiedBy(from, message),
    RefusedFor: (from, { ballot }) => {
      const { stopped, proposer: own } = state;
      if (ballotNode(ballot) !== self.nodeId) return;
      // Tell the sender who leads if this node leads at that ballot, or at a later one that the sender has not heard
      // of.
      const leads = own.role === 'leader' && own.ballot >= ballot && stopped === undefined;
      if (leads) replication.greet(from.nodeId);
      // Otherwise release the ballot, with two exceptions. A ballot is not over while it is being prepared, or is just
      // being replaced by a higher one. And a ballot above the promise never belonged to this disk, unless the disk has
      // deleted an earlier replica of the group.
      else if (
        own.ballot !== ballot &&
        !lease.isKept(ballot) &&
        (voterStatus.isReturning || (ballot <= state.acceptor.promised && !voterStatus.isReplacing))
      ) {
        // Send the `Release` as a vote, so that the promise is on disk first. If a change of configuration that was
        // just learned has raised the promise, a crash could still undo that.
        out.vote(from.nodeId, { kind: 'Release', ballot });
      }
    },
    Transfer: (from, { ballot, chosenUpTo }) => {
      lease.released(ballot, from.storageId);
      followerRole.ended(ballot, from.storageId);
      learner.hear(from.nodeId, chosenUpTo);
      leaderRole.succeed(ballot, chosenUpTo);
    },
    ReleasedTo: (_from, { ballot }) => lease.released(ballot, ''),
    AskForLearn: (from, message) => {
      replication.asked(from.nodeId, message.from);
      server.askForLearn(from.nodeId, message.from);
      // Note that the sender has all instances before `message.from`. This may be the only way for this node to find
      // out that it is behind, if all voters that it knows are gone.
      learner.hear(from.nodeId, message.from - 1);
    },
    SendNowInstanceId: (from, message) => {
      heardFollows(from.nodeId, message.leader ?? 0);
      learner.sendNowInstanceId(from.nodeId, message);
    },
    ConfirmAskForLearn: (from, message) => server.confirmAskForLearn(from.nodeId, message.from),
    SendLearnValue: (from, message) => {
      const { chosenUpTo } = state.learner;
      const newest = learner.sendLearnValue(from.nodeId, message);
      // Step down if an instance that this node's ballot covers (from `proposer.from` on) was chosen at another ballot.
      // This node's ballot is then over (rule 5, phxpaxos S3).
      const { role, from: open } = state.proposer;
      const isForeign = newest >= open || state.learner.chosenUpTo > chosenUpTo;
      if (isForeign && (role === 'preparing' || role === 'leader')) {
        leaderRole.stepDown('learned a value chosen by another ballot');
      }
    },
    SendLearnValueAck: (from, message) => server.sendLearnValueAck(from.nodeId, message.upTo),
    SendNewValue: (from, message) => forwarding.sendNewValue(from, message),
    SendNewValueReply: (from, message) => {
      const refused = forwarding.sendNewValueReply(from, message) === 'not-leader';
      if (refused) followerRole.leave();
    },
    AskForReadIndex: (from, message) => readIndexer.askForReadIndex(from, message),
    ReadIndex: (from, message) => {
      const { leader } = state;
      const refused = readIndexer.readIndex(from, message) === 'not-leader';
      if (refused && leader.nodeId === from.nodeId) followerRole.leave();
    },
    ConfirmLeader: (from, message) => {
      if (voterStatus.isJoining) return;
      const { promised } = state.acceptor;
      const { ballot, round } = message;
      const answer = { ballot, proposer: from.storageId, round, promised };
      out.send(from.nodeId, { kind: 'ConfirmLeaderReply', ...answer });
    },
    ConfirmLeaderReply: (from, message) => {
      lease.probeAnswered(from, message);
      if (readIndexer.confirmLeaderReply(from, message)) leaderRole.outbid(from, message.promised);
    },
    CompareChecksum: (from, message) => {
      auditor.compareChecksum(from.nodeId, message.instanceId);
      audit(from, message.instanceId, message.checksum);
    },
    CompareChecksumReply: (from, message) => audit(from, message.instanceId, message.checksum),
  };
};
