/** A node for rebalance.long.test.ts. It calls the machines of all groups until its parent tells it to stop. */

import { setTimeout as sleep } from 'node:timers/promises';
import { StrictMachine, Node, reject } from 'gaios';

const anything = { '~standard': { version: 1, vendor: 'test', validate: (value) => ({ value }) } };

/** Takes from each writer only its next number, so a command that is lost or repeated shows at once. */
class Ledger extends StrictMachine {
  static smId = 1;
  state = {};
  append = this.command(anything, ([writer, number]) => {
    if (number !== (this.state[writer] ?? 0) + 1) return reject('OUT_OF_ORDER');
    return (this.state[writer] = number);
  });
  lasts = this.view(() => this.state);
}

const options = JSON.parse(process.argv[2]);
const node = await Node.run({ ...options, stateMachines: () => [new Ledger()] });
const ledgers = Array.from({ length: options.groupCount }, (_, groupIdx) =>
  node.machine(Ledger, { groupIdx }),
);
const stop = new AbortController();
const failures = [];
let writers = [];

const write = async (ledger) => {
  let last = 0;
  while (!stop.signal.aborted) {
    const result = await ledger
      .append([node.nodeId, last + 1])
      .catch((error) => `${error.code}: ${error.message}`);
    if (result === last + 1) last++;
    else failures.push(result);
    await sleep(3_000 * Math.random());
  }
  return last;
};

const orders = {
  write: () => void (writers = ledgers.map(write)),
  stop: async () => {
    stop.abort();
    return { acknowledged: await Promise.all(writers), failures };
  },
  read: () => Promise.all(ledgers.map((ledger) => ledger.lasts())),
  groups: () => node.status().groups.map(({ groupIdx }) => groupIdx),
};

const obey = async (order) => process.send({ answer: await orders[order]() });
process.on('message', (order) => void obey(order));
process.on('disconnect', () => process.exit());
process.send({ answer: node.adminAddress });
