/** Transfers among eight groups on five real processes, which are killed and rebalanced. */

import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, test } from '@jest/globals';
import { freePort } from '../../../../test/support/ports.ts';
import { share } from '../../../../test/support/share.ts';
import { SECRET } from '@gaios/test-harness/live-nodes';
import { gaios } from '@gaios/test-harness/command';

const TRANSFERS = share(1_600, 100_000);
const NODE_IDS = [1, 2, 3, 4, 5];
const GROUPS = 8;
const PROGRAM = fileURLToPath(new URL('transfers-node.mjs', import.meta.url));

const directory = mkdtempSync(join(tmpdir(), 'gaios-transfers-'));
const secretFile = join(directory, 'secret');
const addresses = new Map<number, string>();
const nodes = new Map<number, { child: ChildProcess; admin?: string }>();

const kill = async (nodeId: number): Promise<void> => {
  const { child } = nodes.get(nodeId)!;
  if (child.kill('SIGKILL')) await once(child, 'exit');
};

afterAll(async () => {
  await Promise.all([...nodes.keys()].map(kill));
  rmSync(directory, { recursive: true, force: true });
});

const answerOf = async (child: ChildProcess) => {
  const ended = new AbortController();
  const abort = (code) => ended.abort(new Error(`a node has ended with ${code}`));
  child.once('exit', abort);
  const [{ answer }] = await once(child, 'message', { signal: ended.signal });
  child.off('exit', abort);
  return answer;
};

const tell = (nodeId: number, order: string, argument?: unknown) => {
  const { child } = nodes.get(nodeId)!;
  child.send([order, argument]);
  return answerOf(child);
};

const start = async (nodeId: number): Promise<void> => {
  const initialVoters = [1, 2, 3].map((id) => ({ nodeId: id, address: addresses.get(id) }));
  const own = nodeId > 3 ? [{ nodeId, address: addresses.get(nodeId), role: 'learner' }] : [];
  const options = {
    nodeId,
    nodes: [...initialVoters, ...own],
    groupCount: GROUPS,
    dataDir: join(directory, `node-${nodeId}`),
    secret: SECRET,
    adminAddress: '127.0.0.1:0',
    timeoutMs: 60_000,
    // Five busy processes on few cores would otherwise elect all the time. A node that is killed is noticed at once.
    tuning: { electionTimeoutMs: 3_000 },
  };
  const child = fork(PROGRAM, [JSON.stringify(options)], { execArgv: [] });
  nodes.set(nodeId, { child });
  nodes.set(nodeId, { child, admin: await answerOf(child) });
};

const run = async (...args: (string | number)[]): Promise<string> => {
  const env = {
    GAIOS_ADMIN: NODE_IDS.map((id) => nodes.get(id)!.admin).join(),
    GAIOS_SECRET_FILE: secretFile,
  };
  const { code, out, err } = await gaios(args, { env });
  if (code !== 0) throw new Error(`gaios ${args.join(' ')}: ${err}${out}`);
  return out;
};

const totals = async () => {
  const groups = await tell(1, 'totals');
  return Object.fromEntries(
    Object.keys(groups[0]).map((name) => [name, groups.reduce((sum, each) => sum + each[name], 0)]),
  );
};

const reach = async (name: string, count: number): Promise<void> => {
  while ((await totals())[name] < count) await sleep(100);
};

test(
  `${TRANSFERS} transfers are each booked once, through kills and a rebalance`,
  async () => {
    writeFileSync(secretFile, SECRET);
    for (const id of NODE_IDS) addresses.set(id, `127.0.0.1:${await freePort()}`);
    await Promise.all(NODE_IDS.map(start));
    await run('ready', '--wait', 60, '--admin', nodes.get(1)!.admin!);
    for (const id of [4, 5]) await run('member', 'add-learner', id, addresses.get(id)!, '--group', 0);

    const restart = (nodeId: number) => async () => {
      await kill(nodeId);
      await start(nodeId);
    };
    const rebalance = async () => {
      const { nodes: shares } = JSON.parse(await run('rebalance', '--replicas', 3, '--json'));
      expect(shares.map(({ replicas }) => replicas).toSorted((a, b) => a - b)).toEqual([4, 5, 5, 5, 5]);
    };
    const killAll = () => Promise.all(NODE_IDS.map((id) => restart(id)()));
    // Each fault begins in the middle of its own share of the transfers, so that it meets messages on any machine.
    const more = [restart(4), killAll, ...[2, 5, 3, 1].map(restart)];
    const faults = [restart(1), rebalance, ...share([], more)];
    for (const [index, fault] of faults.entries()) {
      const perGroup = Math.round((TRANSFERS * (index + 1)) / faults.length / GROUPS);
      const transfer = () => Promise.all(NODE_IDS.map((id) => tell(id, 'transfer', perGroup)));
      await transfer();
      await reach('sent', (TRANSFERS * (index + 0.2)) / faults.length);
      await fault();
      await transfer();
      await reach('sent', perGroup * GROUPS);
    }

    await reach('answered', TRANSFERS);
    const { refused, ...found } = await totals();
    expect(found).toEqual({ cents: 0, sent: TRANSFERS, answered: TRANSFERS, wrong: 0 });
    expect(refused).toBeGreaterThan(0);
  },
  300_000 + 10 * TRANSFERS,
);
