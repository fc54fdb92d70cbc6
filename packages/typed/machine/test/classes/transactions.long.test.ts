import { describe, expect, test } from '@jest/globals';
import { z } from 'zod';
import { giveUp, isRejection, isRejectionError, reject, unchecked } from '../../../../node/src/index.ts';
import { range, start } from '@gaios/test-harness/kinds';
import { deploy, onEveryNode, strictKinds } from '@gaios/test-harness/strict';

const production = { node: { development: false } };

describe.each(strictKinds)('%s', (_kind, Numbers) => {
  class Shop extends Numbers {
    order = this.command(z.string(), (ending, at) => {
      this.put('orders', this.numberOf('orders') + 1);
      this.emit('ordered');
      this.alarm.set('new', at.nowMs + 1_000, 'new');
      this.alarm.cancel('old');
      this.mail.add('mail');
      this.setLimits({ effectsMax: 1 });
      if (ending === 'throws') throw new Error('the secret of another caller');
      // oxlint-disable-next-line typescript/only-throw-error -- a strict machine takes it
      if (ending === 'throws a rejection') throw reject('NO', 7);
      return ending === 'rejects' ? reject('NO', 7) : () => {};
    });
    arm = this.command(unchecked(), ([key, inMs], at) => this.alarm.set(key, at.nowMs + inMs, key));
    disarm = this.command(z.string(), (key) => this.alarm.cancel(key));
    limit = this.command(z.int(), (effectsMax) => this.setLimits({ effectsMax }));
    send = this.command(z.string(), (text) => this.mail.add(text));
    set = this.command(z.string(), (key) => this.put(key, 1));
    alarm = this.timer((key) => {
      this.put(key, this.numberOf(key) + 1);
      if (key.startsWith('mails')) this.mail.add(key);
      if (key === 'fails' && this.numberOf('mended') === 0) throw new Error('not yet');
      return key === 'rejects' ? reject('NO') : undefined;
    });
    mail = this.effect((outcome, text) => {
      const key = `${text}: ${outcome.status} ${outcome.reason ?? outcome.value}`;
      this.put(key, this.numberOf(key) + 1);
      if (text === 'fails' && this.numberOf('mended') === 0) throw new Error('not yet');
      if (text === 'again') this.mail.add('last');
    });
  }

  test.each(['throws', 'throws a rejection', 'rejects', 'returns a function'])(
    'a command that %s changes no state, timer, event, effect or limit',
    async (ending) => {
      const run = await start(Shop, production);
      const { cluster, list: shop, done, failure, status } = run;
      await done(shop.arm(['old', 5_000]));
      const answer = await failure(shop.order(ending));
      expect(answer).toMatchObject(
        ending.includes('reject')
          ? { code: 'NO', details: 7 }
          : { code: 'COMMAND_FAILED', outcome: 'not-executed', retryable: false, facts: { name: 'order' } },
      );
      expect([isRejection(answer), isRejectionError(answer)]).toEqual([
        ending === 'rejects',
        ending === 'throws a rejection',
      ]);
      await done(shop.send('one'));
      await cluster.advance(6_000);
      expect(await onEveryNode(run)).toEqual(range(3).map(() => ({ old: 1 })));
      expect(status()).toMatchObject({ timers: 0, events: 0, effects: 1, isBacklogFull: false });
    },
  );

  test('the cause goes to the caller, the log and the status, at a bounded rate, and not into the state', async () => {
    const { cluster, follower, list: shop, done, failure, status, logged } = await start(Shop, production);
    const events = [];
    follower.on('handlerFailed', (event) => events.push(event));
    for (const _ of range(5)) {
      const { message, cause } = await failure(shop.order('throws'));
      expect(message).toBe('the command Shop.order threw: the secret of another caller');
      expect(cause.stack).toContain('transactions.long.test.ts');
    }
    await cluster.waitForConvergence();
    expect(events).toHaveLength(5);
    expect(logged.filter(({ message }) => /handler/.test(message))).toHaveLength(3);
    expect(status().failures).toMatchObject([
      { name: 'order', count: 5, message: expect.stringMatching(/secret/) },
    ]);
    await done(cluster.stop(follower.nodeId));
    await done(cluster.boot(follower.nodeId));
    await cluster.waitForConvergence();
    expect(status(cluster.node(follower.nodeId)).failures).toBeUndefined();
  });

  test('a timer that fails or rejects becomes a dead letter, and holds up no other', async () => {
    const run = await start(Shop, production);
    const { cluster, follower, list: shop, done, status } = run;
    await done(Promise.all(['fails', 'rejects', 'works'].map((key) => shop.arm([key, 100]))));
    await cluster.advance(1_000);
    expect(await done(shop.all())).toEqual({ works: 1 });
    await deploy(run, Shop, [follower.nodeId]);
    const admin = cluster.node(follower.nodeId).machineAdmin(Shop);
    expect(await done(admin.deadLetters())).toMatchObject([
      { id: 1, kind: 'timer', name: 'alarm', key: 'fails', payload: 'fails' },
      { id: 2, key: 'rejects' },
    ]);
    expect(await done(admin.retryDeadLetters([1, 9]))).toEqual({ removed: [], failed: [1] });
    await done(cluster.node(follower.nodeId).machine(Shop).set('mended'));
    expect(await done(admin.retryDeadLetters([1, 1, 2]))).toEqual({ removed: [1], failed: [2] });
    expect(await done(admin.dropDeadLetters([2]))).toEqual({ removed: [2], failed: [] });
    expect(await onEveryNode(run)).toEqual(range(3).map(() => ({ works: 1, mended: 1, fails: 1 })));
    expect(status().deadLetters).toBe(0);
  });

  test('a continuation gets each outcome once, and one that fails keeps it as a dead letter', async () => {
    const { cluster, leader, list: shop, done, status } = await start(Shop, production);
    const performers = {
      works: () => 'receipt',
      fails: () => 'receipt',
      quits: () => giveUp('no such address'),
      throws: () => Promise.reject(new Error('down')),
      unstorable: () => new URL('https://example.com'),
    };
    await done(shop.send('old'));
    await cluster.advance(60_000);
    leader.perform(Shop, 'mail', (text) => performers[text](), { attemptsMax: 3, ageMsMax: 30_000 });
    await done(Promise.all(Object.keys(performers).map((text) => shop.send(text))));
    await cluster.advance(5_000);
    expect(await done(shop.all())).toEqual({
      'old: unknown age': 1,
      'works: done receipt': 1,
      'quits: unknown no such address': 1,
      'throws: unknown attempts': 1,
      'unstorable: unknown result': 1,
    });
    expect(status()).toMatchObject({ effects: 0, deadLetters: 1 });
    const admin = leader.machineAdmin(Shop);
    const outcome = { status: 'done', value: 'receipt' };
    expect(await done(admin.deadLetters())).toMatchObject([
      { kind: 'continuation', payload: 'fails', outcome },
    ]);
    await done(shop.set('mended'));
    await done(admin.retryDeadLetters([1]));
    expect(await done(shop.all())).toMatchObject({ 'fails: done receipt': 1 });
  });

  test('a full outbox refuses only the commands and timers that would add to it', async () => {
    const { cluster, leader, list: shop, done, failure, status } = await start(Shop, production);
    await done(Promise.all([shop.limit(2), shop.send('again'), shop.send('again')]));
    expect(await failure(shop.send('more'))).toMatchObject({ code: 'BACKLOG_FULL', retryable: true });
    const keys = ['mails 1', 'mails 2', 'mails 3', 'quiet'];
    await done(Promise.all(keys.map((key) => shop.arm([key, 100]))));
    await cluster.advance(1_000);
    const { executedUpTo } = leader.status().groups[0];
    await cluster.advance(10_000);
    expect(leader.status().groups[0].executedUpTo - executedUpTo).toBeLessThan(5);
    expect(await done(shop.all())).toEqual({ quiet: 1 });
    expect(status()).toMatchObject({ timers: 3, timersOverdue: 3, effects: 2 });
    expect(await done(shop.disarm('mails 2'))).toBe(true);
    const sent = [];
    leader.perform(Shop, 'mail', (text) => void sent.push(text));
    await cluster.advance(5_000);
    expect(sent).toEqual(['again', 'again', 'last', 'last', 'mails 1', 'mails 3']);
    expect(status()).toMatchObject({ timers: 0, effects: 0 });
  });

  test('dead letters count towards the limit of the outbox', async () => {
    const { cluster, leader, list: shop, done, failure } = await start(Shop, production);
    await done(Promise.all([shop.limit(1), shop.arm(['fails', 0])]));
    await cluster.advance(1_000);
    expect(await failure(shop.send('more'))).toMatchObject({ code: 'BACKLOG_FULL' });
    await done(leader.machineAdmin(Shop).dropDeadLetters([1]));
    expect(await done(shop.send('more'))).toMatch(/^[0-9a-f]{32}-1$/);
  });

  test('an overflow of the stack is no verdict, since another replica may have a larger one', async () => {
    class Deep extends Numbers {
      recurse = this.command(() => {
        const down = () => down() + 1;
        try {
          return down();
        } catch (cause) {
          throw new Error('wrapped', { cause });
        }
      });
    }
    const { list: deep, failure } = await start(Deep, production);
    expect(await failure(deep.recurse())).toMatchObject({ outcome: 'unknown' });
    expect(await failure(deep.all())).toMatchObject({ code: 'GROUP_STALLED' });
  });
});
