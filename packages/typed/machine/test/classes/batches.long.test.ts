/** Commands that arrive together share an entry, and each still has its own fate. */

import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { isRejection, reject, unchecked } from '../../../../node/src/index.ts';
import { CommandBatches } from '../../../serving/src/machines/commands/batches.ts';
import { Linger } from '../../../serving/src/machines/commands/linger.ts';
import { LocalMachine } from '../../../serving/src/machines/local-machine.ts';
import { commandsOf, decodeEntry, describeEntry } from '../../src/index.ts';
import { writeOldRules } from '@gaios/test-harness/old-data';
import { range, start } from '@gaios/test-harness/kinds';
import { onEveryNode, strictKinds } from '@gaios/test-harness/strict';

afterEach(() => jest.restoreAllMocks());

describe.each(strictKinds)('%s', (_, Base) => {
  /** `sizes` gives the number of commands in each entry that has been proposed. */
  const begin = async (run = () => {}, options?) => {
    class Numbers extends Base {
      count = this.command(unchecked(), (how, at) => {
        this.put('count', this.numberOf('count') + 1);
        run(how);
        if (how === 'throw') throw new Error('a bug');
        if (how === 'who') return at.caller?.subject;
        if (how === 'reject') return reject('NO');
        if (how === 'large') return 'x'.repeat(50_000) + this.numberOf('count');
        return how === 'id' ? crypto.randomUUID() : this.numberOf('count');
      });
    }
    const stage = await start(Numbers, options);
    await stage.done(stage.list.count('first'));
    await stage.cluster.waitForConvergence();
    const propose = jest.spyOn(LocalMachine.prototype, 'proposeCommands');
    const values = () => propose.mock.calls.map(([entry], at) => propose.mock.contexts[at].encode(entry));
    const entries = () => values().map((value) => commandsOf(decodeEntry(value)));
    const sizes = () => entries().flatMap(({ length }) => length || []);
    const all = async (hows) => {
      const results = await stage.done(
        Promise.all(hows.map((how) => stage.list.count(how).catch(({ code }) => code))),
      );
      await stage.cluster.waitForConvergence();
      return results;
    };
    const callAs = (subject, how, callOptions?) =>
      stage.follower
        .machine(Numbers, { caller: { subject } })
        .count(how, callOptions)
        .catch(({ code }) => code);
    /** Each call is made for a subject of its own: `s0`, `s1` and so on. */
    const bySubjects = (hows, callOptions?) =>
      stage.done(Promise.all(hows.map((how, index) => callAs(`s${index}`, how, callOptions))));
    const described = () => values().map((value) => describeEntry(value));
    return { ...stage, sizes, all, callAs, bySubjects, described };
  };

  test('a command that fails or rejects leaves its neighbours alone, and none draws what another has drawn', async () => {
    const stage = await begin();
    const [a, thrown, b, rejected, c, ...ids] = await stage.all(['', 'throw', '', 'reject', '', 'id', 'id']);
    expect(stage.sizes()).toEqual([7]);
    expect([a, thrown, b, isRejection(rejected), c]).toEqual([2, 'COMMAND_FAILED', 3, true, 4]);
    expect([ids[0].length, ids[0] === ids[1]]).toEqual([36, false]);
    expect(await onEveryNode(stage)).toEqual(range(3).map(() => ({ count: 6 })));
  });

  test('callers share an entry, and each keeps its subject, its failure and its chance', async () => {
    const { bySubjects, sizes, described } = await begin();
    const [a, thrown, b, count, ...ids] = await bySubjects(['who', 'throw', 'who', '', 'id', 'id']);
    expect(sizes()).toEqual([6]);
    expect([a, thrown, b, count, new Set(ids).size]).toEqual(['s0', 'COMMAND_FAILED', 's2', 4, 2]);
    expect(described()).toMatchObject([
      { kind: 'commands', commands: range(6).map((i) => ({ name: 'count', caller: { subject: `s${i}` } })) },
    ]);
  });

  test('callers in one entry do not share an idempotency key', async () => {
    const { bySubjects, sizes } = await begin();
    expect(await bySubjects(['', ''], { idempotencyKey: 'same' })).toEqual([2, 3]);
    expect(sizes()).toEqual([2]);
  });

  test('under revision 1, callers share no entry', async () => {
    writeOldRules();
    const { bySubjects, sizes } = await begin();
    expect(await bySubjects(['who', 'who', 'who'])).toEqual(['s0', 's1', 's2']);
    expect(sizes()).toEqual([1, 1, 1]);
  });

  test('an argument that is too large fails alone', async () => {
    const { bySubjects } = await begin(undefined, { node: { tuning: { valueBytesMax: 262_144 } } });
    const hows = ['who', 'x'.repeat(300_000), 'who', 'who'];
    expect(await bySubjects(hows)).toEqual(['s0', 'VALUE_TOO_LARGE', 's2', 's3']);
  });

  test('a handler that is given up names its own caller, and a skip fails only that call', async () => {
    const dive = () => dive() + 1;
    const stage = await begin((how) => void (how === 'dive' && dive()));
    const { cluster, leader, code, done, sizes, callAs } = stage;
    // The repeat runs no handler, so the position of a command does not tell the number of its handler.
    await done(callAs('s0', '', { idempotencyKey: 'first' }));
    const calls = ['', 'dive', 'who', 'dive'].map((how, index) =>
      callAs(`s${index}`, how, { timeoutMs: 60_000, ...(index === 0 && { idempotencyKey: 'first' }) }),
    );
    await cluster.advance(3_000);
    expect(sizes().slice(0, 2)).toEqual([1, 4]);
    const { handlers } = await done(leader.machineAdmin(code.Class).skip());
    expect(handlers.map(({ subject }) => subject)).toEqual(['s1', 's3']);
    expect(await done(Promise.all(calls))).toEqual([2, 'COMMAND_FAILED', 's2', 'COMMAND_FAILED']);
  });

  test('a caller that is alone never lingers, with a session or without', async () => {
    const { callAs, done } = await begin();
    const hold = jest.spyOn(Linger.prototype, 'hold');
    await done(Promise.all(range(40).map(() => callAs('s0', ''))));
    await done(callAs('s0', ''));
    const propose = jest.spyOn(CommandBatches.prototype, 'propose');
    await done(callAs('s0', ''));
    const [[command, ...rest]] = propose.mock.calls;
    const withoutSession = () =>
      propose.mock.contexts[0].propose({ ...command, session: '', number: 0, floor: 0 }, ...rest);
    for (let count = 0; count < 3; count++) await done(withoutSession());
    expect(hold).not.toHaveBeenCalled();
    await done(Promise.all(range(3).map(withoutSession)));
    expect(hold).toHaveBeenCalledTimes(1);
  });

  test('commands run once and in order through the loss of the leader', async () => {
    const { cluster, leader, list, done } = await begin();
    const calls = Promise.all(range(300).map(() => list.count('')));
    await cluster.advance(1);
    cluster.crash(leader.nodeId);
    expect(await done(calls)).toEqual(range(300).map((index) => index + 2));
  });

  test('large replies narrow the window. No command is lost, and none is in the log more than twice', async () => {
    const { all, sizes } = await begin();
    const results = await all(range(200).map(() => 'large'));
    expect(results.map((text) => Number(text.slice(50_000)))).toEqual(range(200).map((i) => i + 2));
    // The replies of 84 commands fill 4 MiB. The others are early, and are sent again.
    expect(sizes().reduce((sum, size) => sum + size)).toBe(200 + 116);
  });

  test('commands that each fit a low limit of values succeed together', async () => {
    const { all } = await begin(undefined, { node: { tuning: { valueBytesMax: 32_768 } } });
    expect(await all(['x'.repeat(20_000), '', 'x'.repeat(20_000)])).toEqual([2, 3, 4]);
  });

  test('a slow command gets an entry of its own, also after it was early', async () => {
    let spentMs = 0;
    const { cluster, all, sizes } = await begin((how) => void (how === 'large' && (spentMs += 2)));
    const monotonicMs = cluster.clock.monotonicMs.bind(cluster.clock);
    cluster.clock.monotonicMs = () => monotonicMs() + spentMs;
    await all(['large']);
    await all(range(90).map(() => 'large'));
    expect(new Set(sizes())).toEqual(new Set([1]));
  });
});
