/** Rules of releases that the workload does not reach, each checked by one fixed schedule of a machine or a cluster. */

import { decodeValue } from '@gaios/codec';
import type { Reply } from '@gaios/handles/internal';
import { encodeEntry, replicaOf, type Entry, type MachineReplica, type UpgradeEntry } from '@gaios/machine';
import { describeRelease, packRelease } from '@gaios/releases/internal';
import { makeReleased } from '@gaios/serving/internal';
import { StateMachine } from '@gaios/sm-base';
import type { StrictSqliteMachine } from '@gaios/sm-sqlite';
import { SeededRandom } from '@gaios/testkit';
import type { TestCluster } from '@gaios/testkit/cluster';
import {
  endOf,
  expectEqual,
  onCluster,
  onSqlite as inFolder,
  withoutPromiseHooks,
} from '@gaios/verify/harness/probe';
import { Node, type ReleasesStatus } from 'gaios';
import { nodeLoader } from 'gaios/internal';
import { Stepped } from '../machines/subject.ts';

interface Till {
  add(): Promise<number>;
}

/** `members` come last, so they replace those before. */
const tillWith = (members = '', level?: number): Uint8Array =>
  packRelease({
    level,
    code: `exports.Till = class Till extends require('gaios').StrictMachine {
      static smId = 1;
      state = { cents: 0 };
      add = this.command(() => (this.state.cents += 100));
      ${members}
    };`,
  });

const onSqlite = (members: string, parts?: { level?: number; sharesGlobal?: boolean }): Uint8Array =>
  packRelease({
    ...parts,
    code: `exports.Till = class Till extends require('gaios/sqlite').StrictSqliteMachine {
      static smId = 1;
      migrations = [];
      add = this.command(() => this.database.value('SELECT 100'));
      ${members}
    };`,
  });

const pricesOf = (...years: number[]): Uint8Array =>
  onSqlite(
    `migrations = [${years.map((year) => `(db) => db.exec('CREATE TABLE IF NOT EXISTS prices_${year} (cents)')`).join()}];`,
  );

const WITH_AGREED_SQL = `add = this.command(() => this.database.array('SELECT 100, random()')[0]);`;

const WITH_FEE = 'add = this.command(() => (this.state.cents += 99));';

const hashOf = (bytes: Uint8Array): string => describeRelease(bytes).hash;

const newTill = (): StateMachine => {
  const [load, bytes] = [nodeLoader(), tillWith()];
  return makeReleased(load(bytes, hashOf(bytes)), 1, '', load);
};

/** One replica, which executes its entries by hand. */
class ByHand {
  readonly #machine = newTill();
  readonly #replica = replicaOf(this.#machine) as MachineReplica;
  readonly #random = new SeededRandom(1);
  #instanceId = 0;

  static underRelease(): ByHand {
    const made = new ByHand();
    void made.switchTo(tillWith());
    return made;
  }

  static underClass(): ByHand {
    const made = new ByHand();
    made.#execute(
      made.#replica.definition.rules.prepareUpgrade?.({ groupIdx: 0, nowMs: 1 }, 0, []) as UpgradeEntry,
    );
    return made;
  }

  /** Whether the release has taken effect, or the code of the error with which the replica stalls. */
  switchTo(bytes: Uint8Array, hash = hashOf(bytes)): Promise<unknown> {
    const to = this.#replica.version(0) + 1;
    return endOf(() =>
      decodeValue(this.#execute({ kind: 'switch', to, hash, bytes, isConfirmed: true }).value),
    );
  }

  #execute(entry: Entry): Reply {
    const value = encodeEntry({ ...entry, version: this.#replica.version(0) }, this.#random);
    const context = { groupIdx: 0, instanceId: ++this.#instanceId, batchIndex: 0, nowMs: 1 };
    return this.#machine.execute(value, context) as Reply;
  }
}

class Sound extends StateMachine<void> {
  readonly smId = 2;

  execute(): void {}
}

class Broken extends Sound {
  override execute(): void {
    throw new Error('a fault of this node');
  }
}

const add = (cluster: TestCluster, groupIdx = 0): Promise<number> =>
  cluster.complete((cluster.node(1).machine(1, { groupIdx }) as unknown as Till).add());

/** The number of the target, and what the release of the only voter waits for. */
const progressOf = async (cluster: TestCluster, afterMs: number): Promise<unknown> => {
  await cluster.advance(afterMs);
  const { target, waiting } = cluster.node(1).status().releases as ReleasesStatus;
  return [target?.number, waiting?.reason];
};

export const releaseProbes = {
  fatalTrialWithoutDisk: () =>
    onCluster({ machines: tillWith() }, async (cluster) => {
      const next = tillWith('static migrations = { same: (state) => state };');
      let trials = 0;
      const watchdog = {
        unfinished: undefined,
        began: () => {},
        ended: () => {},
        beganOther: ({ name }: { readonly name: string }) => {
          if (name === 'trial' && ++trials === 1) cluster.crash(3);
        },
      };
      const start = (nodeId: number, machines = next): Promise<Node> =>
        cluster.complete(cluster.boot(nodeId, { machines, ports: { watchdog } }));
      await add(cluster);
      for (const nodeId of [3, 2, 1]) await cluster.stop(nodeId).then(() => start(nodeId));
      await cluster.until('the trial ends its process', () => trials > 0);
      // The deployment goes back, and then forward again.
      for (const machines of [tillWith(), next])
        for (const nodeId of [3, 2, 1]) {
          cluster.loseDisk(nodeId);
          await start(nodeId, machines);
          await cluster.advance(15_000);
        }
      const { waiting } = cluster.leaderOf(0)?.status().releases ?? {};
      expectEqual('the trials after all disks were replaced', [trials, waiting?.isInterrupted], [1, true]);
      const number = await cluster.complete(cluster.node(1).machineAdmin(1).upgrade());
      expectEqual("the trials after the operator's order", [trials, number], [2, 2]);
    }),

  foreignCode: async () => {
    const runsAtOnce = tillWith("static { throw Object.assign(new Error(), { code: 'RUNS' }); }");
    const end = await ByHand.underRelease().switchTo(runsAtOnce, hashOf(tillWith(WITH_FEE)));
    expectEqual('a switch to code with another hash', end, 'RELEASE_DAMAGED');
  },

  higherLevel: async () => {
    const bytes = tillWith('', describeRelease(tillWith()).level + 1);
    expectEqual(
      'a switch to a higher level',
      await ByHand.underRelease().switchTo(bytes),
      'MACHINE_VERSION_NEWER',
    );
  },

  overflowingMigration: async () => {
    const bytes = tillWith('static migrations = { deep: function deep(old) { return [deep(old)]; } };');
    expectEqual(
      'a switch without stack',
      await ByHand.underRelease().switchTo(bytes),
      'MACHINE_MIGRATION_FAILED',
    );
  },

  switchInBrokenRuntime: async () => {
    const machine = ByHand.underRelease();
    const end = await withoutPromiseHooks(() => machine.switchTo(tillWith(WITH_FEE)));
    expectEqual('a switch without hooks for promises', end, 'UNSUPPORTED_RUNTIME');
  },

  /** Checks the order of migrations. Each migration throws if it runs at the wrong time. */
  migrationsInOrder: async () => {
    const machine = ByHand.underRelease();
    const step = (number: string, from: number): string =>
      `'${number}': ({ cents }) => (cents === ${from} ? { cents: cents + 1 } : undefined)`;
    const switchTo = (...steps: string[]): Promise<unknown> =>
      machine.switchTo(tillWith(`static migrations = { ${steps.join()} };`));
    expectEqual("a switch with '09' and '10'", await switchTo(step('09', 0), step('10', 1)), true);
    expectEqual('a switch with an older migration', await switchTo(step('08', -1), step('10', 1)), true);
    expectEqual('a switch with a migration of unknown age', await switchTo(step('07', 2)), false);
  },

  insertedStep: () =>
    onCluster({ voters: 1, machines: pricesOf(2026) }, async (cluster) => {
      await add(cluster);
      await cluster.deploy(pricesOf(2025, 2026));
      expectEqual('a release with an inserted step', await progressOf(cluster, 2_000), [1, 'migration']);
    }),

  lostTrigger: async () => {
    const first =
      'CREATE TABLE prices (cents); CREATE TRIGGER audit AFTER INSERT ON prices BEGIN SELECT 1; END';
    const rebuilt = onSqlite(
      `migrations = ['${first}', 'DROP TABLE prices; CREATE TABLE prices (cents NOT NULL)'];`,
    );
    await onCluster({ voters: 1, machines: onSqlite(`migrations = ['${first}'];`) }, async (cluster) => {
      await add(cluster);
      await cluster.deploy(rebuilt);
      expectEqual('a release that loses a trigger', await progressOf(cluster, 2_000), [1, 'confirmation']);
      await cluster.complete(cluster.node(1).machineAdmin(1).upgrade({ confirm: true }));
      expectEqual("that release after the operator's word", await progressOf(cluster, 0), [2, undefined]);
    });
    await onCluster({ voters: 1, machines: rebuilt }, async (cluster) =>
      expectEqual('that release on a new cluster', await endOf(() => add(cluster)), 100),
    );
  },

  /** The handler does what `gaios/drizzle` does for a query that is built and never run. */
  unrunQuery: async () => {
    const forgets = `add = this.command(() => {
      this.database[Symbol.for('gaios.noteQuery')]({ kind: 'write', explain: () => 'it never ran' });
      return 100;
    });`;
    await onCluster({ voters: 1, machines: onSqlite(forgets, { level: 2 }) }, async (cluster) => {
      expectEqual('a query that never ran, under the old rules', await endOf(() => add(cluster)), 100);
      await cluster.deploy(onSqlite(forgets));
      await cluster.waitForRelease();
      expectEqual('a query that never ran', await endOf(() => add(cluster)), 'COMMAND_FAILED');
    });
  },

  otherOptions: () =>
    onCluster({ voters: 1, machines: pricesOf() }, async (cluster) => {
      await add(cluster);
      const option = 'constructor(options) { super({ ...options, safeIntegers: true }); }';
      await cluster.deploy(onSqlite(option), { holdUpgrades: true });
      expectEqual('the type of an INTEGER before the switch', typeof (await add(cluster)), 'number');
    }),

  otherGroups: async () =>
    expectEqual(
      'a switch to other groups',
      await ByHand.underRelease().switchTo(tillWith('static groups = 2;')),
      false,
    ),

  editedAdoption: async () => {
    const machine = ByHand.underClass();
    const ends = [
      await machine.switchTo(tillWith('state = { cents: 0, fees: 0 };')),
      await machine.switchTo(tillWith()),
    ];
    expectEqual('adoptions with and without a new field', ends, [false, true]);
  },

  /** The node id is invalid too, so that no node starts. */
  openPeers: async () => {
    const nodes = [1, 2].map((nodeId) => ({ nodeId, address: `127.0.0.1:${nodeId}` }));
    const refusal = await Node.run({ nodeId: 0, nodes, machines: tillWith() }).catch(
      (error: unknown) => error,
    );
    const { violations } = (refusal as { facts: { violations: { option: string }[] } }).facts;
    expectEqual(
      'a secret is asked for',
      violations.some(({ option }) => option === 'secret'),
      true,
    );
  },

  rawSwitch: () =>
    onCluster({ voters: 1, machines: tillWith() }, async (cluster) => {
      await add(cluster);
      const bytes = tillWith(WITH_FEE);
      const value = encodeEntry(
        { kind: 'switch', version: 1, to: 2, hash: hashOf(bytes), bytes },
        new SeededRandom(1),
      );
      const end = await endOf(() => cluster.complete(cluster.node(1).propose(0, value, 1)));
      expectEqual('a switch that a user proposes', end, 'INVALID_ARGUMENT');
    }),

  missingVoter: () =>
    onCluster({ machines: tillWith() }, async (cluster) => {
      await add(cluster);
      await cluster.stop(3);
      await cluster.deploy(tillWith(WITH_FEE));
      await cluster.advance(3_000);
      expectEqual('the sum while a voter is down', await add(cluster), 200);
      await cluster.complete(
        cluster
          .node(1)
          .machineAdmin(1)
          .upgrade({ without: [3] }),
      );
      expectEqual("the sum after the operator's word", await add(cluster), 299);
    }),

  olderLearner: () =>
    onCluster({ voters: 1, learners: 1, machines: tillWith('', 1) }, async (cluster) => {
      await add(cluster);
      await cluster.deploy(tillWith(WITH_FEE), { nodeIds: [1] });
      expectEqual('a level that a learner may lack', await progressOf(cluster, 2_000), [1, 'deployment']);
      await cluster.deploy(tillWith(WITH_FEE), { nodeIds: [2] });
      await cluster.waitForRelease();
      expectEqual('the sum after its upgrade', await add(cluster), 199);
    }),

  ownGlobal: () => {
    const add100 = 'add = this.command(() => (this.state.cents += 100 - (globalThis.gaiosProbeFee ?? 0)));';
    return onCluster({ voters: 1, machines: tillWith(add100) }, async (cluster) => {
      await add(cluster);
      const next = tillWith('static { globalThis.gaiosProbeFee = 1; }');
      nodeLoader()(next, hashOf(next));
      expectEqual('the sum after another release has set a global', await add(cluster), 200);
    });
  },

  sharedGlobal: async () => {
    const reads = `add = this.command(() => this.database.array('SELECT ?, random()', globalThis.gaiosProbeCents)[0]);`;
    Reflect.set(globalThis, 'gaiosProbeCents', 7);
    await onCluster({ voters: 1, machines: onSqlite(reads, { sharesGlobal: true }) }, async (cluster) =>
      expectEqual('SQL beside a global variable of the process', await endOf(() => add(cluster)), 7),
    ).finally(() => Reflect.deleteProperty(globalThis, 'gaiosProbeCents'));
  },

  /** By hand, since the switches of a cluster name the newest revision, which would hide the effect of the level. */
  lowerLevel: async () => {
    const [load, first] = [nodeLoader(), onSqlite(WITH_AGREED_SQL)];
    const sum = await inFolder(
      (directory) => makeReleased(load(first, hashOf(first)), 1, directory, load) as StrictSqliteMachine,
      (machine) => {
        const log = new Stepped(machine);
        for (const [version, bytes] of [first, onSqlite(WITH_AGREED_SQL, { level: 1 })].entries()) {
          const to = version + 1;
          log.bytes(
            log.encode({ kind: 'switch', version, to, hash: hashOf(bytes), bytes, isConfirmed: true }),
          );
          log.version = to;
        }
        return endOf(() => log.call('add'));
      },
    );
    expectEqual('SQL after a release of a lower level', sum, 100);
  },

  /** The field of `process` stands for a function that a tracer has wrapped. */
  ownChance: async () => {
    const drawn = async (level?: number): Promise<unknown> => {
      const machines = tillWith(
        'add = this.command(() => (process.gaiosProbeTrace?.(), Math.random() + crypto.randomUUID()));',
        level,
      );
      let result: unknown;
      await onCluster({ voters: 1, machines }, async (cluster) => void (result = await add(cluster)));
      return result;
    };
    const untraced = await drawn(1);
    const ids = new Set<unknown>();
    Reflect.set(process, 'gaiosProbeTrace', () => ids.add(Math.random() + crypto.randomUUID()));
    const traced = await drawn().finally(() => Reflect.deleteProperty(process, 'gaiosProbeTrace'));
    expectEqual('what a traced handler draws', traced, untraced);
    expectEqual("the tracer's ids, and whether they reveal that", [ids.size, ids.has(traced)], [1, false]);
  },

  failingInOneGroup: () =>
    onCluster({ voters: 1, groupCount: 2, machines: tillWith() }, async (cluster) => {
      await add(cluster, 1);
      await cluster.deploy(
        tillWith('static migrations = { empty: (old) => (old.cents > 0 ? undefined : old) };'),
      );
      expectEqual('a release that fits only group 0', await progressOf(cluster, 2_000), [1, 'migration']);
    }),

  heldRelease: () =>
    onCluster({ voters: 1, machines: tillWith() }, async (cluster) => {
      await add(cluster);
      await cluster.deploy(tillWith(WITH_FEE), { holdUpgrades: true });
      expectEqual('a release that is held', await progressOf(cluster, 2_000), [1, 'held']);
      await cluster.complete(cluster.node(1).machineAdmin(1).upgrade());
      expectEqual("the sum after the operator's word", await add(cluster), 199);
    }),

  /** A node deletes no log in the first 30 seconds after its start. */
  hastyEdit: () =>
    onCluster(
      { voters: 1, stateMachines: () => [asClass()], node: { tuning: SLOW_CLEANING } },
      async (cluster) => {
        await add(cluster);
        await cluster.deploy(tillWith(), { stateMachines: () => [] });
        await cluster.waitForRelease();
        await cluster.deploy(tillWith('sum = this.view(() => this.state.cents);'), {
          stateMachines: () => [],
        });
        expectEqual('a release during the adoption', await progressOf(cluster, 2_000), [2, 'adoption']);
        await cluster.waitForRelease(120_000);
      },
    ),

  /** Node 2 hears of its removal from group 1, and of nothing after that. */
  removedReplica: () =>
    onCluster(
      { voters: 1, learners: 1, groupCount: 2, stateMachines: () => [asClass()] },
      async (cluster) => {
        await add(cluster, 1);
        await cluster.deploy(tillWith(), { stateMachines: () => [], holdUpgrades: true });
        await cluster.advance(1_000);
        await cluster.complete(cluster.node(1).removeMember(1, 2));
        await cluster.complete(cluster.node(1).machineAdmin(1).upgrade());
        expectEqual('an adoption beside a removed replica', await progressOf(cluster, 60_000), [
          2,
          undefined,
        ]);
      },
    ),

  /** Node 2 adopts the release, but keeps its old log. It stalls at an entry of another machine, and is then removed. */
  stalledRemovedReplica: () =>
    onCluster(
      { voters: 1, learners: 1, groupCount: 2, stateMachines: () => [asClass()] },
      async (cluster) => {
        await add(cluster, 1);
        await cluster.deploy(tillWith(), { stateMachines: () => [], holdUpgrades: true });
        await cluster.advance(1_000);
        const [node, learner] = [cluster.node(1), cluster.node(2)];
        learner.pauseLogCleaner(1);
        await cluster.complete(node.machineAdmin(1).upgrade());
        await cluster.advance(60_000);
        node.addStateMachine(1, new Sound());
        learner.addStateMachine(1, new Broken());
        await cluster.complete(node.propose(1, Buffer.from('entry'), 2));
        await cluster.complete(node.removeMember(1, 2));
        const progress = await progressOf(cluster, 60_000);
        expectEqual('an adoption beside a removed replica that is stalled', progress, [2, 'adoption']);
      },
    ),

  /** Node 2 restarts after it has loaded a checkpoint, so it never tells the sender that it has caught up. */
  silentReceiver: () =>
    onCluster(
      { voters: 1, learners: 1, groupCount: 2, stateMachines: () => [asClass()] },
      async (cluster) => {
        await add(cluster, 1);
        await cluster.deploy(tillWith(), { stateMachines: () => [], holdUpgrades: true });
        await cluster.advance(1_000);
        const node = cluster.node(1);
        cluster.partition([[1], [2]]);
        // The only voter keeps the log back to its older checkpoint.
        for (let count = 0; count < 2; count++) {
          await add(cluster, 1);
          await cluster.complete(node.checkpoint(1));
        }
        await add(cluster, 1);
        node.setHoldLogCount(1, 0);
        await cluster.until('the log is cut', () => (node.status().groups[1]?.minChosen ?? 1) > 1);
        cluster.node(2).once('checkpointInstalled', () => cluster.crash(2, 'kept'));
        cluster.heal();
        await cluster.until('node 2 has crashed', () => !cluster.isRunning(2));
        await cluster.complete(cluster.boot(2));
        await cluster.advance(1_000);
        await cluster.complete(node.machineAdmin(1).upgrade());
        const progress = await progressOf(cluster, 60_000);
        expectEqual('an adoption after the receiver of a checkpoint fell silent', progress, [2, undefined]);
      },
    ),

  /** The field of `process` stands for what differs between two versions of Node. */
  otherRuntime: () => {
    const machines = tillWith(
      'add = this.command(() => (this.state.cents += process.gaiosProbeCents ?? 100));',
    );
    return onCluster({ machines }, async (cluster) => {
      await add(cluster);
      await cluster.advance(10_000);
      const texts = new Set<string>();
      const look = (): boolean => {
        const [{ forks = [] } = {}] = cluster.node(1).status().groups;
        for (const { text } of forks) texts.add(text);
        return texts.size > 0 && forks.length === 0;
      };
      Reflect.set(process, 'gaiosProbeCents', 99);
      await cluster.restart(1).finally(() => Reflect.deleteProperty(process, 'gaiosProbeCents'));
      const isMended = await cluster.clock.runUntil(look, 20_000);
      const namesNode = [...texts].every((text) => text.includes('another version of Node'));
      expectEqual('a replay that differs', { isMended, namesNode }, { isMended: true, namesNode: true });
      expectEqual('the sum after the reload', await add(cluster), 200);
    });
  },
} as const;

/** An adoption lasts until the old log is deleted. */
const SLOW_CLEANING = { cleanRowsPerTurn: 1, cleanIntervalMs: 2_000 };

const asClass = (): StateMachine => Reflect.construct(newTill().constructor, []) as StateMachine;
