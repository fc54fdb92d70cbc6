/**
 * Starting points of searches. In a plain scenario, all nodes know the bootstrap instance and nothing else. The others
 * have a script that leads to a change of configuration, and to a point from which rule 4 can be broken: some node has
 * accepted a value for the instance after the change, at a ballot that is below that of the change and above that of
 * the next campaign.
 */

import type { ModelBounds, ModelSetup, Returning, Wish } from './setup.ts';

export interface Scenario {
  readonly setup: ModelSetup;
  readonly script: readonly string[];
}

export interface PlainOptions extends ModelBounds {
  readonly nodes: number;
  /** The number of nodes that campaign. The others never do, and are interchangeable. */
  readonly proposers: number;
  /** The number of proposers that have a value to propose. */
  readonly values: number;
  readonly windowInstances: number;
  readonly trails: boolean;
  readonly unsynced: boolean;
  readonly fresh: boolean;
  readonly talk: ModelSetup['talk'];
}

const ids = (count: number): number[] => Array.from({ length: count }, (_none, index) => index + 1);

export const plainScenario = (options: PlainOptions): Scenario => {
  const { nodes, proposers, values, windowInstances, trails, unsynced, fresh, talk } = options;
  const { instances, ballots, crashes, drops, duplicates, timeouts } = options;
  const candidates = ids(Math.min(proposers, nodes));
  return {
    setup: {
      voters: ids(nodes),
      learners: [],
      campaigns: new Map(candidates.map((nodeId) => [nodeId, ballots])),
      buries: true,
      wishesAgain: true,
      wipes: new Map(),
      duties: 0,
      cleans: new Map(),
      receivers: [],
      gone: [],
      wishes: new Map(candidates.slice(0, values).map((nodeId) => [nodeId, [`v${nodeId}`]])),
      bounds: { instances, ballots, crashes, drops, duplicates, timeouts },
      unsynced,
      talk,
      windowInstances,
      trails,
      fresh,
    },
    script: ids(nodes).map((nodeId) => `restart ${nodeId}`),
  };
};

/** Two proposers, one value and one instance, and no trouble except for what is `given`. */
export const smallScenario = (given: Partial<PlainOptions> = {}): Scenario =>
  plainScenario({
    nodes: 3,
    proposers: 2,
    values: 1,
    instances: 1,
    ballots: 2,
    crashes: 0,
    drops: 0,
    duplicates: 0,
    timeouts: 0,
    windowInstances: 2,
    trails: false,
    unsynced: false,
    fresh: false,
    talk: 'whole',
    ...given,
  });

const restarts = (...nodeIds: readonly number[]): string[] => nodeIds.map((nodeId) => `restart ${nodeId}`);

const leads = (nodeId: number, voter: number): string[] => [
  `elect ${nodeId} asking ${voter}`,
  `deliver Prepare ${nodeId}>${voter}`,
  `deliver PrepareReply ${voter}>${nodeId}`,
];

/**
 * Two rival ballots for one instance, before anything is chosen: node 1 has accepted its own value at 2.1, and node
 * 2 leads at 3.2 with node 3. The search explores what a third ballot makes of it.
 */
export const rivalScenario = (): Scenario => {
  const { setup } = plainScenario({
    nodes: 3,
    proposers: 2,
    values: 1,
    instances: 1,
    ballots: 3,
    crashes: 0,
    drops: 0,
    duplicates: 0,
    timeouts: 0,
    windowInstances: 1,
    trails: false,
    unsynced: false,
    fresh: false,
    talk: 'whole',
  });
  return { setup, script: [...restarts(1, 2, 3), ...leads(1, 3), 'drop all', ...leads(2, 3)] };
};

interface ChangeScenario {
  readonly about: string;
  readonly voters: readonly number[];
  readonly learners: readonly number[];
  readonly wishes: readonly (readonly [number, readonly Wish[]])[];
  readonly campaigns: readonly (readonly [number, number])[];
  /** Enough to include the instance after the change. */
  readonly instances: number;
  /** Campaigns of all nodes together, including those of the script and those that only lead to requests to learn. */
  readonly ballots: number;
  readonly gone: readonly number[];
  readonly wipes?: readonly (readonly [number, number])[];
  readonly duties?: number;
  readonly crashes?: number;
  readonly timeouts?: number;
  readonly reads?: readonly (readonly [number, number])[];
  readonly returning?: Returning;
  /** The group is not bootstrapped yet, and its disks are on record. */
  readonly record?: ModelSetup['record'];
  readonly script: readonly string[];
}

const choosesWith = (nodeId: number, voter: number): string[] => [
  `deliver Accept ${nodeId}>${voter}`,
  `deliver AcceptReply ${voter}>${nodeId}`,
];

const learnsFrom = (nodeId: number, server: number): string[] => [
  `deliver AskForLearn ${nodeId}>${server}`,
  `deliver SendLearnValue ${server}>${nodeId}`,
];

/** The node loses its leadership and its proposals, but keeps its disk. */
const startsAnew = (nodeId: number): string[] => [`crash ${nodeId}`, `restart ${nodeId}`];

/**
 * Node 3 leads at 2.3 with node 4, which accepts v at instance 3 and nothing at instance 2. Node 3 forgets what it has
 * not written to its disk.
 */
const replaceOne = {
  voters: [2, 3, 4],
  learners: [1],
  wishes: [
    [2, ['v']],
    [3, ['x']],
    [4, [{ voters: [1, 2, 4], fromVersion: 1 }]],
  ],
  campaigns: [
    [1, 1],
    [3, 1],
    [4, 2],
  ],
  instances: 2,
  ballots: 5,
  script: [
    ...restarts(1, 3, 4),
    '# 3 leads at 2.3 with 4, and is slow to write down what it accepts itself',
    ...leads(3, 4).slice(0, 2),
    'slow 3',
    ...leads(3, 4).slice(2),
    '# v, from 2, gets into instance 3; only 4 takes it, and nobody takes x at instance 2',
    'restart 2',
    'deliver ProposerSendSuccess 3>2',
    'deliver SendNewValue 2>3',
    'deliver Accept 3>4 at 2.3, 3=v',
    ...startsAnew(3),
    'drop all',
  ],
} as const satisfies Partial<ChangeScenario>;

/** 1 leads at 2.1 with 3, and x is under way. */
const wipeOne = {
  voters: [1, 2, 3],
  learners: [],
  wishes: [[1, ['x']]],
  campaigns: [
    [1, 1],
    [2, 1],
  ],
  instances: 2,
  gone: [],
  wipes: [[3, 1]],
  duties: 1,
  script: [...restarts(1, 2, 3), '# 1 leads at 2.1 with 3; x is under way', ...leads(1, 3)],
} as const satisfies Partial<ChangeScenario>;

/**
 * The node asks around, as a node does that may not campaign. If it heard from the leader instead, it would learn the
 * leader's ballot. If it restarted, it would raise its promise to the ballot of the change. Either would keep it above
 * that ballot even without rule 4's condition on ballots.
 */
const asksAround = (nodeId: number, server: number): string[] => [
  `elect ${nodeId}`,
  `deliver AskForLearn ${nodeId}>${server}`,
  ...learnsFrom(nodeId, server),
];

/**
 * Node 4 leads at 2.4, and every node has executed the joint configuration of 2,3,4 and 1,3,4. Node 3 is on both sides
 * and may lose its disk.
 */
const wipeJoint = {
  voters: [2, 3, 4],
  learners: [1],
  wishes: [[4, [{ voters: [1, 3, 4], outgoing: [2, 3, 4], fromVersion: 1 }]]],
  campaigns: [
    [1, 1],
    [4, 1],
  ],
  instances: 3,
  gone: [],
  wipes: [[3, 1]],
  duties: 2,
  script: [
    ...restarts(1, 2, 3, 4),
    '# 4 leads at 2.4 and gets the joint configuration chosen with 2; everybody hears of it',
    ...leads(4, 2),
    ...choosesWith(4, 2),
    'deliver ProposerSendSuccess 4>2 at 2.4, chosenUpTo 2',
    'deliver ProposerSendSuccess 4>1 at 2.4, chosenUpTo 2',
    ...learnsFrom(1, 4),
    'deliver ProposerSendSuccess 4>3 at 2.4, chosenUpTo 2',
    ...learnsFrom(3, 4),
    '# 1 has promised for what is to come; what is still under way is meant for the disk of 3',
    'deliver Prepare 4>1 at 2.4, from 3',
    'deliver PrepareReply 1>4',
    'drop ProposerSendSuccess 4>1',
  ],
} as const satisfies Partial<ChangeScenario>;

const leaves = { voters: [1, 2], fromVersion: 1 } as const;
const learnsAgain = { voters: [1, 2], learners: [3], fromVersion: 2 } as const;

/** Node 3 has voted for its own removal, and is a learner again. Only node 1 knows of either. */
const returnOne = {
  voters: [1, 2, 3],
  learners: [],
  wishes: [[1, [leaves, learnsAgain]]],
  returning: { nodeId: 3, removedAt: 2, joinsAt: 3 },
  gone: [],
  script: [
    ...restarts(1, 2, 3),
    '# 1 leads at 2.1 with 3, and gets the removal of 3 chosen with it',
    ...leads(1, 3),
    ...choosesWith(1, 3),
    'drop Prepare 1>2 at 2.1, from 2',
    'drop Accept 1>2 at 2.1, 2=',
    '# 2 promises, and votes for the learner without having learned the removal',
    'deliver Prepare 1>2',
    'deliver PrepareReply 2>1',
    ...choosesWith(1, 2),
  ],
} as const satisfies Partial<ChangeScenario>;

const bootstrap = {
  voters: [1, 2, 3],
  learners: [],
  wishes: [],
  campaigns: [
    [1, 1],
    [3, 1],
  ],
  instances: 1,
  ballots: 2,
  gone: [],
  wipes: [[1, 1]],
  script: restarts(1, 2, 3),
} as const;

/** Node 1 leads at 2.1 and is ready for reads. Every node follows it. */
const readOne = {
  voters: [1, 2, 3],
  learners: [],
  wishes: [],
  campaigns: [
    [1, 1],
    [2, 1],
  ],
  instances: 2,
  ballots: 2,
  gone: [],
  script: [
    ...restarts(1, 2, 3),
    '# 1 leads at 2.1, and has executed the first instance of its reign',
    ...leads(1, 2),
    ...choosesWith(1, 2),
    'deliver Accept 1>3',
    'deliver ProposerSendSuccess 1>2 at 2.1, chosenUpTo 2',
    'deliver ProposerSendSuccess 1>3 at 2.1, chosenUpTo 2',
    'drop all',
  ],
} as const satisfies Partial<ChangeScenario>;

/** A campaign makes node 3 leave its leader. After a restart, a greeting of the leader is under way, and may bring it back. */
const greeted = startsAnew(3);

/** Node 1 still believes that it leads, while node 2 has got the next instance chosen with node 3. */
const deposed = [
  ...readOne.script,
  '# 2 leads at 3.2 with 3, and gets instance 3 chosen; 1 hears nothing of it',
  ...leads(2, 3),
  ...choosesWith(2, 3),
] as const;

const changes = {
  replace: {
    about: 'one of three replaced: 2,3,4 to 1,2,4',
    ...replaceOne,
    instances: 4,
    gone: [3],
    script: [
      ...replaceOne.script,
      '# 4 leads at 3.4 with 3; instance 2 is a gap, so that its change waits for instance 4',
      ...leads(4, 3),
      ...choosesWith(4, 3).map((line) => line.replace('Accept 4>3', 'Accept 4>3 at 3.4, 2=no-op')),
      ...choosesWith(4, 3).map((line) => line.replace('Accept 4>3', 'Accept 4>3 at 3.4, 4')),
      '# 1 learns it from 4, and may now campaign in the new configuration',
      ...asksAround(1, 4),
      '# 3 goes down for good; 4 leads no more, and may campaign again',
      'crash 3',
      ...startsAnew(4),
      'drop all',
    ],
  },
  'replace-in-gap': {
    about: 'the same, but with the change in the gap, which rule 3 forbids (needs --plant own-value-in-gap)',
    ...replaceOne,
    gone: [3],
    script: [
      ...replaceOne.script,
      '# 4 leads at 3.4 and gets the change chosen at instance 2 with 3',
      ...leads(4, 3),
      ...choosesWith(4, 3),
      'drop all',
      '# 1 learns it from 4, and may now campaign in the new configuration',
      ...asksAround(1, 4),
      'crash 3',
      ...startsAnew(4),
      'drop all',
    ],
  },
  add: {
    about: 'one added to three: 2,3,4 to 1,2,3,4',
    voters: [2, 3, 4],
    learners: [1],
    wishes: [
      [3, [{ voters: [1, 2, 3, 4], fromVersion: 1 }]],
      [4, ['x', 'y']],
    ],
    campaigns: [
      [1, 1],
      [3, 1],
      [4, 2],
    ],
    instances: 2,
    ballots: 5,
    gone: [3],
    script: [
      ...restarts(1, 2, 3, 4),
      '# 4 leads at 2.4, and accepts x and y itself; nobody else hears of them',
      ...leads(4, 2),
      'drop all',
      '# 3 leads at 3.3 and gets the change chosen with 2',
      ...leads(3, 2),
      ...choosesWith(3, 2),
      '# 1 learns it from 3, and may now campaign in the new configuration',
      ...asksAround(1, 3),
      ...startsAnew(3),
      ...startsAnew(4),
      'drop all',
      '# 3 goes down for good; the others are a quorum of the new configuration',
      'crash 3',
    ],
  },
  'replace-two': {
    about: 'two of three replaced at once: 3,4,5 to 1,2,5, with quorums that do not intersect',
    voters: [3, 4, 5],
    learners: [1, 2],
    wishes: [
      [5, ['x', 'y']],
      [4, [{ voters: [1, 2, 5], fromVersion: 1 }]],
    ],
    campaigns: [
      [5, 2],
      [4, 1],
      [1, 1],
    ],
    instances: 3,
    ballots: 5,
    gone: [3, 4],
    script: [
      ...restarts(1, 2, 3, 4, 5),
      '# 5 leads at 2.5, and accepts x and y itself; nobody else hears of them',
      ...leads(5, 3),
      'drop all',
      '# 4 leads at 3.4 and gets the change chosen with 3',
      ...leads(4, 3),
      ...choosesWith(4, 3),
      'drop all',
      '# 1 learns it from 4, and may now campaign in the new configuration',
      ...asksAround(1, 4),
      '# the replaced nodes are stopped; 5 starts anew, with what its disk holds and nothing to propose',
      'crash 3',
      'crash 4',
      ...startsAnew(5),
      'drop all',
    ],
  },
  wipe: {
    about: 'one of three loses its disk at any moment of a reign, and the leader binds the new one',
    ...wipeOne,
    ballots: 1,
    script: [...wipeOne.script, 'drop Prepare 1>2'],
  },
  'wipe-voted': {
    about:
      'the lost disk has the vote that got a value chosen, and no node knows yet that the value is chosen',
    ...wipeOne,
    campaigns: [
      [1, 2],
      [2, 1],
    ],
    ballots: 2,
    script: [
      ...wipeOne.script,
      '# 3 takes x, so that it is chosen; 1 does not hear of it, and leads no more',
      'deliver Accept 1>3',
      ...startsAnew(1),
      'drop all',
    ],
  },
  joint: {
    about: 'two of three replaced through a joint configuration: 3,4,5 to 1,2,5',
    voters: [3, 4, 5],
    learners: [1, 2],
    wishes: [
      [4, [{ voters: [1, 2, 5], outgoing: [3, 4, 5], fromVersion: 1 }]],
      [5, ['x', 'y', { voters: [1, 2, 5], fromVersion: 2 }]],
    ],
    campaigns: [
      [1, 1],
      [4, 1],
      [5, 2],
    ],
    instances: 2,
    ballots: 5,
    gone: [2],
    script: [
      ...restarts(1, 2, 3, 4, 5),
      '# 5 leads at 2.5, and accepts x and y itself; nobody else hears of them',
      ...leads(5, 3),
      'drop all',
      '# 4 leads at 3.4 and gets the joint configuration chosen with 3',
      ...leads(4, 3),
      ...choosesWith(4, 3),
      '# 1 and 5 learn it from 4; 5 is to leave the joint configuration',
      ...asksAround(1, 4),
      'deliver ProposerSendSuccess 4>5',
      ...learnsFrom(5, 4),
      ...startsAnew(4),
      'drop all',
      '# 2 goes down for good; the others have quorums of both sides',
      'crash 2',
    ],
  },
  'wipe-leader': {
    about:
      'a leader loses its disk, is bound again and campaigns, with messages from and to its old disk under way',
    voters: [1, 2, 3],
    learners: [],
    wishes: [[3, ['y']]],
    campaigns: [
      [1, 1],
      [3, 2],
    ],
    instances: 3,
    ballots: 3,
    gone: [],
    wipes: [[3, 1]],
    duties: 1,
    script: [
      ...restarts(1, 2, 3),
      '# 3 leads at 2.3 with 2, and y is chosen, as it would hear from 2',
      ...leads(3, 2),
      'deliver Accept 3>2',
      '# its disk is lost; 1 leads at 3.1 with 2, and hears of y',
      'wipe 3',
      ...leads(1, 2),
    ],
  },
  'wipe-joint': {
    about: 'a disk is lost during a joint configuration, 2,3,4 to 1,3,4, which is left as well',
    ...wipeJoint,
    ballots: 1,
  },
  found: {
    about: 'a majority bootstraps a group from the disks on record; the first of them may lose its disk',
    ...bootstrap,
    record: { unaware: [] },
  },
  'found-mixed': {
    about: 'the same, but the rival lacks the record, and asks all voters with whatever disks they have',
    ...bootstrap,
    record: { unaware: [3] },
  },
  'found-wiped': {
    about: 'two voters have accepted the bootstrap, and either may lose its disk, or both',
    ...bootstrap,
    wipes: [
      [1, 1],
      [2, 1],
    ],
    record: { unaware: [] },
    script: [...bootstrap.script, ...leads(1, 2), 'deliver Accept 1>2'],
  },
  return: {
    about: 'a node that has left deletes its replica at any moment, and the leader readmits and promotes it',
    ...returnOne,
    // With more ballots, the others campaign meanwhile.
    campaigns: [
      [1, 1],
      [2, 1],
      [3, 1],
    ],
    instances: 4,
    ballots: 1,
    duties: 2,
  },
  'return-voted': {
    about: 'the deleted replica had the only other vote for its removal, and the leader is gone',
    ...returnOne,
    campaigns: [
      [1, 1],
      [2, 1],
      [3, 2],
    ],
    instances: 2,
    ballots: 4,
    crashes: 1,
    gone: [1],
    script: [...returnOne.script, 'crash 1', 'drop all'],
  },
  'return-unasked': {
    about: 'a change binds the former disk without readmitting it',
    ...returnOne,
    wishes: [[1, [leaves, learnsAgain, { voters: [1, 2, 3], fromVersion: 3 }]]],
    campaigns: [[1, 1]],
    instances: 3,
    ballots: 1,
  },
  read: {
    about: 'a follower reads twice at any moments, while another node takes over',
    ...readOne,
    reads: [[3, 2]],
    script: [...readOne.script, ...greeted],
  },
  'read-repeated': {
    about: 'a follower repeats a request and reads again, while it may promise to another node',
    ...readOne,
    reads: [[3, 2]],
    timeouts: 1,
    script: [
      ...readOne.script,
      ...greeted,
      'elect 2 asking 3',
      'drop Prepare 2>1',
      'deliver ProposerSendSuccess 1>3',
      'drop ProposerSendSuccessReply 3>1',
      'read 3',
    ],
  },
  'read-leader': {
    about: 'the leader reads at any moment, while another node takes over',
    ...readOne,
    reads: [[1, 1]],
  },
  'read-joint': {
    about: 'a follower reads in a joint configuration, 1,2,3 to 1,3,4, while another node takes over',
    ...readOne,
    learners: [4],
    wishes: [[1, [{ voters: [1, 3, 4], outgoing: [1, 2, 3], fromVersion: 1 }]]],
    reads: [[3, 1]],
    campaigns: [
      [1, 1],
      [4, 1],
    ],
    script: [
      ...restarts(1, 2, 3, 4),
      '# 1 leads at 2.1, and gets the joint configuration chosen with 3; 2 and 4 learn it',
      ...leads(1, 3),
      ...choosesWith(1, 3),
      ...[2, 3, 4].map((nodeId) => `deliver ProposerSendSuccess 1>${nodeId} at 2.1, chosenUpTo 2`),
      ...learnsFrom(2, 1),
      ...learnsFrom(4, 1),
      'drop all',
      ...greeted,
      '# 4 asks for promises, which never reach 1',
      'elect 4 asking 2,3',
      'drop Prepare 4>1',
    ],
  },
  'read-of-five': {
    about: 'a follower among five reads, so that its promise and a round make a quorum together',
    ...readOne,
    voters: [1, 2, 3, 4, 5],
    reads: [[3, 1]],
    script: [
      ...restarts(1, 2, 3, 4, 5),
      '# 1 leads at 2.1 with 3 and 4, and has executed the first instance of its reign',
      'elect 1 asking 3,4',
      ...[3, 4].flatMap((voter) => leads(1, voter).slice(1)),
      ...[3, 4].flatMap((voter) => choosesWith(1, voter)),
      'deliver Accept 1>2',
      ...[2, 3, 4].map((nodeId) => `deliver ProposerSendSuccess 1>${nodeId} at 2.1, chosenUpTo 2`),
      'drop all',
      '# 2 leads at 3.2 with 4 and 5; 1 and 3 hear nothing of it',
      'elect 2 asking 4,5',
      ...[4, 5].flatMap((voter) => leads(2, voter).slice(1)),
      ...choosesWith(2, 4),
      ...['Prepare 2>1', 'Prepare 2>3', 'Accept 2>1', 'Accept 2>3'].map((letter) => `drop ${letter}`),
      ...greeted,
      ...['ProposerSendSuccess 2>3', 'Accept 2>3'].map((letter) => `drop ${letter}`),
    ],
  },
  'read-removed': {
    about: 'a new leader has removed a voter, which may restart, follow the former leader, and read',
    ...readOne,
    wishes: [[2, [{ voters: [1, 2], fromVersion: 1 }]]],
    reads: [[3, 1]],
    campaigns: [...readOne.campaigns, [3, 1]],
    ballots: 3,
    crashes: 1,
    script: [
      ...deposed,
      'drop all',
      '# 3 learns of its removal',
      'elect 3 asking 2',
      ...learnsFrom(3, 2),
      'drop all',
    ],
  },
  'read-wiped': {
    about: 'a voter of the new leader loses its disk; the former leader may bind the new disk, and both read',
    ...readOne,
    reads: [
      [1, 1],
      [3, 1],
    ],
    wipes: [[3, 1]],
    duties: 1,
    script: [...deposed, 'drop all', 'wipe 3', 'drop ProposerSendSuccess 2>3'],
  },
} as const satisfies Record<string, ChangeScenario>;

export type ChangeName = keyof typeof changes;
/** Descriptions for people. */
export const describeChanges = (): string[] =>
  Object.entries(changes).map(([name, { about }]) => `${name}: ${about}`);

export const changeNames = Object.keys(changes) as ChangeName[];

/**
 * The scenario has bounds of its own, which `given` overrides. Of the steps in the script, only campaigns count towards
 * them.
 */
export const changeScenario = (name: ChangeName, given: Partial<ModelBounds> = {}): Scenario => {
  const scenario: ChangeScenario = changes[name];
  const { voters, learners, wishes, campaigns, instances, ballots, gone, wipes = [], duties = 0 } = scenario;
  return {
    setup: {
      voters,
      learners,
      campaigns: new Map(campaigns),
      wishes: new Map(wishes),
      buries: true,
      wishesAgain: false,
      wipes: new Map(wipes),
      duties,
      reads: scenario.reads && new Map(scenario.reads),
      returning: scenario.returning,
      cleans: new Map(),
      receivers: [],
      gone,
      bounds: {
        instances,
        ballots,
        crashes: scenario.crashes ?? 0,
        drops: 0,
        duplicates: 0,
        timeouts: scenario.timeouts ?? 0,
        ...given,
      },
      unsynced: false,
      talk: 'whole',
      windowInstances: 2,
      trails: false,
      fresh: scenario.record !== undefined,
      record: scenario.record,
    },
    script: scenario.script,
  };
};
