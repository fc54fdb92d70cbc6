/** A slow checkpoint, as the terminal shows it. */

import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect, test } from '@jest/globals';
import { closeAll, runAlone } from '@gaios/test-harness/alone';
import { LOG, LogMachine } from '@gaios/test-harness/checkpoint-cluster';
import { AdminClient } from '../../src/admin/client.ts';
import { longCall } from '../../src/admin/long-call.ts';
import { gaios } from '@gaios/test-harness/command';

afterEach(closeAll);

test('a command shows the progress, and outlasts its default limit but not --timeout', async () => {
  let isDone = false;
  async function* bytes() {
    for (;;) {
      if (isDone) return;
      yield await sleep(100, new Uint8Array(256 * 1024));
    }
  }
  const machine = Object.assign(new LogMachine(), { beginSnapshot: () => ({ bytes: bytes(), abort() {} }) });
  const secret = 'a secret of more than sixteen bytes';
  const node = await runAlone({ secret, stateMachines: () => [machine] });
  await node.propose(0, Uint8Array.of(1), LOG);
  const client = new AdminClient(node.adminAddress, { secrets: [Buffer.from(secret)] });
  const lines = [];
  const err = (line) => (isDone = lines.push(line) >= 3);
  const create = (flags) => {
    const options = longCall(flags, { err, isTerminal: true, signal: new AbortController().signal }, 4_000);
    return client.post('/checkpoint/create', { group: 0, timeoutMs: options.timeoutMs }, options);
  };
  await expect(create({ timeout: 3_000, json: true })).rejects.toMatchObject({ code: 'TIMEOUT' });
  expect(lines).toEqual([]);
  const { out } = await gaios(['status', '--admin', node.adminAddress]);
  expect(out).toContain('node 1: group 0: writing a checkpoint');
  expect(await create({})).toMatchObject({ groupIdx: 0 });
  expect(lines[2]).toMatch(/^group 0: writing a checkpoint: [\d.]+ MiB after \d+ s\n$/);
}, 60_000);
