/** `gaios top` against real nodes. */

import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { StrictMachine } from 'gaios';
import { LiveNodes } from '@gaios/test-harness/live-nodes';
import { gaios } from '@gaios/test-harness/command';

class Shop extends StrictMachine {
  static smId = 1;
  state = { sold: 0 };
  buy = this.command(() => ++this.state.sold);
  report = this.view(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100));
}

const SUBJECT = 'ann\u001B[2J\nfake';
let live: LiveNodes;
let load: Promise<unknown>;
let isOver = false;

beforeAll(async () => {
  live = await LiveNodes.start({ groupCount: 1, options: () => ({ stateMachines: () => [new Shop()] }) });
  const shop = (nodeId, subject, key) =>
    live.node(nodeId).machine(Shop, { key, groups: 1, caller: { subject } });
  const [ann, bob] = [shop(3, SUBJECT, 'berlin'), shop(2, 'bob', 'paris')];
  const round = async (): Promise<unknown> => {
    await ann.report();
    await Promise.all(Array.from({ length: 10 }, () => bob.buy()));
    return isOver || round();
  };
  await bob.buy();
  load = round();
}, 60_000);

afterAll(async () => {
  isOver = true;
  await load;
  await live.close();
}, 60_000);

const top = (...args) => ['top', '--seconds', 2, '--admin', live.adminOf(1), ...args];

test('one node names the members, subjects and keys of the whole cluster, by time or by calls', async () => {
  const [text, json] = await Promise.all([
    live.run(top()),
    live.run(top('--json', '--by', 'calls', '--limit', 1)),
  ]);
  expect(text.out).toMatch(
    /^Measured for 2 seconds on nodes 1-3\.\n\n *ms\/s.*member\n.*Shop +report\n.*Shop +buy\n/,
  );
  expect(text.out).toMatch(/subject\n.* ann.+fake\n.* bob\n\n.*key\n.*Shop +berlin\n.*Shop +paris\n$/);
  expect(text.out).not.toContain('\u001B');
  expect(JSON.parse(json.out)).toMatchObject({
    members: [{ machine: 'Shop', name: 'buy' }],
    subjects: [{ name: 'bob' }],
    keys: [{ machine: 'Shop', name: 'paris' }],
  });
}, 60_000);

test('without the secret, there are no subjects and keys', async () => {
  const [text, json] = await Promise.all([gaios(top()), gaios(top('--json'))]);
  expect(text.out).toMatch(/Shop +report.*Subjects and keys may quote your data/s);
  expect(text.out + json.out).not.toMatch(/bob|paris/);
  const statusOf = async (path) => (await fetch(`http://${live.adminOf(1)}${path}`)).status;
  const paths = [
    '/top/values',
    '/top?seconds=0',
    '/top?seconds=61',
    '/top?seconds=1&seconds=1',
    '/top?by=time',
  ];
  expect(await Promise.all(paths.map(statusOf))).toEqual([401, 400, 400, 400, 400]);
}, 60_000);
