import { expect, test } from '@jest/globals';
import type { Configuration, Member } from '../protocol/configuration.ts';
import type { EffectBuffer } from '../state/effect-buffer.ts';
import type { ReplicaState } from '../state/state.ts';
import { VoterStatus } from './voter-status.ts';

const member = (storageId: string): Member => ({ nodeId: 3, address: 'a:1', role: 'voter', storageId });

/** Returns `isReplacing` for node 3 with the disk `new`, in a configuration with these members. */
const isReplacing = (members: readonly Member[]): boolean => {
  const configuration: Configuration = { gid: 1, version: 5, members };
  const state = { configuration } as unknown as ReplicaState;
  return new VoterStatus(state, {} as EffectBuffer, { nodeId: 3, storageId: 'new' }).isReplacing;
};

/**
 * Guards against a bug that the simulator found: a new disk released a ballot of its node's former disk. It had learned
 * that ballot together with the configuration.
 */
test('a disk that is not bound to its node does not speak for the bound one', () => {
  expect(isReplacing([member('old')])).toBe(true);
  expect(isReplacing([member('')])).toBe(true);
  expect(isReplacing([member('new')])).toBe(false);
  expect(isReplacing([])).toBe(false);
});
