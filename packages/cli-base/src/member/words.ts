/** Texts for the steps, quorums and progress of a membership change. */

import type { StepKind } from 'gaios/engine';
import type { WireProgress, WirePlan } from '../admin/wire.ts';

export const stepWords: Readonly<Record<StepKind, string>> = {
  prepare: 'add new nodes as learners, update addresses',
  addVoter: 'add the voter',
  dropVoter: 'drop the voter',
  enterJoint: 'enter the joint configuration',
  handOver: 'hand over leadership',
  leaveJoint: 'leave the joint configuration',
  takeBack: 'return to the old members',
  removeLearners: 'remove learners',
};

export type NodeReport = WirePlan['nodes'][number];
export type Side = WirePlan['stages'][number]['sides'][number];

/** Why a node does not count for a quorum; undefined if it does. */
export const lackOf = ({ nodeId, missing, behind }: NodeReport): string | undefined => {
  if (missing.length === 0) return undefined;
  if (missing.includes('answer')) return `node ${nodeId} does not answer`;
  const lacks = {
    answer: 'it does not answer',
    disk: 'its disk is not bound yet, which happens when it has caught up',
    newDisk:
      'it was a member before, and cannot vote again with its old data folder (`gaios status` of that node says what to do)',
    log: `it is ${behind} instances behind`,
  };
  return `node ${nodeId}: ${missing.map((each) => lacks[each]).join(', ')}`;
};

const sideWords = ({ voters, needed }: Side): string => `${needed} of ${voters.join(', ')}`;

type Words = {
  readonly [K in WireProgress['kind']]: (event: Extract<WireProgress, { kind: K }>) => string;
};

const words: Words = {
  planned: ({ plan: { steps } }) =>
    steps.length === 0 ? 'nothing to do' : `plan: ${steps.map(({ kind }) => stepWords[kind]).join('; ')}`,
  waiting: ({ step, unmet: { nodes, sides } }) => {
    const lacks = nodes.map((node) => lackOf(node) ?? `node ${node.nodeId}`);
    const quorums = sides.map((side) => `no live quorum (${sideWords(side)})`);
    return `waiting to ${stepWords[step]}: ${[...lacks, ...quorums].join('; ')}`;
  },
  leaderToAct: ({ step }) => `waiting for the leader to ${stepWords[step]}`,
  proposing: ({ step }) => `proposing to ${stepWords[step]}`,
  executed: ({ step }) => `done: ${stepWords[step]}`,
  settling: ({ executedAt }) =>
    `waiting for a quorum to execute the change; nodes so far: ${executedAt.length === 0 ? 'none' : executedAt.join(', ')}`,
};

export const progressWords = (event: WireProgress): string =>
  (words[event.kind] as Words['settling'])(event as Extract<WireProgress, { kind: 'settling' }>);
