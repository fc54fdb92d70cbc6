/** `gaios machine skip` on real nodes, and what reads its record afterwards. */

import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { advised } from '../../../../../test/advice/list.ts';
import { until } from '@gaios/test-harness/sockets';
import { Tree } from '@gaios/test-harness/modules/log/releases';
import { moduleOf } from '@gaios/test-harness/log-folders';
import { LiveNodes } from '@gaios/test-harness/live-nodes';
import { gaios } from '@gaios/test-harness/command';

const SLOW_MS = 120_000;
let live: LiveNodes;
let module: string;

const tree = (id = 1) => live.node(id).machine(Tree, { groupIdx: 1, caller: { subject: 'ann' } });
const stateOf = (node) => node.status().groups[1].state;

beforeAll(async () => {
  live = await LiveNodes.start({ options: () => ({ stateMachines: () => [new Tree()] }) });
  module = join(live.directory, 'tree.mjs');
  writeFileSync(module, `export { Tree } from ${JSON.stringify(moduleOf('releases'))};`);
  await tree().nest(3);
  await live.run(['backup', '--to', join(live.directory, 'backup')]);
  void tree()
    .nest(1_000_000)
    .catch(() => {});
  await until('the stall', () => live.all.every((node) => stateOf(node) === 'stalled'), SLOW_MS);
}, SLOW_MS);
afterAll(() => live.close(), SLOW_MS);

test('status names the handler and the command, and the caller to those who may see values', async () => {
  const { out } = await live.run(['status']);
  expect(out).toMatch(
    /the command Tree\.nest has run out of stack or memory.*`gaios machine skip --group 1`/,
  );
  expect(out).toMatch(/group 1 is stalled by the command Tree\.nest at instance \d+ \(called by "ann"\)/);
  const open = await gaios(['status', '--admin', live.adminOf(1)]);
  expect(open.out).toContain('To see who has called that command');
  for (const path of ['status', 'console/overview', 'machine/given-up'])
    expect(await (await fetch(`http://${live.adminOf(1)}/${path}`)).text()).not.toContain('"ann"');
  const overview = await (await fetch(`http://${live.adminOf(1)}/console/overview`)).json();
  expect(overview.givenUp).toMatchObject([{ groupIdx: 1, machine: 'Tree', kind: 'command', name: 'nest' }]);
});

test(
  'a skip waits for a member that is down, and then ends the stall',
  async () => {
    await live.stop(3);
    const { instanceId } = live.node(1).status().groups[1].givenUp[0];
    const atRisk = await live.run(['machine', 'skip']);
    expect(atRisk).toMatchObject({
      code: 1,
      out: expect.stringMatching(/^Group 1: nothing was changed[^]*\n {2}node 3 cannot be asked/),
    });
    expect(atRisk.out).toContain(`--group 1 --accept-loss --instance ${instanceId}\n`);
    expect(
      await live.run(['machine', 'skip', '--accept-loss', '--instance', `${instanceId}.1`]),
    ).toMatchObject({
      code: 1,
      err: expect.stringContaining(`group 1 is stalled at instance ${instanceId}, not at ${instanceId}.1`),
    });
    expect(await live.run(['machine', 'skip', '--instance', instanceId])).toMatchObject({ code: 2 });
    await live.join(3);
    await until(
      'the links',
      () => live.all.every((node) => node.status().peers.every(({ state }) => state === 'up')),
      SLOW_MS,
    );
    const skip = advised('handler given up', (await live.run(['status'])).out);
    expect(await live.run([...skip, '--refuse'])).toMatchObject({
      code: 0,
      out: expect.stringMatching(
        /^Group 1: skipped the command Tree\.nest at instance \d+ \(called by "ann"\)\.\nIts further/,
      ),
    });
    await until('the group serves', () => live.all.every((node) => stateOf(node) === 'running'), SLOW_MS);
    const refusal = await tree(3)
      .nest(4, { timeoutMs: SLOW_MS })
      .catch((error) => error);
    expect(refusal).toMatchObject({ code: 'COMMAND_FAILED' });
    expect((await live.run(['status'])).out).toContain('Tree.nest is refused in group 1');
    expect(await live.run(advised('handler refused', refusal.message))).toMatchObject({
      code: 0,
      out: 'Tree.nest runs again in group 1.\n',
    });
    await tree(2).nest(5);
    expect((await live.run(['machine', 'skip'])).out).toMatch(
      /^No node that answered has given up a handler/,
    );
  },
  SLOW_MS,
);

test.each([
  ['names its entry', (instanceId) => ['--instance', instanceId]],
  ['has only one entry to mean', () => []],
])(
  'a skip that %s accepts a loss',
  async (_, flagsFor) => {
    const own = await LiveNodes.start({ options: () => ({ stateMachines: () => [new Tree()] }) });
    try {
      own
        .node(1)
        .machine(Tree, { groupIdx: 1 })
        .nest(1_000_000)
        .catch(() => {});
      await until('the stall', () => own.all.every((node) => stateOf(node) === 'stalled'), SLOW_MS);
      await own.stop(3);
      const { instanceId } = own.node(1).status().groups[1].givenUp[0];
      expect(await own.run(['machine', 'skip', '--accept-loss', ...flagsFor(instanceId)])).toMatchObject({
        code: 0,
        out: expect.stringMatching(/^Group 1: skipped[^]*node 3 cannot be asked/),
      });
    } finally {
      await own.close();
    }
  },
  SLOW_MS,
);

test(
  'a replay and a restore to a point in time get past the skipped command',
  async () => {
    const at = (name: string): string => join(live.directory, name);
    const stateIn = async (source: readonly string[]): Promise<unknown> => {
      const ran = await live.run(['log', 'replay', module, ...source, '--group', 1, '--json']);
      expect({ code: ran.code, err: ran.code && ran.err }).toEqual({ code: 0, err: 0 });
      return JSON.parse(ran.out).machines;
    };
    const ofNodes = await stateIn(['--admin', live.adminOf(2)]);
    expect(JSON.stringify(ofNodes)).toContain('"depth":5');
    for (const id of [1, 2, 3]) await live.stop(id);
    // The replay would begin at the checkpoint that follows the skip.
    rmSync(at('node-2/checkpoints/1'), { recursive: true });
    expect(await stateIn([at('node-2')])).toEqual(ofNodes);
    // The folder with the log lacks the record, and the other folder has it.
    rmSync(at('node-2/skips.json'));
    const logs = ['--log', at('node-2'), '--log', at('node-1'), '--module', module];
    const imported = await gaios([
      'checkpoint',
      'import',
      '--as',
      'production',
      at('backup'),
      ...logs,
      '--node',
      '1=a:1',
      '--out',
      at('new'),
    ]);
    expect({ code: imported.code, err: imported.code && imported.err }).toEqual({ code: 0, err: 0 });
    expect(await stateIn([at('new/node-1')])).toEqual(ofNodes);
  },
  SLOW_MS,
);
