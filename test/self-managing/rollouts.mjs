/** `rollouts.mjs FOLDER`: replaces each of three replicas five times under load, and prints what the clients have seen. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '../../packages/typed/client/dist/index.js';
import { Locks } from '../../packages/typed/recipes/dist/client.js';
import { Counter, TOKEN } from './counter.mjs';
import { Platform } from './platform.mjs';

/** For each version of the program: what it does on SIGTERM, and how it is rolled over. With a `surge`, a new replica starts first. */
const VERSIONS = [
  { onSigterm: 'closes', surge: true },
  { onSigterm: 'no listener', surge: false },
  { onSigterm: 'ignores', surge: true },
  { onSigterm: 'closes', surge: false, killsOne: true },
  { onSigterm: 'ignores', surge: false },
  { onSigterm: 'no listener' },
];

/** Those that ignore SIGTERM are killed together, this long after the last has got it. */
const GRACE_MS = 10_000;

const platform = new Platform(process.argv[2]);
process.on('exit', () => writeFileSync(join(platform.folder, 'log'), platform.lines.join('\n')));
process.stdin.on('end', () => process.exit(1)).resume();

let replicas = await Promise.all([1, 2, 3].map(() => platform.start(VERSIONS[0].onSigterm)));
const all = [...replicas];

const use = async (addresses, groupIdx) => {
  const client = await connect(addresses, { token: TOKEN, timeoutMs: 30_000 });
  const counter = client.machine(Counter, { groupIdx });
  const lock = await new Locks(client, { groupIdx }).acquire('lock', { ttlMs: 15_000 });
  const counts = [];
  const counting = new AbortController();
  // A call that fails ends this process.
  const counted = (async () => {
    for (; !counting.signal.aborted; await sleep(100)) counts.push(await counter.add());
  })();
  return async () => {
    counting.abort();
    await counted;
    return { counts, total: await counter.total(), isLockHeld: lock.isHeld() };
  };
};
const firstAddresses = replicas.map(({ ip }) => `${ip}:7300`);
const users = await Promise.all([use('app:7300', 0), use(firstAddresses, 1)]);

for (const [at, { onSigterm, surge, killsOne }] of VERSIONS.slice(0, -1).entries()) {
  const next = [];
  const start = async () => next.push(await platform.start(VERSIONS[at + 1].onSigterm));
  for (const old of replicas) {
    if (surge) await start();
    old.kill(killsOne && next.length === 1 ? 'SIGKILL' : 'SIGTERM');
    // Like a Deployment, the platform does not wait until the old replica has ended.
    if (!surge) await start();
  }
  if (onSigterm === 'ignores') for (const old of replicas) setTimeout(() => old.kill('SIGKILL'), GRACE_MS);
  replicas = next;
  all.push(...next);
}

const clients = await Promise.all(users.map((finish) => finish()));
// All stop at once, so nobody takes their votes.
for (const replica of replicas) replica.kill('SIGTERM');
const ended = await Promise.all(all.map(async (each) => ({ ...each, ended: await each.ended })));
process.stdout.write(JSON.stringify({ clients, replicas: ended }), () => process.exit(0));
