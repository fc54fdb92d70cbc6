/** WebSocket options that both ends must share. */

import { frameOverheadBytesMax } from './frames/frame.ts';
import { transportOptionRows, type TransportTuning } from './options.ts';

export const upgradePath = '/gaios';
export const questionPath = '/gaios/discovery';

/** The most WebSocket fragments in one message. A large frame is sent as two, its header and its body. */
const fragmentsMax = 2;
/**
 * The most socket reads that may be buffered for one frame. It is high enough for the largest frames, even if they
 * arrive in the smallest reads.
 */
const bufferedReadsMax = 64 * 1024;
const pendingPongsMax = 16;
/** How long the peer may take to answer a close frame, ms. */
const closeTimeoutMs = 1_000;

export interface SocketOptions {
  readonly perMessageDeflate: false;
  readonly maxPayload: number;
  readonly maxFragments: number;
  readonly maxBufferedChunks: number;
  readonly maxPendingAutoPongs: number;
  readonly closeTimeout: number;
}

export function socketOptions(tuning: TransportTuning): SocketOptions {
  return {
    perMessageDeflate: false,
    maxPayload:
      Math.max(tuning.consensusPayloadBytesMax, transportOptionRows.chunkBytes.max) + frameOverheadBytesMax,
    maxFragments: fragmentsMax,
    maxBufferedChunks: bufferedReadsMax,
    maxPendingAutoPongs: pendingPongsMax,
    closeTimeout: closeTimeoutMs,
  };
}
