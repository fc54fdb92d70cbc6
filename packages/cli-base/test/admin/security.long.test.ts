/** Follows docs/security.md, with its own commands, on three nodes with real sockets and under load. */

import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { afterEach, beforeEach, expect } from '@jest/globals';
import { Node } from 'gaios';
import { ByteCounter } from '../../../../test/support/counters.ts';
import { needs } from '../../../../test/support/needs.ts';
import { freePort } from '../../../../test/support/ports.ts';
import { until } from '@gaios/test-harness/sockets';
import { gaios } from '@gaios/test-harness/command';

const page = readFileSync(new URL('../../../../docs/security.md', import.meta.url), 'utf8');
const blocks = [...page.matchAll(/```sh\n(.*?)```/gs)].map(([, block]) => block);
const [makeSecret, functions, makeCertificates, renew, trustBoth, issueAnew, dropOld, ...untested] = blocks;
const IDS = [1, 2, 3];
let folder;
let cluster;

beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'gaios-security-'))));
afterEach(async () => {
  await cluster?.close();
  rmSync(folder, { recursive: true, force: true });
});

const path = (name) => join(folder, name);
const shell = (script) => promisify(execFile)('sh', ['-ec', `${functions}\n${script}`], { cwd: folder });
const tlsOf = (id) => ({
  caFile: path('ca.crt'),
  certFile: path(`node-${id}.crt`),
  keyFile: path(`node-${id}.key`),
});
const asSecret = (name = 'secret') => ['--secret-file', path(name)];
const asHolder = (name = 'operator') => [
  '--tls-ca',
  path('ca.crt'),
  '--tls-cert',
  path(`${name}.crt`),
  '--tls-key',
  path(`${name}.key`),
];

/** Each node that is not being restarted has a caller, which never repeats a call. */
class Cluster {
  running = new Map();
  failures = [];
  logged = [];
  acknowledged = 0;

  static async start(optionsOf, hostOf = () => '127.0.0.1') {
    cluster = new Cluster();
    cluster.nodes = [];
    for (const nodeId of IDS)
      cluster.nodes.push({ nodeId, address: `${hostOf(nodeId)}:${await freePort()}` });
    await Promise.all(IDS.map((id) => cluster.run(id, optionsOf(id))));
    await cluster.settle();
    for (const id of IDS) cluster.load(id);
  }

  async run(nodeId, options) {
    const node = await Node.run({
      nodeId,
      nodes: this.nodes,
      dataDir: path(`data-${nodeId}`),
      stateMachines: () => [new ByteCounter()],
      synchronous: 'off',
      adminAddress: '127.0.0.1:0',
      timeoutMs: 30_000,
      logger: { log: (_level, message) => void this.logged.push(`${nodeId} ${message}`) },
      ...options,
    });
    this.running.set(nodeId, { node });
  }

  load(id) {
    const entry = this.running.get(id);
    const call = async () => {
      while (!entry.isDraining) {
        await entry.node.propose(0, Buffer.of(1), 1).then(
          () => this.acknowledged++,
          (error) => this.failures.push(error),
        );
        await sleep(2);
      }
    };
    entry.calls = call();
  }

  async drain(id) {
    const entry = this.running.get(id);
    entry.isDraining = true;
    await entry.calls;
    return entry.node;
  }

  get all() {
    return IDS.map((id) => this.running.get(id).node);
  }

  settle() {
    const facts = () => this.logged.join('\n');
    const isReady = () => this.all.every((node) => node.readiness({ forRestart: true }).ready);
    return until('any node may be restarted', isReady, { facts });
  }

  /** A plan needs the same proof as a change, and does not disturb the load. Its verdict depends on who lags just now. */
  async ask(id, flags) {
    const admin = this.running.get(id).node.adminAddress;
    const { code, err } = await gaios(['member', 'plan', 'remove', 3, '--admin', admin, ...flags]);
    return code === 0 || err.includes('the change would be refused') ? 'allowed' : err;
  }

  async roll(optionsOf, flags) {
    for (const id of IDS) {
      await (await this.drain(id)).close();
      await this.run(id, optionsOf(id));
      await this.settle();
      this.load(id);
      await expectService(flags);
    }
  }

  async reload(script, ids = IDS) {
    const from = this.logged.length;
    await shell(script);
    await until('the nodes have reloaded', () =>
      ids.every((id) => this.logged.includes(`${id} the TLS files were reloaded`, from)),
    );
  }

  async close() {
    await Promise.all([...this.running.keys()].map(async (id) => (await this.drain(id)).close()));
  }
}

async function expectService(flags) {
  await cluster.settle();
  const goal = cluster.acknowledged + 20;
  await until('calls succeed', () => cluster.acknowledged >= goal);
  for (const id of IDS) expect(await cluster.ask(id, flags)).toBe('allowed');
}

async function expectNoLoss() {
  const [node] = await Promise.all(IDS.map((id) => cluster.drain(id)));
  expect(cluster.failures).toEqual([]);
  expect((await node.read(0, 1, null)).result).toBe(cluster.acknowledged);
}

needs('openssl')(
  'the secret is changed without a failed call',
  async () => {
    await shell(`${makeSecret} mv secret old; ${makeSecret}`);
    const [oldSecret, newSecret] = [readFileSync(path('old')), readFileSync(path('secret'))];
    writeFileSync(path('windows'), `\uFEFF${newSecret.toString().trim()}\r\n`);
    await Cluster.start(() => ({ secret: oldSecret }));
    await cluster.roll(() => ({ secret: [newSecret, oldSecret] }), asSecret('old'));
    await cluster.roll((id) => ({ secret: readFileSync(path(id === 2 ? 'windows' : 'secret')) }), asSecret());
    expect(await cluster.ask(1, asSecret('windows'))).toBe('allowed');
    expect(await cluster.ask(1, asSecret('old'))).toContain('the proof is wrong');
    await expectNoLoss();
  },
  180_000,
);

needs('openssl')(
  'a cluster moves from a secret to TLS without a failed call',
  async () => {
    await shell(makeSecret + makeCertificates);
    const secret = readFileSync(path('secret'));
    await Cluster.start(() => ({ secret }));
    await cluster.roll((id) => ({ secret, tls: tlsOf(id) }), asSecret());
    expect(cluster.all[0].status().notices).toEqual([expect.stringContaining('remove `secret`')]);
    expect(await cluster.ask(1, asSecret('ca.crt'))).toContain('the proof is wrong');
    await cluster.roll((id) => ({ tls: tlsOf(id) }), asHolder());
    expect(cluster.all.flatMap((node) => node.status().notices)).toEqual([]);
    expect(await cluster.ask(1, asSecret())).toContain('the port speaks TLS');
    await expectNoLoss();
  },
  180_000,
);

needs('openssl')(
  'a certificate and the authority are changed without a restart or a failed call',
  async () => {
    expect(untested).toEqual([]);
    await shell(`${makeCertificates} issue ca-1 former URI:gaios://admin`);
    await Cluster.start((id) => ({ tls: tlsOf(id) }));
    const expiry = () => cluster.all[1].status().peers[0].certificateExpiresMs;
    const before = expiry();
    await cluster.reload(`sleep 1; ${renew}`, [1]);
    await until('a peer sees the new expiry', () => expiry() > before);
    await cluster.reload(trustBoth);
    await expectService(asHolder());
    await cluster.reload(issueAnew);
    await expectService(asHolder('former'));
    await cluster.reload(dropOld);
    await expectService(asHolder());
    expect(await cluster.ask(1, asHolder('former'))).toContain('needs a certificate');
    expect(cluster.logged.filter((line) => line.includes('link down'))).toEqual([]);
    await expectNoLoss();
  },
  180_000,
);

needs('openssl')(
  'ordinary certificates name nodes by their hosts, and strangers nobody',
  async () => {
    await shell(`${makeCertificates}
    issue ca-1 node-1 DNS:localhost; issue ca-1 node-2 IP:127.0.0.1; issue ca-1 stranger DNS:web.gaios.test`);
    await Cluster.start(
      (id) => ({ tls: tlsOf(id) }),
      (id) => (id === 1 ? 'localhost' : '127.0.0.1'),
    );
    expect(await cluster.ask(1, asHolder())).toContain('use --tls-server-name with one of DNS:localhost');
    expect(await cluster.ask(1, [...asHolder(), '--tls-server-name', 'localhost'])).toBe('allowed');
    expect(await cluster.ask(2, asHolder('node-1'))).toBe('allowed');
    expect(await cluster.ask(2, asHolder('stranger'))).toContain('needs a certificate');
    await expectNoLoss();
  },
  180_000,
);
