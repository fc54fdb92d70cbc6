import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, expect, jest, test } from '@jest/globals';
import { followFakeTimers } from '../../../../test/support/fake-timers.ts';

followFakeTimers();
const { releaseModules } = await import('../../plugin/src/release-modules.ts');
const { API_LEVEL } = await import('../src/api.ts');
const { describeRelease, packRelease, releaseLoader } = await import('../src/internal.ts');
const { load, machine, probe, project } = await import('./project.ts');

const codeOf = (value: string): string =>
  `const value = ${value}; exports.A = class extends require('gaios').StrictMachine { static smId = 1; static probe = () => value; };`;

/** A loader that counts how often it runs code. */
const counting = () => {
  const counter = { runs: 0 };
  const loader = releaseLoader({ ...releaseModules(), 'gaios/sqlite': counter });
  const pack = (value: number, more = {}): Uint8Array =>
    packRelease({ code: codeOf(`[require('gaios/sqlite').runs++, ${value}]`), ...more });
  return { counter, loader, pack, use: (bytes: Uint8Array) => loader(bytes, describeRelease(bytes).hash) };
};

afterEach(() => void jest.useRealTimers());

const codeOfFailure = (body: () => unknown): unknown => {
  try {
    return body();
  } catch (error) {
    return (error as { code: string }).code;
  }
};

test('bytes that are cut or altered never run, even if their hash is cached', () => {
  const { counter, loader, pack, use } = counting();
  const bytes = pack(1, { label: 'one' });
  const { hash } = use(bytes);
  const damaged = [...bytes].flatMap((byte, index) => [
    bytes.subarray(0, index),
    bytes.with(index, byte ^ 1),
  ]);
  const codes = [...damaged, Uint8Array.of(...bytes, 0), pack(2)].map((each) =>
    codeOfFailure(() => loader(each, hash)),
  );
  expect(new Set(codes)).toEqual(new Set(['RELEASE_DAMAGED']));
  expect(counter.runs).toBe(1);
});

test('a stored release finds every name that it could ever import', () => {
  const names = Object.entries(releaseModules()).map(([entry, exports]) => [
    entry,
    Object.keys(exports).toSorted().join(' '),
  ]);
  // Logs keep releases for good. Add names here, but never take one out.
  expect(Object.fromEntries(names)).toEqual({
    gaios:
      'CallError GaiosError Machine StrictMachine decodeValue encodeValue errorCodes groupOfKey isRejection printable reject unchecked',
    'gaios/sqlite': 'SqliteMachine SqliteStateMachine StrictSqliteMachine settingRows',
    'gaios/recipes':
      'Election LockMachine Locks MapMachine Queue QueueMachine Queues ReplicatedMap StrictLockMachine StrictMapMachine StrictQueueMachine',
    'gaios/migrate': 'LockMachineV1 Machine MapMachineV1 QueueMachineV1 SqliteMachine',
  });
});

test('code for a higher level of the API never runs', () => {
  const { counter, pack, use } = counting();
  expect(codeOfFailure(() => use(pack(1, { level: API_LEVEL + 1 })))).toBe('MACHINE_VERSION_NEWER');
  expect(counter.runs).toBe(0);
});

test('a hash is loaded once while it is in use, and each caller gets its own bytes back', () => {
  jest.useFakeTimers();
  const { counter, pack, use } = counting();
  const first = use(pack(0));
  const labelled = pack(0, { label: 'other' });
  expect(use(labelled)).toEqual({ ...first, bytes: labelled });
  for (let value = 1; value <= 10; value++) {
    use(pack(value));
    expect(use(pack(0)).classes).toBe(first.classes);
  }
  expect(counter.runs).toBe(11);
  jest.runAllTimers();
  use(pack(0));
  use(pack(1));
  expect(counter.runs).toBe(12);
});

test('groups that replay the same releases one after another load each of them once', () => {
  const { counter, pack, use } = counting();
  for (let group = 0; group < 3; group++) for (let value = 0; value < 12; value++) use(pack(value));
  expect(counter.runs).toBe(12);
});

test('large releases do not pile up during a replay', () => {
  const { use } = counting();
  const large = [0, 1, 2, 3, 4].map((value) =>
    packRelease({ code: codeOf(`${value}`) + ' '.repeat(7 << 20) }),
  );
  const [first, second] = large.map((bytes) => use(bytes).classes);
  expect([use(large[1]).classes === second, use(large[0]).classes === first]).toEqual([true, false]);
});

test('the top level sees the same time and chance in every process', () => {
  const bytes = packRelease({ code: codeOf('[Date.now(), Math.random()]') });
  expect(probe(load(bytes))).toEqual([0, expect.any(Number)]);
  expect(probe(load(bytes))).toEqual(probe(load(bytes)));
});

test('in a plain process, a stack names the source, and releases that are no longer used are freed', async () => {
  const module = join(project({ 'machines.ts': machine('', 'new Error().stack') }), 'machines.ts');
  const from = (path: string): string => JSON.stringify(new URL(path, import.meta.url));
  const script = `
    import { buildRelease, describeRelease, packRelease } from ${from('../dist/internal.js')};
    import { nodeLoader } from ${from('../../plugin/dist/release-loader.js')};
    import { syncBuiltinESMExports } from 'node:module';
    import timers from 'node:timers';
    let afterAWhile;
    timers.setTimeout = (callback) => ((afterAWhile = callback), { unref() {} });
    syncBuiltinESMExports();
    const loader = nodeLoader();
    const load = (bytes) => loader(bytes, describeRelease(bytes).hash).classes.get(1);
    const stack = load(await buildRelease(process.argv[1])).probe();
    const heapAfter = async (count) => {
      for (let each = 0; each < count; each++)
        load(packRelease({ code: ${JSON.stringify(codeOf('0'))} + '//' + Math.random() + ' '.repeat(2 ** 20) }));
      afterAWhile();
      await new Promise(setImmediate);
      gc();
      // Since Node.js 22, V8 caches the source, and gives it up when it is old or when memory is short.
      gc({ type: 'major', execution: 'sync', flavor: 'last-resort' });
      return process.memoryUsage().heapUsed / 2 ** 20;
    };
    console.log(JSON.stringify({ stack, grownMiB: -(await heapAfter(5)) + (await heapAfter(20)) }));`;
  const args = ['--expose-gc', '--input-type=module', '-e', script, module];
  const { stack, grownMiB } = JSON.parse((await promisify(execFile)(process.execPath, args)).stdout);
  expect(stack).toContain('(machines.ts:6:12)');
  expect(grownMiB).toBeLessThan(5);
});
