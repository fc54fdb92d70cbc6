import { describe, expect, test } from '@jest/globals';
import fc from 'fast-check';
import { GaiosError } from '@gaios/sm-base';
import {
  bindAll,
  configuration,
  disk,
  everyMembership,
  factsOf,
  member,
  three,
  voters,
  wanted,
} from '../test/support.ts';
import { World } from '../test/world.ts';
import type { ChangerEffects, ChangeRequest, ChangerOptions, ProgressEvent } from './changer-api.ts';
import { MembershipChanger } from './changer.ts';
import { shapeOf, toTarget } from './members.ts';
import { isExecutedByQuorum } from './plan.ts';

const LONG = 10_000;
const calm = { random: () => 0.5, nodes: 7, trouble: 0 };

const run = (world: World, request: ChangeRequest): World => {
  world.start(request);
  world.run();
  return world;
};

const optionsOf = (request: ChangeRequest): ChangerOptions => ({
  groupIdx: 3,
  request,
  startMs: 0,
  timeoutMs: 100,
  factsIntervalMs: 10,
  retryMs: 20,
});

const changer = (request: ChangeRequest, more: Partial<ChangerOptions> = {}): MembershipChanger =>
  new MembershipChanger({ ...optionsOf(request), ...more });

const kinds = (events: readonly ProgressEvent[]): string[] => events.map(({ kind }) => kind);
const replace = { kind: 'changeMember', from: 3, to: { nodeId: 4, address: '10.0.0.4:7000' } } as const;

test('a refusal because of facts takes effect only when it has lasted', () => {
  const request: ChangeRequest = { operation: { kind: 'removeMember', nodeId: 1 } };
  const start = (timeoutMs = 100): MembershipChanger => {
    const one = new MembershipChanger({ ...optionsOf(request), timeoutMs, refuseAfterMs: 50 });
    one.configured(three);
    one.facts(factsOf([1, 2]));
    return one;
  };
  const passing = start();
  expect(passing.take()).toMatchObject({ events: [], outcome: undefined });
  passing.tick(49);
  passing.facts(factsOf([1, 2, 3]));
  expect(kinds(passing.take().events)).toEqual(['planned', 'proposing']);

  const lasting = start();
  lasting.tick(50);
  expect(lasting.take()).toMatchObject({
    events: [{ kind: 'planned' }],
    outcome: { ok: false, error: { code: 'QUORUM_AT_RISK' } },
  });

  const short = start(20);
  short.tick(20);
  expect(short.take()).toMatchObject({ outcome: { error: { code: 'QUORUM_AT_RISK' } } });
});

describe('a changer', () => {
  test('asks, plans, proposes, and waits for what it needs', () => {
    const one = changer({ operation: replace });
    expect(one.take()).toMatchObject({ propose: undefined, askFacts: true, events: [] });
    one.configured(three);
    expect(one.take()).toMatchObject({ propose: undefined, askFacts: false });
    one.facts(factsOf([1, 2, 3]));
    const first = one.take();
    expect(kinds(first.events)).toEqual(['planned', 'proposing']);
    expect(first.propose).toEqual({
      gid: 77,
      fromVersion: 5,
      members: [...voters(1, 2, 3), member(4, 'learner', '')],
    });

    const learning = configuration([...voters(1, 2, 3), member(4, 'learner', '')], undefined, 10);
    one.configured(learning);
    const second = one.take();
    expect(kinds(second.events)).toEqual(['executed', 'waiting']);
    expect(second.propose).toBeUndefined();
    expect(second.events[1]).toMatchObject({
      step: 'enterJoint',
      unmet: { nodes: [{ nodeId: 4, missing: ['answer'] }] },
    });
    one.facts(factsOf([1, 2, 3, 4], { 4: { chosenUpTo: 1 } }));
    expect(one.take().events).toMatchObject([{ unmet: { nodes: [{ missing: ['disk', 'log'] }] } }]);
    one.facts(factsOf([1, 2, 3, 4], { 4: { chosenUpTo: 2 } }));
    expect(one.take().events).toEqual([]);

    // The leader binds its disk. The shape stays the same, so this is no conflict.
    one.configured(configuration([...voters(1, 2, 3), member(4, 'learner')], undefined, 11));
    one.facts(factsOf([1, 2, 3, 4]));
    expect(one.take().propose).toEqual({
      gid: 77,
      fromVersion: 11,
      members: voters(1, 2, 4),
      outgoing: [...voters(1, 2, 3), member(4, 'learner')],
    });
    one.configured(configuration(voters(1, 2, 4), [...voters(1, 2, 3), member(4, 'learner')], 12));
    expect(one.take()).toMatchObject({
      propose: undefined,
      events: [{ kind: 'executed' }, { kind: 'leaderToAct', step: 'leaveJoint' }],
    });

    // Execution at this node is not enough. The removed node may be needed until a quorum of the others has executed
    // it.
    one.configured(configuration(voters(1, 2, 4), undefined, 1_001));
    expect(one.take()).toMatchObject({
      outcome: undefined,
      events: [
        { kind: 'executed', step: 'leaveJoint' },
        { kind: 'settling', executedAt: [] },
      ],
    });
    one.facts(factsOf([1, 2, 3, 4], { 1: { executedUpTo: 1_001 }, 3: { executedUpTo: 1_001 } }));
    expect(one.take().outcome).toBeUndefined();
    one.facts(factsOf([1, 2, 3, 4], { 1: { executedUpTo: 1_001 }, 4: { executedUpTo: 1_001 } }));
    expect(one.take().outcome).toMatchObject({
      ok: true,
      report: { configuration: { version: 1_001 }, steps: ['prepare', 'enterJoint', 'leaveJoint'] },
    });
    expect([one.ended, one.deadlineMs]).toEqual([true, Infinity]);
    one.tick(LONG);
    expect(one.take()).toEqual({ propose: undefined, askFacts: false, events: [], outcome: undefined });
  });

  test('repeats a failed proposal, unless that would be useless', () => {
    const one = changer({ operation: { kind: 'removeMember', nodeId: 3 } });
    one.configured(three);
    one.facts(factsOf([1, 2, 3]));
    expect(one.take().propose?.fromVersion).toBe(5);
    one.proposed(4, { kind: 'failed', error: new GaiosError('CLOSED') });
    one.proposed(5, { kind: 'failed', error: new GaiosError('NO_QUORUM') });
    one.tick(19);
    expect(one.take().propose).toBeUndefined();
    expect(one.deadlineMs).toBe(20);
    one.tick(20);
    expect(one.take().propose?.fromVersion).toBe(5);
    // An installed checkpoint has skipped the proposal. The configuration shows whether the change was executed.
    one.proposed(5, { kind: 'failed', error: new GaiosError('OUTCOME_UNKNOWN') });
    one.tick(40);
    expect(one.take().propose?.fromVersion).toBe(5);
    one.proposed(5, { kind: 'failed', error: new GaiosError('GROUP_STOPPED') });
    expect(one.take().outcome).toMatchObject({ ok: false, error: { code: 'GROUP_STOPPED' } });
  });

  test('keeps asking for facts until it times out', () => {
    const one = changer({ operation: replace });
    one.configured(configuration([...voters(1, 2, 3), member(4, 'learner', '')]));
    one.take();
    expect(one.deadlineMs).toBe(10);
    one.tick(10);
    expect(one.take().askFacts).toBe(true);
    one.tick(100);
    expect(one.take()).toMatchObject({
      askFacts: false,
      outcome: { ok: false, error: { code: 'TIMEOUT', facts: { groupIdx: 3 } } },
    });
  });

  test('is done at once if there is nothing to do', () => {
    const one = changer({ operation: { kind: 'changeMembership', target: toTarget(three.members) } });
    one.configured(three);
    one.facts(factsOf([1, 2, 3]));
    expect(one.take()).toMatchObject({ propose: undefined, outcome: { ok: true, report: { steps: [] } } });
  });

  test('can be cancelled', () => {
    const one = changer({ operation: replace });
    one.cancel(new GaiosError('ABORTED'));
    one.cancel(new GaiosError('CLOSED'));
    expect(one.take().outcome).toMatchObject({ error: { code: 'ABORTED' } });
  });

  test('does not repeat a change that somebody has taken back', () => {
    const one = changer({ operation: { kind: 'changeMembership', target: toTarget(voters(3, 4, 5)) } });
    const both = [...voters(1, 2, 3), member(4, 'learner'), member(5, 'learner')];
    one.configured(three);
    one.facts(factsOf([1, 2, 3, 4, 5]));
    expect(kinds(one.take().events)).toEqual(['planned', 'proposing']);
    one.configured(configuration(both, undefined, 6));
    expect(one.take().propose?.outgoing).toEqual(both);
    one.configured(configuration(voters(3, 4, 5), both, 7));
    one.take();
    one.configured(configuration(both, undefined, 8));
    expect(one.take()).toMatchObject({
      propose: undefined,
      outcome: { ok: false, error: { code: 'VERSION_CONFLICT', facts: { version: 8 } } },
    });
  });

  test('changes nothing if a new address cannot be dialled', () => {
    const refused = new GaiosError('TRANSPORT_INSECURE');
    const asked: unknown[] = [];
    const one = changer(
      { operation: replace, force: true },
      {
        checkPeers: (peers) => {
          asked.push(...peers.map(({ nodeId }) => nodeId));
          throw refused;
        },
      },
    );
    one.configured(three);
    one.facts(factsOf([1, 2, 3]));
    expect(one.take()).toMatchObject({ propose: undefined, outcome: { ok: false, error: refused } });
    expect(asked).toEqual([4]);
  });
});

describe('a refused change has no effect', () => {
  const started = (request: ChangeRequest, now = three, facts = factsOf([1, 2, 3])): ChangerEffects => {
    const one = changer(request);
    one.configured(now);
    one.facts(facts);
    return one.take();
  };

  test.each<[string, ChangeRequest, typeof three?, ReturnType<typeof factsOf>?]>([
    ['VERSION_CONFLICT', { operation: replace, fromVersion: 4 }],
    ['DUPLICATE_MEMBER', { operation: { kind: 'addMember', nodeId: 3, address: 'a:1' } }],
    ['CHANGE_UNDER_WAY', { operation: replace }, configuration(voters(1), voters(1, 2))],
    ['QUORUM_AT_RISK', { operation: { kind: 'removeMember', nodeId: 1 } }, three, factsOf([1, 2])],
    [
      'LEARNER_BEHIND',
      { operation: { kind: 'promote', nodeId: 4 } },
      configuration([...voters(1), member(4, 'learner')]),
    ],
  ])('after %s', (code, request, now = three, facts = factsOf([1, 2, 3])) => {
    const { propose, outcome } = started(request, now, facts);
    expect(outcome).toMatchObject({ ok: false, error: { code } });
    expect(propose).toBeUndefined();
  });

  test('unless it is forced, and valid', () => {
    const { propose } = started(
      { operation: { kind: 'removeMember', nodeId: 3 }, force: true },
      three,
      factsOf([1]),
    );
    expect(propose?.members).toEqual(voters(1, 2));
    const { outcome } = started({ operation: { kind: 'removeMember', nodeId: 9 }, force: true });
    expect(outcome).toMatchObject({ error: { code: 'UNKNOWN_MEMBER' } });
  });
});

describe('a change that fails halfway', () => {
  const learning = configuration([...voters(1, 2, 3), member(4, 'learner')], undefined, 6);
  /** Returns a changer that has completed `prepare`, and has proposed `enterJoint`. */
  const halfway = (more: Partial<ChangerOptions> = {}): MembershipChanger => {
    const one = changer({ operation: replace }, more);
    one.configured(three);
    one.facts(factsOf([1, 2, 3, 4]));
    one.configured(learning);
    return one;
  };
  const failed = (code) => ({ kind: 'failed', error: new GaiosError(code) }) as const;
  const other = configuration(voters(1, 2), undefined, 9);

  test.each([
    ['TIMEOUT', (one) => one.tick(100)],
    ['ABORTED', (one) => one.cancel(new GaiosError('ABORTED'))],
    ['CLOSED', (one) => one.cancel(new GaiosError('CLOSED'))],
    ['NOT_A_MEMBER', (one) => one.proposed(6, failed('NOT_A_MEMBER'))],
    ['VERSION_CONFLICT', (one) => one.configured(other, true)],
  ])('with %s lists the step that is done, and the one that may be', (code, interrupt) => {
    const one = halfway();
    interrupt(one);
    expect(one.take().outcome).toMatchObject({
      error: { code, facts: { done: ['prepare'], unsure: ['enterJoint'] } },
    });
  });

  test('is unsure of a step whose proposal has timed out, and is not repeated yet', () => {
    const one = halfway();
    one.proposed(6, failed('TIMEOUT'));
    one.facts(factsOf([1, 2, 3]));
    one.tick(20);
    one.facts({ ...factsOf([]), configuration: other });
    expect(one.take().outcome).toMatchObject({ error: { facts: { unsure: ['enterJoint'] } } });
  });

  test.each([
    ['another change came first', (one) => one.configured(other)],
    ['it changed nothing', (one) => one.proposed(6, { kind: 'executed' })],
  ])('is sure that a step is not done if %s', (_, interrupt) => {
    const one = halfway();
    interrupt(one);
    expect(one.take().outcome).toMatchObject({ error: { facts: { done: ['prepare'], unsure: [] } } });
  });

  test('names the step that it has proposed, although another leader would have taken another way', () => {
    const one = changer({ operation: { kind: 'removeMember', nodeId: 3 } });
    one.configured(three);
    one.facts(factsOf([1, 2, 3], {}, 1));
    expect(one.take().propose?.members).toEqual(voters(1, 2));
    // As the leader, node 3 would leave through a joint configuration, which ends with the same members.
    one.facts(factsOf([1, 2, 3], {}, 3));
    one.configured(configuration(voters(1, 2), undefined, 2_000));
    one.cancel(new GaiosError('ABORTED'));
    expect(one.take().outcome).toMatchObject({ error: { facts: { done: ['dropVoter'], unsure: [] } } });
  });

  test('keeps the message, facts and cause of a late refusal', () => {
    const cause = new Error('why');
    const checkMembers = (members) => {
      if (members.every(({ nodeId }) => nodeId !== 3))
        throw new GaiosError('LAST_VOTER', 'node 3 is needed', { facts: { groups: [7] }, cause });
    };
    expect(halfway({ checkMembers }).take().outcome).toMatchObject({
      error: { message: 'node 3 is needed', cause, facts: { groups: [7], done: ['prepare'], unsure: [] } },
    });
  });
});

describe('a change of another node', () => {
  test('is a conflict if it leads elsewhere', () => {
    const one = changer({ operation: replace });
    one.configured(three);
    one.facts(factsOf([1, 2, 3]));
    one.take();
    one.configured(configuration(voters(1, 2), undefined, 8));
    expect(one.take().outcome).toMatchObject({ error: { code: 'VERSION_CONFLICT', facts: { version: 8 } } });
  });

  test('may hide whether the step proposed here was executed', () => {
    const one = changer({ operation: { kind: 'changeMembership', target: toTarget(voters(3, 4, 5)) } });
    const both = [...voters(1, 2, 3), member(4, 'learner'), member(5, 'learner')];
    one.configured(configuration(both, undefined, 6));
    one.facts(factsOf([1, 2, 3, 4, 5]));
    expect(one.take().propose?.outgoing).toEqual(both);
    one.facts({ ...factsOf([]), configuration: configuration(voters(3, 4, 5), undefined, 8) });
    one.configured(configuration(voters(1, 2), undefined, 9));
    expect(one.take().outcome).toMatchObject({
      error: { code: 'VERSION_CONFLICT', facts: { done: ['leaveJoint'], unsure: ['enterJoint'] } },
    });
  });

  test('is a conflict if it came first, so that this one had no effect', () => {
    const one = changer({ operation: replace });
    one.configured(three);
    one.facts(factsOf([1, 2, 3]));
    one.take();
    one.proposed(5, { kind: 'executed' });
    expect(one.take().outcome).toMatchObject({ error: { code: 'VERSION_CONFLICT' } });
  });

  test('is told apart from a late proposal of this changer, which another leader would not have needed', () => {
    const one = changer({ operation: { kind: 'removeMember', nodeId: 3 } });
    one.configured(three);
    one.facts(factsOf([1, 2, 3], {}, 3));
    expect(one.take().propose?.outgoing).toEqual(three.members);
    one.facts(factsOf([1, 2, 3], {}, 1));
    one.configured(configuration(voters(1, 2), voters(1, 2, 3), 8));
    expect(one.take()).toMatchObject({
      outcome: undefined,
      events: [{ step: 'enterJoint' }, { step: 'leaveJoint' }],
    });
    // After leaving the joint configuration, only somebody else's change can lead back to it.
    one.configured(configuration(voters(1, 2), undefined, 2_000));
    one.configured(configuration(voters(1, 2, 3), undefined, 2_001));
    expect(one.take().outcome).toMatchObject({ error: { code: 'VERSION_CONFLICT' } });
  });

  test('is no conflict if it leads to the same target', () => {
    const world = new World({ ...calm, configuration: three });
    const target = [1, 2, 4, 5].map((nodeId) => wanted(nodeId));
    run(world, { operation: { kind: 'changeMembership', target } });
    expect(world.outcome).toMatchObject({ ok: true });
    run(world, { operation: { kind: 'changeMembership', target } });
    expect(world.outcome).toMatchObject({ ok: true });
  });
});

/** Returns the numbers of the list, and then 0.5, which causes no faults. */
const source = (list: readonly number[]): (() => number) => {
  let at = 0;
  return () => list[at++] ?? 0.5;
};

const expectArrived = (world: World, target: readonly ReturnType<typeof wanted>[]): void => {
  expect(world.outcome).toMatchObject({ ok: true });
  expect(shapeOf(world.configuration)).toBe(shapeOf({ members: target }));
  expect(isExecutedByQuorum(world.configuration, world.facts())).toBe(true);
  const bound = world.configuration.members.filter(({ role }) => role === 'voter');
  expect(bound.every(({ storageId }) => storageId !== '')).toBe(true);
};

describe('a group', () => {
  test('can change from any membership of three nodes to any other', () => {
    const memberships = everyMembership(3);
    for (const from of memberships) {
      for (const target of memberships) {
        const world = new World({ ...calm, nodes: 3, configuration: configuration(bindAll(from)) });
        run(world, { operation: { kind: 'changeMembership', target } });
        expectArrived(world, target);
      }
    }
  });

  const memberships = fc
    .array(fc.constantFrom(undefined, 'learner' as const, 'voter' as const), { minLength: 7, maxLength: 7 })
    .map((roles) => roles.flatMap((role, i) => (role === undefined ? [] : [wanted(i + 1, role)])))
    .filter((target) => target.some(({ role }) => role === 'voter'));
  const chance = fc.double({ min: 0, max: 0.999, noNaN: true });

  test('completes a chain of changes while proposals are lost and late, leaders change and disks are wiped', () => {
    fc.assert(
      fc.property(
        fc.array(fc.tuple(memberships, fc.option(fc.integer({ min: 1, max: 7 }), { nil: undefined })), {
          maxLength: 4,
        }),
        fc.array(chance, { maxLength: 800 }),
        (chain, numbers) => {
          const world = new World({ random: source(numbers), nodes: 7, trouble: 0.3, configuration: three });
          for (const [target, wiped] of chain) {
            if (wiped !== undefined && maySpare(world, wiped)) world.wipe(wiped);
            rebuild(world);
            world.outcome = undefined;
            world.start({ operation: { kind: 'changeMembership', target } }, LONG * LONG);
            world.run(1_500);
            expectArrived(world, target);
          }
        },
      ),
      {
        numRuns: 150,
        examples: [
          // A former leader must not bind a disk that it saw while it led.
          [
            [
              [[wanted(7)], undefined],
              [[wanted(7)], 4],
              [[wanted(4)], undefined],
              [[wanted(1)], undefined],
            ],
            [],
          ],
        ],
      },
    );
  });

  test('changes no voter while a new learner learns nothing', () => {
    const world = new World({ ...calm, configuration: { ...three, version: 900 }, stuck: new Set([4]) });
    run(world, { operation: replace });
    expect(world.outcome).toMatchObject({
      ok: false,
      error: {
        code: 'TIMEOUT',
        message: expect.stringContaining('node 4 has not caught up'),
        facts: { done: ['prepare'] },
      },
    });
    expect(world.history.map(({ members }) => members.filter(({ role }) => role === 'voter').length)).toEqual(
      [3, 3],
    );
  });

  test('binds the new disk of a voter in the middle of a joint change', () => {
    const joint = configuration(voters(1, 2, 4), [...voters(1, 2, 3), member(4, 'learner')]);
    const world = new World({ ...calm, configuration: joint });
    world.wipe(2);
    // Let node 2 catch up at once. Otherwise the leader could leave the joint configuration before it can bind the
    // disk.
    world.nodes.get(2).executedUpTo = world.end;
    for (let i = 0; i < 40; i++) world.step();
    expect(world.history[1]).toMatchObject({
      members: [member(1), member(2, 'voter', disk(2, 1)), member(4)],
      outgoing: [member(1), member(2, 'voter', disk(2, 1)), member(3), member(4, 'learner')],
      formerDisks: [disk(2)],
    });
    expect(world.configuration).toMatchObject({ formerDisks: [disk(2), disk(3)] });
    expect(world.configuration.outgoing).toBeUndefined();
    expect(world.events.map(({ kind }) => kind)).toEqual(['diskUnbound', 'binding', 'leavingJoint']);
  });
});

/** Whether a quorum of the voters remains without this node. */
function maySpare(world: World, nodeId: number): boolean {
  const { members } = world.configuration;
  const good = members.filter(({ role }) => role === 'voter').filter((each) => each.nodeId !== nodeId);
  const all = members.filter(({ role }) => role === 'voter');
  return world.configuration.outgoing === undefined && good.length * 2 > all.length;
}

/** Runs the group until every member has returned, with its disk bound. */
function rebuild(world: World): void {
  for (let i = 0; i < 100; i++) world.step();
}
