/** With `discover`, the nodes that a rollout without disks leaves behind hold up no version, release or purge. Virtual time. */

import { afterEach, expect, test } from '@jest/globals';
import { MemoryDisk, MemoryLogStorage, MemoryVolume, SeededRandom, VirtualClock } from '@gaios/testkit';
import { Node, SnapshotStateMachine } from 'gaios';
import { ABORT_START } from 'gaios/internal';
import { asClasses, counter, release } from '../../packages/typed/serving/test/releases/fleet.ts';
import { AddressedNetwork } from '../src/identity/network.ts';

const REPLACE_AFTER_MS = 120_000;

class Tally extends SnapshotStateMachine<number> {
  smId = 2;
  total = 0;
  execute() {
    return ++this.total;
  }
  beginSnapshot() {
    const copy = Buffer.from(`${this.total}`);
    return {
      // oxlint-disable-next-line typescript/require-await -- the port wants an asynchronous iterator
      bytes: (async function* () {
        yield copy;
      })(),
      abort: () => {},
    };
  }
  async loadSnapshot(_groupIdx, bytes) {
    for await (const piece of bytes) this.total = Number(Buffer.from(piece).toString());
  }
}

class NewTally extends Tally {
  static version = 2;
}

const ON_BYTES = [Tally, NewTally].map((Class) => ({ stateMachines: () => [new Class()] }));

let site;
afterEach(() => [...site.pods].forEach(site.kill));

/** Each pod has an address of its own, and an empty disk unless it is given one. */
const begin = async (code) => {
  const [clock, random] = [new VirtualClock(), new SeededRandom(1)];
  const network = new AddressedNetwork(clock, random, () => {});
  const pods = new Set();
  let hosts = 0;

  const until = async (what, condition, limitMs = 60_000) => {
    const fromMs = clock.monotonicMs();
    while (!condition()) {
      if (clock.monotonicMs() > fromMs + limitMs) throw new Error(`not within ${limitMs} ms: ${what}`);
      await clock.advance(50);
    }
  };
  const complete = async (work) => {
    let isDone = false;
    const settled = work.finally(() => (isDone = true));
    settled.catch(() => {});
    await until('the call has ended', () => isDone);
    return settled;
  };
  const start = async (options, { disk = new MemoryDisk(), volume = new MemoryVolume({ seed: 1 }) } = {}) => {
    const host = `10.0.0.${++hosts}`;
    const pod = { host, address: `${host}:7100`, nodes: [], reaches: () => true, disk, volume, lines: [] };
    const own = { clock: clock.view(), files: volume.open(), transport: network.transport(pod) };
    pods.add(Object.assign(pod, own));
    const discovery = {
      network: {
        resolve: () => Promise.resolve([...pods].map((each) => each.host)),
        isOwn: (ip) => ip === host,
        listen: (_address, answer) => Promise.resolve(void (pod.answer = answer)),
        ask: (address, question) =>
          Promise.resolve().then(() => [...pods].find((each) => each.address === address).answer(question)),
      },
      folder: {
        nodeId: () => disk.nodeId || undefined,
        hasSetAside: () => false,
        hasMet: () => disk.hasMet === true,
        noteMet: () => (disk.hasMet = true),
        open: (nodeId) => MemoryLogStorage.open(disk, { nodeId, clock: own.clock, random: random.fork() }),
      },
      onStop: () => () => {},
    };
    pod.node = await Node.run({
      discover: 'app:7100',
      address: pod.address,
      tuning: { replaceAfterMs: REPLACE_AFTER_MS },
      logger: { log: (level, message) => pod.lines.push(`${level}: ${message}`) },
      ports: { ...own, random: random.fork(), discovery },
      ...options,
    });
    return pod;
  };
  const kill = (pod) => {
    pods.delete(pod);
    pod.clock.stop();
    pod.files.stop();
    pod.disk.crash('kept');
    void pod.transport.close();
  };
  const stop = async (pod) => {
    await complete(pod.node.close());
    kill(pod);
  };
  site = { clock, pods, until, complete, start, kill, stop };
  return complete(Promise.all([1, 2, 3].map(() => start(code))));
};

/** Replaces all but the last of the old nodes, and starts the replacement of that one, too. */
const rollOut = async (old, code) => {
  const fresh = [];
  for (const pod of old) {
    fresh.push(await site.complete(site.start(code)));
    if (pod !== old.at(-1)) await site.stop(pod);
  }
  // Long enough for every wait between two surveys to reach its maximum.
  await site.clock.advance(40_000);
  return fresh.map(({ node }) => node);
};

const groupOn = (node) => node.status().groups[0];

test('a version on bytes is in force as soon as the last old node has gone, and one that returns stalls alone', async () => {
  const old = await begin(ON_BYTES[0]);
  const propose = (node, options = {}) => site.complete(node.propose(0, Buffer.from('x'), 2, options));
  await propose(old[0].node);
  const nodes = await rollOut(old, ON_BYTES[1]);
  await expect(propose(nodes[0], { minVersion: 2 })).rejects.toMatchObject({
    code: 'NOT_DEPLOYED',
    facts: { nodeIds: [old[2].node.nodeId] },
  });

  await site.stop(old[2]);
  await site.until('version 2 is in force', () => groupOn(nodes[0]).versions[0].inForce === 2, 3_000);
  expect(await propose(nodes[1], { minVersion: 2 })).toMatchObject({ result: 2 });
  for (const node of nodes) {
    expect(node.status().absentLearners.toSorted()).toEqual([1, 2, 3]);
    expect([node.readiness().reasons, node.readiness({ forRestart: true }).reasons]).toEqual([[], []]);
  }

  const { node: back } = await site.complete(site.start(ON_BYTES[0], old[0]));
  await site.until('the old node stalls', () => groupOn(back).state === 'stalled');
  expect(back.readiness({ forTraffic: true }).ready).toBe(true);
  // It cannot take the vote of a node that fails.
  site.kill([...site.pods][0]);
  await site.clock.advance(15_000);
  expect(groupOn(nodes[1]).members.find(({ nodeId }) => nodeId === back.nodeId).role).toBe('learner');
  expect(await propose(nodes[1])).toMatchObject({ result: 3 });
}, 60_000);

test('a start that is aborted after the node has joined ends, and leaves the others their votes', async () => {
  const [{ node }] = await begin(ON_BYTES[0]);
  const stop = new AbortController();
  const logger = { log: (_level, message) => message.includes('joins the cluster') && stop.abort('stop') };
  const starting = site.start({ ...ON_BYTES[0], logger, [ABORT_START]: stop.signal });
  await expect(site.complete(starting)).rejects.toBe('stop');
  await site.until('it is absent', () => node.status().absentLearners.includes(4), 5_000);
}, 60_000);

const CHAIN = release(
  counter(10, `static version = 2; static previous = ${counter(1)}; static migrate(old) { return old; }`),
);
const FIRST = release(counter(1));

test.each([
  ['a release', { machines: FIRST }, { machines: release(counter(10)) }],
  ['a version of a class', { stateMachines: asClasses(FIRST) }, { stateMachines: asClasses(CHAIN) }],
  ['the adoption of releases', { stateMachines: asClasses(FIRST) }, { machines: FIRST }],
])(
  '%s takes effect as soon as the last old node has gone',
  async (_name, before, after) => {
    const old = await begin(before);
    const add = (node) => site.complete(node.machine(1).add(1));
    await add(old[0].node);
    const nodes = await rollOut(old, after);
    await site.stop(old[2]);
    await site.until(
      'it has switched',
      () => nodes.every((node) => groupOn(node).machines[0].version > 1),
      3_000,
    );
    expect(await add(nodes[0])).toBe(after.machines === FIRST ? 2 : 11);
    const isAdopted = (node) => ['done', undefined].includes(node.status().releases?.adoption);
    await site.until('no adoption is under way', () => nodes.every(isAdopted), 30_000);
    expect(nodes[0].status().absentLearners).toHaveLength(3);
  },
  60_000,
);

test('a purge erases what it reaches, names the absent node, and ends when that is forgotten; the log stays quiet', async () => {
  const [gone, ...others] = await begin(ON_BYTES[0]);
  const { node, lines } = others[0];
  const { instanceId } = await site.complete(node.propose(0, Buffer.from('secret'), 2));
  await site.complete(site.start(ON_BYTES[0]));
  await site.stop(gone);
  await site.clock.advance(5_000);
  lines.length = 0;
  await site.clock.advance(60_000);
  expect(lines).toEqual([]);

  await expect(site.complete(node.purge())).rejects.toMatchObject({
    code: 'PURGE_INCOMPLETE',
    facts: { problems: [{ nodeId: gone.node.nodeId, reason: expect.stringContaining('has no vote') }] },
  });
  for (const pod of site.pods) expect(groupOn(pod.node).minChosen).toBeGreaterThan(instanceId);
  await site.until(
    'it is repeated',
    () => lines.includes('info: all members are purged'),
    2 * REPLACE_AFTER_MS,
  );
  expect(node.status().notices).toEqual([]);
}, 60_000);
