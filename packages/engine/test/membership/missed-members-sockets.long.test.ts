/** Who may connect to a voter that has missed a change of the members, with real sockets and real disks. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { freePort } from '../../../../test/support/ports.ts';
import { Node, type NodeOptions } from '../../../node/src/index.ts';
import { Counter, COUNTER, text } from '@gaios/test-harness/machines';
import { until } from '@gaios/test-harness/sockets';
import { Authority } from '@gaios/test-harness/certificates';

const LONG_MS = 120_000;
const CALL = { timeoutMs: 30_000 };
const authority = new Authority();

const credentials = {
  'a secret': () => ({ secret: 'a secret that all nodes share' }),
  certificates: (nodeId) => ({ tls: authority.node(nodeId) }),
  'certificates of hosts': (nodeId) => ({ tls: authority.node(nodeId, ['IP:127.0.0.1']) }),
};

let directory: string;
let ports: number[];
let credentialsOf: (nodeId: number) => Partial<NodeOptions>;
const running = new Set<Node>();

const at = (nodeId: number) => ({ nodeId, address: `127.0.0.1:${ports[nodeId - 1]}` });
const initialVoters = () => [1, 2, 3].map(at);

const boot = async (nodeId: number, more: Partial<NodeOptions> = {}): Promise<Node> => {
  const node = await Node.run({
    nodeId,
    nodes: nodeId <= 3 ? initialVoters() : [...initialVoters(), { ...at(nodeId), role: 'learner' }],
    dataDir: join(directory, `${nodeId}`),
    stateMachines: () => [new Counter()],
    ...credentialsOf(nodeId),
    ...more,
  });
  running.add(node);
  return node;
};

const write = (node: Node) => node.propose(0, text('+'), COUNTER, CALL);
const peerOf = (node: Node, nodeId: number) => node.status().peers.find((peer) => peer.nodeId === nodeId);

/** Returns the nodes 1 and 2. */
const bootstrapAndStopThree = async (): Promise<Node[]> => {
  const [one, two, three] = await Promise.all([1, 2, 3].map((nodeId) => boot(nodeId)));
  await write(three);
  await three.close();
  return [one, two];
};

/** Returns node 4, which is the only one that still runs. */
const replaceTwoByFour = async (): Promise<Node> => {
  const [one, two] = await bootstrapAndStopThree();
  const four = await boot(4);
  const { version } = await one.changeMember(0, 2, at(4), CALL);
  await four.waitFor({ groupIdx: 0, executedUpTo: version });
  await two.close();
  await one.close();
  return four;
};

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'gaios-missed-'));
  ports = await Promise.all([1, 2, 3, 4, 5, 6].map(freePort));
  credentialsOf = credentials['a secret'];
});

afterEach(async () => {
  await Promise.all([...running].map((node) => node.close()));
  running.clear();
  rmSync(directory, { recursive: true, force: true });
}, LONG_MS);

test.each(['a secret', 'certificates'])(
  'with %s, it serves together with the nodes by which three have grown to five',
  async (name) => {
    credentialsOf = credentials[name];
    const [one, two] = await bootstrapAndStopThree();
    const added = await Promise.all([4, 5].map((nodeId) => boot(nodeId)));
    for (const { nodeId } of added) await one.addMember(0, nodeId, at(nodeId).address, CALL);
    await Promise.all([one.close(), two.close()]);
    const three = await boot(3);
    for (const node of [...added, three]) await write(node);
    expect(three.showMembership(0).members).toHaveLength(5);
  },
  LONG_MS,
);

test(
  'with certificates of hosts, it refuses a new member until its options name that member',
  async () => {
    credentialsOf = credentials['certificates of hosts'];
    const four = await replaceTwoByFour();
    const unaware = await boot(3);
    await until('node 4 is refused', () => peerOf(four, 3)?.state === 'refused');
    expect(peerOf(four, 3)?.reason).toBe(
      "node 4 is unknown to node 3, and its certificate has only hosts: add it to that node's `nodes`",
    );
    await unaware.close();
    await write(await boot(3, { nodes: [1, 3, 4].map(at) }));
  },
  LONG_MS,
);

test(
  'a voter that has moved, too, dials the nodes in its options, and stops dialling those that are no members',
  async () => {
    await replaceTwoByFour();
    const moved = { nodeId: 3, address: at(6).address };
    const three = await boot(3, { nodes: [at(1), moved, at(4), at(5)] });
    await write(three);
    expect(peerOf(three, 4)?.state).toBe('up');
    await until('node 5 is no peer', () => peerOf(three, 5) === undefined);
  },
  LONG_MS,
);

test(
  'a node of another cluster with the same name and secret is refused, although the options name it',
  async () => {
    await Promise.all((await bootstrapAndStopThree()).map((node) => node.close()));
    const nodes = [at(3), at(4)];
    const [former, foreign] = await Promise.all(
      [3, 4].map((nodeId) => boot(nodeId, { nodes, dataDir: join(directory, `foreign-${nodeId}`) })),
    );
    await write(foreign);
    await former.close();
    const three = await boot(3, { nodes: [...initialVoters(), at(4)] });
    await until('node 3 has dialled node 4', () => peerOf(three, 4)?.state === 'refused');
    expect(peerOf(three, 4)?.reason).toMatch(/^node 4 is not among the peers of node 3\./);
  },
  LONG_MS,
);

test(
  'a node that was removed while it was down is told so',
  async () => {
    const [one, two] = await bootstrapAndStopThree();
    await one.removeMember(0, 3, CALL);
    await write(two);
    await Promise.all([one.close(), two.close()]);
    await Promise.all([boot(1), boot(2)]);
    const three = await boot(3);
    await until('node 3 is refused twice', () => three.status().notices.length === 2);
    for (const notice of three.status().notices) expect(notice).toContain('node 3 is removed');
    await expect(three.readBarrier(0, { consistency: 'local' })).rejects.toMatchObject({
      code: 'NOT_A_MEMBER',
    });
  },
  LONG_MS,
);

test(
  'adding a node of another cluster says who refuses the connection, and why',
  async () => {
    const [one, four] = await Promise.all(
      [1, 4].map((nodeId) =>
        boot(nodeId, { nodes: [at(nodeId)], bootstrap: true, ports: { trustsBootstrap: true } }),
      ),
    );
    await Promise.all([one, four].map(write));
    await one.addLearner(0, 4, at(4).address, CALL);
    await until('node 4 refuses', () => peerOf(one, 4)?.state === 'refused');
    await expect(one.addMember(0, 4, at(4).address, { timeoutMs: 2_000 })).rejects.toThrow(
      /node 4 belongs to a different cluster: \d+, not \d+\). The node at that address may belong to a different cluster/,
    );
  },
  LONG_MS,
);
