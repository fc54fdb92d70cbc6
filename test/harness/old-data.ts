/** Lets the nodes of a test write what only older releases write. This build must still replay it. */

import { afterEach, jest } from '@jest/globals';
import { encodeValue } from '../../packages/codec/src/index.ts';
import { encodeEntry } from '../../packages/typed/machine/src/index.ts';
import { LocalMachine } from '../../packages/typed/serving/src/machines/local-machine.ts';

let nonce = 0;
const random = { nextInteger: () => ++nonce };

/**
 * Gives a new machine the entries of a `Machine` or `SqliteMachine`, which its class must name as `previous`. Each call is the
 * name of a command, and its argument. They share one instance, so no upgrade comes between them.
 */
export const proposeOld = (node, calls: readonly [string, unknown?][], { groupIdx = 0, smId = 1 } = {}) => {
  const entries = calls.map(([name, argument]) =>
    encodeEntry(
      { kind: 'command', name, argument: encodeValue(argument), session: '', number: 0, floor: 0 },
      random,
    ),
  );
  return node.batchPropose(groupIdx, entries, smId);
};

let spy;

export const stopWritingOldRules = (): void => spy?.mockRestore();
afterEach(stopWritingOldRules);

/** The entries of all nodes name no revision, as those of Gaios 0.3.0. So a machine begins under revision 1, and stays there. */
export const writeOldRules = (): void => {
  spy = jest
    .spyOn(LocalMachine.prototype, 'encode')
    .mockImplementation((entry) => encodeEntry({ ...entry, revision: undefined }, random));
};
