/** What `gaios status` prints from made-up statuses, and which nodes a name in `--admin` reaches. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import { afterEach, expect, test } from '@jest/globals';
import { clientsAt } from '../../src/admin/names.ts';
import { gaios } from '@gaios/test-harness/command';

const range = (count, first = 0) => Array.from({ length: count }, (_, at) => first + at);

const servers = [];
afterEach(() => servers.splice(0).forEach((server) => server.close()));

const serve = async (answer, host = '127.0.0.1', port = 0) => {
  const server = createServer((_, response) => response.end(JSON.stringify(answer))).listen(port, host);
  servers.push(server);
  await once(server, 'listening');
  return server.address().port;
};

/** Each group has three voters, and the other nodes are learners of group 0. `gone` are learners of group 0, too. */
const statuses = ({ nodes, groups, dead = [], gone = [], autopilot }) => {
  const [ids, down] = [range(nodes, 1), [...dead, ...gone]];
  const all = range(groups).map((groupIdx) => {
    const voters = range(3).map((at) => ((groupIdx + at * (1 + (groupIdx % 2) * 3)) % nodes) + 1);
    const members = (groupIdx === 0 ? [...ids, ...gone] : voters).map((nodeId) => ({
      nodeId,
      role: voters.includes(nodeId) ? 'voter' : 'learner',
    }));
    const leader = voters.find((nodeId) => !dead.includes(nodeId));
    return {
      groupIdx,
      gid: 1,
      state: 'running',
      leader,
      members,
      membershipSteps: [],
      chosenUpTo: 9,
      executedUpTo: 9,
    };
  });
  return ids
    .filter((nodeId) => !dead.includes(nodeId))
    .map((nodeId) => ({
      nodeId,
      state: 'running',
      version: '0.8.0',
      boot: 1,
      notices: [],
      peers: [...ids, ...gone]
        .filter((each) => each !== nodeId)
        .map((each) => ({
          nodeId: each,
          ...(down.includes(each) ? { state: 'down', reason: 'ECONNREFUSED' } : { state: 'up' }),
        })),
      groups: all.filter(({ members }) => members.some((member) => member.nodeId === nodeId)),
      ...(autopilot && {
        autopilot: {
          steps: [],
          stepsLeft: 0,
          waitsFor: [],
          absent: down.map((each) => ({ nodeId: each })),
          ...autopilot,
        },
        absentLearners: gone,
      }),
    }));
};

const status = async (answers, ...flags) => {
  const ports = await Promise.all(answers.map((each) => serve(each)));
  return gaios(['status', '--admin', ports.map((port) => `127.0.0.1:${port}`).join(), ...flags]);
};

const expectOneScreen = (text) => {
  const rows = text.split('\n').reduce((sum, line) => sum + Math.max(1, Math.ceil(line.length / 100)), 0);
  if (rows > 24) throw new Error(`${rows} rows:\n${text}`);
};

test('one dead node of 30, with 500 groups, fits on a screen, and the next step is named', async () => {
  const answers = statuses({ nodes: 30, groups: 500, dead: [7] });
  const { code, out } = await status(answers, '--check');
  expect(code).toBe(1);
  expectOneScreen(out);
  expect(out).toMatch(/running +2 of 3 up, not node 7/);
  expect(out).toContain('run `gaios drain 7`, then `gaios member remove 7`');
  expect(out).toContain('nodes 1-6,8-30 have no link to node 7');
  expect((await status(answers, '--all')).out.match(/^ *\d+ +127\.0\.0\.1/gm)).toHaveLength(29);
});

test('with discover, it says what the autopilot does, and advises no command', async () => {
  const steps = range(5, 4).map((groupIdx) => ({
    groupIdx,
    reason: 'node 9 gets a vote, because node 7 is silent',
  }));
  const autopilot = { state: 'working', steps, stepsLeft: 49 };
  const { out } = await status(
    statuses({ nodes: 30, groups: 500, dead: [7], gone: range(30, 31), autopilot }),
  );
  expectOneScreen(out);
  expect(out).toContain(
    'The autopilot is changing 49 groups.\n  group 4: node 9 gets a vote, because node 7 is silent',
  );
  expect(out).not.toContain('`gaios');
});

test('a dead node of three cannot be drained, and long lists of groups are cut', async () => {
  const { out } = await status(statuses({ nodes: 3, groups: 500, dead: [3] }));
  expectOneScreen(out);
  expect(out).toContain('on an empty folder, but only if `gaios disk check 3` passes');
});

test('nodes that have no cluster yet do not deny the backups that they wait beside', async () => {
  const backups = { to: '/backups', everyMs: 60_000 };
  const answers = statuses({ nodes: 3, groups: 1 }).map((each) => ({ ...each, backups }));
  expect((await status(answers)).out).toContain('No complete backup is known at /backups');
  const { out } = await status(withGroups(answers, () => ({ gid: 0 })));
  expect(out).toContain('No new backup goes to /backups until the cluster runs');
  expect(out).not.toContain('No complete backup');
});

test('absent learners are no problem, and get one line', async () => {
  const answers = statuses({ nodes: 3, groups: 1, gone: range(32, 4), autopilot: { state: 'idle' } });
  const { code, out } = await status(answers, '--check');
  expect(code).toBe(0);
  expectOneScreen(out);
  expect(out).toContain('All nodes run Gaios 0.8.0.');
  expect(out.split('\n').filter((line) => /35|down/.test(line.replaceAll(/:\d{4,}/g, '')))).toEqual([
    expect.stringContaining('nodes 4-35. That needs no action'),
  ]);
});

const withGroups = (answers, fieldsOf) =>
  answers.map((each) => ({
    ...each,
    groups: each.groups.map((group) => ({ ...group, ...fieldsOf(group.groupIdx, each.nodeId) })),
  }));

test.each([
  [5, undefined],
  [10, undefined],
  [10, { state: 'idle' }],
  [1_000, { state: 'idle' }],
])('a healthy cluster of five nodes with %d groups fits into 25 lines (%j)', async (groups, autopilot) => {
  const answers = withGroups(statuses({ nodes: 5, groups, autopilot }), (groupIdx) => ({
    membershipSteps: ['this disk is bound, since instance 7'],
    stateMachines: [
      { smId: 1, name: 'Queue' },
      { smId: 2, name: `Tenant${groupIdx % 50}` },
    ],
  })).map((each) => ({
    ...each,
    version: '0.100.0',
    peers: [...each.peers, { nodeId: 6, state: 'down', reason: 'ECONNREFUSED' }],
  }));
  const { out } = await status(answers);
  expect(out.trimEnd().split('\n').length).toBeLessThanOrEqual(25);
  expect(out).toMatch(/^The cluster is healthy\.\n/);
  expect(out).toContain(`State machine 1 (Queue) has version 1 in groups 0-${groups - 1}.`);
  expect(out).toContain(`\`gaios machine list\` shows ${Math.min(groups, 50) - 3} more.`);
  expect(out).not.toMatch(/bound|down|way back|0\.8\.0/);
  expect((await status(answers, '--all')).out).toMatch(/way back.*Tenant4.*link to 6 is down.*is bound/s);
});

test('the holds of a healthy cluster are summed up if they do not fit, but its warnings are not', async () => {
  const holds = range(4, 1).map((nodeId) => ({
    holder: 'peer',
    nodeId,
    logFrom: 1,
    until: 'it has learned',
  }));
  const checkpoints = { stored: [{ instanceId: 9 }], holds };
  const answers = withGroups(statuses({ nodes: 5, groups: 2 }), () => ({ checkpoints }));
  answers[4].notices = ['the heap is nearly full'];
  const { out } = await status(answers);
  expect(out).toContain('node 5: the heap is nearly full\n20 holds keep old log, which --all shows\n');
  expectOneScreen(out);
  expect((await status(answers, '--all')).out.match(/is held/g)).toHaveLength(20);
});

test('the verdict comes first, and only --check makes it the exit code and a part of the JSON', async () => {
  const answers = statuses({ nodes: 3, groups: 1, dead: [3] });
  expect(await status(answers)).toMatchObject({
    code: 0,
    out: expect.stringMatching(/^The cluster is not healthy:\n {2}node 1 has no link.*link to 3 is down/s),
  });
  expect(JSON.parse((await status(answers, '--json')).out)).not.toHaveProperty('healthy');
});

test('during an upgrade, the way back is shown, and the names of classes stay text', async () => {
  const answers = withGroups(statuses({ nodes: 3, groups: 2 }), () => ({
    versions: [{ smId: 7, inForce: 2, own: 2 }],
    stateMachines: [{ smId: 7, name: 'Queue\u001B[2J' }],
  }));
  answers[2].version = '0.100.0';
  const { out } = await status(answers);
  expect(out).toMatch(/The way back .* is open\.\nState machine 7 \(Queue.+\) has version 2 in groups 0-1/);
  expect(out).not.toContain('\u001B');
});

test('a name with several addresses stands for each node that answers, once', async () => {
  const node = (nodeId) => ({ nodeId, storageId: `disk ${nodeId}`, groups: [], notices: [] });
  const port = await serve(node(2));
  await serve(node(1), '127.0.0.2', port);
  await serve(node(1), '127.0.0.3', port);
  const at = async (...hosts) => {
    const resolve = () => Promise.resolve(hosts.map((host) => ({ address: `127.0.0.${host}`, family: 4 })));
    return (await clientsAt(`nodes.test:${port}`, {}, resolve)).map(({ address }) => address.split(':')[0]);
  };
  expect(await at(1, 2, 3, 4)).toEqual(['127.0.0.3', '127.0.0.1']);
  // The name itself says why nothing answers.
  expect([await at(1), await at(4, 5), await at()]).toEqual([['nodes.test'], ['nodes.test'], ['nodes.test']]);
});
