/** A node writes on the spot to the store that it has opened itself, but never past a program's wrapper around `commit`. */

import { join } from 'node:path';
import { afterEach, expect, jest, test } from '@jest/globals';
import { StateMachine } from '@gaios/sm-base';
import { SqliteLogStorage } from '@gaios/storage-sqlite';
import { localAddresses } from '@gaios/test-harness/socket-nodes';
import { directory } from '@gaios/test-harness/temporary-folder';
import { Node } from '../src/index.ts';

class Discard extends StateMachine {
  smId = 1;
  execute() {}
}

const commit = jest.spyOn(SqliteLogStorage.prototype, 'commit');
afterEach(() => void commit.mockClear());

/** Proposes ten values, and returns how many of them have passed `commit`. */
const valuesInCommit = async (ports) => {
  const node = await Node.run({
    nodeId: 1,
    nodes: await localAddresses([1]),
    dataDir: join(directory, 'data'),
    synchronous: 'off',
    logger: { log() {} },
    stateMachines: () => [new Discard()],
    ports,
  });
  for (let count = 0; count < 10; count++) await node.propose(0, Buffer.from('marked'), 1);
  await node.close();
  const records = commit.mock.calls.flatMap(([writes]) => writes.flatMap((write) => write.records ?? []));
  const marked = records.filter(({ value }) => Buffer.from(value).includes('marked'));
  return new Set(marked.map(({ instanceId }) => instanceId)).size;
};

test('every value passes the `commit` of a store that the program has opened', async () => {
  const dataDir = join(directory, 'log');
  const storage = await SqliteLogStorage.open({ dataDir, nodeId: 1, synchronous: 'off' });
  expect(await valuesInCommit({ storage })).toBe(10);
  await storage.close();
});

test('a store that the node has opened commits on the spot', async () => {
  expect(await valuesInCommit({})).toBeLessThan(10);
});
