/**
 * The workload `order`: callers cancel, time out, read, and repeat what they did not see, in a busy group that loses
 * connections and leaders (verify/README.md, "One caller, one order"). Everything follows from the seed.
 */

import { violated, type BaseRunOptions, type Scenario } from '@gaios/testkit-base/internal';
import type { WorkloadReport } from '../harness/run.ts';
import { TroubleRun } from '../trouble/run.ts';
import { OrderChecker } from './checker.ts';
import { FIRST_LEDGER, machinesOf, ON_BYTES, SECOND_LEDGER } from './machines.ts';
import { GROUP, Payer, SM_IDS, type CallPattern, type PayerParts } from './payer.ts';

/** Nodes 1 to 3 run the group. This one only forwards. */
const OUTSIDER = 4;
/** Its handles make calls, so it never crashes. */
const CALLING_MEMBER = 3;
const RUSH_MS = 6_000;
const LIMIT_MS = 600_000;

/** Who makes the calls. */
export const callerKinds = ['client', 'forwarded client', 'member', 'outsider'] as const;
export const orderFaults = [
  'broken connection',
  'silent connection',
  'crash',
  'partition',
  'handover',
] as const;

export interface OrderPlan {
  readonly callers: readonly (typeof callerKinds)[number][];
  /** So many other clients keep the group busy, each with one value at a time. */
  readonly rivals: number;
  readonly costMs: number;
  readonly roundTripMs: number;
  readonly patterns: readonly CallPattern[];
  /** How long a caller waits before it reads, after the outcome `unknown`. */
  readonly thinkMs: number;
  /** The machines that the callers pay. */
  readonly smIds: readonly number[];
  readonly faults: readonly (typeof orderFaults)[number][];
  /** Whether the nodes ask an asynchronous `authorize`. */
  readonly authorizes: boolean;
}

const PATIENT: CallPattern = { timeoutMs: 60_000 };
const PATTERNS: readonly (readonly CallPattern[])[] = [
  [PATIENT],
  [PATIENT, PATIENT, { timeoutMs: 60_000, leavesAfterMs: 2 }, { timeoutMs: 60_000, leavesAfterMs: 300 }],
  [{ leavesAfterMs: 500 }, { leavesAfterMs: 40 }, {}],
  [{ timeoutMs: 30 }, { timeoutMs: 400 }, { timeoutMs: 1_500 }, PATIENT],
  [{ timeoutMs: 100 }, { leavesAfterMs: 100 }],
];

const drawPlan = ({ random }: TroubleRun): OrderPlan => ({
  callers: [random.pick(callerKinds), random.pick(callerKinds), 'client'],
  rivals: random.pick([0, 8, 30]),
  costMs: random.pick([5, 40]),
  roundTripMs: random.pick([1, 1, 20, 100]),
  patterns: random.pick(PATTERNS),
  smIds: random.pick([SM_IDS, SM_IDS, [ON_BYTES], [FIRST_LEDGER, SECOND_LEDGER]]),
  faults: random.chance(0.4) ? [] : orderFaults.filter(() => random.chance(0.6)),
  authorizes: random.chance(0.3),
  thinkMs: random.pick([0, 0, 2_000]),
});

export const runOrder = (
  { seed }: Pick<Scenario, 'seed'>,
  { print, given }: Pick<BaseRunOptions, 'print'> & { readonly given?: Partial<OrderPlan> | undefined } = {},
): Promise<WorkloadReport> => {
  const run = new TroubleRun(seed, print);
  return run.report(() => new OrderRun(run, { ...drawPlan(run), ...given }).play());
};

class OrderRun {
  readonly #run: TroubleRun;
  readonly #plan: OrderPlan;
  readonly #checker = new OrderChecker();
  /** The clients that can reach only the outsider. */
  readonly #forwarded: string[] = [];
  #isOver = false;

  constructor(run: TroubleRun, plan: OrderPlan) {
    this.#run = run;
    this.#plan = plan;
  }

  async play(): Promise<void> {
    const [run, plan] = [this.#run, this.#plan];
    run.tell(JSON.stringify(plan));
    await this.#start();
    const { cluster, random } = run;
    const rivals: Promise<void>[] = [];
    for (let count = 0; count < plan.rivals; count++) rivals.push((await this.#rival(count)).done);
    await cluster.advance(plan.rivals * plan.costMs * 3);
    const payers: Payer[] = [];
    for (const [index, kind] of [...new Set(plan.callers)].entries())
      payers.push(await this.#payer(kind, index));
    const work = [...payers.map((payer) => this.#keepPaying(payer)), this.#disturb()];
    await cluster.complete(Promise.all(work), LIMIT_MS);
    this.#isOver = true;
    await cluster.complete(Promise.all(rivals), LIMIT_MS);
    // Whatever still waits anywhere has run or timed out by then.
    await cluster.advance(random.between(11_000, 12_000));
    for (const payer of payers) {
      this.#checker.check(payer.name, payer.history, plan.faults.length === 0);
      await cluster.complete(checkPayments(payer), LIMIT_MS);
      run.calls += payer.payments.size;
    }
    for (const kind of plan.callers) run.tally.count(kind);
  }

  async #start(): Promise<void> {
    const [run, { costMs, roundTripMs, authorizes }] = [this.#run, this.#plan];
    const witness = { executed: this.#checker.executed, clock: () => run.cluster.clock, costMs };
    const authorize = (): Promise<boolean> =>
      new Promise(
        (resolve) => void run.cluster.clock.setTimer(run.random.between(0, 3), () => resolve(true)),
      );
    await run.start({
      learners: 1,
      clients: { expose: [ON_BYTES], ...(authorizes && { authorize }) },
      stateMachines: () => machinesOf(witness),
    });
    const { cluster } = run;
    await cluster.complete(cluster.node(1).createGroup({ groupIdx: GROUP, members: [1, 2, 3], kind: '' }));
    await run.until('the group has a leader', () => cluster.leaderOf(GROUP) !== undefined);
    await cluster.advance(2_000);
    cluster.network.setBehaviour({ delayMs: [roundTripMs / 2, roundTripMs / 2] });
    cluster.clientNetwork.delayMs = [roundTripMs / 4, roundTripMs / 2];
  }

  async #rival(number: number): Promise<{ readonly done: Promise<void> }> {
    const { cluster } = this.#run;
    const handle = (await cluster.connect({ name: 'rival' })).stateMachine(ON_BYTES, { groupIdx: GROUP });
    const keepBusy = async (): Promise<void> => {
      while (!this.#isOver) await handle.propose(Buffer.from(`rival ${number}`)).catch(() => this.#sleep(50));
    };
    return { done: keepBusy() };
  }

  async #payer(kind: OrderPlan['callers'][number], index: number): Promise<Payer> {
    const [run, { patterns, thinkMs, faults, roundTripMs }] = [this.#run, this.#plan];
    const { cluster, random, tally, tell } = run;
    const name = `${kind.replace(' ', '-')}-${index}`;
    let caller: PayerParts['caller'];
    if (kind === 'member' || kind === 'outsider')
      caller = cluster.node(kind === 'member' ? CALLING_MEMBER : OUTSIDER);
    else {
      if (kind === 'forwarded client') this.#forwarded.push(name);
      this.#healClients();
      caller = await cluster.connect({ name, via: [kind === 'client' ? random.pick([1, 2, 3]) : OUTSIDER] });
    }
    const cancelMs = faults.length === 0 ? 100 + 3 * roundTripMs : undefined;
    const parts = { clock: cluster.clock, random: random.fork(), checker: this.#checker, count: tally.count };
    return new Payer({ name, caller, patterns, thinkMs, tell, cancelMs, ...parts });
  }

  /** Makes payments alone and in bursts, without awaiting them. */
  async #keepPaying(payer: Payer): Promise<void> {
    const random = this.#run.random.fork();
    const payments: Promise<void>[] = [];
    for (const endMs = this.#run.nowMs + RUSH_MS; this.#run.nowMs < endMs;) {
      for (let count = random.pick([1, 1, 1, 2, 3, 12]); count > 0; count--) {
        const payment = payer.pay(random.pick(this.#plan.smIds));
        // `Promise.all` reports it.
        payment.catch(() => {});
        payments.push(payment);
      }
      await this.#sleep(random.pick([1, 20, 200, 600]));
    }
    await Promise.all(payments);
  }

  async #disturb(): Promise<void> {
    const { random, tally, tell } = this.#run;
    for (const endMs = this.#run.nowMs + RUSH_MS; this.#plan.faults.length > 0 && this.#run.nowMs < endMs;) {
      await this.#sleep(random.between(100, 1_000));
      const fault = random.pick(this.#plan.faults);
      tell(fault);
      tally.count(fault);
      await this.#inject(fault, random.pick([300, 2_500]));
    }
  }

  async #inject(fault: OrderPlan['faults'][number], forMs: number): Promise<void> {
    const { cluster, random } = this.#run;
    const { clientNetwork, nodeIds } = cluster;
    const leader = cluster.leaderOf(GROUP);
    const nodeId = random.pick([leader?.nodeId ?? 1, leader?.nodeId ?? 2, OUTSIDER]);
    if (fault === 'broken connection') return clientNetwork.reset(nodeId);
    if (fault === 'handover') return leader?.transferMaster(GROUP, (leader.nodeId % 3) + 1).catch(() => {});
    if (fault === 'crash') {
      const victim = nodeId < CALLING_MEMBER ? nodeId : 1;
      cluster.crash(victim);
      await this.#sleep(forMs);
      return void (await cluster.boot(victim));
    }
    if (fault === 'silent connection') clientNetwork.block(nodeId);
    else cluster.partition([[nodeId], nodeIds.filter((each) => each !== nodeId)], { silent: true });
    await this.#sleep(forMs);
    cluster.heal();
    this.#healClients();
  }

  #healClients(): void {
    const { clientNetwork } = this.#run.cluster;
    clientNetwork.heal();
    for (const name of this.#forwarded) for (const nodeId of [1, 2, 3]) clientNetwork.block(nodeId, name);
  }

  #sleep(ms: number): Promise<void> {
    return new Promise((resolve) => void this.#run.cluster.clock.setTimer(ms, resolve));
  }
}

const checkPayments = (payer: Payer): Promise<unknown> =>
  Promise.all(
    Array.from(payer.payments, async ([payment, smId]) => {
      const times = await payer.times(smId, payment);
      if (times !== 1) violated('once', `the payment ${payment} was made ${times} times`);
    }),
  );
