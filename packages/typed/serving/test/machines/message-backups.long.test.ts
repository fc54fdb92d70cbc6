/** Backups of machines that send messages, and `gaios machine messages`, with real nodes in this process. */

import fs from 'node:fs';
import { join } from 'node:path';
import { Readable, Writable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect, jest, test } from '@jest/globals';
import { GroupMoments } from '../../../../engine/src/checkpoints/moments.ts';
import { GaiosError, Node, StrictMachine, unchecked } from '../../../../node/src/index.ts';
import { localAddresses } from '@gaios/test-harness/socket-nodes';
import { until } from '@gaios/test-harness/sockets';
import { LiveNodes, SECRET } from '@gaios/test-harness/live-nodes';
import { GAIOS, ServerProcess } from '@gaios/test-harness/server-process';
import { gaios } from '@gaios/test-harness/command';

jest.setTimeout(120_000);

const GROUPS = [0, 1, 2, 3];

/** Each group is one account. */
class Account extends StrictMachine {
  static smId = 1;
  state = { cents: 0, unknown: 0 };
  transfer = this.command(unchecked(), ([groupIdx, cents]) => {
    this.state.cents -= cents;
    this.pay.send({ cents }, { groupIdx });
  });
  credit = this.internal(({ cents }) => void (this.state.cents += cents));
  pay = this.message(
    () => Account,
    'credit',
    ({ status }) => void (status === 'done' || this.state.unknown++),
  );
  read = this.view(() => this.state);
}

const options = { stateMachines: () => [new Account()], groupCount: GROUPS.length, timeoutMs: 30_000 };
const accountOn = (node, groupIdx) => node.machine(Account, { groupIdx });
const statusesOn = (node) => node.status().groups.map(({ machines }) => machines[0]);
const drained = (node) =>
  until('all outcomes', () => statusesOn(node).every(({ messages }) => messages === 0));

let live: LiveNodes;
afterEach(() => live.close());

const start = async (ids) => (live = await LiveNodes.start({ ids, options: () => options }));
const at = (...names) => join(live.directory, ...names);

const restore = async (from, name, more = {}) => {
  const nodes = await localAddresses([1]);
  const args = [
    'checkpoint',
    'import',
    '--as',
    'production',
    from,
    '--node',
    `1=${nodes[0].address}`,
    '--out',
    at(name),
  ];
  expect(await gaios(args, more)).toMatchObject({ code: 0 });
  const dataDir = at(name, 'node-1');
  return Node.run({
    nodeId: 1,
    nodes,
    dataDir,
    synchronous: 'off',
    secret: SECRET,
    adminAddress: '127.0.0.1:0',
    ...options,
  });
};

test('backups under load lose and repeat no message, also if they have to begin again', async () => {
  await start([1, 2, 3]);
  const load = { isOver: false, count: 0 };
  const callers = [...GROUPS, ...GROUPS].map(async (from, index) => {
    const account = accountOn(live.all[index % 3], from);
    for (; !load.isOver; await sleep(25))
      await account.transfer([++load.count % GROUPS.length, 1 + (load.count % 7)]);
  });
  await until('some transfers', () => load.count > 20);
  expect(await live.run(['backup', '--to', at('command')])).toMatchObject({ code: 0 });

  // Node 1 loses its checkpoints of group 2 while those of group 0 are being copied, and the others have none.
  const pieces = [];
  const write = (piece, _encoding, done) => {
    if (pieces.push(piece) > 1) return done();
    for (const { id } of live.node(1).listCheckpoints(2))
      fs.rmSync(at('node-1', 'checkpoints', '2', id), { recursive: true, force: true });
    const none = new GaiosError('CHECKPOINT_NOT_FOUND');
    jest
      .spyOn(GroupMoments.prototype, 'checkpointOf')
      .mockRejectedValueOnce(none)
      .mockRejectedValueOnce(none);
    return done();
  };
  const { checkpoints } = await live.node(1).backup({ to: new Writable({ write }) });
  const names = Buffer.concat(pieces)
    .toString('latin1')
    .match(/\b1\/\d{15}-/g);
  expect([checkpoints.length, new Set(names).size]).toEqual([4, 2]);
  load.isOver = true;
  await Promise.all(callers);

  for (const [from, more] of [[at('command')], ['-', { input: Readable.from(pieces) }]]) {
    await using node = await restore(from, more ? 'from-stream' : 'from-command', more);
    // A channel notices a mismatch only at its next delivery.
    await Promise.all(GROUPS.flatMap((each) => GROUPS.map((to) => accountOn(node, each).transfer([to, 1]))));
    await drained(node);
    const states = await Promise.all(GROUPS.map((groupIdx) => accountOn(node, groupIdx).read()));
    expect(states.reduce((sum, { cents, unknown }) => sum + cents + unknown / 2, 0)).toBe(0);
  }
});

test('after a restore from exported checkpoints, the operator sees what is in doubt, and decides', async () => {
  await start([1]);
  const old = live.node(1);
  const payAll = async (node, cents) =>
    Promise.all([2, 3].map((to) => accountOn(node, 1).transfer([to, cents])));
  await payAll(old, 1);
  await drained(old);
  for (const groupIdx of [2, 3]) await old.checkpoint(groupIdx);
  await payAll(old, 10);
  await drained(old);
  expect((await live.run(['machine', 'messages'])).out).toBe(
    '0 messages under way. None is stuck or in doubt.\n',
  );
  for (const groupIdx of [0, 1]) await old.checkpoint(groupIdx);
  expect(await gaios(['checkpoint', 'export', at('node-1'), '--to', at('export')])).toMatchObject({
    code: 0,
  });

  await using node = await restore(at('export'), 'new');
  await payAll(node, 100);
  await until('the stop', () => statusesOn(node)[1].stoppedChannels?.length === 2);
  const metrics = await fetch(`http://${node.adminAddress}/metrics`);
  expect(await metrics.text()).toContain('gaios_machine_channels_stopped{sm_id="1"} 2');
  const run = (args, env = {}) => live.run(args, { env: { GAIOS_ADMIN: node.adminAddress, ...env } });
  const messages = (...args) => run(['machine', 'messages', ...args]);
  expect((await run(['status'])).out).toContain(
    'Account: messages from group 1 have stopped after a repair or restore. See `gaios machine messages Account`.',
  );
  const { out } = await messages();
  expect(out).toContain(
    'the outcomes of 2, and the receiver has received 1. The receiver has lost 1 message that',
  );
  expect(out).toMatch(/pay +\{ cents: 100 \}[^]*`gaios machine messages Account --give-up 1\/3\/1`/);
  expect((await run(['machine', 'messages'], { GAIOS_SECRET_FILE: '' })).out).toMatch(
    /pay +hidden[^]*Payloads may quote/,
  );
  expect(JSON.parse((await messages('--json')).out).stopped[0]).toMatchObject({
    group: 1,
    inDoubt: 1,
    messages: [{ payload: { cents: 100 } }],
  });

  for (const [args, text] of [
    [['--resend', '1/2/1'], 'name the machine'],
    [['Account', '--resend', '1-2'], 'such as 0/3/1'],
    [['Account', '--resend', '1/2/1', '--give-up', '1/2/1'], 'cannot be used with'],
    [['Account', '--resend', '1/0/1'], 'the channel 1/0/1 is not stopped'],
  ] as const)
    expect((await messages(...args)).err).toContain(text);
  expect(await messages('Account', '--resend', '1/2/1')).toMatchObject({ code: 0 });
  expect(await messages('Account', '--give-up', '1/3/1')).toMatchObject({ code: 0 });
  await drained(node);
  const states = await Promise.all([1, 2, 3].map((groupIdx) => accountOn(node, groupIdx).read()));
  expect(states).toMatchObject([{ unknown: 1 }, { cents: 101 }, { cents: 1 }]);
});

test('a backup of many groups warns of no leak of listeners', async () => {
  live = await LiveNodes.start({ ids: [1], options: () => ({ ...options, groupCount: 12 }) });
  const env = { GAIOS_ADMIN: live.adminOf(1), GAIOS_SECRET_FILE: live.secretFile };
  const command = new ServerProcess([...GAIOS, 'backup', '--to', at('monday')], env);
  expect([await command.ended, command.err]).toEqual([0, expect.not.stringContaining('Warning')]);
});
