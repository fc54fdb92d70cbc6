/** Runs one handler under a watchdog. Arguments: the data folder, what the handler does, and the limit in ms. */

import { spawnSync } from 'node:child_process';
import { readFileSync, writeSync } from 'node:fs';
import { followLateWork } from '../../../typed/machine/dist/strict/late-work.js';
import { ProcessWatchdog } from '../../dist/adapters/process-watchdog.js';

const [dataDir, what, limit] = process.argv.slice(2);
const watchdog = new ProcessWatchdog({
  dataDir,
  storageId: 'disk',
  boot: 7,
  limits: { handlerMs: Number(limit), migrationMs: Infinity, trialMs: 2 * Number(limit) },
  logger: { log: () => {} },
});
const run = {
  groupIdx: 1,
  smId: 2,
  instanceId: 3,
  batchIndex: 4,
  handler: 5,
  kind: 'timer',
  name: 'läuten',
  isFirstRun: true,
};
const loop = () => {
  for (;;);
};
const noted = () => {
  while (readFileSync(`${dataDir}/watchdog.json`).length === 0);
};
const kill = () => process.kill(process.pid, 'SIGKILL');

if (what === 'unannounced' || what === 'system') {
  watchdog.beganOther({ ...run, kind: 'view' });
  watchdog.ended();
  await new Promise((resolve) => setTimeout(resolve, 500));
  if (what === 'unannounced') loop();
  spawnSync('sleep', ['4']);
  await new Promise((resolve) => setTimeout(resolve, 500));
  process.exit(0);
}
if (what.startsWith('idle')) {
  watchdog.beganOther({ ...run, kind: 'view' });
  watchdog.ended();
  // The thread stops polling after a second.
  await new Promise((resolve) => setTimeout(resolve, 2500));
  if (what === 'idle, then blocked') loop();
}
if (what === 'trial') watchdog.beganOther({ ...run, kind: 'migration', name: what });
else if (what === 'killed view') watchdog.beganOther({ ...run, kind: 'view' });
else if (what === 'view' || what === 'migration') watchdog.beganOther({ ...run, kind: what });
else
  watchdog.began(
    run,
    Uint8Array.from({ length: 40 }, (_, index) => index),
  );
if (what === 'loop' || what === 'view' || what === 'trial') loop();
if (what === 'late') {
  const late = followLateWork({}, () => Promise.resolve().then(loop));
  watchdog.ended();
  await late;
}
if (what.endsWith('exit')) process.exit(3);
noted();
if (what.startsWith('killed')) kill();
if (what === 'migration') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 4 * Number(limit));
watchdog.ended();
writeSync(1, 'finished');
kill();
