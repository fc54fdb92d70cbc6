/** A node with `discover` that counts in three groups, written against 0.9.0. It hands over and exits at SIGTERM. */

const [checkout, options] = process.argv.slice(2);
const { Node, StateMachine } = await import(`${checkout}/packages/node/dist/engine.js`);

class Counter extends StateMachine {
  smId = 1;
  count = 0;
  execute() {
    return ++this.count;
  }
}

const node = await Node.run({
  groupCount: 3,
  timeoutMs: 30_000,
  stateMachines: () => [new Counter()],
  ...JSON.parse(options),
});
process.on('message', (groupIdx) => {
  void node
    .stateMachine(1, { groupIdx })
    .propose(Uint8Array.of(1))
    .catch(String)
    .then((result) => process.send(result));
});
process.on('SIGTERM', () => void node.close().then(() => process.exit(0)));
process.on('disconnect', () => process.exit(1)).send(node.status().version);
