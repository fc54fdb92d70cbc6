/**
 * `node cancelling.mjs CLIENT NODES` takes two checkouts, and runs on virtual time. In a busy group, the client cancels payments,
 * reads, and pays again if it does not see a payment. It prints how often each payment was made. Any other failure ends it.
 */

const [ofClient, ofNodes] = process.argv.slice(2);
const load = (checkout, name, entry = 'index') => import(`${checkout}/packages/${name}/dist/${entry}.js`);
const { connect } = await load(ofClient, 'client');
const { TestCluster } = await load(ofNodes, 'testkit', 'cluster');
const { StateMachine } = await load(ofNodes, 'sm-base');

const sleep = (ms) => new Promise((resolve) => cluster.clock.setTimer(ms, resolve));

class Payments extends StateMachine {
  smId = 1;
  times = new Map();
  execute(value) {
    const name = Buffer.from(value).toString();
    this.times.set(name, this.query(name) + 1);
    return sleep(50);
  }
  query(name) {
    return this.times.get(name) ?? 0;
  }
}

const cluster = await TestCluster.start({ clients: { expose: [1] }, stateMachines: () => [new Payments()] });
const { clock, clientNetwork, random } = cluster;
const ports = { clock, random: random.fork(), openSocket: clientNetwork.opener('payer') };
const payer = (await cluster.complete(connect(clientNetwork.urlOf(1), { ports }))).stateMachine(1);
await cluster.complete(payer.propose(Buffer.from('first')));

const rivals = { isOver: false };
const done = [];
for (let count = 0; count < 20; count++) {
  const handle = (await cluster.connect()).stateMachine(1);
  const keepBusy = async () => {
    while (!rivals.isOver) await handle.propose(Buffer.from('other'));
  };
  done.push(keepBusy());
}
await cluster.advance(3_000);

const pay = async (name) => {
  const own = new AbortController();
  clock.setTimer(100, () => own.abort());
  try {
    await payer.propose(Buffer.from(name), { signal: own.signal });
  } catch (error) {
    if (error.code !== 'ABORTED') throw error;
    if (error.outcome === 'not-executed' || (await payer.read(name)) === 0)
      await payer.propose(Buffer.from(name));
  }
};
const names = ['a', 'b', 'c', 'd'];
for (const name of names) await cluster.complete(pay(name));
rivals.isOver = true;
await cluster.complete(Promise.all(done));
await cluster.advance(11_000);
console.log(JSON.stringify(await cluster.complete(Promise.all(names.map((name) => payer.read(name))))));
await cluster.close();
