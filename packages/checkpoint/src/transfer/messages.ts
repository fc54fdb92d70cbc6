/**
 * The messages that transfer a checkpoint (packages/checkpoint/README.md, "Sending a checkpoint"). They use the bulk
 * channel and are not seen by the replicas. The sender of a message is known from the authenticated connection.
 *
 *   receiver                                       sender
 *   AskForCheckpoint (to all)        ─────────▶
 *                                    ◀─────────    CheckpointOffer
 *   TakeCheckpoint (to one)          ─────────▶
 *                                    ◀─────────    SendFile begin (the manifest)
 *   SendFileAck ok                   ─────────▶
 *                                    ◀─────────    AskForHashes   (only if there is a base; several at once)
 *   BlockHashes                      ─────────▶
 *                                    ◀─────────    SendFile ing … end
 *   SendFileAck ok / fail            ─────────▶
 *   InstalledCheckpoint (until caught up) ────▶    its log is held until then
 */

/** Why a transfer ended. Unknown reasons of later versions are read as `other`. */
export type FailReason =
  | 'none'
  /** The other side does not know the transfer, for example because it was restarted. */
  | 'unknown-transfer'
  /** The sender does not have the checkpoint, or no longer has the log after it. */
  | 'gone'
  /** The sender already has `transfersMax` transfers. */
  | 'busy'
  /** The sender's own files do not match its manifest, or cannot be read. */
  | 'damaged'
  /** A received file does not match the manifest. */
  | 'hash'
  | 'manifest'
  /** A chunk is invalid in a way that no correct sender would produce. */
  | 'chunk'
  /** Too many chunks with a wrong checksum. */
  | 'checksum'
  /** The receiver's disk is full, or fails. */
  | 'full'
  | 'io'
  | 'aborted'
  | 'other';

export interface CheckpointMessageMap {
  AskForCheckpoint: {
    readonly groupIdx: number;
    readonly gid: number;
    /** The number of this round of requests. The offer repeats it, so that late offers are recognized. */
    readonly round: number;
    /** The receiver's last chosen instance. Only a later checkpoint helps. */
    readonly chosenUpTo: number;
  };
  CheckpointOffer: {
    readonly groupIdx: number;
    readonly gid: number;
    readonly round: number;
    /** Empty if the node has no checkpoint. */
    readonly id: string;
    readonly instanceId: number;
    /** The first instance in the sender's log. */
    readonly minChosen: number;
    readonly bytes: number;
    /** The number of transfers that the sender has in progress. */
    readonly load: number;
    readonly isLeader: boolean;
  };
  TakeCheckpoint: {
    readonly groupIdx: number;
    readonly gid: number;
    /** A random number that identifies this attempt. */
    readonly transfer: number;
    readonly id: string;
    /** The receiver already has all files before `fileIdx`, and `offset` bytes of that file. */
    readonly fileIdx: number;
    readonly offset: number;
    /** The receiver has an older checkpoint, against which differences can be computed. */
    readonly hasBase: boolean;
  };
  SendFile: {
    readonly groupIdx: number;
    readonly transfer: number;
    /** Consecutive numbers from 0, which is `begin`. */
    readonly seq: number;
    /** `begin`: `data` is the manifest. `ing`: `data` is a part of a file. `end`: everything was sent. */
    readonly flag: 'begin' | 'ing' | 'end';
    readonly fileIdx: number;
    readonly offset: number;
    /** The length of the file's part that this message covers. */
    readonly length: number;
    /**
     * One bit for each block, lowest bit first. A 1 means that the receiver's older checkpoint has the block, so `data`
     * leaves it out. The array is empty if no block is left out.
     */
    readonly kept: Uint8Array;
    readonly encoding: 'plain' | 'deflate';
    readonly data: Uint8Array;
    /** CRC-32 of all fields above except the group (message-checksums.ts). */
    readonly crc: number;
  };
  SendFileAck: {
    readonly groupIdx: number;
    readonly transfer: number;
    readonly verdict: 'ok' | 'fail';
    /** The receiver has written all messages whose `seq` is below this number. */
    readonly next: number;
    readonly reason: FailReason;
  };
  AskForHashes: {
    readonly groupIdx: number;
    readonly transfer: number;
    readonly fileIdx: number;
    /** The first block of a page. */
    readonly block: number;
  };
  BlockHashes: {
    readonly groupIdx: number;
    readonly transfer: number;
    readonly fileIdx: number;
    readonly block: number;
    /** The hashes of the base's blocks from `block` on, at most a page. Empty if the base has none there. */
    readonly hashes: Uint8Array;
    readonly crc: number;
  };
  RefuseCheckpoint: {
    readonly groupIdx: number;
    readonly transfer: number;
    readonly reason: FailReason;
  };
  /** Asks the sender to keep its log from `chosenUpTo + 1` on. Repeated until the receiver has caught up. */
  InstalledCheckpoint: {
    readonly groupIdx: number;
    readonly gid: number;
    readonly transfer: number;
    readonly chosenUpTo: number;
    readonly caughtUp: boolean;
  };
}

export type CheckpointMessageKind = keyof CheckpointMessageMap;
export type CheckpointMessageOf<K extends CheckpointMessageKind> = {
  readonly kind: K;
} & CheckpointMessageMap[K];
export type CheckpointMessage = {
  [K in CheckpointMessageKind]: CheckpointMessageOf<K>;
}[CheckpointMessageKind];
