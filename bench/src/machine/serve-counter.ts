/** A node of `bench machine`. The clients run in its process. */

import { randomBytes } from 'node:crypto';
import type { NodeOptions } from 'gaios';
import { Discard, serveNode, type NodeChildOptions } from '../cluster/serve-node.ts';
import { runWrites, type LoadOptions } from '../harness/load.ts';
import { Counter } from './counter.ts';

const VALUE = new Uint8Array(randomBytes(100));
/** Few enough that one command does not hold up the heartbeats. */
const TIMERS_PER_COMMAND = 10_000;

type Options = Pick<NodeOptions, 'backups'>;

export const serveCounter = (optionsOf?: (asked: NodeChildOptions) => Options): void =>
  serveNode({
    options: (asked) => ({
      stateMachines: () => [new Discard(), new Counter()],
      ...optionsOf?.(asked),
    }),
    handlers: (running) => ({
      command: (load: LoadOptions) => {
        const counter = running().machine(Counter);
        return runWrites(
          () => counter.add(VALUE),
          () => counter.total(),
          load,
        );
      },
      arm: async (timers: number) => {
        const counter = running().machine(Counter);
        for (let from = 0; from < timers; from += TIMERS_PER_COMMAND)
          await counter.arm({ from, count: Math.min(TIMERS_PER_COMMAND, timers - from) });
      },
      entries: () => running().status().groups[0]?.chosenUpTo,
    }),
  });
