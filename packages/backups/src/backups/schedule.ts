/**
 * Makes one backup in each interval, and deletes old ones (docs/backups.md, "On a schedule").
 *
 * The nodes do not elect one of them for this. Each looks at the destination when its turn has come, and makes a backup
 * if this interval has none. So with a shared destination one node works and the others stand in for it, and with local
 * folders each has its own backups. It also works without a leader of group 0, which may be the stalled group.
 *
 * A backup under way is not visible at the destination, and after an outage the turn of every node has come. So a node
 * first asks its peers whether one of them is at work.
 */

import { GaiosError, type Clock, type Timer } from '@gaios/sm-base';
import { type Emitter, reasonOf, reasonWithoutValues } from '@gaios/engine/internal';
import type { BackupMetricName } from '../api/backup-metrics.ts';
import { publicKeysIn, warningsAboutKeys } from '../api/age-keys.ts';
import { BACKUP_DEFAULTS } from '../api/backup-options.ts';
import type { BackupResult, BackupSchedule, BackupStatus, BackupEvents } from '../api/backup-types.ts';
import type { LogArchiver } from '../archive/archiver.ts';
import type { EncryptionMark } from '../archive/encryption-mark.ts';
import type { KeyChange } from '../archive/key-change.ts';
import type { ArchiveStore } from '../archive/store.ts';
import { recordCluster, type ClusterRecord } from '../archive/cluster-records.ts';
import { surplus } from './retention.ts';
import { backupNameOf, isWhole, type Series, type SeriesEntry } from './series.ts';

export interface ScheduleParts {
  readonly options: BackupSchedule;
  readonly nodeId: number;
  /** The name that the destination is to record. Only with the option `discover`. */
  readonly clusterName?: string | undefined;
  readonly clock: Clock;
  readonly telemetry: Emitter<BackupEvents>;
  readonly series: Series;
  /** The same destination, in which the mark is looked for. */
  readonly store: ArchiveStore;
  readonly mark: Pick<EncryptionMark, 'check' | 'isRefusing'>;
  /** Absent without the option `encryptTo`. */
  readonly keyChange?: KeyChange | undefined;
  /** Aborted when the node closes. */
  readonly signal: AbortSignal;
  /** The history id and members of group 0. Undefined while this node is no working member, or is still starting. */
  readonly cluster: () => { readonly historyId: number; readonly nodeIds: readonly number[] } | undefined;
  /** Whether `isBackingUp` holds on a peer that answers. Never rejects. */
  readonly isPeerBackingUp: () => Promise<boolean>;
  readonly backUp: (to: string, partial: boolean) => Promise<BackupResult>;
  /** The archiver of the log, if the option `logEveryMs` is set. */
  readonly archiver?:
    | Pick<LogArchiver, 'status' | 'needsBackup' | 'backupBegins' | 'backupsAre' | 'startOf' | 'prune'>
    | undefined;
}

/** The longest time between the turns of two nodes. */
const TURN_MAX_MS = 15 * 60_000;
/** The longest time between two looks at the destination, and between two attempts. */
const LOOK_MAX_MS = 5 * 60_000;
const LOOKS_PER_INTERVAL = 10;
const JOINING_MS = 250;
/** A backup that claims to be from later than this was named by a wrong clock. It neither counts nor is deleted. */
const FUTURE_MS = 60_000;

const OLD_KEY_NOTICE =
  'the keys have changed since the newest backup, so a restore may still need an old private key. A new backup follows as soon as all nodes have the same keys';

export class Schedule {
  readonly #parts: ScheduleParts;
  readonly #everyMs: number;
  readonly #keep: number;
  /** Since when this node could make backups, on the monotonic clock. */
  #ableSinceMs: number | undefined;
  /** The newest whole backup. */
  #newest: SeriesEntry | undefined;
  /** All complete backups, including those that a wrong clock has named. */
  #whole: readonly SeriesEntry[] = [];
  #record: ClusterRecord | undefined;
  #isBackingUp = false;
  /** Since when each look has found a peer at work, on the monotonic clock. */
  #waitsSinceMs: number | undefined;
  #failure: string | undefined;
  /** The timer for the next check. Undefined during a check. */
  #timer: Timer | undefined;
  #running: Promise<void> = Promise.resolve();

  constructor(parts: ScheduleParts) {
    this.#parts = parts;
    this.#everyMs = parts.options.everyMs ?? BACKUP_DEFAULTS.everyMs;
    this.#keep = parts.options.keep ?? BACKUP_DEFAULTS.keep;
  }

  get gauges(): readonly (readonly [BackupMetricName, number])[] {
    const { last, log } = this.status;
    const gauges: [BackupMetricName, number][] = [
      ['gaios_backup_age_seconds', (last?.ageMs ?? Infinity) / 1000],
      ['gaios_backup_interval_seconds', this.#everyMs / 1000],
    ];
    if (log !== undefined)
      gauges.push(
        ['gaios_backup_log_age_seconds', (log.restorable?.ageMs ?? Infinity) / 1000],
        ['gaios_backup_log_interval_seconds', log.everyMs / 1000],
      );
    return gauges;
  }

  get status(): BackupStatus {
    const { options, series, clock, archiver, mark } = this.#parts;
    const [newest, { restoredUpToMs } = {}] = [this.#newest, this.#record];
    const last = newest && {
      to: series.locationOf(newest),
      nodeId: newest.nodeId,
      atMs: newest.atMs,
      ageMs: Math.max(0, clock.wallMs() - newest.atMs),
    };
    return {
      to: options.to,
      everyMs: this.#everyMs,
      ...(options.encryptTo !== undefined && { encryptTo: publicKeysIn(options.encryptTo) }),
      ...(mark.isRefusing && { lacksEncryption: true }),
      ...(restoredUpToMs !== undefined && { restoredUpToMs }),
      ...(last && { last }),
      ...(this.#failure !== undefined && { failure: this.#failure }),
      ...(archiver && { log: archiver.status }),
    };
  }

  /** Holds from before this node asks its peers, so of two nodes that begin together, at least one sees the other. */
  get isBackingUp(): boolean {
    return this.#isBackingUp;
  }

  /** What is wrong with the backups and the log archive, as sentences for the node's status. */
  get notices(): readonly string[] {
    const { failure, log, encryptTo = [] } = this.status;
    return [
      ...warningsAboutKeys(encryptTo),
      ...(this.#parts.keyChange?.isPending(this.#newestName) === true ? [OLD_KEY_NOTICE] : []),
      ...(failure === undefined ? [] : [`the scheduled backup failed: ${failure}`]),
      ...(log?.failure === undefined ? [] : [`the log cannot be archived: ${log.failure}`]),
    ];
  }

  /**
   * The oldest backup at the destination, also if it is partial or from before a restore. At `expiresMs`, all that are
   * kept will be from after now. It is absent if there are backups with another gid, since those are never deleted.
   */
  async oldest(): Promise<
    { readonly to: string; readonly atMs: number; readonly expiresMs?: number } | undefined
  > {
    const { series, clock, cluster } = this.#parts;
    const expiresMs = (this.#intervalOf(clock.wallMs()) + this.#keep) * this.#everyMs;
    const all = await series.list();
    const [first] = all;
    const own = cluster()?.historyId ?? all.at(-1)?.gid;
    const expires = all.every(({ gid }) => gid === own);
    return first && { to: series.locationOf(first), atMs: first.atMs, ...(expires && { expiresMs }) };
  }

  start(): void {
    this.#timer = undefined;
    this.#running = this.#lookAndWait();
  }

  /** Looks at the destination now, unless a look is under way. */
  hurry(): void {
    if (this.#timer === undefined || this.#parts.signal.aborted) return;
    this.#timer.cancel();
    this.start();
  }

  /** Call after the signal was aborted. Resolves when a backup under way has cleaned up. */
  stop(): Promise<void> {
    this.#timer?.cancel();
    return this.#running;
  }

  async #lookAndWait(): Promise<void> {
    const { clock, signal } = this.#parts;
    const waitMs = await this.#backUpIfDue();
    if (!signal.aborted) this.#timer = clock.setTimer(waitMs, () => this.start());
  }

  /** Makes a backup if it is this node's turn. Resolves with the time until the next check. Never rejects. */
  async #backUpIfDue(): Promise<number> {
    const { clock, cluster, clusterName, nodeId, signal, mark, store } = this.#parts;
    const lookMs = Math.min(LOOK_MAX_MS, this.#everyMs / LOOKS_PER_INTERVAL);
    const known = cluster();
    if (known === undefined) return Math.min(JOINING_MS, lookMs);
    const { historyId: gid, nodeIds } = known;
    const rank = nodeIds.filter((each) => each < nodeId).length;
    const turnMs = rank * Math.min(TURN_MAX_MS, this.#everyMs / 2 / nodeIds.length);
    // After a start of all nodes, a backup is overdue for all of them at once.
    const firstMs = (this.#ableSinceMs ??= clock.monotonicMs()) + turnMs;
    const untilTurnMs = (): number =>
      Math.max(firstMs - clock.monotonicMs(), turnMs - (clock.wallMs() % this.#everyMs));
    try {
      let present = await this.#listCurrent(gid);
      await mark.check(store);
      if (clusterName !== undefined && this.#record?.gid !== gid)
        this.#record = await recordCluster(store, clusterName, { gid });
      if ((!present.some(isWhole) && untilTurnMs() <= 0) || (await this.#needsExtra())) {
        this.#isBackingUp = true;
        // Two nodes that have seen each other both wait, so each waits for another time.
        if (await this.#waitsForPeer()) return Math.ceil((lookMs * (rank + 1)) / (nodeIds.length + 1));
        // A peer may have finished since the first listing.
        present = await this.#listCurrent(gid);
        if (!present.some(isWhole)) await this.#backUp(gid, { hasPartial: present.length > 0 });
        else if (await this.#needsExtra()) await this.#backUp(gid, { hasPartial: true, isExtra: true });
      }
      if (present.some(isWhole)) {
        await this.#prune(gid);
        this.#failure = undefined;
      }
    } catch (error) {
      if (!signal.aborted) this.#failed(error);
    } finally {
      this.#isBackingUp = false;
    }
    this.#waitsSinceMs = undefined;
    const nextMs =
      untilTurnMs() > 0 ? untilTurnMs() : this.#everyMs - (clock.wallMs() % this.#everyMs) + turnMs;
    return Math.ceil(Math.min(lookMs, nextMs));
  }

  /** Whether a backup is due out of turn: after a gap in the log archive, or after a change of keys. */
  async #needsExtra(): Promise<boolean> {
    const { archiver, keyChange } = this.#parts;
    return archiver?.needsBackup === true || (await keyChange?.needsBackup(this.#newestName)) === true;
  }

  get #newestName(): string | undefined {
    return this.#newest && backupNameOf(this.#newest);
  }

  /**
   * Whether to wait because a peer is making a backup. The wait lasts at most half an interval: the peer may hang, or
   * write to a folder of its own.
   */
  async #waitsForPeer(): Promise<boolean> {
    const { clock, isPeerBackingUp } = this.#parts;
    this.#waitsSinceMs ??= clock.monotonicMs();
    return clock.monotonicMs() - this.#waitsSinceMs < this.#everyMs / 2 && (await isPeerBackingUp());
  }

  async #backUp(
    gid: number,
    { hasPartial, ...kind }: { hasPartial: boolean; isExtra?: true },
  ): Promise<void> {
    const { clock, series, nodeId, options, backUp, telemetry, archiver, keyChange } = this.#parts;
    // On a full volume, the surplus has to go first. If it cannot be deleted, the call after the backup reports that.
    if (this.#failure !== undefined || this.#whole.length > this.#keep)
      await this.#prune(gid).catch(() => {});
    const fromMs = clock.monotonicMs();
    const entry = { atMs: Math.floor(clock.wallMs() / 1000) * 1000, gid, nodeId, isPartial: false, ...kind };
    await series.sweep((each) => each.gid === gid && each.nodeId === nodeId);
    try {
      const to = series.locationOf(entry);
      await keyChange?.backupBegins(backupNameOf(entry));
      await archiver?.backupBegins(backupNameOf(entry));
      const { checkpoints } = await backUp(to, false);
      const bytes = checkpoints.reduce((sum, each) => sum + each.bytes, 0);
      this.#newest = entry;
      this.#failure = undefined;
      telemetry.emit('backupMade', { to, bytes, durationMs: clock.monotonicMs() - fromMs });
    } catch (error) {
      const isOfGroup = error instanceof GaiosError && 'groups' in error.facts;
      if (!isOfGroup || options.partial !== true || hasPartial) throw error;
      const to = series.locationOf({ ...entry, isPartial: true });
      await backUp(to, true);
      this.#failed(error, `; ${to} has the other groups`);
    }
    await this.#prune(gid);
  }

  /** The backups of this cluster. Those of another may be all that is left of it, so they are never deleted. */
  async #list(gid: number): Promise<SeriesEntry[]> {
    const { series, clock, archiver } = this.#parts;
    const all = (await series.list()).filter((each) => each.gid === gid);
    const own = all.filter(({ atMs }) => atMs <= clock.wallMs() + FUTURE_MS);
    this.#whole = all.filter(isWhole);
    await archiver?.backupsAre(this.#whole.map(backupNameOf));
    this.#newest = own.findLast(isWhole);
    return own;
  }

  /** The regular backups of the current interval. */
  async #listCurrent(gid: number): Promise<SeriesEntry[]> {
    const all = (await this.#list(gid)).filter(({ isExtra }) => isExtra !== true);
    return all.filter(({ atMs }) => this.#intervalOf(atMs) >= this.#intervalOf(this.#parts.clock.wallMs()));
  }

  async #prune(gid: number): Promise<void> {
    const { series, nodeId, clock, archiver, isPeerBackingUp } = this.#parts;
    const all = await this.#list(gid);
    const doomed = surplus(all, {
      keep: this.#keep,
      everyMs: this.#everyMs,
      nowMs: clock.wallMs(),
      startOf: (entry) => archiver?.startOf(backupNameOf(entry)),
    });
    for (const entry of doomed) await series.remove(entry);
    const oldestMs = all.find((entry) => isWhole(entry) && !doomed.has(entry))?.atMs ?? -Infinity;
    // The age of a peer's unfinished backup is no proof that the peer has given it up.
    const isLeftByPeer = async ({ atMs }: SeriesEntry): Promise<boolean> =>
      atMs < oldestMs && !(await isPeerBackingUp());
    await series.sweep((each) => each.gid === gid && (each.nodeId === nodeId || isLeftByPeer(each)));
    // Nothing tells a slow backup from a failed one. So each counts for as long as it would be kept. Names sort by time.
    const nameAt = (atMs: number): string => backupNameOf({ atMs, gid, nodeId: 0, isPartial: false });
    const from = nameAt(Math.max(0, this.#intervalOf(clock.wallMs()) - this.#keep + 1) * this.#everyMs);
    const to = nameAt(clock.wallMs() + FUTURE_MS);
    const kept = this.#whole.filter((entry) => !doomed.has(entry)).map(backupNameOf);
    await archiver?.prune(kept, (name) => from <= name && name <= to);
  }

  #intervalOf(atMs: number): number {
    return Math.floor(atMs / this.#everyMs);
  }

  #failed(error: unknown, more = ''): void {
    const reason = (error instanceof GaiosError ? reasonWithoutValues(error) : reasonOf(error)) + more;
    this.#failure = reason;
    this.#parts.telemetry.emit('backupFailed', { to: this.#parts.options.to, reason, error });
  }
}
