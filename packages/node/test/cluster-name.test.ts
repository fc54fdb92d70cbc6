/** A node refuses the data folder of a cluster with another name. */

import { cpSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { StateMachine } from '@gaios/sm-base';
import { localAddresses } from '@gaios/test-harness/socket-nodes';
import { directory } from '@gaios/test-harness/temporary-folder';
import { Node } from '../src/index.ts';

class Counter extends StateMachine {
  smId = 1;
  count = 0;
  execute() {
    return ++this.count;
  }
}

let node: Node | undefined;
afterEach(() => node?.close());

const start = async (options, nodeIds = [1]) =>
  (node = await Node.run({
    nodeId: 1,
    nodes: await localAddresses(nodeIds),
    dataDir: join(directory, 'data'),
    synchronous: 'off',
    logger: { log() {} },
    stateMachines: () => [new Counter()],
    ...options,
  }));

/** Starts a node, and stops it after one operation. */
const count = async (options) => {
  const { result } = await (await start(options)).propose(0, Uint8Array.of(1), 1);
  await node.close();
  return result;
};

const contents = () =>
  readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((name) => {
    const path = join(directory, name);
    return [name, statSync(path).mtimeMs, statSync(path).isFile() && readFileSync(path, 'latin1')];
  });

const refusal = { code: 'STORAGE_WRONG_NODE', facts: { storedClusterName: 'shöp' } };

test('another name is refused, and no file changes, also in a copied folder and with `discover`', async () => {
  await count({ clusterName: 'shöp' });
  const dataDir = join(directory, 'copy');
  cpSync(join(directory, 'data'), dataDir, { recursive: true });
  const before = contents();
  const [{ address }] = await localAddresses([1]);
  const discovering = { nodeId: undefined, nodes: undefined, discover: [address], replicas: 1 };
  for (const options of [{}, { dataDir }, discovering, { formerClusterName: 'bank' }])
    await expect(start({ clusterName: 'statistics', ...options })).rejects.toMatchObject(refusal);
  expect(contents()).toEqual(before);
  expect(await count({ clusterName: 'shöp' })).toBe(2);
});

test('`formerClusterName` renames the cluster, and is needed only once', async () => {
  await count({ clusterName: 'shöp' });
  await expect(start({ clusterName: 'store' })).rejects.toThrow('set `formerClusterName` to "shöp"');
  expect(await count({ clusterName: 'store', formerClusterName: 'shöp' })).toBe(2);
  expect(await count({ clusterName: 'store' })).toBe(3);
  await expect(start({ clusterName: 'shöp' })).rejects.toMatchObject({ code: 'STORAGE_WRONG_NODE' });
});

test('a folder of an earlier release gets the name of its next start', async () => {
  await count({});
  rmSync(join(directory, 'data', 'gaios.cluster'));
  expect(await count({ clusterName: 'shöp' })).toBe(2);
  await expect(start({})).rejects.toMatchObject(refusal);
});

test('a node that has never joined a cluster may correct its name', async () => {
  await (await start({ clusterName: 'shpo' }, [1, 2, 3])).close();
  expect((await start({ clusterName: 'shop' }, [1, 2, 3])).status().clusterName).toBe('shop');
});
