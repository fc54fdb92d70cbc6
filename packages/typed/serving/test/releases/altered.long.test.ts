/** Kept code runs only if it matches its hash, and only in a process that uses releases. */

import { readdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { encodeState, encodeValue } from '@gaios/codec';
import { replicaOf } from '@gaios/machine';
import { afterEach, expect, test } from '@jest/globals';
import Database from 'better-sqlite3';
import { Node, type StateMachine } from '../../../../node/src/index.ts';
import { until } from '@gaios/test-harness/sockets';
import { ServerProcess } from '@gaios/test-harness/server-process';
import { gaios } from '@gaios/test-harness/command';
import { directory } from '@gaios/test-harness/temporary-folder';
import { GROUPS, SECRET, Served } from '@gaios/test-harness/served';
import { shop, writeProject } from '@gaios/test-harness/shop';
import { buildRelease } from '../../../releases/src/internal.ts';

const MISMATCH = /its code does not match its hash/;
const peers: Node[] = [];

afterEach(() => Promise.all([ServerProcess.killAll(), ...peers.splice(0).map((node) => node.close())]));

/** Its machines say so when a server loads them. */
const project = (name: string, usesReleases = true): string => {
  const source = `if (process.argv.includes('serve')) console.log('loaded: ${name}');${shop({ lacksNotes: true })}`;
  return writeProject(join(directory, name), source, { usesReleases });
};

/** Runs in this process, so that the test can reach its till in memory. */
const startPeer = async (
  served: Served,
  nodeId: number,
  machines: Uint8Array,
  tills: StateMachine[],
): Promise<void> => {
  const node = await Node.run({
    nodeId,
    nodes: served.addresses.map(({ peer }, at) => ({ nodeId: at + 1, address: peer })),
    dataDir: served.dataDir(nodeId),
    groupCount: GROUPS.length,
    secret: SECRET,
    adminAddress: served.addresses[nodeId - 1].admin,
    machines,
    tuning: { holdLogCount: 0, cleanSettleMs: 0, cleanLagMax: 0, checkpointKeep: 1 },
    ports: {
      releasedMachine: (groupIdx, smId, make) => {
        const machine = make(join(directory, `machines-${nodeId}-${groupIdx}`));
        if (groupIdx === 0 && smId === 1) tills.push(machine);
        return machine;
      },
    },
  });
  peers.push(node);
};

/** In the database of the till on SQLite in group 0. */
const alterDisk = (dataDir: string, bytes: Uint8Array): void => {
  const folder = join(dataDir, 'machines/0-0/group-0-sm-2');
  const database = new Database(
    join(
      folder,
      readdirSync(folder).find((name) => name.endsWith('.db'))!,
    ),
  );
  const update = database.prepare("UPDATE gaios_rows SET row = ? WHERE name = 'release' AND key = ?");
  expect(update.run(encodeValue(bytes), encodeState('code')).changes).toBe(1);
  database.close();
};

/** Starts a node, waits until it stalls for that reason, and resolves with the names of the code that it has loaded. */
const refusing = async (served: Served, nodeId: number, module: string, reason: RegExp): Promise<unknown> => {
  served.start(nodeId, { module });
  await served.untilStatus(`${reason}`, ({ groups }) => reason.test(groups[0]?.reason), [nodeId]);
  const server = served.processes.get(nodeId)!;
  await server.signal('SIGKILL');
  return [...new Set(server.out.match(/(?<=loaded: )\w+/g))];
};

test('altered code from a disk, a peer or a backup is never run, and a node with classes loads none', async () => {
  const module = project('deployed');
  const [deployed, altered] = await Promise.all(
    [join(module, '../machines.mjs'), project('altered', false)].map((each) => buildRelease(each)),
  );
  const served = await Served.in(join(directory, 'cluster'));
  const tills: StateMachine[] = [];
  served.start(3, { module });
  for (const nodeId of [1, 2]) await startPeer(served, nodeId, deployed, tills);
  await served.untilVersion(1);
  await served.processes.get(3)!.signal('SIGTERM');

  const withoutOption = /runs under a release, and this process was given it as a class/;
  expect(await refusing(served, 3, project('classes', false), withoutOption)).toEqual(['classes']);

  alterDisk(served.dataDir(3), altered);
  expect(await refusing(served, 3, module, MISMATCH)).toEqual(['deployed']);

  for (const till of tills) replicaOf(till)!.read(0, (store) => store.table('release').put('code', altered));
  const backup = join(directory, 'backup');
  await peers[0].backup({ to: backup });
  await until('the log is cut', () => peers.every((node) => node.getMinChosenInstanceId(0) > 1));
  renameSync(served.dataDir(3), join(directory, 'replaced'));
  expect(await refusing(served, 3, module, MISMATCH)).toEqual(['deployed']);

  const restored = await Served.in(join(directory, 'restored'), [1]);
  const imported = await gaios([
    'checkpoint',
    'import',
    '--as',
    'production',
    backup,
    '--node',
    ...restored.nodes,
    '--out',
    restored.folder,
  ]);
  expect(imported).toMatchObject({ code: 0 });
  expect(await refusing(restored, 1, module, MISMATCH)).toEqual(['deployed']);
}, 600_000);
