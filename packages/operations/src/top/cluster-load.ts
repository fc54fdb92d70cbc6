/**
 * Measures the load on all nodes at the same time, and adds it up (docs/operating.md, "Who makes the load"). A node with
 * a slow handler misses heartbeats and counts as down for a while, yet its answer matters most. So each measurement has
 * an id, under which its result can be asked for again.
 */

import { GaiosError, type Clock, type Random } from '@gaios/sm-base';
import { sleep, type OperatedRuntime } from '@gaios/engine/internal';
import { byTable, type Load, type LoadRow, type MachineServices } from '@gaios/services/internal';
import { TOP_GRACE_MS, TOP_ROWS_MAX, TOP_SECONDS_MAX } from './limits.ts';

/** The answer of `GET /top`. Each table has the rows with the most time and those with the most calls, by time. */
export interface Top extends Pick<Load, 'members'>, Partial<Omit<Load, 'members'>> {
  readonly seconds: number;
  /** The nodes whose calls are counted. */
  readonly nodeIds: readonly number[];
  readonly missing: readonly { readonly nodeId: number; readonly reason: string }[];
}

/** Names these requests between nodes. */
const TOPIC = 'top';
const RETRY_MS = 250;
const RESULTS_KEPT = 16;

interface LoadRequest {
  readonly groupIdx: 0;
  readonly id: number;
  readonly seconds: number;
}

export interface ClusterLoadParts {
  readonly nodeId: number;
  readonly clock: Pick<Clock, 'monotonicMs' | 'setTimer'>;
  readonly random: Random;
  readonly measure: (forMs: number) => Promise<Load>;
  readonly peers: () => readonly number[];
  readonly isUp: (nodeId: number) => boolean;
  readonly isClosed: () => boolean;
  readonly askPeer: (nodeId: number, request: LoadRequest, timeoutMs: number) => Promise<Load>;
}

export class ClusterLoad {
  readonly #parts: ClusterLoadParts;
  /** The latest measurements that peers have asked for. */
  readonly #kept: { readonly id: number; readonly load: Promise<Load> }[] = [];

  constructor(parts: ClusterLoadParts) {
    this.#parts = parts;
  }

  /** Rejects with OVERLOADED. */
  async top(seconds: number): Promise<Top> {
    const { nodeId: own, random, measure, peers } = this.#parts;
    const request = { groupIdx: 0, id: random.nextInteger(), seconds } as const;
    const all = [own, ...peers()];
    const answers = await Promise.all(
      all.map((nodeId) => (nodeId === own ? measure(seconds * 1000) : this.#ask(nodeId, request))),
    );
    const heard = all
      .map((nodeId, at) => ({ nodeId, answer: answers[at]! }))
      .toSorted((a, b) => a.nodeId - b.nodeId);
    const loads = answers.filter((answer) => typeof answer !== 'string');
    return {
      seconds,
      nodeIds: heard.flatMap(({ nodeId, answer }) => (typeof answer === 'string' ? [] : nodeId)),
      missing: heard.flatMap(({ nodeId, answer }) =>
        typeof answer === 'string' ? { nodeId, reason: answer } : [],
      ),
      ...byTable((table) => heaviest(summed(loads.flatMap((load) => load[table])))),
    };
  }

  /** Measures this node's load for a peer. @throws GaiosError OVERLOADED */
  answer({ id, seconds }: LoadRequest): Promise<Load> {
    const known = this.#kept.find((each) => each.id === id);
    if (known !== undefined) return known.load;
    const load = this.#parts.measure(seconds * 1000);
    if (this.#kept.push({ id, load }) > RESULTS_KEPT) this.#kept.shift();
    return load;
  }

  /** Resolves with the load, or with why there is none. A node that is down all the time gets no grace. */
  async #ask(nodeId: number, request: LoadRequest): Promise<Load | string> {
    const { clock, isUp, isClosed, askPeer } = this.#parts;
    const endMs = clock.monotonicMs() + request.seconds * 1000;
    for (let untilMs = endMs; clock.monotonicMs() < untilMs && !isClosed();) {
      if (isUp(nodeId)) {
        untilMs = endMs + TOP_GRACE_MS;
        try {
          return await askPeer(nodeId, request, untilMs - clock.monotonicMs());
        } catch (error) {
          const code = error instanceof GaiosError ? error.code : undefined;
          if (code === 'OVERLOADED') return 'is making too many measurements';
          if (code !== 'UNAVAILABLE') break;
        }
      }
      await sleep(clock, RETRY_MS);
    }
    return 'did not answer';
  }
}

const summed = (rows: readonly LoadRow[]): LoadRow[] => {
  const sums = new Map<string, LoadRow>();
  for (const { callsPerSecond, msPerSecond, ...names } of rows) {
    const id = `${names.machine}\0${names.className}\0${names.name}`;
    const sum = sums.get(id);
    sums.set(id, {
      ...names,
      callsPerSecond: callsPerSecond + (sum?.callsPerSecond ?? 0),
      msPerSecond: msPerSecond + (sum?.msPerSecond ?? 0),
    });
  }
  return [...sums.values()];
};

const heaviest = (rows: readonly LoadRow[]): LoadRow[] => {
  const byCalls = rows.toSorted((a, b) => b.callsPerSecond - a.callsPerSecond);
  const busiest = new Set(byCalls.slice(0, TOP_ROWS_MAX));
  return byCalls
    .toSorted((a, b) => b.msPerSecond - a.msPerSecond)
    .filter((row, at) => at < TOP_ROWS_MAX || busiest.has(row));
};

export const isTopSeconds = (value: unknown): value is number =>
  Number.isInteger(value) && (value as number) >= 1 && (value as number) <= TOP_SECONDS_MAX;

/** Connects it to a running node, which from then on answers its peers. */
export const clusterLoadOf = (runtime: OperatedRuntime<MachineServices>): ClusterLoad => {
  const { node, ports, liveness, calls, services } = runtime;
  const load = new ClusterLoad({
    nodeId: node.nodeId,
    clock: ports.clock,
    random: ports.random,
    measure: (forMs) => services.meter.measure(forMs),
    peers: () => {
      const { absentLearners } = runtime;
      return ports.transport.peers().flatMap(({ nodeId }) => (absentLearners.includes(nodeId) ? [] : nodeId));
    },
    isUp: (nodeId) => liveness.isUp(nodeId),
    isClosed: () => calls.isClosed,
    askPeer: (nodeId, request, timeoutMs) =>
      services.askPeer(nodeId, TOPIC, request, { timeoutMs }) as Promise<Load>,
  });
  services.answerPeers(TOPIC, {
    accepts: ({ id, seconds }) => typeof id === 'number' && isTopSeconds(seconds),
    answer: (request: LoadRequest) => load.answer(request),
  });
  return load;
};
