/** `main.js [folder] [base port]`: keeps three replicas running, as a platform would. */

import { spawn, type ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { extname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const REPLICAS = [1, 2, 3];
const RESTART_MS = 3_000;
const [folder = 'data/web', port = '7500'] = process.argv.slice(2);
const basePort = Number(port);
if (!Number.isInteger(basePort) || basePort < 0 || basePort > 65_529)
  throw new Error('usage: npm run web -- [FOLDER] [PORT], with a port of at most 65529');

/** Makes the secret at the first start, and returns its file. */
const secretFile = (name: string): string => {
  const file = join(folder, name);
  if (!existsSync(file)) writeFileSync(file, randomBytes(32).toString('hex'), { mode: 0o600 });
  return file;
};

mkdirSync(folder, { recursive: true });
const common = {
  ...process.env,
  HOST: '127.0.0.1',
  SESSION_SECRET: readFileSync(secretFile('session-secret'), 'utf8'),
  GAIOS_SECRET_FILE: secretFile('cluster-secret'),
  GAIOS_DISCOVER: REPLICAS.map((id) => `127.0.0.1:${basePort + REPLICAS.length + id}`).join(),
};
const app = fileURLToPath(new URL(`app${extname(import.meta.url)}`, import.meta.url));
const children = new Map<number, ChildProcess>();
let isStopping = false;

const keepRunning = (id: number): void => {
  if (isStopping) return;
  const env = { ...common, PORT: `${basePort + id}`, GAIOS_DATA_DIR: join(folder, `${id}`) };
  const child = spawn(process.execPath, [app], { env, stdio: 'inherit' });
  children.set(id, child);
  child.on('exit', () => isStopping || setTimeout(keepRunning, RESTART_MS, id));
};

const stop = (signal: NodeJS.Signals): void => {
  isStopping = true;
  for (const child of children.values()) child.kill(signal);
};
process.on('SIGINT', stop).on('SIGTERM', stop);

for (const id of REPLICAS) keepRunning(id);
