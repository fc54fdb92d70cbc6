/** What three nodes do together. They share the row's process, so a pause may be the sum of theirs. */

import { deepEqual, equal, ok } from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { GaiosError, Node } from 'gaios';
import { bare, syncedLog } from '../bare.ts';
import {
  addPeople,
  barePeople,
  peopleIn,
  peopleOf,
  type MemoryPeople,
  type SqlitePeople,
} from '../machines/people.ts';
import { TALLY, Tally } from '../machines/tally.ts';
import { runNode, startNode, startNodes, type Served } from '../nodes.ts';
import type { Row } from '../row.ts';
import { inFlight, listOf, waitUntil, type Scene } from '../scene.ts';

type Store = keyof typeof peopleIn;

const leaderOf = (all: readonly Served[]): Served =>
  all.find(({ node }) => node.status().groups[0]!.leader === node.nodeId)!;

const writing = bare('synced file', (scene) => {
  const [append, people] = [syncedLog(scene), peopleOf(scene)];
  return () => inFlight(scene.size, 1_000, (at) => append(people[at]));
});

const catchUp = (store: Store): Row => ({
  id: `catch-up/${store}/node`,
  item: 'command',
  size: 300,
  isBackground: true,
  prepare: async (scene) => {
    const all = await startNodes(scene, 3, peopleIn[store]);
    const leader = leaderOf(all);
    const absent = all.find((each) => each !== leader)!;
    await absent.node.close();
    await inFlight(scene.size, 100, () => leader.node.machine<MemoryPeople>(1).add(peopleOf(scene, 1)));
    let count = 0;
    return {
      run: async () => {
        const node = await runNode(scene, { ...absent.options, ...peopleIn[store](absent.options.dataDir!) });
        await node.readBarrier(0);
        count = await node.machine<MemoryPeople>(1).count({ consistency: 'local' });
      },
      check: () => equal(count, scene.size),
    };
  },
  baselines: writing,
});

/** A large state is compared when the replicas make a checkpoint. */
const comparison = (store: Store): Row => ({
  id: `compare/${store}/node`,
  item: 'row',
  size: 2_000,
  isBackground: true,
  prepare: async (scene) => {
    const all = await startNodes(scene, 3, peopleIn[store]);
    const { node } = leaderOf(all);
    await addPeople(node, peopleOf(scene));
    await Promise.all(all.map((each) => each.node.readBarrier(0)));
    const found = () => node.status().groups[0]!.checkpoints?.comparison;
    return {
      run: async () => {
        const { instanceId } = await node.checkpoint(0);
        await waitUntil(() => found()?.instanceId === instanceId && found()?.notCompared.length === 0);
      },
      check: () => deepEqual(found()?.different, []),
    };
  },
  baselines: bare('3 × JSON, SHA-256', (scene) => {
    const people = peopleOf(scene);
    return () => listOf(3, () => createHash('sha256').update(JSON.stringify(people)).digest());
  }),
});

/** The size is the number of groups. Each takes a write while the backup begins. */
const oneMoment: Row = {
  id: 'backup/one-moment/node',
  item: 'group',
  size: 1,
  isBackground: true,
  prepare: async (scene) => {
    const { node } = (
      await startNodes(scene, 3, () => ({ groupCount: scene.size, ...peopleIn.memory() }))
    )[0]!;
    const write = (): Promise<unknown> =>
      Promise.all(
        listOf(scene.size, (groupIdx) => node.machine<MemoryPeople>(1, { groupIdx }).add(peopleOf(scene, 1))),
      );
    await write();
    let saved = 0;
    const save = async (): Promise<number> =>
      (saved = (await node.backup({ to: scene.path('backup') })).checkpoints.length);
    return { run: () => Promise.all([save(), write()]), check: () => equal(saved, scene.size) };
  },
  baselines: bare(
    'a synced file',
    (scene) => () => inFlight(scene.size, 1, (at) => syncedLog(scene, `group-${at}`)(at)),
  ),
};

/** Resolves when each of `scene.size` groups has a master. `masterOf` gives its place in `nodes`, or -1. */
const startMasters = async (
  scene: Scene,
): Promise<{ all: Served[]; nodes: Node[]; masterOf: (groupIdx: number) => number }> => {
  const all = await startNodes(scene, 3, () => ({
    groupCount: scene.size,
    stateMachines: () => [new Tally()],
  }));
  const nodes = all.map(({ node }) => node);
  const masterOf = (groupIdx: number): number => nodes.findIndex((node) => node.isMaster(groupIdx));
  await waitUntil(() => listOf(scene.size, masterOf).every((at) => at >= 0));
  return { all, nodes, masterOf };
};

/** Resolves with false if the transfer met one of those with which the nodes spread their leaders evenly. */
const transfer = async (from: Node, groupIdx: number, to: Node): Promise<boolean> => {
  try {
    await from.transferMaster(groupIdx, to.nodeId);
    return true;
  } catch (error) {
    if (['TRANSFER_FAILED', 'NOT_MASTER'].includes((error as GaiosError).code)) return false;
    throw error;
  }
};

const aSyncEach = bare('synced file', (scene) => {
  const append = syncedLog(scene);
  return () => inFlight(scene.size, 1, append);
});

/** The size is the number of groups, which all go to the next node. */
const handOver: Row = {
  id: 'master/transfer/node',
  item: 'group',
  size: 5,
  isBackground: true,
  prepare: async (scene) => {
    const { nodes, masterOf } = await startMasters(scene);
    const counts: unknown[] = [];
    const tryTransfer = async (groupIdx: number): Promise<boolean> => {
      const at = masterOf(groupIdx);
      if (at < 0) return false;
      const next = nodes[(at + 1) % nodes.length]!;
      if (!(await transfer(nodes[at]!, groupIdx, next))) return false;
      counts.push((await next.propose(groupIdx, Uint8Array.of(1), TALLY)).result);
      return true;
    };
    return {
      run: () => inFlight(scene.size, 1, (groupIdx) => waitUntil(() => tryTransfer(groupIdx))),
      check: () =>
        deepEqual(
          counts,
          listOf(scene.size, () => 1),
        ),
    };
  },
  baselines: aSyncEach,
};

/** The size is the number of groups. One node leads them all, and hands two thirds of them over. */
const balance: Row = {
  id: 'master/balance/command',
  item: 'group',
  size: 30,
  isBackground: true,
  prepare: async (scene) => {
    const { all, nodes, masterOf } = await startMasters(scene);
    const gather = async (groupIdx: number): Promise<boolean> => {
      const at = masterOf(groupIdx);
      if (at > 0) await transfer(nodes[at]!, groupIdx, nodes[0]!);
      return at === 0;
    };
    await inFlight(scene.size, 16, (groupIdx) => waitUntil(() => gather(groupIdx)));
    return {
      run: () => scene.gaios(['master', 'balance'], all[0]!.variables),
      check: () => equal(listOf(scene.size, masterOf).filter((at) => at === 0).length, scene.size / 3),
    };
  },
  baselines: aSyncEach,
};

const hasText = (folder: string, text: string): boolean =>
  readdirSync(folder, { recursive: true, withFileTypes: true }).some(
    (entry) => entry.isFile() && readFileSync(join(entry.parentPath, entry.name)).includes(text),
  );

/** The command calls `node.purge`. The machine has no events, so the purge waits for no watcher. */
const erasure: Row = {
  id: 'erasure/command',
  size: 2_000,
  item: 'row',
  isBackground: true,
  prepare: async (scene) => {
    const { node, options, variables } = await startNode(scene, peopleIn.sqlite);
    const people = peopleOf(scene);
    const name = scene.text(32);
    await addPeople(node, [{ ...people[0]!, name }, ...people]);
    await node.machine<SqlitePeople>(1).erase(name);
    return {
      run: () => scene.gaios(['purge'], variables),
      check: async () => {
        equal(await node.machine<SqlitePeople>(1).count(), scene.size);
        // Reading a database's files in its own process would release its locks.
        await node.close();
        ok(!hasText(options.dataDir!, name), 'the erased name is still on the disk');
      },
    };
  },
  baselines: bare('VACUUM', async (scene) => {
    const { database, add, commit } = barePeople(scene);
    add(peopleOf(scene));
    await commit();
    return () => database.exec('COMMIT; VACUUM; PRAGMA wal_checkpoint(TRUNCATE)');
  }),
};

export const rows: Row[] = [
  catchUp('memory'),
  catchUp('sqlite'),
  comparison('memory'),
  comparison('sqlite'),
  oneMoment,
  handOver,
  balance,
  erasure,
];
