/** The logger of `readOptions` in a process of its own, with each kind of standard output. Needs a build. */

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, expect, test } from '@jest/globals';

const url = (name) => JSON.stringify(new URL(`../dist/adapters/${name}.js`, import.meta.url).href);
const LINES = '1\n2\n3\n4\n5\n';
let folder: string;

beforeEach(() => void (folder = fs.mkdtempSync(join(tmpdir(), 'gaios-log-'))));
afterEach(() => fs.rmSync(folder, { recursive: true }));

/** Runs `body` with that output. `read` resolves with all that was written, and nothing is read before. */
const start = (kind, body) => {
  const program = `
    import { spawnSync } from 'node:child_process';
    import fs from 'node:fs';
    import { LogOutput, standardOutput } from ${url('log-output')};
    const output = new LogOutput(standardOutput(), () => {});
    const log = () => [1, 2, 3, 4, 5].forEach((step) => output.write(step + '\\n'));
    // A child that inherits the output makes it block.
    const share = () => spawnSync('true', { stdio: 'inherit' });
    ${body}`;
  const path = join(folder, 'output');
  if (kind === 'pipe') execFileSync('mkfifo', [path]);
  // A pipe opens only when it has both ends.
  const fd = kind === 'socket' ? 'pipe' : fs.openSync(path, kind === 'pipe' ? 'r+' : 'w');
  const reader = kind === 'socket' ? undefined : fs.openSync(path, 'r');
  const child = spawn(process.execPath, ['--input-type=module', '-e', program], {
    stdio: ['ignore', fd, 'pipe'],
  });
  if (fd !== 'pipe') fs.closeSync(fd);
  const ended = once(child, 'exit');
  const read = async () => {
    if (kind === 'file') await ended;
    return text(child.stdout ?? fs.createReadStream('', { fd: reader }));
  };
  return { child, read };
};

test.each(['file', 'pipe', 'socket'])('a %s has the lines before a kill', async (kind) => {
  expect(await start(kind, "log(); process.kill(process.pid, 'SIGKILL');").read()).toBe(LINES);
});

test.each(['file', 'pipe', 'socket'])('a shared %s has the lines before an exit, in order', async (kind) => {
  expect(await start(kind, 'share(); log(); process.exit(1);').read()).toBe(LINES);
});

// Only Linux shows the flags of a descriptor.
test.each(process.platform === 'linux' ? ['pipe', 'socket'] : [])(
  'a shared %s that is full keeps its flags, and holds up nothing',
  async (kind) => {
    const { child, read } = start(
      kind,
      `share();
    const flags = () => [1, 2].map((fd) => /flags.*/.exec(fs.readFileSync('/proc/self/fdinfo/' + fd, 'utf8'))).join();
    const before = flags();
    for (let line = 0; line < 800; line++) output.write('x'.repeat(999) + '\\n');
    setTimeout(() => fs.writeSync(2, flags() === before ? 'same' : 'changed'), 100);`,
    );
    expect(String((await once(child.stderr, 'data'))[0])).toBe('same');
    expect(await read()).toMatch(/^(x{999}\n)+$/);
  },
);
