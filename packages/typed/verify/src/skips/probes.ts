/** Rules of giving up and skipping handlers, each checked by one fixed schedule of a cluster. */

import { encodeValue } from '@gaios/codec';
import { decodePayload } from '@gaios/proto';
import { TestCluster, type TestClusterOptions } from '@gaios/testkit/cluster';
import { SKIPS_FILE } from '@gaios/testkit-base/internal';
import { endOf, expectEqual } from '@gaios/verify/harness/probe';
import type { GivenUpHandler, GroupStatus, SkipChoices, SkipResult, Handle } from 'gaios';
import { Watchdogs, type Fate } from './hazard.ts';
import { Notes, type Task } from './notes.ts';

const ALL = [1, 2, 3];
/** The supervisor gives up then. */
const DEATHS_MAX = 20;

/** A cluster whose nodes are started again whenever they have died in a handler. */
class Supervised {
  readonly cluster: TestCluster;
  /** The handlers that each node cannot finish, such as `write 2`, and what becomes of the node. */
  readonly poison = new Map<number, Readonly<Record<string, Fate>>>();
  /** Such as `write 2 on 3`. */
  readonly runs = new Set<string>();
  deaths = 0;
  readonly #watchdogs = new Watchdogs(({ nodeId, name }, id) => {
    this.runs.add(`${name} ${id} on ${nodeId}`);
    return this.poison.get(nodeId)?.[`${name} ${id}`] ?? 'finishes';
  });
  /** A replica that differs reloads, so its notes would not tell. */
  readonly #differences: string[] = [];
  /** The nodes that died, and are not running again yet. */
  readonly #dead = new Set<number>();

  constructor(options: TestClusterOptions) {
    this.cluster = new TestCluster({ stateMachines: () => [new Notes()], ...options });
  }

  async start(nodeId: number): Promise<void> {
    const { cluster } = this;
    const kill = (): void => {
      this.deaths++;
      this.#dead.add(nodeId);
      cluster.crash(nodeId, 'kept');
      if (this.deaths < DEATHS_MAX) cluster.clock.setTimer(100, () => void this.start(nodeId));
    };
    const watchdog = this.#watchdogs.portOf({ nodeId, disk: cluster.disk(nodeId), kill });
    const node = await cluster.boot(nodeId, { ports: { watchdog } });
    node.perform(Notes, 'notify', () => {});
    node.on('auditDivergence', ({ differences }) => void this.#differences.push(...differences));
    this.#dead.delete(nodeId);
  }

  async restart(...nodeIds: number[]): Promise<void> {
    for (const nodeId of nodeIds) this.cluster.crash(nodeId, 'kept');
    for (const nodeId of nodeIds) void this.start(nodeId);
    await this.cluster.until('the nodes run', () =>
      nodeIds.every((nodeId) => this.cluster.isRunning(nodeId)),
    );
  }

  /** The nodes restart without their skips, their checkpoints, or both. */
  async lose(lost: readonly ('skips' | 'checkpoints')[], ...nodeIds: number[]): Promise<void> {
    const { cluster } = this;
    for (const nodeId of nodeIds) cluster.crash(nodeId, 'kept');
    for (const files of nodeIds.map((nodeId) => cluster.volume(nodeId).open())) {
      for (const name of await cluster.complete(files.list('/')))
        if (lost.includes(name === SKIPS_FILE ? 'skips' : 'checkpoints'))
          await cluster.complete(files.remove(`/${name}`));
      await cluster.complete(files.syncFolder('/'));
    }
    await this.restart(...nodeIds);
  }

  poisons(nodeIds: readonly number[], fates: Readonly<Record<string, Fate>>): void {
    for (const nodeId of nodeIds) this.poison.set(nodeId, fates);
  }

  /** The questions of a command still reach these nodes. */
  dropsRecords(...nodeIds: number[]): void {
    const topic = encodeValue({ kind: 'skips' }).subarray(1);
    this.cluster.network.filter = ({ to, payload }) =>
      !nodeIds.includes(to) || !Buffer.from(payload).includes(Buffer.from(topic));
  }

  notes(nodeId = 1, groupIdx = 0): Handle<Notes> {
    return this.cluster.node(nodeId).machine(Notes, { groupIdx });
  }

  /** The calls share an entry. Nobody waits for them. */
  send(...tasks: readonly Task[]): void {
    const notes = this.notes(this.cluster.leaderOf(0)?.nodeId);
    for (const task of tasks) notes.write(task).catch(() => {});
  }

  write(id: number, groupIdx = 0): Promise<unknown> {
    return endOf(() => this.cluster.complete(this.notes(1, groupIdx).write({ id })));
  }

  group(nodeId: number): GroupStatus | undefined {
    return this.cluster.isRunning(nodeId) ? this.cluster.node(nodeId).status().groups[0] : undefined;
  }

  async givenUp(nodeIds: readonly number[] = ALL): Promise<void> {
    const { cluster } = this;
    const waits = (nodeId: number): boolean =>
      this.group(nodeId)?.state === 'stalled' && this.group(nodeId)?.givenUp !== undefined;
    await cluster.until('the handler is given up', () => nodeIds.every(waits));
    await cluster.advance(1_000);
  }

  skip(choices: SkipChoices = {}, nodeId = 1): Promise<SkipResult> {
    return this.cluster.complete(this.cluster.node(nodeId).machineAdmin(Notes).skip(choices));
  }

  async expectSkip(outcome: SkipResult['outcome'], choices: SkipChoices = {}, nodeId = 1): Promise<void> {
    expectEqual(
      `the outcome of a skip with ${JSON.stringify(choices)}`,
      (await this.skip(choices, nodeId)).outcome,
      outcome,
    );
  }

  /** All running nodes serve, have these notes, and are found to be equal. */
  async expectNotes(expected: readonly string[]): Promise<void> {
    const { cluster } = this;
    const serves = (): boolean =>
      cluster.nodes.every(({ nodeId }) => this.group(nodeId)?.state === 'running');
    await cluster.until('all nodes serve', () => this.#dead.size === 0 && serves());
    await cluster.advance(7_000);
    await cluster.until('all nodes still serve', serves);
    expectEqual('the differences between replicas', this.#differences, []);
    for (const { nodeId } of cluster.nodes) {
      expectEqual(`the notes of node ${nodeId}`, await cluster.complete(this.notes(nodeId).all()), expected);
      expectEqual(`the forks of node ${nodeId}`, this.group(nodeId)?.forks ?? [], []);
      expectEqual(`what node ${nodeId} has given up`, this.group(nodeId)?.givenUp, undefined);
    }
  }
}

/** Begins with the note `write 1`. */
const supervised =
  (probe: (run: Supervised) => Promise<void>, options: TestClusterOptions = {}) =>
  async (): Promise<void> => {
    const run = new Supervised(options);
    const { cluster } = run;
    try {
      await cluster.complete(Promise.all(cluster.nodeIds.map((nodeId) => run.start(nodeId))));
      await cluster.waitForLeaders();
      await run.write(1);
      await cluster.waitForConvergence();
      await probe(run);
    } finally {
      for (const nodeId of cluster.nodeIds) cluster.crash(nodeId);
    }
  };

/** Only node 3 finishes a handler. It is lost just after the others were told to load its state. */
const loseFinisher = async (run: Supervised, fate: Fate): Promise<void> => {
  run.poisons([1, 2], { 'write 2': fate });
  run.send({ id: 2 });
  await run.givenUp([1, 2]);
  await run.expectSkip('loaded');
  run.cluster.crash(3);
  await run.cluster.advance(3_000);
  await run.expectSkip('at-risk');
};

const isOfReplicas = (payload: Uint8Array): boolean =>
  ['messages', 'coalesced'].includes(decodePayload(payload).kind);

export const skipProbes = {
  skipLoop: supervised(
    async (run) => {
      const { cluster } = run;
      const { groupIdx } = await cluster.complete(
        cluster.node(1).createGroup({ groupIdx: 2, members: ALL, kind: '' }),
      );
      run.poisons(ALL, { 'write 3': 'death' });
      await cluster.advance(1_000);
      run.send({ id: 2 }, { id: 3 }, { id: 4 });
      await run.givenUp();
      await run.restart(...ALL);
      await run.givenUp();
      expectEqual('the number of deaths', run.deaths, 6);
      for (const other of [1, groupIdx])
        expectEqual(`a call in group ${other}`, await run.write(9, other), 9);
      const { smId, kind, name } = run.group(2)?.givenUp?.[0] ?? {};
      expectEqual('the handler', [smId, kind, name], [Notes.smId, 'command', 'write']);
      await run.expectSkip('skipped');
      await run.expectNotes(['write 1', 'write 2', 'write 4']);
      await run.restart(...ALL);
      await run.expectNotes(['write 1', 'write 2', 'write 4']);
      expectEqual('the number of deaths', run.deaths, 6);
    },
    { groupCount: 2 },
  ),

  // Node 3 dies in the handler, and so never holds the entry. The others have used up ids for effects in it.
  skipOverflow: supervised(async (run) => {
    run.poisons([1, 2], { 'write 2': 'overflow', 'write 4': 'overflow' });
    run.poisons([3], { 'write 2': 'death', 'write 4': 'death' });
    run.send({ id: 2, starts: 'effect' }, { id: 3, starts: 'effect' }, { id: 4 });
    await run.givenUp();
    await run.expectSkip('skipped');
    await run.expectNotes(['write 1', 'write 3', 'notify 3']);
    expectEqual('the number of deaths', run.deaths, 2);
  }),

  skipBackground: supervised(async (run) => {
    run.poisons(ALL, {
      'alarm 2': 'death',
      'notify 3': 'overflow',
      'receive 4': 'death',
      'tell 4': 'overflow',
    });
    for (const [id, starts, skips] of [
      [2, 'timer', 1],
      [3, 'effect', 1],
      [4, 'message', 2],
    ] as const) {
      await run.cluster.waitForLeaders();
      run.send({ id, starts });
      for (let count = 0; count < skips; count++) {
        await run.givenUp();
        await run.expectSkip('skipped');
        await run.cluster.advance(100);
      }
    }
    await run.expectNotes(['write 1', 'write 2', 'write 3', 'write 4']);
    const letters = await run.cluster.complete(run.cluster.node(1).machineAdmin(Notes).deadLetters());
    expectEqual(
      'the dead letters',
      letters.map(({ name }) => name),
      ['alarm', 'notify', 'tell'],
    );
  }),

  skipRefuses: supervised(async (run) => {
    run.poisons(ALL, { 'write 2': 'death', 'write 3': 'death', 'write 4': 'death' });
    run.send({ id: 2 }, { id: 3 });
    await run.givenUp();
    await run.expectSkip('skipped', { refuse: true });
    await run.expectNotes(['write 1']);
    expectEqual('a later call', await run.write(4), 'COMMAND_FAILED');
    expectEqual('the refused members', run.group(2)?.machines?.[0]?.refused, ['write']);
    expectEqual(
      'the allowed members',
      await run.cluster.complete(run.cluster.node(2).machineAdmin(Notes).allow()),
      ['write'],
    );
    expectEqual('a call after that', await run.write(5), 5);
    expectEqual('the number of deaths', run.deaths, 6);
  }),

  skipTwiceAtOnce: supervised(async (run) => {
    run.poisons(ALL, { 'write 2': 'death' });
    run.send({ id: 2 }, { id: 3 });
    await run.givenUp();
    const skip = (nodeId: number): Promise<unknown> =>
      run.cluster
        .node(nodeId)
        .machineAdmin(Notes)
        .skip({ refuse: nodeId === 1 });
    await run.cluster.complete(Promise.allSettled(ALL.map(skip)));
    await run.skip();
    await run.cluster.advance(2_000);
    await run.expectNotes(run.group(1)?.machines?.[0]?.refused ? ['write 1'] : ['write 1', 'write 3']);
  }),

  // Node 1 alone has recorded the skip when it is cut off. The second command asks for another one.
  skipInterrupted: supervised(async (run) => {
    const { cluster } = run;
    run.poisons(ALL, { 'write 2': 'death' });
    run.send({ id: 2 }, { id: 3 });
    await run.givenUp();
    run.dropsRecords(2, 3);
    await run.expectSkip('skipped', { refuse: true });
    cluster.partition([[1], [2, 3]]);
    await run.expectSkip('skipped', { acceptLoss: true }, 2);
    cluster.network.filter = undefined;
    cluster.heal();
    await run.expectNotes(['write 1']);
  }),

  // Node 3 waits at an earlier entry when it promises, and comes to the skipped one before it has the record.
  skipLagging: supervised(async (run) => {
    run.poisons([1, 2], { 'write 3': 'overflow' });
    run.poisons([3], { 'write 2': 'death' });
    run.cluster.crash(3);
    await run.write(2);
    run.send({ id: 3 });
    await run.givenUp([1, 2]);
    void run.start(3);
    await run.givenUp();
    run.dropsRecords(3);
    await run.expectSkip('skipped');
    run.poisons([3], {});
    await run.expectSkip('retried', { retry: true });
    await run.cluster.advance(1_000);
    expectEqual('node 3 has run the skipped handler', run.runs.has('write 3 on 3'), false);
    run.cluster.network.filter = undefined;
    await run.expectNotes(['write 1', 'write 2']);
  }),

  // The operator has seen where node 3 waits. The others cannot reach it, and wait at an entry that it has finished.
  skipOfAnotherEntry: supervised(async (run) => {
    const { cluster } = run;
    run.poisons([1, 2], { 'write 2': 'overflow' });
    run.poisons([3], { 'write 3': 'overflow' });
    cluster.crash(1);
    run.poisons([2], {});
    await cluster.waitForLeaders();
    await cluster.complete(run.notes(2).write({ id: 2 }));
    cluster.crash(2);
    run.poisons([2], { 'write 2': 'overflow' });
    for (const nodeId of [1, 2]) void run.start(nodeId);
    await run.givenUp([1, 2]);
    run.send({ id: 3 });
    await run.givenUp();
    const seen = run.group(3)?.givenUp?.[0] as GivenUpHandler;
    cluster.partition([[1, 2], [3]]);
    await cluster.advance(2_000);
    expectEqual(
      'the loss of another entry',
      await endOf(() => run.skip({ acceptLoss: seen })),
      'INVALID_ARGUMENT',
    );
    cluster.heal();
    await cluster.advance(3_000);
    cluster.crash(2);
    await cluster.advance(2_000);
    await run.expectSkip('at-risk', { acceptLoss: true });
    await run.expectSkip('skipped', { acceptLoss: seen });
    await run.restart(2);
    await run.givenUp([1, 2]);
    await run.expectSkip('loaded');
    await run.expectNotes(['write 1', 'write 2']);
  }),

  // The handler could finish now, and no comparison of its outcome is in the log yet.
  skipOutlastsFile: supervised(async (run) => {
    run.poisons(ALL, { 'write 2': 'overflow' });
    run.send({ id: 2 });
    await run.givenUp();
    await run.expectSkip('skipped');
    await run.cluster.advance(500);
    run.poisons(ALL, {});
    await run.lose(['skips'], ...ALL);
    await run.expectNotes(['write 1']);
  }),

  // No checkpoint spares the replays. First all nodes lose the file. Then node 3 loses it, and finishes the handler.
  skipFileLost: supervised(async (run) => {
    run.poisons(ALL, { 'write 2': 'overflow' });
    run.send({ id: 2 });
    await run.givenUp();
    await run.expectSkip('skipped');
    await run.expectNotes(['write 1']);
    await run.lose(['checkpoints'], ...ALL);
    await run.expectNotes(['write 1']);
    await run.lose(['skips', 'checkpoints'], ...ALL);
    await run.givenUp();
    await run.expectSkip('skipped', { acceptLoss: run.group(1)?.givenUp?.[0] });
    await run.expectNotes(['write 1']);
    run.poisons([3], {});
    run.dropsRecords(3);
    await run.lose(['skips', 'checkpoints'], 3);
    run.cluster.network.filter = undefined;
    await run.cluster.advance(10_000);
    expectEqual('the state of the replica that differs', run.group(3)?.state, 'stalled');
    await run.restart(3);
    await run.cluster.advance(10_000);
    for (const nodeId of ALL)
      expectEqual(`the notes of node ${nodeId}`, await run.cluster.complete(run.notes(nodeId).all()), [
        'write 1',
      ]);
  }),

  skipRetriesHeld: supervised(async (run) => {
    run.poisons(ALL, { 'write 2': 'overflow' });
    run.send({ id: 2 });
    await run.givenUp();
    run.poisons(ALL, {});
    await run.expectSkip('retried', { retry: true });
    await run.cluster.advance(1_000);
    expectEqual('the state before a restart', run.group(1)?.state, 'stalled');
    await run.restart(...ALL);
    await run.expectNotes(['write 1', 'write 2']);
  }),

  // The skip of node 1 says nothing of the second overflow, which node 2 holds.
  skipHeldDifferently: supervised(async (run) => {
    run.poisons([1, 3], { 'write 2': 'overflow' });
    run.poisons([2], { 'write 2': 'overflow', 'write 3': 'overflow' });
    run.send({ id: 2 }, { id: 3 });
    await run.givenUp();
    await run.expectSkip('skipped');
    await run.givenUp([2]);
    await run.expectSkip('loaded');
    await run.expectNotes(['write 1', 'write 3']);
  }),

  skipFinished: supervised(async (run) => {
    run.poisons([1, 2], { 'write 2': 'death' });
    run.send({ id: 2 });
    await run.givenUp([1, 2]);
    await run.expectSkip('loaded', { acceptLoss: true });
    await run.expectNotes(['write 1', 'write 2']);
  }),

  // The only replica that has finished the handler is lost before the others have its state.
  skipFinishedAndLost: supervised(async (run) => {
    const { cluster } = run;
    run.poisons([1, 2], { 'write 2': 'death' });
    run.send({ id: 2 });
    await run.givenUp([1, 2]);
    await run.expectSkip('loaded');
    cluster.crash(3);
    await cluster.advance(1_000);
    await run.restart(1, 2);
    await cluster.advance(5_000);
    await run.expectSkip('at-risk');
    await run.expectSkip('skipped', { acceptLoss: true });
    await run.expectNotes(['write 1']);
  }),

  // The same without a restart. The wait for the lost replica ends with the operator's next decision.
  skipLoadedAndSkipped: supervised(async (run) => {
    await loseFinisher(run, 'overflow');
    await run.expectSkip('skipped', { acceptLoss: true });
    await run.expectNotes(['write 1']);
  }),

  skipLoadedAndRetried: supervised(async (run) => {
    await loseFinisher(run, 'death');
    run.poisons([1, 2], {});
    await run.expectSkip('retried', { retry: true });
    await run.expectNotes(['write 1', 'write 2']);
  }),

  skipAcknowledged: supervised(async (run) => {
    await run.write(2);
    await run.write(3);
    await run.cluster.waitForConvergence();
    run.poisons(ALL, { 'write 2': 'death' });
    await run.restart(...ALL);
    await run.givenUp();
    await run.expectSkip('at-risk');
    run.poisons(ALL, {});
    await run.expectSkip('retried', { retry: true });
    await run.expectNotes(['write 1', 'write 2', 'write 3']);
  }),

  skipAfterPowerFailure: supervised(async (run) => {
    run.poisons(ALL, { 'write 2': 'power failure' });
    run.send({ id: 2 });
    await run.givenUp();
    await run.expectSkip('at-risk');
    await run.expectSkip('skipped', { acceptLoss: true });
    await run.expectNotes(['write 1']);
  }),

  skipWithoutMember: supervised(
    async (run) => {
      run.poisons(ALL, { 'write 2': 'overflow' });
      run.send({ id: 2 });
      await run.givenUp();
      await run.cluster.until(
        'the learner has finished',
        () => run.group(4)?.executedUpTo === run.group(1)?.chosenUpTo,
      );
      run.cluster.partition([ALL, [4]]);
      await run.expectSkip('at-risk');
      await run.expectSkip('skipped', { acceptLoss: true });
      run.cluster.heal();
      await run.expectNotes(['write 1']);
    },
    { learners: 1, node: { tuning: { compareIntervalMs: 0 } } },
  ),

  // Node 4 follows group 0 without being a member, so it is not asked. It has answered nobody, and takes the others' state.
  skipFinishedOutside: supervised(
    async (run) => {
      const { cluster } = run;
      await cluster.addNode(4);
      await run.restart(4);
      await cluster.complete(cluster.node(1).addLearner(1, 4, cluster.addressOf(4)));
      run.poisons(ALL, { 'write 2': 'overflow' });
      run.send({ id: 2 });
      await run.givenUp();
      await cluster.until('node 4 has finished the handler', () => run.runs.has('write 2 on 4'));
      expectEqual('the state of node 4', run.group(4)?.state, 'joining');
      // It passes the view on to the members.
      expectEqual(
        'a view on node 4',
        await endOf(() => cluster.complete(run.notes(4).all())),
        'GROUP_STALLED',
      );
      await run.expectSkip('skipped');
      await cluster.complete(cluster.node(1).addLearner(0, 4, cluster.addressOf(4)));
      await run.expectNotes(['write 1']);
    },
    { groupCount: 2 },
  ),

  // Node 4 hears of its removal together with the handler, which it finishes. It is not asked, but still has watchers.
  skipFinishedByRemoved: supervised(
    async (run) => {
      const { cluster } = run;
      const stop = new AbortController();
      const seen = { events: [] as unknown[], results: [] as unknown[] };
      const follow = async (watcher: AsyncIterable<unknown>, all: unknown[]): Promise<void> => {
        for await (const each of watcher) all.push(each);
      };
      void endOf(() => follow(run.notes(4).watch({ signal: stop.signal }), seen.events));
      void endOf(() => follow(run.notes(4).live('all', { signal: stop.signal }), seen.results));
      await cluster.until('the live view has begun', () => seen.results.length > 0);
      await cluster.advance(50);
      cluster.network.filter = ({ to, payload }) => to !== 4 || !isOfReplicas(payload);
      void endOf(() => cluster.node(1).removeMember(0, 4));
      await cluster.until(
        'node 4 is removed',
        () => cluster.node(1).status().groups[0]?.members.length === 3,
      );
      run.poisons(ALL, { 'write 2': 'overflow' });
      run.send({ id: 2 });
      await cluster.advance(50);
      cluster.network.filter = undefined;
      // A read makes it ask for the log.
      void endOf(() => run.notes(4).all({ signal: stop.signal }));
      await cluster.until('node 4 has finished the handler', () => run.runs.has('write 2 on 4'));
      await run.givenUp();
      await run.expectSkip('skipped');
      stop.abort();
      expectEqual('what the watchers have seen', seen, { events: [], results: [['write 1']] });
    },
    { learners: 1 },
  ),

  // The new disk is slow to take the record, and would learn the log meanwhile.
  skipBeforeJoining: supervised(async (run) => {
    const { cluster } = run;
    run.poisons(ALL, { 'write 2': 'overflow' });
    run.send({ id: 2 });
    await run.givenUp();
    await run.expectSkip('skipped');
    await run.expectNotes(['write 1']);
    run.poisons([3], { 'write 2': 'death' });
    cluster.loseDisk(3);
    run.dropsRecords(3);
    void run.start(3);
    await cluster.advance(3_000);
    cluster.network.filter = undefined;
    await run.expectNotes(['write 1']);
    expectEqual('the number of deaths', run.deaths, 0);
  }),
};
