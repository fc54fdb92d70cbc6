import { encodeValue } from '@gaios/codec';
import { encodeEntry } from '@gaios/machine';
import { describe, expect, test } from '@jest/globals';
import { z } from 'zod';
import { groupOfKey, reject, unchecked } from '../../../../node/src/index.ts';
import { range, start } from '@gaios/test-harness/kinds';
import { deploy, MemoryNumbers, strictKinds } from '@gaios/test-harness/strict';

class Stranger extends MemoryNumbers {
  static smId = 9;
}
class Keyed extends MemoryNumbers {
  static groups = 2;
}

const relayOn = (Numbers) => {
  class Relay extends Numbers {
    limit = this.command(z.int(), (effectsMax) => this.setLimits({ effectsMax }));
    post = this.command(unchecked(), ({ member = 'letter', payload, to, fails }) => {
      this[member].send(payload, to);
      return fails ? reject('UNDONE') : undefined;
    });
    note(key) {
      this.put(`${this.numberOf('notes')}`.padStart(4, '0'), key);
      this.put('notes', this.numberOf('notes') + 1);
    }
    noted = (outcome, payload) => this.note(`${payload}: ${Object.values(outcome).join(' ').trim()}`);

    take = this.internal((text) => {
      this.note(`took ${text}`);
      if (text === 'throws') throw new Error('a bug');
      return text === 'rejects' ? reject('NO', 7) : text.length;
    });
    pass = this.internal((hops) =>
      hops > 0 ? void this.ring.send(hops - 1, { groupIdx: hops % 2 }) : this.note('arrived'),
    );

    letter = this.message(() => Relay, 'take', this.noted);
    quiet = this.message(() => Relay, 'take');
    ring = this.message(() => Relay, 'pass');
    misspelt = this.message(() => Relay, 'tke', this.noted);
    outside = this.message(() => Relay, 'limit', this.noted);
    stranger = this.message(() => Stranger, 'take', this.noted);
    keyed = this.message(() => Keyed, 'take');
  }
  return Relay;
};

const startRelay = async (Relay, options = {}) => {
  const run = await start(Relay, { groupCount: 2, ...options });
  const { cluster, done } = run;
  const at = (groupIdx, node = cluster.nodes[0]) => node.machine(1, { groupIdx });
  const statusOf = (groupIdx) =>
    cluster
      .leaderOf(groupIdx)
      ?.status()
      .groups.find((each) => each.groupIdx === groupIdx).machines[0];
  const notes = async (groupIdx) => {
    await cluster.advance(3_000);
    const { notes: _count, ...all } = await done(at(groupIdx).all());
    return Object.keys(all)
      .toSorted()
      .map((key) => all[key]);
  };
  const create = (groupIdx, nodeIds = [1, 2, 3]) => {
    const members = nodeIds.map((nodeId) => ({ nodeId, address: cluster.addressOf(nodeId) }));
    return done(cluster.node(1).createGroup({ groupIdx, kind: '', members }));
  };
  return { ...run, at, statusOf, notes, create };
};

const to1 = { groupIdx: 1 };
const to5 = { groupIdx: 5 };

const commandOf = (name, value) => ({
  kind: 'commands',
  version: 1,
  commands: [{ name, argument: encodeValue(value), session: '', number: 0, floor: 0 }],
});

describe.each(strictKinds)('the messages of a %s', (_kind, Numbers) => {
  const Relay = relayOn(Numbers);

  test('have one outcome each, and a refused one has changed nothing', async () => {
    const { at, done, notes, statusOf } = await startRelay(Relay);
    const posts = [
      { payload: 'hello', to: to1 },
      { payload: 'never sent', to: to1, fails: true },
      { payload: 'rejects', to: to1 },
      { payload: 'throws', to: to1 },
      { payload: 'a name', to: to1, member: 'misspelt' },
      { payload: 1, to: to1, member: 'outside' },
      { payload: 'a machine', to: to1, member: 'stranger' },
      { payload: 'a group', to: { groupIdx: 7 } },
      { payload: 'itself' },
    ];
    await done(Promise.all(posts.map((post) => at(0).post(post))));
    expect(await notes(1)).toEqual(['took hello']);
    expect((await notes(0)).toSorted()).toEqual([
      '1: refused UNKNOWN_NAME',
      'a group: refused UNKNOWN_GROUP',
      'a machine: refused UNKNOWN_STATE_MACHINE',
      'a name: refused UNKNOWN_NAME',
      'hello: done 5',
      'itself: done 6',
      'rejects: refused NO 7',
      'throws: refused COMMAND_FAILED',
      'took itself',
    ]);
    expect(statusOf(0)).toMatchObject({ messages: 0, deadLetters: 0 });
  });

  test('go round a ring of full outboxes', async () => {
    const { at, done, failure, notes, statusOf, cluster } = await startRelay(Relay);
    await done(Promise.all([at(0).limit(3), at(1).limit(3)]));
    const posts = [0, 1].flatMap((from) =>
      range(6).map(() => failure(at(from).post({ member: 'ring', payload: 9, to: to1 }))),
    );
    const refused = (await cluster.complete(Promise.all(posts))).filter(
      (each) => each?.code === 'BACKLOG_FULL',
    );
    expect(refused.length).toBeGreaterThan(0);
    expect([...(await notes(0)), ...(await notes(1))]).toEqual(
      range(12 - refused.length).map(() => 'arrived'),
    );
    expect([statusOf(0).messages, statusOf(1).messages]).toEqual([0, 0]);
  });
});

describe('messages', () => {
  const Relay = relayOn(MemoryNumbers);

  test('without a continuation become dead letters if they are refused', async () => {
    const { cluster, at, done, notes } = await startRelay(Relay);
    await done(
      Promise.all(['fine', 'rejects'].map((payload) => at(0).post({ member: 'quiet', payload, to: to1 }))),
    );
    expect(await notes(1)).toEqual(['took fine']);
    const admin = cluster.node(1).machineAdmin(1);
    const outcome = { status: 'refused', code: 'NO', details: 7 };
    expect(await done(admin.deadLetters())).toMatchObject([
      { kind: 'message', name: 'quiet', payload: 'rejects', outcome },
    ]);
    expect(await done(admin.retryDeadLetters([1]))).toEqual({ removed: [], failed: [1] });
  });

  test('go to the group of their key, and a wrong address or payload fails the command that sends', async () => {
    const { at, done, failure, notes } = await startRelay(Relay);
    const key = ['a', 'b', 'c', 'd'].find((each) => groupOfKey(each, 2) === 1);
    await done(at(0).post({ member: 'keyed', payload: 'by key', to: { key } }));
    expect(await notes(1)).toEqual(['took by key']);
    for (const [post, message] of [
      [{ member: 'keyed' }, /keyed.send takes \{ key \}.*spread over 2 groups/],
      [{ to: { key } }, /a key needs `static groups` in Relay/],
      [{ to: { groupIdx: -1 } }, /takes \{ groupIdx \}/],
      [{ to: 1 }, /takes \{ groupIdx \}/],
      [{ payload: 'x'.repeat(2 ** 18) }, /payload/],
    ])
      expect(await failure(at(0).post(post))).toMatchObject({
        code: 'COMMAND_FAILED',
        message: expect.stringMatching(message),
      });
  });

  test('are the only way to an internal command', async () => {
    const { at, failure } = await startRelay(Relay);
    expect(await failure(at(0).take('forged'))).toMatchObject({ code: 'UNKNOWN_NAME' });
  });

  test('that wait when their group is destroyed end as unknown, and its successor executes only later ones', async () => {
    const { cluster, at, done, notes, create } = await startRelay(Relay);
    await create(5, [3]);
    await done(at(0).post({ payload: 'first', to: to5 }));
    expect(await notes(5)).toEqual(['took first']);
    cluster.crash(3);
    await done(at(0).post({ payload: 'second', to: to5 }));
    await cluster.complete(cluster.node(1).destroyGroup(5, { timeoutMs: 600_000 }), 600_000);
    await cluster.advance(3_000);
    await create(5, [1, 2]);
    await done(at(0).post({ payload: 'third', to: to5 }));
    expect(await notes(5)).toEqual(['took third']);
    expect(await notes(0)).toEqual(['first: done 5', 'second: unknown destroyed', 'third: done 5']);
  });

  test('that are sent after their group was destroyed are not in doubt', async () => {
    const { cluster, at, done, notes, create } = await startRelay(Relay);
    const destroy = async () => (await done(cluster.node(1).destroyGroup(5)), cluster.advance(1_000));
    const post = async (payload) => (await done(at(0).post({ payload, to: to5 })), cluster.advance(1_000));
    await create(5);
    await post('first');
    await destroy();
    await create(5);
    await post('second');
    await destroy();
    await post('third');
    expect(await notes(0)).toEqual(['first: done 5', 'second: done 6', 'third: refused UNKNOWN_GROUP']);
  });

  test('to a group that a restore has left out do not wait for ever', async () => {
    const { cluster, at, done, notes } = await startRelay(Relay);
    const bind = { kind: 'channel', version: 1, to: { ...to5, smId: 1 }, step: 'bind', life: 1 };
    await done(at(0).limit(99));
    const values = [commandOf('post', { payload: 'lost', to: to5 }), bind];
    await done(
      cluster.node(1).batchPropose(
        0,
        values.map((each) => encodeEntry(each, cluster.random)),
        1,
      ),
    );
    expect(await notes(0)).toEqual(['lost: unknown destroyed']);
  });

  test("go round a stalled replica on their sender's leader", async () => {
    const stalled = new Set();
    class Frail extends Relay {
      execute(value, context) {
        if (stalled.has(this)) throw new Error('the disk is broken');
        return super.execute(value, context);
      }
    }
    const made = new Map();
    const stateMachines = (groupIdx, nodeId) => [
      made.set(`${nodeId}/${groupIdx}`, new Frail()).get(`${nodeId}/${groupIdx}`),
    ];
    const { cluster, leader, follower, at, done, failure } = await startRelay(Frail, { stateMachines });
    stalled.add(made.get(`${leader.nodeId}/1`));
    await failure(at(1, follower).limit(99));
    await cluster.advance(3_000);
    expect(leader.status().groups[1].state).toBe('stalled');
    await done(at(0).post({ payload: 'hello', to: to1 }));
    await cluster.advance(3_000);
    expect(await done(at(0).all())).toMatchObject({ '0000': 'hello: done 5' });
  });

  test('get their turn while callers wait for room in the group of the receiver', async () => {
    const { cluster, at, done } = await startRelay(Relay, { voters: 1, node: { tuning: { maxPending: 2 } } });
    await done(at(1).limit(99));
    let isOver = false;
    const crowd = range(8).map(async () => {
      // oxlint-disable-next-line no-unmodified-loop-condition
      while (!isOver) await cluster.node(1).propose(1, Buffer.from('x'), 0, { waitForRoom: true });
    });
    await done(at(0).post({ payload: 'hello', to: to1 }));
    await cluster.advance(200);
    expect(await done(at(0).all())).toMatchObject({ '0000': 'hello: done 5' });
    isOver = true;
    await done(Promise.all(crowd));
  });

  test('whose outcomes do not fit into one entry get them one by one', async () => {
    class Wordy extends Relay {
      take = this.internal(() => 'x'.repeat(3_000));
      letter = this.message(
        () => Wordy,
        'take',
        ({ value }) => this.note(value.length),
      );
      both = this.command(() => void [this.letter.send(1, to1), this.letter.send(2, to1)]);
    }
    const { at, done, notes } = await startRelay(Wordy, { node: { tuning: { valueBytesMax: 4_096 } } });
    await done(at(0).both());
    expect(await notes(0)).toEqual([3_000, 3_000]);
  });

  test('to an internal command that came without a version wait until its group has the code', async () => {
    class More extends Relay {
      fresh = this.internal(() => 'new');
      eager = this.message(() => More, 'fresh', this.noted);
      hurry = this.command(() => void this.eager.send('early', { groupIdx: 6 }));
    }
    const run = await startRelay(Relay);
    const { at, done, notes, create } = run;
    await create(5, [1]);
    await create(6, [2]);
    await done(Promise.all([at(5).limit(99), at(6).limit(99)]));
    await deploy(run, More, [1]);
    await done(at(5).hurry());
    expect(await notes(5)).toEqual([]);
    await deploy(run, More, [2]);
    expect(await notes(5)).toEqual(['early: done new']);
  });

  test('end the pause that a backup of an earlier release has left in the state', async () => {
    const { cluster, leader, at, done, notes } = await startRelay(Relay);
    await done(at(1).limit(99));
    const { gid } = leader.status().groups[1];
    const entry = { kind: 'pause', version: 1, id: 'backup', forMs: 3_600_000, gid: gid + 1 };
    await done(leader.propose(1, encodeEntry(entry, cluster.random), 1));
    await done(at(0).post({ payload: 'restored', to: to1 }));
    expect(await notes(1)).toEqual(['took restored']);
  });

  test('that wait for long show in the status, and leave no timer behind when their node closes', async () => {
    const { cluster, at, done, create, statusOf } = await startRelay(Relay);
    await create(5, [3]);
    cluster.crash(3);
    await cluster.waitForLeaders();
    await done(at(0).post({ payload: 'waits', to: to5 }));
    await cluster.advance(25_000);
    expect(statusOf(0).stuckChannels).toBeUndefined();
    await cluster.advance(10_000);
    expect(statusOf(0).stuckChannels).toEqual([{ ...to5, smId: 1, waiting: 1, code: 'UNAVAILABLE' }]);
    await cluster.stop(cluster.leaderOf(0).nodeId);
    cluster.crash(cluster.nodes[0].nodeId);
    await cluster.advance(5);
    expect(cluster.clock.nextMs()).toBeUndefined();
  });

  test('wait until the receiver has the version of their sender', async () => {
    class V2 extends Relay {
      static version = 2;
      static previous = Relay;
      take = this.internal((text) => this.note(`version 2 took ${text}`));
    }
    const run = await startRelay(Relay, { node: { holdUpgrades: true } });
    const { cluster, at, done, notes, statusOf } = run;
    await done(Promise.all([at(0).limit(99), at(1).limit(99)]));
    await deploy(run, V2);
    await done(cluster.node(1).machineAdmin(1).upgrade());
    await done(at(0).post({ payload: 'new', to: to1 }));
    expect(await notes(1)).toEqual([]);
    expect(statusOf(0).messages).toBe(1);
    await done(cluster.node(1).machineAdmin(1, to1).upgrade());
    expect(await notes(1)).toEqual(['version 2 took new']);
  });

  test('to another class with the same smId do not wait for a version', async () => {
    class Other extends MemoryNumbers {
      take = this.internal(() => 'taken');
    }
    class V2 extends Relay {
      static version = 2;
      letter = this.message(() => Other, 'take', this.noted);
    }
    const stateMachines = (groupIdx) => [groupIdx === 0 ? new V2() : new Other()];
    const { at, done, notes } = await startRelay(V2, { stateMachines });
    await done(at(0).post({ payload: 'hello', to: to1 }));
    expect(await notes(0)).toEqual(['hello: done taken']);
  });
});
