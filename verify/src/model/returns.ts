/**
 * A node that has left the group deletes its replica, and returns on the same disk (docs/internals/subsystems.md,
 * "Returning to a group"). The model has no directory. Its two entries are given, and the node may act on the old one at
 * any moment, as a node does whose group 0 lags.
 */

import { MembershipChanger, toTarget } from '@gaios/config-sm';
import { boundStorage, decodeChange, memberOf, type Configuration } from '@gaios/core';
import { decodeBatch } from '@gaios/sm-base';
import { storageIdOf } from '../lab/lab.ts';
import type { ModelNode } from './model-node.ts';
import type { ModelSetup } from './setup.ts';

/** Whether the news of its removal makes the node delete its replica (`hasLeft` in the node's reconciler). */
export const mayDelete = ({ returning }: ModelSetup, { nodeId, deletions, state }: ModelNode): boolean => {
  if (returning === undefined || deletions === 0 || state === undefined) return false;
  const { configuration } = state;
  return configuration.version <= returning.removedAt || memberOf(configuration, nodeId) === undefined;
};

/** Whether the real changer, asked to make the node a voter, would readmit its disk now. */
export const mayReadmit = (leader: ModelNode, returning: ModelNode): boolean => {
  const { configuration } = leader;
  const { nodeId } = returning;
  const target = toTarget(configuration.members).map((member) => ({ ...member, role: 'voter' as const }));
  const changer = new MembershipChanger({
    groupIdx: 1,
    request: { operation: { kind: 'changeMembership', target }, force: true, readmit: [storageIdOf(nodeId)] },
    startMs: 0,
    timeoutMs: 1,
    factsIntervalMs: 1,
    retryMs: 1,
  });
  const factsOf = ({ nodeId: id, state, executedUpTo }: ModelNode) => {
    const chosenUpTo = state?.learner.chosenUpTo ?? 0;
    return [
      id,
      { storageId: storageIdOf(id), answers: state !== undefined, chosenUpTo, executedUpTo },
    ] as const;
  };
  const nodes = new Map([leader, returning].map(factsOf));
  changer.configured(configuration);
  changer.facts({ leader: leader.nodeId, chosenUpTo: leader.executedUpTo, nodes });
  return changer.take().propose?.readmits !== undefined;
};

/** M9. `other` is any node at the moment of the deletion. */
export const checkDeletion = ({ returning }: ModelSetup, other: ModelNode): string | undefined => {
  const { configuration } = other;
  if (returning === undefined || configuration.version <= returning.removedAt) return undefined;
  if (boundStorage(configuration, returning.nodeId) === '') return undefined;
  return `node ${returning.nodeId} deletes its replica, whose disk is bound`;
};

/** M3. `after` follows from `before` by this value. */
export const checkBinding = (
  before: Configuration,
  after: Configuration,
  value: Uint8Array,
): string | undefined => {
  const back = after.members.find(({ storageId }) => before.formerDisks?.includes(storageId));
  if (back === undefined) return undefined;
  const isNamed = decodeBatch(value).proposals.some(
    ({ payload }) => decodeChange(payload)?.readmits === back.storageId,
  );
  return isNamed
    ? undefined
    : `the former disk of node ${back.nodeId} is bound by a change that does not readmit it`;
};

/** M8. Only voters are asked for promises, so the promise of a former disk is from before it left. */
export const checkPromises = (
  { state: before }: ModelNode,
  { nodeId, state }: ModelNode,
): string | undefined => {
  if (before === undefined || state?.proposer.ballot !== before.proposer.ballot) return undefined;
  for (const [voter, { storageId }] of state.proposer.promises) {
    const isBack = boundStorage(state.configuration, voter) === storageId;
    if (isBack && before.configuration.formerDisks?.includes(storageId) === true)
      return `node ${nodeId} counts a promise that node ${voter} gave before it left`;
  }
  return undefined;
};
