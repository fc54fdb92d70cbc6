/**
 * Repairs damaged values of chosen instances from peers (docs/internals/protocol.md, "Repair of damaged values"). The
 * whole group knows what such a row must hold, and no vote is lost with it, so this node goes on voting meanwhile. The
 * storage accepts only a value that matches the checksum in the damaged row. A peer whose answer does not match is
 * skipped.
 *
 * Peers are asked one after the other, until one of them has the value or a checkpoint replaces it.
 *
 * Any other damage may have hit a vote. An opening of the store finds such damage before this node votes. If a later
 * read of the log finds it, the group stops, and the next opening of the store begins with an empty disk (rule 7).
 */

import {
  GaiosError,
  type Clock,
  type Identity,
  type LogRecord,
  type LogStorage,
  type ReadRange,
  type Timer,
} from '@gaios/sm-base';
import type { Member, ReplicaView, RowMessage, RowMessageOf } from '@gaios/core';
import type { Telemetry } from '../api/telemetry.ts';

/**
 * A peer that has not answered after this time is skipped, ms. Enough for a read from its disk and a page on the bulk
 * connection.
 */
const ANSWER_MS = 2_000;
/** Pause after a round in which no peer could help, ms. */
const PAUSE_MS = 1_000;
/** How long a read waits for the repair of a damaged row, ms. It is long enough for two peers that do not answer. */
const WAIT_MS = 5_000;
/** The most rows that one request asks for. Damage often hits several rows that share a page. */
const ROWS_MAX = 32;
/** The most bytes of values in one answer. An answer may exceed this to carry a single larger value. */
const ANSWER_BYTES = 256 * 1024;

interface RepairedGroup {
  readonly groupIdx: number;
  readonly bootstrap: { readonly life: number };
  readonly members: readonly Member[];
  readonly view: ReplicaView;
  readonly executor: { readonly availableUpTo: number };
  stop(error: unknown, release: boolean): void;
}

interface LogRepairParts {
  readonly self: { readonly nodeId: number };
  readonly storage: LogStorage;
  readonly clock: Clock;
  readonly telemetry: Telemetry;
  readonly liveness: { isUp(nodeId: number): boolean };
  readonly sender: { rows(to: number, message: RowMessage): void };
  readonly listener: { rowsGone(groupIdx: number): void };
}

type Range = Omit<ReadRange, 'groupIdx'>;

/** What is still readable in the damaged row. */
interface Damaged {
  readonly instanceId: number;
  /** A ballot at which the instance was chosen. */
  readonly ballot: number;
}

interface Job extends Damaged {
  readonly ended: Promise<boolean>;
  readonly end: (repaired: boolean) => void;
  readonly tried: Set<number>;
  /** Peers that have deleted the instance from their logs. */
  readonly without: Set<number>;
  /** Peers that lack the value but have not deleted the instance. They may be repairing it themselves. */
  readonly lacking: Set<number>;
  asked: number;
  /** A round of requests that fails before this time is not reported, because right after a start no peer is up yet. */
  graceEndsMs: number | undefined;
  /** Whether the job waits for its next round. */
  isPaused: boolean;
  timer: Timer | undefined;
  /** The reason for the failure of the repair that was last reported, if any. */
  told: 'truncated' | 'unanswered' | undefined;
}

export class LogRepair {
  readonly #group: RepairedGroup;
  readonly #shared: LogRepairParts;
  readonly #delayed: () => void;
  readonly #jobs = new Map<number, Job>();
  #repaired = 0;
  #last = '';
  #stopped = false;

  /** `delayed` is called when a repair may take long, so that the node's start does not wait for this group. */
  constructor(group: RepairedGroup, shared: LogRepairParts, delayed: () => void) {
    this.#group = group;
    this.#shared = shared;
    this.#delayed = delayed;
  }

  /** A line for people about what was repaired and what is still damaged. Undefined if there was no damage. */
  get line(): string | undefined {
    const { groupIdx } = this.#group;
    const parts: string[] = [];
    if (this.#repaired > 0) parts.push(`${this.#repaired} damaged log values were restored, ${this.#last}`);
    for (const { instanceId, told } of this.#jobs.values()) parts.push(lineOf(instanceId, told));
    return parts.length === 0 ? undefined : `group ${groupIdx}: ${parts.join('; ')}`;
  }

  /**
   * Reads the log, but ends before a damaged value. If the first value is damaged, waits for a while for its repair.
   * Rejects as `LogStorage.read` does.
   */
  async read(range: Range): Promise<readonly LogRecord[]> {
    for (;;) {
      const { records, job, error } = await this.#attempt(range);
      if (records.length > 0 || job === undefined) return records;
      if (!(await this.#within(job))) throw error;
    }
  }

  /**
   * Reads the log for a peer, without waiting for a repair. Returns the values before the first damaged one, which may
   * be none. Starts the repair of damaged values.
   */
  async serve(range: Range): Promise<readonly LogRecord[]> {
    return (await this.#attempt(range)).records;
  }

  async #attempt(range: Range): Promise<{ records: readonly LogRecord[]; job?: Job; error?: unknown }> {
    try {
      return { records: await this.#stored(range) };
    } catch (error) {
      const damaged = repairableOf(error);
      if (damaged === undefined || this.#stopped) throw error;
      const { instanceId } = damaged;
      const job = this.#begin(damaged);
      if (instanceId <= range.from) return { records: [], job, error };
      return { records: await this.#stored({ ...range, to: instanceId - 1 }), job, error };
    }
  }

  async #stored(range: Range): Promise<readonly LogRecord[]> {
    try {
      return await this.#shared.storage.read({ groupIdx: this.#group.groupIdx, ...range });
    } catch (error) {
      throw repairableOf(error) === undefined ? this.#lost(error) : error;
    }
  }

  #lost(error: unknown): unknown {
    if (!(error instanceof GaiosError) || error.code !== 'STORAGE_DAMAGED' || this.#stopped) return error;
    const { message, facts } = error;
    const lost = new GaiosError(
      'STORAGE_DAMAGED',
      `${message}; it may have been a vote, so this disk counts as lost: the next start rebuilds it from the others`,
      { facts, cause: error },
    );
    // Stop the group, but let it announce that it no longer leads. That is safe, because its stored promise is intact.
    this.#group.stop(lost, true);
    return lost;
  }

  /** The last instance that is damaged here and that no live peer has any more, or 0 if there is none. */
  get lostUpTo(): number {
    return Math.max(0, ...[...this.#jobs.keys()].filter((instanceId) => this.isGone(instanceId)));
  }

  /** Whether the instance is damaged, and the peers have been asked for it in vain. */
  isMissed(instanceId: number): boolean {
    return this.#jobs.get(instanceId)?.told !== undefined;
  }

  /** Whether the instance is damaged and no live peer has it any more, so that only a checkpoint can replace it. */
  isGone(instanceId: number): boolean {
    return this.#jobs.get(instanceId)?.told === 'truncated';
  }

  receive({ nodeId }: Identity, message: RowMessage): void {
    const { bootstrap, view } = this.#group;
    if (this.#stopped || message.life !== bootstrap.life || message.gid !== view.historyId) return;
    if (message.kind === 'AskForRows') void this.#answer(nodeId, message);
    else void this.#take(nodeId, message);
  }

  /**
   * Call when a peer connects. Paused repairs then ask again at once, because this node may be elected as soon as its
   * peers are up, and serves no reads until it has the values.
   */
  peerUp(): void {
    for (const job of this.#jobs.values()) if (job.isPaused) this.#askNext(job);
  }

  stop(): void {
    this.#stopped = true;
    for (const job of this.#jobs.values()) this.#end(job, false);
  }

  // ---------------------------------------------------------------- for others

  async #answer(peer: number, { from, to, ballot }: RowMessageOf<'AskForRows'>): Promise<void> {
    const { availableUpTo } = this.#group.executor;
    const { minChosen } = this.#group.view;
    const upTo = Math.max(from, Math.min(to, availableUpTo, from + ROWS_MAX - 1));
    // An error is ignored here. A reader on this node will report it.
    const records =
      from < minChosen ? [] : await this.serve({ from, to: upTo, bytesMax: ANSWER_BYTES }).catch(() => []);
    if (this.#stopped) return;
    const [first] = records;
    // A value that is only accepted here equals the chosen one if it was accepted at a ballot at which the instance was
    // chosen, or at a higher one (rule 3).
    const isChosen = from <= availableUpTo || (ballot !== 0 && (first?.ballot ?? 0) >= ballot);
    const entries = first?.instanceId === from && isChosen ? records : [];
    this.#send(peer, {
      kind: 'Rows',
      from,
      minChosen: this.#group.view.minChosen,
      entries: entries.map(({ instanceId, value }) => ({ instanceId, value })),
    });
  }

  #send(
    peer: number,
    message:
      | Omit<RowMessageOf<'Rows'>, 'groupIdx' | 'life' | 'gid'>
      | Omit<RowMessageOf<'AskForRows'>, 'groupIdx' | 'life' | 'gid'>,
  ): void {
    const { groupIdx, bootstrap, view } = this.#group;
    this.#shared.sender.rows(peer, { ...message, groupIdx, life: bootstrap.life, gid: view.historyId });
  }

  // ---------------------------------------------------------------- for this node

  #begin({ instanceId, ballot }: Damaged): Job {
    const known = this.#jobs.get(instanceId);
    if (known !== undefined) return known;
    let end: Job['end'] = () => {};
    const ended = new Promise<boolean>((resolve) => {
      end = resolve;
    });
    const none = { asked: 0, graceEndsMs: undefined, isPaused: false, timer: undefined, told: undefined };
    const job: Job = {
      instanceId,
      ballot,
      ended,
      end,
      tried: new Set(),
      without: new Set(),
      lacking: new Set(),
      ...none,
    };
    this.#jobs.set(instanceId, job);
    this.#askNext(job);
    return job;
  }

  #askNext(job: Job): void {
    const { instanceId, ballot, tried } = job;
    const { view, executor, members } = this.#group;
    const { self, liveness, clock } = this.#shared;
    job.timer?.cancel();
    job.isPaused = false;
    // End the repair if a checkpoint has replaced the instance.
    if (this.#stopped || instanceId < view.minChosen) return this.#end(job, false);
    const peer = members.find(
      ({ nodeId }) => nodeId !== self.nodeId && liveness.isUp(nodeId) && !tried.has(nodeId),
    )?.nodeId;
    if (peer === undefined) return this.#roundOver(job);
    tried.add(peer);
    job.asked = peer;
    const to = Math.max(instanceId, Math.min(executor.availableUpTo, instanceId + ROWS_MAX - 1));
    this.#send(peer, { kind: 'AskForRows', from: instanceId, to, ballot });
    job.timer = clock.setTimer(ANSWER_MS, () => this.#askNext(job));
  }

  #roundOver(job: Job): void {
    const { instanceId, tried, without, lacking } = job;
    const { groupIdx } = this.#group;
    const { telemetry, clock, listener } = this.#shared;
    const isGone = without.size > 0 && without.size + lacking.size === tried.size;
    const why = isGone ? 'truncated' : 'unanswered';
    job.asked = 0;
    job.isPaused = true;
    const nowMs = clock.monotonicMs();
    if (tried.size === 0) job.graceEndsMs ??= nowMs + PAUSE_MS;
    const graceMs = Math.round((job.graceEndsMs ?? nowMs) - nowMs);
    const isTooEarly = graceMs > 0;
    if (job.told !== why && !isTooEarly) {
      job.told = why;
      telemetry.emit('logDamaged', { groupIdx, instanceId, why, line: lineOf(instanceId, why) });
    }
    tried.clear();
    without.clear();
    lacking.clear();
    if (!isTooEarly) this.#delayed();
    if (this.isGone(instanceId)) listener.rowsGone(groupIdx);
    job.timer = clock.setTimer(isTooEarly ? graceMs : PAUSE_MS, () => this.#askNext(job));
  }

  async #take(peer: number, { from, minChosen, entries }: RowMessageOf<'Rows'>): Promise<void> {
    const job = this.#jobs.get(from);
    if (job === undefined || job.asked !== peer) return;
    const { groupIdx } = this.#group;
    const { storage, telemetry } = this.#shared;
    job.asked = 0;
    job.timer?.cancel();
    if (minChosen > from) job.without.add(peer);
    else if (entries.length === 0) job.lacking.add(peer);
    // A failed write is ignored here. The next commit will report it.
    const repaired = entries.length === 0 ? [] : await storage.repair(groupIdx, entries).catch(() => []);
    if (this.#stopped) return;
    const [first] = repaired;
    if (first !== undefined) {
      const to = repaired.at(-1) ?? first;
      this.#repaired += repaired.length;
      this.#last = `most recently instance ${to}, from node ${peer}`;
      telemetry.count('gaios_log_repairs_total', repaired.length);
      telemetry.emit('logRepaired', { groupIdx, from: first, to, count: repaired.length, peer });
    }
    for (const instanceId of repaired) {
      const ended = this.#jobs.get(instanceId);
      if (ended !== undefined) this.#end(ended, true);
    }
    if (!this.#jobs.has(from)) return;
    if (entries.length > 0)
      telemetry.emit('messageRejected', {
        peer,
        reason: `its instance ${from} does not fit the damaged row`,
      });
    this.#askNext(job);
  }

  #end(job: Job, repaired: boolean): void {
    job.timer?.cancel();
    this.#jobs.delete(job.instanceId);
    job.end(repaired);
  }

  async #within({ ended }: Job): Promise<boolean> {
    let timer: Timer | undefined;
    const late = new Promise<boolean>((resolve) => {
      timer = this.#shared.clock.setTimer(WAIT_MS, () => resolve(false));
    });
    const repaired = await Promise.race([ended, late]);
    timer?.cancel();
    return repaired;
  }
}

/** Returns the damaged row that an error describes, if peers can repair it. Returns undefined for any other error. */
export const repairableOf = (error: unknown): Damaged | undefined => {
  if (!(error instanceof GaiosError) || error.code !== 'STORAGE_DAMAGED') return undefined;
  const { repairable, ...row } = error.facts;
  return repairable === true ? (row as unknown as Damaged) : undefined;
};

const lineOf = (instanceId: number, told: Job['told']): string => {
  const damaged = `the value of instance ${instanceId} is damaged in the log`;
  if (told === 'truncated')
    return `${damaged}, and no live peer has it any more: only a checkpoint can replace it`;
  return told === 'unanswered'
    ? `${damaged}, and no live peer has supplied it yet. If no node has it, repair the group or restore a backup (docs/recovery.md)`
    : `${damaged}, and is being requested from peers`;
};
