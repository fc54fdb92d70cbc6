/** A node with a strict machine. The callers of `bench machine` run in its process, and those of `bench clients` outside. */

import { randomBytes } from 'node:crypto';
import { isRejection, type CallError } from 'gaios';
import { serveNode } from '../cluster/serve-node.ts';
import { runLoad, runWrites, type Call, type LoadOptions, type LoadResult } from '../harness/load.ts';
import { TOKEN } from '../harness/work-dir.ts';
import { StrictCounter } from './strict-counter.ts';

const VALUE = new Uint8Array(randomBytes(100));

const succeeded = (): never => {
  throw new Error('a command has succeeded that should fail');
};
const ignoreFailure = (error: CallError): void => {
  if (error.code !== 'COMMAND_FAILED') throw error;
};

serveNode({
  options: ({ port }) => ({
    stateMachines: () => [new StrictCounter()],
    clients: { address: `127.0.0.1:${port}`, token: TOKEN },
  }),
  handlers: (running) => {
    const counterOf = () => running().machine(StrictCounter);
    const undone = async (call: Call, load: LoadOptions): Promise<LoadResult> => {
      const before = await counterOf().total();
      const result = await runLoad(call, load);
      if ((await counterOf().total()) !== before) throw new Error('a failed command has changed the state');
      return result;
    };
    return {
      command: (load: LoadOptions) => {
        const counter = counterOf();
        return runWrites(
          () => counter.add(VALUE),
          () => counter.total(),
          load,
        );
      },
      throws: (load: LoadOptions) => {
        const counter = counterOf();
        return undone(() => counter.addAndThrow(VALUE).then(succeeded, ignoreFailure), load);
      },
      rejects: (load: LoadOptions) => {
        const counter = counterOf();
        return undone(
          () => counter.addAndReject(VALUE).then((result) => isRejection(result) || succeeded()),
          load,
        );
      },
    };
  },
});
