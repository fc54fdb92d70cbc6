/** What becomes of the members that are down: what the autopilot does about them, or what an operator has to do. */

import { distinct } from '@gaios/backups/util/internal';
import { counted, nodesText } from '@gaios/sm-base/internal';
import type { NodeStatus } from '../api/node-types.ts';

type Managed = Pick<NodeStatus, 'autopilot' | 'absentLearners'>;

/** A heading, and then what the autopilot does and waits for. Empty without `discover`. */
export const autopilotLines = ({ autopilot, absentLearners = [] }: Managed): string[] => {
  if (autopilot === undefined) return [];
  const { state, steps, stepsLeft, waitsFor, absent } = autopilot;
  const nodeIds = absent.map(({ nodeId }) => nodeId);
  const learners = nodeIds.filter((nodeId) => absentLearners.includes(nodeId));
  const voters = nodeIds.filter((nodeId) => !absentLearners.includes(nodeId));
  return [
    `The autopilot is ${state === 'working' ? `changing ${counted(stepsLeft, 'group')}` : state}.`,
    ...steps.map(({ groupIdx, reason }) => `group ${groupIdx}: ${reason}`),
    ...waitsFor,
    ...(state === 'idle' && voters.length > 0
      ? [`the votes of ${nodesText(voters)} will move if the silence lasts`]
      : []),
    ...(learners.length > 0
      ? [
          `gone without a vote, and forgotten after \`tuning.replaceAfterMs\`: ${nodesText(learners)}. That needs no action`,
        ]
      : []),
  ];
};

/** For a cluster without `discover` in which all groups have a quorum. Names the members that no node reaches. */
export const nextSteps = (answers: readonly NodeStatus[]): string[] => {
  if (answers.some(({ autopilot }) => autopilot !== undefined)) return [];
  const groups = answers.flatMap((each) => each.groups);
  const members = distinct(groups.flatMap((group) => group.members.map(({ nodeId }) => nodeId)));
  // A node that refuses the link runs, and a notice says what to do about it.
  const running = new Set(
    answers.flatMap(({ nodeId, peers }) => [
      nodeId,
      ...peers.flatMap((peer) => (peer.state === 'up' || peer.state === 'refused' ? peer.nodeId : [])),
    ]),
  );
  const down = members.filter((nodeId) => !running.has(nodeId));
  if (down.length === 0) return [];
  const voters = groups.map((group) => group.members.filter(({ role }) => role !== 'learner'));
  const hasRoom = voters.every(
    (some) => some.length <= members.length - down.length || some.every(({ nodeId }) => running.has(nodeId)),
  );
  const each = down.length === 1 ? `${down[0]}` : 'NODE';
  const remedy = hasRoom
    ? `name all other nodes in --admin, and run \`gaios drain ${down.join(' ')}\`, then \`gaios member remove ${each}\``
    : `start a new one with the same id and address on an empty folder, but only if \`gaios disk check ${each}\` passes`;
  const [are, them] = down.length === 1 ? ['is', 'it'] : ['are', 'them'];
  // A change of members goes through one group after the other, so it would end halfway at a stalled one.
  const isStalled = groups.some(({ stall }) => stall !== undefined);
  return [
    `${nodesText(down)} ${are} down. Start ${them} again, or repair the network.`,
    isStalled
      ? 'End the stall before you remove or replace a node.'
      : `If a node is gone for good, ${remedy}.`,
  ];
};
