/**
 * Receives one checkpoint from one sender into a side folder, and adds it to the store when it is complete.
 *
 * Everything that arrives is verified: the checksum of each chunk, its position according to the manifest, its length
 * after decompression, and the hash of each file. If something does not match, the transfer fails, the sender is told
 * the reason, and the side folder is removed.
 */

import { GaiosError, type ErrorCode, type OpenFile } from '@gaios/sm-base';
import { blockLength, hashPage, isKept, missingBytes } from './block-hashes.ts';
import {
  BAD_CHUNKS_MAX,
  BLOCK_BYTES,
  CHUNK_BYTES_MAX,
  RECEIVE_QUEUE_BYTES,
  RECEIVE_QUEUE_CHUNKS,
} from '../base/limits.ts';
import { chunkCrc, hashesCrc } from './message-checksums.ts';
import type { Compression } from '../base/compression.ts';
import { readExactly, withFile } from '../base/file-io.ts';
import { unsealManifest, type Manifest, type ManifestFile } from '../store/manifest.ts';
import type { CheckpointMessage, CheckpointMessageOf, FailReason } from './messages.ts';
import { TRANSFER_DEFAULTS, type TransferEvent, type TransferOptions } from '../base/options.ts';
import { ReceivingFolder } from './staging.ts';
import type { CheckpointStore, Pin } from '../store/store.ts';
import type { StoredCheckpoint } from '../store/stored.ts';
import { Alarm, type Time } from '../base/time.ts';

type SendFile = CheckpointMessageOf<'SendFile'>;

export interface ReceiverPorts {
  readonly time: Time;
  readonly store: CheckpointStore;
  readonly compression: Compression;
  /**
   * Whether a checkpoint belongs to this group, whose history id an offline repair may have changed since. By default,
   * it must have the current history id.
   */
  isOurs?(state: Pick<Manifest, 'gid' | 'instanceId'>): boolean;
  /** Whether a peer is up. Without this method, all peers count as up. */
  isUp?(peer: number): boolean;
  send(to: number, message: CheckpointMessage): void;
  event(event: TransferEvent): void;
}

export interface ReceiverTask {
  readonly groupIdx: number;
  readonly historyId: number;
  readonly from: number;
  readonly transfer: number;
  readonly id: string;
  /** The part of the checkpoint that was received earlier. */
  readonly folder: ReceivingFolder | undefined;
  /** An older checkpoint, against which the sender computes differences. */
  readonly base: Pin | undefined;
}

export type ReceiverEnd =
  | { readonly received: Pin }
  /**
   * The transfer has failed. `folder` has what was received, which another attempt can resume. `error` is what went
   * wrong on this node.
   */
  | { readonly reason: FailReason | 'silence'; readonly folder?: ReceivingFolder; readonly error?: unknown };

/**
 * While more chunks wait to be written, the acknowledgement is delayed, so that it covers several chunks. It is sent at
 * the latest when this share of the window is unacknowledged.
 */
const ACKNOWLEDGE_SHARE = 1 / 4;

const REASONS: Partial<Record<ErrorCode, FailReason>> = {
  CHECKPOINT_BAD_CHUNK: 'chunk',
  CHECKPOINT_DAMAGED: 'hash',
  CHECKPOINT_BAD_MANIFEST: 'manifest',
  CHECKPOINT_BAD_NAME: 'manifest',
  CHECKPOINT_TOO_LARGE: 'manifest',
  STORAGE_FULL: 'full',
  STORAGE_IO: 'io',
};

const reasonOf = (error: unknown): FailReason =>
  (error instanceof GaiosError ? REASONS[error.code] : undefined) ?? 'other';

const badChunk = (why: string, { seq, fileIdx, offset, length }: SendFile): GaiosError =>
  new GaiosError('CHECKPOINT_BAD_CHUNK', `a chunk ${why}`, { facts: { seq, fileIdx, offset, length } });

/** Returns for how long a receiver's sender has been silent, and how long the transfer took to get this far. */
export let timesOf: (receiver: Receiver) => { readonly silentMs: number; readonly spentMs: number };

export class Receiver {
  readonly #ports: ReceiverPorts;
  readonly #options: TransferOptions;
  readonly #task: ReceiverTask;
  readonly #onEnd: (end: ReceiverEnd) => void;
  readonly #silence: Alarm;
  /**
   * When the transfer began. For a resumed transfer, this is moved back by the time that the bytes of earlier attempts
   * would take at the configured rate.
   */
  readonly #beganMs: number;
  #heardMs = 0;
  #folder: ReceivingFolder | undefined;
  /** Chunks that arrived in order and are not written yet. */
  #queue: SendFile[] = [];
  #queueBytes = 0;
  #expected = 0;
  #written = 0;
  #working: Promise<void> | undefined;
  /** The pages of the base that are being hashed, as `fileIdx/block`. */
  readonly #hashing = new Set<string>();
  #ended = false;
  #badChunks = 0;
  #unmarkedBytes = 0;
  /** What was written, but not acknowledged yet. */
  #unacked = { bytes: 0, chunks: 0 };
  #reportedBytes = 0;
  /** The base's copy of the file that is being received. */
  #baseFile: { readonly file: ManifestFile; readonly open: OpenFile } | undefined;

  constructor(
    ports: ReceiverPorts,
    options: TransferOptions,
    task: ReceiverTask,
    onEnd: (end: ReceiverEnd) => void,
  ) {
    this.#ports = ports;
    this.#options = options;
    this.#task = task;
    this.#onEnd = onEnd;
    this.#folder = task.folder;
    this.#silence = new Alarm(ports.time, () => this.#late());
    const rate = options.rateBytesPerSecond || TRANSFER_DEFAULTS.rateBytesPerSecond;
    this.#beganMs = ports.time.nowMs() - (1000 * (task.folder?.bytesDone ?? 0)) / rate;
  }

  get transfer(): number {
    return this.#task.transfer;
  }

  get from(): number {
    return this.#task.from;
  }

  static {
    timesOf = (receiver) => ({
      silentMs: receiver.#silentMs,
      spentMs: receiver.#heardMs - receiver.#beganMs,
    });
  }

  get #silentMs(): number {
    return this.#isBusy ? 0 : this.#ports.time.nowMs() - this.#heardMs;
  }

  get #isBusy(): boolean {
    return this.#working !== undefined || this.#hashing.size > 0;
  }

  start(): void {
    this.#heard();
    this.#ask();
  }

  /** Asks the sender to begin the transfer. The request can be repeated, since the sender ignores duplicates. */
  #ask(): void {
    const { groupIdx, historyId, from, transfer, id, base } = this.#task;
    const { fileIdx, offset } = this.#folder?.position ?? { fileIdx: 0, offset: 0 };
    this.#ports.send(from, {
      kind: 'TakeCheckpoint',
      groupIdx,
      gid: historyId,
      transfer,
      id,
      fileIdx,
      offset,
      hasBase: base !== undefined,
    });
  }

  received(
    message: SendFile | CheckpointMessageOf<'AskForHashes'> | CheckpointMessageOf<'RefuseCheckpoint'>,
  ): void {
    if (this.#ended) return;
    if (message.kind === 'SendFile') this.#chunk(message);
    else if (message.kind === 'AskForHashes') void this.#hashes(message);
    else void this.#end({ reason: message.reason });
  }

  /**
   * Repeats the last request or acknowledgement on a new connection to the sender, which may be waiting for a message
   * that was lost with the old connection.
   */
  reconnected(): void {
    if (this.#ended) return;
    if (this.#expected === 0) this.start();
    else this.#acknowledge();
  }

  /** Ends the transfer and keeps what was received. When the promise resolves, nothing is written any more. */
  async stop(): Promise<void> {
    if (this.#ended) return;
    this.#answer('fail', 'aborted');
    await this.#end({ reason: 'aborted' });
  }

  /**
   * Ends the transfer if the sender has been silent for too long. While chunks are written or the base is hashed, the
   * sender is waiting for this node, so its silence does not count.
   */
  #late(): void {
    if (this.#isBusy) return this.#heard();
    const { resendMs, silenceMs } = this.#options;
    const silentMs = this.#silentMs;
    if (silentMs >= silenceMs) return void this.#end({ reason: 'silence' });
    this.#silence.in(Math.min(resendMs, Math.ceil(silenceMs - silentMs)));
    // Repeat the request until the first message arrives, since the request or its refusal may be lost. Once the sender
    // has begun, it repeats its own messages.
    if (this.#expected === 0) this.#ask();
  }

  #heard(): void {
    this.#heardMs = this.#ports.time.nowMs();
    this.#silence.in(Math.min(this.#options.resendMs, this.#options.silenceMs));
  }

  #chunk(message: SendFile): void {
    const { crc, ...plain } = message;
    if (chunkCrc(plain) !== crc) return this.#corrupt();
    // A duplicate, or a chunk after a lost one. The acknowledgement says where the sender should continue.
    if (message.seq !== this.#expected) return this.#acknowledge();
    const bytes = message.data.length;
    const isFull =
      this.#queueBytes + bytes > RECEIVE_QUEUE_BYTES || this.#queue.length >= RECEIVE_QUEUE_CHUNKS;
    if (isFull && this.#queue.length > 0) return;
    this.#heard();
    this.#expected++;
    this.#queue.push(message);
    this.#queueBytes += bytes;
    this.#working ??= this.#work();
  }

  #corrupt(): void {
    if (++this.#badChunks <= BAD_CHUNKS_MAX) return this.#acknowledge();
    const error = new GaiosError('CHECKPOINT_BAD_CHUNK', 'too many chunks have a wrong checksum');
    void this.#fail('checksum', error);
  }

  async #work(): Promise<void> {
    // Yield once, so that the caller has set `#working` before the loop below can reset it.
    await Promise.resolve();
    try {
      for (let next = this.#queue.shift(); next !== undefined && !this.#ended; next = this.#queue.shift()) {
        this.#queueBytes -= next.data.length;
        await this.#take(next);
      }
      this.#working = undefined;
      if (!this.#ended) this.#heard();
    } catch (error) {
      this.#working = undefined;
      await this.#fail(reasonOf(error), error);
    }
  }

  async #take(message: SendFile): Promise<void> {
    if (message.flag === 'begin') await this.#begin(message);
    else if (message.flag === 'ing') await this.#write(message);
    else return this.#finish(message);
    if (this.#ended) return;
    this.#written = message.seq + 1;
    this.#unacked.bytes += message.data.length;
    this.#unacked.chunks++;
    if (this.#isAckDue) this.#acknowledge();
  }

  /**
   * Whether to acknowledge now. An acknowledgement costs both sides about as much as half a chunk, so several chunks
   * share one.
   */
  get #isAckDue(): boolean {
    const { windowBytes, windowChunks } = this.#options;
    const { bytes, chunks } = this.#unacked;
    const share = Math.max(bytes / windowBytes, chunks / windowChunks);
    return this.#queue.length === 0 || share >= ACKNOWLEDGE_SHARE;
  }

  async #begin({ data }: SendFile): Promise<void> {
    const { store } = this.#ports;
    const identified = unsealManifest(store.codec, data.slice());
    const { groupIdx, historyId, id } = this.#task;
    const { manifest } = identified;
    const isOurs = historyId === 0 || (this.#ports.isOurs?.(manifest) ?? manifest.gid === historyId);
    if (identified.id !== id || manifest.groupIdx !== groupIdx || !isOurs) {
      const facts = { id, found: identified.id };
      throw new GaiosError('CHECKPOINT_BAD_MANIFEST', 'the manifest belongs to another checkpoint', {
        facts,
      });
    }
    if (this.#folder?.id === id) return;
    await this.#folder?.close();
    this.#folder = await ReceivingFolder.begin(store, groupIdx, identified);
  }

  async #write(message: SendFile): Promise<void> {
    const folder = this.#folder;
    const file = folder?.manifest.files[message.fileIdx];
    if (folder === undefined || file === undefined) throw badChunk('belongs to no file', message);
    const { fileIdx, offset } = folder.position;
    if (message.fileIdx !== fileIdx || message.offset !== offset)
      throw badChunk('is not the next one', message);
    const { length } = message;
    if (length === 0 || length > CHUNK_BYTES_MAX || offset + length > file.size)
      throw badChunk('exceeds its file or the maximum length', message);
    await folder.append(await this.#contentOf(message, file));
    this.#unmarkedBytes += length;
    if (this.#unmarkedBytes >= this.#options.markEveryBytes && folder.markMeanwhile()) {
      this.#unmarkedBytes = 0;
    }
    this.#report(folder);
  }

  /** Returns the part of the file that the message covers. Never allocates more than `length`, which is bounded. */
  async #contentOf(message: SendFile, file: ManifestFile): Promise<Uint8Array> {
    const { length, kept, encoding } = message;
    const wanted = missingBytes(length, kept);
    const data = encoding === 'plain' ? message.data : await this.#inflated(message, wanted);
    if (data.length !== wanted) throw badChunk(`contains ${data.length} bytes instead of ${wanted}`, message);
    return kept.length === 0 ? data : this.#merged(message, file, data);
  }

  async #inflated(message: SendFile, lengthMax: number): Promise<Uint8Array> {
    try {
      return await this.#ports.compression.inflate(message.data, lengthMax);
    } catch {
      throw badChunk(`does not decompress to ${lengthMax} bytes`, message);
    }
  }

  async #merged(message: SendFile, file: ManifestFile, data: Uint8Array): Promise<Uint8Array> {
    const base = await this.#baseOf(file);
    const { length, kept, offset } = message;
    if (base === undefined || base.file.size < offset + length - missingTail(length, kept)) {
      throw badChunk('refers to a missing base', message);
    }
    const bytes = new Uint8Array(length);
    const blocks = Math.ceil(length / BLOCK_BYTES);
    let from = 0;
    for (let block = 0; block < blocks; block++) {
      const at = block * BLOCK_BYTES;
      const size = blockLength(length, block);
      const target = bytes.subarray(at, at + size);
      if (isKept(kept, block)) {
        // Reads consecutive kept blocks at once.
        let run = size;
        let last = block;
        while (last + 1 < blocks && isKept(kept, last + 1)) run += blockLength(length, ++last);
        await readExactly(base.open, bytes.subarray(at, at + run), offset + at);
        block = last;
        continue;
      }
      target.set(data.subarray(from, from + size));
      from += size;
    }
    return bytes;
  }

  async #finish(message: SendFile): Promise<void> {
    const folder = this.#folder;
    if (folder === undefined || !folder.isWhole) throw badChunk('ends an incomplete checkpoint', message);
    const received = await folder.adopt();
    if (this.#ended) return received.release();
    this.#folder = undefined;
    this.#written = message.seq + 1;
    this.#acknowledge();
    // Reset `#working` first. `#end` waits for that promise, and this call is a part of it, so the two would deadlock.
    this.#working = undefined;
    await this.#end({ received });
  }

  async #hashes({ fileIdx, block }: CheckpointMessageOf<'AskForHashes'>): Promise<void> {
    const { groupIdx, from, transfer } = this.#task;
    const file = this.#folder?.manifest.files[fileIdx];
    if (file === undefined || !Number.isSafeInteger(block * BLOCK_BYTES)) return;
    const page = `${fileIdx}/${block}`;
    if (this.#hashing.has(page)) return;
    this.#hashing.add(page);
    let hashes: Uint8Array = new Uint8Array(0);
    try {
      const base = this.#baseEntry(file);
      if (base !== undefined) {
        const { store } = this.#ports;
        const open = store.open(base.checkpoint, base.file);
        hashes = await withFile(open, (each) => hashPage(each, base.file.size, block));
      }
    } catch {
      // If the base cannot be read, the transfer continues without it.
    }
    this.#hashing.delete(page);
    if (this.#ended) return;
    const message = { kind: 'BlockHashes', groupIdx, transfer, fileIdx, block, hashes } as const;
    this.#ports.send(from, { ...message, crc: hashesCrc(message) });
  }

  #baseEntry({
    smId,
    path,
  }: ManifestFile): { readonly checkpoint: StoredCheckpoint; readonly file: ManifestFile } | undefined {
    const checkpoint = this.#task.base?.checkpoint;
    const file = checkpoint?.manifest.files.find((each) => each.smId === smId && each.path === path);
    return checkpoint && file && { checkpoint, file };
  }

  async #baseOf(
    file: ManifestFile,
  ): Promise<{ readonly file: ManifestFile; readonly open: OpenFile } | undefined> {
    const entry = this.#baseEntry(file);
    if (entry === undefined || this.#baseFile?.file === entry.file) return entry && this.#baseFile;
    await this.#baseFile?.open.close();
    this.#baseFile = { file: entry.file, open: await this.#ports.store.open(entry.checkpoint, entry.file) };
    return this.#baseFile;
  }

  #acknowledge(): void {
    this.#unacked = { bytes: 0, chunks: 0 };
    this.#answer('ok', 'none');
  }

  #answer(verdict: 'ok' | 'fail', reason: FailReason): void {
    const { groupIdx, from, transfer } = this.#task;
    this.#ports.send(from, {
      kind: 'SendFileAck',
      groupIdx,
      transfer,
      verdict,
      next: this.#written,
      reason,
    });
  }

  /** Reports progress at most a hundred times per transfer. */
  #report({ bytesDone, id, manifest: { bytesTotal } }: ReceivingFolder): void {
    if (bytesDone - this.#reportedBytes < bytesTotal / 100 && bytesDone < bytesTotal) return;
    this.#reportedBytes = bytesDone;
    const { groupIdx, from: peer } = this.#task;
    this.#ports.event({ kind: 'progress', side: 'receiver', groupIdx, peer, id, bytesDone, bytesTotal });
  }

  /**
   * Fails the transfer because of invalid data, or an error of this node's disk. Removes everything that was received,
   * even if the transfer had already ended when the error was found.
   */
  async #fail(reason: FailReason, error: unknown): Promise<void> {
    if (this.#ended) return this.#discard();
    this.#answer('fail', reason);
    await this.#end({ reason, error }, () => this.#discard());
  }

  async #discard(): Promise<void> {
    const folder = this.#folder;
    this.#folder = undefined;
    await folder?.remove().catch(() => {});
  }

  async #end(end: ReceiverEnd, cleanUp: () => Promise<void> = async () => {}): Promise<void> {
    if (this.#ended) return;
    this.#ended = true;
    this.#silence.cancel();
    this.#queue = [];
    await this.#working;
    await cleanUp();
    await this.#baseFile?.open.close().catch(() => {});
    this.#task.base?.release();
    const folder = this.#folder;
    this.#onEnd('reason' in end && folder !== undefined ? { ...end, folder } : end);
  }
}

/** The number of bytes after the last kept block. The base may end before them. */
const missingTail = (length: number, kept: Uint8Array): number => {
  let tail = 0;
  for (let block = Math.ceil(length / BLOCK_BYTES) - 1; block >= 0 && !isKept(kept, block); block--) {
    tail += blockLength(length, block);
  }
  return tail;
};
