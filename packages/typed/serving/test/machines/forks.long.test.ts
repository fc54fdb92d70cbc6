/** The default comparison of machines: what it finds, what it lets pass, and how long a fork is known. */

import { describe, expect, test } from '@jest/globals';
import { SnapshotStateMachine, unchecked } from '../../../../node/src/index.ts';
import { StrictSqliteMachine } from '../../../sm-sqlite/src/index.ts';
import { everywhere, NONE, startWallets, StrictWallet as Wallet, withFee } from './wallet.ts';

const oddOne =
  (Odd, Usual = Wallet) =>
  (nodeId) =>
    nodeId === 1 ? Odd : Usual;

const acting = (odd) =>
  class extends Wallet {
    act(what) {
      const value = what === odd ? 1 : 0;
      if (what === 'events') this.emit(value);
      if (what === 'timers') this.alarm.set('', Infinity, value);
      if (what === 'effects') this.mail.add(value);
      if (what === 'state') this.state.cents += value;
      return what === 'replies' ? value : 0;
    }
  };

describe('a difference', () => {
  test.each(['replies', 'events', 'timers', 'effects', 'state'])(
    'in the %s is known to every node within ten seconds',
    async (what) => {
      const { cluster, at, done, forks, group, events } = await startWallets(oddOne(acting(what), acting()));
      await done(at(2).do(what));
      await cluster.until('all know', () => forks().every((fork) => fork === '1 minority reloads'), 10_000);
      expect(group(3).forks[0].text).toMatch(
        `node 1 differs from the majority in the ${what} of machine 1 in group 0`,
      );
      expect(events.map(({ nodeId }) => nodeId)).toEqual([1, 1, 1]);
    },
  );

  test('in a large state is known at the next checkpoint', async () => {
    const node = { tuning: { checkpointEveryInstances: 40 } };
    const { cluster, at, done, forks } = await startWallets(oddOne(withFee(Wallet)), { node });
    await done(Promise.all([at(2).fill(7), at(2).pay(100)]));
    await cluster.advance(10_000);
    expect(forks()).toEqual(NONE);
    for (let count = 0; count < 40; count++) await done(at(2).do());
    await cluster.advance(2_000);
    expect(forks()).toEqual(everywhere('1 code waits'));
  });

  test('in the checkpoints of a machine on bytes is known until checkpoints agree', async () => {
    let odd = 1;
    const classOf = (nodeId) =>
      class extends SnapshotStateMachine {
        smId = 1;
        execute() {}
        beginSnapshot = () => ({ bytes: [Uint8Array.of(Number(nodeId === odd))], abort() {} });
        async loadSnapshot() {}
      };
    const { cluster, done, forks } = await startWallets(classOf);
    await done(cluster.node(2).propose(0, Uint8Array.of(1), 1));
    await done(cluster.node(2).checkpoint(0));
    await cluster.advance(1_000);
    expect(forks()).toEqual(everywhere('1 minority serves'));
    odd = 0;
    await done(cluster.node(2).checkpoint(0));
    await cluster.advance(5_000);
    expect(forks()).toEqual(NONE);
  });

  test('without a majority stops no replica, until the others take the state of one', async () => {
    const classOf = (nodeId) =>
      class extends Wallet {
        fee = () => nodeId;
      };
    const { cluster, at, done, forks, balances, resolve } = await startWallets(classOf);
    await done(at(2).pay(100));
    await cluster.advance(10_000);
    expect(forks()).toEqual(everywhere('1 split serves,2 split serves,3 split serves'));
    expect(await done(at(3).balance({ consistency: 'local' }))).toBe(1_897);
    await resolve(3, [1, 2]);
    expect([forks(), balances()]).toEqual([NONE, [1_897, 1_897, 1_897]]);
  });

  test('between the only two nodes that are up is known, and the third decides it', async () => {
    const { cluster, at, done, forks, deploy } = await startWallets(oddOne(withFee(Wallet)));
    await cluster.stop(3);
    await done(at(2).pay(100));
    await cluster.advance(10_000);
    expect(forks()).toEqual(['1 split serves,2 split serves', '1 split serves,2 split serves']);
    await deploy(3);
    await cluster.advance(10_000);
    expect(forks().slice(1)).toEqual(['1 code waits', '1 code waits']);
  });
});

test.each([
  ['equal', () => Wallet],
  ['forked', oddOne(withFee(Wallet))],
])('an idle group of %s replicas is silent', async (_, classOf) => {
  const node = { tuning: { checkpointEveryMs: 1_000, checkpointRestMs: 0 } };
  const { cluster, at, done, group } = await startWallets(classOf, { node });
  await done(at(2).pay(100));
  await cluster.advance(10_000);
  await done(at(2).pay(100));
  await cluster.advance(10_000);
  const before = group(1).chosenUpTo;
  await cluster.advance(60_000);
  expect(group(1).chosenUpTo).toBe(before);
});

describe('no alarm is raised by', () => {
  const rolling = async ({ cluster, at, done, deploy, events, forks }, Next, between = async () => {}) => {
    for (const nodeId of [1, 2, 3]) {
      await done(at(2).pay(1));
      await between(nodeId);
      await deploy(nodeId, Next);
      await done(at(2).pay(1));
      await cluster.advance(6_000);
    }
    await done(at(2).pay(1));
    await between(0);
    await cluster.advance(10_000);
    return [events, forks()];
  };

  test.each([0, 7])('a new version that migrates, with %i MiB', async (count) => {
    class Next extends Wallet {
      static version = 2;
      static previous = Wallet;
      static migrate = (old) => ({ ...old, currency: 'EUR' });
      state = { currency: 'EUR', cents: 2_000, filler: [] };
      pay = this.command(unchecked(), (cents) => ({ left: (this.state.cents -= cents) }));
    }
    const world = await startWallets(() => Wallet);
    await world.done(world.at(2).fill(count));
    // Node 1 replays the whole log under the new class. The others load a snapshot.
    const between = (nodeId) => nodeId !== 1 && world.done(world.cluster.node(2).checkpoint(0));
    expect(await rolling(world, Next, between)).toEqual([[], NONE]);
  });

  test('a migration of a database that shows in replies', async () => {
    const onSqlite = (...more) =>
      class extends StrictSqliteMachine {
        static smId = 1;
        migrations = ['CREATE TABLE paid (cents INTEGER)', ...more];
        pay = this.command(unchecked(), (cents) =>
          this.database.get('INSERT INTO paid (cents) VALUES (?) RETURNING *', cents),
        );
      };
    const First = onSqlite();
    const world = await startWallets(() => First);
    const Next = onSqlite(
      "ALTER TABLE paid ADD note TEXT DEFAULT ''; CREATE INDEX cents ON paid (cents); ANALYZE",
    );
    expect(await rolling(world, Object.assign(Next, { version: 2, previous: First }))).toEqual([[], NONE]);
  });
});

test('a row that differs in a database is found', async () => {
  const classOf = (nodeId) =>
    class extends StrictSqliteMachine {
      static smId = 1;
      migrations = ['CREATE TABLE paid (cents INTEGER)'];
      pay = this.command(() => void this.database.run('INSERT INTO paid VALUES (?)', Number(nodeId === 1)));
    };
  const { cluster, at, done, events } = await startWallets(classOf);
  await done(at(2).pay());
  await cluster.advance(10_000);
  expect(new Set(events.map(({ nodeId }) => nodeId))).toEqual(new Set([1]));
});

test('a node reloads only from another member, and only if the group has checkpoints', async () => {
  const { cluster, done, group } = await startWallets(() => Wallet, { node: { checkpoints: false } });
  const codes = [1, 9, 2].map((from) =>
    cluster
      .node(1)
      .reloadState(0, from)
      .catch(({ code }) => code),
  );
  expect(await done(Promise.all(codes))).toEqual([
    'INVALID_ARGUMENT',
    'UNKNOWN_MEMBER',
    'CHECKPOINT_NOT_OFFERED',
  ]);
  expect(group(1).state).toBe('running');
});
