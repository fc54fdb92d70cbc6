/** A release cannot move a machine between memory and SQLite. Nodes that are started with one serve on. */

import { describe, expect, test } from '@jest/globals';
import { counter, fleets, release, TABLE, titles } from './fleet.ts';

const start = fleets();
const [MEMORY, SQLITE] = [counter(1), titles([TABLE])].map((text) => release(text, counter(1, '', 2)));

describe.each([
  ['to SQLite', MEMORY, SQLITE],
  ['to memory', SQLITE, MEMORY],
])('a move %s is refused', (_, before, moved) => {
  test.each(['the log', 'a checkpoint'])(
    'by nodes that start from %s, or with a new disk',
    async (source) => {
      const fleet = await start({ groupCount: 2, machines: before });
      const { cluster } = fleet;
      const places = [0, 1].flatMap((groupIdx) => [1, 2].map((smId) => ({ groupIdx, smId })));
      const addUpTo = async (total) => {
        for (const place of places) {
          await fleet.call('add', 1, place);
          for (const nodeId of [1, 2, 3])
            expect(await fleet.call('total', undefined, { ...place, nodeId })).toBe(total);
        }
      };
      await addUpTo(1);
      if (source === 'a checkpoint')
        for (const node of cluster.nodes)
          for (const groupIdx of [0, 1]) await cluster.complete(node.checkpoint(groupIdx));
      await cluster.deploy(moved);
      expect((await fleet.waiting())?.error).toContain('between memory and SQLite');
      await addUpTo(2);
      expect([...new Set(fleet.errors)]).toEqual(['error: a release waits']);

      await cluster.stop(3);
      cluster.loseDisk(3);
      await cluster.complete(cluster.boot(3));
      await cluster.waitForConvergence();
      await addUpTo(3);
      await cluster.deploy(before);
      await addUpTo(4);
    },
  );
});
