/** What the entries of a purge leave of sessions and idempotency keys. */

import { decodeValue, encodeValue } from '@gaios/codec';
import { encodeEntry, replicaOf } from '@gaios/machine';
import { afterEach, describe, expect, test } from '@jest/globals';
import { reject, unchecked } from '../../../../node/src/index.ts';
import { nonceOf } from '../../src/protocol/entry.ts';
import { newFolder, range } from '@gaios/test-harness/kinds';
import { strictKinds } from '@gaios/test-harness/strict';

const MINUTE = 60_000;
const PURGED = ['lost', ['PURGED']];

let machine;
afterEach(() => machine.close?.());

describe.each(strictKinds)('%s', (_, Numbers) => {
  class Echo extends Numbers {
    echo = this.command(unchecked(), (text) => {
      this.put('runs', this.numberOf('runs') + 1);
      return text === 'no' ? reject('NO', 'details') : text;
    });
    limit = this.command(unchecked(), (limits) => this.setLimits(limits));
  }

  const start = () => {
    machine = new Echo({ directory: newFolder() });
    const replica = replicaOf(machine);
    const clock = { nowMs: MINUTE };
    let [instanceId, nonce] = [0, 0];
    const execute = (entry) => {
      const value = encodeEntry({ version: replica.version(0), ...entry }, { nextInteger: () => ++nonce });
      const context = { groupIdx: 0, instanceId: ++instanceId, batchIndex: 0, nowMs: clock.nowMs };
      return { nonce: nonceOf(value), ...machine.execute(value, context) };
    };
    execute(replica.definition.rules.prepareUpgrade({ groupIdx: 0, ...clock, revision: 2 }, 0, []));
    const call = (text, { owner, name = 'echo', ...more } = {}) => {
      const command = { name, argument: encodeValue(text), session: '', number: 0, floor: 0, ...more };
      const { status, value } = execute({ kind: 'commands', owner, commands: [command] });
      return value.length === 0 ? status : [status, decodeValue(value)];
    };
    return {
      clock,
      call,
      keyed: (key) => call(key, { idempotency: [key, 'fingerprint'] }),
      /** Returns the function that sends a command of the session. */
      session: (owner) => {
        const session = execute({ kind: 'open', owner }).nonce;
        return (number, text, sender = owner) => call(text, { session, number, floor: 1, owner: sender });
      },
      /** Returns whether the purge is complete. */
      purge: (ageMs = 0) => decodeValue(execute({ kind: 'purge', ageMs, events: 0 }).value),
      runs: () =>
        decodeValue(machine.query({ name: 'all', argument: encodeValue(), gid: 1 }, { groupIdx: 0 }).value)
          .runs,
      storedOwner: () => replica.read(0, (store) => store.oldestSession().owner),
    };
  };

  test('a repeat in a session gets a tombstone, and the session goes on for its owner alone', () => {
    const { session, purge, runs, storedOwner } = start();
    const ann = session('ann');
    expect([ann(1, 'text'), ann(2, 'no')]).toEqual([
      ['result', 'text'],
      ['rejected', ['NO', 'details']],
    ]);
    expect([purge(), purge()]).toEqual([true, true]);
    expect(storedOwner()).toMatch(/^purged:/);

    expect([ann(3, 'other', 'bob'), ann(3, 'other', '')]).toEqual(['expired', 'expired']);
    expect([ann(1, 'text'), ann(2, 'no')]).toEqual([PURGED, ['lost', ['PURGED', 'NO']]]);
    expect([ann(3, 'more'), runs(), storedOwner()]).toEqual([['result', 'more'], 2, 'ann']);
  });

  test('a purge keeps the newer sessions and keys, and the order in which sessions are evicted', () => {
    const { clock, call, session, keyed, purge } = start();
    const [first, second, third] = range(3).map(() => {
      const each = session('');
      each(1, 'text');
      keyed(`key ${clock.nowMs / MINUTE}`);
      clock.nowMs += 10 * MINUTE;
      return each;
    });
    purge(15 * MINUTE);
    expect(['key 1', 'key 11', 'key 21'].map(keyed)).toEqual([PURGED, PURGED, ['result', 'key 21']]);

    call({ sessionsMax: 3 }, { name: 'limit' });
    session('');
    expect([first, second, third].map((each) => each(1, 'text'))).toEqual([
      'expired',
      PURGED,
      ['result', 'text'],
    ]);
  });

  test('many keys take several entries, and each prevents a repeat until it expires', () => {
    const { clock, keyed, purge, runs } = start();
    const keys = range(1_100).map((each) => `key ${each}`);
    for (const key of keys) keyed(key);
    expect(purge()).toBe(false);
    expect([keys[0], keys.at(-1)].map(keyed)).toEqual([PURGED, ['result', keys.at(-1)]]);
    expect(purge()).toBe(true);
    expect(keys.map(keyed)).toEqual(keys.map(() => PURGED));
    expect(runs()).toBe(1_100);

    clock.nowMs += 24 * 60 * MINUTE;
    expect([purge(), purge(), keyed('key 0'), runs()]).toEqual([false, true, ['result', 'key 0'], 1_101]);
  });
});
