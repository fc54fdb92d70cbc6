/** A cluster of 0.12.0 with a chain of three classes adopts releases under load, and then drops the chain. */

import { join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { chargesOf, Load, PRICE, Served, tillsOf } from '@gaios/test-harness/served';
import { IMPORTS, writeProject } from '@gaios/test-harness/shop';
import { ServerProcess } from '@gaios/test-harness/server-process';
import { directory } from '@gaios/test-harness/temporary-folder';
import { buildRelease, COMMITS } from './release.ts';

afterEach(() => ServerProcess.killAll());

const STEPS = [
  'CREATE TABLE sales (id INTEGER, cents INTEGER)',
  'ALTER TABLE sales ADD COLUMN visitor TEXT',
  'CREATE UNIQUE INDEX ids ON sales (id)',
];

/** Each version charges a cent more, and has one more field or step. `link` gives the static fields of a chain. */
const tills = (version: number, link: (name: string) => string): string => `
class Till${version} extends StrictMachine {
  static smId = 1;
  ${link('Till')}
  state = { sales: [], ${['', 'visitors: 0', 'visitors: 0, refunds: 0'][Math.min(version, 3) - 1]} };
  sell = this.command(unchecked(), ({ id, cents }) => (this.state.sales.push([id, cents + ${version}]), cents + ${version}));
  sales = this.view(() => this.state.sales);
}
class SqlTill${version} extends StrictSqliteMachine {
  static smId = 2;
  ${link('SqlTill')}
  migrations = ${JSON.stringify(STEPS.slice(0, version))};
  sell = this.command(unchecked(), ({ id, cents }) => {
    this.database.run('INSERT INTO sales (id, cents) VALUES (?, ?)', id, cents + ${version});
    return cents + ${version};
  });
  sales = this.view(() => this.database.all('SELECT * FROM sales ORDER BY rowid').map(({ id, cents }) => [id, cents]));
}`;

const exported = (version: number): string => `export { Till${version}, SqlTill${version} };`;

const chain = (length: number): string => {
  const linked = (version: number): string =>
    tills(version, (name) =>
      version === 1 ? '' : `static version = ${version}; static previous = ${name}${version - 1};`,
    );
  return [IMPORTS, ...[1, 2, 3].slice(0, length).map(linked), exported(length)].join('\n');
};

test('three classes of 0.12.0, one deployment of the same classes, and one of an edit without them', async () => {
  const checkout = await buildRelease(COMMITS['0.12.0']);
  const old = (length: number) => ({
    checkout,
    module: writeProject(join(directory, `chain-${length}`), chain(length), {
      checkout,
      usesReleases: false,
    }),
  });
  const served = await Served.in(join(directory, 'cluster'));
  await served.startAll(old(1));
  const client = await served.connect();
  const load = new Load(client);
  try {
    await load.progress();
    await served.roll(old(3));
    await served.untilVersion(3);
    await load.progress();

    // Otherwise a node keeps its log for half a minute after its start.
    const env = { GAIOS_TUNING_CLEAN_SETTLE_MS: '0' };
    const adopting = { module: writeProject(join(directory, 'adopting'), chain(3)), env };
    expect(await served.admin(['log', 'replay', '--against', adopting.module])).toContain(
      'switched to the new release',
    );
    await served.roll(adopting);
    await served.untilVersion(4);
    await served.untilStatus('the adoption is done', ({ releases }) => releases.adoption === 'done');
    await load.progress();

    const edited = writeProject(
      join(directory, 'edited'),
      [IMPORTS, tills(30, () => ''), exported(30)].join('\n'),
    );
    expect(await served.admin(['log', 'replay', '--against', edited])).toContain('No new failure');
    await served.roll({ module: edited });
    await served.untilVersion(5);
    await load.progress();
    await load.stop();

    expect(load.failures).toEqual([]);
    // A sale may have come between the two upgrades.
    for (const sales of load.sales)
      expect(chargesOf(sales).filter((cents) => cents !== PRICE + 2)).toEqual([
        PRICE + 1,
        PRICE + 3,
        PRICE + 30,
      ]);
    expect(await Promise.all(tillsOf(client).map((till) => till.sales()))).toEqual(load.sales);
    await served.admin(['status', '--check']);
    expect(served.errors).toEqual([]);
  } finally {
    await Promise.all([load.stop(), client.close()]);
  }
}, 900_000);
