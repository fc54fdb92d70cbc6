/**
 * Sends one checkpoint to one receiver. Messages are numbered and kept until they are acknowledged, at most a window of
 * them. After a loss, everything from the first missing message on is sent again, so the receiver need not reorder
 * messages. Silence proves no loss, since the link may be slow. So after a timeout only the last message is repeated,
 * like TCP's tail loss probe, and the answer shows whether any is missing.
 *
 * The sender stores nothing on disk. If it restarts, the receiver notices the silence and requests the rest.
 */

import { NO_BYTES } from '@gaios/sm-base';
import type { Compression } from '../base/compression.ts';
import { chunkCrc, hashesCrc } from './message-checksums.ts';
import { Chunks, type Chunk, type ChunkBody } from './chunk-reader.ts';
import { HashPages, type PageName } from './hash-pages.ts';
import type { CheckpointMessage, CheckpointMessageOf, FailReason } from './messages.ts';
import type { TransferEvent, TransferOptions } from '../base/options.ts';
import { isLarge, type Sending } from './policy.ts';
import type { Position } from './staging.ts';
import type { CheckpointStore, Pin } from '../store/store.ts';
import { TIMEOUTS } from '../base/timeouts.ts';
import { Alarm, type Time } from '../base/time.ts';
import type { TokenBucket } from './token-bucket.ts';

type SendFile = CheckpointMessageOf<'SendFile'>;

export interface SenderPorts {
  readonly time: Time;
  readonly store: CheckpointStore;
  readonly compression: Compression;
  /** The rate limit, which all transfers of the node share. */
  readonly bucket: TokenBucket;
  /** Whether a peer is up. Without this method, all peers count as up. */
  isUp?(peer: number): boolean;
  /** Sends a message to a peer. It must copy the message before it returns, since the buffers are reused. */
  send(to: number, message: CheckpointMessage): void;
  event(event: TransferEvent): void;
}

export interface SenderTask {
  readonly groupIdx: number;
  readonly to: number;
  readonly transfer: number;
  /** The pin on the checkpoint to send. The sender releases it when the transfer ends. */
  readonly pin: Pin;
  readonly from: Position;
  readonly hasBase: boolean;
}

interface Sent {
  readonly message: SendFile;
  readonly sentMs: number;
  /** Called when the message need not be sent again. */
  readonly free: () => void;
}

/**
 * This overhead is added to the size of each message, so that many small messages also count against the window and the
 * rate.
 */
const HEAD_BYTES = 100;

const nothing = (): void => {};

export let sendingOf: (sender: Sender) => Sending & { readonly sender: Sender };

export class Sender {
  readonly #ports: SenderPorts;
  readonly #options: TransferOptions;
  readonly #task: SenderTask;
  readonly #onEnd: (reason: FailReason) => void;
  readonly #chunks: Chunks;
  readonly #pages: HashPages;
  readonly #resendAlarm: Alarm;
  readonly #rateAlarm: Alarm;
  #unacked: Sent[] = [];
  #unackedBytes = 0;
  /** How many bytes may be unacknowledged now: between one chunk and `windowBytes`. */
  #windowBytes: number;
  #nextSeq = 0;
  #begun = false;
  #endSeq = Infinity;
  #ended = false;
  #pumping = false;
  #heardMs: number;
  /** When the receiver last acknowledged something new, or when the sender began to wait for an acknowledgement. */
  #progressMs: number;
  /**
   * How many bytes may still be sent before the sender checks the rate limit again. So transfers get equal turns in
   * bytes, however small their messages are.
   */
  #turnBytes = 0;
  /** The value that `#nextSeq` had when messages were last sent again. */
  #resentBelow = 0;
  /** The `seq` of the first unacknowledged message, at the time when the last message was sent again as a probe. */
  #probedSeq: number | undefined;
  #resendMs: number;
  #bytesSent = 0;

  /** `onEnd` gets `none` if the receiver has the whole checkpoint. */
  constructor(
    ports: SenderPorts,
    options: TransferOptions,
    task: SenderTask,
    onEnd: (reason: FailReason) => void,
  ) {
    this.#ports = ports;
    this.#options = options;
    this.#task = task;
    this.#onEnd = onEnd;
    const { chunkBytes, windowBytes, compress } = options;
    this.#chunks = new Chunks(
      { store: ports.store, compression: compress ? ports.compression : undefined },
      task.pin.checkpoint,
      { ...task.from, chunkBytes, windowBytes },
    );
    this.#pages = new HashPages(task.hasBase ? task.pin.checkpoint.manifest.files : [], task.from);
    this.#windowBytes = chunkBytes;
    this.#resendMs = options.resendMs;
    this.#heardMs = this.#progressMs = ports.time.nowMs();
    this.#resendAlarm = new Alarm(ports.time, (nowMs) => this.#late(nowMs));
    this.#rateAlarm = new Alarm(ports.time, () => void this.#pump());
  }

  get transfer(): number {
    return this.#task.transfer;
  }

  static {
    sendingOf = (sender) => ({
      isLarge: isLarge(sender.#task.pin.checkpoint.manifest.bytesTotal, sender.#options),
      isGone: sender.isGone,
      stalledMs: sender.#awaitsAnswer ? sender.#ports.time.nowMs() - sender.#progressMs : 0,
      sender,
    });
  }

  start(): void {
    const { sealed } = this.#task.pin.checkpoint;
    this.#emit('begin', plainly({ fileIdx: 0, length: sealed.length, data: sealed }));
    this.#resendAlarm.in(this.#resendMs);
  }

  /** Handles a message from the receiver that belongs to this transfer. */
  received(message: CheckpointMessageOf<'SendFileAck'> | CheckpointMessageOf<'BlockHashes'>): void {
    if (this.#ended) return;
    const nowMs = this.#ports.time.nowMs();
    // On a slow connection, the next message will take about as long as this one.
    const usualMs = 2 * (nowMs - this.#heardMs);
    this.#resendMs = Math.min(Math.max(usualMs, this.#options.resendMs), TIMEOUTS.resendMaxMs);
    this.#heardMs = nowMs;
    if (message.kind === 'BlockHashes') this.#page(message);
    else if (message.verdict === 'fail') this.#end(message.reason);
    else this.#acknowledged(message.next);
  }

  /**
   * Sends all unacknowledged messages again on a new connection to the receiver, since they may be lost with the old
   * one.
   */
  reconnected(): void {
    if (!this.#ended) this.#resend();
  }

  stop(): void {
    this.#end('aborted');
  }

  #acknowledged(next: number): void {
    if (next > this.#nextSeq) return;
    const before = this.#unacked.length;
    for (let [sent] = this.#unacked; sent !== undefined && sent.message.seq < next; [sent] = this.#unacked) {
      this.#unacked.shift();
      this.#unackedBytes -= costOf(sent.message);
      this.#adaptWindow(sent);
      sent.free();
    }
    if (next > this.#endSeq) return this.#end('none');
    if (next > 0) this.#begun = true;
    this.#resendAlarm.in(this.#resendMs);
    if (this.#unacked.length < before) this.#progress();
    // An acknowledgement that brings nothing new means that the receiver has found a gap, so send everything again. Up
    // to `#resentBelow`, it may only be the answer to a duplicate, and resending for each of those would soon fill the
    // connection. The exception is the answer to a probe: if the probe has arrived and the messages before it have not,
    // they are lost.
    else if (before > 0 && (next > this.#resentBelow || next === this.#probedSeq)) this.#resend();
    void this.#pump();
  }

  /**
   * Adapts the window to the time that an acknowledged message took. The window doubles with each round trip, and
   * shrinks if a message takes half of `resendMs` or longer. So on a narrow link, other transfers and forwarded calls
   * wait only about that long behind this transfer.
   */
  #adaptWindow({ message, sentMs }: Sent): void {
    const { chunkBytes, windowBytes, resendMs } = this.#options;
    const isPrompt = this.#heardMs - sentMs < resendMs / 2;
    const wanted = this.#windowBytes + costOf(message) * (isPrompt ? 1 : -1 / 2);
    this.#windowBytes = Math.min(Math.max(wanted, chunkBytes), windowBytes);
  }

  #late(nowMs: number): void {
    // Do not count the time as silence if the receiver owes no answer. The sender itself is then waiting for the rate
    // limit.
    if (!this.#awaitsAnswer) this.#heardMs = nowMs;
    if (nowMs - this.#heardMs >= this.#options.giveUpMs) return this.#end('aborted');
    this.#resendMs = Math.min(2 * this.#resendMs, TIMEOUTS.resendMaxMs);
    if (this.isGone) this.#resendAlarm.in(this.#resendMs);
    else this.#probe();
  }

  #probe(): void {
    const last = this.#unacked.at(-1);
    if (last === undefined) return this.#resend();
    this.#resentBelow = this.#nextSeq;
    this.#probedSeq = this.#unacked[0]?.message.seq;
    this.#resendAlarm.in(this.#resendMs);
    this.#transmit(last.message);
    void this.#pump();
  }

  /**
   * Whether the receiver is down and owes an answer. The sender then pauses, since whatever it sent would use up the
   * rate limit that other transfers share.
   */
  get isGone(): boolean {
    return this.#awaitsAnswer && this.#ports.isUp?.(this.#task.to) === false;
  }

  get #awaitsAnswer(): boolean {
    return this.#unacked.length > 0 || this.#pages.unanswered.length > 0;
  }

  #resend(): void {
    this.#resentBelow = this.#nextSeq;
    this.#probedSeq = undefined;
    this.#resendAlarm.in(this.#resendMs);
    for (const { message } of this.#unacked) this.#transmit(message);
    for (const page of this.#pages.unanswered) this.#ask(page);
    void this.#pump();
  }

  /**
   * Sends as many chunks as the window and the rate allow. Only one call runs at a time, since chunks are read in
   * order.
   */
  async #pump(): Promise<void> {
    if (this.#pumping) return;
    this.#pumping = true;
    try {
      while (this.#mayGoOn()) await this.#sendNext();
    } catch (error) {
      this.#fail(error);
    } finally {
      this.#pumping = false;
      if (this.#ended) await this.#chunks.close();
    }
  }

  #mayGoOn(): boolean {
    if (this.#ended || !this.#begun || this.#endSeq < Infinity || this.isGone) return false;
    const { position } = this.#chunks;
    for (const page of this.#pages.advance(position)) this.#ask(page);
    if (this.#pages.from(position) === undefined) return false;
    if (this.#unackedBytes >= this.#windowBytes || this.#unacked.length >= this.#options.windowChunks)
      return false;
    if (this.#turnBytes > 0) return true;
    const waitMs = this.#ports.bucket.waitMs();
    if (waitMs === 0) this.#turnBytes = this.#options.chunkBytes;
    else this.#rateAlarm.in(waitMs);
    return waitMs === 0;
  }

  async #sendNext(): Promise<void> {
    const chunk = await this.#chunks.next(this.#pages.from(this.#chunks.position) ?? NO_BYTES);
    if (this.#ended) return;
    if (chunk !== undefined) return this.#emit('ing', chunk);
    this.#endSeq = this.#nextSeq;
    const fileIdx = this.#task.pin.checkpoint.manifest.files.length;
    this.#emit('end', plainly({ fileIdx, length: 0, data: NO_BYTES }));
  }

  #emit(flag: SendFile['flag'], { body, free }: Chunk): void {
    const { groupIdx, transfer } = this.#task;
    const plain: Omit<SendFile, 'crc'> = {
      kind: 'SendFile',
      groupIdx,
      transfer,
      seq: this.#nextSeq++,
      flag,
      ...body,
    };
    const message: SendFile = { ...plain, crc: chunkCrc(plain) };
    const sentMs = this.#ports.time.nowMs();
    if (this.#unacked.length === 0) this.#progressMs = sentMs;
    this.#unacked.push({ message, sentMs, free });
    this.#unackedBytes += costOf(message);
    this.#transmit(message);
  }

  #transmit(message: SendFile): void {
    const cost = costOf(message);
    this.#bytesSent += cost;
    this.#turnBytes -= cost;
    this.#ports.bucket.take(cost);
    this.#ports.send(this.#task.to, message);
  }

  #ask(page: PageName): void {
    const { groupIdx, transfer, to } = this.#task;
    this.#ports.send(to, { kind: 'AskForHashes', groupIdx, transfer, ...page });
  }

  #page(message: CheckpointMessageOf<'BlockHashes'>): void {
    const { crc, ...rest } = message;
    if (hashesCrc(rest) !== crc || !this.#pages.take(message, message.hashes)) return;
    this.#resendAlarm.in(this.#resendMs);
    void this.#pump();
  }

  #progress(): void {
    const { groupIdx, to: peer, pin } = this.#task;
    const { id, manifest } = pin.checkpoint;
    this.#progressMs = this.#ports.time.nowMs();
    const first = this.#unacked.find(({ message }) => message.flag === 'ing')?.message;
    const { fileIdx, offset } = first ?? this.#chunks.position;
    let bytesDone = offset;
    for (const { size } of manifest.files.slice(0, fileIdx)) bytesDone += size;
    const { bytesTotal } = manifest;
    this.#ports.event({ kind: 'progress', side: 'sender', groupIdx, peer, id, bytesDone, bytesTotal });
  }

  /** Ends the transfer and tells the receiver, because the files of the checkpoint cannot be read. */
  #fail(error: unknown): void {
    if (this.#ended) return;
    const { groupIdx, transfer, to, pin } = this.#task;
    this.#ports.send(to, { kind: 'RefuseCheckpoint', groupIdx, transfer, reason: 'damaged' });
    const { id } = pin.checkpoint;
    const reason = 'damaged';
    this.#ports.event({ kind: 'failed', side: 'sender', groupIdx, peer: to, id, reason, error });
    this.#end(reason);
  }

  #end(reason: FailReason): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#resendAlarm.cancel();
    this.#rateAlarm.cancel();
    this.#unacked = [];
    if (!this.#pumping) void this.#chunks.close();
    const { groupIdx, to, pin } = this.#task;
    const { id } = pin.checkpoint;
    if (reason === 'none') {
      this.#ports.event({ kind: 'sent', groupIdx, to, id, bytesSent: this.#bytesSent });
    } else if (reason !== 'damaged') {
      this.#ports.event({ kind: 'failed', side: 'sender', groupIdx, peer: to, id, reason });
    }
    pin.release();
    this.#onEnd(reason);
  }
}

const plainly = (body: Pick<ChunkBody, 'fileIdx' | 'length' | 'data'>): Chunk => ({
  body: { ...body, offset: 0, kept: NO_BYTES, encoding: 'plain' },
  free: nothing,
});

const costOf = (message: SendFile): number => HEAD_BYTES + message.data.length + message.kept.length;
