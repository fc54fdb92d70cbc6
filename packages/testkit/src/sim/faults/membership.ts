/**
 * Membership changes (docs/membership.md): every kind of operation, requested from any node at any time. They are rows
 * of the fault table, so that they are drawn, combined and shrunk like faults. Only runs with spare machines have them.
 * A row derives its random choices from `amount`.
 */

import type { ChangeOptions, MembershipOperation, TargetMember } from 'gaios/engine';
import { SeededRandom } from '../../ports/seeded-random.ts';
import { drawNodes, type FaultPlan, type FaultRow, type FaultyWorld } from './fault.ts';
import type { ChangeRequest, FaultyNode } from './faulty-world.ts';

/** Number of different courses that a change can take. */
const WAYS = 1_000_000;
/** Maximum number of voters. Small clusters simulate quickly, and are enough for every special case of a change. */
const VOTERS_MAX = 5;

/** The context in which one operation is chosen. */
interface Choice {
  readonly world: FaultyWorld;
  readonly random: SeededRandom;
  readonly groupIdx: number;
  /** All nodes, beginning with the one that the plan names. */
  readonly nodes: readonly number[];
  readonly members: readonly TargetMember[];
}

type Wanted = MembershipOperation | undefined;

const idsOf = (members: readonly TargetMember[], role?: 'voter' | 'learner'): number[] =>
  members.filter((member) => role === undefined || member.role === role).map(({ nodeId }) => nodeId);

/** Usually one of `some`, but sometimes any node: invalid requests must be refused. */
const oneOf = ({ random, nodes }: Choice, some: readonly number[]): number =>
  some.length === 0 || random.chance(0.05) ? random.pick(nodes) : random.pick(some);

const outside = ({ nodes, members }: Choice): number[] =>
  nodes.filter((nodeId) => !idsOf(members).includes(nodeId));

const addressOf = (nodeId: number, random: SeededRandom): string =>
  random.chance(0.02) ? 'nowhere' : `memory:${nodeId}`;

/**
 * Chooses the node that is to join. Usually it gets an empty folder, before or after it is added. Sometimes it keeps
 * its present disk.
 */
const joiner = (choice: Choice): number => {
  const { world, random, groupIdx } = choice;
  const nodeId = oneOf(choice, outside(choice));
  const node = world.node(nodeId);
  const isMember = idsOf(choice.members).includes(nodeId);
  const mayBeEmptied = !isMember && !world.roster.isNeeded(nodeId);
  const asItIs = !world.roster.isFormer(node, groupIdx) && random.chance(0.5);
  const start = (): void => {
    if (node.isAway || (node.isUp && asItIs)) return;
    if (!world.roster.isBound(node, groupIdx) && world.roster.mayLose(nodeId)) {
      world.roster.forgot(nodeId);
      world.operator.setUp(node);
    }
  };
  if (random.chance(0.1)) return nodeId;
  if (!mayBeEmptied) {
    if (node.off) start();
  } else if (random.chance(0.5)) start();
  else world.clock.setTimer(random.between(0, 300), start);
  return nodeId;
};

const target = (choice: Choice): TargetMember[] => {
  const { random, nodes, members } = choice;
  const stay = nodes.filter((nodeId) => random.chance(idsOf(members).includes(nodeId) ? 0.7 : 0.4));
  let voters = 0;
  const wanted = stay.map((nodeId): TargetMember => {
    const isVoter = voters < VOTERS_MAX && !random.chance(0.15);
    if (isVoter) voters++;
    return { nodeId, address: `memory:${nodeId}`, role: isVoter ? 'voter' : 'learner' };
  });
  for (const nodeId of stay)
    if (!idsOf(members).includes(nodeId)) joiner({ ...choice, nodes: [nodeId], members: [] });
  return wanted;
};

const operations = {
  addMember: (choice): Wanted => {
    if (idsOf(choice.members, 'voter').length >= VOTERS_MAX) return undefined;
    const nodeId = joiner(choice);
    return { kind: 'addMember', nodeId, address: addressOf(nodeId, choice.random) };
  },
  addLearner: (choice): Wanted => {
    const nodeId = joiner(choice);
    return { kind: 'addLearner', nodeId, address: addressOf(nodeId, choice.random) };
  },
  removeMember: (choice): Wanted => ({ kind: 'removeMember', nodeId: oneOf(choice, idsOf(choice.members)) }),
  changeMember: (choice): Wanted => {
    const from = oneOf(choice, idsOf(choice.members));
    const nodeId = joiner(choice);
    return { kind: 'changeMember', from, to: { nodeId, address: addressOf(nodeId, choice.random) } };
  },
  promote: (choice): Wanted => ({ kind: 'promote', nodeId: oneOf(choice, idsOf(choice.members, 'learner')) }),
  demote: (choice): Wanted => ({ kind: 'demote', nodeId: oneOf(choice, idsOf(choice.members, 'voter')) }),
  changeAddress: (choice): Wanted => {
    const nodeId = oneOf(choice, idsOf(choice.members));
    const isTaken = choice.random.chance(0.05);
    const address = isTaken
      ? `memory:${choice.random.pick(choice.nodes)}`
      : `moved${choice.random.below(WAYS)}:${nodeId}`;
    return { kind: 'changeAddress', nodeId, address };
  },
  changeMembership: (choice): Wanted => ({ kind: 'changeMembership', target: target(choice) }),
  takeBack: (): Wanted => ({ kind: 'takeBack' }),
} satisfies Record<string, (choice: Choice) => Wanted>;

type Way = keyof typeof operations;

/** All kinds are drawn in the same way: the node that is asked, the timeout, and a seed for the rest. */
const draw: FaultRow['draw'] = (random, shape) => ({
  durationMs: random.pick([300, 1_000, 3_000, 8_000]),
  nodes: drawNodes(random, shape, 1),
  amount: random.below(WAYS),
});

const begin = (
  world: FaultyWorld,
  { nodes: [first = 0], amount, durationMs }: FaultPlan,
  operationOf: (choice: Choice) => Wanted,
  way?: ChangeRequest['way'],
): (() => void) | undefined => {
  const { roster, operator, clock } = world;
  if (!world.changes || !roster.isFounded) return undefined;
  const random = new SeededRandom(amount);
  const groupIdx = random.below(world.groupCount);
  const { members, version } = roster.configuration(groupIdx);
  const nodes = [first, ...world.nodeIds.filter((nodeId) => nodeId !== first)];
  const at = askedNode(world, groupIdx, nodes, random, way === 'leave');
  if (at === undefined) return undefined;
  const choice: Choice = { world, random, groupIdx, nodes, members };
  const operation =
    way === 'leave' ? ({ kind: 'removeMember', nodeId: at.nodeId } as const) : operationOf(choice);
  if (operation === undefined) return undefined;
  const controller = new AbortController();
  if (random.chance(0.05)) clock.setTimer(random.between(0, durationMs), () => controller.abort());
  const options: ChangeOptions = {
    timeoutMs: durationMs,
    signal: controller.signal,
    ...(random.chance(0.15) ? { force: true } : {}),
    ...(random.chance(0.2) ? { version: random.chance(0.8) ? version : version + 1 } : {}),
  };
  const plan = { groupIdx, operation, at, options };
  return operator.ask(way === undefined ? plan : { ...plan, way }) ? () => {} : undefined;
};

/** Usually a running member, but sometimes a running node that is not a member. */
const askedNode = (
  world: FaultyWorld,
  groupIdx: number,
  nodes: readonly number[],
  random: SeededRandom,
  isItself: boolean,
): FaultyNode | undefined => {
  const up = nodes.map((nodeId) => world.node(nodeId)).filter(({ isUp }) => isUp);
  const members = up.filter(({ nodeId }) => world.roster.isMember(nodeId, groupIdx));
  const stranger = !isItself && random.chance(0.05) ? up.find((node) => !members.includes(node)) : undefined;
  return stranger ?? members[0];
};

const row = (kind: Way, does: string, weight: number): FaultRow => ({
  does: `${does}; durationMs: timeout of the call`,
  weight,
  draw,
  begin: (world, plan) => begin(world, plan, operations[kind]),
});

export const membershipFaults = {
  addMember: row('addMember', 'adds a voter, usually a new node with an empty folder', 6),
  removeMember: row('removeMember', 'removes a member, possibly the node that is asked or the leader', 6),
  changeMember: row('changeMember', 'replaces a member by a new one', 4),
  addLearner: row('addLearner', 'adds a learner', 3),
  promote: row('promote', 'turns a learner into a voter', 4),
  demote: row('demote', 'turns a voter into a learner', 3),
  changeAddress: row('changeAddress', 'changes the address of a member', 2),
  changeMembership: row('changeMembership', 'replaces the whole membership by a random one', 4),
  takeBack: row('takeBack', 'returns from a joint configuration to the previous one', 2),
  leave: {
    does: 'a node leaves a group; durationMs: timeout of the call',
    weight: 2,
    draw,
    begin: (world, plan) => begin(world, plan, operations.removeMember, 'leave'),
  },
  changeAllGroups: {
    does: 'changes the membership of all groups at once; durationMs: timeout of the call',
    weight: 2,
    draw,
    begin: (world, plan) =>
      begin(
        world,
        plan,
        (choice) =>
          choice.random.pick([operations.addMember, operations.removeMember, operations.promote])(choice),
        'changeAllGroups',
      ),
  },
} satisfies Record<string, FaultRow>;
