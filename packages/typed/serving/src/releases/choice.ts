/**
 * One attempt to make a node's own release the target (docs/internals/machines.md, "Releases"). Any node may make it: its
 * entry is void if the target has changed since the attempt began.
 */

import { encodeState } from '@gaios/codec';
import { highestCost, type MachineTarget } from '@gaios/handles/internal';
import type { ServedGroup } from '@gaios/engine/internal';
import {
  type ReleaseWait,
  type MachinesContext,
  nodesInWords,
  OWN_WORK,
  type Decision,
  RELEASES_SM_ID,
  type RegistryEntry,
} from '@gaios/services/internal';
import type { AllGroups } from '../machines/trials/all-groups.ts';
import type { TrialRequests } from '../machines/trials/trial-requests.ts';
import type { PeerReleases, ReleaseSurvey } from './peer-releases.ts';
import type { ReleasedMachines } from './released-machines.ts';
import { tryEverywhere, unconfirmed, type Trial } from './trials.ts';

export interface ChoiceParts {
  readonly context: MachinesContext;
  readonly released: ReleasedMachines;
  readonly groups: AllGroups;
  readonly trials: TrialRequests;
  readonly peers: PeerReleases;
}

export interface Outcome {
  readonly waiting?: ReleaseWait | undefined;
  /** Some machine was found to run a class. */
  readonly isAdoption?: boolean;
  /** What it waits for may change without an event. */
  readonly asksAgain?: boolean;
}

/** `last` is what the attempt before has waited for. Any `decision` approves a manual upgrade. Rejects as a read or a proposal in group 0 does. */
export const choose = async (
  parts: ChoiceParts,
  last?: ReleaseWait,
  decision?: Decision,
): Promise<Outcome> => {
  const outcome = await attempt(parts, last, decision);
  return outcome.waiting === undefined
    ? outcome
    : { ...outcome, waiting: withUnreachable(parts, outcome.waiting) };
};

const attempt = async (
  parts: ChoiceParts,
  last: ReleaseWait | undefined,
  decision: Decision | undefined,
): Promise<Outcome> => {
  const { context, released, groups, peers } = parts;
  const { own, registry } = released;
  await readRegistry(context);
  const after = registry.number;
  const { isTarget } = released;
  const { members, voters } = groups.nodeIds;
  const survey = await peers.survey(members);
  const asksAgain = members.some((id) => survey.get(id) === undefined && context.peers.liveness.isUp(id));
  if (isTarget && decision?.confirm !== true) return endAdoption(parts, survey, after);

  const isDown = (nodeId: number): boolean => survey.get(nodeId) === undefined;
  const isExcused = (nodeId: number): boolean => decision?.without.includes(nodeId) === true;
  const lacks = (nodeId: number): boolean =>
    survey.get(nodeId)?.hash !== own.hash && !(isDown(nodeId) && isExcused(nodeId));
  // A new cluster must begin with a quorum. But a member without the option `machines` cannot run a release.
  const blocksFirst = (nodeId: number): boolean =>
    !isDown(nodeId) && (voters.includes(nodeId) ? lacks(nodeId) : survey.get(nodeId)?.hash === undefined);
  // A learner gets the code from the log, but would stall at an API level that its Gaios lacks.
  const mayLackLevel = (nodeId: number): boolean => {
    const { hash, level = 1 } = survey.get(nodeId) ?? {};
    return hash !== undefined && level < (own.level ?? 1);
  };
  const isManual = voters.some((nodeId) => survey.get(nodeId)?.holdsUpgrades === true);
  const approval = decision === undefined && isManual ? AWAITS_APPROVAL : undefined;
  const early =
    (after === 0
      ? deployment(members.filter(blocksFirst))
      : (deployment(voters.filter(lacks)) ?? approval)) ?? deployment(members.filter(mayLackLevel));
  if (early !== undefined) return { waiting: early, asksAgain };

  const ifAdoption = deployment(members.filter(lacks)) ?? approval;
  const isWanted = (): boolean => registry.number === after;
  const plan = { to: after + 1, firstIdx: last?.groupIdx, ifAdoption, decision, isWanted };
  const { made, blockedBy } = await tryEverywhere(parts, own, plan);
  if (!isWanted()) return attempt(parts, undefined, decision);
  const isAdoption = made.some(({ runsClass }) => runsClass !== undefined);
  if (blockedBy !== undefined)
    return { waiting: blockedBy, isAdoption, asksAgain: asksAgain || blockedBy !== ifAdoption };

  if (made.some(({ needsTrial }) => needsTrial)) {
    // During a long trial, the operator may have begun to go back.
    const now = await peers.survey(voters.filter((nodeId) => !lacks(nodeId) && !isExcused(nodeId)));
    const waiting = deployment([...now.keys()].filter((nodeId) => now.get(nodeId)?.hash !== own.hash));
    if (waiting !== undefined) return { waiting, isAdoption, asksAgain: true };
  }
  if (registry.adoption === 'underWay' && !isTarget) {
    // A group that has not adopted the last target needs this one.
    const needsThis = new Set(made.filter(({ runsClass }) => runsClass !== undefined).map(keyOf));
    const behind = notAdopted(parts, survey, needsThis).filter((nodeId) => !isExcused(nodeId));
    if (behind.length > 0) return waitForAdoption(parts, survey, behind);
  }
  const toConfirm = unconfirmed(made);
  if (toConfirm.length > 0 && decision?.confirm !== true)
    return { waiting: confirmation(parts, toConfirm), isAdoption };

  const confirmed = [
    ...new Set(made.flatMap((each) => (each.needsConfirmation === undefined ? [] : each.smId))),
  ];
  if (isTarget && confirmed.every((smId) => registry.keptFor(smId)?.confirmed.includes(smId))) return {};
  const number = 1 + made.reduce((highest, { version }) => Math.max(highest, version), after);
  const { hash, label, bytes } = own;
  const costs = [...own.classes.keys()].flatMap((smId) => {
    const cost = highestCost(made.filter((each) => each.smId === smId));
    return cost === undefined ? [] : { smId, cost };
  });
  const release = {
    number,
    hash,
    ...(label !== undefined && { label }),
    bytes,
    smIds: [...own.classes.keys()],
    confirmed,
    ...(costs.length > 0 && { costs }),
  };
  if (!(await proposeToRegistry(context, { kind: 'target', after, release, isAdoption })))
    return attempt(parts, undefined, decision);
  context.telemetry.log('info', 'a release is the new target', { number, hash, label, isAdoption });
  return {};
};

const endAdoption = async (parts: ChoiceParts, survey: ReleaseSurvey, after: number): Promise<Outcome> => {
  const { context, released } = parts;
  if (released.registry.adoption !== 'underWay') return {};
  const behind = notAdopted(parts, survey, new Set());
  if (behind.length > 0) return waitForAdoption(parts, survey, behind);
  if (await proposeToRegistry(context, { kind: 'adopted', after }))
    context.telemetry.log('info', 'the cluster has adopted releases, and no longer needs `previous`', {});
  return {};
};

/** The members that may still need the classes for a machine of the registry, apart from those in `ignored`. */
const notAdopted = (
  { released }: ChoiceParts,
  survey: ReleaseSurvey,
  ignored: ReadonlySet<string>,
): number[] => {
  const counts = (each: MachineTarget): boolean =>
    released.registry.keptFor(each.smId) !== undefined && !ignored.has(keyOf(each));
  return [...survey].flatMap(([nodeId, answer]) =>
    answer?.hash === undefined || answer.needClasses.some(counts) ? nodeId : [],
  );
};

const keyOf = ({ groupIdx, smId }: MachineTarget): string => `${groupIdx}/${smId}`;

// What an attempt waits for

const AWAITS_APPROVAL: ReleaseWait = {
  reason: 'held',
  message: 'the release is held; put it in force with `gaios machine upgrade`',
  nodeIds: [],
};

const deployment = (nodeIds: readonly number[]): ReleaseWait | undefined =>
  nodeIds.length === 0
    ? undefined
    : {
        reason: 'deployment',
        message: `the release cannot take effect until it is running on ${nodesInWords(nodeIds)}`,
        nodeIds,
      };

/**
 * The wait for an operator's confirmation. One confirmation covers all of these trials, so its message lists them all.
 */
const confirmation = ({ released }: ChoiceParts, toConfirm: readonly Trial[]): ReleaseWait => {
  const texts = toConfirm.map(
    ({ smId, needsConfirmation }) => `${released.own.classes.get(smId)?.name}, ${needsConfirmation}`,
  );
  const message = `for ${[...new Set(texts)].join('. For ')}. To switch anyway, run \`gaios machine upgrade --confirm\``;
  const { groupIdx, smId } = toConfirm[0]!;
  return { reason: 'confirmation', message, nodeIds: [], groupIdx, smId };
};

const waitForAdoption = (
  { context }: ChoiceParts,
  survey: ReleaseSurvey,
  nodeIds: readonly number[],
): Outcome => {
  const obstacles = nodeIds.flatMap((nodeId) => {
    const obstacle = survey.get(nodeId)?.obstacle;
    return obstacle === undefined ? [] : `. Node ${nodeId} cannot delete its old log while ${obstacle}`;
  });
  const message = `the adoption of releases waits for a checkpoint on ${nodesInWords(nodeIds)}; keep the classes unchanged until then${obstacles.join('')}`;
  const asksAgain = nodeIds.some(
    (nodeId) => nodeId === context.nodeId || context.peers.liveness.isUp(nodeId),
  );
  return { waiting: { reason: 'adoption', message, nodeIds }, asksAgain };
};

/**
 * Adds to a wait which of its nodes this node cannot reach. Only nodes that share a group are connected, and any other
 * node looks as if it were down.
 */
const withUnreachable = ({ context }: ChoiceParts, wait: ReleaseWait): ReleaseWait => {
  const nodeIds = wait.nodeIds.filter((nodeId) => nodeId !== context.nodeId && !context.peers.has(nodeId));
  if (nodeIds.length === 0) return wait;
  const why = `This node cannot reach ${nodesInWords(nodeIds)}, which must be in group 0, too`;
  return { ...wait, message: `${wait.message}. ${why} (docs/membership.md)` };
};

// The registry

/** Afterwards, this node's registry has all that was recorded before the call. */
export const readRegistry = async (context: MachinesContext): Promise<void> => {
  await groupZero(context, false).read(OWN_WORK);
};

/** Resolves with whether the entry has counted. */
export const proposeToRegistry = async (context: MachinesContext, entry: RegistryEntry): Promise<boolean> => {
  const request = { smId: RELEASES_SM_ID, payload: encodeState(entry) };
  const options = { ...OWN_WORK, waitForRoom: true };
  return (await groupZero(context, true).proposals.propose<boolean>(request, options, true)).result;
};

/** @throws GaiosError if it refuses calls */
const groupZero = ({ groups, directory }: MachinesContext, forProposal: boolean): ServedGroup => {
  const group = groups.at(0);
  if (group === undefined) throw directory.absence(0);
  const refusal = group.refusal(forProposal);
  if (refusal !== undefined) throw refusal;
  return group;
};
