import { describe, expect, test } from '@jest/globals';
import { bytes, disk, step } from '../../test/step.ts';
import { cloneState, stateKey } from './clone.ts';

describe('a copy', () => {
  test('has the same key, and can be changed independently', () => {
    const { state } = step();
    state.proposer.promises.set(2, { storageId: disk(2), next: 0 });
    state.proposer.inflight.set(2, { value: bytes('x'), acks: new Set([1]), isLate: false, origins: [] });
    const copy = cloneState(state);
    expect(stateKey(copy)).toBe(stateKey(state));
    copy.proposer.inflight.get(2)?.acks.add(3);
    copy.learner.checksums.push(9);
    copy.acceptor.promised = 5;
    expect(state.proposer.inflight.get(2)?.acks).toEqual(new Set([1]));
    expect([state.learner.checksums, state.acceptor.promised]).toEqual([[], 0]);
    expect(stateKey(copy)).not.toBe(stateKey(state));
  });

  test('has a key that does not depend on the order of insertion', () => {
    const [a, b] = [step().state, step().state];
    for (const [state, order] of [
      [a, [2, 3]],
      [b, [3, 2]],
    ] as const) {
      for (const nodeId of order) {
        state.alive.add(nodeId);
        state.learner.heard.set(nodeId, 1);
      }
    }
    expect(stateKey(a)).toBe(stateKey(b));
    expect(stateKey(a)).not.toBe(stateKey(step().state));
  });
});
