/**
 * Finds dead letters, which can never again have any effect. Worlds that differ only in dead letters are the same
 * world, so these letters are removed at once. Each rule relies on something that never goes back and is itself
 * checked: the promise on a disk, a ballot that its owner has left for good (rule 2), or what a reign has counted or
 * concluded, as long as the reign lasts. model-reductions.test.ts compares searches with and without this reduction.
 *
 * | letter | is dead once |
 * | --- | --- |
 * | any answer at a ballot | its receiver no longer holds the ballot |
 * | a promise | this reign has counted it, or has its quorum and no change of configuration can make it ask again |
 * | an acceptance | all its instances are concluded, or have counted this vote |
 * | an answer that names nothing higher, and nothing chosen that is unknown here | at once, in this reign |
 * | `Release` | its receiver has promised more, or follows a higher ballot and cannot crash any more |
 * | `Prepare`, `Accept`, `ProposerSendSuccess` | its sender has left the ballot, and its receiver has promised more |
 * | a checkpoint | its receiver knows everything in it, and cannot forget it |
 * | any letter | its receiver is down for good |
 * | `SendNewValueReply` | it answers an earlier incarnation of its receiver |
 *
 * One effect is ignored. A late `Accept` or `ProposerSendSuccess` of an old ballot could remind a node to ask again, if
 * it has heard of more than it knows and has nobody left to ask. Without this effect, the letter counts as lost.
 */

import { mayVote, type Message, type MessageOf, type ReplicaState, type Speaker } from '@gaios/core';
import { storageIdOf, type Letter } from '../lab/lab.ts';
import { shippedIn } from './checkpoints.ts';
import type { ModelNode } from './model-node.ts';
import type { ModelSetup } from './setup.ts';

/** The rules that depend only on the receiver. */
export const isDeadLetter = (setup: ModelSetup, letter: Letter, node: ModelNode): boolean => {
  if (node.state === undefined && setup.gone.includes(node.nodeId)) return true;
  // Its next replica knows of no ballot.
  if (node.deletions > 0) return false;
  const checkpoint = shippedIn(letter);
  if (checkpoint !== undefined) return checkpoint.base.instanceId <= knownUpTo(setup, node);
  const { from, message } = letter;
  if (isAnswer(message)) return isDeadAnswer(setup, message, from, node);
  if (message.kind === 'Release') return isDeadRelease(setup, message.ballot, node);
  if (message.kind === 'SendNewValueReply') return message.boot !== node.boot || node.state === undefined;
  return false;
};

/** Whether a leader's letter is of no use to its receiver once its sender no longer holds the ballot. */
export const isOutranked = (setup: ModelSetup, { message }: Letter, node: ModelNode): boolean => {
  const { kind } = message;
  if (kind !== 'Prepare' && kind !== 'Accept' && kind !== 'ProposerSendSuccess') return false;
  if (!isBarred(setup, message.ballot, node)) return false;
  return kind === 'Prepare' || (message.chosenUpTo <= knownUpTo(setup, node) && !isWaiting(node));
};

/** Whether the sender of a letter has left the ballot for good (rule 2), for example because it has lost its disk. */
export const isLeft = ({ from, message }: Letter, node: ModelNode): boolean =>
  from.storageId !== diskOf(node) ||
  ('ballot' in message && !holds(node, message.ballot) && promisedOnDisk(node) >= message.ballot);

const diskOf = ({ nodeId, incarnation }: ModelNode): string => storageIdOf(nodeId, incarnation);

const ANSWERS = ['PrepareDryRunReply', 'PrepareReply', 'AcceptReply', 'ProposerSendSuccessReply'] as const;
type Answer = { [K in (typeof ANSWERS)[number]]: MessageOf<K> }[(typeof ANSWERS)[number]];
const answers: ReadonlySet<string> = new Set(ANSWERS);
const isAnswer = (message: Message): message is Answer => answers.has(message.kind);

const isDeadAnswer = (setup: ModelSetup, message: Answer, from: Speaker, node: ModelNode): boolean => {
  const { state } = node;
  if (promisedOnDisk(node) < message.ballot) return false;
  if (message.kind === 'PrepareDryRunReply') {
    return !(state?.proposer.ballot === message.ballot && state.proposer.role === 'dry-run');
  }
  if (state === undefined || !holds(node, message.ballot)) return true;
  if (message.chosenUpTo > state.learner.chosenUpTo) return false;
  if (message.kind === 'PrepareReply') return isDeadPromise(setup, message, from, state);
  // An acknowledgement matters only if something may be repeated.
  if (setup.bounds.timeouts > 0 || !state.proposer.announced.has(from.nodeId)) return false;
  if (message.kind === 'ProposerSendSuccessReply') return message.promised <= message.ballot;
  return (
    message.verdict === 'accepted' && message.instanceIds.every((id) => isCounted(state, id, from.nodeId))
  );
};

const isDeadPromise = (
  setup: ModelSetup,
  message: MessageOf<'PrepareReply'>,
  from: Speaker,
  { proposer, configuration }: ReplicaState,
): boolean => {
  if (message.verdict === 'chosen') return true;
  const known = proposer.promises.get(from.nodeId);
  if (message.verdict === 'promised' && known?.storageId === from.storageId && known.next === 0) return true;
  return proposer.role === 'leader' && !proposer.regathering && !mayChange(setup, configuration.version);
};

const isCounted = ({ learner, proposer }: ReplicaState, instanceId: number, from: number): boolean =>
  instanceId <= learner.chosenUpTo || (proposer.inflight.get(instanceId)?.acks.has(from) ?? false);

const isDeadRelease = (setup: ModelSetup, ballot: number, node: ModelNode): boolean => {
  const leader = node.state?.leader;
  if (leader === undefined) return false;
  const isFollowed = leader.nodeId !== 0 && leader.ballot === ballot;
  if (!isFollowed && isBarred(setup, ballot, node)) return true;
  return setup.bounds.crashes === 0 && node.wipes === 0 && leader.ballot > ballot;
};

/**
 * Whether a node will never again follow, promise or accept at this ballot: it has promised more, and remains a voter.
 */
const isBarred = (setup: ModelSetup, ballot: number, node: ModelNode): boolean =>
  promisedOnDisk(node) > ballot && votesForGood(setup, node);

const votesForGood = ({ wishes }: ModelSetup, node: ModelNode): boolean => {
  const { nodeId, state, wipes } = node;
  if (state === undefined || wipes > 0) return false;
  const speaker = { nodeId, storageId: diskOf(node) };
  if (state.configuration.version === 0 || !mayVote(state.configuration, speaker)) return false;
  return [...wishes.values()]
    .flat()
    .every((wish) => typeof wish === 'string' || wish.voters.includes(nodeId));
};

const mayChange = ({ wishes, duties }: ModelSetup, version: number): boolean =>
  duties > 0 ||
  [...wishes.values()].flat().some((wish) => typeof wish !== 'string' && wish.fromVersion >= version);

/** The instance up to which a node knows everything, and cannot forget it. */
const knownUpTo = ({ bounds }: ModelSetup, { state, disk }: ModelNode): number =>
  (bounds.crashes === 0 ? state?.learner.chosenUpTo : disk.meta?.chosenUpTo) ?? 0;

/** Whether a node has heard of more than it knows, and asks nobody for it. */
const isWaiting = ({ state }: ModelNode): boolean =>
  state !== undefined && state.learner.ask === undefined && state.learner.heard.size > 0;

const holds = ({ state }: ModelNode, ballot: number): boolean =>
  state?.proposer.ballot === ballot &&
  (state.proposer.role === 'preparing' || state.proposer.role === 'leader');

const promisedOnDisk = ({ disk }: ModelNode): number => disk.meta?.promised ?? 0;
