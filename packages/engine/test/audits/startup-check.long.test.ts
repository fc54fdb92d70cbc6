/** What a process finds out about the hash and the snapshots of its own code. */

import { Readable } from 'node:stream';
import { json } from 'node:stream/consumers';
import { describe, expect, test } from '@jest/globals';
import { Bank, hashed, InMemory } from './accounts.ts';

const Hashed = hashed(InMemory);

class Misreads extends Hashed {
  async loadSnapshot(_, bytes) {
    this.cents = (await json(bytes)) - 1;
  }
}

class Miswrites extends Hashed {
  beginSnapshot() {
    return { bytes: Readable.from([Buffer.from('0')]), abort() {} };
  }
}

class Fails extends Hashed {
  async loadSnapshot(groupIdx, bytes) {
    await super.loadSnapshot(groupIdx, bytes);
    return false;
  }
}

class DoesNotWait extends Hashed {
  loadSnapshot(groupIdx, bytes) {
    void super.loadSnapshot(groupIdx, bytes);
  }
}

class Throws extends InMemory {
  stateHash() {
    throw new Error('a secret');
  }
}

const paid = async (Class, options) => {
  const bank = await Bank.start(Class, options);
  await bank.pay();
  return bank;
};

const getsReady = (bank, nodeId) => bank.cluster.clock.runUntil(() => bank.isReady(nodeId), 10_000);

describe.each([
  ['a single node', 1],
  ['the third of three nodes', 3],
])('%s', (_, voters) => {
  test.each([
    [Misreads, 'another stateHash'],
    [Miswrites, 'another stateHash'],
    [Fails, 'throws when it loads'],
    [DoesNotWait, 'throws when it loads'],
  ])('makes no checkpoint with %p, and the previous code finds everything', async (Class, why) => {
    // A checkpoint is due at the start.
    const bank = await paid(Hashed, { voters });
    for (let start = 0; start < 2; start++) {
      await bank.restart(voters, Class, { tuning: { checkpointEveryInstances: 1 } });
      await bank.cluster.advance(20_000);
      expect(bank.cluster.node(voters).status().notices.join()).toContain(why);
      expect(await bank.balances()).toEqual(Array(voters).fill(99));
      expect(bank.cluster.node(voters).listCheckpoints(0)).toEqual([]);
    }
    await bank.restart(voters);
    expect(await getsReady(bank, voters)).toBe(true);
    expect([await bank.balances(), bank.forks]).toEqual([Array(voters).fill(99), []]);
  });

  test('makes its checkpoint once a load that has thrown succeeds', async () => {
    let isSetUp = false;
    const bank = await paid(Hashed, { voters });
    class Late extends Hashed {
      async loadSnapshot(groupIdx, bytes) {
        if (!isSetUp) throw new Error('not yet');
        await super.loadSnapshot(groupIdx, bytes);
      }
    }
    await bank.restart(voters, Late, { tuning: { checkpointEveryInstances: 1 } });
    const node = bank.cluster.node(voters);
    await bank.cluster.until('the test fails', () => node.status().notices.length > 0, 60_000);
    isSetUp = true;
    await bank.cluster.until('it has a checkpoint', () => node.listCheckpoints(0).length > 0, 60_000);
    expect(node.status().notices).toEqual([]);
  });

  test.each([
    ['the class has no hash', InMemory, {}],
    ['there are no checkpoints', Hashed, { checkpoints: false }],
    [
      'the snapshot is large',
      class extends Hashed {
        beginSnapshot() {
          return { bytes: Readable.from(Array(17).fill(Buffer.alloc(1 << 20, ' '))), abort() {} };
        }
      },
      {},
    ],
    [
      'the snapshot throws',
      class extends Hashed {
        beginSnapshot() {
          throw new Error('not now');
        }
      },
      {},
    ],
    [
      'the snapshot never ends',
      class extends Hashed {
        beginSnapshot() {
          return { bytes: new Readable({ read() {} }), abort() {} };
        }
      },
      {},
    ],
  ])('loads nothing, and serves, if %s', async (__, Base, more) => {
    let loads = 0;
    const bank = await paid(Hashed, { voters });
    await bank.restart(
      voters,
      class extends Base {
        loadSnapshot() {
          loads++;
        }
      },
      more,
    );
    expect(await getsReady(bank, voters)).toBe(true);
    expect([loads, await bank.balances()]).toEqual([0, Array(voters).fill(99)]);
  });
});

describe('a hash that throws', () => {
  test('fails the startup check until it no longer does, and the status does not quote the error', async () => {
    let isSetUp = false;
    const bank = await paid(Hashed);
    await bank.restart(
      3,
      class extends Hashed {
        stateHash(groupIdx) {
          return isSetUp ? super.stateHash(groupIdx) : Throws.prototype.stateHash();
        }
      },
    );
    expect(await getsReady(bank, 3)).toBe(false);
    expect(bank.whyNotReady(3)).toMatch(/stateHash of .* throws/);
    expect(JSON.stringify(bank.cluster.node(3).status())).not.toContain('a secret');
    isSetUp = true;
    await bank.cluster.until('it is ready', () => bank.isReady(3), 60_000);
    expect(bank.cluster.node(3).status().notices).toEqual([]);
  });

  test.each([1, 3])('leaves a majority of %i nodes ready if they restart together', async (voters) => {
    const bank = await paid(Throws, { voters, groupCount: 6 });
    const { cluster } = bank;
    for (let groupIdx = 1; groupIdx < 6; groupIdx++) await bank.pay(1, 1, groupIdx);
    await cluster.advance(10_000);
    for (const nodeId of cluster.nodeIds) cluster.crash(nodeId);
    await cluster.startAll();
    await cluster.advance(15_000);
    expect(cluster.nodeIds.filter(bank.isReady).length).toBeGreaterThan(voters / 2);
    // A single node has nobody to compare with, so it takes no hash at its start.
    expect(
      cluster.nodes
        .flatMap((node) => node.status().notices)
        .join()
        .includes('throws'),
    ).toBe(voters > 1);
  });
});

describe('a hash', () => {
  test('that is async and takes no slices is compared', async () => {
    class Async extends Hashed {
      async stateHash() {
        return super.stateHash(await Promise.resolve(0));
      }
    }
    const bank = await Bank.start(Async, { answer: () => 'paid' });
    await bank.payWith({ 3: 25 });
    await bank.cluster.until('node 3 reloads', () => bank.told('checkpointInstalled').length > 0, 90_000);
    expect(await bank.balances()).toEqual([99, 99, 99]);
  });

  test('that is slow is named by the status, and decides if the results differ', async () => {
    let bank;
    class Slow extends Hashed {
      async stateHash() {
        await new Promise((resolve) => bank.cluster.clock.setTimer(3_000, resolve));
        return super.stateHash(0);
      }
    }
    bank = await paid(Slow);
    await bank.cluster.advance(90_000);
    const notices = bank.cluster.nodes.flatMap((node) => node.status().notices);
    expect(new Set(notices)).toEqual(new Set([expect.stringMatching(/stateHash of Slow .* too long/)]));
    await bank.payWith({ 3: 25 });
    await bank.cluster.until('node 3 reloads', () => bank.told('checkpointInstalled').length > 0, 60_000);
    expect(await bank.balances()).toEqual([198, 198, 198]);
  });
});
