/** Follows docs/upgrading.md from a release, with `gaios serve` under load. Its data have releases, skips and a purge. */

import { randomUUID } from 'node:crypto';
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { chargesOf, Load, PRICE, Served, tillsOf } from '@gaios/test-harness/served';
import { shop, THIS_CHECKOUT, TILLS, writeProject } from '@gaios/test-harness/shop';
import { directory } from '@gaios/test-harness/temporary-folder';
import { buildRelease, COMMITS } from './release.ts';

/** A negative number overflows every stack. */
const NESTER = `
const depthOf = (levels) => (levels === 0 ? 0 : 1 + depthOf(levels - 1));
export class Nester extends StrictMachine {
  static smId = 5;
  state = {};
  nest = this.command(unchecked(), depthOf);
}`;

/** Each sale leaves the time and a random number in a table, which the replicas of both builds compare. */
const withAgreedSql = (source) =>
  source.replace(
    'CREATE TABLE sales (id INTEGER, cents INTEGER)',
    '$&; CREATE TABLE draws (made, drawn); CREATE TRIGGER draw AFTER INSERT ON sales BEGIN INSERT INTO draws VALUES (CURRENT_TIMESTAMP, random()); END',
  );

const skipOverflow = async (served, client) => {
  const nester = client.machine(5, { groupIdx: 1 });
  const once = { idempotencyKey: randomUUID() };
  // As with a real operator, the skip comes only after the client has given up.
  await expect(nester.nest(-1, once)).rejects.toMatchObject({ code: 'GROUP_STALLED' });
  await served.untilStatus('the handler is given up', ({ groups }) => groups[1].givenUp?.length > 0);
  expect(await served.admin(['machine', 'skip'])).toContain('skipped the command Nester.nest');
  await served.untilStatus('the stall has ended', ({ groups }) => groups[1].stall === undefined);
  await expect(nester.nest(-1, once)).rejects.toMatchObject({ code: 'COMMAND_FAILED' });
  expect(await nester.nest(3)).toBe(3);
};

/** The cluster goes to this build and back while it holds upgrades, and then there with a migration. */
export const expectUpgradeFrom = async (commit) => {
  const release = await buildRelease(commit);
  const folder = join(directory, commit);
  mkdirSync(folder);
  const sourceOf = (edits) =>
    (commit === COMMITS['0.4.0'] ? shop(edits) : withAgreedSql(shop(edits))) + NESTER;
  let projects = 0;
  const code = (checkout, edits, env = {}) => ({
    checkout,
    env,
    module: writeProject(join(folder, `project-${++projects}`), sourceOf(edits), { checkout }),
  });
  const second = { extra: 1, hasField: true };
  const served = await Served.in(join(folder, 'cluster'));
  const wipe = (nodeId) => () => rmSync(served.dataDir(nodeId), { recursive: true });
  await served.startAll(code(release, {}));
  const client = await served.connect();
  const load = new Load(client);
  const purge = async (nodeId) => {
    await served.admin(['ready', '--for-restart', '--wait', 120]);
    await served.admin(['purge'], [nodeId]);
    await load.progress();
  };
  try {
    await load.progress();
    await served.roll(code(release, second));
    await served.untilVersion(2);
    await purge(1);
    await load.throughStall(() => skipOverflow(served, client));

    // Node 1 replays the skip, and node 2 needs checkpoints. Each build directs a purge of the other.
    const held = code(THIS_CHECKOUT, second, { GAIOS_HOLD_UPGRADES: 'true' });
    await served.restart(1, held);
    await purge(1);
    await served.restart(2, held, wipe(2));
    await purge(3);
    await load.throughStall(() => skipOverflow(served, client));
    await served.restart(3, held);
    await purge(2);

    // The old build gets the checkpoints of the new one, and opens its folders.
    const back = code(release, second);
    await served.restart(1, back, wipe(1));
    for (const nodeId of [2, 3]) await served.restart(nodeId, back);
    await load.progress();

    await served.roll(code(THIS_CHECKOUT, { extra: 2, hasField: true, hasIndex: true }));
    await served.untilVersion(3);
    await purge(1);
    await load.stop();

    expect(load.failures).toEqual([]);
    for (const sales of load.sales) expect(chargesOf(sales)).toEqual([PRICE, PRICE + 1, PRICE + 2]);
    expect(await Promise.all(tillsOf(client).map((till) => till.sales()))).toEqual(load.sales);
    for (const smId of TILLS)
      expect(await client.machine(smId, { groupIdx: 1 }).shape()).toEqual({
        hasField: true,
        hasIndex: true,
      });
    await served.admin(['status', '--check']);
    // Only the overflows are errors.
    expect(new Set(served.errors.map((line) => JSON.parse(line).msg))).toEqual(
      new Set(['a handler was given up', 'state machine cannot execute', 'a handler of a machine failed']),
    );
  } finally {
    await Promise.all([load.stop(), client.close()]);
  }
};
