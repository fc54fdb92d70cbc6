/** `gaios slots` on a real node, calls over HTTP that follow a move, and what backups and restores make of moves. */

import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect, jest, test } from '@jest/globals';
import { gaios } from '@gaios/test-harness/command';
import { SECRET } from '@gaios/test-harness/live-nodes';
import { moduleOf, newFolder } from '@gaios/test-harness/log-folders';
import { keysIn, Shards, SHARDS, valueOf } from '@gaios/test-harness/shards';
import { localAddresses } from '@gaios/test-harness/socket-nodes';
import { until } from '@gaios/test-harness/sockets';
import { advised } from '../../../../test/advice/list.ts';
import { DirectoryCalls } from '../../../engine/src/directory/calls.ts';
import { Node } from '../../../node/src/index.ts';

jest.setTimeout(240_000);

const KEYS = keysIn(0, 20);
const [KEY] = KEYS;
const TOKEN = 'the token of the clients of this test';
const secretFile = join(newFolder(), 'secret');
writeFileSync(secretFile, SECRET, { mode: 0o600 });

/** Called for each imported page. */
let onImport: (instanceId: number) => void;

class Observed extends Shards {
  override execute(value, context) {
    if (context.move === 'import') onImport?.(context.instanceId);
    return super.execute(value, context);
  }
}

const running = new Set<Node>();
const stop = (node: Node) => (running.delete(node), node.close());
afterEach(async () => {
  onImport = undefined;
  jest.restoreAllMocks();
  for (const node of running) await stop(node);
});

const start = async (options = {}) => {
  const machines: Shards[] = [];
  const node = await Node.run({
    nodeId: 1,
    nodes: await localAddresses([1]),
    dataDir: newFolder(),
    synchronous: 'off',
    timeoutMs: 60_000,
    secret: SECRET,
    adminAddress: '127.0.0.1:0',
    clients: { address: '127.0.0.1:0', expose: [SHARDS], token: TOKEN },
    groupCount: 3,
    stateMachines: (groupIdx) => [(machines[groupIdx] = new Observed())],
    logger: { log: () => {} },
    ...options,
  });
  running.add(node);
  const admin = (...args: (string | number)[]) =>
    gaios([...args, '--admin', node.adminAddress, '--secret-file', secretFile]);
  const handle = (key: string) => node.stateMachine(SHARDS, { key });
  /** Waits until all moves have ended. Resolves with the number of keys of slot 0 in each group. */
  const settled = async () => {
    for (const groupIdx of machines.keys()) await node.readBarrier(groupIdx);
    await until('all moves have ended', () => node.status().groups.every(({ movingSlots }) => !movingSlots));
    return machines.map((each) => each.keysOf(0).length);
  };
  return { node, admin, handle, settled };
};

const startFilled = async (options = {}) => {
  const started = await start(options);
  await Promise.all(KEYS.map((key) => started.handle(key).propose(valueOf(key, 1))));
  return started;
};

const restore = async (from: string, ...flags: string[]) => {
  const [out, nodes] = [join(newFolder(), 'new'), await localAddresses([1])];
  const target = ['--out', out, '--node', `1=${nodes[0].address}`];
  const { code, err } = await gaios([
    'checkpoint',
    'import',
    from,
    '--as',
    'production',
    ...target,
    ...flags,
  ]);
  if (code !== 0) throw new Error(err);
  return { err, options: { nodes, dataDir: join(out, 'node-1') } };
};

const untilArchived = async (node: Node) => {
  const nowMs = Date.now();
  for (const groupIdx of [0, 1, 2]) await node.propose(groupIdx, new Uint8Array(1), 0);
  await until('the archive', () => node.status().backups.log.restorable?.atMs >= nowMs);
};

const startArchived = async () => {
  const to = newFolder();
  const started = await startFilled({ backups: { to, logEveryMs: 100 } });
  await until('a backup', () => started.node.status().backups.last !== undefined);
  return { to, ...started };
};

test('the commands move and spread slots, and HTTP and `gaios call` follow', async () => {
  const { node, admin, handle } = await startFilled();
  const url = node.clientUrl.replace('ws', 'http');
  const http = (path: string, body?: unknown) =>
    fetch(`${url}/machines/1/${path}`, {
      headers: { authorization: `Bearer ${TOKEN}`, 'content-type': 'application/json' },
      ...(body !== undefined && { method: 'POST', body: JSON.stringify(body) }),
    });
  const propose = async (number: number) =>
    (
      await http(`propose?key=${KEY}`, { $bytes: Buffer.from(valueOf(KEY, number)).toString('base64') })
    ).json();
  const stream = (await http(`read/live?key=${KEY}&argument="${KEY}"`)).body
    .pipeThrough(new TextDecoderStream())
    .getReader();
  const streams = async (result: number[]) => {
    let text = '';
    while (!text.includes(JSON.stringify({ result }))) text += (await stream.read()).value ?? fail(text);
  };
  await streams([1]);

  let waiting: Promise<unknown>;
  onImport = () => void (waiting ??= propose(2));
  expect(await admin('slots', 'move', '--key', KEY, '--to', 2)).toMatchObject({
    code: 0,
    out: 'Slot 0 is in group 2.\n',
  });
  expect(await waiting).toEqual({ result: 2 });
  await streams([1, 2]);
  await stream.cancel();
  expect((await admin('slots', 'move', 0, '--to', 1, '--json')).out).toBe(
    '{"smId":1,"slot":0,"groupIdx":1}\n',
  );
  const read = await http(`read?slot=0&argument="${KEY}"`);
  expect([await read.json(), read.headers.get('gaios-position')]).toEqual([
    { result: [1, 2] },
    expect.stringMatching(/^1\./),
  ]);
  const refused = await Promise.all(
    ['groupIdx=1', 'slot=512', 'slot=0&key=a'].map((query) => http(`read?${query}`)),
  );
  expect(refused.map(({ status }) => status)).toEqual([400, 400, 400]);

  expect((await admin('slots', 'spread', '--groups', 4, '--plan')).out).toMatch(/\n25\d slots would move/);
  const spread = await admin('slots', 'spread', '--groups', 4, '--concurrency', 16);
  expect([spread.err, spread.out]).toEqual([
    expect.stringMatching(/^moved 1 of \d+ slots$/m),
    expect.stringMatching(/^Moved \d+ slots\. The slots are now spread over 4 groups\.\n/),
  ]);
  expect(spread.out).toMatch(/add --ignore-pins:\n.*\n *0 +1 /);
  expect((await admin('slots', 'spread', '--groups', 4)).out).toContain('already');
  expect((await admin('slots', 'show')).out.match(/^ *\d +128 /gm)).toHaveLength(4);
  const { groupIdx } = await node.locateSlot(SHARDS, 0);
  expect((await admin('slots', 'show', '--key', KEY)).out).toBe(`Slot 0 is in group ${groupIdx}.\n`);
  const call = ['call', SHARDS, 'read', `"${KEY}"`, '--key', KEY, '--clients', url, '--json'];
  expect((await gaios(call, { env: { GAIOS_TOKEN: TOKEN } })).out).toBe('{"result":[1,2]}\n');
  const watch = ['watch', ...call.slice(1), '--count', 1];
  expect((await gaios(watch, { env: { GAIOS_TOKEN: TOKEN } })).out).toBe('{"result":[1,2]}\n');
  expect(await handle(KEY).read(KEY)).toEqual([1, 2]);

  expect((await admin('slots', 'move', '--to', 1)).err).toContain('either a slot or a --key');
  expect((await admin('slots', 'assign', 0, '--to', 3, '--delete-others')).err).toContain('has one owner');
  expect((await admin('group', 'destroy', 3, '--delete-data')).err).toContain('cannot be destroyed');
});

test('after Ctrl-C, `spread` and `move` say to run them again', async () => {
  const { node, admin } = await startFilled();
  const interrupted = (...args: (string | number)[]) => {
    const controller = new AbortController();
    onImport = () => controller.abort();
    const flags = ['--max-bytes-per-second', 100, '--admin', node.adminAddress, '--secret-file', secretFile];
    return gaios(['slots', ...args, ...flags], { signal: controller.signal });
  };
  const [large] = keysIn(2, 1);
  await node.stateMachine(SHARDS, { key: large }).propose(valueOf(large, ...Array(1_000).fill(1)));
  const told = {
    code: 130,
    err: expect.stringMatching(/error: interrupted [^`]* Run the same command again/),
  };
  expect(await interrupted('spread', '--groups', 4)).toMatchObject(told);
  expect(await admin('slots', 'spread', '--groups', 4)).toMatchObject({ code: 0 });
  expect(await interrupted('move', 0, '--to', 0)).toMatchObject(told);
});

const fail = (text: string): never => {
  throw new Error(`the stream has ended after ${text}`);
};

test('backups during moves, and restores to times within moves, have every key and write exactly once', async () => {
  const { node, admin, handle, to } = await startArchived();
  /** When each write of one key was begun and acknowledged. */
  const writes = [{ beganMs: 0, endedMs: 0 }];
  const load = { isOver: false };
  const writing = (async () => {
    for (; !load.isOver; await sleep(5)) {
      const beganMs = Date.now();
      await handle(KEY).propose(valueOf(KEY, writes.length + 1));
      writes.push({ beganMs, endedMs: Date.now() });
    }
  })();
  const moving = (async () => {
    for (let groupIdx = 2; !load.isOver; groupIdx = (groupIdx + 1) % 3)
      await node.moveSlot(SHARDS, 0, groupIdx, { pauseMs: 60_000 });
  })();
  const points: { from: string; flags: string[]; afterMs: number; beforeMs: number }[] = [];
  for (const pages of [1, 10, 19, 20]) {
    let left = pages;
    await new Promise<void>((resolve) => (onImport = () => --left === 0 && resolve()));
    const [from, afterMs] = [join(newFolder(), 'backup'), Date.now()];
    expect(await admin('backup', '--to', from)).toMatchObject({ code: 0 });
    points.push({ from, flags: [], afterMs, beforeMs: Date.now() });
  }
  // The times of a whole move and its drop, from the last page of the one before.
  const times: number[] = [];
  await new Promise<void>(
    (resolve) => (onImport = () => times.push(Date.now()) > 2 * KEYS.length && resolve()),
  );
  const gaps = times.slice(1).map((atMs, at) => [times[at], atMs]);
  const [lastMs, nextMs] = gaps.toSorted(([a, b], [c, d]) => d - c - (b - a))[0];
  for (const atMs of [
    times[5],
    times[15],
    ...[0, 1, 2, 4, 8, 16].map((ms) => Math.min(lastMs + ms, nextMs)),
  ]) {
    const flags = ['--until-time', new Date(atMs).toISOString(), '--module', moduleOf('shards')];
    points.push({ from: to, flags, afterMs: atMs - 1, beforeMs: atMs + 1 });
  }
  load.isOver = true;
  await Promise.all([writing, moving]);
  await untilArchived(node);
  await stop(node);
  onImport = undefined;

  for (const { from, flags, afterMs, beforeMs } of points) {
    const { err, options } = await restore(from, ...flags);
    expect(err).not.toContain('slot');
    const restored = await start(options);
    expect((await restored.settled()).toSorted((a, b) => a - b)).toEqual([0, 0, KEYS.length]);
    const [first, ...others] = (await Promise.all(
      KEYS.map((key) => restored.handle(key).read(key)),
    )) as number[][];
    expect(others).toEqual(others.map(() => [1]));
    expect(first).toEqual(first.map((_, at) => at + 1));
    expect(first.length).toBeGreaterThanOrEqual(writes.filter(({ endedMs }) => endedMs < afterMs).length);
    expect(first.length).toBeLessThanOrEqual(writes.filter(({ beganMs }) => beganMs <= beforeMs).length);
    await stop(restored.node);
  }
});

/** `slot` began in the group with the same number. */
const refusesOnlyItsSlot = async (node: Node, slot: number) => {
  const [[key], [other]] = [keysIn(slot, 1), keysIn(slot + 2, 1)];
  const place = { slot, epoch: 0 };
  const calls = await Promise.allSettled([
    node.propose(slot, valueOf(key, 9), SHARDS, { place }),
    node.propose(slot, valueOf(key, 9), SHARDS),
    node.read(slot, SHARDS, key, { place, consistency: 'local' }),
    node.stateMachine(SHARDS, { key }).propose(valueOf(key, 9)),
    node.stateMachine(SHARDS, { key }).read(key),
  ]);
  expect(calls).toMatchObject(calls.map(() => ({ reason: { code: 'SLOT_CONFLICT' } })));
  const response = await fetch(`${node.clientUrl.replace('ws', 'http')}/machines/1/read?slot=${slot}`, {
    headers: { authorization: `Bearer ${TOKEN}` },
  });
  expect([response.status, await response.json()]).toMatchObject([
    503,
    { error: { code: 'SLOT_CONFLICT', outcome: 'not-executed', retryable: true } },
  ]);
  expect(await node.stateMachine(SHARDS, { key: other }).propose(valueOf(other, 1))).toBeGreaterThan(0);
};

test('a repaired group does not serve a slot that it had given away, and compares its slots only once', async () => {
  const [nodes, folders] = [await localAddresses([1, 2]), [newFolder(), newFolder()]];
  const boot = (nodeId: number) => start({ nodeId, nodes, dataDir: folders[nodeId - 1], groupCount: 2 });
  const bootBoth = () => Promise.all([boot(1), boot(2)]);
  const stopAll = () => Promise.all([...running].map(stop));
  const [key] = keysIn(1, 1);
  let [one, two] = await bootBoth();
  await one.handle(key).propose(valueOf(key, 1));
  await two.node.removeMember(1, 1);
  await one.node.createGroup({ groupIdx: 2, members: [1], kind: 'shards' });
  await stopAll();
  const older = newFolder();
  cpSync(folders[1], older, { recursive: true });

  [one, two] = await bootBoth();
  await one.node.moveSlot(SHARDS, 1, 2);
  await one.handle(key).propose(valueOf(key, 2));
  await stopAll();
  folders[1] = older;
  const [, hash] = /--plan-hash (\w+)/.exec((await gaios(['repair', 'plan', '--restored', ...folders])).out);
  expect(
    await gaios(['repair', 'apply', '--plan-hash', hash, '--as', 'production', ...folders]),
  ).toMatchObject({ code: 0 });

  [one, two] = await bootBoth();
  await refusesOnlyItsSlot(two.node, 1);
  expect(await two.admin('slots', 'assign', 1, '--to', 2, '--delete-others')).toMatchObject({ code: 0 });
  await one.node.readBarrier(0);
  expect(await two.handle(key).propose(valueOf(key, 3))).toBe(3);

  // Neither group 0 nor group 2 has a quorum now.
  await stopAll();
  two = await boot(2);
  const [other] = keysIn(3, 1);
  const { result } = await two.node.read(1, SHARDS, other, { place: { slot: 3, epoch: 0 } });
  expect(result).toEqual([1]);
});

test('groups from different moments: the commands and the status name the slot, and `assign` mends it', async () => {
  const { node, handle, settled, to } = await startArchived();
  const instances = () => node.status().groups.map(({ executedUpTo }) => executedUpTo);
  const [before, pages] = [instances(), [] as number[]];
  onImport = (instanceId) => void pages.push(instanceId);
  await node.moveSlot(SHARDS, 0, 2);
  await handle(KEY).propose(valueOf(KEY, 2));
  await settled();
  const after = instances();
  await untilArchived(node);
  await stop(node);
  const restoreAt = (...at: number[]) =>
    restore(
      to,
      '--module',
      moduleOf('shards'),
      ...at.flatMap((each, groupIdx) => ['--until-instance', `${groupIdx}=${each}`]),
    );

  const TWO = 'groups 2 and 0 each own slot 0 of machine 1, and group 2 was the last to receive the data';
  const twice = await restoreAt(before[0], after[1], after[2]);
  expect(twice.err).toContain(`warning: ${TWO}`);
  const first = await start(twice.options);
  await refusesOnlyItsSlot(first.node, 0);
  await until('the comparison', () => first.node.status().groups[0].slotProblems !== undefined);
  expect(await first.admin('status', '--check')).toMatchObject({
    code: 1,
    out: expect.stringContaining(TWO),
  });
  expect(await first.admin('slots', 'show')).toMatchObject({ code: 1, err: expect.stringContaining(TWO) });
  await expect(first.node.spreadSlots(SHARDS, 3)).rejects.toMatchObject({ code: 'SLOT_CONFLICT' });
  const assign = advised('slot in conflict', first.node.status().groups[0].slotProblems[0]);
  await stop(first.node);

  const { dataDir } = twice.options;
  const [, hash] = /--plan-hash (\w+)/.exec((await gaios(['repair', 'plan', '--restored', dataDir])).out);
  const repair = await gaios(['repair', 'apply', '--plan-hash', hash, '--as', 'production', dataDir]);
  expect(repair).toMatchObject({ code: 0, err: expect.stringContaining(`warning: ${TWO}`) });
  const second = await start(twice.options);
  await refusesOnlyItsSlot(second.node, 0);
  expect((await second.admin('slots', 'assign', 0, '--to', 1, '--delete-others')).err).toContain(
    'name group 2 or 0',
  );
  expect(await second.admin(...assign, 0, '--to', 2, '--delete-others')).toMatchObject({ code: 0 });
  expect(await second.settled()).toEqual([0, 0, KEYS.length]);
  expect(await second.handle(KEY).read(KEY)).toEqual([1, 2]);
  await until('no problem is left', () => second.node.status().groups[0].slotProblems === undefined);

  const never = await restoreAt(after[0], after[1], pages[4]);
  expect(never.err).toContain('warning: no group owns slot 0 of machine 1');
  const third = await start(never.options);
  expect(await third.admin('slots', 'assign', 0, '--to', 2, '--delete-others')).toMatchObject({ code: 0 });
  expect(await third.settled()).toEqual([0, 0, 5]);
  expect(await third.handle(KEY).propose(valueOf(KEY, 3))).toBe(2);

  // The source has lost its freeze, and may take writes that the copied pages lack.
  const thawed = await restoreAt(before[0], after[1], pages[4]);
  expect(thawed.err).not.toContain('slot');
  expect(await (await start(thawed.options)).settled()).toEqual([KEYS.length, 0, 0]);
});

test('a copy of a slot with two owners is not served either, and an interrupted `assign` leaves no refusal', async () => {
  const { node, handle, settled, to } = await startArchived();
  const instances = () => node.status().groups.map(({ executedUpTo }) => executedUpTo);
  const pages: number[][] = [];
  onImport = () => void pages.push(instances());
  await node.moveSlot(SHARDS, 0, 2, { pauseMs: 60_000 });
  await node.moveSlot(SHARDS, 0, 1);
  await handle(KEY).propose(valueOf(KEY, 2));
  await settled();
  const at = pages[KEYS.length - 2].with(1, instances()[1]);
  await untilArchived(node);
  await stop(node);

  // Group 1 has the slot, and group 0 is still giving it to group 2.
  const flags = at.flatMap((each, groupIdx) => ['--until-instance', `${groupIdx}=${each}`]);
  const restored = await start((await restore(to, '--module', moduleOf('shards'), ...flags)).options);
  expect(await restored.settled()).toEqual([0, KEYS.length, KEYS.length]);
  const stale = restored.node.read(2, SHARDS, KEY, { place: { slot: 0, epoch: 1 } });
  await expect(stale).rejects.toMatchObject({ code: 'SLOT_CONFLICT' });

  const compared = jest
    .spyOn(DirectoryCalls.prototype, 'compared')
    .mockRejectedValue(new Error('interrupted'));
  expect(await restored.admin('slots', 'assign', 0, '--to', 1, '--delete-others')).toMatchObject({ code: 1 });
  compared.mockRestore();
  const read = () =>
    restored
      .handle(KEY)
      .read(KEY)
      .catch(({ code }) => code);
  for (let left = 300; left > 0 && (await read()) === 'SLOT_CONFLICT'; left--) await sleep(100);
  expect(await read()).toEqual([1, 2]);
});
