/** A new node whose options name no machines lets `Node.run` resolve during a stall, so every way to name them must count. */

import { expect, test } from '@jest/globals';
import { checkOptions } from '../src/api/node-options.ts';

const base = { nodeId: 1, nodes: [{ nodeId: 1, address: '127.0.0.1:7100' }], dataDir: 'data' };

test.each([
  [{}, false],
  [{ stateMachines: () => [] }, true],
  [{ threads: { module: 'machines.js' } }, true],
  [{ machines: 'machines.js' }, true],
])('the options %j name machines: %s', (more, expected) => {
  expect(checkOptions({ ...base, ...more }).namesMachines).toBe(expected);
});
