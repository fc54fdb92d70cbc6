/**
 * Collects what the nodes know about moves of slots. Only a group's leader knows that a move is stuck, and only the node
 * that runs a spread knows its progress. So a console asks all peers, but only while somebody watches it.
 */

import type { OperatedRuntime } from '@gaios/engine/internal';
import type { MachineServices, SpreadOptions } from '@gaios/services/internal';
import { runs } from '../health/group.ts';
import type { SlotsOfGroup } from '../health/slots.ts';
import type { Moves, Spread } from './data.ts';

/** Names these requests between nodes. */
const TOPIC = 'moves';
const REQUEST_MS = 2_000;
/** The last report of a peer that is slow to answer counts for this long. */
const VALID_MS = 5_000;
/** The most groups with problems, and the most moving slots, in one report. */
const REPORTED_MAX = 20;
const SLOTS_SHOWN_MAX = 4;

interface MovingSlot {
  readonly groupIdx: number;
  readonly smId: number;
  readonly slot: number;
  readonly state: string;
}

interface Report {
  readonly spreads: readonly Spread[];
  readonly slots: readonly MovingSlot[];
  readonly problems: readonly SlotsOfGroup[];
}

export class MoveReports {
  readonly #runtime: OperatedRuntime<MachineServices>;
  readonly #spreads = new Map<symbol, Spread>();
  readonly #heard = new Map<number, { readonly report: Report; readonly atMs: number }>();
  readonly #asked = new Set<number>();

  /** From now on, the node answers its peers, whether it has a console or not. */
  constructor(runtime: OperatedRuntime<MachineServices>) {
    this.#runtime = runtime;
    runtime.services.answerPeers(TOPIC, { accepts: () => true, answer: () => Promise.resolve(this.#own()) });
  }

  /** Whether the answer of a peer is outstanding. */
  get isAsking(): boolean {
    return this.#asked.size > 0;
  }

  /** Reports a spread for as long as `run` takes. `run` gets the options with an `onProgress` that also updates the report. */
  async duringSpread<Options extends SpreadOptions, T>(
    smId: number,
    groups: number,
    options: Options,
    run: (options: Options) => Promise<T>,
  ): Promise<T> {
    if (options.dryRun === true) return run(options);
    const id = Symbol('spread');
    const onProgress: SpreadOptions['onProgress'] = (progress) => {
      if (this.#spreads.has(id))
        this.#spreads.set(id, { smId, groups, moved: progress.moved, total: progress.total });
      return options.onProgress?.(progress);
    };
    this.#spreads.set(id, { smId, groups, moved: 0, total: 0 });
    try {
      return await run({ ...options, onProgress });
    } finally {
      this.#spreads.delete(id);
    }
  }

  /** Asks each peer that is up for its report. A peer of 0.12.0 refuses, and is left out. */
  ask(): void {
    const { services, ports, peers } = this.#runtime;
    if (services.slots.smIds.length === 0) return;
    for (const { nodeId } of peers.speakers) {
      if (this.#asked.has(nodeId)) continue;
      this.#asked.add(nodeId);
      void services
        .askPeer(nodeId, TOPIC, { groupIdx: 0 }, { timeoutMs: REQUEST_MS })
        .then((report) =>
          this.#heard.set(nodeId, { report: report as Report, atMs: ports.clock.monotonicMs() }),
        )
        .catch(() => {})
        .finally(() => this.#asked.delete(nodeId));
    }
  }

  /** Joins this node's report with the recent ones of its peers. */
  ofCluster(): { readonly moves: Moves; readonly slotProblems: readonly SlotsOfGroup[] } {
    const { ports, liveness } = this.#runtime;
    for (const [nodeId, { atMs }] of this.#heard)
      if (!liveness.isUp(nodeId) || ports.clock.monotonicMs() >= atMs + VALID_MS) this.#heard.delete(nodeId);
    const reports = [this.#own(), ...Array.from(this.#heard.values(), ({ report }) => report)];
    const problems = new Map(
      reports.flatMap((report) => report.problems).map((each) => [each.groupIdx, each]),
    );
    return {
      moves: {
        spreads: reports.flatMap(({ spreads }) => spreads),
        slots: clausesOf(reports.flatMap(({ slots }) => slots)),
      },
      slotProblems: [...problems.values()].toSorted((a, b) => a.groupIdx - b.groupIdx),
    };
  }

  #own(): Report {
    const { groups, services } = this.#runtime;
    const all = services.slots.smIds.length === 0 ? [] : groups.all;
    // A replica that is behind would tell of moves that have long ended.
    const led = all
      .filter((group) => group.leads && runs(group.state))
      .map(({ groupIdx }) => ({ groupIdx, ...services.slots.status(groupIdx) }));
    return {
      spreads: [...this.#spreads.values()],
      slots: led
        .flatMap(({ groupIdx, movingSlots = [] }) => movingSlots.map((each) => ({ groupIdx, ...each })))
        .slice(0, REPORTED_MAX),
      problems: led
        .flatMap(({ groupIdx, slotProblems }) =>
          slotProblems === undefined ? [] : { groupIdx, slotProblems },
        )
        .slice(0, REPORTED_MAX),
    };
  }
}

/** Both groups of a move may report its slot. The destination says more. */
const clausesOf = (slots: readonly MovingSlot[]): string[] => {
  const bySlot = new Map<string, MovingSlot>();
  for (const each of slots) {
    const key = `${each.smId}/${each.slot}`;
    if (each.state === 'arriving' || !bySlot.has(key)) bySlot.set(key, each);
  }
  const clauses = [...bySlot.values()]
    .toSorted((a, b) => a.smId - b.smId || a.slot - b.slot)
    .map(({ groupIdx, smId, slot, state }) => {
      const name = `slot ${slot} of machine ${smId}`;
      if (state === 'dropping') return `group ${groupIdx} is deleting its copy of ${name}`;
      return `${name} is moving ${state === 'arriving' ? 'to' : 'out of'} group ${groupIdx}`;
    });
  return clauses.length > SLOTS_SHOWN_MAX ? [...clauses.slice(0, SLOTS_SHOWN_MAX), 'and more'] : clauses;
};
