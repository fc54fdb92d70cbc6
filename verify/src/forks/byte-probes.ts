/** Rules of the comparison of machines on bytes, each checked by one fixed schedule of a cluster. */

import { json } from 'node:stream/consumers';
import {
  SMCtx,
  SnapshotStateMachine,
  StateMachine,
  type ExecuteContext,
  type Snapshot,
} from '@gaios/sm-base';
import type { TestClusterOptions } from '@gaios/testkit-base/cluster/internal';
import { expectEqual, onCluster, Stage } from '../harness/probe.ts';

/** What the code of one process does. It is outside the class, so the sources of all are equal. */
interface Build {
  readonly smId?: number;
  readonly fee?: number;
  readonly hashThrows?: boolean;
  /** Whether its result is the balance. */
  readonly answers?: boolean;
  /** Spaces after the snapshot. */
  readonly padding?: number;
}

class Account extends SnapshotStateMachine {
  readonly smId: number;
  cents = 0;
  readonly build: Build;

  constructor(build: Build = {}) {
    super();
    this.smId = build.smId ?? 1;
    this.build = build;
  }

  execute(): number | undefined {
    this.cents += 100 - (this.build.fee ?? 0);
    return this.build.answers === true ? this.cents : undefined;
  }

  override stateHash(): Uint8Array {
    if (this.build.hashThrows === true) throw new Error('a bug');
    return Buffer.from(`${this.cents}`);
  }

  beginSnapshot(): Snapshot {
    const copy = Buffer.from(`${this.cents}${' '.repeat(this.build.padding ?? 0)}`);
    async function* bytes(): AsyncGenerator<Uint8Array> {
      yield await Promise.resolve(copy);
    }
    return { bytes: bytes(), abort: () => {} };
  }

  async loadSnapshot(_groupIdx: number, bytes: AsyncIterable<Uint8Array>): Promise<void> {
    this.cents = (await json(bytes)) as number;
  }
}

/** Its load empties the account. Gaios makes no new object of it, since a private field needs a call. */
class Resets extends Account {
  readonly #empty = Number('0');

  override async loadSnapshot(_groupIdx: number, bytes: AsyncIterable<Uint8Array>): Promise<void> {
    await json(bytes);
    this.cents = this.#empty;
  }
}

/** Its load leaves the state as it is, which only a new object shows. */
class Forgetful extends Account {
  override async loadSnapshot(_groupIdx: number, bytes: AsyncIterable<Uint8Array>): Promise<void> {
    await json(bytes);
  }
}

type Answer = (count: number, context: ExecuteContext) => unknown;

/** It has neither a hash nor checkpoints, and its state is private. */
class Answering extends StateMachine {
  readonly smId = 1;
  readonly #answer: Answer;
  #count = 0;

  constructor(answer: Answer) {
    super();
    this.#answer = answer;
  }

  execute(_value: Uint8Array, context: ExecuteContext): unknown {
    return this.#answer(++this.#count, context);
  }
}

/** It has neither a hash nor checkpoints, and its fields can be read. Its result is a text. */
class Open extends StateMachine {
  readonly smId = 1;
  readonly fee: number;
  cents = 0;

  constructor(fee: number) {
    super();
    this.fee = fee;
  }

  execute(): string {
    return `${(this.cents += 100 - this.fee)}`;
  }
}

/** Its source is another. */
class Edited extends Answering {}

/** It has snapshots, and no hash. */
const unhashed = (build: Build): Account => Object.assign(new Account(build), { stateHash: undefined });

/** Rounds are ten times as frequent as by default. */
const OPTIONS = { node: { tuning: { compareIntervalMs: 500 } } };
const SETTLED_MS = 20_000;

class Accounts<M extends StateMachine = Account> extends Stage<M> {
  get forks(): string[] {
    const { forks = [] } = this.cluster.node(1).status().groups[0]!;
    return forks.map(({ nodeId, reaction }) => `${nodeId} ${reaction}`).toSorted();
  }

  async pay(): Promise<void> {
    await this.cluster.complete(this.cluster.node(1).propose(0, Uint8Array.of(1), new SMCtx(1, {})));
    await this.cluster.advance(SETTLED_MS);
  }

  /** Numbers in the results need two rounds to show a fork. */
  async payTwice(): Promise<void> {
    await this.pay();
    await this.pay();
  }

  get states(): unknown[] {
    return this.cluster.nodes.map((node) => node.status().groups[0]?.state);
  }

  /** Restarts all nodes together, and says how many of them stall. */
  async stallsWith(make: () => M): Promise<number> {
    const { cluster } = this;
    for (const nodeId of cluster.nodeIds) await cluster.stop(nodeId);
    for (const nodeId of cluster.nodeIds) this.code.set(nodeId, make);
    await cluster.complete(Promise.all(cluster.nodeIds.map((nodeId) => cluster.boot(nodeId))));
    await cluster.advance(3_000);
    return this.states.filter((state) => state === 'stalled').length;
  }

  /** Restarts the last node, and says whether it gets ready. */
  async getsReadyWith(make: () => M): Promise<boolean> {
    const { cluster } = this;
    const nodeId = cluster.nodeIds.at(-1)!;
    await cluster.stop(nodeId);
    this.code.set(nodeId, make);
    await cluster.complete(cluster.boot(nodeId));
    return cluster.clock.runUntil(() => cluster.node(nodeId).readiness().ready, 3_000);
  }
}

/** A process with this build must not get ready, and the next one with the right code must. */
const refused = (build: Build, options: TestClusterOptions) => (): Promise<void> =>
  new Accounts().run(
    () => new Account(),
    { ...OPTIONS, ...options },
    async (stage) => {
      await stage.pay();
      expectEqual('the readiness with the bug', await stage.getsReadyWith(() => new Account(build)), false);
      expectEqual('the readiness without it', await stage.getsReadyWith(() => new Account()), true);
    },
  );

/** All nodes must stall with the code that changes the past, and none with the harmless change. */
const replayed =
  (voters: number, code: Readonly<Record<'first' | 'harmful' | 'harmless', () => StateMachine>>) =>
  (): Promise<void> =>
    new Accounts<StateMachine>().run(code.first, { ...OPTIONS, voters }, async (stage) => {
      await stage.payTwice();
      expectEqual('the replicas that stall with another past', await stage.stallsWith(code.harmful), voters);
      expectEqual('those that stall with a harmless change', await stage.stallsWith(code.harmless), 0);
    });

const WITH_HASH = {
  first: () => new Account(),
  harmful: () => new Account({ fee: 5 }),
  harmless: () => Object.assign(new Account(), { stateHash: () => Buffer.from('another') }),
};

/** All nodes have a wrong load. After a checkpoint and a restart, they must still have the payment. */
const keepsLog =
  (voters: number, make = (): Account => new Forgetful()) =>
  (): Promise<void> =>
    new Accounts().run(make, { ...OPTIONS, voters }, async (stage) => {
      const { cluster } = stage;
      await stage.pay();
      await cluster.complete(
        cluster
          .node(1)
          .checkpoint(0)
          .catch(() => {}),
      );
      await cluster.advance(SETTLED_MS);
      expectEqual('the state after the test', stage.machines.get(1)?.cents, 100);
      await stage.getsReadyWith(make);
      expectEqual('the state after a restart', stage.machines.get(voters)?.cents, 100);
    });

export const byteForkProbes = {
  oddResults: (): Promise<void> =>
    new Accounts<StateMachine>().run(
      (nodeId) => new Answering((count) => count * (nodeId === 3 ? 75 : 100)),
      OPTIONS,
      async (stage) => {
        await stage.payTwice();
        expectEqual('the forks after results that differ', stage.forks, ['3 waits']);
      },
    ),

  zonedResults: (): Promise<void> =>
    new Accounts<StateMachine>().run(
      (nodeId) => new Answering((count) => ({ count, zone: nodeId === 3 ? 2 : 1 })),
      OPTIONS,
      async (stage) => {
        await stage.payTwice();
        expectEqual('the forks after results that name their zone', stage.forks, ['3 serves']);
      },
    ),

  outvotedFields: (): Promise<void> =>
    new Accounts<StateMachine>().run(
      (nodeId) => new Open(nodeId === 3 ? 25 : 0),
      OPTIONS,
      async (stage) => {
        await stage.pay();
        expectEqual('the forks after a result and a field that differ', stage.forks, ['3 waits']);
      },
    ),

  resultsAtProposer: (): Promise<void> =>
    new Accounts<StateMachine>().run(
      () => new Answering((count, { smCtx }) => (smCtx === undefined ? 0 : count)),
      OPTIONS,
      async (stage) => {
        await stage.payTwice();
        expectEqual('the replicas after a result that differs at its proposer', stage.states, [
          'running',
          'running',
          'running',
        ]);
      },
    ),

  outvotedSnapshot: (): Promise<void> =>
    new Accounts().run(
      (nodeId) => unhashed({ answers: true, fee: nodeId === 1 ? 25 : 0 }),
      OPTIONS,
      async (stage) => {
        await stage.pay();
        expectEqual('the state after a reload', [stage.machines.get(1)?.cents, stage.forks], [100, []]);
      },
    ),

  oddSnapshotAlone: (): Promise<void> =>
    new Accounts().run(
      (nodeId) => unhashed({ answers: true, padding: Number(nodeId === 3) }),
      OPTIONS,
      async (stage) => {
        await stage.pay();
        await stage.cluster.complete(stage.cluster.node(1).checkpoint(0));
        await stage.pay();
        expectEqual('the forks after other bytes with equal results', stage.forks, ['3 serves']);
      },
    ),

  replayedHash: replayed(3, WITH_HASH),
  replayedHashAlone: replayed(1, WITH_HASH),
  replayedResults: replayed(3, {
    first: () => new Answering((count) => ({ cents: 100 * count })),
    harmful: () => new Edited((count) => ({ cents: 95 * count })),
    harmless: () => new Edited((count) => ({ cents: 100 * count, euros: count })),
  }),

  outvotedHash: (): Promise<void> =>
    new Accounts().run(
      (nodeId) => new Account({ fee: nodeId === 3 ? 25 : 0 }),
      OPTIONS,
      async (stage) => {
        await stage.pay();
        expectEqual('the state after a reload', [stage.machines.get(3)?.cents, stage.forks], [100, []]);
        const kept = stage.cluster
          .volume(3)
          .paths()
          .filter((path) => /outvoted.*snapshot$/.test(path));
        expectEqual('the snapshots that are set aside', kept.length, 1);
        await stage.pay();
        expectEqual('the forks after a second difference', stage.forks, ['3 waits']);
      },
    ),

  eachOutvoted: (): Promise<void> =>
    onCluster(
      {
        ...OPTIONS,
        stateMachines: (_, nodeId) =>
          [1, 2, 3].map((smId) => new Account({ smId, fee: Number(smId === nodeId) })),
      },
      async (cluster) => {
        for (const smId of [1, 2, 3])
          await cluster.complete(cluster.node(1).propose(0, Uint8Array.of(1), smId));
        await cluster.advance(SETTLED_MS);
        const states = cluster.nodes.map((node) => node.status().groups[0]?.state);
        expectEqual('the replicas that were each outvoted', states, ['running', 'running', 'running']);
      },
    ),

  ownSnapshot: keepsLog(3),
  ownSnapshotAlone: keepsLog(1),
  ownSnapshotInPlace: keepsLog(1, () => new Resets()),
  throwingHash: refused({ hashThrows: true }, { voters: 3 }),
};
