/**
 * A machine on bytes gets a second version with a new field, node by node and under faults, and some nodes return with the old
 * code. The simulator's own clients send the field at any time, as a careless caller would, and its checker of operations
 * compares each result and state between the replicas. Other callers name the version that they need.
 */

import { GaiosError, type ExecuteContext } from '@gaios/sm-base';
import { SeededRandom } from '@gaios/testkit-base';
import {
  drawScenario,
  RollingRestarts,
  violated,
  type BaseRunOptions,
  type Outsiders,
  type Scenario,
  type ScenarioOptions,
  type World,
} from '@gaios/testkit-base/internal';
import { runWithOutsiders } from '../sim/run.ts';
import { callAt, type SimNode } from '../harness/operator.ts';
import { Tally, type WorkloadReport } from '../harness/run.ts';
import { Account, AccountWithBonus, checkVersion, encode, SM_ID, type Deposit } from './account.ts';

const CALL_EVERY_MS = 97;
/** How long the node that returns keeps the old code. */
const RETURN_MS = 1_500;

export const drawVersionsScenario = (options: ScenarioOptions): Scenario =>
  drawScenario({ mix: 'checkpoints', simulatedMs: 5_000, operationsPerSecond: 40, ...options });

export const runVersions = async (
  scenario: Scenario,
  options: Pick<BaseRunOptions, 'print'> = {},
): Promise<WorkloadReport> => {
  let workload!: Workload;
  const report = await runWithOutsiders(
    scenario,
    {
      ...options,
      stateMachine: (_groupIdx, nodeId) => workload.machineFor(nodeId),
      workload: {
        operation: (index) => ({
          kind: 'propose',
          smId: SM_ID,
          values: [encode({ id: `${index}`, amount: 1, bonus: 1_000 })],
        }),
      },
    },
    (world) => (workload = new Workload(scenario, world)),
  );
  return { ...report, happened: workload.happened };
};

class Workload extends Tally implements Outsiders {
  readonly #world: World;
  readonly #random: SeededRandom;
  readonly #restarts: RollingRestarts;
  /** The node that returns with the old code once the new version is in force. */
  #returned: SimNode | undefined;
  #hasReturned = false;
  /** Whether each process has the old code. */
  readonly #isOld = new WeakMap<object, boolean>();
  #calls = 0;
  #isDone = false;

  readonly phases = [
    { name: 'the new version must take effect', check: 'upgrade', lacks: () => this.#lack() },
    { name: 'the careful callers end', begin: () => void (this.#isDone = true) },
  ];

  constructor({ seed }: Scenario, world: World) {
    super();
    this.#world = world;
    this.#random = new SeededRandom(seed + 1);
    this.#restarts = new RollingRestarts({
      seed,
      first: 0,
      last: 1,
      goesBack: true,
      world,
      attend: () => {},
    });
    world.watcher.expectedStalls.push((nodeId, error) => {
      const isOld = this.#hasOldCode(world.node(nodeId));
      const isExpected = isOld && error instanceof GaiosError && error.code === 'MACHINE_VERSION_NEWER';
      if (isExpected) this.count('old code stops');
      return isExpected;
    });
    this.#callCarefully();
  }

  machineFor(nodeId: number): Account {
    const Class = this.#hasOldCode(this.#world.node(nodeId)) ? Account : AccountWithBonus;
    return new Class((...seen) => this.#world.watcher.check(() => this.#check(...seen)));
  }

  #hasOldCode(node: SimNode): boolean {
    const isOld = this.#restarts.stageOf(node) === 0 || node === this.#returned;
    if (node.process === undefined) return isOld;
    if (!this.#isOld.has(node.process)) this.#isOld.set(node.process, isOld);
    return this.#isOld.get(node.process) === true;
  }

  /** The rolling restart itself goes back mostly before the version is in force. */
  #returnOne(): void {
    const node = this.#random.pick(this.#world.living);
    [this.#returned, this.#hasReturned] = [node, true];
    this.#restarts.install(node, 1);
    this.#world.clock.setTimer(RETURN_MS, () => {
      this.#returned = undefined;
      this.#restarts.install(node, 1);
    });
  }

  #check(deposit: Deposit, context: ExecuteContext, own: number): void {
    const { groupIdx, version = 0 } = context;
    checkVersion(deposit, context, own);
    const voter = version < 2 ? undefined : this.#restarts.voterWithout(groupIdx, (stage) => stage > 0);
    if (voter !== undefined)
      violated('upgrade', `version 2 is in force, and voter ${voter.nodeId} has never had it`);
  }

  #callCarefully(): void {
    if (this.#isDone) return;
    const world = this.#world;
    const { operations } = world.watcher;
    world.clock.setTimer(CALL_EVERY_MS, () => this.#callCarefully());
    if (!this.#hasReturned && this.happened['acknowledged'] !== undefined) this.#returnOne();
    const groupIdx = this.#random.below(world.watcher.logs.length);
    const usesHandle = this.#random.chance(0.5);
    const number = ++this.#calls;
    const value = encode({ id: `careful ${number}`, amount: 1, bonus: 1_000, isCareful: true });
    const text = Buffer.from(value).toString('latin1');
    const options = { minVersion: 2, timeoutMs: 1_000 };
    callAt(world, this.#random.pick(world.nodes), async (node) => {
      // No order is checked, so each value has a proposer of its own.
      operations.proposed(groupIdx, { nodeId: -number, boot: 1 }, text);
      try {
        if (usesHandle) await node.stateMachine(SM_ID, { groupIdx }).propose(value, options);
        else await node.propose(groupIdx, value, SM_ID, options);
        this.count('acknowledged');
      } catch (error) {
        if (!(error instanceof GaiosError)) throw error;
        if (error.code === 'NOT_DEPLOYED') this.count(error.code);
        if (error.outcome === 'not-executed') world.watcher.check(() => operations.refused(groupIdx, text));
      }
    });
  }

  #lack(): string | undefined {
    const { living, roster, watcher } = this.#world;
    if (!this.#restarts.isDone) return 'the deployment has not finished';
    if (!this.#hasReturned) return 'no careful call has succeeded';
    if (this.#returned !== undefined || living.some(({ process }) => process && this.#isOld.get(process)))
      return 'a node has the old code';
    for (const node of living)
      for (const groupIdx of watcher.logs.keys())
        if (roster.isMember(node.nodeId, groupIdx) && node.status(groupIdx)?.versions?.[0]?.inForce !== 2)
          return `version 2 is not in force in group ${groupIdx} on node ${node.nodeId}`;
    return undefined;
  }
}
