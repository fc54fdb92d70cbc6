/**
 * Restores a cluster from a backup that was made while its slots moved (verify/README.md, "Slots", SL8). Its clients keep
 * running, so they remember places that the restored cluster has never had. The simulator cannot do that, since its checkers
 * rely on logs that never go back.
 */

import { Writable } from 'node:stream';
import { SeededRandom } from '@gaios/testkit-base';
import { violated } from '@gaios/testkit-base/internal';
import { CallError, GaiosError, type SmId, type StateMachineHandle } from 'gaios/engine';
import type { TestCluster } from '../link/typed-link.ts';
import { onCluster } from '../harness/probe.ts';
import { restoreInto } from '../harness/restored-disks.ts';
import { ALL, encode, GROUPS, idsIn, KEYS, Lists, LISTS, slotOf, type Contents } from './lists.ts';

const ID: SmId<Lists> = LISTS;
const SLOTS = [...new Set(KEYS.map(slotOf))];
/** The time for a call that has to succeed, ms. */
const TIMEOUT_MS = 10_000;

/** What one client has for one key, from before the backup to the end. */
interface Caller {
  readonly key: string;
  readonly handle: StateMachineHandle<string, string>;
  /** The last list that its watcher has delivered, or why the watcher has ended. */
  watched?: string;
}

/** @throws SimViolation, or the error of a call that had to succeed */
export const runRestore = (seed: number, count: (what: string) => void): Promise<void> =>
  onCluster(
    { seed, groupCount: GROUPS, stateMachines: () => [new Lists()], clients: { expose: [ID] } },
    (cluster) => new RestoreRun(cluster, new SeededRandom(seed + 12).fork(), count).run(),
  );

const ifOfGaios = (error: unknown): void => {
  if (!(error instanceof GaiosError)) throw error;
};

class RestoreRun {
  readonly #cluster: TestCluster;
  readonly #random: SeededRandom;
  readonly #count: (what: string) => void;
  readonly #callers: Caller[] = [];
  /** The keys of the writes that the restored cluster must have, by id. */
  readonly #kept = new Map<string, string>();
  /** The writes that were not executed, or that only the lost part of the history has. */
  readonly #excluded = new Set<string>();
  #phase: 'before' | 'backup' | 'lost' | 'restored' = 'before';
  #writes = 0;

  constructor(cluster: TestCluster, random: SeededRandom, count: (what: string) => void) {
    this.#cluster = cluster;
    this.#random = random;
    this.#count = count;
  }

  async run(): Promise<void> {
    const [cluster, random] = [this.#cluster, this.#random];
    const clients = [await cluster.connect({ name: 'a' }), await cluster.connect({ name: 'b' })];
    for (const client of clients)
      for (const key of KEYS) this.#watch({ key, handle: client.stateMachine(ID, { key }) });
    // The backup may lack a group to which the clients have followed their slots.
    const growsFirst = random.chance(0.5);
    if (growsFirst) await this.#grow();
    await this.#busy(this.#pass(100, 400));
    const archive = await this.#busy(this.#backUp());
    if (!growsFirst) await this.#grow();
    await this.#busy(this.#pass(200, 600));
    const lostOwners = await this.#owners();
    const underWay = Promise.all(this.#callers.map((caller) => this.#write(caller).catch(ifOfGaios)));
    await cluster.advance(random.between(0, 3));
    await this.#restore(archive);
    if ((await this.#owners()).some((owner, at) => owner !== lostOwners[at]))
      this.#count('restore to an earlier owner');
    await cluster.complete(underWay);
    // New moves give the epochs of the lost history another meaning.
    if (random.chance(0.5)) await this.#busy(this.#pass(100, 400));
    await this.#check();
    await cluster.complete(Promise.all(clients.map((client) => client.close())));
    this.#count('restore');
  }

  #watch(caller: Caller): void {
    this.#callers.push(caller);
    const follow = async (): Promise<void> => {
      for await (const list of caller.handle.live(caller.key)) caller.watched = list as string;
    };
    follow().catch((error: Error) => (caller.watched = `an error: ${error.message}`));
  }

  async #grow(): Promise<void> {
    await this.#cluster.complete(this.#cluster.node(1).createGroup({ groupIdx: GROUPS, kind: '' }));
    await this.#cluster.waitForLeaders();
  }

  #pass(minMs: number, maxMs: number): Promise<void> {
    return new Promise((done) => void this.#cluster.clock.setTimer(this.#random.between(minMs, maxMs), done));
  }

  /** Clients write and slots move until the promise settles. */
  async #busy<T>(promise: Promise<T>): Promise<T> {
    const [cluster, random] = [this.#cluster, this.#random];
    let isOver = false;
    const repeat = async (act: () => Promise<unknown>): Promise<void> => {
      for (await this.#pass(0, 30); ; await this.#pass(0, 60)) {
        if (isOver) return;
        await act().catch(ifOfGaios);
      }
    };
    const write = (): Promise<void> => this.#write(random.pick(this.#callers));
    const move = (slot: number): Promise<void> => {
      const node = random.pick(cluster.nodes);
      return node.moveSlot(LISTS, slot, random.pick(node.status().groups).groupIdx, { timeoutMs: 3_000 });
    };
    const loops = [repeat(write), repeat(write), ...SLOTS.map((slot) => repeat(() => move(slot)))];
    const [result] = await cluster.complete(Promise.all([promise.finally(() => (isOver = true)), ...loops]));
    return result;
  }

  async #write({ key, handle }: Caller): Promise<void> {
    const [id, began] = [`${++this.#writes}`, this.#phase];
    try {
      await handle.propose(encode(key, id), { timeoutMs: TIMEOUT_MS });
    } catch (error) {
      if (error instanceof CallError && error.outcome === 'not-executed') this.#excluded.add(id);
      throw error;
    }
    if (this.#phase === 'before' || began === 'restored') this.#kept.set(id, key);
    else if (began === 'lost' && this.#phase === 'lost') this.#excluded.add(id);
  }

  async #backUp(): Promise<Uint8Array> {
    await this.#pass(0, 100);
    const pieces: Uint8Array[] = [];
    const to = new Writable({
      write: (piece: Uint8Array, _encoding, done) => (pieces.push(Buffer.from(piece)), done()),
    });
    this.#phase = 'backup';
    await this.#random.pick(this.#cluster.nodes).backup({ to });
    this.#phase = 'lost';
    return Buffer.concat(pieces);
  }

  async #restore(archive: Uint8Array): Promise<void> {
    const cluster = this.#cluster;
    for (const nodeId of cluster.nodeIds) cluster.loseDisk(nodeId);
    await restoreInto(cluster, archive);
    await cluster.advance(this.#random.pick([50, 1_000, 8_000]));
    this.#phase = 'restored';
    await cluster.startAll();
    await cluster.until('the groups have loaded the backup', () =>
      this.#groups.every(({ executedUpTo }) => executedUpTo > 0),
    );
    if (this.#isMoving) this.#count('restore during a move');
    if (this.#random.chance(0.3)) {
      await cluster.advance(this.#random.between(0, 1_500));
      await cluster.stop(3);
      await cluster.complete(cluster.boot(3));
    }
    await cluster.waitForLeaders();
  }

  get #groups(): ReturnType<ReturnType<TestCluster['node']>['status']>['groups'] {
    return this.#cluster.nodes.flatMap((node) => node.status().groups);
  }

  get #isMoving(): boolean {
    return this.#groups.some(({ movingSlots }) => movingSlots !== undefined);
  }

  async #owners(): Promise<number[]> {
    const node = this.#cluster.node(1);
    const places = SLOTS.map((slot) => node.locateSlot(LISTS, slot, { timeoutMs: TIMEOUT_MS }));
    return (await this.#cluster.complete(Promise.all(places))).map(({ groupIdx }) => groupIdx);
  }

  async #check(): Promise<void> {
    const cluster = this.#cluster;
    await cluster.until('all moves have ended', () => !this.#isMoving);
    await cluster.complete(Promise.all(this.#callers.map((caller) => this.#write(caller))));
    const lists = await this.#lists();
    for (const [id, key] of this.#kept)
      if (!idsIn(lists.get(key)!).includes(id))
        violated('restore', `${key} is [${lists.get(key)}], without the acknowledged write ${id}`);
    const ids = [...lists.values()].flatMap(idsIn);
    const wrong = ids.find((id, at) => this.#excluded.has(id) || ids.indexOf(id) < at);
    if (wrong !== undefined) violated('restore', `write ${wrong} is once too often in [${ids.join()}]`);
    for (const { key, handle } of this.#callers) {
      const list = await cluster.complete(handle.read(key));
      if (list !== lists.get(key))
        violated('restore', `a client reads ${key} as [${String(list)}], and not as [${lists.get(key)}]`);
    }
    const behind = (): Caller | undefined =>
      this.#callers.find(({ key, watched }) => watched !== lists.get(key));
    await cluster
      .until('the watchers have caught up', () => behind() === undefined, TIMEOUT_MS)
      .catch(() => violated('restore', `a watcher of ${behind()?.key} stays at [${behind()?.watched}]`));
  }

  /** The lists of all groups together. No key may be in two of them. */
  async #lists(): Promise<Map<string, string>> {
    const node = this.#cluster.node(1);
    const reads = node
      .status()
      .groups.map(({ groupIdx }) => node.read(groupIdx, LISTS, ALL, { allSlots: true }));
    const groups = (await this.#cluster.complete(Promise.all(reads))).map(({ result }) => result as Contents);
    const lists = groups.flatMap((contents) => contents.lists);
    if (lists.length !== KEYS.length) violated('restore', `the groups have ${JSON.stringify(groups)}`);
    return new Map(lists);
  }
}
