/** One run of the workload `trouble`: its random stream, its trace, and a calm cluster whose leaders are all on node 1. */

import { crc32 } from 'node:zlib';
import { StateMachine } from '@gaios/sm-base';
import { SeededRandom } from '@gaios/testkit-base';
import type { TestClusterOptions } from '@gaios/testkit-base/cluster/internal';
import { violated } from '@gaios/testkit-base/internal';
import { TestCluster } from '../link/typed-link.ts';
import { NOTHING_ELSE, Tally, type WorkloadReport } from '../harness/run.ts';
import { TroubleChecker } from './checker.ts';
import { Wires } from './wires.ts';

const LIMIT_MS = 60_000;
const POLL_MS = 250;

class Sink extends StateMachine<undefined> {
  readonly smId = 1;
  execute(): undefined {}
}

export class TroubleRun {
  readonly random: SeededRandom;
  readonly tally = new Tally();
  traceHash = 0;
  /** How many calls were made, in a run without a checker of trouble. */
  calls = 0;
  /** `start` makes the first two, and `watch` the checker. */
  cluster!: TestCluster;
  wires!: Wires;
  checker!: TroubleChecker;
  readonly #seed: number;
  readonly #print: ((line: string) => void) | undefined;

  constructor(seed: number, print?: (line: string) => void) {
    this.#seed = seed;
    this.#print = print;
    this.random = new SeededRandom(seed).fork();
  }

  get nowMs(): number {
    return (this.cluster as TestCluster | undefined)?.clock.monotonicMs() ?? 0;
  }

  readonly tell = (text: string): void => {
    const line = `${this.nowMs.toFixed(1)} ${text}`;
    this.traceHash = crc32(line, this.traceHash);
    this.#print?.(line);
  };

  /** Bootstraps the cluster on links without a limit. By default, its machine has the id 1 and does nothing. */
  async start(options: TestClusterOptions): Promise<void> {
    // Node 1 gets all groups below, and the checks are about whether it keeps them.
    const placed = { balanceMasters: false, ...options.node };
    const cluster = new TestCluster({
      seed: this.#seed,
      stateMachines: () => [new Sink()],
      ...options,
      node: placed,
    });
    this.cluster = cluster;
    this.wires = new Wires(cluster);
    await cluster.startAll();
    const isLed = (): boolean =>
      cluster.nodes.every((node) => node.status().groups.every(({ leader }) => leader !== 0));
    await this.until('every group has a leader', isLed);
    await cluster.advance(500);
    const groups = cluster.node(1).status().groups;
    const elsewhere = groups.filter(({ leader }) => leader !== 1);
    await cluster.complete(
      Promise.all(elsewhere.map(({ groupIdx, leader }) => cluster.node(leader).transferMaster(groupIdx, 1))),
    );
    await cluster.advance(500);
  }

  /** Looks only now and then, since the status of many groups costs more than the steps between two looks. */
  async until(what: string, holds: () => boolean): Promise<void> {
    const endMs = this.nowMs + LIMIT_MS;
    while (!holds()) {
      if (this.nowMs > endMs) violated('liveness', `not within ${LIMIT_MS} ms: ${what}`);
      await this.cluster.advance(POLL_MS);
    }
  }

  /** Begins the checks. Call it just before the trouble begins. */
  watch(): TroubleChecker {
    return (this.checker = new TroubleChecker(this.cluster, this.wires, this.tell));
  }

  /** Plays the run, ends its cluster, and says what has happened. */
  async report(play: () => Promise<void>): Promise<WorkloadReport> {
    let failure: WorkloadReport['failure'];
    try {
      await play();
    } catch (error) {
      const { check, message, stack = message } = error as Error & { readonly check?: string };
      failure = { check: check ?? 'error', message: check === undefined ? stack : message, atMs: this.nowMs };
    }
    const { traceHash, nowMs, tally } = this;
    const cluster = this.cluster as TestCluster | undefined;
    for (const nodeId of cluster?.nodeIds ?? []) cluster?.crash(nodeId);
    await cluster?.close();
    const calls = (this.checker as TroubleChecker | undefined)?.calls ?? this.calls;
    return {
      ...NOTHING_ELSE,
      seed: this.#seed,
      failure,
      traceHash,
      simulatedMs: nowMs,
      executed: calls,
      clients: { ...NOTHING_ELSE.clients, proposals: calls, acknowledged: failure === undefined ? calls : 0 },
      happened: tally.happened,
    };
  }
}
