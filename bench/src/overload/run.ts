/** `pnpm bench overload`: offers three times the capacity and then half of it, and prints a table. */

import { tmpdir } from 'node:os';
import { parseArgs } from 'node:util';
import { Cluster } from '../cluster/cluster.ts';
import { Child } from '../harness/child.ts';
import { stepsPerMs } from '../threads/machines.ts';
import { hostSpeed } from './host-speed.ts';
import { RECOVERY_MS, type Offered } from './offer.ts';

const SHARE_MIN = 0.65;
const SHARE_AIM = 0.9;
/** For the short calls beside a bulk job. */
const MEDIAN_MS_MAX = 1_000;
/** The seconds of each part of a row. */
const FULL = { measure: 4, burst: 20, calm: 10 };
const QUICK = { measure: 1.5, burst: 6, calm: 5.5 };
/** This limit only detects hangs. */
const ASK_MS = 120_000;

/** `callers`: enough to saturate it. */
const targets = [
  { name: 'memory/clients', smId: 1, via: 'clients', callers: 1_000 },
  { name: 'memory/http', smId: 1, via: 'http', callers: 500 },
  { name: 'sqlite/clients', smId: 2, via: 'clients', callers: 1_000 },
  { name: 'sqlite/http', smId: 2, via: 'http', callers: 500 },
  { name: 'bytes/main', smId: 3, via: 'node', callers: 1_000 },
  { name: 'bytes/threads', smId: 4, via: 'node', callers: 1_000 },
] as const;

const workloads = [
  { workload: 'give-up', attempts: 1 },
  { workload: 'repeat', attempts: 3 },
  { workload: 'beside-bulk', attempts: 1, target: 'memory/clients' },
] as const;

const print = (...cells: readonly (string | number)[]): void =>
  void process.stdout.write(`| ${cells.join(' | ')} |\n`);

const verdictOf = ({ succeeded, lateFailures, medianMs }: Offered, isBeside: boolean): string => {
  if (succeeded < SHARE_MIN || lateFailures > 0 || (isBeside && medianMs >= MEDIAN_MS_MAX)) return 'BROKEN';
  return succeeded < SHARE_AIM ? 'missed' : '';
};

const parse = (
  args: readonly string[],
): Record<'only' | 'dir', string> & Record<'workMs' | 'measureMs' | 'burstMs' | 'calmMs', number> => {
  const { values } = parseArgs({
    args: [...args],
    options: {
      only: { type: 'string', default: '' },
      work: { type: 'string', default: '0.5' },
      burst: { type: 'string' },
      calm: { type: 'string' },
      quick: { type: 'boolean', default: false },
      dir: { type: 'string', default: tmpdir() },
    },
  });
  const { measure, burst, calm } = values.quick ? QUICK : FULL;
  const [workMs, burstMs, calmMs] = [
    Number(values.work),
    1000 * Number(values.burst ?? burst),
    1000 * Number(values.calm ?? calm),
  ];
  if (!(workMs >= 0)) throw new RangeError('--work takes the milliseconds of one call, such as 0.5');
  if (!(burstMs > 0)) throw new RangeError('--burst takes seconds, such as 20');
  if (!(calmMs > RECOVERY_MS)) throw new RangeError(`--calm takes more than ${RECOVERY_MS / 1000} seconds`);
  return { only: values.only, dir: values.dir, workMs, measureMs: 1000 * measure, burstMs, calmMs };
};

/** Resolves with the exit code. @throws TypeError or RangeError if the arguments are invalid */
export const runOverload = async (args: readonly string[]): Promise<number> => {
  const { only, dir, workMs, measureMs, burstMs, calmMs } = parse(args);
  const workloadsOf = (name: string): (typeof workloads)[number][] =>
    workloads.filter(
      (each) => `${name}/${each.workload}`.includes(only) && (!('target' in each) || each.target === name),
    );
  const chosen = targets.filter(({ name }) => workloadsOf(name).length > 0);
  if (chosen.length === 0)
    throw new RangeError('--only takes a part of the name of a row, such as sqlite/http/repeat');
  const steps = Math.round(workMs * stepsPerMs());
  print(
    'row',
    'capacity before, after (calls/s)',
    'speed of the host',
    'offered',
    'succeeded',
    'median wait (ms)',
    'failed after the recovery',
    'failed attempts',
    'verdict',
  );
  print(...Array.from({ length: 9 }, () => '---'));
  let isBroken = false;
  for (const target of chosen) {
    const nodeChild = new URL('node-child.js', import.meta.url);
    const cluster = await Cluster.start({ parentFolder: dir, groups: 1, leader: 1, nodeChild });
    const callers =
      target.via === 'node' ? cluster : new Child(new URL('caller-child.js', import.meta.url), 'callers');
    const ask = <T>(name: string, more: object): Promise<T> =>
      callers.ask(
        name,
        { ...target, steps, address: `127.0.0.1:${cluster.port}`, ...more },
        burstMs + calmMs + ASK_MS,
      );
    const saturate = (): Promise<[capacity: number, speed: number]> =>
      Promise.all([ask<number>('saturate', { measureMs }), hostSpeed(measureMs / 2, measureMs)]);
    try {
      // Fresh processes are slower, until V8 has compiled their code.
      await saturate();
      let [capacity, speed] = await saturate();
      for (const { workload, attempts } of workloadsOf(target.name)) {
        const isBeside = workload === 'beside-bulk';
        const [burst, speedInBurst] = await Promise.all([
          ask<Offered>(isBeside ? 'offerBeside' : 'offer', { capacity, attempts, burstMs, calmMs }),
          hostSpeed(isBeside ? burstMs / 2 : 0, burstMs),
        ]);
        // A burst is compared with the capacity on both sides of it, at the speed that the host had during the burst.
        const [before, speedBefore] = [capacity, speed];
        [capacity, speed] = await saturate();
        const drift = (2 * speedInBurst) / (speedBefore + speed);
        const share = (2 * before) / (before + capacity) / drift;
        const result = { ...burst, offered: burst.offered * share, succeeded: burst.succeeded * share };
        const { offered, succeeded, medianMs, lateFailures, lateCalls, failures } = result;
        const ends = Object.entries(failures).map(([code, count]) => `${code}: ${count}`);
        const figures = [
          drift.toFixed(2),
          offered.toFixed(2),
          succeeded.toFixed(2),
          Math.round(medianMs),
          `${lateFailures} of ${lateCalls}`,
        ];
        const verdict = verdictOf(result, isBeside);
        print(
          `${target.name}/${workload}`,
          `${Math.round(before)}, ${Math.round(capacity)}`,
          ...figures,
          ends.join(', '),
          verdict,
        );
        isBroken ||= verdict === 'BROKEN';
      }
    } finally {
      await callers.stop();
      if (callers !== cluster) await cluster.stop();
    }
  }
  return isBroken ? 1 : 0;
};
