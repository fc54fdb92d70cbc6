/** What the commands for slots say while they wait, and what `gaios export` advises for a `StateMachine`. */

import { join } from 'node:path';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { LiveNodes } from '@gaios/test-harness/live-nodes';
import { keysIn, Shards, SHARDS, valueOf } from '@gaios/test-harness/shards';
import { until } from '@gaios/test-harness/sockets';

jest.setTimeout(60_000);

let live: LiveNodes;
beforeAll(async () => {
  live = await LiveNodes.start({ ids: [1], options: () => ({ stateMachines: () => [new Shards()] }) });
});
afterAll(() => live.close());

const fill = async (slot: number) => {
  for (const key of keysIn(slot, 40))
    await live.node(1).stateMachine(SHARDS, { key }).propose(valueOf(key, 1));
};

test('a rate may have a unit', async () => {
  const move = (rate: string) => live.run(['slots', 'move', 4, '--to', 1, '--max-bytes-per-second', rate]);
  expect(await move('200KiB')).toMatchObject({ code: 0, out: 'Slot 4 is in group 1.\n' });
  for (const rate of ['0', '0.5', '200K', 'fast']) expect((await move(rate)).code).toBe(2);
  const plan = await live.run(['slots', 'spread', '--groups', 2, '--plan']);
  expect(plan.out).toContain('\n1 slot would move.');
});

test('a move says why it waits after a slot that takes writes has moved', async () => {
  await fill(0);
  const [key] = keysIn(0, 1);
  const writer = { goesOn: true };
  const writing = (async () => {
    while (writer.goesOn) await live.node(1).stateMachine(SHARDS, { key }).propose(valueOf(key));
  })();
  const moved = await live.run(['slots', 'move', 0, '--to', 1, '--max-bytes-per-second', 200]);
  writer.goesOn = false;
  await writing;
  expect(moved).toMatchObject({ code: 0, err: expect.stringMatching(/^slot 0 has moved; waiting \d+ s/) });
});

test('a plan says that it waits for a move that is under way', async () => {
  await fill(2);
  const moving = live.node(1).moveSlot(SHARDS, 2, 1, { maxBytesPerSecond: 200 });
  await until('the move has begun', () => live.node(1).status().groups[1].movingSlots !== undefined);
  const [plan] = await Promise.all([live.run(['slots', 'spread', '--groups', 2, '--plan']), moving]);
  expect(plan).toMatchObject({
    code: 0,
    err: expect.stringContaining('waiting for the move of slot 2 to end'),
  });
});

test('an export of running nodes names the flags that can read a StateMachine', async () => {
  const args = ['export', SHARDS, '--all-groups', '--to', join(live.directory, 'export')];
  expect((await live.run(args)).err).toContain('--from BACKUP --module FILE');
  expect((await live.run([...args, '--at', '1s'])).err).toContain('add --module FILE');
});
