import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, test } from '@jest/globals';
import { freePort, freePorts, isFree, reserve } from './ports.ts';

test('the ports of another process cannot be reserved, though no server listens on them', async () => {
  const source = `
    import { freePorts } from '${new URL('ports.ts', import.meta.url).href}';
    process.stdout.write(String(await freePorts(2)));
    process.stdin.resume();`;
  const other = spawn(process.execPath, ['--import', 'tsx', '--input-type=module', '-e', source]);
  try {
    const first = Number(String(await once(other.stdout, 'data')));
    expect([await isFree(first), await isFree(first + 1)]).toEqual([true, true]);
    expect([await reserve([first]), await reserve([first + 1])]).toEqual([false, false]);
  } finally {
    other.kill();
  }
});

test('ports that are asked for at once do not overlap', async () => {
  const firsts = await Promise.all(Array.from({ length: 60 }, () => freePorts(5)));
  const ports = firsts.flatMap((first) => [0, 1, 2, 3, 4].map((offset) => first + offset));
  expect(new Set(ports).size).toBe(300);
});

test('a server can listen on a reserved port, and a port with a server cannot be reserved', async () => {
  for (const wanted of [await freePort(), 0]) {
    const server = createServer().listen(wanted, '127.0.0.1');
    await once(server, 'listening');
    expect(await reserve([server.address().port])).toBe(false);
    await once(server.close(), 'close');
  }
});
