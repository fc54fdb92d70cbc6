/**
 * The Compose files of docs/kubernetes.md. `gaios serve` stands in for the application: it gets their
 * variables, and answers `/ready` on their port. Compose is played, as in played-release.ts.
 */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, jest } from '@jest/globals';
import { ServerProcess } from '@gaios/test-harness/server-process';
import { until } from '@gaios/test-harness/sockets';
import { root } from '../install/project.ts';
import { needs } from '../support/needs.ts';
import { freePort } from '../support/ports.ts';
import { example, type Manifest } from './chart.ts';
import { Pod, writeNames } from './pod.ts';

jest.setTimeout(240_000);

const [peerPort, httpPort] = [await freePort(), await freePort()];
const withFreePorts = (manifest: Manifest): Manifest =>
  JSON.parse(JSON.stringify(manifest).replaceAll('7100', `${peerPort}`).replaceAll('3000', `${httpPort}`));

let folder: string;
let history: Pod[];
/** The name by which DNS knows each pod that runs. */
let running: Map<Pod, string>;

beforeEach(() => {
  [folder, history, running] = [mkdtempSync(join(tmpdir(), 'gaios-examples-')), [], new Map()];
  writeFileSync(join(folder, 'gaios'), 'a secret of more than sixteen bytes');
});
afterEach(async () => {
  await ServerProcess.killAll();
  rmSync(folder, { recursive: true, force: true });
});

const publish = (): void => {
  const names: Record<string, string[]> = {};
  for (const [{ placement }, name] of running) (names[name] ??= []).push(placement.address);
  writeNames(join(folder, 'names.json'), names);
};

/** Each pod gets an address that none has had. */
const start = (container: Manifest, dnsName: string, volume: string): Pod => {
  const standIn = {
    ...container,
    command: [
      'gaios',
      'serve',
      join(root, 'test/deploy/ledger.mjs'),
      `--admin-address=localhost:${httpPort}`,
      '--tuning-silent-after-ms=2s',
    ],
  };
  mkdirSync(join(folder, volume), { recursive: true });
  const pod = new Pod(
    { spec: { initContainers: [], containers: [standIn], terminationGracePeriodSeconds: 60 } },
    {
      name: `app-${history.length}`,
      address: `127.0.0.${11 + history.length}`,
      volumes: { data: join(folder, volume), secret: folder },
      configMap: () => ({}),
      secret: () => '',
      names: join(folder, 'names.json'),
    },
  );
  history.push(pod);
  running.set(pod, dnsName);
  publish();
  return pod;
};

const stop = async (pod: Pod): Promise<void> => {
  expect(await pod.terminate(true)).toMatchObject({ server: 0 });
  running.delete(pod);
  publish();
};

const reach = (what: string, pods: readonly Pod[], has: (pod: Pod) => boolean): Promise<void> =>
  until(what, () => pods.every(has), {
    facts: () => pods.map(({ process }) => process.out.slice(-2000) + process.err).join('\n'),
  });
const printed = (key: string, pods: readonly Pod[]): string[] =>
  pods.flatMap(({ lines }) => lines.flatMap((line) => line[key] ?? []));
const haveWritten = (pods: readonly Pod[]): Promise<void> =>
  reach('each pod has written', pods, (pod) => printed('acknowledged', [pod]).length > 0);

const expectNothingLost = async (): Promise<void> => {
  const pods = [...running.keys()];
  await haveWritten(pods);
  const acknowledged = printed('acknowledged', history);
  for (const { process } of pods) void process.signal('SIGUSR2');
  await reach('each pod prints its entries', pods, (pod) => printed('entries', [pod]).length > 0);
  for (const pod of pods) expect(printed('entries', [pod])).toEqual(expect.arrayContaining(acknowledged));
};

for (const title of ['compose.yaml', 'compose.yaml, to scale'])
  needs('/proc')(`${title}: all containers are recreated at once, and find their cluster again`, async () => {
    const { services } = withFreePorts(example(title)[0]);
    const up = (): Pod[] =>
      Object.entries<Manifest>(services).flatMap(([service, { environment, volumes, scale = 1 }]) => {
        const container = {
          env: Object.entries(environment).map(([name, value]) => ({ name, value })),
          ports: [{ name: 'http', containerPort: httpPort }],
          readinessProbe: { httpGet: { path: '/ready', port: 'http' } },
          volumeMounts: [
            { name: 'data', mountPath: volumes[0].split(':').at(-1) },
            { name: 'secret', mountPath: '/run/secrets' },
          ],
        };
        const [, named] = /^(.+):/.exec(volumes[0]) ?? [];
        return Array.from({ length: scale }, (_, at) =>
          start(container, service, named ?? `${service}-${at}`),
        );
      });
    const old = up();
    await haveWritten(old);
    await Promise.all(old.map(stop));
    up();
    await expectNothingLost();
  });
