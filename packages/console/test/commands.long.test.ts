/** Runs every command that the page offers, in each state that offers it, with no more than the page says it needs. */

import { join } from 'node:path';
import { expect, jest } from '@jest/globals';
import { Node, StrictMachine, unchecked } from 'gaios';
import { packRelease } from '../../typed/releases/src/internal.ts';
import { closesLater } from '@gaios/test-harness/alone';
import { LogMachine } from '@gaios/test-harness/checkpoint-cluster';
import { gaios } from '@gaios/test-harness/command';
import { LiveNodes, SECRET } from '@gaios/test-harness/live-nodes';
import { Tree } from '@gaios/test-harness/modules/log/releases';
import { localAddresses } from '@gaios/test-harness/socket-nodes';
import { until } from '@gaios/test-harness/sockets';
import { advised } from '../../../test/advice/list.ts';
import { needs } from '../../../test/support/needs.ts';
import { card, expectText, openConsole, TEST_MS } from './pages.ts';

jest.setTimeout(TEST_MS);
let live;

const start = async (options = {}, more = {}) => {
  const started = await LiveNodes.start({
    groupCount: 1,
    options: (id) => ({ timeoutMs: 30_000, ...(typeof options === 'function' ? options(id) : options) }),
    ...more,
  });
  closesLater(() => started.close());
  live = started;
};

const masterOf = (groupIdx = 0) => live.all[0].getMaster(groupIdx);
const followers = () => [1, 2, 3].filter((id) => id !== masterOf());

const argumentsOf = (offer, command) => {
  const text = offer.replace(`gaios ${command}`, '`$&`');
  if (offer.startsWith('Move the master')) return advised('transfer in the console', text);
  if (offer.startsWith('Make one now')) return advised('checkpoint in the console', text);
  return offer.startsWith('Release it') ? advised('held release in the console', text) : command.split(' ');
};

/** Copies a command, and adds what the line beside it asks for. */
const run = async (offer) => {
  const [, command, hint] = /gaios (.* --admin \d[\d.:]+)(.*)/s.exec(offer);
  const [, whose] = /admin address of (.*?)\./.exec(hint) ?? [];
  const others = live.all.filter(({ nodeId }) => ['every other node', `node ${nodeId}`].includes(whose));
  return gaios([
    ...argumentsOf(offer, command),
    ...others.flatMap(({ adminAddress }) => ['--admin', adminAddress]),
    ...(hint.includes('--secret-file') ? ['--secret-file', live.secretFile] : []),
  ]);
};

/** Waits until the page offers exactly these commands, and runs them. The dump of a stall comes before its skip. */
const runAll = async (page, expected) => {
  let offers = [];
  const commands = () => offers.map((offer) => /gaios (.*?) --admin/.exec(offer)[1]);
  const matches = () =>
    offers.length === expected.length && commands().every((command, at) => expected[at].test(command));
  for (let tries = 0; tries < 600 && (tries === 0 || !matches()); tries++) {
    await page.waitForTimeout(100);
    offers = await page.locator('.command').allTextContents();
  }
  expect(commands()).toEqual(expected.map((pattern) => expect.stringMatching(pattern)));
  const results = [];
  for (const offer of offers) results.push({ offer, ...(await run(offer)) });
  return results;
};

const expectAllRun = async (page, expected) => {
  const results = await runAll(page, expected);
  expect(results.filter(({ code }) => code !== 0)).toEqual([]);
  return results.map(({ out }) => out);
};

const [TRANSFER, CHECKPOINT] = [/^master transfer 0 \d$/, /^checkpoint create 0$/];
const DUMP = /^log dump --group 0 --from (\d+) --to \1$/;

/** Throws for a value that has the id of its node. */
class Picky extends LogMachine {
  constructor(nodeId) {
    super(1);
    this.nodeId = nodeId;
  }
  execute(value) {
    if (value.includes(this.nodeId)) throw new Error('not here');
  }
}
const picky = (nodeId) => ({ stateMachines: () => [new Picky(nodeId)] });
const stallOn = (nodeIds) =>
  void live
    .node(masterOf())
    .propose(0, Uint8Array.from(nodeIds), 1)
    .catch(() => {});

needs('chromium')('a healthy cluster, at the master and at a follower', async () => {
  await start(picky);
  for (const choose of [masterOf, () => followers()[1]]) {
    const before = masterOf();
    await expectAllRun(await openConsole(live.adminOf(choose())), [TRANSFER, CHECKPOINT]);
    await until('the new master is known', () => ![0, before].includes(masterOf()));
  }
});

needs('chromium')(
  'a node without a secret says that a change needs one, and runs it once it has one',
  async () => {
    let secret;
    await start((nodeId) => ({ ...picky(nodeId), secret }), { ids: [1], secret: false });
    const [refused] = await runAll(await openConsole(live.adminOf(1)), [CHECKPOINT]);
    expect(refused).toMatchObject({
      code: 2,
      offer: expect.stringContaining('restart the nodes with the option secret'),
    });
    secret = SECRET;
    await live.restart(1);
    await expectAllRun(await openConsole(live.adminOf(1)), [CHECKPOINT]);
  },
);

needs('chromium')('a node is down', async () => {
  await start(picky);
  const [gone, other] = followers();
  await live.stop(gone);
  // After its restart, this node does not know that the other has shut down in order.
  await live.restart(other);
  const page = await openConsole(live.adminOf(other));
  await expectAllRun(page, [
    new RegExp(`^member remove ${gone}$`),
    new RegExp(`transfer 0 ${other}$`),
    CHECKPOINT,
  ]);
});

for (const seenFrom of ['the master', 'the stalled node'])
  needs('chromium')(`a follower is stalled, seen from ${seenFrom}`, async () => {
    await start(picky);
    const [stalled, sound] = followers();
    const page = await openConsole(live.adminOf(seenFrom === 'the master' ? masterOf() : stalled));
    stallOn([stalled]);
    await expectText(
      page.getByRole('table', { name: 'Members' }).getByRole('row'),
      new RegExp(`^${stalled}voter.*stalled$`),
    );
    await expectText(card(page, 'Group 0'), /cannot execute instance \d+.*see the .*log/);
    const transfer = new RegExp(`^master transfer 0 ${sound}$`);
    await expectAllRun(page, seenFrom === 'the master' ? [DUMP, transfer] : [DUMP]);
  });

needs('chromium')('a StateMachine throws on all nodes', async () => {
  await start(picky);
  const page = await openConsole(live.adminOf(1));
  stallOn([1, 2, 3]);
  await expectText(
    page.getByRole('status'),
    /stalled on all voters.*docs\/recovery\.md, "A group is stalled"/,
  );
  expect(await expectAllRun(page, [DUMP])).toEqual([expect.stringContaining(String.raw`\x01\x02\x03`)]);
});

needs('chromium')('a group is stalled, and a node is down', async () => {
  await start(picky, { groupCount: 2 });
  const [gone, other] = followers();
  await live.stop(gone);
  await live.restart(other);
  await live.node(other).readBarrier(1);
  live
    .node(other)
    .propose(1, Uint8Array.of(1, 2, 3), 1)
    .catch(() => {});
  const page = await openConsole(live.adminOf(other));
  await expectText(
    page.getByRole('status'),
    new RegExp(`stalled on all voters.*Node ${gone} is down.*Remove no node`),
  );
  await expectAllRun(page, [/^log dump --group 1/, TRANSFER, CHECKPOINT]);
});

needs('chromium')('a typed machine has given up a handler', async () => {
  await start({ stateMachines: () => [new Tree()] });
  const page = await openConsole(live.adminOf(1));
  live
    .node(1)
    .machine(Tree)
    .nest(1_000_000)
    .catch(() => {});
  await expectText(page.getByRole('status'), 'stalled on all voters');
  await expectAllRun(page, [DUMP, /^machine skip --group 0$/]);
  await expectText(page.getByRole('status'), 'The cluster is healthy');
});

class OrdersV1 extends StrictMachine {
  static smId = 1;
  state = {};
  order = this.command(unchecked(), () => this.remind.set('now', 0));
  remind = this.timer(() => JSON.parse('{'));
}
class Orders extends OrdersV1 {
  static version = 2;
  static previous = OrdersV1;
}

needs('chromium')('an upgrade is held, and a timer has become a dead letter', async () => {
  await start({ holdUpgrades: true, stateMachines: () => [new Orders()] });
  await live.node(1).machine(Orders).order(1);
  const page = await openConsole(live.adminOf(followers()[0]));
  const offered = [/^machine upgrade Orders$/, /^machine dead-letters Orders$/, TRANSFER, CHECKPOINT];
  const [upgraded, letters] = await expectAllRun(page, offered);
  expect([upgraded, letters]).toEqual([
    expect.stringContaining('version 2'),
    expect.stringContaining('remind'),
  ]);
});

class Account extends StrictMachine {
  static smId = 2;
  state = {};
  transfer = this.command(unchecked(), () => void this.pay.send(1, { groupIdx: 1 }));
  credit = this.internal(() => {});
  pay = this.message(
    () => Account,
    'credit',
    () => {},
  );
}
const messagesOf = (node) => node.status().groups[0].machines[0].messages;

needs('chromium')('messages wait for a stalled group', async () => {
  await start({ stateMachines: () => [new Account(), new Picky(1)] }, { ids: [1], groupCount: 2 });
  live
    .node(1)
    .propose(1, Uint8Array.of(1), 1)
    .catch(() => {});
  await live.node(1).machine(Account).transfer(1);
  const page = await openConsole(live.adminOf(1));
  const [, waiting] = await expectAllRun(page, [
    /^log dump --group 1/,
    /^machine messages Account$/,
    CHECKPOINT,
  ]);
  expect(waiting).toContain('group 1');
});

needs('chromium')('messages have stopped after a restore', async () => {
  const options = { stateMachines: () => [new Account()], groupCount: 2 };
  await start(options, { ids: [1] });
  const old = live.node(1);
  for (const groupIdx of [1, 0]) {
    await old.machine(Account).transfer(1);
    await until('the outcome', () => messagesOf(old) === 0);
    await old.checkpoint(groupIdx);
  }
  const at = (name) => join(live.directory, name);
  const nodes = await localAddresses([1]);
  await gaios(['checkpoint', 'export', at('node-1'), '--to', at('export')]);
  await gaios([
    'checkpoint',
    'import',
    '--as',
    'production',
    at('export'),
    '--node',
    `1=${nodes[0].address}`,
    '--out',
    at('new'),
  ]);
  const dataDir = at('new/node-1');
  const node = await Node.run({
    nodeId: 1,
    nodes,
    dataDir,
    secret: SECRET,
    adminAddress: '127.0.0.1:0',
    ...options,
  });
  closesLater(() => node.close());
  await node.machine(Account).transfer(1);
  const [doubts] = await expectAllRun(await openConsole(node.adminAddress), [
    /^machine messages Account$/,
    CHECKPOINT,
  ]);
  expect(doubts).toContain('In doubt: 1 message');
});

const counter = (more) =>
  packRelease({
    code: `exports.Counter = class Counter extends require('gaios').StrictMachine {
      static smId = 1;
      state = { total: 0 };
      add = this.command(() => ++this.state.total);
      ${more}
    };`,
  });

needs('chromium')('a release is on one node, and then its migration fails', async () => {
  let machines = counter('');
  await start(() => ({ machines, stateMachines: () => [] }));
  await live.node(1).machineAdmin(1).upgrade();
  machines = counter('static migrations = { broken: () => JSON.parse("{") };');
  const [first, second] = followers();
  const last = masterOf();
  await live.restart(first);
  await expectText(card(await openConsole(live.adminOf(first)), 'Releases'), 'is not the target');
  for (const id of [second, last]) await live.restart(id);
  await until('a master', () => masterOf() !== 0);
  const [why] = await expectAllRun(await openConsole(live.adminOf(masterOf())), [
    /^machine failures$/,
    TRANSFER,
    CHECKPOINT,
  ]);
  expect(why).toContain('JSON');
  await expectAllRun(await openConsole(live.adminOf(followers()[0])), [/^status$/, TRANSFER, CHECKPOINT]);
});

needs('chromium')('a release is held, and going back needs a confirmation', async () => {
  let machines = counter('');
  await start(() => ({ machines, stateMachines: () => [] }), { ids: [1] });
  await live.node(1).machineAdmin(1).upgrade();
  for (const [next, command] of [
    [counter('static holdUpgrade = true; static migrations = { same: (old) => old };'), /^machine upgrade$/],
    [machines, /^machine upgrade --confirm$/],
  ]) {
    machines = next;
    await live.restart(1);
    const [said] = await expectAllRun(await openConsole(live.adminOf(1)), [command, CHECKPOINT]);
    expect(said).toContain('is in force');
  }
});
