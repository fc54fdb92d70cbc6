/** Bugs of a cluster that manages itself. The first five are mistakes that other systems have made. */

import type { Mutation } from '../../mutation/loader.ts';
import type { EpisodeName } from '../../platform/episodes.ts';
import type { Plan } from '../../platform/plan.ts';
import { autopilot, bug, engine, node, probe, type PlantedBug } from '../bug.ts';

export const TUNING = {
  heartbeatIntervalMs: 330,
  silentAfterMs: 5_000,
  replaceAfterMs: 15_000,
  smallGroupBytes: 1_000_000,
};

/** The cheapest cluster. */
const PLAIN: Partial<Plan> = {
  replicas: 3,
  pods: 3,
  groupCount: 1,
  largeGroups: [],
  hasDisks: false,
  closesAtSignal: true,
  isOrderly: false,
  hasBackups: false,
  isSlow: false,
  isEverywhere: false,
  forwarding: { withoutHairpin: 0, virtualIpMoves: 0 },
  tuning: TUNING,
};

/** The stall is not in group 0. */
const STALLED: Partial<Plan> = { groupCount: 2, canaryAt: 1 };

export const by = (
  episode: EpisodeName,
  given: Partial<Plan>,
  does: string,
  ...change: Mutation[]
): PlantedBug =>
  bug('autopilot', does, { by: 'platform', episode, given: { ...PLAIN, ...given } }, ...change);

const policy = autopilot('autopilot/policy');
const permits = autopilot('autopilot/permits');
const handOver = autopilot('autopilot/hand-over');
const joining = autopilot('autopilot/joining');

export const autopilotBugs = {
  'dead-voter-dropped': by(
    'long absence',
    {},
    'a silent voter loses its vote although no node takes it',
    {
      file: policy,
      find: 'fixed: group.voters.filter((nodeId) => !replaced.includes(nodeId)),',
      replace: 'fixed: group.voters.filter((nodeId) => !absent.includes(nodeId)),',
    },
    {
      file: policy,
      find: 'promoted.length > 0 && `giving',
      replace: 'promoted.length + demoted.length > 0 && `giving',
    },
  ),
  'restarting-node-forgotten': by('flapping node', { pods: 4 }, 'a node is forgotten after a few seconds', {
    file: autopilot('autopilot/roster'),
    find: 'lastedMs >= this.#limits.replaceAfterMs ||',
    replace: 'lastedMs >= this.#limits.silentAfterMs ||',
  }),
  'removed-node-joins-again': by('removal', { pods: 4 }, 'a node that an operator has removed joins anew', {
    file: autopilot('autopilot/neighbours'),
    find: "? 'forgotten' : 'removed';",
    replace: "? 'forgotten' : 'forgotten';",
  }),
  'hand-over-without-end': by(
    'all nodes stop',
    { hasDisks: true, asksNode: true, graceMs: 90_000 },
    'nodes that all stop at once wait for each other to take their votes',
    { file: permits, find: 'return isSomeoneComing || ', replace: 'return true || ' },
    {
      file: handOver,
      find: 'nowMs < this.#beganMs + handOverMs',
      replace: 'nowMs < Infinity + handOverMs',
    },
  ),
  'zones-forgotten': by('rollout', { pods: 5, zones: 3, groupCount: 2 }, 'votes move regardless of zones', {
    file: policy,
    find: 'assign(facts.nodes, ',
    replace: 'assign(facts.nodes.map(({ nodeId }) => ({ nodeId })), ',
  }),
  'bootstrap-beside-silence': by(
    'new nodes alone',
    { tuning: { ...TUNING, silentAfterMs: 2_000 } },
    'empty nodes bootstrap a cluster beside a silent address',
    {
      file: autopilot('discovery/choice'),
      find: 'if (silent !== undefined)',
      replace: 'if (silent !== undefined && replicas < 0)',
    },
  ),
  'bootstrap-on-an-old-lookup': by(
    'lookups end after a wrong answer',
    {},
    'empty nodes bootstrap a cluster without a fresh lookup',
    {
      file: autopilot('discovery/empty-node'),
      find: 'isConfirmed = lookup.beganMs >=',
      replace: 'isConfirmed = beganMs >=',
    },
    { file: autopilot('discovery/empty-node'), find: 'if (!isRecent || ', replace: 'if (' },
  ),
  'dialled-address-taken-as-own': by(
    'new nodes alone',
    { forwarding: { withoutHairpin: 1, virtualIpMoves: 1 }, hidesAndCuts: true },
    'a node takes every address at which it was dialled as its own, also a virtual IP',
    {
      file: autopilot('discovery/discovery'),
      find: 'if (isSameAddress(asker?.dialled,',
      replace: 'this.ownAddresses.add(`dialled ${asker?.dialled}`);\nif (isSameAddress(asker?.dialled,',
    },
    {
      file: autopilot('discovery/empty-node'),
      find: 'ownAddresses = ownAddress.spellings;',
      replace: 'ownAddresses = addresses.filter((each) => discovery.ownAddresses.has(`dialled ${each}`));',
    },
  ),
  'unproven-address-recorded': by(
    'restart before DNS',
    {},
    'the cluster records whatever address a node advertises',
    {
      file: autopilot('autopilot/roster'),
      find: ' && this.#isProven(nodeId, presence.address)',
      replace: '',
    },
  ),
  'guessed-address-kept': by(
    'restart before DNS',
    {},
    'a member keeps the address that it has guessed without DNS',
    { file: autopilot('autopilot/neighbours'), find: 'await this.#ownAddress.update();', replace: '{}' },
  ),
  'ready-before-the-votes': by(
    'rollout',
    { groupCount: 2, largeGroups: [1], bytesPerMs: 300 },
    'a new node is ready before it holds the votes that were waiting for it',
    {
      file: permits,
      find: 'groups.find(lacksVoter);',
      replace: 'groups.find(({ voters }) => voters.length < 2);',
    },
  ),
  'stop-before-the-hand-over': by('scale down', { pods: 7 }, 'a node stops before its votes have moved', {
    file: handOver,
    find: 'if (waits && nowMs',
    replace: 'if (waits && nowMs < 0 && nowMs',
  }),
  'ready-before-execution': by(
    'scale up',
    { isSlow: true },
    'a new node is ready while it still executes the log',
    {
      file: joining,
      find: ' || !isCurrent) return',
      replace: ') return',
    },
    { file: joining, find: 'if (behind === undefined)', replace: 'if (behind !== -1)' },
  ),
  'stop-during-an-election': by(
    'stop after a loss',
    { pods: 4, tuning: { ...TUNING, silentAfterMs: 2_000 } },
    'a node that stops gives up its hand-over while group 0 elects a leader',
    {
      file: handOver,
      find: 'if (waits && nowMs',
      replace: 'if (waits && this.#orders.fresh && this.#orders.mayCome && nowMs',
    },
  ),
  'hand-over-cut-short': by(
    'scale down',
    { pods: 6, groupCount: 2, largeGroups: [1], bytesPerMs: 40, graceMs: 90_000 },
    'two of three voters stop in the middle of a copy',
    { file: handOver, find: '(needing.length > 0 ? PATIENCE : 1)', replace: '1' },
  ),
  'ready-without-a-sample': by(
    'incompatible image',
    { groupCount: 2, canaryAt: 1, pods: 4 },
    'a new node is ready before it has run any group but group 0',
    {
      file: autopilot('autopilot/facts'),
      find: "if (node.phase !== 'new' || node.isEverywhere) return [];",
      replace: 'if (node.nodeId > 0) return [];',
    },
  ),
  'stalled-node-runs': by('incompatible image', {}, 'Node.run resolves on a new node that has stalled', {
    file: autopilot('autopilot/autopilot'),
    find: 'this.#joining.awaitsMachines',
    replace: 'this.#fitness.unfit.length > 0',
  }),
  'stalled-group-keeps-its-voters': by('cure', {}, 'a group that is stalled on all voters has no leader', {
    file: autopilot('autopilot/led-groups'),
    find: '!node.options.changeValueBeforePropose',
    replace: 'node.nodeId < 0',
  }),
  'stalled-leader-cannot-readmit': bug(
    'autopilot',
    'a leader whose group 0 is stalled gives no vote to a node that has left its group before',
    probe('stalledLeaderReadmits'),
    {
      file: autopilot('autopilot/led-groups'),
      find: '!group0.isLearning',
      replace: '!group0.mayPropose',
    },
  ),
  'stalled-group-holds-new-nodes': by(
    'lasting stall',
    STALLED,
    'a new node counts a stall that it shares with all voters as its own fault',
    {
      file: autopilot('autopilot/fitness'),
      find: 'return stalls.shares(node.nodeId, groupIdx);',
      replace: 'return false;',
    },
  ),
  'stalled-votes-cannot-move': by(
    'lasting stall',
    STALLED,
    'a new node that shares a stall is ready, but cannot get a vote in that group',
    {
      file: engine('membership/membership'),
      find: '? storedUpTo : executedUpTo;',
      replace: '? executedUpTo : executedUpTo;',
    },
  ),
  'any-stall-counts-as-shared': by(
    'lasting stall',
    STALLED,
    'a bad image passes in a stalled group, although it does not get as far as the voters',
    {
      file: engine('group/stalled-replicas'),
      find: '(isEverywhere && first !== undefined && areAlike(first, report))',
      replace: 'isEverywhere',
    },
  ),
  'sigterm-fails-the-start': by(
    'incompatible image',
    { closesAtSignal: false },
    'SIGTERM makes Node.run reject',
    {
      file: node('assembly'),
      find: 'await stopRequest.processIdle();',
      replace: 'throw error;',
    },
  ),
  'rollout-undoes-a-choice': bug(
    'autopilot',
    'the nodes of a rollout replay across a resolved fork',
    { by: 'platform', workload: 'platform-fork', episode: 'rollout', given: PLAIN },
    { file: engine('audits/group-audit'), find: '!this.#hasMissed(instanceId, atMs)', replace: 'atMs > 0' },
    {
      file: engine('checkpoints/distrust'),
      find: 'this.#parts.replaceLog(instanceId);',
      replace: 'void instanceId;',
    },
  ),
  'needed-voter-leaves-early': by(
    'deleted pods',
    {},
    'a voter that a quorum needs waits only for a replacement that it can see',
    {
      file: handOver,
      find: ' || (isCostly && this.#mayBeReplaced(needing))',
      replace: '',
    },
  ),
  'replica-dropped-everywhere': by(
    'scale up',
    { groupCount: 2, isEverywhere: true },
    'a node that asks for every group loses one',
    { file: policy, find: 'node.isEverywhere !== false && ', replace: 'node.isEverywhere === undefined && ' },
    { file: policy, find: 'assertRules(cluster, group, step);', replace: '' },
  ),
} satisfies Record<string, PlantedBug>;
