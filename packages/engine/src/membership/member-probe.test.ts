import { expect, test } from '@jest/globals';
import { readyAmong, type FactMessageOf } from '@gaios/config-sm';
import { MemberProbe } from './member-probe.ts';

const INTERVAL_MS = 100;
const identity = (nodeId: number) => ({ nodeId, storageId: `disk ${nodeId}`, boot: 1 });
const factsAt = (chosenUpTo: number): FactMessageOf<'Facts'> => ({
  kind: 'Facts',
  groupIdx: 0,
  gid: 1,
  leader: 1,
  chosenUpTo,
  executedUpTo: chosenUpTo,
  fortifiers: [],
  configuration: new Uint8Array(0),
});

test('a node that answered at once does not look behind while others are waited for', () => {
  let nowMs = 0;
  let own = factsAt(1_000);
  const host = {
    nowMs: () => nowMs,
    progressOf: (_nodeId, { executedUpTo }) => executedUpTo,
    speaker: identity,
    self: identity(1),
    get own() {
      return own;
    },
  };
  const probe = new MemberProbe(host, INTERVAL_MS);
  expect(probe.ask([1, 2, 3])).toEqual([2, 3]);
  probe.answered(identity(2), factsAt(1_000));
  nowMs = INTERVAL_MS;
  own = factsAt(2_000);
  expect(probe.finished()).toBe(true);
  const members = [1, 2, 3].map((nodeId) => ({
    ...identity(nodeId),
    address: `memory:${nodeId}`,
    role: 'voter' as const,
  }));
  expect([...readyAmong(members, probe.facts())]).toEqual([1, 2]);
});
