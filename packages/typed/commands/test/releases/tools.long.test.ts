/** The commands that work on logs and backups, on a cluster that has run several releases. */

import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeAll, describe, expect, jest, test } from '@jest/globals';
import type { Node } from 'gaios';
import { freePort } from '../../../../../test/support/ports.ts';
import { until } from '@gaios/test-harness/sockets';
import { CALL, logJson, newFolder, withNode } from '@gaios/test-harness/log-folders';
import { gaios } from '@gaios/test-harness/command';
import { GROUPS, PRICE, runsVersion, tillsOf } from '@gaios/test-harness/served';
import { HISTORY, IMPORTS, NOTES, shop, TILLS, writeProject, type Edits } from '@gaios/test-harness/shop';

jest.setTimeout(120_000);

const project = (source: string, usesReleases = true): string =>
  writeProject(newFolder(), source, { usesReleases });
// oxlint-disable-next-line typescript/no-explicit-any -- the classes exist only as text
const at = (node: Node, smId: number, groupIdx = 1): any => node.machine(smId, { groupIdx });

/** Runs `act` once all machines of the source have switched to it. */
const withRelease = <T>(
  dataDir: string,
  source: string,
  act: (node: Node) => Promise<T>,
  more = {},
): Promise<T> =>
  withNode(
    dataDir,
    async (node) => {
      await until('the switches', () => {
        const { releases, groups } = node.status();
        const hasSwitched = groups.every(({ machines = [] }) =>
          machines.every((each) => !each.pendingSwitch),
        );
        return releases?.target?.hash === releases?.own.hash && hasSwitched;
      });
      return act(node);
    },
    {
      stateMachines: undefined,
      groupCount: 2,
      machines: project(source, false),
      timeoutMs: CALL.timeoutMs,
      ...more,
    },
  );

const sell = (node: Node, id: number): Promise<unknown> =>
  Promise.all(TILLS.map((smId) => at(node, smId).sell({ id, cents: 100 })));

const TODAY: Edits = { extra: 30, hasField: true, lacksNotes: true };
const SALES = [
  [1, 99],
  [2, 100],
  [3, 130],
];
const [dataDir, backup] = [newFolder(), join(newFolder(), 'backup')];
let today: string;
let secondSaleAt: number;

beforeAll(async () => {
  today = project(shop(TODAY));
  await withRelease(dataDir, shop({ extra: -1 }), async (node) => {
    await sell(node, 1);
    for (const smId of NOTES) await at(node, smId).add('keep me');
    await node.backup({ to: backup });
  });
  secondSaleAt = await withRelease(dataDir, shop({ lacksNotes: true }), (node) =>
    sell(node, 2).then(() => node.readBarrier(1)),
  );
  await withRelease(dataDir, shop(TODAY), (node) => sell(node, 3));
});

const copy = async (): Promise<string> => {
  const folder = newFolder();
  cpSync(dataDir, folder, { recursive: true });
  await gaios(['disk', 'adopt', '--yes', folder]);
  return folder;
};

test('a dump shows targets and switches, and none of their code', async () => {
  const { out } = await gaios(['log', 'dump', dataDir]);
  expect(out).toMatch(/releases +chosen +.*kind: 'target'.*number: 3/);
  expect(out).toMatch(/ begin with release 1 \([0-9a-f]{12}\)\n/);
  expect(out).toMatch(/ switch from version 2 to release 3 \([0-9a-f]{12}\)\n/);
  const { lines } = await logJson('dump', dataDir);
  const withCode = lines.filter(({ command }) => ['switch', 'target'].includes(command?.kind));
  expect(withCode).toHaveLength(3 + 4 + 2 + 2);
  for (const line of withCode)
    expect([line.value, typeof (line.command.release ?? line.command).bytes]).toEqual([undefined, 'number']);
});

describe('a replay', () => {
  test.each([[0], [undefined]])(
    'from instance %s runs each command under the release of its time',
    async (from) => {
      const replay = async (machine, view) =>
        (
          await logJson(
            'replay',
            today,
            dataDir,
            '--group',
            1,
            '--machine',
            machine,
            '--view',
            view,
            ...(from === 0 ? ['--from', 1] : []),
          )
        ).json.machines[0].state;
      for (const smId of TILLS) expect(await replay(smId, 'sales')).toEqual(SALES);
      expect(await replay('SqlNotes', 'all')).toEqual(['keep me']);
    },
  );

  test('runs no code of the log for a module without releases', async () => {
    const classes = new URL('../../../../../test/harness/modules/wallet/v1.mjs', import.meta.url).pathname;
    const { code, err } = await gaios(['log', 'replay', classes, dataDir, '--machine', 1, '--from', 1]);
    expect([code, err]).toEqual([
      1,
      expect.stringContaining('runs under a release, and this process was given it as a class'),
    ]);
  });
});

describe("today's code alone continues", () => {
  const expectServed = (folder: string, sales: number[][]): Promise<void> =>
    withRelease(folder, shop(TODAY), async (node) => {
      await sell(node, 4);
      for (const smId of TILLS) expect(await at(node, smId).sales()).toEqual([...sales, [4, 130]]);
      for (const smId of NOTES) expect(await at(node, smId).all()).toEqual(['keep me']);
    });

  const restore = async (...flags: string[]): Promise<string> => {
    const out = newFolder();
    const ran = await gaios([
      'checkpoint',
      'import',
      '--as',
      'production',
      backup,
      '--node',
      '1=127.0.0.1:7101',
      '--out',
      out,
      ...flags,
    ]);
    expect(ran).toMatchObject({ code: 0, err: '' });
    return join(out, 'node-1');
  };

  test('from a backup of two releases ago', async () => expectServed(await restore(), SALES.slice(0, 1)));

  test('from a point between two switches', async () => {
    const folder = await restore(
      '--log',
      dataDir,
      '--module',
      today,
      '--until-instance',
      `1=${secondSaleAt}`,
    );
    await expectServed(folder, SALES.slice(0, 2));
  });

  test('from the time two releases ago, which is three releases after the backup', async () => {
    const [log, from, out] = [newFolder(), join(newFolder(), 'backup'), newFolder()];
    const times: string[] = [];
    for (const [id, edits] of HISTORY.entries())
      await withRelease(log, shop(edits), async (node) => {
        if (id === 0) {
          for (const smId of NOTES) await at(node, smId).add('keep me');
          await node.backup({ to: from });
        }
        await Promise.all(tillsOf(node).map((till) => till.sell({ id, cents: PRICE })));
        await sleep(5);
        times.push(new Date().toISOString());
      });
    const newest = shop(HISTORY.at(-1));
    const source = [from, '--log', log, '--module', project(newest), '--until-time', times.at(-3)];
    expect(
      await gaios([
        'checkpoint',
        'import',
        '--as',
        'production',
        ...source,
        '--node',
        '1=127.0.0.1:7101',
        '--out',
        out,
      ]),
    ).toMatchObject({ code: 0, err: '' });
    await withRelease(join(out, 'node-1'), newest, async (node) => {
      for (const groupIdx of GROUPS) await node.readBarrier(groupIdx);
      expect(runsVersion(node.status(), HISTORY.length - 2)).toBe(true);
      for (const till of tillsOf(node)) {
        expect(await till.sales()).toEqual([PRICE - 1, PRICE, PRICE, PRICE].map((cents, id) => [id, cents]));
        expect(await till.shape()).toEqual({ hasField: true, hasIndex: true });
      }
      for (const smId of NOTES) expect(await at(node, smId).all()).toEqual(['keep me']);
    });
  });
});

describe('the check before a deployment', () => {
  const check = (source: string, folder = dataDir, ...flags: string[]) =>
    gaios(['log', 'replay', folder, '--against', project(source), ...flags]);
  const NEXT = shop({ ...TODAY, extra: 45, hasIndex: true });
  const edited = (find: string, replace: string): string => {
    expect(NEXT).toContain(find);
    return NEXT.replace(find, replace);
  };

  test('needs only an address, and lets results change', async () => {
    const [adminAddress, secret] = [`127.0.0.1:${await freePort()}`, 'the secret of this test, long enough'];
    const [folder, secretFile] = [await copy(), join(newFolder(), 'secret')];
    writeFileSync(secretFile, secret, { mode: 0o600 });
    const args = [
      'log',
      'replay',
      '--admin',
      adminAddress,
      '--against',
      project(NEXT),
      '--machine',
      2,
      '--view',
      'sales',
    ];
    const ran = await withRelease(folder, shop(TODAY), () => gaios([...args, '--secret-file', secretFile]), {
      adminAddress,
      secret,
    });
    expect(ran).toMatchObject({ code: 0, err: '' });
    expect(ran.out).toMatch(
      /No new failure in 3 commands of groups 0-1.*SqlTill +0-1 +3 +switched to the new release/s,
    );
  });

  test('runs a slow migration once, says what it costs, and still runs the commands', async () => {
    const slow = `(database) => {
      process.migrationRuns++;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1100);
      database.exec('CREATE INDEX ids ON sales (id)');
    }`;
    const source = edited("'CREATE UNIQUE INDEX ids ON sales (id)'", slow);
    const counted = Object.assign(process, { migrationRuns: 0 });
    const { code, out } = await check(source, dataDir, '--group', '1');
    expect([code, counted.migrationRuns]).toEqual([0, 1]);
    expect(out).toMatch(/migration of SqlTill, expect a pause of about [1-9].* MB.*on the latest state/s);
    const broken = source.replace('CREATE INDEX ids ON sales (id)', 'ALTER TABLE sales ADD COLUMN note TEXT');
    expect((await check(broken, dataDir, '--group', '1')).out).toContain('sell throws under the new release');
  });

  test('says what it has left out', async () => {
    const { code, out } = await check(
      edited('sales = this.view', 'refund = this.command(() => {}); sales = this.view'),
    );
    expect(code).toBe(0);
    expect(out).toContain('The release lacks Notes (machine 3), which stays under its last release.');
    expect(out).toContain('These handlers of Till (new release) never ran: refund.');
    expect((await check(shop(TODAY))).out).toContain('Till already runs this release in groups 0-1.');
  });

  test('finds a new column that breaks a command', async () => {
    const { code, out } = await check(
      edited("'CREATE UNIQUE INDEX ids ON sales (id)'", "'ALTER TABLE sales ADD COLUMN note TEXT'"),
    );
    const [first, second, ...frames] = out.split('\n');
    expect(code).toBe(1);
    expect(first).toContain('sell throws under the new release, first at instance ');
    expect(first).toContain('group 1, machine 2: sell({ id: 1, cents: 100 })');
    expect(second).toContain('table sales has 4 columns but 3 values');
    expect(frames.join()).toContain('machines.mjs:');
  });

  test.each([
    [
      'a handler in memory that throws',
      ['this.state.ids.add(id)', 'this.state.idz.add(id)'],
      /^sell throws.*machine 1.*TypeError/s,
    ],
    [
      'a migration that fails in one group',
      ['INDEX ids ON sales (id)', 'INDEX ids ON sales (id > 0)'],
      /^The switch of SqlTill in group 1 fails.*UNIQUE/,
    ],
    [
      'a view that throws',
      ['SELECT * FROM sales ORDER BY rowid', 'SELECT price FROM sales'],
      /makes the view sales throw.*no such column/s,
    ],
    [
      'a step that has run with another text',
      ['visitor TEXT', 'visitor BLOB'],
      /would wait for `gaios machine upgrade.*step 2/,
    ],
    [
      'a step that loses a trigger',
      [
        'CREATE UNIQUE INDEX ids ON sales (id)',
        'CREATE TRIGGER audit AFTER INSERT ON sales BEGIN SELECT 1; END; CREATE TABLE copy AS SELECT * FROM sales; DROP TABLE sales; ALTER TABLE copy RENAME TO sales',
      ],
      /would wait for `gaios machine upgrade.*step 3 .* loses its trigger audit/,
    ],
  ])('finds %s', async (_, [find, replace], expected) => {
    const { code, out } = await check(edited(find, replace));
    expect([code, out]).toEqual([1, expect.stringMatching(expected)]);
  });

  test('says what to name in place of a module of classes', async () => {
    const classes = new URL('../../../../../test/harness/modules/wallet/v1.mjs', import.meta.url).pathname;
    const { code, err } = await gaios(['log', 'replay', dataDir, '--against', classes]);
    expect([code, err]).toEqual([2, expect.stringContaining('does not export `machines`')]);
  });

  test('compares a view before and after the switch', async () => {
    const { code, out } = await check(
      edited('({ ...old,', '({ ...old, sales: [],'),
      dataDir,
      '--machine',
      'Till',
      '--view',
      'sales',
    );
    expect([code, out]).toEqual([1, expect.stringContaining('changes the value of --view')]);
  });

  describe('of commands that depend on earlier ones', () => {
    const tickets = ({
      schema = '(value) => ({ value })',
      close = '',
      migrations = '',
    } = {}): string => `${IMPORTS}
      const schema = (validate) => ({ '~standard': { version: 1, vendor: 'test', validate } });
      export class Tickets extends StrictMachine {
        static smId = 1;
        static migrations = { ${migrations} };
        state = { open: new Map(), closed: 0 };
        open = this.command(schema(${schema}), (ticket, at) => {
          const id = at.uuid();
          this.state.open.set(id, ticket);
          return id;
        });
        close = this.command(unchecked(), (id) => {
          const ticket = this.state.open.get(id);
          this.state.open.delete(id);
          this.state.closed++;
          ${close}
          return ticket.title;
        });
      }`;
    const folder = newFolder();

    beforeAll(() =>
      withRelease(folder, tickets(), async (node) => {
        for (const title of ['a', 'b', 'c']) await at(node, 1).close(await at(node, 1).open({ title }));
        await Promise.allSettled([at(node, 1).close('unknown')]);
      }),
    );

    test('keeps their random ids, fills in new defaults, and passes over what failed before', async () => {
      const source = tickets({
        schema: '(value) => ({ value: { tags: [], ...value } })',
        close: 'ticket?.tags.length;',
      });
      expect(await check(source, folder)).toMatchObject({
        code: 0,
        out: expect.stringContaining('No new failure in 7 commands'),
      });
    });

    test('begins later in the log if the migration fails on an earlier state', async () => {
      const { code, out } = await check(
        tickets({ migrations: 'next: (old) => (old.closed > 0 ? old : undefined)' }),
        folder,
        '--group',
        '1',
      );
      expect([code, out]).toEqual([
        0,
        expect.stringMatching(/No new failure in [1-5] command.*The oldest commands of group 1/s),
      ]);
    });

    test('also runs those from before the oldest checkpoint', async () => {
      const cut = newFolder();
      const tuning = { holdLogCount: 12, cleanSettleMs: 0, checkpointKeep: 1 };
      const use = async (node: Node): Promise<void> => {
        for (let count = 0; count < 30; count++) await at(node, 1).open({ title: 'a' });
        await node.checkpoint(1);
        await until('the log is cut', () => node.getMinChosenInstanceId(1) > 1);
      };
      await withRelease(cut, tickets(), use, { tuning });
      const { code, out } = await check(tickets().replace('at.uuid()', 'at.uid()'), cut);
      expect([code, out]).toEqual([1, expect.stringMatching(/^open throws.*so it ran on the latest state/s)]);
    });

    test('judges each caller of a shared entry by itself, and a dump shows them all', async () => {
      const shared = newFolder();
      const titles = ['refused', 'fine', 'fatal'];
      await withRelease(shared, tickets(), async (node) => {
        const open = (title: string): Promise<unknown> =>
          (node.machine(1, { groupIdx: 1, caller: { subject: title } }) as ReturnType<typeof at>).open({
            title,
          });
        // Commands share an entry only after a quick run.
        for (let round = 0; round < 20; round++) await Promise.all(titles.map(open));
      });
      const { out: dump } = await gaios(['log', 'dump', shared, '--group', 1, '--json']);
      expect(dump).toMatch(/"subject":"refused".*"subject":"fine".*"subject":"fatal"/);
      const schema = "(value) => (value.title === 'refused' ? { issues: [{ message: 'no' }] } : { value })";
      expect(await check(tickets({ schema }), shared)).toMatchObject({
        code: 0,
        out: expect.stringContaining('No new failure in 40 commands'),
      });
    });

    test('leaves out what the new schema refuses, without blaming the commands after it', async () => {
      const { code, out } = await check(
        tickets({ schema: "() => ({ issues: [{ message: 'no' }] })" }),
        folder,
      );
      expect([code, out]).toEqual([
        0,
        expect.stringContaining('Calls of Tickets.open that the new release refuses'),
      ]);
    });
  });
});
