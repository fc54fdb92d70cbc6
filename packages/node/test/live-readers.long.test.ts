/** Slow live views of a machine on SQLite run in readers, which are real processes. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { newFolder } from '@gaios/test-harness/kinds';
import { closeAll, runAlone } from '@gaios/test-harness/alone';
import { Reports } from './reports.ts';

afterEach(closeAll);

const next = async (watcher) => (await watcher.next()).value;

test('they run there if declared or slow, keep their callers apart, and end if they never finish', async () => {
  const node = await runAlone({ machines: new URL('reports.ts', import.meta.url), timeoutMs: 120_000 });
  const reports = node.machine(Reports);
  const count = reports.live('count');
  expect(await next(count)).toEqual({ count: 0, pid: expect.not.closeTo(process.pid) });
  await reports.sell(1);
  expect(await next(count)).toMatchObject({ count: 1 });

  const slow = reports.live('undeclared', 60);
  expect(await next(slow)).toBe(process.pid);
  await reports.sell(1);
  expect(await next(slow)).not.toBe(process.pid);

  for (const subject of ['ann', 'bob'])
    expect(await next(node.machine(Reports, { caller: { subject } }).live('refuses'))).toMatchObject({
      details: { subject },
    });

  const told = join(newFolder(), 'pids');
  await expect(reports.live('endless', told).next()).rejects.toMatchObject({
    code: 'MACHINE_QUERY_FAILED',
    facts: { reason: 'TIME_LIMIT' },
  });
  expect(readFileSync(told, 'utf8')).toMatch(/^\d+\n$/);
  expect(await next(count)).toMatchObject({ count: 2 });
}, 180_000);
