/**
 * Finds out how far the log of each group goes, on whichever nodes it runs, and whether that is all that was
 * acknowledged.
 *
 * A read barrier proves this, but one in each survey would keep a thousand idle groups busy. A node acknowledges only
 * what it has executed. So after one barrier, it is proof enough that the same processes of all members keep answering.
 */

import type { OperatedRuntime } from '@gaios/engine/internal';
import type { MachineServices, SkipRecord } from '@gaios/services/internal';
import { groupBy } from '../util/lists.ts';
import { keyOf, type GroupIncarnation, type Position } from './piece.ts';
import { answerArchiver, ARCHIVE_TOPIC, BARRIER_MS } from './responder.ts';
import type { ArchiveRequest, NodeState, ReplicaState, SurveyRequest } from './responder.ts';

export interface Replica extends ReplicaState {
  readonly nodeId: number;
}

export interface SurveyedGroup extends GroupIncarnation {
  /** The replicas that have answered. The one that has executed the most comes first. */
  readonly replicas: readonly Replica[];
  /** Whether the first replica is proved to have executed all that was acknowledged before the survey. */
  readonly isCertain: boolean;
}

export interface Survey {
  /** When the survey began, by the clocks of the cluster. */
  readonly atMs: number;
  /** Whether the clocks of a majority back `atMs`. If not, the survey proves nothing about any time. */
  readonly isTimeAgreed: boolean;
  /**
   * All groups that exist, by `keyOf`. If the state of group 0 is not certain, these are the groups that the archive
   * has.
   */
  readonly groups: ReadonlyMap<string, SurveyedGroup>;
  readonly skips: readonly SkipRecord[];
}

export const ANSWER_MS = BARRIER_MS + 500;
const READ_MS = 10_000;
const GROUP_0 = keyOf({ groupIdx: 0, life: 0 });

export class Surveyor {
  /** Whether a peer has said in the last survey that it encrypts. */
  doesPeerEncrypt = false;
  readonly #runtime: OperatedRuntime<MachineServices>;
  /** For each group that was certain in the last survey, the processes of its members, if all of them answered. */
  #witnesses = new Map<string, string>();

  constructor(runtime: OperatedRuntime<MachineServices>) {
    this.#runtime = runtime;
  }

  /** The best reading of the time that this node has. Its own clock is the last resort. */
  get nowMs(): number {
    const { node, liveness } = this.#runtime;
    const own = { nowMs: node.clock.monotonicMs(), wallMs: node.clock.wallMs() };
    return Math.floor(this.#agreedMs ?? liveness.clusterClock.agreedMs(own) ?? own.wallMs);
  }

  /** The time that a leader would give to an entry now. Undefined unless the clocks of a majority back it. */
  get #agreedMs(): number | undefined {
    const { node, liveness, groups } = this.#runtime;
    const own = { nowMs: node.clock.monotonicMs(), wallMs: node.clock.wallMs() };
    const voters = groups.at(0)?.view.configuration;
    if (voters === undefined) return undefined;
    if (liveness.clusterClock.isConfirmed(voters, own)) return liveness.seen.stampMs(own, own.wallMs);
    const estimate = liveness.hasSlept ? undefined : liveness.clusterClock.estimate(voters, own, own.wallMs);
    return estimate?.isGuess === false ? liveness.seen.stampMs(own, estimate.timeMs) : undefined;
  }

  /** This node, and the peers that are up. */
  get nodeIds(): number[] {
    const { node, liveness } = this.#runtime;
    return [node.nodeId, ...liveness.nodeIds.filter((each) => each !== node.nodeId && liveness.isUp(each))];
  }

  async survey(archived: ReadonlyMap<string, Position>): Promise<Survey> {
    const agreedMs = this.#agreedMs;
    const { seen } = this.#runtime.liveness;
    const atMs = Math.floor(agreedMs ?? this.nowMs);
    // The requests carry this to the peers. So whatever follows an answer that the survey has missed gets a later time.
    if (agreedMs !== undefined) seen.note(atMs + 1);
    const first = await this.#askEach(this.nodeIds.map((nodeId) => [nodeId, {}]));
    this.doesPeerEncrypt = [...first.values()].some(({ encrypts }) => encrypts);
    const witnesses = new Map<string, string>();
    const doubted: Replica[] = [];
    const found = replicasIn(first);
    for (const [key, replicas] of found) {
      const { instanceId, checksum, nodeIds } = replicas[0]!;
      if (nodeIds.every((each) => replicas.some(({ nodeId }) => nodeId === each)))
        witnesses.set(key, nodeIds.map((each) => first.get(each)?.process).join());
      const known = archived.get(key) ?? { instanceId, checksum };
      const isPlain =
        (instanceId > known.instanceId || (instanceId === known.instanceId && checksum === known.checksum)) &&
        !replicas.some((each) => each.isMidway && each.instanceId === instanceId);
      if (!isPlain || !witnesses.has(key) || witnesses.get(key) !== this.#witnesses.get(key))
        doubted.push(replicas.find(({ leads }) => leads) ?? replicas[0]!);
    }
    const second = await this.#askEach(
      Array.from(
        groupBy(doubted, ({ nodeId }) => nodeId),
        ([nodeId, some]) => [nodeId, { barriers: some.map(({ groupIdx }) => groupIdx) }],
      ),
    );
    const proved = replicasIn(second);
    const uncertain = new Set(doubted.map(keyOf).filter((key) => !proved.has(key)));
    this.#witnesses = new Map([...witnesses].filter(([key]) => !uncertain.has(key)));
    const surveyed = ({ groupIdx, life }: GroupIncarnation): [string, SurveyedGroup] => {
      const key = keyOf({ groupIdx, life });
      const replicas = ranked([...(proved.get(key) ?? []), ...(found.get(key) ?? [])]);
      return [key, { groupIdx, life, replicas, isCertain: found.has(key) && !uncertain.has(key) }];
    };
    const teller = proved.get(GROUP_0)?.[0] ?? (uncertain.has(GROUP_0) ? undefined : found.get(GROUP_0)?.[0]);
    const existing = (teller && (proved.has(GROUP_0) ? second : first).get(teller.nodeId))?.groups.filter(
      (each) =>
        each.isFounded || archived.has(keyOf(each)) || (found.get(keyOf(each))?.[0]?.instanceId ?? 0) > 0,
    );
    const groups = new Map((existing ?? [...archived.values()]).map(surveyed));
    const skips = [...first.values(), ...second.values()].flatMap((state) => state.skips);
    return { atMs, isTimeAgreed: agreedMs !== undefined, groups, skips };
  }

  /**
   * Reads a page of values that begins at `from`, from this node or else from a peer. Empty if no replica can read
   * `from`.
   */
  async read({ replicas }: SurveyedGroup, from: number, to: number): Promise<readonly Uint8Array[]> {
    const { groupIdx, life, generation } = replicas[0]!;
    const request = { ask: 'read', groupIdx, life, generation, from, to } as const;
    for (const each of this.nodeIds.filter((nodeId) => replicas.some((one) => one.nodeId === nodeId))) {
      const values = await this.#ask(each, request, READ_MS).catch(() => undefined);
      if (values !== undefined) return values as readonly Uint8Array[];
    }
    return [];
  }

  async #askEach(
    asked: readonly (readonly [number, Pick<SurveyRequest, 'barriers'>])[],
  ): Promise<ReadonlyMap<number, NodeState>> {
    const answers = asked.map(([nodeId, fields]) =>
      this.#ask(nodeId, { ask: 'survey', groupIdx: 0, ...fields }, ANSWER_MS).then(
        (state) => [[nodeId, state as NodeState] as const],
        () => [],
      ),
    );
    return new Map((await Promise.all(answers)).flat());
  }

  #ask(nodeId: number, request: ArchiveRequest, timeoutMs: number): Promise<unknown> {
    const runtime = this.#runtime;
    return nodeId === runtime.node.nodeId
      ? answerArchiver(runtime, request)
      : runtime.services.askPeer(nodeId, ARCHIVE_TOPIC, request, { timeoutMs });
  }
}

/**
 * Sorts replicas, the furthest first. Those from before a repair are left out, since they may have entries that the
 * group has given up.
 */
const ranked = (replicas: readonly Replica[]): Replica[] =>
  replicas
    .filter(({ generation }) => replicas.every((other) => other.generation <= generation))
    .toSorted((a, b) => b.instanceId - a.instanceId);

const replicasIn = (states: ReadonlyMap<number, NodeState>): ReadonlyMap<string, readonly Replica[]> => {
  const all = [...states].flatMap(([nodeId, { replicas }]) => replicas.map((each) => ({ nodeId, ...each })));
  return new Map(Array.from(groupBy(all, keyOf), ([key, some]) => [key, ranked(some)]));
};
