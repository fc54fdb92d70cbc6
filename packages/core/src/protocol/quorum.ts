/**
 * Which sets of voters are a quorum of a configuration: a majority or, if the configuration is joint, a majority of
 * both sides. Instance 1 needs all initial voters, unless their disks are on record (`Configuration.founders`).
 * Otherwise a node with a wiped disk and one that lags could bootstrap a second history of the group.
 */

import { isInitial, isOnRecord, memberOf, type Configuration, type Member } from './configuration.ts';
import type { Speaker } from './messages.ts';
import { once } from '../util/once.ts';

export interface QuorumSystem {
  isQuorum(votes: ReadonlySet<number>): boolean;
}

const countVoters = (
  members: readonly Member[],
  votes: ReadonlySet<number>,
): [voted: number, all: number] => {
  let voted = 0;
  let all = 0;
  for (const { role, nodeId } of members) {
    if (role !== 'voter') continue;
    all++;
    if (votes.has(nodeId)) voted++;
  }
  return [voted, all];
};

const majority = (members: readonly Member[], votes: ReadonlySet<number>): boolean => {
  const [voted, all] = countVoters(members, votes);
  return voted * 2 > all;
};

const unanimous = (members: readonly Member[], votes: ReadonlySet<number>): boolean => {
  const [voted, all] = countVoters(members, votes);
  return all > 0 && voted === all;
};

const majorityOf = once((members: readonly Member[]): QuorumSystem => ({
  isQuorum: (votes) => majority(members, votes),
}));

const jointOrInitial = once((configuration: Configuration): QuorumSystem => {
  const { members, outgoing = [], founders } = configuration;
  if (founders !== undefined) return majorityOf(members);
  if (isInitial(configuration)) return { isQuorum: (votes) => unanimous(members, votes) };
  return { isQuorum: (votes) => majority(members, votes) && majority(outgoing, votes) };
});

export const quorumSystem = (configuration: Configuration): QuorumSystem =>
  isInitial(configuration) || configuration.outgoing !== undefined
    ? jointOrInitial(configuration)
    : majorityOf(configuration.members);

/**
 * Whether a vote of this speaker counts: it must come from a voter, and from the disk that is bound to that voter (rule
 * 7). Before instance 1 no disk is bound. Then the disk on record counts, or any disk if there is no record.
 */
export const mayVote = (configuration: Configuration, speaker: Speaker): boolean => {
  const member = memberOf(configuration, speaker.nodeId);
  if (member === undefined) return false;
  const isVoter =
    member.role === 'voter' ||
    (configuration.outgoing?.some((old) => old.nodeId === speaker.nodeId && old.role === 'voter') ?? false);
  const mayBootstrap = configuration.founders === undefined || isOnRecord(configuration, speaker);
  return isVoter && (isInitial(configuration) ? mayBootstrap : member.storageId === speaker.storageId);
};
