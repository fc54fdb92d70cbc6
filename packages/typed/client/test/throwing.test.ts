/** A handle of `throwing` turns every rejection into an error, and changes nothing else. */

import { expect, test } from '@jest/globals';
import { StrictMachine, unchecked } from '@gaios/machine';
import { reject } from '@gaios/handles/internal';
import { TestCluster } from '@gaios/testkit/cluster';
import { CallError, isRejectionError, RejectionError, throwing } from '../src/index.ts';

class Till extends StrictMachine {
  static readonly smId = 1;
  state = { cents: 0 };
  add = this.command(unchecked(), (cents) => {
    this.state.cents += cents;
    this.emit(cents);
    // oxlint-disable-next-line typescript/only-throw-error
    if (this.state.cents < 0) throw reject('NOT_ENOUGH', { missing: -this.state.cents });
  });
  refuse = this.command(() => reject('TIMEOUT'));
  fail = this.command(() => JSON.parse('{'));
  none = this.view((): number => {
    // oxlint-disable-next-line typescript/only-throw-error
    throw reject('NONE', 7);
  });
  lookalike = this.view(() => ({ code: 'EUR', details: 1 }));
  cents = this.view(() => (this.state.cents > 9 ? reject('FULL') : this.state.cents));
}

class Tills extends Till {
  static readonly smId = 3;
  static readonly groups = 1;
}

class Show extends StrictMachine {
  static readonly smId = 2;
  state = {};
  live = this.command(unchecked(), (title) => (title === '' ? reject('NO_TITLE') : title));
}

test.each(['client', 'node'])('on a %s', async (place) => {
  const cluster = await TestCluster.start({ stateMachines: () => [new Till(), new Show()], clients: {} });
  const caller = place === 'node' ? cluster.node(2) : await cluster.connect();
  const [till, show] = [throwing(caller.machine(1)), throwing(caller.machine(2))];
  const end = (call) => cluster.complete(call.catch((error) => error));

  // These come first, while the handles do not know yet whether the class has a member `live`.
  const [results, untitled, events] = [till.live('cents'), end(show.live('')), till.watch()];
  expect(await untitled).toMatchObject({ name: 'RejectionError', code: 'NO_TITLE' });
  expect(await end(show.live('news'))).toBe('news');
  expect(await end(results.next())).toEqual({ done: false, value: 0 });

  const thrown = await end(till.add(-5));
  expect(thrown).toBeInstanceOf(RejectionError);
  expect(thrown).toMatchObject({ message: 'add was rejected with NOT_ENOUGH', details: { missing: 5 } });
  const [returned, failed] = [await end(till.refuse()), await end(till.fail())];
  expect([returned.code, failed.code]).toEqual(['TIMEOUT', 'COMMAND_FAILED']);
  expect([returned, failed, reject('X'), null].map(isRejectionError)).toEqual([true, false, false, false]);
  expect([returned, failed].map((error) => error instanceof CallError)).toEqual([false, true]);
  expect(await end(till.lookalike())).toEqual({ code: 'EUR', details: 1 });

  for (const _ of [1, 2]) expect(await end(till.add(4, { idempotencyKey: 'once' }))).toBeUndefined();
  expect((await end(events.next())).value.event).toBe(4);
  expect(await end(results.next())).toEqual({ done: false, value: 4 });

  const left = till.live('cents');
  await end(left.next());
  const waiting = left.next();
  await end(left.return());
  expect((await end(waiting)).done).toBe(true);

  await end(till.add(6));
  expect(await end(results.next())).toMatchObject({ message: 'cents was rejected with FULL' });
  expect((await end(results.next())).done).toBe(true);
  expect(() => throwing(caller)).toThrow('takes a handle');
  await cluster.close();
});

test.each(['client', 'node'])(
  'an ordinary handle of a %s throws only what the handler has thrown',
  async (place) => {
    const cluster = await TestCluster.start({ stateMachines: () => [new Till(), new Tills()], clients: {} });
    const caller = place === 'node' ? cluster.node(2) : await cluster.connect();
    const till = caller.machine(1);
    const thrownBy = (call) =>
      cluster.complete(
        call.then(
          () => 'it resolves',
          (error) => error,
        ),
      );

    // The second call is answered from the table of keys.
    for (const _ of [1, 2]) {
      const thrown = await thrownBy(till.add(-5, { idempotencyKey: 'once' }));
      expect(thrown).toBeInstanceOf(RejectionError);
      expect(thrown).toMatchObject({ code: 'NOT_ENOUGH', details: { missing: 5 } });
    }
    for (const call of [till.none(), till.live('none').next()])
      expect(await thrownBy(call)).toMatchObject({ name: 'RejectionError', code: 'NONE', details: 7 });
    expect(await cluster.complete(till.refuse())).toEqual(reject('TIMEOUT'));
    expect(await cluster.complete(caller.allGroups(3).add(-1))).toMatchObject([
      { error: { code: 'COMMAND_FAILED', outcome: 'not-executed', facts: { rejection: 'NOT_ENOUGH' } } },
    ]);
    expect(await cluster.complete(till.cents())).toBe(0);
    await cluster.close();
  },
);
