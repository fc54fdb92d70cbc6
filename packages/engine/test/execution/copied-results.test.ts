/** What a caller in the node's own process gets of a result. */

import { expect, test } from '@jest/globals';
import { StateMachine } from '@gaios/sm-base';
import { TestCluster } from '@gaios/testkit/cluster';

const start = async (state: object) => {
  class Bank extends StateMachine {
    smId = 1;
    execute(value) {
      return state.deposit?.() ?? value;
    }
    query() {
      return state;
    }
  }
  const cluster = await TestCluster.start({ voters: 1, stateMachines: () => [new Bank()] });
  const propose = (options?) => cluster.node(1).propose(0, Buffer.from('hi'), 1, options);
  return { cluster, propose, read: () => cluster.complete(cluster.node(1).read(0, 1)) };
};

test('each caller gets an instance as it was after its own operation', async () => {
  class Account {
    cents = 0;
    deposit() {
      this.cents += 10;
      return this;
    }
  }
  const { cluster, propose, read } = await start(new Account());
  const answers = await cluster.complete(Promise.all([propose(), propose()]));
  expect(answers.map(({ result }) => result instanceof Account && result.cents)).toEqual([10, 20]);
  answers[1].result.cents = 0;
  expect((await read()).result.cents).toBe(20);
});

test('an instance with private fields fails its own call, and the next call works', async () => {
  class Account {
    #cents = 0;
    deposit() {
      return (this.#cents += 10) === 10 ? this : this.#cents;
    }
  }
  const { cluster, propose, read } = await start(new Account());
  const lost = { code: 'RESULT_LOST', message: expect.stringContaining('the class Account') };
  expect(await cluster.complete(Promise.allSettled([propose(), propose()]))).toMatchObject([
    { reason: { ...lost, outcome: 'executed' } },
    { value: { result: 20 } },
  ]);
  await expect(read()).rejects.toMatchObject(lost);
});

test.each([false, true])(
  'a handle refuses an instance with private fields at once (frozen: %s)',
  async (isFrozen) => {
    class Account {
      #cents = 0;
      deposit() {
        return (this.#cents += 10) > 0 && this;
      }
    }
    const { cluster } = await start(isFrozen ? Object.freeze(new Account()) : new Account());
    const handle = cluster.node(1).stateMachine(1);
    const calls = Promise.allSettled([handle.propose(Buffer.from('hi')), handle.read(undefined)]);
    const [{ reason: proposed }, { reason: read }] = await cluster.complete(calls);
    expect(proposed).toMatchObject({ code: 'RESULT_LOST', outcome: 'executed' });
    expect(proposed.message).toContain('must be plain data');
    expect(read).toMatchObject({ code: 'NOT_ENCODABLE', retryable: false });
    expect(read.message).toContain('Account');
    expect(proposed.message + read.message).not.toContain('freeze');
  },
);

test('a repeated request gets a Buffer, as the first one did', async () => {
  const { cluster, propose } = await start({});
  const options = { requestId: { clientId: 'ann', number: 1 } };
  const answers = [await cluster.complete(propose(options)), await cluster.complete(propose(options))];
  expect(answers.map(({ result }) => result.toString())).toEqual(['hi', 'hi']);
});
