import { expect, test } from '@jest/globals';
import { healthOf, type ClusterFacts, type GroupHealth } from './health.ts';
import { linksOf, nodeStateOf, type Reaches } from './reach.ts';

interface Scene {
  readonly nodeIds?: number[];
  readonly dead?: number[];
  readonly cut?: [number, number];
  readonly state?: ClusterFacts['state'];
  readonly groups?: Partial<GroupHealth>[];
  readonly status?: object;
}

/** The health as node 1 sees it. */
const health = ({
  nodeIds = [1, 2, 3],
  dead = [],
  cut,
  state = 'running',
  groups = [{}, {}, {}],
  status,
}: Scene) => {
  const works = (a: number, b: number) =>
    a === b || !(dead.includes(a) || dead.includes(b) || (cut?.includes(a) && cut.includes(b)));
  const reaches: Reaches = (from, to) => (works(1, from) ? works(from, to) : undefined);
  const sound = {
    state: 'running',
    master: 1,
    hasQuorum: true,
    rebuilding: [],
    silent: [],
    behind: [],
  } as const;
  return healthOf({
    nodeId: 1,
    state,
    status: { nodeId: 1, state: 'running', peers: [], groups: [], ...status },
    nodes: nodeIds.map((nodeId) => ({
      nodeId,
      state: nodeStateOf({ nodeId, seenFrom: 1 }, nodeIds, reaches),
    })),
    links: linksOf(nodeIds, reaches),
    groups: groups.map((group, groupIdx) => ({ groupIdx, ...sound, ...group })),
  });
};

const LOST = { hasQuorum: false };
const lagging = (lag: number) => ({ behind: [{ nodeId: 2, lag }] });

test.each<[Scene, string]>([
  [{}, 'all 3 nodes are up, and all 3 groups have a master'],
  [{ nodeIds: [1], groups: [{}] }, 'its only node is up, and its only group has a master'],
  [
    { groups: [{ isSettling: true, master: 0, ...lagging(1) }] },
    'all 3 nodes are up, and its only group has a master',
  ],
  [{ groups: [{}, { state: 'draining' }] }, 'all 3 nodes are up, and all 2 groups have a master'],
  [{ groups: [{}, { state: 'elsewhere', master: 0 }] }, 'all 3 nodes are up, and all 2 groups have a quorum'],
])('healthy: %j', (scene, why) => {
  expect(health(scene)).toEqual({
    level: 'healthy',
    sentence: `The cluster is healthy: ${why}.`,
    findings: [],
  });
});

test.each<[Scene, string]>([
  [{ dead: [3] }, 'node 3 is down'],
  [{ nodeIds: [1, 2, 3, 4, 5], dead: [2, 5] }, 'nodes 2 and 5 are down'],
  [{ cut: [2, 3] }, 'nodes 2 and 3 do not reach each other'],
  [{ cut: [1, 3] }, 'nodes 1 and 3 do not reach each other'],
  [{ groups: [{}, lagging(1)] }, 'node 2 is 1 instance behind in group 1'],
  [{ groups: [lagging(7), {}, lagging(1200)] }, 'node 2 is up to 1,200 instances behind in 2 of 3 groups'],
  [{ groups: [{ silent: [3] }, { silent: [3] }] }, 'node 3 does not answer for all 2 groups'],
  [{ groups: [{ rebuilding: [2] }] }, 'node 2 has a new disk, and does not vote in group 0 yet'],
  [{ groups: [{}, { state: 'stalled', reason: 'it threw' }] }, 'group 1 is stalled on node 1 (it threw)'],
  [{ groups: [{ state: 'stopped', master: 0 }] }, 'group 0 is stopped on node 1'],
  [{ status: { disk: { level: 'low', freeBytes: 1 } } }, 'the disk of node 1 is nearly full'],
  [{ status: { fullPeers: [3] } }, 'the disk of node 3 is nearly full'],
  [
    { status: { groups: [{ groupIdx: 1, machines: [{ stoppedChannels: [{}] }] }] } },
    'messages from group 1 have stopped after a repair or restore',
  ],
  [
    { status: { backups: { log: { hasGap: true } } } },
    'the log archive has a gap, and waits for a new backup',
  ],
])('degraded: %j', (scene, why) => {
  expect(health(scene)).toMatchObject({ level: 'degraded', sentence: `The cluster is degraded: ${why}.` });
});

test.each<[Scene, string]>([
  [{ groups: [{}, { master: 0 }] }, 'Group 1 has no master.'],
  [
    { groups: [{ master: 0, state: 'stalled', reason: 'it threw' }] },
    'Group 0 has no master: it is stalled on node 1 (it threw).',
  ],
  [{ groups: [{}, { master: 0 }, { master: 0 }] }, '2 of 3 groups have no master.'],
  [
    { dead: [2, 3], groups: [LOST, LOST] },
    'No group has a quorum: nodes 2 and 3 are down, or node 1 is cut off.',
  ],
  [
    { dead: [3], groups: [{ ...LOST, rebuilding: [2] }] },
    'Group 0 has no quorum: node 3 is out of reach, and node 2 is rebuilding.',
  ],
  [
    { dead: [3], groups: [{}, { ...LOST, state: 'elsewhere', master: 0 }] },
    'Group 1 has no quorum: node 3 is out of reach.',
  ],
  [
    { groups: [{}, { full: [2, 3] }] },
    'Group 1 refuses commands, because the disk is full on nodes 2 and 3.',
  ],
  [{ state: 'closing' }, 'Node 1 is stopping, so ask another node about the cluster.'],
  [{ state: 'storage-failed' }, 'The disk of node 1 has failed, so ask another node about the cluster.'],
])('unavailable: %j', (scene, sentence) => {
  expect(health(scene)).toMatchObject({ level: 'unavailable', sentence });
});

test('a problem of `gaios status` that a change explains is no fault, but the cluster is not healthy', () => {
  const status = { groups: [{ groupIdx: 0, state: 'running', leader: 0, members: [] }] };
  expect(health({ groups: [{ isSettling: true, master: 0 }], status })).toEqual({
    level: 'changing',
    sentence: 'The cluster is changing: node 1 has no leader for group 0.',
    findings: [],
  });
});

test('lists every finding, the gravest first', () => {
  expect(health({ dead: [3], groups: [lagging(5), { full: [2] }] }).findings).toEqual([
    {
      text: 'group 1 refuses commands, because the disk is full on node 2',
      groupIdx: 1,
      note: expect.stringContaining('Grow the volume'),
      steps: expect.stringContaining('A disk fills up'),
    },
    {
      text: 'node 3 is down',
      remedy: { purpose: 'If node 3 is gone for good', command: 'gaios member remove 3' },
    },
    { text: 'node 2 is 5 instances behind in group 0', groupIdx: 0 },
  ]);
});

test('suggests no change of members where there is no quorum to make it', () => {
  expect(health({ dead: [2, 3], groups: [LOST] }).findings.filter(({ remedy }) => remedy)).toEqual([]);
});

test.each([
  { stall: { nodeIds: [1, 2], extent: 'all' } },
  { stall: { nodeIds: [2], extent: 'some' } },
  { state: 'stopped' },
  { master: 0 },
])('suggests no removal that would end halfway: %j', (group) => {
  const down = health({ dead: [3], groups: [{}, group] }).findings.find(
    ({ text }) => text === 'node 3 is down',
  );
  expect(down).toEqual({ text: 'node 3 is down', note: expect.stringContaining('Remove no node') });
});

test('a fork comes first, and is told once, also if it has stopped the replica', () => {
  const fork = {
    nodeId: 1,
    smId: 1,
    instanceId: 9,
    cause: 'code',
    reaction: 'waits',
    text: 'node 1 differs',
  };
  const forked = { state: 'stalled', reason: fork.text, forks: [fork] };
  expect(health({ groups: [{}, forked, forked] })).toEqual({
    level: 'degraded',
    sentence: 'The cluster is degraded: node 1 differs.',
    findings: [{ text: 'node 1 differs', groupIdx: 1 }],
  });
});

test('a stall is told once, with what to do, and not as a lost master or a lag', () => {
  const stalled = (nodeIds, extent) => ({ stall: { nodeIds, extent, advice: 'Do this' }, ...lagging(3) });
  const stallCauses = [{ nodeId: 1, key: 'a', instanceId: 7, text: 'it threw' }];
  const everywhere = { ...stalled([1, 2, 3], 'all'), state: 'stalled', stallCauses, master: 0 };
  const text = 'group 1 is stalled on all voters (it threw). Do this';
  expect(health({ groups: [{}, everywhere] })).toMatchObject({ level: 'unavailable', findings: [{ text }] });
  expect(health({ groups: [stalled([2], 'some'), stalled([2], 'some')] })).toMatchObject({
    level: 'degraded',
    findings: [{ text: 'all 2 groups are stalled on node 2. Do this' }],
  });
});

const stalledBy = (key, text = `cause ${key}`) => ({
  stall: { nodeIds: [2], extent: 'some', advice: 'Do this' },
  stallCauses: [{ nodeId: 2, key, instanceId: 7, text }],
});
const textsOf = (groups) => health({ groups }).findings.map(({ text }) => text);

test('each stall has its own cause, and the steps to take', () => {
  const groups = [stalledBy('a'), stalledBy('b'), stalledBy('a')];
  expect(textsOf(groups)).toEqual([
    '2 of 3 groups are stalled on node 2 (cause a). Do this',
    'group 1 is stalled on node 2 (cause b). Do this',
  ]);
  expect(health({ groups }).findings[1]).toMatchObject({
    remedy: { command: 'gaios log dump --group 1 --from 7 --to 7' },
    steps: expect.stringContaining('docs/recovery.md'),
  });
});

test('each stopped replica has its own cause', () => {
  const groups = ['a at 1', 'b at 1', 'a at 2'].map((reason) => ({ state: 'stopped', reason }));
  expect(textsOf(groups)).toEqual([
    '2 of 3 groups are stopped on node 1 (a at 1)',
    'group 1 is stopped on node 1 (b at 1)',
  ]);
});

test('a thousand causes make a few findings', () => {
  const texts = textsOf(Array.from({ length: 1_000 }, (_, at) => stalledBy(String(at))));
  expect([texts.length, texts.at(-1)]).toEqual([
    6,
    expect.stringMatching(/^995 of 1,000 groups .* other causes/),
  ]);
});

test('a long error leaves the sentence short', () => {
  const error = 'e'.repeat(2_500);
  expect(health({ groups: [stalledBy('a', error)] })).toMatchObject({
    sentence: 'The cluster is degraded: group 0 is stalled on node 2.',
    findings: [{ text: expect.stringContaining(error) }],
  });
  expect(health({ groups: [{ forks: [{ nodeId: 2, text: error }] }] }).sentence.length).toBeLessThan(200);
});
