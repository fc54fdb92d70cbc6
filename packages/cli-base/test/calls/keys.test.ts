/** Derived keys and all groups over HTTP and in the terminal, against a real node. */

import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { groupOfKey, reject, StrictMachine, unchecked } from 'gaios';
import { closeAll, runAlone } from '@gaios/test-harness/alone';
import { gaios } from '@gaios/test-harness/command';

class Shop extends StrictMachine {
  static smId = 1;
  static smName = 'shop';
  static groups = 3;
  state = { stock: new Map() };
  add = this.command(
    unchecked(),
    (item) => {
      this.emit(item);
      return this.state.stock.set(item, (this.state.stock.get(item) ?? 0) + 1).get(item);
    },
    { key: (item) => item },
  );
  mine = this.view(({ caller }) => this.state.stock.get(caller.subject), {
    key: ({ caller }) => caller.subject,
  });
  added = this.feed(unchecked(), (event, item) => event === item, { key: (item) => item });
  items = this.view(() => this.state.stock.size);
  check = this.command(unchecked(), (how) => {
    if (this.state.stock.size === 0) return undefined;
    if (how === 'reject') return reject('NOT_EMPTY');
    throw new Error('not empty');
  });
}

const TEA = groupOfKey('tea', 3);
let url;
const cli = (...args) => gaios(args, { env: { GAIOS_CLIENTS: url, GAIOS_TOKEN: 'tea' } });
const get = (path) => fetch(`${url}${path}`, { headers: { authorization: 'Bearer tea' } });

beforeAll(async () => {
  const node = await runAlone({
    stateMachines: () => [new Shop()],
    groupCount: 3,
    adminAddress: undefined,
    clients: { address: '127.0.0.1:0', authenticate: ({ token }) => ({ subject: token }) },
  });
  url = node.clientUrl.replace('ws', 'http');
  await node.machine(Shop).add('tea');
});
afterAll(closeAll);

test('gaios call and gaios watch need no key for a member that derives it', async () => {
  const add = () => cli('call', 'shop', 'add', '"tea"', '--idempotency-key', 'once');
  expect([await add(), await add()]).toMatchObject([{ out: '2\n' }, { out: '2\n' }]);
  expect(await cli('watch', 'shop', 'mine', '--count', '1')).toMatchObject({ code: 0, out: '2\n' });
  expect(await cli('call', 'shop', 'mine', '--group', `${(TEA + 1) % 3}`)).toMatchObject({
    code: 1,
    err: expect.stringContaining('WRONG_GROUP'),
  });
  expect(await cli('call', 'shop', 'items')).toMatchObject({
    code: 2,
    err: expect.stringContaining('--key'),
  });
});

test('gaios call says what to type for a StateMachine', async () => {
  expect((await cli('call', '7')).err).toMatch(/`gaios call 7 read JSON`.*add `--key KEY`/);
  expect((await cli('call', 'Seats', 'read', '{}')).err).toContain('`gaios call SM_ID read JSON`');
  for (const command of ['call', 'watch'])
    expect((await cli(command, '--help')).out).toContain(
      `gaios ${command} 1 read '{"type": "holders"}' --key acme`,
    );
});

test('HTTP finds the group of a feed, and OpenAPI asks for a key only where one is needed', async () => {
  const reader = (await get('/machines/shop/added?argument="tea"')).body.getReader();
  await cli('call', 'shop', 'add', '"tea"');
  for (let text = ''; !text.includes('data: "tea"');) text += Buffer.from((await reader.read()).value);
  await reader.cancel();
  const statusOf = async (path) => (await get(`/machines/shop/${path}`)).status;
  const paths = ['mine', `mine?groupIdx=${(TEA + 1) % 3}`, 'items', 'watch', 'added?argument=7'];
  expect(await Promise.all(paths.map(statusOf))).toEqual([200, 409, 400, 400, 500]);
  const document = await (await get('/openapi.json')).json();
  const withKey = Object.keys(document.paths).filter((path) =>
    JSON.stringify(document.paths[path]).includes('parameters/key"'),
  );
  expect(withKey.map((path) => path.replace('/machines/shop/', ''))).toEqual([
    'items',
    'check',
    'items/live',
  ]);
});

test('--all-groups prints how the call has ended in each group, and exits with the worst', async () => {
  const all = (...args) => cli('call', 'shop', ...args, '--all-groups');
  const rows = [0, 1, 2].map((groupIdx) => `    ${groupIdx}  ${Number(groupIdx === TEA)}\n`);
  expect(await all('items')).toMatchObject({ code: 0, out: `GROUP  RESULT\n${rows.join('')}` });
  expect(await all('check', '"reject"')).toMatchObject({
    code: 4,
    out: expect.stringContaining(`${TEA}  rejected: NOT_EMPTY\n`),
  });
  const { code, out } = await all('check', '"throw"', '--json');
  expect(code).toBe(1);
  expect(JSON.parse(out).groups.map(({ groupIdx, error }) => [groupIdx, error?.code])).toEqual(
    [0, 1, 2].map((groupIdx) => [groupIdx, groupIdx === TEA ? 'COMMAND_FAILED' : undefined]),
  );
  for (const mistake of [['mine'], ['items', '--key', 'tea']]) expect((await all(...mistake)).code).toBe(2);
});
