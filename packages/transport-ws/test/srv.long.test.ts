/** Which name server gets the SRV lookups. Each case is a process with a network and an /etc/resolv.conf of its own. */

import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect } from '@jest/globals';
import { needs } from '../../../test/support/needs.ts';

const built = (path: string): string => JSON.stringify(new URL(path, import.meta.url).href);

/** The name server at 127.0.0.N answers with the port N. The program prints that port before and after the file changes. */
const program = (before: string, after: string) => `
  import { createSocket } from 'node:dgram';
  import dns from 'node:dns';
  import { once } from 'node:events';
  import { writeFileSync } from 'node:fs';
  for (const port of [1, 2, 3]) {
    const socket = createSocket('udp4').on('message', (query, from) => {
      const question = query.subarray(12, query.indexOf(0, 12) + 5);
      const record = [0xc0, 12, 0, 33, 0, 1, 0, 0, 0, 0, 0, 9, 0, 1, 0, 1, 0, port, 1, 97, 0];
      const header = [query[0], query[1], 0x85, 0x80, 0, 1, 0, 1, 0, 0, 0, 0];
      socket.send(Buffer.from([...header, ...question, ...record]), from.port, from.address);
    });
    await once(socket.bind(53, '127.0.0.' + port).unref(), 'listening');
  }
  ${before}
  const { WebSocketTransport } = await import(${built('../dist/index.js')});
  const { OPEN_DISCOVERY } = await import(${built('../../sm-base/dist/internal.js')});
  const transport = new WebSocketTransport({ clusterName: 'test', listenAddress: '127.0.0.1:0', peers: [] }, {});
  const network = transport[OPEN_DISCOVERY]({ shared: [] });
  await network.resolveSrv('app.test');
  ${after}
  const first = await network.resolveSrv('app.test');
  writeFileSync('/etc/resolv.conf', 'nameserver 127.0.0.2\\n');
  console.log([first, await network.resolveSrv('app.test')].join(' '));`;

const targetsOf = async (before: string, after: string): Promise<string> => {
  const folder = mkdtempSync(join(tmpdir(), 'gaios-srv-'));
  writeFileSync(join(folder, 'resolv.conf'), 'nameserver 127.0.0.1\n');
  writeFileSync(join(folder, 'main.mjs'), program(before, after));
  const script = 'ip link set lo up && mount --bind resolv.conf /etc/resolv.conf && exec "$0" main.mjs';
  try {
    const command = ['--map-root-user', '--net', '--mount', 'sh', '-c', script, process.execPath];
    return (await promisify(execFile)('unshare', command, { cwd: folder })).stdout.trim();
  } finally {
    rmSync(folder, { recursive: true });
  }
};

needs('namespaces', 'ip')(
  'SRV lookups follow /etc/resolv.conf',
  async () => {
    expect(await targetsOf('', '')).toBe('a:1 a:2');
  },
  60_000,
);

for (const setServers of ['dns.setServers', 'dns.promises.setServers'])
  needs('namespaces', 'ip')(
    `${setServers} overrides that file, before and after the start`,
    async () => {
      const [other, same] = [`${setServers}(['127.0.0.3']);`, `${setServers}(['127.0.0.1']);`];
      const targets = await Promise.all([targetsOf(other, ''), targetsOf('', other), targetsOf('', same)]);
      expect(targets).toEqual(['a:3 a:3', 'a:3 a:3', 'a:1 a:1']);
    },
    60_000,
  );

for (const [runtime, flag] of [
  ['bun', '-e'],
  ['deno', 'eval'],
] as const)
  needs(runtime)(
    `${runtime} can load the package, although its resolver differs`,
    async () => {
      const code = `console.log(typeof (await import(${built('../dist/index.js')})).WebSocketTransport)`;
      expect((await promisify(execFile)(runtime, [flag, code])).stdout.trim()).toBe('function');
    },
    60_000,
  );
