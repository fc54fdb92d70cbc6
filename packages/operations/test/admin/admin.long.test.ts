/** The admin port over real sockets on loopback, and what it reports about a cluster. */

import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { connect, Server } from 'node:net';
import { Node, type Timer } from '../../../node/src/index.ts';
import { TestCluster } from '@gaios/testkit/cluster';
import { AdminServer, type AdminPorts } from '../../src/admin/server.ts';
import { systemClock as clock, systemRandom } from '../../../engine/src/adapters/system-ports.ts';
import { closeAll, closesLater, runAlone } from '@gaios/test-harness/alone';
import { Counter, COUNTER, text } from '@gaios/test-harness/machines';

const TOKEN = 'sixteen bytes or more';
afterEach(closeAll);

const get = async (node: Node, path: string, init: RequestInit = {}): Promise<[number, unknown]> => {
  const response = await fetch(`http://${node.adminAddress}${path}`, init);
  expect(response.headers.get('content-type')).toBe('application/json; charset=utf-8');
  return [response.status, await response.json()];
};

describe('over a real socket', () => {
  test('answers status, readiness, and whether the node may be stopped', async () => {
    const node = await runAlone();
    expect(await get(node, '/status')).toEqual([200, JSON.parse(JSON.stringify(node.status()))]);
    expect(await get(node, '/ready')).toEqual([200, { ready: true, reasons: [] }]);
    expect(await get(node, '/ready?forRestart=0')).toEqual([200, { ready: true, reasons: [] }]);
    expect(await get(node, '/ready?forRestart=1')).toMatchObject([
      503,
      { ready: false, reasons: [{ code: 'NO_QUORUM_WITHOUT' }, { code: 'NO_SUCCESSOR' }] },
    ]);
  });

  test.each([
    ['/', 404],
    ['/status?x=1', 400],
    ['/ready?forRestart=yes', 400],
    ['/ready?forRestart=1&forRestart=0', 400],
    ['/ready?for=1', 400],
  ])('GET %s is %i', async (path, code) => {
    const node = await runAlone();
    expect(await get(node, path)).toEqual([code, { error: expect.any(String) }]);
  });

  test('refuses other methods, and answers 400 to anything that is not HTTP', async () => {
    const node = await runAlone();
    expect(await get(node, '/ready', { method: 'POST', body: 'x' })).toMatchObject([405, {}]);
    const [host = '', port = ''] = node.adminAddress?.split(':') ?? [];
    const heard = await new Promise<string>((resolve, reject) => {
      let said = '';
      const socket = connect(Number(port), host, () => socket.write('\u0000\u0001 nonsense\r\n\r\n'));
      socket.setEncoding('utf8').on('data', (chunk: string) => (said += chunk));
      socket.on('end', () => resolve(said)).on('error', reject);
    });
    expect(heard).toMatch(/^HTTP\/1\.1 400 .*"error":"invalid HTTP request/s);
    expect(await get(node, '/ready')).toMatchObject([200, {}]);
  });

  test('clients that never hang up do not lock out others', async () => {
    const node = await runAlone();
    const [host = '', port = ''] = node.adminAddress?.split(':') ?? [];
    const told = Array.from({ length: 64 }, async () => {
      const socket = connect({ host, port: Number(port), allowHalfOpen: true });
      closesLater(() => void socket.destroy());
      socket.on('error', () => {}).resume();
      socket.write('nonsense\r\n\r\n');
      await new Promise((resolve) => void socket.on('end', resolve));
    });
    await Promise.all(told);
    const isAnswered = async (): Promise<boolean> =>
      fetch(`http://${node.adminAddress}/ready`, { signal: AbortSignal.timeout(1_000) }).then(
        ({ ok }) => ok,
        () => false,
      );
    const endMs = Date.now() + 10_000;
    while (Date.now() < endMs && !(await isAnswered())) await new Promise((next) => setTimeout(next, 50));
    expect(await isAnswered()).toBe(true);
  });

  test.each([
    ['an answer', 'GET /ready HTTP/1.1\r\nhost: a\r\n\r\n'],
    ['a refusal', 'nonsense\r\n\r\n'],
  ])('a client that does not hang up after %s is disconnected after a while', async (_, request) => {
    const ends: (() => void)[] = [];
    const setTimer = (_delayMs: number, end: () => void): Timer => {
      ends.push(end);
      return { cancel: () => {} };
    };
    const ports = { clock: { ...clock, setTimer }, random: systemRandom() } as AdminPorts;
    const admin = (await AdminServer.listen({ address: '127.0.0.1:0' }, ports)).serve(
      await runAlone(),
      ports,
    );
    closesLater(() => admin.close());
    const [host = '', port = ''] = admin.address.split(':');
    const socket = connect({ host, port: Number(port), allowHalfOpen: true });
    closesLater(() => void socket.destroy());
    const closed = new Promise((resolve) => void socket.on('error', () => {}).once('close', resolve));
    socket.resume().write(request);
    await new Promise((resolve) => void socket.once('end', resolve));
    expect(ends).toHaveLength(1);
    ends[0]?.();
    // The client notices that it was disconnected only when it writes.
    const writing = setInterval(() => void socket.write('more'), 10);
    await closed;
    clearInterval(writing);
  });

  test('a connection that cannot be accepted does not end the process', async () => {
    const listen = jest.spyOn(Server.prototype, 'listen');
    const node = await runAlone();
    const servers = listen.mock.contexts as Server[];
    listen.mockRestore();
    // node:net emits this error when the process is out of file descriptors.
    for (const server of servers.filter((each) => each.listening))
      server.emit('error', new Error('accept EMFILE'));
    expect(await get(node, '/ready')).toMatchObject([200, {}]);
  });

  test('a node with a token answers only requests that carry it', async () => {
    const node = await runAlone({ adminToken: TOKEN });
    expect(await get(node, '/status')).toMatchObject([401, {}]);
    const wrong = { headers: { authorization: 'Bearer something else' } };
    expect(await get(node, '/ready', wrong)).toMatchObject([401, {}]);
    const right = { headers: { authorization: `Bearer ${TOKEN}` } };
    expect(await get(node, '/ready', right)).toMatchObject([200, { ready: true }]);
  });

  test('a port that is taken gives a typed error, and a closed node does not answer', async () => {
    const node = await runAlone();
    const address = node.adminAddress ?? '';
    const ports = { clock, random: systemRandom() } as AdminPorts;
    await expect(AdminServer.listen({ address }, ports)).rejects.toMatchObject({
      code: 'TRANSPORT_ADDRESS',
    });
    await node.close();
    await expect(fetch(`http://${address}/ready`)).rejects.toThrow('fetch failed');
  });
});

test.each([
  [{ adminAddress: 'nowhere' }, 'must be host:port'],
  [{ adminAddress: '0.0.0.0:1' }, 'must be on loopback'],
  [{ adminAddress: 'example.org:80' }, 'must be on loopback'],
  [{ adminToken: 'short' }, 'must have at least 16 bytes'],
])('%j: %s', async (options, problem) => {
  const nodes = [{ nodeId: 1, address: '127.0.0.1:1' }];
  const running = Node.run({ nodeId: 1, nodes, dataDir: 'never opened', ...options });
  await expect(running).rejects.toMatchObject({
    code: 'INVALID_OPTIONS',
    facts: { violations: [{ problem: expect.stringContaining(problem) }] },
  });
});

describe('readiness for a restart, in a cluster of three', () => {
  let cluster: TestCluster;

  const start = async (): Promise<{ leader: Node; follower: Node; other: Node }> => {
    cluster = await TestCluster.start({ groupCount: 2, stateMachines: () => [new Counter()] });
    closesLater(() => cluster.close());
    await cluster.advance(2_000);
    const leader = cluster.leaderOf(0);
    const [follower, other] = cluster.nodes.filter((node) => node !== leader);
    if (leader === undefined || follower === undefined || other === undefined) throw new Error('no leader');
    return { leader, follower, other };
  };
  const codes = (node: Node): string[] =>
    node.readiness({ forRestart: true }).reasons.map(({ code, nodeId = '' }) => `${code} ${nodeId}`.trim());

  test('any node may be stopped while all are healthy', async () => {
    await start();
    for (const node of cluster.nodes) {
      expect(node.readiness({ forRestart: true })).toEqual({ ready: true, reasons: [] });
      expect(node.readiness()).toEqual({ ready: true, reasons: [] });
    }
  });

  test('no node may be stopped while another is down; each reason appears once for all groups', async () => {
    const { leader, follower, other } = await start();
    cluster.crash(other.nodeId);
    await cluster.advance(3_000);
    for (const node of [leader, follower]) {
      expect(codes(node)).toEqual([`PEER_DOWN ${other.nodeId}`, 'NO_QUORUM_WITHOUT']);
      expect(node.readiness({ forRestart: true }).reasons[0]).toMatchObject({ groupIdx: 0, groups: 2 });
      expect(node.readiness()).toEqual({ ready: true, reasons: [] });
    }
  });

  test('no node may be stopped while a restarted one has not caught up', async () => {
    const { leader, other } = await start();
    cluster.crash(other.nodeId);
    await cluster.advance(3_000);
    const calls = Array.from({ length: 400 }, (_, at) =>
      leader.propose(0, text(`${at}`), COUNTER, { waitForRoom: true }),
    );
    for (const call of calls) await cluster.complete(call);
    const seen: string[][] = [];
    leader.on('peerUp', () => seen.push(codes(leader)));
    await cluster.complete(cluster.boot(other.nodeId));
    await cluster.advance(5_000);
    expect(codes(leader)).toEqual([]);
    expect(seen.flat()).toEqual(expect.arrayContaining(['NO_QUORUM_WITHOUT']));
  });

  test('no node may be stopped until the new disk of a wiped one is bound', async () => {
    const { leader, follower, other } = await start();
    cluster.crash(other.nodeId);
    cluster.loseDisk(other.nodeId);
    await cluster.advance(3_000);
    const seen: string[][] = [];
    const look = (): void => void seen.push(codes(leader));
    leader.on('peerUp', look);
    leader.on('membershipDuty', look);
    await cluster.complete(cluster.boot(other.nodeId));
    await cluster.advance(5_000);
    expect(seen.flat()).toEqual(expect.arrayContaining([`PEER_BEHIND ${other.nodeId}`, 'NO_QUORUM_WITHOUT']));
    for (const node of [leader, follower]) expect(codes(node)).toEqual([]);
  });
});
