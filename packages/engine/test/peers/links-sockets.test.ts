/** What a node makes of its certificate, its addresses, and the timings of its transport. */

import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { parseAddress } from '@gaios/sm-base';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { Authority } from '@gaios/test-harness/certificates';
import { eventually } from '../../../transport-ws/test/support.ts';
import { systemClock } from '../../src/adapters/system-ports.ts';
import { OwnCertificate } from '../../../transport-ws/src/certificates/certificates.ts';
import { Node, type NodeOptions } from '../../../node/src/index.ts';

const day = 86_400_000;
const authority = new Authority();
const lasting = (from: number, to: number) => {
  // A certificate has whole seconds. From the middle of one, `toMs` is always just after its end.
  const nowMs = Math.floor(Date.now() / 1_000) * 1_000 + 500;
  return { fromMs: nowMs + from * day, toMs: nowMs + to * day };
};
const running: Node[] = [];
let folder: string;

beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'gaios-links-'))));
afterEach(async () => {
  await Promise.all(running.splice(0).map((node) => node.close()));
  rmSync(folder, { recursive: true });
});

async function run(options: Partial<NodeOptions>): Promise<Node> {
  const { nodeId = 1 } = options;
  const nodes = [{ nodeId, address: '127.0.0.1:1' }];
  const base = { nodeId, nodes, listenAddress: '127.0.0.1:0', dataDir: join(folder, `${nodeId}`) };
  const node = await Node.run({ ...base, synchronous: 'off', ...options });
  running.push(node);
  return node;
}

async function listening() {
  const server = createServer((socket) => socket.on('error', () => {}).resume()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return { server, address: `127.0.0.1:${(server.address() as AddressInfo).port}` };
}

test.each([
  ['the certificate of this node expired at', authority.node(1, undefined, lasting(-9, -1))],
  ['the authority "CN=old" expired at', new Authority('old', lasting(-9, -1)).node(1)],
  ['"URI:gaios://node/12": must name this node as URI:gaios://node/1', authority.node(12)],
])('a node does not start: %s', async (text, tls) => {
  await expect(run({ tls })).rejects.toMatchObject({
    code: 'INVALID_OPTIONS',
    message: expect.stringContaining(text),
  });
});

test.each([
  ['this node expires at', authority.node(1, undefined, lasting(-300, 29))],
  ['is not valid before', authority.node(1, undefined, lasting(1, 300))],
  ['is not signed by `tls.ca`', { ...new Authority().node(1), ca: authority.pem }],
])('a node starts and warns: %s', async (text, tls) => {
  const warnings: string[] = [];
  const node = await run({
    tls,
    logger: { log: (level, message) => void (level === 'warn' && warnings.push(message)) },
  });
  expect(node.status().notices).toEqual([expect.stringContaining(text)]);
  expect(warnings).toContainEqual(expect.stringContaining(text));
});

test.each([
  ['nsCertType=client', /^TLS refuses the certificate of this node as a server \(.*purpose/],
  ['nsCertType=server', /^TLS refuses the certificate of this node as a client \(INVALID_PURPOSE/],
  ['an unknown critical extension', /^TLS refuses the certificate of this node .*critical extension/],
] as const)('a node starts and warns once of a certificate with %s', async (flaw, text) => {
  const warnings: string[] = [];
  const node = await run({
    tls: authority.node(1, undefined, undefined, [], flaw),
    logger: { log: (level, message) => void (level === 'warn' && warnings.push(message)) },
  });
  await eventually(() => node.status().notices.length > 0);
  expect([node.status().notices, warnings]).toEqual([[expect.stringMatching(text)], node.status().notices]);
});

test('nodes of different authorities name the certificate of the other, until that is right', async () => {
  const free = [await listening(), await listening()];
  for (const { server } of free) await once(server.close(), 'close');
  const nodes = free.map(({ address }, at) => ({ nodeId: at + 1, address }));
  const start = (nodeId: number, by: Authority) =>
    run({ nodeId, nodes, listenAddress: nodes[nodeId - 1].address, tls: by.node(nodeId) });
  const [one, two] = [await start(1, authority), await start(2, new Authority('other'))];
  await eventually(() => one.status().notices.length > 0);
  expect(one.status().notices).toEqual([
    expect.stringMatching(
      `^node 2 is refused here: .*, so TLS refuses the certificate at ${nodes[1].address}$`,
    ),
  ]);
  await two.close();
  await start(2, authority);
  await eventually(() => one.status().peers[0]?.state === 'up');
  expect(one.status().notices).toEqual([]);
});

test('strangers with bad certificates cause one line in the log, and no notice', async () => {
  const { server, address } = await listening();
  await once(server.close(), 'close');
  const warnings: unknown[] = [];
  const node = await run({
    listenAddress: address,
    tls: authority.node(1),
    logger: { log: (level, ...line) => void (level === 'warn' && warnings.push(line)) },
  });
  for (let count = 0; count < 20; count++) {
    const tls = new Authority(`stranger ${count}`).node(2);
    const socket = connect({ ...tls, ...parseAddress(address), rejectUnauthorized: false });
    await new Promise(
      (resolve) =>
        void socket
          .on('error', () => {})
          .on('close', resolve)
          .resume(),
    );
  }
  expect(warnings).toEqual([
    [
      'TLS refuses the certificate of a caller',
      expect.objectContaining({ from: '127.0.0.1', reason: expect.stringMatching(/^[A-Z_]+$/) }),
    ],
  ]);
  expect(node.status().notices).toEqual([]);
});

test('a short-lived certificate is warned of in its last quarter, then daily, and when it has expired', () => {
  const validity = lasting(0, 8);
  let nowMs = validity.fromMs;
  let due: (() => void) | undefined;
  const setTimer = (_ms: number, callback: () => void) => ((due = callback), { cancel() {} });
  const clock = { ...systemClock, wallMs: () => nowMs, monotonicMs: () => nowMs, setTimer };
  const warned: string[] = [];
  new OwnCertificate(authority.node(1, undefined, validity), { nodeId: 1, nodes: [] }, clock).watch(
    (_level, notice) => warned.push(`${(nowMs - validity.fromMs) / day} ${/expire[sd]/.exec(notice)?.[0]}`),
  );
  for (; nowMs <= validity.toMs; nowMs += day / 4) due?.();
  expect(warned).toEqual(['6 expires', '7 expires', '8 expired']);
});

test('no node is ready for a restart once its certificate or that of a peer has expired', async () => {
  const free = [await listening(), await listening()];
  for (const { server } of free) await once(server.close(), 'close');
  const nodes = free.map(({ address }, at) => ({ nodeId: at + 1, address }));
  let aheadMs = 0;
  const ports = { clock: { ...systemClock, wallMs: () => Date.now() + aheadMs } };
  const both = await Promise.all(
    nodes.map(({ nodeId, address }) => {
      const tls = authority.node(nodeId, undefined, lasting(-1, nodeId === 1 ? 1 : 300));
      return run({ nodeId, nodes, listenAddress: address, tls, ports });
    }),
  );
  await eventually(() =>
    both.every((node) => node.readiness().ready && node.status().peers[0]?.state === 'up'),
  );
  const expired = (node: Node) =>
    node.readiness({ forRestart: true }).reasons.filter(({ code }) => code === 'CERTIFICATE_EXPIRED');
  expect(both.map(expired)).toEqual([[], []]);
  aheadMs = 2 * day;
  expect(both.map(expired)).toMatchObject([[{ nodeId: 1 }], [{ nodeId: 1 }]]);
  expect(both.map((node) => node.readiness().ready)).toEqual([true, true]);
});

test('addresses that differ in case are the same', async () => {
  const one = { nodeId: 1, address: 'localhost:1' };
  await expect(run({ nodes: [one, { nodeId: 2, address: 'LOCALHOST:1' }] })).rejects.toThrow(
    'is named twice',
  );
  const first = await run({ nodes: [one] });
  await first.readBarrier(0);
  await first.close();
  const logged: string[] = [];
  const logger = { log: (...line: unknown[]) => void logged.push(JSON.stringify(line)) };
  const again = await run({ nodes: [{ ...one, address: 'LocalHost:1' }], logger });
  expect(again.status().notices).toEqual([]);
  expect(logged.join()).not.toContain('the options say');
});

test('`tuning` reaches the transport', async () => {
  const { server, address } = await listening();
  let dials = 0;
  server.on('connection', () => dials++).unref();
  const nodes = [
    { nodeId: 1, address: '127.0.0.1:1' },
    { nodeId: 2, address },
  ];
  // With the defaults, twenty dials take most of a minute.
  await run({ nodes, tuning: { transportHandshakeTimeoutMs: 50, transportBackoffMaxMs: 50 } });
  await eventually(() => dials >= 20);
  expect(running[0]?.status().peers[0]?.reason).toBe('no answer in time');
  server.close();
});
