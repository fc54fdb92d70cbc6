/** WebSocket options that both ends must share. */

import { frameOverheadBytesMax } from './frames/frame.ts';
import { transportOptionRows, type TransportTuning } from './options.ts';

export const upgradePath = '/gaios';
export const questionPath = '/gaios/discovery';

/** The header and body of a large frame. */
const fragmentsMax = 2;
/** Limit for the reads of a socket that make up one frame. Even the smallest reads allow the largest frames. */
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
