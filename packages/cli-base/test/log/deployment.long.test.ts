/** `gaios log replay --against` as the check before a deployment. */

import { execFile } from 'node:child_process';
import { rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { StateMachine } from '@gaios/sm-base';
import { until } from '@gaios/test-harness/sockets';
import { LiveNodes } from '@gaios/test-harness/live-nodes';
import { gaios } from '@gaios/test-harness/command';
import { Notes, Tree, Wallet, WalletV2 } from '@gaios/test-harness/modules/log/releases';
import { CALL, moduleOf, newFolder, withNode } from '@gaios/test-harness/log-folders';

const SLOW_MS = 120_000;
const modules = newFolder();

/** A module that exports these classes. */
const release = (...names: string[]): string => {
  const file = join(modules, `${names.join('-')}.mjs`);
  writeFileSync(file, `export { ${names.join(', ')} } from ${JSON.stringify(moduleOf('releases'))};`);
  return file;
};

const against = (old: string, folder: string, next: string, ...more: (string | number)[]) =>
  gaios([
    'log',
    'replay',
    release(...old.split(' ')),
    folder,
    '--against',
    release(...next.split(' ')),
    ...more,
  ]);

describe('a strict machine whose only commands are in group 2, before the last checkpoint', () => {
  const folder = newFolder();
  const check = (next: string, ...more: (string | number)[]) => against('Wallet', folder, next, ...more);

  beforeAll(
    () =>
      withNode(
        folder,
        async (node) => {
          for (const cents of [100, 1]) await node.machine(Wallet, { groupIdx: 2 }).pay(cents);
          await node.checkpoint(2, CALL);
        },
        { groupCount: 3, stateMachines: () => [new Wallet()] },
      ),
    SLOW_MS,
  );

  test('the same code passes, and the handlers that never ran are named', async () => {
    const { code, out, err } = await check('SameWallet');
    expect({ code, err }).toEqual({ code: 0, err: '' });
    expect(out).toMatch(/^No difference in \d+ commands of groups 0-2\.\n\n.*\nWallet +0-2 +\d+ +-\n/);
    expect(out).toMatch(/\nNot checked:\n  These handlers of Wallet never ran: refund, remind\.\n$/);
  });

  test.each([
    [
      'FeeWallet',
      /^The result differs first at instance [\d.]+, group 2, machine 1: pay\(100\) \[version 1\]\n.* 100\n.* 130\nLeave/,
    ],
    ['EditedV2', /^The result differs first at .*pay\(100\)/],
    ['OtherEventWallet', /pay\(100\).*\nMachine 1 differs in its events\.\n/],
    ['NewFieldWallet', /throws MACHINE_FIELDS_CHANGED: .* adds state\.fees/],
    ['NoRefundWallet', /^NoRefundWallet no longer has the command refund\./],
    ['LoneV2', /throws MACHINE_VERSION_MISSING/],
    ['ThrowingV2', /^The upgrade of Wallet2 in group 2 fails: TypeError: .*\n +at .*releases\.ts/],
  ])('%s fails', async (next, text) => {
    expect(await check(next)).toMatchObject({ code: 1, out: expect.stringMatching(text) });
  });

  test('a new version is put in force, and a view is compared across the upgrade', async () => {
    const { code, out } = await check('WalletV2');
    expect(code).toBe(0);
    expect(out).toContain('upgraded from version 1 to 2');
    expect(out).toContain('turns pending timers or effects into dead letters: 1.');
    expect(out).toContain('Whether the migration of Wallet2 keeps your data');
    expect(await check('WalletV2', '--view', 'paid')).toMatchObject({
      code: 0,
      out: expect.not.stringContaining('keeps your data'),
    });
    expect(await check('LosingV2', '--view', 'paid')).toMatchObject({
      code: 1,
      out: 'The upgrade of Wallet2 in group 2 changes the value of --view or --print.\n  before  101\n  after   0\n',
    });
  });

  test('whatever narrows the check is named', async () => {
    const notChecked = async (next: string, ...more: (string | number)[]) =>
      JSON.parse((await check(next, '--json', ...more)).out).notChecked.join('\n');
    expect(await notChecked('FeeWallet', '--group', 1)).toContain(
      'Only group 1 was chosen, and not groups 0,2.',
    );
    expect(await notChecked('FeeWallet', '--to', 1)).toMatch(/outside --from and --to.*\n.*not groups 1-2/);
    expect(await notChecked('SharingV2')).toContain('Both modules import the same class Wallet');
    expect(await notChecked('SameWallet Counter')).toMatch(/Counter \(machine 2\) is only in .*Counter\.mjs/);
    const one = await against('Wallet Counter', folder, 'FeeWallet Counter', '--machine', 'Counter');
    expect(one.out).toContain('Wallet (machine 1) was left out by --machine');
  });

  test('a replay shows the state of the version that is in force', async () => {
    const { out } = await gaios(['log', 'replay', release('WalletV2'), folder, '--group', 2]);
    expect(out).toMatch(/:\n\{ paid: 101 \}\n$/);
  });
});

describe('a SqliteStateMachine without a checkpoint', () => {
  const folder = newFolder();
  const check = (next: string) => against('Notes', folder, next);

  beforeAll(async () => {
    const notes = new Notes({ directory: join(folder, 'machines') });
    const propose = (node) => node.propose(0, Buffer.from('twice'), notes.smId, CALL);
    await withNode(folder, propose, { stateMachines: () => [notes] });
    notes.close();
  }, SLOW_MS);

  test('a new column passes without a view', async () => {
    expect(await check('NotesWithColumn')).toMatchObject({
      code: 0,
      out: expect.stringMatching(/Notes .* migrated\n/),
    });
  });

  test('a migration fails if it gives other rows than a replay', async () => {
    expect(await check('NotesInCapitals')).toMatchObject({
      code: 1,
      out: expect.stringMatching(/^The migration of Notes .*\n  migrated .*TWICE.*\n  replayed .*twice/),
    });
  });
});

test(
  'a changed command is found even if only the log before the oldest checkpoint has it',
  async () => {
    const folder = newFolder();
    await withNode(
      folder,
      async (node) => {
        for (let count = 0; count < 20; count++) await node.machine(Wallet).pay(1);
        await node.checkpoint(0, CALL);
        await until('the log is cleaned', () => node.status().groups[0].minChosen > 1);
      },
      {
        stateMachines: () => [new Wallet()],
        tuning: { holdLogCount: 10, cleanSettleMs: 0, cleanIntervalMs: 10, checkpointKeep: 1 },
      },
    );
    expect(await against('Wallet', folder, 'FeeWallet')).toMatchObject({
      code: 1,
      out: expect.stringMatching(
        /pay\(1\).*\n.* 21\n.* 51\nThat command is older than the oldest checkpoint/,
      ),
    });
    expect(await against('Wallet', folder, 'SameWallet')).toMatchObject({
      code: 0,
      out: expect.stringContaining('The history of group 0 before the oldest checkpoint'),
    });
  },
  SLOW_MS,
);

test(
  'a skipped command from before the oldest checkpoint does not run again',
  async () => {
    const folder = newFolder();
    await withNode(
      folder,
      async (node) => {
        for (let count = 0; count < 20; count++) await node.machine(Tree).nest(1);
        const failed = node
          .machine(Tree)
          .nest(-1, CALL)
          .catch(() => {});
        await until('the stall', () => node.status().groups[0].state === 'stalled');
        await node.machineAdmin(Tree).skip();
        await failed;
        await node.checkpoint(0, CALL);
        await until('the log is cleaned', () => node.status().groups[0].minChosen > 1);
      },
      {
        stateMachines: () => [new Tree()],
        tuning: { holdLogCount: 10, cleanSettleMs: 0, cleanIntervalMs: 10, checkpointKeep: 1 },
      },
    );
    expect(await against('Tree', folder, 'FixedTree')).toMatchObject({ code: 0, err: '' });
  },
  SLOW_MS,
);

test(
  'the log shows the entries of strict machines',
  async () => {
    const folder = newFolder();
    await withNode(folder, (node) => node.machine(Wallet).pay(5), { stateMachines: () => [new Wallet()] });
    await withNode(
      folder,
      async (node) => {
        await node.machineAdmin(WalletV2).upgrade(CALL);
        await node.machineAdmin(WalletV2).dropDeadLetters([1], CALL);
      },
      { stateMachines: () => [new WalletV2()] },
    );
    const { out } = await gaios(['log', 'dump', folder]);
    expect(out.split('\n').flatMap((line) => /executed  (?!open|close)(.*)/.exec(line)?.[1] ?? [])).toEqual([
      'begin with version 1',
      'pay(5) [version 1]',
      'upgrade from version 1 to 2',
      'drop dead letters 1 [version 2]',
    ]);
  },
  SLOW_MS,
);

describe('running nodes, of which only node 2 has group 4', () => {
  let live: LiveNodes;
  const check = (next: string, ...more: string[]) =>
    live.run(['log', 'replay', release('Wallet'), '--against', release(next), ...more]);

  beforeAll(async () => {
    live = await LiveNodes.start({
      ids: [1, 2],
      options: () => ({ stateMachines: () => [new Wallet()], ...CALL }),
    });
    await live.node(1).createGroup({ groupIdx: 4, members: [2], kind: 'far' }, CALL);
    const wallet = live.node(2).machine(Wallet, { groupIdx: 4 });
    await wallet.pay(100);
    await live.node(2).checkpoint(4, CALL);
    // Several pages of the log.
    for (let count = 0; count < 4; count++) await wallet.refund('1'.padStart(300_000, '0'));
  }, SLOW_MS);
  afterAll(() => live.close());

  test('all groups are checked while the nodes serve', async () => {
    expect(await check('FeeWallet')).toMatchObject({
      code: 1,
      out: expect.stringContaining('group 4, machine 1: pay(100)'),
    });
    expect(JSON.parse((await check('SameWallet', '--json')).out)).toMatchObject({
      same: true,
      groups: [{ groupIdx: 0 }, { groupIdx: 1 }, { groupIdx: 4, startsAfter: 0 }],
      notChecked: ['These handlers of Wallet never ran: remind.'],
    });
    expect((await live.run(['log', 'replay', release('Wallet'), '--group', 4])).out).toMatch(
      /from the checkpoint .*\n\{ paid: 96 \}/,
    );
  });

  test('a group that no named node runs is an error, and the log needs the secret', async () => {
    expect(await check('FeeWallet', '--admin', live.adminOf(1))).toMatchObject({
      code: 1,
      err: expect.stringContaining('group 4: name more nodes with --admin'),
    });
    const asked = await fetch(`http://${live.adminOf(1)}/log/fetch`, {
      method: 'POST',
      body: '{"group":0,"from":1}',
    });
    expect(asked.status).toBe(401);
  });

  test(
    'a backup goes through the upgrade, and says that it has no commands',
    async () => {
      const backup = join(newFolder(), 'monday');
      await live.run(['backup', '--to', backup]);
      const { code, out } = await against('Wallet', backup, 'FeeWallet');
      expect(code).toBe(0);
      expect(out).toMatch(
        /^No command was replayed\. .* groups 0-1,4\.[^]*A backup has no commands[^]*never ran: pay, refund, remind/,
      );
      expect(await against('Wallet', backup, 'LosingV2', '--view', 'paid')).toMatchObject({ code: 1 });
      expect(await against('Wallet', backup, 'NewFieldWallet')).toMatchObject({ code: 1 });
      rmSync(join(backup, '4'), { recursive: true });
      expect((await against('Wallet', backup, 'WalletV2')).out).toContain(
        'The backup has no intact checkpoint of group 4.',
      );
    },
    SLOW_MS,
  );

  test(
    'the folder of node 1 says which group it lacks',
    async () => {
      await live.stop(1);
      const { out } = await against('Wallet', join(live.directory, 'node-1'), 'FeeWallet');
      expect(out).toContain('The folder has no log of group 4.');
    },
    SLOW_MS,
  );
});

// Jest has a loader of its own, so this needs a process.
test(
  'the two versions share no registry of a library, not even of one that Gaios uses itself',
  async () => {
    const folder = newFolder();
    await withNode(folder, async (node) => void (await node.propose(0, Uint8Array.of(1), 1, CALL)), {
      stateMachines: () => [
        new (class extends StateMachine {
          readonly smId = 1;
          execute() {}
        })(),
      ],
    });
    symlinkSync(
      fileURLToPath(new URL('../../../../examples/store/node_modules', import.meta.url)),
      join(modules, 'node_modules'),
    );
    const [old, next] = ['old', 'new'].map((name) => {
      const file = join(modules, `registry-${name}.mjs`);
      const source = `import { StateMachine } from 'gaios/engine'; import protobuf from 'protobufjs/minimal.js';
        protobuf.roots.default = '${name}';
        export class Asker extends StateMachine { smId = 1; execute() { return protobuf.roots.default; } }`;
      writeFileSync(file, source);
      return file;
    });
    const main = fileURLToPath(new URL('../../../cli/dist/main.js', import.meta.url));
    const run = promisify(execFile)(process.execPath, [
      main,
      'log',
      'replay',
      old,
      folder,
      '--against',
      next,
    ]);
    await expect(run).rejects.toMatchObject({
      code: 1,
      stdout: expect.stringMatching(/result differs[^]*'old'\n.*'new'/),
    });
  },
  SLOW_MS,
);
