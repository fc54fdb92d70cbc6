/** `gaios log dump` through the admin port copies only the part of the log that it needs. */

import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, expect, jest, test } from '@jest/globals';
import { LiveNodes } from '@gaios/test-harness/live-nodes';
import { CALL } from '@gaios/test-harness/log-folders';
import { Ledger } from '@gaios/test-harness/modules/log/ledger';
import { AdminClient } from '../../src/admin/client.ts';

/** A page of the log has two of these. */
const LARGE_BYTES = 250_000;
const LARGE_COUNT = 100;

let live: LiveNodes;
const written: Record<string, { instanceId: number; time: string }> = {};

const write = async (text: string) => {
  await sleep(20);
  const time = new Date().toISOString();
  await sleep(20);
  written[text] = { ...(await live.node(1).propose(0, Buffer.from(text), 1, CALL)), time };
};

const writeLarge = async () => {
  for (let count = 0; count < LARGE_COUNT / 2; count++)
    await live.node(1).propose(0, Buffer.alloc(LARGE_BYTES, 'x'), 1, CALL);
};

beforeAll(async () => {
  live = await LiveNodes.start({
    ids: [1],
    groupCount: 1,
    options: () => ({ stateMachines: () => [new Ledger()] }),
  });
  await write('first');
  await writeLarge();
  await write('before');
  await live.node(1).checkpoint(0, CALL);
  await write('after');
  await writeLarge();
  await write('late');
  await write('last');
}, 120_000);

afterAll(() => live.close());
afterEach(() => void jest.restoreAllMocks());

const dump = async (...flags: (string | number)[]) => {
  const post = jest.spyOn(AdminClient.prototype, 'post');
  const { code, out, err } = await live.run(['log', 'dump', '--json', ...flags]);
  expect(code).toBe(0);
  const commands = out
    .split('\n')
    .flatMap((line) => (line === '' ? [] : JSON.parse(line)))
    .filter(({ smId }) => smId === 1)
    .map(({ value, status }) => `${Buffer.from(value, 'base64').toString().slice(0, 6)} ${status}`);
  const pages = post.mock.calls.filter(([path]) => path === '/log/fetch').length;
  post.mockRestore();
  return { commands, err, pages };
};

test('the whole log takes many pages', async () => {
  const { commands, err, pages } = await dump();
  expect([commands.length, err]).toEqual([LARGE_COUNT + 5, '']);
  expect(pages).toBeGreaterThanOrEqual(LARGE_COUNT / 3);
});

test('--since far from a checkpoint reads few pages, and the --from that it advises shows the status', async () => {
  const { commands, err, pages } = await dump('--since', written.late.time);
  expect(commands).toEqual(['late chosen', 'last chosen']);
  expect(pages).toBeLessThan(20);
  const [, from] = /add --from (\d+)\./.exec(err);
  expect(await dump('--since', written.late.time, '--from', from)).toMatchObject({
    commands: ['late executed', 'last executed'],
    err: '',
  });
});

test.each(['first', 'after'])(
  'a range of time near a checkpoint or the start has the status: %s',
  async (text) => {
    const { time, instanceId } = written[text];
    const { commands, err, pages } = await dump('--since', time, '--to', instanceId);
    expect({ commands, err }).toEqual({ commands: [`${text} executed`], err: '' });
    expect(pages).toBeLessThan(12);
  },
);

test('--until ends the copy, and the status is known from a checkpoint within the range', async () => {
  const { commands, pages } = await dump('--since', written.before.time, '--until', written.late.time);
  expect(commands.slice(0, 2)).toEqual(['before chosen', 'after executed']);
  expect(commands).toHaveLength(2 + LARGE_COUNT / 2);
  expect(await dump('--until', written.first.time)).toMatchObject({ commands: [], pages: 1 });
  expect(pages).toBeLessThan(LARGE_COUNT / 2);
});

test.each([[['--since', '2999-01-01T00:00Z']], [['--from', 5_000]]])(
  'a range after the end names all that the node holds: %j',
  async (flags) => {
    expect(await dump(...flags)).toMatchObject({
      commands: [],
      err: expect.stringMatching(/^The log of group 0 holds instances 1-\d{3}\.\n/),
    });
  },
);
