/**
 * Callers repeat their requests on any node, before and after more other clients have called than the `ClientTable` holds. The
 * checker of operations sees to it that no value is executed twice. This workload checks what each repeat is told.
 */

import { CLIENTS_MAX } from '@gaios/core';
import { GaiosError, NO_BYTES, type RequestId } from '@gaios/sm-base';
import { SeededRandom } from '@gaios/testkit-base';
import {
  drawScenario,
  TOO_LITTLE,
  violated,
  type BaseRunOptions,
  type Outsiders,
  type Scenario,
  type ScenarioOptions,
  type World,
} from '@gaios/testkit-base/internal';
import { runWithOutsiders } from '../sim/run.ts';
import { encodeKv, KV_SM_ID } from '../sim/kv/machine.ts';
import { callAt } from '../harness/operator.ts';
import { Tally, type WorkloadReport } from '../harness/run.ts';

const CALL_EVERY_MS = 41;
/** So many new clients call at a time, with values that no machine executes. */
const CROWD = 500;
const CROWD_TIMEOUT_MS = 500;
/** The crowd stops here, which is enough to silence the clients of the first seconds. */
const CROWD_MAX = 1.3 * CLIENTS_MAX;
/** No client makes more requests, so none of them may expire. */
const REQUESTS_OF_CLIENT = 8;
const LATE_REPEATS_MIN = 10;
const LATE = 'repeat after 10,000 clients';

/** With the tiny batches and the frequent checkpoints that other runs draw, the crowd would take minutes. */
const TUNING = {
  heartbeatIntervalMs: 40,
  electionTimeoutMs: 200,
  compareIntervalMs: 400,
  checkpointEveryMs: 700,
  checkpointRestMs: 0,
  holdLogCount: 2,
  holdLogBytes: 0,
  cleanLagMax: 0,
  cleanSettleMs: 0,
};

export const drawRequestIdsScenario = (options: ScenarioOptions): Scenario => {
  const usual = { mix: 'checkpoints', groups: 1, simulatedMs: 4_000, operationsPerSecond: 10 } as const;
  return drawScenario({ ...usual, tuning: TUNING, ...options });
};

export const runRequestIds = async (
  scenario: Scenario,
  options: Pick<BaseRunOptions, 'print'> = {},
): Promise<WorkloadReport> => {
  let workload!: Workload;
  const report = await runWithOutsiders(
    scenario,
    options,
    (world) => (workload = new Workload(scenario, world)),
  );
  const { acknowledged = 0 } = workload.happened;
  const clients = { ...report.clients, acknowledged: report.clients.acknowledged + acknowledged };
  return { ...report, happened: workload.happened, clients };
};

interface Client {
  readonly clientId: string;
  requests: number;
  /** How many of the crowd had been served when it last made a new request, or had one executed. */
  silentFrom: number;
}

interface Request {
  readonly client: Client;
  readonly requestId: RequestId;
  readonly value: Uint8Array;
  readonly text: string;
}

class Workload extends Tally implements Outsiders {
  readonly #world: World;
  readonly #random: SeededRandom;
  readonly #clients: Client[] = [];
  readonly #requests: Request[] = [];
  #crowdCalls = 0;
  #crowdServed = 0;
  /** The next of the crowd wait until then, unless the last ones end sooner. */
  #crowdDueMs = 0;
  #isDone = false;

  readonly phases = [
    {
      name: 'silent clients must repeat their requests',
      check: TOO_LITTLE,
      lacks: () => ((this.happened[LATE] ?? 0) < LATE_REPEATS_MIN ? `too few of "${LATE}"` : undefined),
    },
    { name: 'the callers end', begin: () => void (this.#isDone = true) },
  ];

  constructor({ seed }: Scenario, world: World) {
    super();
    this.#world = world;
    this.#random = new SeededRandom(seed + 1);
    this.#go();
  }

  #go(): void {
    if (this.#isDone) return;
    const random = this.#random;
    this.#world.clock.setTimer(CALL_EVERY_MS, () => this.#go());
    if (this.#requests.length === 0 || random.chance(0.3)) this.#send(this.#newRequest());
    // The first requests are the ones whose clients fall silent.
    else
      this.#send(
        random.pick(random.chance(0.5) ? this.#requests : this.#requests.slice(0, LATE_REPEATS_MIN)),
      );
    // Until some requests are acknowledged, there is nobody to silence.
    if ((this.happened['acknowledged'] ?? 0) >= LATE_REPEATS_MIN && this.#crowdServed < CROWD_MAX)
      this.#crowd();
  }

  #newRequest(): Request {
    // Every other client never calls again, so that some stay silent.
    const known = this.#clients.filter(({ requests }, at) => at % 2 === 1 && requests < REQUESTS_OF_CLIENT);
    const isKnown = known.length > 0 && this.#random.chance(0.4);
    const clientId = `client ${this.#clients.length}`;
    const client = isKnown ? this.#random.pick(known) : { clientId, requests: 0, silentFrom: 0 };
    if (!isKnown) this.#clients.push(client);
    client.silentFrom = this.#crowdServed;
    const id = `request ${this.#requests.length}`;
    const value = encodeKv({ id, kind: 'set', key: 'of requests', value: id });
    const text = Buffer.from(value).toString('latin1');
    const request = {
      client,
      requestId: { clientId: client.clientId, number: ++client.requests },
      value,
      text,
    };
    // Repeats keep no order, so each value has a proposer of its own.
    this.#world.watcher.operations.proposed(0, { nodeId: -this.#requests.push(request), boot: 1 }, text);
    return request;
  }

  #send({ client, requestId, value, text }: Request): void {
    const { watcher, nodes } = this.#world;
    const timeoutMs = this.#random.pick([5, 200, 2_000]);
    callAt(this.#world, this.#random.pick(nodes), async (node) => {
      const isRepeat = watcher.operations.placeOf(0, text) !== undefined;
      const isLate = isRepeat && this.#crowdServed - client.silentFrom > CLIENTS_MAX;
      try {
        const { result } = await node.propose(0, value, KV_SM_ID, { requestId, timeoutMs });
        const first = watcher.operations.placeOf(0, text)?.result;
        if (!isRepeat) client.silentFrom = this.#crowdServed;
        this.count(isLate ? LATE : 'acknowledged');
        if (first !== JSON.stringify(result))
          watcher.check(() =>
            violated(
              'results',
              `${text} had the result ${first}, but a repeat got ${JSON.stringify(result)}`,
            ),
          );
      } catch (error) {
        if (!(error instanceof GaiosError)) throw error;
        if (error.code === 'RESULT_LOST' && isLate) this.count(LATE);
        if (error.code.startsWith('REQUEST_'))
          watcher.check(() => violated('once', `${text} has failed with ${error.code}`));
      }
    });
  }

  #crowd(): void {
    if (this.#world.nowMs < this.#crowdDueMs) return;
    callAt(this.#world, this.#random.pick(this.#world.nodes), async (node) => {
      this.#crowdDueMs = this.#world.nowMs + CROWD_TIMEOUT_MS;
      const calls = Array.from({ length: CROWD }, async () => {
        const requestId = { clientId: `crowd ${this.#crowdCalls++}`, number: 1 };
        await node.propose(0, NO_BYTES, 0, { requestId, timeoutMs: CROWD_TIMEOUT_MS });
        this.#crowdServed++;
      });
      if ((await Promise.allSettled(calls)).at(-1)?.status === 'fulfilled') this.#crowdDueMs = 0;
    });
  }
}
