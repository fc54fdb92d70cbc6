/** The engine template, as 0.12.0 writes it, follows docs/upgrading.md under load. */

import { cpSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect } from '@jest/globals';
import { PAUSE_MS, Served } from '@gaios/test-harness/served';
import { ServerProcess } from '@gaios/test-harness/server-process';
import { directory } from '@gaios/test-harness/temporary-folder';
import { groupOfKey } from '../../packages/node/src/index.ts';
import { needs } from '../support/needs.ts';
import { freePorts } from '../support/ports.ts';
import { gaios, killAll, Service, thisCheckout, until } from './processes.ts';
import { buildRelease, COMMITS } from './release.ts';

afterEach(() => Promise.all([ServerProcess.killAll(), killAll()]));

const GROUPS = [0, 1, 2, 3];

/** For each room: the number that each post got, and the last text that a read has seen after it. */
interface Chatted {
  readonly posts: Record<string, [number: number, text: string][]>;
  readonly failures: string[];
}

/** One room in each group. */
const roomsOf = (name: string): string[] =>
  GROUPS.map((groupIdx) => {
    for (let at = 0; ; at++)
      if (groupOfKey(`${name}-${at}`, GROUPS.length) === groupIdx) return `${name}-${at}`;
  });

/** Calls the template's own routes, which make a single attempt. Like a load balancer, it spares the node that restarts. */
class Balancer {
  readonly chatted: Chatted = { posts: {}, failures: [] };
  readonly #port: number;
  readonly #calls = new Set<Promise<unknown>>();
  readonly #chatting: Promise<unknown>;
  #spared = 0;
  #turn = 0;
  #isStopped = false;

  /** Node N listens on `port + N`. */
  constructor(port: number) {
    this.#port = port;
    const failed = (error: unknown) => this.chatted.failures.push(String(error));
    this.#chatting = Promise.all(roomsOf('http').map((room) => this.#chat(room).catch(failed)));
  }

  async without(nodeId: number, body: () => Promise<void>): Promise<void> {
    this.#spared = nodeId;
    await Promise.allSettled(this.#calls);
    await body();
    this.#spared = 0;
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#chatting;
  }

  async ask(nodeId: number, path: string, method = 'GET') {
    const response = await fetch(`http://127.0.0.1:${this.#port + nodeId}/rooms/${path}`, { method });
    if (!response.ok) throw new Error(`${method} ${path} at node ${nodeId}: ${await response.text()}`);
    return response.json();
  }

  async #chat(room: string): Promise<void> {
    const posts = (this.chatted.posts[room] = []);
    for (let count = 1; !this.#isStopped; count++) {
      const { number } = await this.#askNext(`${room}?user=bob&text=${count}`, 'POST');
      posts.push([number, (await this.#askNext(room)).messages.at(-1)?.text]);
      await sleep(PAUSE_MS);
    }
  }

  #askNext(path: string, method?: string) {
    const nodeIds = [1, 2, 3].filter((nodeId) => nodeId !== this.#spared);
    const call = this.ask(nodeIds[this.#turn++ % nodeIds.length], path, method);
    this.#calls.add(call);
    return call.finally(() => this.#calls.delete(call));
  }
}

needs('git')(
  'a cluster of 0.12.0 that runs the engine template upgrades node by node, and every call is executed once',
  async () => {
    const release = await buildRelease(COMMITS['0.12.0']);
    const [before, after] = ['before', 'after'].map((name) => join(directory, name));
    await gaios(release, 'init', before, '--template', 'engine', '--gaios', '0.12.0');
    cpSync(before, after, { recursive: true });
    symlinkSync(join(release, 'packages/cli/node_modules'), join(before, 'node_modules'));
    symlinkSync(join(thisCheckout, 'packages/cli/node_modules'), join(after, 'node_modules'));

    const port = (await freePorts(3)) - 1;
    const code = (nodeId: number, checkout: string) => ({
      checkout,
      module: join(checkout === release ? before : after, 'src/server.ts'),
      env: { GAIOS_GROUP_COUNT: `${GROUPS.length}`, API_PORT: `${port + nodeId}` },
    });
    const served = await Served.in(join(directory, 'cluster'));
    const answers = (nodeId: number) =>
      until(`node ${nodeId} has its routes`, () =>
        fetch(`http://127.0.0.1:${port + nodeId}`).then(Boolean, () => false),
      );
    for (const nodeId of served.nodeIds) served.start(nodeId, code(nodeId, release));
    await served.admin(['ready', '--wait', 120]);
    await Promise.all(served.nodeIds.map(answers));

    const addresses = served.addresses.map(({ client }) => client);
    const clients = await Promise.all(
      Object.entries({ old: release, new: thisCheckout }).map(([name, checkout]) =>
        Service.start(checkout, { rooms: roomsOf(name), addresses, pauseMs: PAUSE_MS }, 'chat-client.mjs'),
      ),
    );
    const balancer = new Balancer(port);
    const counts = async (): Promise<number[]> => Object.values(await posted()).map(({ length }) => length);
    const posted = async (): Promise<Chatted['posts']> => {
      const all: Chatted[] = [
        balancer.chatted,
        ...(await Promise.all(clients.map((each) => each.call('record')))),
      ];
      expect(all.flatMap(({ failures }) => failures)).toEqual([]);
      return Object.assign({}, ...all.map(({ posts }) => posts));
    };
    /** Long enough for the replicas to be compared, too. */
    const progress = async (): Promise<void> => {
      const [least, endMs] = [await counts(), performance.now() + 1_500];
      await until('each room has more posts', async () =>
        (await counts()).every((count, at) => count > least[at] + 2 && performance.now() > endMs),
      );
    };
    const expectVersion = (version: number, nodeIds: number[]) =>
      served.untilStatus(
        `cluster version ${version}, and no fork`,
        ({ groups }) =>
          groups.length === GROUPS.length &&
          groups.every(({ clusterVersion, forks = [] }) => clusterVersion === version && forks.length === 0),
        nodeIds,
      );
    /** The node then leads a group, so that each build leads the other. All replicas compare a checkpoint. */
    const replace = async (nodeId: number, checkout: string): Promise<void> => {
      await balancer.without(nodeId, async () => {
        await served.restart(nodeId, code(nodeId, checkout));
        await answers(nodeId);
      });
      // On a busy computer, the node may be too slow to take over. The manual then says to try again.
      await until('the node leads a group', () =>
        served.admin(['master', 'transfer', nodeId, nodeId]).then(
          () => true,
          (error) => {
            if (!error.message.includes('error: TRANSFER_FAILED')) throw error;
          },
        ),
      );
      await served.admin(['checkpoint', 'create']);
      await progress();
      await served.admin(['status', '--check']);
    };

    try {
      await progress();
      await replace(1, thisCheckout);
      await replace(2, thisCheckout);
      await expectVersion(2, [1, 2]);
      // Node 3 still runs 0.12.0, so the way back is open. Node 1 takes it with its new checkpoints and its log.
      await replace(1, release);
      await replace(3, thisCheckout);
      await expectVersion(2, [2, 3]);
      await replace(1, thisCheckout);
      await expectVersion(3, [1, 2, 3]);
      await progress();
    } finally {
      await Promise.all([balancer.stop(), ...clients.map((each) => each.call('stop'))]);
    }

    const posts = await posted();
    expect(Object.keys(posts)).toHaveLength(3 * GROUPS.length);
    for (const [room, all] of Object.entries(posts)) {
      expect(all).toEqual(all.map((_, at) => [at + 1, `${at + 1}`]));
      for (const nodeId of served.nodeIds)
        expect((await balancer.ask(nodeId, room)).messages.at(-1)).toMatchObject({
          number: all.length,
          text: `${all.length}`,
        });
    }
    await served.admin(['status', '--check']);
    expect(served.errors).toEqual([]);
  },
  900_000,
);
