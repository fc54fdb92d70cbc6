import { describe, expect, test } from '@jest/globals';
import type { ExecuteContext } from '@gaios/sm-base';
import { AuditMachine, type AuditRound } from './audit-machine.ts';
import { encodeJson } from './encoding.ts';
import { decodeAudit, type AuditValue, type Report } from './values.ts';
import { differences, verdictOf } from './verdict.ts';

const ROUND = 5;

const report = (nodeId: number, results: string, states: Report['states'] = {}): Report => ({
  kind: 'found',
  nodeId,
  storageId: `disk ${nodeId}`,
  instanceId: ROUND,
  results,
  states,
});

describe('the verdict on what replicas found', () => {
  const verdict = (found: readonly string[], voters = found.length): ReturnType<typeof verdictOf> =>
    verdictOf(
      found.map((results, index) => report(index + 1, results)),
      Array.from({ length: voters }, (_, index) => index + 1),
    );

  test.each([
    { found: ['a', 'a'], voters: 3, agreed: 'a', open: 0 },
    { found: ['a', 'b'], voters: 3, agreed: undefined, open: 0 },
    { found: ['a', 'b', 'c'], voters: 3, agreed: undefined, open: 1 },
    { found: ['a', 'b'], voters: 2, agreed: undefined, open: 1 },
    { found: ['a', 'b', 'b', 'a'], voters: 5, agreed: undefined, open: 0 },
    // A replica that cannot tell supports neither side.
    { found: ['a', 'b', ''], voters: 3, agreed: undefined, open: 1 },
    { found: ['a', '', 'a'], voters: 3, agreed: 'a', open: 0 },
    { found: ['', '', ''], voters: 3, agreed: undefined, open: 0 },
    // A learner is compared, but does not vote.
    { found: ['a', 'b', 'b'], voters: 1, agreed: 'a', open: 0 },
  ])('$found of $voters voters', ({ found, voters, agreed, open }) => {
    const said = verdict(found, voters);
    expect([said.agreed.get('results'), said.open.length]).toEqual([agreed, open]);
  });

  test('names the aspects that differ, and only those that both know', () => {
    const states = { 1: 'x', 2: 'y' };
    const said = verdictOf(
      [1, 2, 3].map((nodeId) => report(nodeId, 'a', states)),
      [1, 2, 3],
    );
    expect(differences(report(4, 'b', { 1: 'x', 2: 'z', 3: 'w' }), said)).toEqual([
      'the results of operations',
      'the state of machine 2',
    ]);
    expect(differences(report(4, ''), said)).toEqual([]);
  });
});

describe('the audit machine', () => {
  const audited = (voters: readonly number[] = [1, 2, 3]): AuditMachine => new AuditMachine(() => voters);

  const say = (machine: AuditMachine, value: AuditValue | Uint8Array, instanceId: number): unknown =>
    machine.execute(value instanceof Uint8Array ? value : encodeJson(value), {
      groupIdx: 0,
      instanceId,
      batchIndex: 0,
      nowMs: 0,
    } satisfies ExecuteContext);

  test('continues from a stored state as if it had executed everything', () => {
    const machine = audited();
    say(machine, { kind: 'look' }, ROUND);
    say(machine, report(2, 'a', { 7: 'x' }), 6);
    const other = audited();
    other.loadState(machine.encodeState());
    const heard: AuditRound[] = [];
    for (const each of [machine, other]) {
      each.hooks = { inspect() {}, results() {}, heard: (round) => void heard.push(round) };
      say(each, report(1, 'b'), 7);
    }
    expect(heard[0]?.reports.size).toBe(2);
    expect(heard[1]).toEqual(heard[0]);
    expect(other.encodeState()).toEqual(machine.encodeState());
  });

  test('remembers which replicas differed, even if the voters change', () => {
    let voters = [1, 2, 3];
    const machine = new AuditMachine(() => voters);
    say(machine, { kind: 'look' }, ROUND);
    const known: unknown[] = [];
    machine.hooks = { inspect() {}, results() {}, heard: (round) => void known.push([...round.differing]) };
    for (const [nodeId, results] of [
      [3, 'b'],
      [1, 'a'],
      [2, 'a'],
    ] as const)
      say(machine, report(nodeId, results), 6);
    voters = [3, 4, 5, 6, 7];
    const other = new AuditMachine(() => voters);
    other.loadState(machine.encodeState());
    other.hooks = machine.hooks;
    for (const nodeId of [4, 5, 6]) say(other, report(nodeId, 'a'), 7);
    const disks = ['disk 3'];
    expect(known).toEqual([[], [], [], disks, disks, disks]);
  });

  test('keeps the report of a node that was restarted and cannot tell any more, unless it has a new disk', () => {
    const machine = audited();
    say(machine, { kind: 'look' }, ROUND);
    const heard: AuditRound[] = [];
    machine.hooks = { inspect() {}, results() {}, heard: (round) => void heard.push(round) };
    const first = report(1, 'a', { 7: 'x' });
    for (const said of [first, report(1, ''), { ...report(1, ''), storageId: 'another' }])
      say(machine, said, 6);
    expect(heard.map(({ reports }) => reports.get(1))).toEqual([
      first,
      first,
      { ...report(1, ''), storageId: 'another' },
    ]);
  });

  test('does not keep a report that it cannot execute', () => {
    const machine = audited();
    say(machine, { kind: 'look' }, ROUND);
    const before = machine.encodeState();
    machine.hooks = {
      inspect() {},
      results() {},
      heard() {
        throw new Error('it differs');
      },
    };
    expect(() => say(machine, report(1, 'a'), 6)).toThrow('it differs');
    expect(machine.encodeState()).toEqual(before);
  });

  test.each([
    'nonsense',
    'null',
    '{"kind":"later"}',
    '{"kind":"found","nodeId":1,"instanceId":5}',
    '{"kind":"found","nodeId":1,"storageId":"d","instanceId":5,"results":"a","states":{"1":2}}',
    '{"kind":"results","nodeId":1,"results":[[1,2]]}',
    '{"kind":"results","nodeId":1,"results":[null]}',
  ])('ignores invalid values: %s', (text) => {
    const bytes = new TextEncoder().encode(text);
    expect(decodeAudit(bytes)).toBeUndefined();
    expect(say(audited(), bytes, 1)).toBeUndefined();
  });
});
