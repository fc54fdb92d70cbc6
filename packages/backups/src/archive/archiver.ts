/**
 * Copies the log of all groups to the archive (docs/backups.md, "The log archive").
 *
 * The nodes do not elect a writer. The node that wrote the newest piece keeps writing, and the others ask it for its
 * headers. One of them steps in if something stays uncopied for too long. So if the destination is a local folder, each
 * node writes an archive of its own.
 */

import { GaiosError, type Timer } from '@gaios/sm-base';
import { limited, reasonOf, type LogHold, type OperatedRuntime } from '@gaios/engine/internal';
import type { MachineServices } from '@gaios/services/internal';
import type { BackupStatus } from '../api/backup-types.ts';
import { groupsText } from '@gaios/sm-base/internal';
import { gapName, LogArchive, type Start } from './archive.ts';
import { Coverage } from './coverage.ts';
import type { EncryptionMark } from './encryption-mark.ts';
import { confirmed, newsIn, nextPiece, type Archived } from './next-piece.ts';
import { believed, completeMsOf, isSamePoint, keyOf } from './piece.ts';
import type { GroupIncarnation, Header, PieceName, Position } from './piece.ts';
import { ARCHIVE_TOPIC, type NewestRequest } from './responder.ts';
import type { ArchiveStore } from './store.ts';
import { ANSWER_MS, Surveyor, type Survey } from './surveyor.ts';

export interface ArchiverParts {
  /** The destination, as the option names it. */
  readonly to: string;
  readonly everyMs: number;
  readonly store: ArchiveStore;
  /** Public keys of age. */
  readonly encryptTo: readonly string[] | undefined;
  readonly mark: EncryptionMark;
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

interface Newest {
  readonly name: PieceName;
  /** Undefined if the piece or its base is damaged. */
  readonly header: Header | undefined;
}

/**
 * How many intervals a node waits before it steps in: `writer` if the writer of the newest piece is up, plus `other`
 * for each other live node with a lower id.
 */
const PATIENCE = { writer: 3, other: 2 };
/**
 * How often a node that writes nothing lists the destination, and the longest wait between two calls of `onNoBackup`.
 */
const REMINDER_MS = 60_000;
/** The least time between two searches for missing pieces. The schedule looks every five minutes. */
const CHECK_MS = 240_000;
const FLUSH_MS = 2_000;
/** How long a node that closes waits for the destination. */
const FINISH_MS = 5_000;
const JOINING_MS = 250;
const SHARE_MS = 1_000;

export class LogArchiver {
  readonly #runtime: OperatedRuntime<MachineServices>;
  readonly #parts: ArchiverParts;
  readonly #surveyor: Surveyor;
  #archive: LogArchive | undefined;
  #newest: Newest | undefined;
  /** The highest sequence number that this node has seen. It never goes back, even if somebody deletes pieces. */
  #sequence = 0;
  /**
   * The positions in the newest header, by `keyOf`. A later survey that finds nothing new advances their `completeMs`.
   */
  #positions: ReadonlyMap<string, Position> = new Map();
  /** Each item that the archive lacks (see `newsIn`), with the number of checks for which it has been waiting. */
  #waiting: ReadonlyMap<string, number> = new Map();
  #listedMs = -Infinity;
  #coverage = new Coverage();
  /** When a backup appeared that leads to the end of the archive, where none did before. Undefined once the archive has passed it. */
  #coveredMs: number | undefined;
  #checkedMs = -Infinity;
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
    const restorable = this.#restorable;
    const hasGap = this.#newest !== undefined && this.#coverage.hasBackup && !this.#isCovered;
    return {
      everyMs: this.#parts.everyMs,
      ...(restorable && { restorable }),
      ...(hasGap && { hasGap }),
      ...(this.#failure !== undefined && { failure: this.#failure }),
    };
  }

  /**
   * Whether this node should make a backup out of turn, because none leads to the end of the archive. Without a recorded
   * gap that is left to the writer, so that the nodes of a new cluster do not all begin at once.
   */
  get needsBackup(): boolean {
    return !this.#isCovered && (this.#gap !== undefined || this.#isWriter);
  }

  /** Answers `#askWriter` of another node. */
  newestFor({ to, gid }: NewestRequest): Newest | undefined {
    const isCurrent = to === this.#parts.to && gid === this.#archive?.gid && this.#failure === undefined;
    return isCurrent ? this.#newest : undefined;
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

  /** Copies the rest of the log, and stops. Resolves within five seconds, and never rejects. */
  async finish(): Promise<void> {
    const { clock, telemetry } = this.#runtime.node;
    const copyRest = async (): Promise<string | undefined> => {
      await this.#enqueue(true);
      // The archive must end with a piece without entries.
      if (this.#failure === undefined && this.#newest?.header?.runs.length !== 0) await this.#enqueue(true);
      return this.#failure;
    };
    const reason = await limited(clock, copyRest(), { timeoutMs: FINISH_MS, facts: {} }).catch(reasonOf);
    this.stop();
    if (reason !== undefined)
      telemetry.log('warn', 'the node closes without archiving the rest of the log', { reason });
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
    await archive.recordStart({ backup, sequence: this.#base?.sequence ?? 0, gap: gapName(this.#gap) });
  }

  /** Finds out whether a backup leads to the end of the archive. Call it with the names of all complete backups. */
  async backupsAre(names: readonly string[]): Promise<void> {
    const archive = this.#openOrLast();
    if (archive === undefined) return;
    const [{ clock, telemetry }, coverage] = [this.#runtime.node, this.#coverage];
    const starts = await archive.listStarts();
    const lackedBackup = coverage.isListed && !this.#isCovered;
    coverage.backupsAre(names, starts);
    if (lackedBackup && this.#isCovered) this.#coveredMs = this.#surveyor.nowMs;
    if (!coverage.hasStart || clock.monotonicMs() < this.#checkedMs + CHECK_MS) return;
    const last = this.#newest?.name ?? (await archive.newest());
    const sequence = await coverage.check(archive, last?.sequence ?? 0);
    this.#checkedMs = clock.monotonicMs();
    if (sequence !== undefined)
      telemetry.log('warn', 'a piece of the log archive is missing; a new backup follows', { sequence });
  }

  /** How far the archive has each log, according to the destination itself. Rejects if that cannot be read in time. */
  readPositions(): Promise<readonly Position[]> {
    const read = async (): Promise<readonly Position[]> => {
      // A node that has started without a quorum has not opened the archive.
      const archive = new LogArchive(this.#parts.store, this.#runtime.calls.group(0).historyId);
      const newest = await archive.newest();
      return newest === undefined ? [] : (await archive.readHeader(newest)).positions;
    };
    return limited(this.#runtime.node.clock, read(), { timeoutMs: FINISH_MS, facts: {} });
  }

  /** Where the archive was at the beginning of a backup that `backupsAre` has named. */
  startOf(backup: string): Start | undefined {
    return this.#coverage.startOf(backup);
  }

  /** See `LogArchive.prune`. */
  async prune(...kept: Parameters<LogArchive['prune']>): Promise<void> {
    await this.#open()?.prune(...kept);
  }

  get #gap(): Header['gap'] {
    return this.#newest?.header?.gap;
  }

  /** Whether a complete backup leads to the end of the archive. */
  get #isCovered(): boolean {
    return this.#coverage.leadsBeyond(this.#gap);
  }

  /** Whether the time of the newest piece is not before the backup of `#coveredMs`. A piece without entries follows all that it has. */
  get #hasPassedBackup(): boolean {
    const { positions = [], runs = [] } = this.#newest?.header ?? {};
    const reachMs = completeMsOf(runs.length === 0 ? [...this.#positions.values()] : positions);
    return reachMs >= believed(this.#coveredMs ?? 0, this.#surveyor.nowMs);
  }

  get #isWriter(): boolean {
    return this.#newest?.name.nodeId === this.#runtime.node.nodeId;
  }

  /** The full header on which the newest one rests, or else the newest one itself. */
  get #base(): PieceName | undefined {
    return this.#newest?.header?.base?.name ?? this.#newest?.name;
  }

  /** The latest gap, unless a complete backup was begun after it. */
  get #openGap(): Header['gap'] {
    return this.#isCovered ? undefined : this.#gap;
  }

  get #restorable(): NonNullable<BackupStatus['log']>['restorable'] {
    if (!this.#coverage.hasStart || (!this.#isCovered && this.#gap === undefined)) return undefined;
    const { nowMs } = this.#surveyor;
    const gap = this.#openGap;
    // A restore refuses a time before the backup's last checkpoint.
    if (gap === undefined && this.#coveredMs !== undefined) return undefined;
    const endOf = (positions: readonly Position[]): number =>
      believed(gap?.completeMs ?? completeMsOf(positions), nowMs);
    const atMs = endOf([...this.#positions.values()]);
    const archivedMs = Math.min(atMs, endOf(this.#newest?.header?.positions ?? []));
    if (archivedMs === 0) return undefined;
    // If the gap began during a backup, that backup has later data, and a restore refuses the time before the gap.
    return { atMs, ageMs: Math.max(0, nowMs - atMs), ...(gap === undefined && { archivedMs }) };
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
    const upToOf = (group: GroupIncarnation): number => this.#positions.get(keyOf(group))?.instanceId ?? 0;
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
      [this.#sequence, this.#listedMs, this.#coverage] = [0, -Infinity, new Coverage()];
      this.#adopt(undefined);
      this.#archive = new LogArchive(this.#parts.store, gid, { encryptTo: this.#parts.encryptTo });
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
      while (await this.#writeIfDue(isUrgent));
      this.#failure = undefined;
      if (this.#hasPassedBackup) this.#coveredMs = undefined;
      this.#remind();
    } catch (error) {
      if (this.#isStopped) return;
      if (this.#failure === undefined)
        this.#runtime.node.telemetry.log('error', 'the log cannot be archived', { error });
      this.#failure = reasonOf(error);
    }
  }

  /**
   * Checks what the archive lacks, and writes one piece if it is this node's turn. Resolves with true if another
   * call should follow at once.
   */
  async #writeIfDue(isUrgent: boolean): Promise<boolean> {
    const { clock } = this.#runtime.node;
    const archive = this.#open();
    if (archive === undefined) return false;
    const mustList = isUrgent || clock.monotonicMs() >= this.#listedMs + REMINDER_MS;
    if (!mustList && this.#waiting.size === 0 && (await this.#survey(false)).news.length === 0) return false;
    // Get the header first. If it were newer than the survey, the log would seem to have been rolled back.
    const isFromPeer = !mustList && (await this.#askWriter(archive));
    if (!isFromPeer) await this.#readNewest(archive);
    const { survey, news } = await this.#survey(isUrgent);
    this.#waiting = new Map(news.map((each) => [each, (this.#waiting.get(each) ?? -1) + 1]));
    const patience = isUrgent ? 0 : this.#patience;
    const isDue = [...this.#waiting.values()].some((looks) => looks >= patience);
    if (!isDue || !this.#parts.mayWrite()) return false;
    if (!isFromPeer) return this.#write(archive, survey, isUrgent);
    // A piece must continue what the destination has.
    this.#listedMs = -Infinity;
    return true;
  }

  get #patience(): number {
    const { nodeId } = this.#runtime.node;
    const { nodeIds } = this.#surveyor;
    const writer = this.#newest?.name.nodeId ?? 0;
    const rank = nodeIds.filter((each) => each < nodeId && each !== writer).length;
    return writer === nodeId ? 0 : (nodeIds.includes(writer) ? PATIENCE.writer : 0) + rank * PATIENCE.other;
  }

  async #survey(isUrgent: boolean): Promise<{ readonly survey: Survey; readonly news: readonly string[] }> {
    const survey = await this.#surveyor.survey(this.#positions);
    this.#positions = new Map(Array.from(this.#positions, ([key, each]) => [key, confirmed(each, survey)]));
    const { positions = [], runs = [], base, isEncrypted } = this.#newest?.header ?? {};
    const groups = [...survey.groups.values()];
    // The archive must end with a piece without entries, for two reasons. A restore to the end stops at the time of the
    // newest piece, so that time must be later than all entries. And the newest piece never expires, so it must not
    // hold entries that a purge is to erase.
    const endMs = completeMsOf(positions);
    const isEarly = groups.some(({ replicas }) => (replicas[0]?.nowMs ?? 0) > endMs);
    // A piece from a clock that was ahead promises too much, until a later piece refutes it.
    const isAhead = positions.some(({ completeMs }) => believed(completeMs, survey.atMs) < completeMs);
    const hasWrongTime = isAhead || (isEarly && groups.every(({ isCertain }) => isCertain));
    // A backup and a clean stop get a full header, so that a backup needs no earlier piece.
    const needsEnd =
      runs.length > 0 || (hasWrongTime && survey.isTimeAgreed) || (base !== undefined && isUrgent);
    const news = newsIn(survey, this.#archived);
    if (needsEnd) news.push(`end ${this.#sequence}`);
    // An encrypted piece tells later writers that the archive is encrypted.
    if (this.#parts.encryptTo !== undefined && positions.length > 0 && !isEncrypted) news.push('encryption');
    return { survey, news };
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
      this.#adopt({ name, header: header?.lacksBase === true ? undefined : header });
    }
    this.#listedMs = this.#runtime.node.clock.monotonicMs();
  }

  /**
   * Takes the newest header from the node that wrote the last one, which saves two requests to the destination. That
   * node shares the destination, since its piece was found there. Resolves with false if it cannot tell.
   */
  async #askWriter({ gid }: LogArchive): Promise<boolean> {
    const known = this.#newest?.name;
    if (known === undefined || this.#isWriter || !this.#surveyor.nodeIds.includes(known.nodeId)) return false;
    const request: NewestRequest = { ask: 'newest', groupIdx: 0, to: this.#parts.to, gid };
    const newest = (await this.#runtime.services
      .askPeer(known.nodeId, ARCHIVE_TOPIC, request, { timeoutMs: ANSWER_MS })
      .catch(() => undefined)) as Newest | undefined;
    if (newest?.header === undefined || newest.name.sequence < known.sequence || gid !== this.#archive?.gid)
      return false;
    this.#adopt(newest);
    return true;
  }

  #saw(sequence: number): void {
    this.#sequence = Math.max(this.#sequence, sequence);
  }

  #adopt(newest: Newest | undefined): void {
    this.#newest = newest;
    this.#saw(newest?.name.sequence ?? 0);
    const later = (position: Position): Position => {
      const own = this.#positions.get(keyOf(position));
      return own && isSamePoint(own, position) && own.completeMs > position.completeMs ? own : position;
    };
    this.#positions = new Map(newest?.header?.positions.map((each) => [keyOf(each), later(each)]));
  }

  async #write(archive: LogArchive, survey: Survey, isUrgent: boolean): Promise<boolean> {
    const { nodeId, telemetry } = this.#runtime.node;
    const { mark, store, encryptTo } = this.#parts;
    const followsEncrypted = this.#newest?.header?.isEncrypted === true;
    await mark.checkBeforePiece(store, { followsEncrypted, doesPeerEncrypt: this.#surveyor.doesPeerEncrypt });
    const { broken, resolved, hasMore, ...next } = await nextPiece(survey, this.#archived, this.#surveyor);
    if (this.#isStopped || next.positions.length === 0 || archive !== this.#archive) return false;
    const before = this.#newest?.header;
    const name = { sequence: this.#sequence + 1, atMs: survey.atMs, nodeId };
    const isLost = before === undefined && this.#sequence > 0;
    const completeMs = this.#openGap?.completeMs ?? completeMsOf([...this.#positions.values()]);
    const why = whyGap(isLost, broken, resolved);
    const gap = why === undefined ? before?.gap : { sequence: name.sequence, nodeId, completeMs };
    const candidate = why === undefined && !isUrgent ? this.#base : undefined;
    const base = await archive.write(name, { ...next, gap }, candidate);
    const runs = next.runs.map(({ groupIdx, life }) => ({ groupIdx, life }));
    this.#adopt({ name, header: { ...next, gap, base, runs, ...(encryptTo && { isEncrypted: true }) } });
    // The first piece needs no warning: an archive that begins in the middle of a log has lost nothing.
    if (why !== undefined && name.sequence > 1)
      telemetry.log('warn', `the log archive has a gap, because ${why}; a new backup follows`, {});
    return hasMore;
  }

  #remind(): void {
    const nowMs = this.#runtime.node.clock.monotonicMs();
    if (this.#isCovered) this.#reminder = { atMs: -Infinity, waitMs: 0 };
    else if (nowMs >= this.#reminder.atMs) {
      const waitMs = Math.min(REMINDER_MS, Math.max(JOINING_MS, 2 * this.#reminder.waitMs));
      this.#reminder = { atMs: nowMs + waitMs, waitMs };
      this.#parts.onNoBackup();
    }
  }
}

/** Why the next piece records a gap. Undefined if it does not. */
const whyGap = (
  isLost: boolean,
  broken: readonly number[],
  resolved: readonly number[],
): string | undefined => {
  if (isLost) return 'its newest piece is missing or damaged';
  if (broken.length > 0)
    return `the log of ${groupsText(broken)} was deleted or replaced before it was copied`;
  return resolved.length > 0 ? `a fork of ${groupsText(resolved)} was resolved` : undefined;
};
