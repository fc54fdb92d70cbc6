/** One node that is started on a data folder, with a release. It needs `--expose-gc`. */

import { setTimeout as sleep } from 'node:timers/promises';
import { Node } from 'gaios';
import { serveChild } from '../harness/serve-child.ts';
import { freePorts } from '../harness/work-dir.ts';

export interface Start {
  readonly dataDir: string;
  /** Exports the class `Tally`, whose view `edition` returns `edition`. */
  readonly module: string;
  readonly edition: number;
}

export interface Started {
  /** In the heap and in buffers, after a collection. */
  readonly bytes: number;
}

interface Tally {
  add(): Promise<number>;
  edition(): Promise<number>;
}

const LOOK_MS = 2;

serveChild({
  start: async (asked: Start): Promise<Started> => {
    const [port] = await freePorts(1);
    const node = await Node.run({
      nodeId: 1,
      // Nobody dials the address on record.
      nodes: [{ nodeId: 1, address: '127.0.0.1:7101' }],
      listenAddress: `127.0.0.1:${port}`,
      dataDir: asked.dataDir,
      // So that a start executes every switch.
      checkpoints: false,
      machines: asked.module,
    });
    try {
      const tally = node.machine(1) as unknown as Tally;
      await tally.add();
      while ((await tally.edition()) !== asked.edition) await sleep(LOOK_MS);
      // Buffers are freed only after the collection that has found them.
      for (let count = 0; count < 3; count++) await sleep(100).then(() => globalThis.gc?.());
      const { heapUsed, external } = process.memoryUsage();
      return { bytes: heapUsed + external };
    } finally {
      await node.close();
    }
  },
});
