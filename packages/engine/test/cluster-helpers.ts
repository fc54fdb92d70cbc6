/** What many tests ask of their cluster. */

import { expect } from '@jest/globals';
import type { TestCluster } from '@gaios/testkit/cluster';
import { GaiosError, type ErrorCode, type Node } from '../../node/src/index.ts';

/** `current` returns the cluster of the test that is running. */
export const helpersOf = (current: () => TestCluster) => {
  const leader = (groupIdx = 0): Node => {
    const node = current().leaderOf(groupIdx);
    if (node === undefined) throw new Error('nobody leads');
    return node;
  };
  const others = (): Node[] => current().nodes.filter((each) => each !== leader());
  const follower = (): Node => {
    const [node] = others();
    if (node === undefined) throw new Error('there is only one node');
    return node;
  };
  const followers = (): number[] => others().map(({ nodeId }) => nodeId);
  const errorOf = async (call: Promise<unknown>): Promise<GaiosError> => {
    const error = await current().complete(call.catch((reason: unknown) => reason));
    expect(error).toBeInstanceOf(GaiosError);
    return error as GaiosError;
  };
  const refusedWith = async (call: Promise<unknown>, code: ErrorCode): Promise<GaiosError> => {
    const error = await errorOf(call);
    expect(error.code).toBe(code);
    return error;
  };
  const failure = async (call: Promise<unknown>): Promise<Pick<GaiosError, 'code' | 'outcome'>> => {
    const { code, outcome } = await errorOf(call);
    return { code, outcome };
  };
  return { leader, follower, followers, refusedWith, failure };
};

export const votersAt = (node: Node): number[] =>
  node
    .showMembership(0)
    .members.filter(({ role }) => role === 'voter')
    .map(({ nodeId }) => nodeId);
