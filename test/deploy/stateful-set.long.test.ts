/**
 * The life of a cluster under load, by the commands of docs/kubernetes.md. The pods are real processes that follow the
 * rendered chart; Kubernetes itself is played (stateful-set.ts, pod.ts). Each test goes on where the one before ended.
 * They need Linux, which has all of 127.0.0.0/8 on its loopback interface.
 */

import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { get } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, jest } from '@jest/globals';
import { ServerProcess } from '../../packages/cli/test/server-process.ts';
import { until } from '../../packages/node/test/sockets.ts';
import { Authority } from '../../packages/transport-ws/test/certificates.ts';
import { codeBlocks, root } from '../install/project.ts';
import { needs } from '../support/needs.ts';
import { freePort } from '../support/ports.ts';
import { render, type Manifest } from './chart.ts';
import type { Pod } from './pod.ts';
import { StatefulSet } from './stateful-set.ts';

jest.setTimeout(240_000);

const folder = mkdtempSync(join(tmpdir(), 'gaios-pods-'));
const set = new StatefulSet(folder);
const peerPort = await freePort();
const adminPort = await freePort();
const clientsPort = await freePort();
const overrides = [
  `ports.peer=${peerPort}`,
  `ports.admin=${adminPort}`,
  `ports.clients=${clientsPort}`,
  `module=${join(root, 'test/deploy/ledger.mjs')}`,
  'extraVolumes[0].name=backups,extraVolumes[0].persistentVolumeClaim.claimName=backups',
  'extraVolumeMounts[0].name=backups,extraVolumeMounts[0].mountPath=/backups',
  // A folder stands in for the bucket, so nothing asks this.
  `s3.endpoint=http://127.0.0.1:${await freePort()}`,
];
// The updates are as hasty as they can be.
overrides.push('config.groupCount=2', 'minReadySeconds=0', 'stopWaitSeconds=10');
/** The latest flag for each value, as `--reuse-values` keeps them. */
const flags = new Map<string, string[]>();

const upgrade = async (...more: string[]): Promise<void> => {
  for (let at = 0; at < more.length; at += 2) flags.set(more[at + 1].split('=')[0], more.slice(at, at + 2));
  await set.apply(render(...[...flags.values()].flat(), '--set', overrides.join(',')));
};

const exec = async (ordinal: number, command: readonly string[]): Promise<string> => {
  const process = set.pods[ordinal].exec(command);
  if ((await process.ended) !== 0) throw new Error(`${command.join(' ')}:\n${process.out}${process.err}`);
  return process.out;
};

const ordinalOf = (name: string): number => Number(name.split('-').at(-1));

const reaches = (ordinal: number, what: string, has: (pod: Pod) => boolean): Promise<void> =>
  until(`pod ${ordinal} ${what}`, () => has(set.pods[ordinal]), {
    facts: () => set.pods[ordinal].process.out.slice(-3000) + set.pods[ordinal].process.err,
  });
const isHeld = ({ container, process }: Pod): boolean =>
  container.name === 'maintenance' && process.out.includes('waits');
const isReady = ({ readySinceMs }: Pod): boolean => readySinceMs !== undefined;

/** Runs the block of the manual that contains this text. */
const follow = async (text: string): Promise<void> => {
  const block = codeBlocks('docs/kubernetes.md', 'sh').find((each) => each.includes(text))!;
  const doomed: string[] = [];
  let output = '';
  const deleteClaims = (): void => doomed.splice(0).forEach((claim) => set.deleteClaim(claim));
  for (const line of block
    .trim()
    .replaceAll(':7100', `:${peerPort}`)
    .replaceAll(':7200', `:${adminPort}`)
    .replace('s3://backups', '/backups')
    .split('\n')) {
    const hash = /--plan-hash (\w+)/.exec(output)?.[1] ?? '';
    const words = line.replaceAll("'", '').replace('HASH', hash).split(' ');
    if (/^helm (install|upgrade) gaios deploy\/helm\/gaios /.test(line))
      await upgrade(...words.slice(4).filter((word) => word !== '--reuse-values'));
    else if (line === 'kubectl rollout status statefulset/gaios') await set.rollOut();
    else if (line.startsWith('kubectl create secret generic ')) {
      const data = words.slice(5).map((word) => [word.split('=')[1], btoa('a key')]);
      set.store({ kind: 'Secret', metadata: { name: words[4] }, data: Object.fromEntries(data) });
    } else if (line.startsWith('kubectl exec ')) {
      if (line.includes(' -c maintenance ')) await reaches(ordinalOf(words[2]), 'is held', isHeld);
      output = await exec(ordinalOf(words[2]), words.slice(words.indexOf('--') + 1));
    } else if (line.startsWith('kubectl wait ')) {
      for (const pod of words.filter((word) => word.startsWith('pod/')))
        await reaches(ordinalOf(pod), 'meets the condition', line.includes('=Ready') ? isReady : isHeld);
    } else if (line.startsWith('kubectl delete pvc '))
      doomed.push(...words.slice(3).filter((word) => !word.startsWith('-')));
    else if (line.startsWith('kubectl delete pod '))
      await set.deletePods(words.slice(3).map(ordinalOf), deleteClaims);
    else throw new Error(`the test cannot play: ${line}`);
  }
  deleteClaims();
};

const secretOf = (key: string): string => readFileSync(join(folder, 'Secret-gaios', key), 'utf8');

/** Not by `gaios status`, since each process costs a second. */
const status = async (ordinal: number): Promise<Manifest> => {
  const url = `http://${set.pods[ordinal].placement.address}:${adminPort}/status`;
  const headers = { authorization: `Bearer ${secretOf('admin-token')}`, connection: 'close' };
  return (await fetch(url, { headers })).json() as Manifest;
};

const expectVoters = async (...ids: number[]): Promise<void> => {
  const members = ids.map((nodeId) => ({ nodeId, role: 'voter' }));
  expect((await status(0)).groups).toMatchObject([{ members }, { members }]);
};

const printed = (key: string, pods = set.history): string[] =>
  pods.flatMap(({ lines }) => lines.flatMap((line) => line[key] ?? []));

/** After a repair or a restore: what must have survived it, and the number of pods that had run before. */
let survived = { entries: [] as string[], pods: 0 };
const acknowledgedSoFar = (): string[] => [
  ...survived.entries,
  ...printed('acknowledged', set.history.slice(survived.pods)),
];

/** Every pod writes, and has each entry that any pod ever acknowledged, once. No pod was in trouble. */
const expectNothingLost = async (): Promise<string[]> => {
  await until('each pod has written', () =>
    set.pods.every((pod) => printed('acknowledged', [pod]).length > 0),
  );
  const acknowledged = acknowledgedSoFar();
  for (const pod of set.pods) {
    const lists = (): Manifest[] => pod.lines.filter((line) => 'entries' in line);
    const before = lists().length;
    void pod.process.signal('SIGUSR2');
    await until('the pod prints its entries', () => lists().length > before);
    const { entries } = lists().at(-1)!;
    const known = new Set(entries);
    expect(acknowledged.filter((entry) => !known.has(entry))).toEqual([]);
    expect(known.size).toBe(entries.length);
  }
  expect(set.history.flatMap(({ notLive }) => notLive)).toEqual([]);
  expect(set.terminations.filter(({ server }) => server !== 0)).toEqual([]);
  return acknowledged;
};

afterAll(async () => {
  await ServerProcess.killAll();
  rmSync(folder, { recursive: true, force: true });
});

needs('helm', '/proc')('the pods start in parallel, and found a cluster', async () => {
  await follow('--set module=');
  await expectVoters(1, 2, 3);
  await exec(0, ['gaios', 'call']);
  await expectNothingLost();
});

needs('helm', '/proc')('a rolling update that changes the secret fails no call', async () => {
  // For the next test, which so needs no update of its own.
  await follow('backups.to=');
  await follow('secret.keys={secret-2,secret}');
  expect(set.terminations).toEqual(Array.from({ length: 6 }, () => ({ hook: 0, server: 0 })));
  expect(printed('failed')).toEqual([]);
  await expectNothingLost();
});

needs('helm', '/proc')('the pods make backups on a schedule, and have all that S3 needs', async () => {
  const made = (): string[] => readdirSync(join(folder, 'backups'), { recursive: true }) as string[];
  await until('there is a backup', () => made().some((path) => /-node\d\/backup\.json$/.test(path)));
  await exec(0, ['gaios', 'checkpoint', 'verify', '/backups/gaios']);
  await exec(0, ['gaios', 'serve', '--check', '--backups-to=s3://backups/gaios']);
});

needs('helm', '/proc')('a leader that is killed returns at another address, with its disk', async () => {
  const ordinal = (await status(0)).groups[0].leader - 1;
  const { storageId } = await status(ordinal);
  const { address } = set.pods[ordinal].placement;
  await set.killPod(ordinal);
  await set.rollOut();
  expect(set.pods[ordinal].placement.address).not.toBe(address);
  expect((await status(ordinal)).storageId).toBe(storageId);
  await expectNothingLost();
});

needs('helm', '/proc')('a pod whose volume is lost rebuilds, and votes again', async () => {
  const { storageId } = await status(1);
  await follow('disk check 2');
  await follow('delete pvc data-gaios-1 --wait');
  expect((await status(1)).storageId).not.toBe(storageId);
  await exec(0, ['gaios', 'ready', '--for-restart', '--wait', '60']);
  await expectVoters(1, 2, 3);
  await expectNothingLost();
});

needs('helm', '/proc')('three pods become five, and three again, while the first three run on', async () => {
  const first = [...set.pods];
  await follow('replicas=5');
  await expectVoters(1, 2, 3, 4, 5);
  await expectNothingLost();
  await follow('member remove 5');
  await follow('replicas=3');
  await expectVoters(1, 2, 3);
  await exec(0, ['gaios', 'status', '--check']);
  await expectNothingLost();
  expect(set.pods.map((pod) => first.indexOf(pod))).toEqual([0, 1, 2]);
  expect(printed('failed', first)).toEqual([]);
});

needs('helm', '/proc')(
  'a pod in maintenance has its log read and its copy adopted, while the others serve',
  async () => {
    const { storageId } = await status(1);
    await follow('maintenance={1}');
    set.copyClaim('data-gaios-1');
    await follow('disk adopt');
    expect(set.pods.map(isReady)).toEqual([true, false, true]);
    await follow("'maintenance=[]'\nkubectl rollout");
    expect((await status(1)).storageId).toBe(storageId);
    await expectNothingLost();
  },
);

needs('helm', '/proc')('a repair in maintenance brings the cluster back from one volume', async () => {
  survived = { entries: await expectNothingLost(), pods: set.history.length };
  await follow('repair plan');
  await expectVoters(1, 2, 3);
  await expectNothingLost();
});

needs('helm', '/proc')('new pods restore a backup, and serve only when the restore has ended', async () => {
  survived = { entries: acknowledgedSoFar(), pods: set.history.length };
  await exec(0, ['gaios', 'backup', '--to', '/backups/monday.tar']);
  const { gid } = (await status(0)).groups[0];
  await set.destroy();
  await follow('restore.from=s3');
  expect((await status(0)).groups[0].gid).not.toBe(gid);
  await expectVoters(1, 2, 3);
  await expectNothingLost();
});

needs('helm', '/proc')('the cluster moves to a certificate with the names of its pods', async () => {
  const names = [0, 1, 2].map((ordinal) => `DNS:gaios-${ordinal}.gaios-peers.default.svc.cluster.local`);
  const { ca, cert, key } = new Authority().node(1, names);
  const data = { 'ca.crt': btoa(ca), 'tls.crt': btoa(cert), 'tls.key': btoa(key) };
  set.store({ kind: 'Secret', metadata: { name: 'certificate' }, data });
  await upgrade('--set', 'tls.existingSecret=certificate');
  await set.rollOut();
  await upgrade(
    '--set-json',
    'secret.keys=[]',
    '--set',
    'clients.tls.existingSecret=certificate',
    '--set',
    'clients.tokenKeys={client-token,second}',
  );
  await set.rollOut();
  await exec(0, ['gaios', 'master', 'balance']);
  const answerTo = (token: string): Promise<number | undefined> =>
    new Promise((resolve, reject) => {
      const target = { host: set.pods[0].placement.address, port: clientsPort, path: '/machines/9/none' };
      const options = { ca, servername: names[0].slice(4), headers: { authorization: `Bearer ${token}` } };
      get({ ...target, ...options, agent: false }, (response) => resolve(response.resume().statusCode)).on(
        'error',
        reject,
      );
    });
  const tokens = ['client-token', 'second', 'admin-token'].map(secretOf);
  expect(await Promise.all(tokens.map(answerTo))).toEqual([404, 404, 401]);
  expect(set.terminations.slice(-6).map(({ hook }) => hook)).toEqual([0, 0, 0, 0, 0, 0]);
  await expectNothingLost();
});
