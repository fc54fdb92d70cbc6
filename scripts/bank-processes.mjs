/** Runs the bank's nodes under `gaios dev`, and its stand-ins once the nodes' addresses are known. They end together. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';

const path = (name) => fileURLToPath(new URL(`../${name}`, import.meta.url));
const { port } = new URL(process.env.BANK_SERVICES ?? 'http://127.0.0.1:7500');
const origins = ['--clients-origins', `http://127.0.0.1:${port},http://localhost:${port}`];

// The module is relative, so that a test can run an edited copy of it.
const command = [path('packages/cli/dist/main.js'), 'dev', 'examples/bank/src/server.ts', ...origins];
const dev = spawn(process.execPath, [...command, ...process.argv.slice(2)], {
  stdio: ['ignore', 'pipe', 'inherit'],
});
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => dev.kill(signal));

let standIns;
createInterface(dev.stdout).on('line', (line) => {
  console.log(line);
  // The second form is that of --json.
  const [, nodes] = /(?:GAIOS_CLIENTS=|"clients":")([^\s"]+)/.exec(line) ?? [];
  if (nodes === undefined || standIns !== undefined) return;
  standIns = spawn(process.execPath, [path('examples/bank/dist/demo.js'), nodes], { stdio: 'inherit' });
  standIns.on('exit', () => dev.kill());
});

const [code] = await once(dev, 'close');
process.exitCode = standIns?.exitCode ?? code ?? 1;
standIns?.kill();
