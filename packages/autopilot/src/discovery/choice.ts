/**
 * Decides what an empty node does about the replies of one round: join a cluster, agree to bootstrap one, or wait. Pure.
 *
 * A cluster is bootstrapped only on proof that there is none. So every address must answer, and say that it is empty. Each node
 * then backs the lowest token that it has seen, and a node bootstraps only with the backing of all that it has seen. Two nodes
 * with different lists therefore cannot both bootstrap, as long as their lists share a node.
 *
 * Only a node's own address may be silent to it, as without hairpin NAT. The other nodes ask there, and need an answer.
 */

import { areStrangers } from '@gaios/engine/internal';
import { isSameAddress } from '@gaios/sm-base';
import type { Answer, ProcessInfo } from './process-info.ts';
import type { Reply } from './discovery.ts';

export interface Round {
  readonly own: ProcessInfo;
  readonly replicas: number;
  /** Why `discover` has given no addresses. */
  readonly problem: string | undefined;
  /** `discover` has named this node. If it leaves out nodes that are starting, it may leave out a whole cluster. */
  readonly isDiscovered: boolean;
  /** The address that this node advertises, and the discovered names for it. */
  readonly ownAddresses: readonly string[];
  /** Another node has reached this one at that address. */
  readonly isReached: boolean;
  /** From the addresses that were discovered lately, and from the nodes that have asked this one. */
  readonly replies: readonly Reply[];
}

export type Choice =
  | { readonly kind: 'join'; readonly clusterId: number; readonly leader: string }
  /** `isUnanimous`: all nodes back the same candidate. `needsBackup`: one of them has met a cluster. */
  | {
      readonly kind: 'back';
      readonly candidate: string;
      readonly isUnanimous: boolean;
      readonly needsBackup: boolean;
    }
  /** `isBesideData`: a node with data has answered. */
  | { readonly kind: 'wait'; readonly why: string; readonly isBesideData?: true };

const GONE_ADVICE =
  'If its host is gone for good, take that address out of `discover`. On Kubernetes, run `kubectl delete pod NAME --force` if its pod stays Terminating';

const FORWARDED_ADVICE =
  'This node has not found itself in `discover`. If a port is forwarded to it, set the option `address` to the outer IP address and port';

export const choose = (round: Round): Choice => {
  const answers = round.replies.flatMap(({ answer }) =>
    answer && answer.token !== round.own.token ? answer : [],
  );
  const members = answers.filter(({ member }) => member !== undefined);
  if (members.length > 0) return amongMembers(members);
  const nodes = [...new Map([round.own, ...answers].map((info) => [info.token, info])).values()];
  const why = whyNoBootstrap(round, nodes);
  if (why !== undefined) return { kind: 'wait', why };
  const [candidate = ''] = nodes.map(({ token }) => token).toSorted();
  return {
    kind: 'back',
    candidate,
    isUnanimous: nodes.every(({ empty }) => empty?.backs === candidate),
    needsBackup: nodes.some(({ empty }) => empty?.hasMet === true),
  };
};

const amongMembers = (members: readonly Answer[]): Choice => {
  const led = members.flatMap(({ address, member, leader, version = 0 }) =>
    member === undefined || leader === undefined ? [] : { address, member, leader, version },
  );
  const [newest] = led.toSorted((a, b) => b.version - a.version);
  if (newest === undefined) {
    const why = `the node at ${members[0]?.address} has data, and its cluster has no leader. If most of its voters are gone for good, see docs/recovery.md, "A quorum is lost for good"`;
    return { kind: 'wait', why, isBesideData: true };
  }
  const clone = led.find(
    ({ member, leader }) => member.storageId === newest.member.storageId && leader !== newest.leader,
  );
  if (clone !== undefined) {
    const why = `the nodes at ${newest.address} and ${clone.address} are clones of one data folder (docs/self-managing.md, "Two clusters")`;
    return { kind: 'wait', why };
  }
  const other = led.find(({ member }) => areStrangers(member, newest.member));
  if (other === undefined) return { kind: 'join', clusterId: newest.member.clusterId, leader: newest.leader };
  const why = `the nodes at ${newest.address} and ${other.address} belong to two different clusters. Stop the nodes of one of them (docs/self-managing.md, "Two clusters")`;
  return { kind: 'wait', why };
};

const whyNoBootstrap = (
  { own, replicas, problem, isDiscovered, ownAddresses, isReached, replies }: Round,
  nodes: readonly ProcessInfo[],
): string | undefined => {
  if (problem !== undefined) return problem;
  const manual = replies.find(({ isManual }) => isManual);
  if (manual !== undefined)
    return `the node at ${manual.address} runs without \`discover\`. Restart it with that option`;
  const busy = nodes.find(({ empty }) => empty === undefined);
  if (busy !== undefined) return `the node at ${busy.address} is opening or restoring its data`;
  const isOwn = ({ address }: Reply | ProcessInfo): boolean =>
    ownAddresses.some((each) => isSameAddress(each, address));
  const unanswered = replies.filter(({ answer }) => answer === undefined);
  const silent = unanswered.find((reply) => !isOwn(reply));
  const ownSilent = unanswered.find(isOwn);
  if (silent !== undefined)
    return `${silent.address} does not answer (${silent.problem}). It may have the data of a cluster, so no new one is bootstrapped. ${isDiscovered || ownSilent ? GONE_ADVICE : FORWARDED_ADVICE}`;
  const others = nodes.filter(({ token }) => token !== own.token);
  if (ownSilent !== undefined && (!isReached || others.length === 0 || others.some(isOwn)))
    return `this node does not reach itself at its own address ${ownSilent.address} (${ownSilent.problem}), as happens without hairpin NAT. It waits until other nodes, each with an address of its own, reach it there`;
  const vetoed = nodes.find(({ empty }) => empty?.veto !== undefined);
  if (vetoed !== undefined)
    return `no cluster is bootstrapped, because the node at ${vetoed.address} ${vetoed.empty?.veto}`;
  if (!isDiscovered)
    return '`discover` does not name this node yet. It must name nodes that are not ready, too. On Kubernetes, use a headless Service with `publishNotReadyAddresses: true`';
  if (nodes.length < replicas)
    return `bootstrapping a cluster takes ${replicas} nodes (the option \`replicas\`), and ${nodes.length} ${nodes.length === 1 ? 'is' : 'are'} running`;
  return undefined;
};
