/** What a node that makes a backup asks of a peer. Gaios 0.2.0 refuses it. */

import type { CheckpointInfo } from '@gaios/engine/internal';
import type { GroupStatus, MachineServices } from '@gaios/services/internal';
import type { Examined } from './examination.ts';

/** Names these requests between nodes. */
export const BACKUP_TOPIC = 'backup';

export interface BackupRequest {
  /** `groups`, `renew` and `end` (since 0.9.0) ignore `groupIdx`. `pause` has the fields of a `MessagePause`. `open`, `read` and `close` name the `id` of a checkpoint. */
  readonly step: 'groups' | 'pause' | 'make' | 'open' | 'read' | 'close' | 'renew' | 'end';
  readonly groupIdx: number;
  /** The node that makes the backup. Absent before 0.7.0, which also refuses `renew`. */
  readonly by?: number;
  readonly id?: string;
  readonly forMs?: number;
  /** The limit on the time without progress of a `make`, in place of the request's own limit. Ignored before 0.5.0. */
  readonly idleMs?: number;
  /** A `make` without the other replicas, for a group that has no quorum. Since 0.9.0. */
  readonly local?: boolean;
  /** Whether `open` also examines the checkpoint. Ignored before 0.6.0. */
  readonly examine?: boolean;
  /** The file that `read` reads, as its index in the manifest, and the position in it. */
  readonly file?: number;
  readonly offset?: number;
}

/** Checks only the types. */
export const isBackupRequest = ({
  step,
  id = '',
  by = 0,
  forMs = 0,
  idleMs = 0,
  file = 0,
  offset = 0,
}: Readonly<Record<string, unknown>>): boolean =>
  typeof step === 'string' &&
  typeof id === 'string' &&
  [by, forMs, idleMs, file, offset].every(Number.isInteger);

/** Resolves with a mark, which stays the same for as long as the group takes no message. */
export type PauseMessages = MachineServices['pauseMessages'];

export interface BackupAnswer {
  /** The mark that `pause` answers with. */
  readonly mark?: string;
  readonly groups?: readonly SourceGroup[];
  /** Whether the node is making a scheduled backup, or is about to. Part of the answer to `groups` since 0.4.0. */
  readonly isBackingUp?: boolean;
  /** The public keys of the node's schedule, sorted. Part of the answer to `groups` since 0.9.0. */
  readonly encryptTo?: readonly string[] | undefined;
  /** The groups with a `make` that is still within its limit. Part of the answer to `groups` since 0.5.0. */
  readonly making?: readonly number[];
  readonly made?: CheckpointInfo;
  /** What an `open` with `examine` has found. Absent before 0.6.0. */
  readonly examined?: Examined;
  /** The sealed manifest in the answer to `open`, or at least one byte of the file in the answer to `read`. */
  readonly bytes?: Uint8Array;
}

/** A group as the source of a backup sees it. A data folder does not know the kind. */
export interface SourceGroup extends Pick<GroupStatus, 'groupIdx' | 'gid' | 'state'> {
  readonly kind?: string;
  /** The replica differs from a majority, and will refuse to give its checkpoints. */
  readonly isSuspect?: boolean;
  readonly lacksQuorum?: boolean;
  /** Whether one of the group's machines sends or takes messages. */
  readonly hasMessages?: boolean;
  readonly checkpoints?: { readonly stored: readonly CheckpointInfo[] };
}
