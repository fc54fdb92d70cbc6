/** Changes of membership in the simulator: random seeds, determinism, and tests that the checks can fail. */

import { describe, expect, test } from '@jest/globals';
import { initialConfiguration, type Configuration, type Member } from '@gaios/core';
import { changeKinds, drawScenario } from '@gaios/testkit/sim';
import { checkNeighbours } from '../../src/sim/checkers/neighbours.ts';
import { Changes, type ChangeCall } from '../../src/sim/checkers/changes.ts';
import { runScenario } from '../../src/sim/run.ts';
import { isFull } from '../../../test/support/share.ts';

const LONG_MS = 300_000;
/** At least this many changes take effect in the seeds of this file. */
const CHANGES_MIN = 150;

test(
  'seeds of the mix are safe under faults and live without them, with many changes',
  async () => {
    const failed: string[] = [];
    let configurations = 0;
    const kinds = new Set<string>();
    for (let seed = 1; seed <= 12; seed++) {
      const report = await runScenario(drawScenario({ seed, mix: 'membership', simulatedMs: 5_000 }));
      const replay = `pnpm sim --seed ${seed} --mix membership --ms 5000`;
      if (report.failure !== undefined) failed.push(`${replay}\n${report.failure.message}`);
      configurations += report.configurations;
      for (const kind of Object.keys(report.faults)) kinds.add(kind);
      if (!isFull && configurations > CHANGES_MIN && changeKinds.every((kind) => kinds.has(kind))) break;
    }
    expect(failed).toEqual([]);
    expect(configurations).toBeGreaterThan(CHANGES_MIN);
    expect(changeKinds.filter((kind) => !kinds.has(kind))).toEqual([]);
  },
  LONG_MS,
);

test(
  'a seed gives the same run, wherever it is started from',
  async () => {
    const scenario = drawScenario({ seed: 3, mix: 'membership', simulatedMs: 2_000 });
    const straight = await runScenario(scenario);
    const later = await new Promise<typeof straight>((resolve, reject) => {
      process.nextTick(() => void runScenario(scenario).then(resolve, reject));
    });
    expect(later).toEqual(straight);
  },
  LONG_MS,
);

test('a quarter of the seeds have spare nodes, and only those have changes', () => {
  const seeds = Array.from({ length: 40 }, (_, seed) => drawScenario({ seed: seed + 1 }));
  const changing = seeds.filter(({ spares }) => (spares ?? 0) > 0);
  expect(changing.length).toBeGreaterThan(4);
  expect(changing.length).toBeLessThan(20);
  for (const { spares = 0, faults } of seeds) {
    expect(faults.some(({ kind }) => changeKinds.includes(kind))).toBe(spares > 0);
  }
});

const member = (nodeId: number, storageId = `d${nodeId}`, role: Member['role'] = 'voter'): Member => ({
  nodeId,
  address: `memory:${nodeId}`,
  role,
  storageId,
});

const configuration = (
  version: number,
  members: Member[],
  more: Partial<Configuration> = {},
): Configuration => ({
  gid: 1,
  version,
  members,
  ...more,
});

describe('neighbouring configurations', () => {
  const three = configuration(5, [member(1), member(2), member(3)]);

  test('one voter more or less, a joint configuration and a new disk are fine', () => {
    const fine = [
      configuration(6, [member(1), member(2)]),
      configuration(6, [...three.members, member(4)]),
      configuration(6, [member(4), member(5)], { outgoing: three.members }),
      configuration(6, [member(1), member(2), member(3, 'new')]),
    ];
    for (const next of fine) expect(() => checkNeighbours(0, three, next)).not.toThrow();
    expect(() => checkNeighbours(0, initialConfiguration(three.members), three)).not.toThrow();
  });

  test('quorums that need not intersect are found', () => {
    const next = configuration(6, [member(1), member(4), member(5)]);
    expect(() => checkNeighbours(0, three, next)).toThrow(/is a quorum of version 5/);
  });

  test('so are two new disks, a new disk together with other voters, and a disk that is bound again', () => {
    const two = configuration(6, [member(1), member(2, 'x'), member(3, 'y')]);
    expect(() => checkNeighbours(0, three, two)).toThrow(/disks of 2 nodes/);
    const both = configuration(6, [member(1), member(2, 'x')]);
    expect(() => checkNeighbours(0, three, both)).toThrow(/at once/);
    const again = configuration(6, [member(1), member(2), member(3, 'old')]);
    expect(() => checkNeighbours(0, { ...three, formerDisks: ['old'] }, again)).toThrow(/lost its binding/);
  });
});

describe('the outcome that callers receive', () => {
  const call: ChangeCall = {
    id: 1,
    groupIdx: 0,
    operation: { kind: 'removeMember', nodeId: 3 },
    nodeId: 1,
    incarnation: '1.1',
    storageId: 'd1',
    boot: 1,
    calledMs: 0,
    isPart: false,
    limitMs: 100,
  };
  const begun = (): Changes => {
    const changes = new Changes([]);
    changes.began(call);
    return changes;
  };

  test('a refused change has proposed nothing', () => {
    const changes = begun();
    changes.progress('1.1', 0, { kind: 'proposing', step: 'dropVoter', fromVersion: 5 });
    expect(() => changes.ended(1, { kind: 'failed', code: 'QUORUM_AT_RISK', done: [] })).toThrow(/proposed/);
  });

  test('a proposal belongs to the open call that wants its target, although another call is later', () => {
    const changes = begun();
    changes.began({ ...call, id: 2, operation: { kind: 'removeMember', nodeId: 2 } });
    changes.progress('1.1', 0, { kind: 'planned', plan: { target: [member(1), member(2)] } });
    changes.progress('1.1', 0, { kind: 'proposing', step: 'dropVoter', fromVersion: 5 });
    const refusal = { kind: 'failed', code: 'CHANGE_UNDER_WAY', done: [] };
    expect(() => changes.ended(2, refusal)).not.toThrow();
    expect(() => changes.ended(1, refusal)).toThrow(/proposed/);
  });

  test('a proposal does not belong to a later call that removes a node which is no member', () => {
    const changes = new Changes([{ madeAt: () => ({ members: [member(1), member(2), member(3)] }) }]);
    changes.began(call);
    changes.began({ ...call, id: 2, operation: { kind: 'removeMember', nodeId: 7 } });
    changes.progress('1.1', 0, { kind: 'planned', plan: { target: [member(1), member(2)] } });
    changes.progress('1.1', 0, { kind: 'proposing', step: 'dropVoter', fromVersion: 5 });
    const refusal = { kind: 'failed', code: 'UNKNOWN_MEMBER', done: [] };
    expect(() => changes.ended(2, refusal)).not.toThrow();
    expect(() => changes.ended(1, refusal)).toThrow(/proposed/);
  });

  test.each([
    [1, 2],
    [2, 1],
  ])(
    'of two equal calls with one proposal, call %d may be refused, but then call %d may not',
    (first, second) => {
      const changes = begun();
      changes.began({ ...call, id: 2 });
      changes.progress('1.1', 0, { kind: 'planned', plan: { target: [member(1), member(2)] } });
      changes.progress('1.1', 0, { kind: 'proposing', step: 'dropVoter', fromVersion: 5 });
      const refusal = { kind: 'failed', code: 'CHANGE_UNDER_WAY', done: [] };
      expect(() => changes.ended(first, refusal)).not.toThrow();
      expect(() => changes.ended(second, refusal)).toThrow(/proposed/);
    },
  );

  test('of two equal calls that time out, one admits the proposal that took effect', () => {
    const target = [member(1), member(2)];
    const applied = [
      { before: { version: 5, members: [...target, member(3)] }, after: { members: target }, by: call },
    ];
    const finish = (done) => {
      const changes = new Changes([{ madeAt: () => {}, applied }]);
      for (const id of [1, 2]) changes.began({ ...call, id });
      changes.progress('1.1', 0, { kind: 'planned', plan: { target } });
      changes.progress('1.1', 0, { kind: 'proposing', step: 'dropVoter', fromVersion: 5 });
      changes.ended(1, { kind: 'failed', code: 'TIMEOUT', done });
      changes.ended(2, { kind: 'failed', code: 'TIMEOUT', done: [] });
      changes.finish();
    };
    expect(() => finish(['dropVoter'])).not.toThrow();
    expect(() => finish([])).toThrow(/but it did/);
  });

  test('a successful change has the requested members', () => {
    const members = [member(1), member(2), member(3)];
    expect(() => begun().ended(1, { kind: 'ok', version: 6, members })).toThrow(/members are/);
  });

  test('a successful change is on the disks of a quorum', () => {
    const members = [member(1), member(2)];
    expect(() => begun().ended(1, { kind: 'ok', version: 6, members })).toThrow(/0 of the voters 1,2/);
  });

  test('a failed change ends in time, with a code that is possible for changes', () => {
    expect(() => begun().ended(1, { kind: 'failed', code: 'STALE', done: [] })).toThrow(/fails with STALE/);
    expect(() => begun().late(1, 101)).toThrow(/has not ended/);
    expect(() => begun().ended(2, { kind: 'failed', code: 'TIMEOUT', done: [] })).toThrow(/never began/);
  });
});
