/** `gaios log replay` with machines that work on bytes. */

import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { until } from '@gaios/test-harness/sockets';
import { compareVersions } from '../../../cli-base/src/replay/compare.ts';
import { withLogFolder } from '../../../cli-base/src/log/folder.ts';
import { loadMachines } from '../../../cli-base/src/module/machines-module.ts';
import { gaios } from '@gaios/test-harness/command';
import {
  CALL,
  fingerprint,
  logJson,
  moduleOf,
  newFolder,
  withNode,
  write,
} from '@gaios/test-harness/log-folders';

const SLOW_MS = 60_000;
const [LEDGER, CHANGED, TABLES] = ['ledger', 'changed-ledger', 'tables'].map(moduleOf);
const TEXTS = 'state.lines.map(({ text }) => text).join(" ")';

describe('a machine in memory', () => {
  const folder = newFolder();
  const at: Record<string, number> = {};

  beforeAll(
    () =>
      withNode(
        folder,
        async (node) => {
          for (const text of ['a', 'b', 'other result', 'throws']) {
            [at[text]] = await write(node, [text]);
            at[`after ${text}`] = (await node.checkpoint(0, CALL)).instanceId;
          }
          await write(
            node,
            Array.from({ length: 37 }, () => 'x'),
          );
          [at['other state']] = await write(node, ['other state', 'y', 'z']);
        },
        { tuning: { checkpointKeep: 10 } },
      ),
    SLOW_MS,
  );

  test.each([
    ['a typed machine', "[Symbol.for('gaios.replica')]: () => ({ collected: () => ({}) })"],
    ['a machine on SQLite', 'migrations: [], read() {}'],
  ])('a module is refused if %s is of a copy of Gaios that is too old', async (_, members) => {
    const module = join(dirname(folder), `old-${members.length}.mjs`);
    writeFileSync(
      module,
      `export const stateMachines = () => [{ smId: 1, execute() {}, getCheckpointInstanceId: () => 0, ${members} }];`,
    );
    const { err } = await gaios(['log', 'replay', module, folder]);
    expect(err).toContain('machine 1 uses a copy of gaios that is too old');
  });

  test('--to begins with the nearest checkpoint', async () => {
    const stateAt = async (to: number) =>
      (await logJson('replay', LEDGER, folder, '--to', to, '--print', TEXTS)).json;
    expect(await stateAt(at['a'])).toMatchObject({ startsAfter: 0, machines: [{ state: 'a' }] });
    expect(await stateAt(at['b'])).toMatchObject({
      startsAfter: at['after a'],
      machines: [{ state: 'a b' }],
    });
    const { out } = await gaios(['log', 'replay', LEDGER, folder, '--to', at['a']]);
    expect(out).toMatch(
      /^After instance \d+, from the beginning of the log:\n\{ lines: \[ \{ text: 'a', at: /,
    );
  });

  test('--until searches the whole log, and names the command', async () => {
    const search = (condition: string, ...more: (string | number)[]) =>
      logJson('replay', LEDGER, folder, '--until', condition, ...more);
    expect(await search('state.lines.length === 2')).toMatchObject({
      code: 0,
      json: { holds: true, instanceId: at['b'], command: 'b' },
    });
    expect(await search('query().lines.length > 0', '--from', at['b'])).toMatchObject({
      code: 0,
      json: { holds: true, instanceId: at['after a'] },
    });
    expect(await search('state.lines.length === 2', '--to', at['a'])).toMatchObject({
      code: 1,
      json: { holds: false },
    });
  });

  test('a command that throws is reported with its instance', async () => {
    const { code, err } = await gaios(['log', 'replay', CHANGED, folder, '--to', at['throws']]);
    expect(code).toBe(1);
    // It may share its instance with the report of a checkpoint.
    expect(err.replace('.1,', ',')).toContain(
      `a command throws at instance ${at['throws']}, machine 1: 'throws'\nError: a bug\\u001b[2J\n    at ChangedLedger`,
    );
  });

  test('--against names the first command whose result, failure or state differs', async () => {
    const against = (...more: (string | number)[]) =>
      gaios(['log', 'replay', LEDGER, folder, '--against', CHANGED, ...more]);
    expect(await against('--to', at['b'])).toMatchObject({
      code: 0,
      out: expect.stringMatching(/^No difference in 2 commands/),
    });
    expect(await against()).toMatchObject({
      code: 1,
      out: expect.stringMatching(
        `^The result differs first at instance ${at['other result']}\\b.*\n.* 3\n.* -3\n$`,
      ),
    });
    expect((await against('--from', at['throws'])).out).toMatch(/'throws'\n.* 4\n.* throws Error: a bug/);
    expect((await against('--from', at['after throws'])).out).toMatch(
      new RegExp(
        `^The state differs first at instance ${at['other state']}, .*\n.*other state.*\n.*OTHER STATE`,
      ),
    );
    expect(await against('--from', at['after throws'], '--print', 'state.lines.length')).toMatchObject({
      code: 0,
    });
  });

  test('without time to compare each state, the first difference is still found', async () => {
    const modules = [await loadMachines(LEDGER), await loadMachines(CHANGED)] as const;
    const compared = await withLogFolder(folder, new AbortController().signal, (opened) => {
      const log = opened.group(0);
      const range = { from: at['after throws'], to: log.meta.chosenUpTo };
      const budget = { firstMs: -1, commandMs: 0 };
      return compareVersions({
        folder: opened,
        log,
        ...range,
        modules,
        budget,
        machine: undefined,
        probe: undefined,
        warn: () => {},
      });
    });
    expect(compared).toMatchObject({ commands: 38, command: { instanceId: at['other state'] } });
    expect(compared.comparisons).toBeLessThan(5);
  });

  test.each([
    [['--until', 'state.('], 2, /must be a JavaScript expression/],
    [['--until', 'state.nothing.size'], 1, /state\.nothing\.size throws at instance \d+: TypeError/],
    [['--to', 99_999], 1, /chosen up to instance \d+/],
    [['--machine', 'Queue'], 2, /with --machine: 1 \(Ledger\)/],
    [['--view', 'size'], 1, /only a typed machine has views/],
    [['--until', 'true', '--against', CHANGED], 2, /cannot be used with/],
  ])('%j is refused', async (args, code, message) => {
    expect(await gaios(['log', 'replay', LEDGER, folder, ...args])).toMatchObject({
      code,
      err: expect.stringMatching(message),
    });
  });
});

test(
  'a truncated log is replayed from its checkpoint, and an earlier instance is refused',
  async () => {
    const folder = newFolder();
    const tuning = { holdLogCount: 2, cleanSettleMs: 0, cleanIntervalMs: 10, checkpointKeep: 1 };
    const at = await withNode(
      folder,
      async (node) => {
        const before = await write(node, ['a', 'b', 'c']);
        await node.checkpoint(0, CALL);
        await until('the log is cleaned', () => node.status().groups[0].minChosen === before[2]);
        return [...before, ...(await write(node, ['d']))];
      },
      { tuning },
    );
    expect((await logJson('replay', LEDGER, folder, '--until', `${TEXTS} === 'a b c d'`)).json).toMatchObject(
      { instanceId: at[3] },
    );
    expect((await gaios(['log', 'replay', LEDGER, folder, '--to', at[2]])).err).toMatch(
      /CHECKPOINT_NOT_FOUND: .* the earliest available state is at instance/,
    );
    const { lines } = await logJson('dump', folder);
    expect(lines.filter(({ smId }) => smId === 1)).toMatchObject([
      { command: 'c', status: 'chosen' },
      { command: 'd', status: 'executed' },
    ]);
    expect(await logJson('verify', folder)).toMatchObject({ code: 0 });
  },
  SLOW_MS,
);

test(
  'SQLite and typed machines of a created group are replayed outside the folder that their module names',
  async () => {
    const folder = newFolder();
    process.env['NOTES_FOLDER'] = join(folder, 'notes');
    const opened = (await loadMachines(TABLES)).open('');
    const at = await withNode(
      folder,
      async (node) => {
        await write(node, ['before'], 2);
        await node.checkpoint(0, CALL);
        await node.createGroup({ groupIdx: 4, members: [1], kind: 'sums' }, CALL);
        await until('group 4', () => node.status().groups[1]?.state === 'running');
        await write(node, ['\u0002', '\u0003'], 3, 4);
        return write(node, ['one', 'two'], 2, 4);
      },
      { stateMachines: opened.stateMachines },
    );
    await opened.close();
    const before = fingerprint(folder);
    const replay = (...args: (string | number)[]) => logJson('replay', TABLES, folder, ...args);

    expect((await replay()).json).toMatchObject({
      startsAfter: expect.any(Number),
      machines: [{ state: { notes: [{ text: 'before' }] } }],
    });
    expect((await replay('--group', 4, '--to', at[0])).json.machines).toEqual([
      { smId: 2, state: { notes: [{ text: 'one' }] } },
      { smId: 3, state: { sum: { $bigint: '5' } } },
    ]);
    const condition = 'sql("SELECT 1 FROM notes WHERE text = ?", "two").length > 0';
    expect((await replay('--group', 4, '--machine', 'Notes', '--until', condition)).json).toMatchObject({
      instanceId: at[1],
    });
    expect((await replay('--group', 4, '--against', TABLES)).json).toMatchObject({
      same: true,
      commands: 4,
      comparisons: 4,
    });
    expect((await logJson('replay', LEDGER, folder)).json).toMatchObject({
      error: { code: 'UNKNOWN_STATE_MACHINE' },
    });
    expect((await gaios(['log', 'dump', folder, '--group', 4, '--module', TABLES])).out).toContain(
      '{ add: 3n }',
    );
    expect(fingerprint(folder)).toEqual(before);
  },
  SLOW_MS,
);
