/**
 * Tells all nodes when a trial begins and when it ends. A fatal trial is then known although its marker has vanished with
 * the node's disk. The records are in memory, and each node passes them on to a peer that connects, so they outlive a rollout.
 * They are not in the log, because a release that has failed must not close the way back to an earlier Gaios.
 */

import type { MachineTarget } from '@gaios/handles/internal';
import { fieldsOf, type Fields } from '@gaios/sm-base/internal';
import type { MachinesContext, PeerHandler } from '@gaios/services/internal';
import type { PeerAsker } from './all-groups.ts';

export const TRIALS_TOPIC = 'trials';

const ANSWER_MS = 2_000;
const RECORDS_MAX = 64;

/** The last trial of one release, for one machine in one group. */
interface TrialRecord {
  readonly key: string;
  /** Rises with each beginning and each end. The higher version replaces the lower one. */
  readonly version: number;
  /** The process that has begun the trial. Absent once the trial has ended. */
  readonly runner?: Runner;
}

interface Runner {
  readonly nodeId: number;
  readonly storageId: string;
  readonly boot?: number;
}

interface Records {
  readonly records: readonly TrialRecord[];
}

const keyOf = ({ groupIdx, smId }: MachineTarget, hash: string): string => `${groupIdx}-${smId}/${hash}`;

export class TrialRecords implements PeerHandler {
  readonly #context: MachinesContext;
  readonly #router: PeerAsker;
  /** By key, the oldest change first. */
  readonly #records = new Map<string, TrialRecord>();

  constructor(context: MachinesContext, router: PeerAsker) {
    this.#context = context;
    this.#router = router;
  }

  /** Asks the peers for a process that has begun this trial and not ended it. For this node's disk, only the marker counts. */
  async unfinishedBy(target: MachineTarget, hash: string): Promise<Runner | undefined> {
    const key = keyOf(target, hash);
    await this.#exchangeWithAll(this.#records.get(key) ?? { key, version: 0 });
    const { runner } = this.#records.get(key) ?? {};
    return runner?.storageId === this.#context.self.storageId ? undefined : runner;
  }

  /** Whether another process has taken its place, or its node has left the cluster. Silence is no proof: a trial blocks its node. */
  isGone({ nodeId, storageId, boot = Infinity }: Runner): boolean {
    const { self, peers } = this.#context;
    const present = nodeId === self.nodeId ? self : peers.liveness.speaker(nodeId);
    if (present === undefined) return !peers.liveness.isPeer(nodeId);
    return present.storageId !== storageId || present.boot > boot;
  }

  /** Call `unfinishedBy` first, which fetches the last version. */
  async around<T>(target: MachineTarget, hash: string, trial: () => Promise<T>): Promise<T> {
    const key = keyOf(target, hash);
    const { nodeId, storageId, boot } = this.#context.self;
    const next = (): TrialRecord => ({ key, version: (this.#records.get(key)?.version ?? 0) + 1 });
    await this.#exchangeWithAll({ ...next(), runner: { nodeId, storageId, boot } });
    try {
      return await trial();
    } finally {
      void this.#exchangeWithAll(next());
    }
  }

  /** The peer answers with the ends that this node has missed. */
  peerUp(nodeId: number): void {
    const unfinished = [...this.#records.values()].filter(({ runner }) => runner !== undefined);
    if (unfinished.length > 0) void this.#exchange(nodeId, unfinished);
  }

  accepts({ records }: Fields): boolean {
    const isRecord = ({ key, version }: Fields): boolean =>
      typeof key === 'string' && Number.isSafeInteger(version);
    return Array.isArray(records) && records.map(fieldsOf).every(isRecord);
  }

  answer({ records }: Records): Promise<Records> {
    this.#merge(records);
    return Promise.resolve({ records: records.flatMap(({ key }) => this.#records.get(key) ?? []) });
  }

  async #exchangeWithAll(record: TrialRecord): Promise<void> {
    const { liveness } = this.#context.peers;
    this.#merge([record]);
    const up = [...liveness.nodeIds].filter((nodeId) => liveness.isUp(nodeId));
    await Promise.all(up.map((nodeId) => this.#exchange(nodeId, [record])));
  }

  /** Never rejects: a peer may be silent. */
  async #exchange(nodeId: number, records: readonly TrialRecord[]): Promise<void> {
    const request = {
      kind: 'peer',
      topic: TRIALS_TOPIC,
      groupIdx: 0,
      body: { groupIdx: 0, records },
    } as const;
    const answer = await this.#router.send(nodeId, request, { timeoutMs: ANSWER_MS }).catch(() => {});
    if (this.accepts(fieldsOf(answer))) this.#merge((answer as Records).records);
  }

  #merge(records: readonly TrialRecord[]): void {
    for (const record of records) {
      if (record.version <= (this.#records.get(record.key)?.version ?? 0)) continue;
      this.#records.delete(record.key);
      this.#records.set(record.key, record);
      if (this.#records.size <= RECORDS_MAX) continue;
      const all = [...this.#records.values()];
      this.#records.delete((all.find(({ runner }) => runner === undefined) ?? all[0]!).key);
    }
  }
}
