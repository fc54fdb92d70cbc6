/**
 * Disturbs the messages that ship checkpoints above the transport, which therefore cannot notice. Messages are lost,
 * duplicated, delayed or changed, or the process dies at the n-th message.
 */

import { decodePayload, encodePayload, type PeerPayload } from '@gaios/proto';
import type { SeededRandom } from '../../ports/seeded-random.ts';

export type CheckpointMessage = Extract<PeerPayload, { readonly kind: 'checkpoint' }>['message'];

/** The probability of each disturbance. */
export interface NoiseRates {
  readonly lost: number;
  readonly doubled: number;
  readonly late: number;
  readonly changed: number;
}

export interface TransferNoiseParts {
  readonly random: SeededRandom;
  readonly setTimer: (delayMs: number, callback: () => void) => void;
  readonly die: () => void;
}

/** Range of delays, ms. Long enough for the sender to notice the gap and send the message again before. */
const LATE_MS: readonly [number, number] = [1, 400];

const NONE: NoiseRates = { lost: 0, doubled: 0, late: 0, changed: 0 };

export const checkpointMessageOf = (payload: Uint8Array): CheckpointMessage | undefined => {
  const decoded = decodePayload(payload);
  return decoded.kind === 'checkpoint' ? decoded.message : undefined;
};

export class TransferNoise {
  readonly #parts: TransferNoiseParts;
  rates: NoiseRates = NONE;
  /** The process dies at this message from now, sent or received; 1 is the next. */
  diesOf = Infinity;
  /** Number of messages whose content was changed. */
  changed = 0;

  constructor(parts: TransferNoiseParts) {
    this.#parts = parts;
  }

  end(): void {
    this.rates = NONE;
  }

  /** Called when a payload is about to leave. Calls `send` once, several times, later or never. */
  leaves(payload: Uint8Array, send: (payload: Uint8Array) => void): void {
    const message = this.#isOn ? checkpointMessageOf(payload) : undefined;
    if (message === undefined) return send(payload);
    this.#dying(() => this.#leaves(message, payload, send));
  }

  /** Called when a payload has arrived and is about to be processed. */
  arrives(payload: Uint8Array, take: () => void): void {
    const counts = this.diesOf < Infinity && checkpointMessageOf(payload) !== undefined;
    if (counts) this.#dying(take);
    else take();
  }

  get #isOn(): boolean {
    return this.diesOf < Infinity || this.rates !== NONE;
  }

  /** Kills the process before or after the chosen message. */
  #dying(act: () => void): void {
    const { random, die } = this.#parts;
    if (--this.diesOf > 0) return act();
    this.diesOf = Infinity;
    if (random.chance(0.5)) act();
    die();
  }

  #leaves(message: CheckpointMessage, payload: Uint8Array, send: (payload: Uint8Array) => void): void {
    const { random, setTimer } = this.#parts;
    const { lost, doubled, late, changed } = this.rates;
    if (random.chance(lost)) return;
    const sent = random.chance(changed) ? this.#change(message, payload) : payload;
    const copies = random.chance(doubled) ? 2 : 1;
    for (let copy = 0; copy < copies; copy++) {
      if (random.chance(late)) setTimer(random.between(...LATE_MS), () => send(sent));
      else send(sent);
    }
  }

  /** Flips a bit in the data that the message carries. */
  #change(message: CheckpointMessage, payload: Uint8Array): Uint8Array {
    const { random } = this.#parts;
    const flipped = (bytes: Uint8Array): Uint8Array => {
      const copy = bytes.slice();
      const at = random.below(copy.length);
      copy[at] = (copy[at] ?? 0) ^ (1 << random.below(8));
      return copy;
    };
    if (message.kind === 'SendFile' && message.data.length > 0) {
      this.changed++;
      return encodePayload({ kind: 'checkpoint', message: { ...message, data: flipped(message.data) } });
    }
    if (message.kind === 'BlockHashes' && message.hashes.length > 0) {
      this.changed++;
      return encodePayload({ kind: 'checkpoint', message: { ...message, hashes: flipped(message.hashes) } });
    }
    return payload;
  }
}
