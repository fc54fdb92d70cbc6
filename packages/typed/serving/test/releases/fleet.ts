/** A test cluster whose nodes are started with releases, and the code of those releases. */

import { afterEach } from '@jest/globals';
import type { MachineStatus } from '@gaios/machine';
import type { StateMachine } from '@gaios/sm-base';
import { TestCluster, type TestClusterOptions } from '@gaios/testkit/cluster';
import type { MachineAdmin, ReleasesStatus, ReleaseWait } from '../../../../node/src/index.ts';
import { nodeLoader } from '../../../plugin/src/release-loader.ts';
import { describeRelease, packRelease } from '@gaios/releases/internal';

const PRELUDE = `
  const { StrictMachine, unchecked } = require('gaios');
  const { StrictSqliteMachine } = require('gaios/sqlite');`;

/** Each argument is the text of a class. */
export const release = (...classes: readonly string[]): Uint8Array =>
  packRelease({ code: `${PRELUDE}\n${classes.map((text, at) => `exports.m${at} = ${text};`).join('\n')}` });

/** `add` raises the total by `step` times its argument. */
export const counter = (step: number, more = '', smId = 1): string => `class Counter extends StrictMachine {
  static smId = ${smId};
  state = { total: 0 };
  add = this.command(unchecked(), (n) => (this.state.total += ${step} * n));
  total = this.view(() => this.state.total);
  ${more}
}`;

export const TABLE = 'CREATE TABLE titles (title TEXT) STRICT';
export const INDEX = 'CREATE UNIQUE INDEX one_each ON titles (title)';
export const DEDUPE = 'DELETE FROM titles WHERE rowid NOT IN (SELECT min(rowid) FROM titles GROUP BY title)';

export const titles = (
  migrations: readonly string[],
  smId = 1,
): string => `class Titles extends StrictSqliteMachine {
  static smId = ${smId};
  migrations = ${JSON.stringify(migrations)};
  add = this.command(unchecked(), (title) => void this.database.run('INSERT INTO titles VALUES (?)', title));
  dedupe = this.command(() => void this.database.run(${JSON.stringify(DEDUPE)}));
  total = this.view(() => this.database.value('SELECT count(*) FROM titles'));
}`;

/** The option `stateMachines` that runs the code of a release as classes. */
export const asClasses = (bytes: Uint8Array): (() => StateMachine[]) => {
  const { classes } = nodeLoader()(bytes, describeRelease(bytes).hash);
  return () => Array.from(classes.values(), (Class) => new Class() as StateMachine);
};

export type Calls = Record<string, (...parameters: unknown[]) => Promise<unknown>>;

export class Fleet {
  readonly cluster: TestCluster;
  /** The messages that all nodes have logged, each after its level. */
  readonly lines: string[] = [];

  constructor(options: TestClusterOptions) {
    const log = (level: string, message: string): void => void this.lines.push(`${level}: ${message}`);
    this.cluster = new TestCluster({ ...options, node: { logger: { log }, ...options.node } });
  }

  get errors(): string[] {
    return this.lines.filter((line) => line.startsWith('error'));
  }

  call(name: string, argument?: unknown, { nodeId = 1, groupIdx = 0, smId = 1 } = {}): Promise<unknown> {
    const handle = this.cluster.node(nodeId).machine(smId, { groupIdx }) as unknown as Calls;
    return this.cluster.complete(argument === undefined ? handle[name]() : handle[name](argument));
  }

  machine(nodeId: number, groupIdx: number, smId = 1): MachineStatus | undefined {
    const { groups } = this.cluster.node(nodeId).status();
    return groups.find((each) => each.groupIdx === groupIdx)?.machines?.find((each) => each.smId === smId);
  }

  /** As the leader of group 0 has it. */
  get releases(): ReleasesStatus | undefined {
    return this.cluster.leaderOf(0)?.status().releases;
  }

  /** Waits until the machine has this release in all groups of all running nodes. */
  async inForce(number: number, smId = 1): Promise<void> {
    const has = ({ machines = [] }: { readonly machines?: readonly MachineStatus[] }): boolean =>
      machines.some((each) => each.smId === smId && each.version === number && each.release !== undefined);
    await this.cluster.until(`release ${number} is in force`, () =>
      this.cluster.nodes.every((node) => node.status().groups.every(has)),
    );
  }

  /** Gives the leader time to ask, and returns what it then waits for. */
  async waiting(): Promise<ReleaseWait | undefined> {
    await this.cluster.waitForLeaders();
    await this.cluster.advance(2_000);
    return this.releases?.waiting;
  }

  upgrade(options: Parameters<MachineAdmin['upgrade']>[0] = {}, groupIdx = 0): Promise<number> {
    return this.cluster.complete(this.cluster.node(1).machineAdmin(1, { groupIdx }).upgrade(options));
  }
}

/** Call at the top of a file. It returns the function that starts a fleet, which is closed after its test. */
export const fleets = (): ((options: TestClusterOptions) => Promise<Fleet>) => {
  const open: Fleet[] = [];
  afterEach(async () => {
    for (const { cluster } of open.splice(0)) await cluster.close();
  });
  return async (options) => {
    const fleet = new Fleet(options);
    open.push(fleet);
    await fleet.cluster.startAll();
    await fleet.cluster.waitForLeaders();
    return fleet;
  };
};
