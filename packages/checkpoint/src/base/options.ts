/** The options of transfers and their defaults. packages/engine defines which of them users can set. */

import { GaiosError } from '@gaios/sm-base';
import { BLOCK_BYTES, CHUNK_BYTES_MAX } from './limits.ts';

const KiB = 1024;
const MiB = 1024 * KiB;

export interface TransferOptions {
  /**
   * How many bytes of a file one message covers. It must be a multiple of 4 KiB. The default is small compared with
   * `windowBytes`, and large compared with a message's header. With the header, it fits into the 256 KiB that the
   * transport sends in one piece.
   */
  readonly chunkBytes: number;
  /**
   * The maximum amount of unacknowledged data. The default is enough for a gigabit network with a round trip of 30 ms.
   * Both sides keep this much in memory. A transfer begins with one chunk, and uses less than this on a narrow link.
   */
  readonly windowBytes: number;
  /** The maximum number of unacknowledged messages, which matters for small files. */
  readonly windowChunks: number;
  /**
   * The rate of all transfers of a node together, or 0 for no limit. Must be high enough for a receiver to get a chunk
   * within `silenceMs`. The default leaves room for proposals on a gigabit network and a busy disk.
   */
  readonly rateBytesPerSecond: number;
  /** Compress chunks if that saves enough. */
  readonly compress: boolean;
  /**
   * Without an acknowledgement for this time, the last message is sent again. The time doubles with each attempt, and adapts
   * to connections on which acknowledgements take long. A receiver repeats an unanswered request after this time, too.
   */
  readonly resendMs: number;
  /**
   * The sender gives up a transfer if it hears nothing from the receiver for this time. A receiver that comes back asks
   * for the checkpoint again.
   */
  readonly giveUpMs: number;
  /** If the receiver hears nothing from the sender for this time, it continues with the same sender or another one. */
  readonly silenceMs: number;
  /** How often a receiver tries the same sender before it looks for another one. */
  readonly takesMax: number;
  /** How long a receiver waits for offers, unless a majority has answered earlier. */
  readonly offersMs: number;
  /** The delay after a failed attempt. It doubles with each further failure, up to `retryMaxMs`. */
  readonly retryMinMs: number;
  readonly retryMaxMs: number;
  /**
   * How many checkpoints a node sends at the same time. All transfers share one disk and one rate limit, so allowing
   * more would only make each of them slower.
   */
  readonly transfersMax: number;
  /** How long the sender keeps its log for a receiver that has gone silent. The receiver may be restarting, or dead. */
  readonly holdMs: number;
  /** How often a receiver reports its progress while it catches up. */
  readonly reportMs: number;
  /**
   * The receiver saves its position on disk each time it has received this many bytes. After a crash, it asks again for
   * the bytes after the saved position.
   */
  readonly markEveryBytes: number;
}

export const TRANSFER_DEFAULTS: TransferOptions = {
  chunkBytes: 252 * KiB,
  windowBytes: 4 * MiB,
  windowChunks: 256,
  rateBytesPerSecond: 8 * MiB,
  compress: true,
  resendMs: 2_000,
  giveUpMs: 60_000,
  silenceMs: 15_000,
  takesMax: 3,
  offersMs: 1_000,
  retryMinMs: 500,
  retryMaxMs: 30_000,
  transfersMax: 2,
  holdMs: 600_000,
  reportMs: 1_000,
  markEveryBytes: 32 * MiB,
};

/**
 * Adds the defaults to the given options, and validates them. @throws GaiosError INVALID_OPTIONS, `facts.violations`
 */
export const transferOptions = (given: Partial<TransferOptions> = {}): TransferOptions => {
  const options: TransferOptions = { ...TRANSFER_DEFAULTS, ...given };
  const violations = Object.entries(options)
    .filter(([, value]) => typeof value !== 'boolean' && !(Number.isSafeInteger(value) && value >= 0))
    .map(([name, value]) => `${name} must be a non-negative integer, not ${value}`);
  const { chunkBytes, windowBytes, windowChunks, takesMax, transfersMax } = options;
  if (chunkBytes % BLOCK_BYTES !== 0 || chunkBytes < BLOCK_BYTES || chunkBytes > CHUNK_BYTES_MAX) {
    violations.push(
      `chunkBytes must be a multiple of ${BLOCK_BYTES} up to ${CHUNK_BYTES_MAX}, not ${chunkBytes}`,
    );
  }
  const { rateBytesPerSecond: rate, silenceMs } = options;
  if (rate > 0 && (transfersMax * chunkBytes * 1000) / rate > silenceMs) {
    violations.push(
      `rateBytesPerSecond ${rate} is too low to send each receiver a chunk within silenceMs ${silenceMs}`,
    );
  }
  if (windowBytes < chunkBytes) violations.push('windowBytes must be at least chunkBytes');
  if (Math.min(windowChunks, takesMax, transfersMax) < 1)
    violations.push('windowChunks, takesMax and transfersMax must be at least 1');
  if (violations.length > 0) {
    throw new GaiosError('INVALID_OPTIONS', violations.join('; '), { facts: { violations } });
  }
  return options;
};

/** Events for monitoring. Nothing depends on them. */
export type TransferEvent =
  | { readonly kind: 'asking'; readonly groupIdx: number; readonly round: number }
  | { readonly kind: 'receiving'; readonly groupIdx: number; readonly from: number; readonly id: string }
  | {
      readonly kind: 'progress';
      readonly side: 'sender' | 'receiver';
      readonly groupIdx: number;
      readonly peer: number;
      readonly id: string;
      readonly bytesDone: number;
      readonly bytesTotal: number;
    }
  | {
      readonly kind: 'received' | 'installed' | 'caughtUp';
      readonly groupIdx: number;
      readonly from: number;
      readonly id: string;
    }
  | {
      readonly kind: 'sent';
      readonly groupIdx: number;
      readonly to: number;
      readonly id: string;
      /** The size of all sent messages, including repeated ones. */
      readonly bytesSent: number;
    }
  | {
      readonly kind: 'failed';
      readonly side: 'sender' | 'receiver';
      readonly groupIdx: number;
      readonly peer: number;
      readonly id: string;
      readonly reason: string;
      readonly error?: unknown;
    };
