/** Rules of the comparison of replicas under releases, each checked by one fixed schedule of a cluster. */

import { packRelease } from '@gaios/releases/internal';
import type { TestCluster } from '@gaios/testkit/cluster';
import { expectEqual, onCluster } from '@gaios/verify/harness/probe';
import type { ForkStatus } from 'gaios';

/** Stands for the version of Node.js. A release reads it when a process loads it. */
const OTHER_NODE = 'gaiosProbeHasOtherNode';

/** `edit` goes into the class. */
const releaseWith = (edit = ''): Uint8Array =>
  packRelease({
    code: `
      const lastDigit = process.${OTHER_NODE} ? Number.EPSILON : 0;
      exports.Loan = class Loan extends require('gaios').StrictMachine {
        static smId = 1;
        state = { factor: 0 };
        grow = this.command(() => (this.state.factor += 1.05 ** 10 + lastDigit));
        factor = this.view(() => this.state.factor);
        ${edit}
      };`,
  });

const EDIT = 'rate = this.view(() => 1.05);';
const FACTOR = 1.05 ** 10;
/** Rounds are ten times as frequent as by default. */
const SOON_MS = 1_000;
const TUNING = { compareIntervalMs: 500, checkpointRestMs: 0 };

interface Loan {
  grow(): Promise<number>;
  factor(): Promise<number>;
}

class Loans {
  /** The errors that the nodes have logged. */
  readonly errors: string[] = [];
  cluster!: TestCluster;

  loan(nodeId: number): Loan {
    return this.cluster.node(nodeId).machine(1) as unknown as Loan;
  }

  async grow(): Promise<void> {
    await this.cluster.complete(this.loan(1).grow());
    await this.cluster.advance(3 * SOON_MS);
  }

  /** As each node sees its own. */
  get forks(): ForkStatus[] {
    return this.cluster.nodes.flatMap((node) =>
      (node.status().groups[0]?.forks ?? []).filter(({ nodeId }) => nodeId === node.nodeId),
    );
  }

  factors(): Promise<number[]> {
    return this.cluster.complete(
      Promise.all(this.cluster.nodeIds.map((nodeId) => this.loan(nodeId).factor())),
    );
  }

  /** Stops these nodes, and then starts them. */
  async restart(nodeIds: readonly number[], machines: Uint8Array, hasOtherNode = false): Promise<void> {
    const { cluster } = this;
    for (const nodeId of nodeIds) await cluster.stop(nodeId);
    Reflect.set(process, OTHER_NODE, hasOtherNode);
    try {
      for (const nodeId of nodeIds) await cluster.complete(cluster.boot(nodeId, { machines }));
      await cluster.advance(3 * SOON_MS);
    } finally {
      Reflect.deleteProperty(process, OTHER_NODE);
    }
  }

  /** One difference was reported. It names Node.js, and not the code. */
  expectReported(finding: RegExp): void {
    const { errors } = this;
    const reports = errors.filter((text) => text.includes('of Loan (machine 1)'));
    const isRight = (text: string): boolean =>
      finding.test(text) && text.includes('another version of Node.js') && !/\bcode\b|changed/.test(text);
    expectEqual(`the reports among ${errors.join('; ')}`, reports.map(isRight), [true]);
  }
}

const staged = (probe: (stage: Loans) => Promise<void>) => (): Promise<void> => {
  const stage = new Loans();
  const logger = {
    log: (level: string, text: string) => void (level === 'error' && stage.errors.push(text)),
  };
  return onCluster({ machines: releaseWith(), node: { tuning: TUNING, logger } }, (cluster) => {
    stage.cluster = cluster;
    return probe(stage);
  });
};

export const releaseForkProbes = {
  otherNodeReplays: staged(async (stage) => {
    await stage.grow();
    await stage.restart([3], releaseWith(EDIT), true);
    stage.expectReported(/under the same release: its replay differs/);
    expectEqual('the forks after the reload', stage.forks, []);
    expectEqual('the states after the reload', await stage.factors(), [FACTOR, FACTOR, FACTOR]);
  }),

  otherNodeEverywhere: staged(async (stage) => {
    await stage.grow();
    await stage.restart([1, 2, 3], releaseWith(), true);
    await stage.cluster.advance(15 * SOON_MS);
    const forks = stage.forks.map(({ cause, reaction }) => `${cause} ${reaction}`);
    expectEqual('the forks if no replay agrees', forks, ['replay waits', 'replay waits', 'replay waits']);
    await stage.restart([1, 2, 3], releaseWith());
    expectEqual('the forks under the previous Node.js', stage.forks, []);
    expectEqual('the states under the previous Node.js', await stage.factors(), [FACTOR, FACTOR, FACTOR]);
  }),

  /** The classes of the processes differ, and play no part. */
  differsDuringDeployment: staged(async (stage) => {
    await stage.cluster.waitForRelease();
    await stage.restart([3], releaseWith(EDIT), true);
    await stage.grow();
    stage.expectReported(/differs from the majority/);
    expectEqual('the states after the reload', await stage.factors(), [FACTOR, FACTOR, FACTOR]);
  }),

  switchVoidOnOne: staged(async (stage) => {
    const next = releaseWith('static migrations = { round: (old) => (lastDigit > 0 ? undefined : old) };');
    await stage.cluster.waitForRelease();
    await stage.restart([1], next);
    // Node 3 runs the trial, which has to pass.
    await stage.restart([3], next);
    await stage.restart([2], next, true);
    await stage.cluster.waitForRelease();
    stage.expectReported(/differs from the majority in the release/);
  }),
} as const;
