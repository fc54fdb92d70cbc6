/** Follows docs/upgrading.md from the last release, with `gaios serve` under load. Its data have recipes, releases, SQLite, skips and purges. */

import { randomUUID } from 'node:crypto';
import { appendFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect } from '@jest/globals';
import { chargesOf, Load, PRICE, Served, tillsOf } from '@gaios/test-harness/served';
import { ServerProcess } from '@gaios/test-harness/server-process';
import { shop, THIS_CHECKOUT, TILLS, writeProject } from '@gaios/test-harness/shop';
import { directory } from '@gaios/test-harness/temporary-folder';
import { needs } from '../support/needs.ts';
import { killAll, Service, until } from './processes.ts';
import { buildRelease, COMMITS } from './release.ts';

afterEach(() => Promise.all([ServerProcess.killAll(), killAll()]));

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

let projects = 0;
const code = (checkout, edits) => {
  const source = withAgreedSql(shop(edits)) + NESTER;
  const module = writeProject(join(directory, `project-${++projects}`), source, { checkout });
  appendFileSync(module, "export { LockMachine, MapMachine, QueueMachine } from '@gaios/recipes';");
  return { checkout, env: {}, module };
};

/** On a busy computer, a node may count as down for a moment. The command then changes nothing, and says to repeat it. */
const skip = async (served) => {
  let out;
  await until('every node can be asked', async () => {
    out = await served.admin(['machine', 'skip']).catch((error) => {
      if (!error.message.includes('cannot be asked')) throw error;
    });
    return out !== undefined;
  });
  return out;
};

const skipOverflow = async (served, client) => {
  const nester = client.machine(5, { groupIdx: 1 });
  const once = { idempotencyKey: randomUUID() };
  // As with a real operator, the skip comes only after the client has given up.
  await expect(nester.nest(-1, once)).rejects.toMatchObject({ code: 'GROUP_STALLED' });
  await served.untilStatus('the handler is given up', ({ groups }) => groups[1].givenUp?.length > 0);
  expect(await skip(served)).toContain('skipped the command Nester.nest');
  await served.untilStatus('the stall has ended', ({ groups }) => groups[1].stall === undefined);
  await expect(nester.nest(-1, once)).rejects.toMatchObject({ code: 'COMMAND_FAILED' });
  expect(await nester.nest(3)).toBe(3);
};

const startRecipesClient = (served, checkout, name) => {
  const addresses = served.addresses.map(({ client }) => client);
  return Service.start(checkout, { name, addresses }, 'recipes-client.mjs');
};

/** No count or job is lost or repeated, the lock is still held, and no token was granted twice. */
const expectRecipesWhole = async (clients) => {
  const records = await Promise.all(clients.map((each) => each.call('stop')));
  for (const { counts, jobs, tokens, count, isHeld, left } of records) {
    const all = Array.from({ length: count }, (_, at) => at + 1);
    expect({ counts, jobs, isHeld }).toEqual({ counts: all, jobs: all, isHeld: true });
    expect(left).toMatchObject({ delayed: 0, ready: 0, taken: 0, dead: 0 });
    expect(tokens.filter((token, at) => token <= tokens[at - 1])).toEqual([]);
  }
  const tokens = records.flatMap((each) => each.tokens);
  expect(new Set(tokens).size).toBe(tokens.length);
};

needs('git')(
  'a cluster of 0.12.0 goes back while one of its nodes remains, and then to this build with a migration',
  async () => {
    const release = await buildRelease(COMMITS['0.12.0']);
    const served = await Served.in(join(directory, 'cluster'));
    const wipe = (nodeId) => () => rmSync(served.dataDir(nodeId), { recursive: true });
    await served.startAll(code(release, {}));
    const client = await served.connect();
    const load = new Load(client);
    const recipesClients = [await startRecipesClient(served, release, 'old')];
    const progress = async () => {
      for (const each of recipesClients) {
        const before = await each.call('steps');
        await until('the recipes are served', async () => (await each.call('steps')) > before + 1);
      }
      await load.progress();
    };
    const purge = async (nodeId) => {
      await served.admin(['ready', '--for-restart', '--wait', 120]);
      // A purge erases results, so a call that the last restart has left in doubt must have been repeated by now.
      await progress();
      await served.admin(['purge'], [nodeId]);
      await progress();
    };
    try {
      await progress();
      const second = { extra: 1, hasField: true };
      await served.roll(code(release, second));
      await served.untilVersion(2);
      await load.throughStall(() => skipOverflow(served, client));

      // Node 1 replays the skip, and node 2 needs checkpoints. Each build directs a purge of the other.
      const upgraded = code(THIS_CHECKOUT, second);
      await served.restart(1, upgraded);
      await purge(1);
      await served.restart(2, upgraded, wipe(2));
      await purge(3);
      // A backup works while the upgrade is not finished.
      await served.admin(['backup', '--to', join(directory, 'backup')]);
      await load.throughStall(() => skipOverflow(served, client));

      // Node 3 has kept the way back open. The old build gets the checkpoints of the new one, and opens its folders.
      const back = code(release, second);
      await served.restart(1, back, wipe(1));
      await served.restart(2, back);
      await progress();

      await served.roll(code(THIS_CHECKOUT, { extra: 2, hasField: true, hasIndex: true }));
      await served.untilVersion(3);
      recipesClients.push(await startRecipesClient(served, THIS_CHECKOUT, 'new'));
      await purge(1);
      await load.stop();

      await expectRecipesWhole(recipesClients);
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
  },
  900_000,
);
