/** Backups and restores to a time, for each base class of the engine, on the main thread and on threads. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { describe, expect, jest, test } from '@jest/globals';
import { gaios } from '@gaios/test-harness/command';
import { CALL, moduleOf, newFolder, write } from '@gaios/test-harness/log-folders';
import * as shards from '@gaios/test-harness/modules/log/base-classes';
import { localAddresses } from '@gaios/test-harness/socket-nodes';
import { until } from '@gaios/test-harness/sockets';
import { Node } from '../../../node/src/index.ts';

jest.setTimeout(180_000);

const SM_IDS = { WithoutHash: 1, InMemory: 2, InRows: 3, InHashedRows: 4, InFolder: 5 };
const ALL = Object.values(SM_IDS);
const range = (length: number): number[] => Array.from({ length }, (_, at) => at);

const restore = async (from: string, ...flags: string[]) => {
  const out = join(newFolder(), 'new');
  const into = ['--as', 'production', '--node', '1=127.0.0.1:1', '--out', out, '--json'];
  const { error } = JSON.parse((await gaios(['checkpoint', 'import', from, ...flags, ...into])).out);
  return { error, dataDir: join(out, 'node-1') };
};

/** A module in which this class adds a further record with each operation. */
const changed = (name: string): string => {
  const [file, from] = [join(newFolder(), 'changed.mjs'), JSON.stringify(moduleOf('base-classes'))];
  const source = `import * as shards from ${from};
    export * from ${from};
    const value = Buffer.from('add more');
    export class ${name} extends shards.${name} {
      ${
        {
          InMemory: 'execute(given) { super.execute(value); return super.execute(given); }',
          InFolder:
            'applyBatch(store, all, at) { return super.applyBatch(store, [{ value }, ...all], at).slice(1); }',
        }[name] ??
        'apply(database, given) { super.apply(database, value); return super.apply(database, given); }'
      }
    }`;
  writeFileSync(file, source);
  return file;
};

describe.each(['the main thread', 'threads'])('on %s', (where) => {
  const start = async (count: number, options = {}) => {
    const nodes = await localAddresses(range(count).map((at) => at + 1));
    const run = ({ nodeId }, { dataDir = newFolder(), ...more }: { dataDir?: string }) => {
      const stateMachines = (groupIdx, _kind, life) => {
        const directory = join(dataDir, 'machines', `${groupIdx}-${life}`);
        return Object.values(shards).map((Class) => new Class({ directory }));
      };
      const threads = { module: pathToFileURL(moduleOf('base-classes')), count: 1 };
      const machines = where === 'threads' ? { threads } : { stateMachines };
      return Node.run({ nodeId, nodes, dataDir, synchronous: 'off', ...CALL, ...machines, ...more });
    };
    const all = await Promise.all(nodes.map((each) => run(each, options)));
    const close = async () => void (await Promise.all(all.map((node) => node.close())));
    return { node: all[0], all, [Symbol.asyncDispose]: close };
  };

  test('a backup of a single node has each record that moves between its groups', async () => {
    const [groupCount, records, backups] = [4, range(3), range(2).map(() => join(newFolder(), 'backup'))];
    {
      await using cluster = await start(1, { groupCount });
      const { node } = cluster;
      const stop = new AbortController();
      const move = async (smId: number, record: number): Promise<void> => {
        for (let from = record % groupCount, to; !stop.signal.aborted; from = to) {
          to = (from + 1 + (record % 3)) % groupCount;
          await write(node, [`add ${record}`], smId, to);
          await write(node, [`remove ${record}`], smId, from);
          await sleep(5);
        }
      };
      for (const smId of ALL)
        for (const record of records) await write(node, [`add ${record}`], smId, record % groupCount);
      const moving = ALL.flatMap((smId) => records.map((record) => move(smId, record)));
      for (const to of backups) await node.backup({ to });
      stop.abort();
      await Promise.all(moving);
    }
    for (const backup of backups) {
      await using restored = await start(1, { groupCount, dataDir: (await restore(backup)).dataDir });
      for (const smId of ALL) {
        const read = await Promise.all(
          range(groupCount).map((groupIdx) => restored.node.read(groupIdx, smId)),
        );
        expect(new Set(read.flatMap(({ result }) => result))).toEqual(new Set(records.map(String)));
      }
    }
  });

  const archiving = async (count: number) => {
    const to = newFolder();
    const cluster = await start(count, {
      backups: { to, logEveryMs: 100 },
      tuning: { compareIntervalMs: 50 },
    });
    const reached = (atMs: number) =>
      cluster.all.some((node) => node.status().backups.log?.restorable?.atMs >= atMs);
    await until('the first backup', () => reached(0));
    /** Restores to the present, after the replicas have had time to compare themselves. */
    const restoreNow = async (module = moduleOf('base-classes')) => {
      await sleep(1_500);
      const atMs = Date.now();
      await cluster.node.readBarrier(0);
      await until('the archive', () => reached(atMs));
      return (await restore(to, '--module', module)).error;
    };
    return { ...cluster, restoreNow };
  };

  test('a replay with the same states and results passes', async () => {
    await using cluster = await archiving(3);
    // The replicas disagree about this result, so it says nothing.
    await write(cluster.node, ['tell'], SM_IDS.WithoutHash);
    // Some rounds then hash a state in the middle of a batch.
    const endMs = performance.now() + 3_000;
    const goOn = async (smId: number): Promise<void> => {
      while (performance.now() < endMs) await write(cluster.node, [`add ${performance.now()}`], smId);
    };
    await Promise.all(range(4).flatMap(() => ALL.map(goOn)));
    expect(await cluster.restoreNow()).toBeUndefined();
  });

  test.each(Object.entries(SM_IDS))('a replay of %s with other results is refused', async (_name, smId) => {
    await using cluster = await archiving(1);
    await write(cluster.node, ['add a', 'add'], smId);
    expect(await cluster.restoreNow()).toMatchObject({
      code: 'REPLICA_DIFFERS',
      message: expect.stringMatching(`the (results|state) of machine ${smId}`),
    });
  });

  test('a result that differs does no harm if the rows are equal', async () => {
    await using cluster = await archiving(where === 'threads' ? 3 : 1);
    await write(cluster.node, ['add a', 'tell'], SM_IDS.InRows);
    expect(await cluster.restoreNow()).toBeUndefined();
  });

  test('a replay by code that gives the same results and another state is refused', async () => {
    await using cluster = await archiving(3);
    for (const smId of ALL) await write(cluster.node, ['add a'], smId);
    for (const [name, smId] of Object.entries(SM_IDS).slice(1)) {
      const refused = async () => (await cluster.restoreNow(changed(name)))?.message;
      // A hash is not taken while the computer is too busy.
      const message = (await refused()) ?? (await refused()) ?? (await refused());
      expect(message).toContain(`the state of machine ${smId}`);
    }
  });
});
