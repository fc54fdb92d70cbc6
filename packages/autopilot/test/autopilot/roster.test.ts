/** How a node measures the silence of the members, with the default times. */

import { expect, test } from '@jest/globals';
import type { Member } from '@gaios/core';
import type { Identity } from '@gaios/sm-base';
import type { Tuning } from '../../../engine/src/api/tuning.ts';
import { Roster, type Presence } from '../../src/autopilot/roster.ts';

const setUp = (count = 1, isProven = (_nodeId: number) => true) => {
  const members: Member[] = Array.from({ length: count }, (_, at) => ({
    nodeId: at + 1,
    address: `host-${at + 1}:7100`,
    role: 'voter',
    storageId: `disk-${at + 1}`,
  }));
  const up = new Map<number, Identity>();
  const roster = new Roster(
    { silentAfterMs: 5_000, replaceAfterMs: 600_000 } as Tuning,
    (id) => up.get(id),
    isProven,
  );
  const pass = (ms: number) => roster.update(members, ms);
  const say = (phase: Presence['phase'], nodeId = 1, address = 'new:7100') =>
    roster.heard(up.get(nodeId)!, { kind: 'Presence', address, zone: '', phase, unfit: [], groups: [] }, 0);
  const connect = (nodeId = 1, given: Partial<Identity> = {}) => {
    up.set(nodeId, { nodeId, storageId: `disk-${nodeId}`, boot: 1, ...given });
    pass(0);
  };
  const disconnect = (nodeId = 1) => {
    up.delete(nodeId);
    pass(0);
  };
  return { pass, say, connect, disconnect, facts: (nodeId = 1) => roster.factsOf(members[nodeId - 1]) };
};

test('a node keeps its recorded address until its new one is proven, or another node has the old one', () => {
  const proven = new Set<number>();
  const { say, connect, facts } = setUp(2, (nodeId) => proven.has(nodeId));
  const addresses = () => [facts(1).address, facts(2).address];
  for (const nodeId of [1, 2]) {
    connect(nodeId);
    say('serving', nodeId, `host-${3 - nodeId}:7100`);
  }
  expect(addresses()).toEqual(['host-1:7100', 'host-2:7100']);
  proven.add(2);
  expect(addresses()).toEqual(['gone.invalid:1', 'host-1:7100']);
  proven.add(1);
  expect(addresses()).toEqual(['host-2:7100', 'host-1:7100']);
});

test('a node is down, then silent, then lost', () => {
  const { pass, say, connect, disconnect, facts } = setUp();
  connect();
  say('serving');
  expect(facts()).toMatchObject({ state: 'up', address: 'new:7100' });
  disconnect();
  const states = [4_999, 1, 594_999, 1].map((ms) => (pass(ms), facts().state));
  expect(states).toEqual(['down', 'silent', 'silent', 'lost']);
});

test('a moment of contact begins the silence anew', () => {
  const { pass, connect, disconnect, facts } = setUp();
  pass(599_000);
  connect();
  disconnect();
  pass(599_000);
  expect(facts().state).toBe('silent');
});

test('a node that has announced its stop is silent as soon as it is gone, and its next process is not stopping', () => {
  const { say, connect, disconnect, facts } = setUp();
  connect();
  say('stopping');
  expect(facts().state).toBe('stopping');
  disconnect();
  expect(facts().state).toBe('silent');
  connect(1, { boot: 2 });
  say('serving');
  expect(facts().state).toBe('up');
});

test('a node that was silent is steady only after replaceAfterMs, and a new one after silentAfterMs', () => {
  const { pass, say, connect, disconnect, facts } = setUp();
  connect();
  say('serving');
  expect([4_999, 1].map((ms) => (pass(ms), facts().isSteady))).toEqual([false, true]);
  disconnect();
  pass(5_000);
  connect(1, { boot: 2 });
  say('serving');
  expect([599_999, 1].map((ms) => (pass(ms), facts().isSteady))).toEqual([false, true]);
});

test('a node counts as running without `discover` only when it has had time to speak', () => {
  const { pass, connect, facts } = setUp();
  connect();
  expect(facts().state).toBe('down');
  pass(2_500);
  expect(facts()).toMatchObject({ state: 'up', phase: undefined });
});

test('a process on another disk than the bound one does not count as up', () => {
  const { say, connect, facts } = setUp();
  connect(1, { storageId: 'other' });
  say('serving');
  expect(facts().state).toBe('down');
});

test('of more than 32 silent nodes, those that have been silent longest are lost', () => {
  const { pass, connect, disconnect, facts } = setUp(34);
  const ids = Array.from({ length: 34 }, (_, at) => at + 1);
  for (const id of ids) connect(id);
  for (const id of ids.toReversed()) {
    disconnect(id);
    pass(5_000);
  }
  expect(ids.filter((id) => facts(id).state === 'lost')).toEqual([33, 34]);
});
