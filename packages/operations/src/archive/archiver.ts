/**
 * Copies the log of all groups to the archive (docs/backups.md, "The log archive").
 *
 * The nodes do not elect a writer. The node that wrote the newest piece keeps writing, and the others only read its
 * headers. One of them steps in if something stays uncopied for too long. So if the destination is a local folder, each
 * node writes an archive of its own.
 */

import { GaiosError, type Timer } from '@gaios/sm-base';
import { limited, reasonOf, type LogHold, type OperatedRuntime } from '@gaios/engine/internal';
import type { MachineServices } from '@gaios/services/internal';
import type { BackupStatus } from '../api/backup-types.ts';
import { groupsText } from '../util/lists.ts';
import { gapName, LogArchive, type PieceName, type Start } from './archive.ts';
import { confirmed, newsIn, nextPiece, type Archived } from './next-piece.ts';
import { completeMsOf, isSamePoint, keyOf, type GroupLife, type Header, type Position } from './piece.ts';
import type { ArchiveStore } from './store.ts';
import { Surveyor, type Survey } from './surveyor.ts';

export interface ArchiverParts {
  readonly everyMs: number;
  readonly store: ArchiveStore;
  /** The gid of group 0. Undefined while this node does not know it, or is still starting. */
  readonly gid: () => number | undefined;
  /**
   * Whether this node is a working member of group 0. Any other node only reads the headers, which tell it how much of
   * its own log it has to keep.
   */
  readonly mayWrite: () => boolean;
  /**
   * Asks for a backup. It is called repeatedly until `backupsAre` names a backup from which the archive continues to
   * its end.
   */
  readonly onNoBackup: () => void;
}

/**
 * How many intervals a node waits before it steps in: `writer` if the writer of the newest piece is up, plus `other`
 * for each other live node with a lower id.
 */
const PATIENCE = { writer: 3, other: 2 };
/**
 * How often a node of an idle cluster lists the destination, and the longest wait between two calls of `onNoBackup`.
 */
const REMINDER_MS = 60_000;
const FLUSH_MS = 2_000;
const JOINING_MS = 250;
const SHARE_MS = 1_000;

export class LogArchiver {
  readonly #runtime: OperatedRuntime<MachineServices>;
  readonly #parts: ArchiverParts;
  readonly #surveyor: Surveyor;
  #archive: LogArchive | undefined;
  #newest: { readonly name: PieceName; readonly header: Header | undefined } | undefined;
  /** The highest sequence number that this node has seen. It never goes back, even if somebody deletes pieces. */
  #sequence = 0;
  /**
   * The positions in the newest header, by `keyOf`. A later survey that finds nothing new advances their `completeMs`.
   */
  #positions: ReadonlyMap<string, Position> = new Map();
  /** Each item that the archive lacks (see `newsIn`), with the number of checks for which it has been waiting. */
  #waiting: ReadonlyMap<string, number> = new Map();
  #listedMs = -Infinity;
  /** The start of each complete backup, which closes the gap before it. Undefined if no backup is known. */
  #starts: ReadonlyMap<string, Start> | undefined;
  #reminder = { atMs: -Infinity, waitMs: 0 };
  #share = { untilMs: -Infinity, share: 1 };
  #failure: string | undefined;
  #running: Promise<void> = Promise.resolve();
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(runtime: OperatedRuntime<MachineServices>, parts: ArchiverParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#surveyor = new Surveyor(runtime);
    runtime.checkpoints.holdLog = (groupIdx, life) => this.#hold(groupIdx, life);
  }

  get status(): NonNullable<BackupStatus['log']> {
    const { everyMs } = this.#parts;
    const atMs = this.#openGap?.completeMs ?? completeMsOf([...this.#positions.values()]);
    const isRestorable = atMs > 0 && this.#starts !== undefined;
    return {
      everyMs,
      ...(isRestorable && { restorable: { atMs, ageMs: Math.max(0, this.#surveyor.nowMs - atMs) } }),
      ...(this.#openGap && { hasGap: true }),
      ...(this.#failure !== undefined && { failure: this.#failure }),
    };
  }

  /** Whether the archive has a gap after which no complete backup was begun. */
  get needsBackup(): boolean {
    return this.#openGap !== undefined;
  }

  start(): void {
    const { clock } = this.#runtime.node;
    const fromMs = clock.monotonicMs();
    void this.#enqueue(false).finally(() => {
      const { everyMs } = this.#parts;
      const waitMs = this.#archive === undefined ? JOINING_MS : fromMs + everyMs - clock.monotonicMs();
      if (!this.#isStopped) this.#timer = clock.setTimer(Math.max(1, Math.ceil(waitMs)), () => this.start());
    });
  }

  /** Stops archiving. It does not wait for the destination, which may hang. */
  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  /** Copies what is left now, even if another node is the writer. Resolves within two seconds, and never rejects. */
  flush(): Promise<void> {
    const { clock } = this.#runtime.node;
    return limited(clock, this.#enqueue(true), { timeoutMs: FLUSH_MS, facts: {} }).catch(() => {});
  }

  /**
   * Flushes the log, and records the first piece that this backup will need. Call it before the backup begins, and make
   * none if it rejects: without a record, that of a later attempt with the same name would pass for it.
   */
  async backupBegins(backup: string): Promise<void> {
    await this.flush();
    const archive = this.#openOrLast();
    if (archive === undefined) throw new GaiosError('UNAVAILABLE', 'the log archive is not open');
    await archive.recordStart({
      backup,
      sequence: this.#newest?.name.sequence ?? 0,
      gap: gapName(this.#newest?.header?.gap),
    });
  }

  /** Notes which gaps are closed by a later backup. Call it with the names of all complete backups of this cluster. */
  async backupsAre(names: readonly string[]): Promise<void> {
    const starts = (await this.#openOrLast()?.listStarts()) ?? [];
    // Two attempts within a second have the same name, and nothing tells which has succeeded. So they must agree on the
    // gap.
    const known = names.flatMap((name) => {
      const own = starts.filter(({ backup }) => backup === name);
      return new Set(own.map(({ gap }) => gap)).size === 1 ? [[name, own[0]!] as const] : [];
    });
    this.#starts = names.length === 0 ? undefined : new Map(known);
  }

  /** Where the archive was at the beginning of a backup that `backupsAre` has named. */
  startOf(backup: string): Start | undefined {
    return this.#starts?.get(backup);
  }

  /** See `LogArchive.prune`. */
  async prune(...kept: Parameters<LogArchive['prune']>): Promise<void> {
    await this.#open()?.prune(...kept);
  }

  /** The latest gap, unless a complete backup was begun after it. */
  get #openGap(): Header['gap'] {
    const gap = this.#newest?.header?.gap;
    return [...(this.#starts?.values() ?? [])].some((start) => start.gap === gapName(gap)) ? undefined : gap;
  }

  get #archived(): Archived {
    return { positions: this.#positions, skips: this.#newest?.header?.skips ?? [] };
  }

  /**
   * Tells the engine which part of a group's log it must keep for the archive. The groups with uncopied log share the
   * limit in bytes, so that many of them together do not fill the disk.
   */
  #hold(groupIdx: number, life: number): LogHold {
    const { node, groups } = this.#runtime;
    const upToOf = (group: GroupLife): number => this.#positions.get(keyOf(group))?.instanceId ?? 0;
    if (node.clock.monotonicMs() >= this.#share.untilMs) {
      const behind = groups.all.filter(
        (each) => each.executor.executedUpTo > upToOf({ groupIdx: each.groupIdx, life: each.bootstrap.life }),
      );
      this.#share = { untilMs: node.clock.monotonicMs() + SHARE_MS, share: 1 / Math.max(1, behind.length) };
    }
    return { copiedUpTo: upToOf({ groupIdx, life }), share: this.#share.share };
  }

  #open(): LogArchive | undefined {
    const gid = this.#parts.gid();
    if (gid === undefined || this.#isStopped) return undefined;
    // After the first call, the gid changes only when group 0 was repaired, which begins a new archive.
    if (gid !== this.#archive?.gid) {
      [this.#sequence, this.#listedMs, this.#starts] = [0, -Infinity, undefined];
      this.#adopt(undefined);
      this.#archive = new LogArchive(this.#parts.store, gid);
    }
    return this.#archive;
  }

  /** A node has no gid while it catches up, which may begin in the middle of a backup. */
  #openOrLast(): LogArchive | undefined {
    return this.#isStopped ? undefined : (this.#open() ?? this.#archive);
  }

  #enqueue(isUrgent: boolean): Promise<void> {
    return (this.#running = this.#running.then(() => this.#catchUp(isUrgent)));
  }

  /** Writes pieces until nothing more is due. A failure goes to the log and the status, so this never rejects. */
  async #catchUp(isUrgent: boolean): Promise<void> {
    try {
      while (await this.#look(isUrgent));
      this.#failure = undefined;
      this.#remind();
    } catch (error) {
      if (this.#isStopped) return;
      if (this.#failure === undefined)
        this.#runtime.node.telemetry.log('error', 'the log cannot be archived', { error });
      this.#failure = reasonOf(error);
    }
  }

  /**
   * Checks what the archive lacks, and writes one piece if it is this node's turn. Resolves with true if that piece was
   * full.
   */
  async #look(isUrgent: boolean): Promise<boolean> {
    const { clock } = this.#runtime.node;
    const archive = this.#open();
    if (archive === undefined) return false;
    const mayBeIdle = this.#waiting.size === 0 && clock.monotonicMs() < this.#listedMs + REMINDER_MS;
    if (mayBeIdle && !isUrgent && (await this.#survey()).news.length === 0) return false;
    // Read the header first. If it were newer than the survey, the log would seem to have been rolled back.
    await this.#readNewest(archive);
    const { survey, news } = await this.#survey();
    this.#waiting = new Map(news.map((each) => [each, (this.#waiting.get(each) ?? -1) + 1]));
    const patience = isUrgent ? 0 : this.#patience;
    const isDue = [...this.#waiting.values()].some((looks) => looks >= patience);
    return isDue && this.#parts.mayWrite() && this.#write(archive, survey);
  }

  get #patience(): number {
    const { nodeId } = this.#runtime.node;
    const { nodeIds } = this.#surveyor;
    const writer = this.#newest?.name.nodeId ?? 0;
    const rank = nodeIds.filter((each) => each < nodeId && each !== writer).length;
    return writer === nodeId ? 0 : (nodeIds.includes(writer) ? PATIENCE.writer : 0) + rank * PATIENCE.other;
  }

  async #survey(): Promise<{ readonly survey: Survey; readonly news: readonly string[] }> {
    const survey = await this.#surveyor.survey(this.#positions);
    this.#positions = new Map(Array.from(this.#positions, ([key, each]) => [key, confirmed(each, survey)]));
    const { positions = [], runs = [] } = this.#newest?.header ?? {};
    const groups = [...survey.groups.values()];
    // The archive must end with a piece without entries, for two reasons. A restore to the end stops at the time of the
    // newest piece, so that time must be later than all entries. And the newest piece never expires, so it must not
    // hold entries that a purge is to erase.
    const endMs = completeMsOf(positions);
    const isEarly = groups.some(({ replicas }) => (replicas[0]?.nowMs ?? 0) > endMs);
    const needsEnd = runs.length > 0 || (isEarly && groups.every(({ isCertain }) => isCertain));
    return {
      survey,
      news: [...newsIn(survey, this.#archived), ...(needsEnd ? [`end ${this.#sequence}`] : [])],
    };
  }

  async #readNewest(archive: LogArchive): Promise<void> {
    const known = this.#newest?.name;
    this.#listedMs = -Infinity;
    const name = await archive.newest(known);
    // A new piece needs a higher number than the start of each backup, even if all pieces are lost.
    if (known === undefined) for (const each of (await archive.starts()).values()) this.#saw(each);
    if (name === undefined) this.#adopt(undefined);
    else if (known === undefined || archive.pathOf(name) !== archive.pathOf(known)) {
      const header = await archive.readHeader(name).catch((error: unknown) => {
        if (error instanceof GaiosError && error.code === 'CHECKPOINT_DAMAGED') return undefined;
        throw error;
      });
      this.#adopt({ name, header });
    }
    this.#listedMs = this.#runtime.node.clock.monotonicMs();
  }

  #saw(sequence: number): void {
    this.#sequence = Math.max(this.#sequence, sequence);
  }

  #adopt(newest: { readonly name: PieceName; readonly header: Header | undefined } | undefined): void {
    this.#newest = newest;
    this.#saw(newest?.name.sequence ?? 0);
    const later = (position: Position): Position => {
      const own = this.#positions.get(keyOf(position));
      return own && isSamePoint(own, position) && own.completeMs > position.completeMs ? own : position;
    };
    this.#positions = new Map(newest?.header?.positions.map((each) => [keyOf(each), later(each)]));
  }

  async #write(archive: LogArchive, survey: Survey): Promise<boolean> {
    const { nodeId, telemetry } = this.#runtime.node;
    const { broken, isFull, ...next } = await nextPiece(survey, this.#archived, this.#surveyor);
    if (this.#isStopped || next.positions.length === 0 || archive !== this.#archive) return false;
    const before = this.#newest?.header;
    const name = { sequence: this.#sequence + 1, atMs: survey.atMs, nodeId };
    const isLost = before === undefined && this.#sequence > 0;
    const completeMs = this.#openGap?.completeMs ?? completeMsOf([...this.#positions.values()]);
    const gap = isLost || broken.length > 0 ? { sequence: name.sequence, nodeId, completeMs } : before?.gap;
    await archive.write(name, { ...next, gap });
    this.#adopt({
      name,
      header: { ...next, gap, runs: next.runs.map(({ groupIdx, life }) => ({ groupIdx, life })) },
    });
    // The first piece needs no warning: an archive that begins in the middle of a log has lost nothing.
    if (gap?.sequence === name.sequence && name.sequence > 1) {
      const why = isLost
        ? 'its newest piece is missing or damaged'
        : `the log of ${groupsText(broken)} was deleted or replaced before it was copied`;
      telemetry.log('warn', `the log archive has a gap, because ${why}; a new backup follows`, {});
    }
    return isFull;
  }

  #remind(): void {
    const nowMs = this.#runtime.node.clock.monotonicMs();
    if (!this.needsBackup && this.#starts !== undefined) this.#reminder = { atMs: -Infinity, waitMs: 0 };
    else if (nowMs >= this.#reminder.atMs) {
      const waitMs = Math.min(REMINDER_MS, Math.max(JOINING_MS, 2 * this.#reminder.waitMs));
      this.#reminder = { atMs: nowMs + waitMs, waitMs };
      this.#parts.onNoBackup();
    }
  }
}
