import { expect, test } from '@jest/globals';
import { AuditMachine } from './audit-machine.ts';
import { encodeJson } from './encoding.ts';
import { decodeAudit } from './values.ts';

const make = () => {
  const members = [1, 2, 3].map((nodeId) => ({ nodeId, role: 'voter' }));
  const group = { clusterVersion: 1, membership: { machine: { configuration: { members } } } };
  const machine = new AuditMachine(group as never, {} as never);
  const say = (value: object, instanceId: number): unknown =>
    machine.execute(value instanceof Uint8Array ? value : encodeJson(value), { instanceId } as never);
  return { group, machine, say, state: () => Buffer.from(machine.encodeState()).toString() };
};

const found = (nodeId: number, results: string, states = {}, storageId = `disk ${nodeId}`) => ({
  kind: 'found',
  nodeId,
  storageId,
  instanceId: 5,
  results,
  states,
});

test('the audits of 0.11.0 leave the state that they leave there, until the cluster version is 2', () => {
  const first = make();
  for (const instanceId of [1, 2, 3, 4, 5, 5]) first.say({ kind: 'look' }, instanceId);
  first.say({ later: true, ...found(3, 'b', { 7: 'x' }) }, 6);
  first.say(found(1, 'a'), 7);
  const { group, machine, say, state } = make();
  machine.loadState(first.machine.encodeState());
  for (const report of [found(2, 'a'), found(1, '', { 7: 'x' }), found(3, '', {}, 'new')]) say(report, 8);
  const reports = [found(1, 'a', { 7: 'x' }), found(2, 'a'), found(3, '', {}, 'new')];
  expect(state()).toBe(
    JSON.stringify([
      ...[2, 3, 4].map((instanceId) => ({ instanceId, reports: [], differing: [] })),
      { instanceId: 5, reports, differing: ['disk 3'] },
    ]),
  );
  group.clusterVersion = 2;
  expect(state()).toBe('');
});

test.each([
  'nonsense',
  'null',
  '{"kind":"later"}',
  '{"kind":"found","nodeId":1,"instanceId":5}',
  '{"kind":"found","nodeId":1,"storageId":"d","instanceId":5,"results":"a","states":{"1":2}}',
  '{"kind":"results","nodeId":1,"results":[[1,2]]}',
  '{"kind":"results","nodeId":1,"results":[null]}',
])('an invalid value is passed over: %s', (text) => {
  const { say, state } = make();
  say({ kind: 'look' }, 5);
  const [bytes, before] = [new TextEncoder().encode(text), state()];
  expect([decodeAudit(bytes), say(bytes, 6), state()]).toEqual([undefined, undefined, before]);
});
