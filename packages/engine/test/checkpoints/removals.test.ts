/** A removal that the disk has refused is repeated, even if the group does nothing any more. */

import { afterEach, expect, jest, test } from '@jest/globals';
import { GaiosError } from '@gaios/sm-base';
import { CheckpointCluster } from '@gaios/test-harness/checkpoint-cluster';

let world: CheckpointCluster;

afterEach(async () => {
  jest.restoreAllMocks();
  await world.close();
});

const has = (name: string) =>
  world.cluster
    .volume(3)
    .paths()
    .some((path) => path.includes(name));

/** Lets every removal of such a path fail, on all nodes. `files` is the file system of a process that has ended. */
const refuseRemovals = (files, name: string) => {
  const prototype = Object.getPrototypeOf(files);
  const { remove } = prototype;
  return jest.spyOn(prototype, 'remove').mockImplementation(function (path) {
    const fails = path.includes(name) && has(name);
    return fails ? Promise.reject(new GaiosError('STORAGE_IO')) : remove.call(this, path);
  });
};

test.each(['.gone-', '.receiving'])('%s goes when the disk works again', async (name) => {
  world = await CheckpointCluster.start();
  const { cluster } = world;
  await cluster.stop(3);
  const files = cluster.volume(3).open();
  await files.makeFolder('/checkpoints/0/.receiving');
  await (await files.open('/checkpoints/0/.receiving/manifest', 'create')).close();
  const refusal = refuseRemovals(files, name);
  await cluster.restart(3);
  for (let made = 0; made < 4; made++) await cluster.complete(cluster.node(3).checkpoint(0));
  await cluster.advance(20_000);
  expect(has(name)).toBe(true);

  refusal.mockRestore();
  await cluster.advance(6_000);
  expect(has(name)).toBe(false);
});
