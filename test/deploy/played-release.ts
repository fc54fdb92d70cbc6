/**
 * A release of the chart under load, which a test operates with the commands of the manual. The pods are real processes
 * that follow the rendered chart; Kubernetes itself is played (stateful-set.ts, pod.ts). Each test file gets its own release.
 * It needs Linux, which has all of 127.0.0.0/8 on its loopback interface.
 */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { ServerProcess } from '@gaios/test-harness/server-process';
import { until } from '@gaios/test-harness/sockets';
import { codeBlocks, root } from '../install/project.ts';
import { freePort } from '../support/ports.ts';
import { render, type Manifest } from './chart.ts';
import type { Pod } from './pod.ts';
import { StatefulSet } from './stateful-set.ts';

export const folder = mkdtempSync(join(tmpdir(), 'gaios-pods-'));
export const set = new StatefulSet(folder);
const peerPort = await freePort();
const adminPort = await freePort();
export const clientsPort = await freePort();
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
overrides.push('minReadySeconds=0', 'stopWaitSeconds=10');
/** The latest flag for each value, as `--reuse-values` keeps them. */
const flags = new Map<string, string[]>();

export const upgrade = async (...more: string[]): Promise<void> => {
  for (let at = 0; at < more.length; at += 2) flags.set(more[at + 1].split('=')[0], more.slice(at, at + 2));
  await set.apply(render(...[...flags.values()].flat(), '--set', overrides.join(',')));
};

export const exec = async (ordinal: number, command: readonly string[]): Promise<string> => {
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
export const isReady = ({ readySinceMs }: Pod): boolean => readySinceMs !== undefined;

const BLOCKS = codeBlocks('deploy/helm/gaios/README.md', 'sh');

/** Runs the first block of the chart's README that contains this text, with the reader's own words in place of an example. */
export const follow = async (text: string, example = '', own = ''): Promise<void> => {
  const block = BLOCKS.find((each) => each.includes(text))!.replace(example, own);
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
    if (/^helm (install|upgrade) gaios deploy\/helm\/gaios /.test(line)) {
      await upgrade(...words.slice(4).filter((word) => word !== '--reuse-values' && word !== '--wait'));
      if (words.includes('--wait')) await set.rollOut();
    } else if (line === 'kubectl rollout status statefulset/gaios') await set.rollOut();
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

export const secretOf = (key: string): string => readFileSync(join(folder, 'Secret-gaios', key), 'utf8');

/** Not by `gaios status`, since each process costs a second. */
export const status = async (ordinal: number): Promise<Manifest> => {
  const url = `http://${set.pods[ordinal].placement.address}:${adminPort}/status`;
  const headers = { authorization: `Bearer ${secretOf('admin-token')}`, connection: 'close' };
  return (await fetch(url, { headers })).json() as Manifest;
};

export const printed = (key: string, pods = set.history): string[] =>
  pods.flatMap(({ lines }) => lines.flatMap((line) => line[key] ?? []));

/** After a repair or a restore: what must have survived it, and the number of pods that had run before. */
const survived = { entries: [] as string[], pods: 0 };
export const mustSurvive = (entries: string[]): void =>
  void Object.assign(survived, { entries, pods: set.history.length });
export const acknowledgedSoFar = (): string[] => [
  ...survived.entries,
  ...printed('acknowledged', set.history.slice(survived.pods)),
];

/** Every pod writes, and has each entry that any pod ever acknowledged, once. No pod was in trouble. */
export const expectNothingLost = async (): Promise<string[]> => {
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

export const uninstall = async (): Promise<void> => {
  await ServerProcess.killAll();
  rmSync(folder, { recursive: true, force: true });
};
