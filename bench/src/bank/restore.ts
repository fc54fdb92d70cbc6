/** `checkpoint/restore`: the time that a cluster takes for some transfers, over the time of a whole restore of them. */

import { execFile } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { startGaiosServers } from '../clients/gaios-servers.ts';
import { commandOf } from '../harness/builds.ts';
import type { Plan } from '../harness/plan.ts';
import { transfersOf } from './accounts.ts';
import { CALLERS_MAX } from './bank.ts';
import { openGaios } from './gaios.ts';

const BUILD = { name: 'Gaios' };
const ACCOUNTS = 100_000;
const LOAD_MS = 15_000;
const LOAD_QUICK_MS = 500;
const LOG_EVERY_MS = 1_000;

const load = async (
  plan: Plan,
  store: 'memory' | 'sqlite',
  to: string,
): Promise<Record<'loadMs' | 'endMs' | 'transfers', number>> => {
  const module = new URL(`${store}-server.js`, import.meta.url);
  const flags = { 'backups-to': to, 'backups-log-every-ms': LOG_EVERY_MS };
  const { servers, address } = await startGaiosServers(BUILD, plan.folder, module, flags);
  try {
    const hasBackup = (): boolean => existsSync(to) && readdirSync(to).some((name) => /-node\d$/.test(name));
    await servers.until('the first backup is made', () => Promise.resolve(hasBackup()));
    const bank = await openGaios({ system: 'Gaios', address, store }, ACCOUNTS);
    const draw = transfersOf('even', ACCOUNTS);
    const loadMs = plan.quick ? LOAD_QUICK_MS : LOAD_MS;
    const endMs = Date.now() + loadMs;
    const call = async (_: unknown, caller: number): Promise<void> => {
      while (Date.now() < endMs) await bank.transfer(draw(), caller, false);
    };
    await Promise.all(Array.from({ length: CALLERS_MAX }, call));
    await sleep(3 * LOG_EVERY_MS);
    return { loadMs, endMs, transfers: (await bank.totals()).sent };
  } finally {
    await servers.stop();
  }
};

export const measureRestore = async (
  plan: Plan,
  store: 'memory' | 'sqlite',
  folder: string,
): Promise<{ readonly ratio: number; readonly note: string }> => {
  const to = join(folder, 'backups');
  const { loadMs, endMs, transfers } = await load(plan, store, to);
  const args = [
    'checkpoint',
    'import',
    '--as',
    'production',
    to,
    '--node',
    '1=a:1',
    '--out',
    join(folder, 'new'),
    '--json',
  ];
  const begunMs = performance.now();
  const { stdout } = await promisify(execFile)(process.execPath, [commandOf(BUILD), ...args]);
  const restoreMs = performance.now() - begunMs;
  const { points } = JSON.parse(stdout) as { readonly points: readonly { readonly nowMs: number }[] };
  if (points[0]!.nowMs < endMs - LOG_EVERY_MS) throw new Error('the restore lacks the last transfers');
  return {
    ratio: loadMs / restoreMs,
    note: `${transfers} transfers in ${loadMs} ms, restored in ${Math.round(restoreMs)} ms`,
  };
};
