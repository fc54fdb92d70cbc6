/** Whatever a node serves can be backed up, restored, and sent to a new member. Each group has a random schema. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { StrictSqliteMachine } from '../../../typed/sm-sqlite/src/index.ts';
import { afterEach, expect, test } from '@jest/globals';
import fc from 'fast-check';
import { Node, unchecked } from '../../../node/src/index.ts';
import { freePort } from '../../../../test/support/ports.ts';
import { programs } from '../../../../test/support/random-sql.ts';
import { share } from '../../../../test/support/share.ts';
import { until } from '@gaios/test-harness/sockets';
import { LiveNodes, SECRET } from '@gaios/test-harness/live-nodes';
import { gaios } from '@gaios/test-harness/command';

const GROUPS = 6;

class Anything extends StrictSqliteMachine {
  static smId = 1;
  migrations = [];
  exec = this.command(unchecked(), (sql) => this.database.exec(sql));
  /** The schema, and the stored columns of all tables of the program. */
  dump = this.view(() => {
    const tables =
      "SELECT name FROM pragma_table_list WHERE schema = 'main' AND type IN ('table', 'shadow') AND name NOT GLOB 'gaios_*' ORDER BY name";
    return this.database.all(tables).map(({ name }) => {
      const columns = this.database.all('SELECT name FROM pragma_table_xinfo(?) WHERE hidden <> 2', name);
      const row = columns.map((each) => `hex("${String(each.name)}")`).join(" || ',' || ");
      const isSegments = /_(data|idx|segments|segdir)$/.test(name);
      return [
        name,
        isSegments ? [] : this.database.all(`SELECT ${row} AS row FROM "${String(name)}" ORDER BY 1`),
      ];
    });
  });
}

let live, restored, root;
afterEach(async () => {
  await Promise.all([live?.close(), restored?.close()]);
  rmSync(root, { recursive: true, force: true });
}, 60_000);

const optionsOf = (name) => ({
  timeoutMs: 60_000,
  logger: { log: () => {} },
  stateMachines: () => [new Anything({ directory: join(root, name) })],
});
const groups = [...Array(GROUPS).keys()];
const dumps = (node) => Promise.all(groups.map((groupIdx) => node.machine(Anything, { groupIdx }).dump()));

test.each([...Array(share(1, 10)).keys()])(
  'seed %i',
  async (seed) => {
    root = mkdtempSync(join(tmpdir(), 'gaios-schemas-'));
    const tuning = { holdLogCount: 1, holdLogBytes: 0, checkpointKeep: 1 };
    live = await LiveNodes.start({
      ids: [1],
      groupCount: GROUPS,
      options: (id) => ({ ...optionsOf(`${id}`), tuning }),
    });
    await Promise.all(
      fc.sample(programs, { seed, numRuns: GROUPS }).map(async (program, groupIdx) => {
        const machine = live.node(1).machine(Anything, { groupIdx });
        for (const sql of program)
          await machine.exec(sql).catch((error) => error.code === 'COMMAND_FAILED' || Promise.reject(error));
      }),
    );
    const served = await dumps(live.node(1));
    expect(served.every((tables) => tables.some(([, rows]) => rows.length > 0))).toBe(true);

    const [backup, out, address] = [join(root, 'backup'), join(root, 'new'), `127.0.0.1:${await freePort()}`];
    expect(await live.run(['backup', '--to', backup])).toMatchObject({
      code: 0,
      out: expect.stringContaining('and verified'),
    });
    expect(
      await gaios([
        'checkpoint',
        'import',
        '--as',
        'production',
        backup,
        '--node',
        `1=${address}`,
        '--out',
        out,
      ]),
    ).toMatchObject({ code: 0 });
    const nodes = [{ nodeId: 1, address }];
    restored = await Node.run({
      nodeId: 1,
      nodes,
      dataDir: join(out, 'node-1'),
      groupCount: GROUPS,
      secret: SECRET,
      ...optionsOf('restored'),
    });
    expect(await dumps(restored)).toEqual(served);

    // Without the beginning of the log, the new member needs the checkpoints.
    expect(await live.run(['checkpoint', 'create'])).toMatchObject({ code: 0 });
    await until(
      'the logs are cut',
      () =>
        live
          .node(1)
          .status()
          .groups.every(({ minChosen }) => minChosen > 1),
      60_000,
    );
    const adding = live.run(['member', 'add', 2, await live.newAddress(2)]);
    await live.join(2);
    expect(await adding).toMatchObject({ code: 0 });
    expect(await dumps(live.node(2))).toEqual(served);
  },
  240_000,
);
