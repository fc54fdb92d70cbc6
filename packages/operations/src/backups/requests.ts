/** What a node that makes a backup asks of a peer. Gaios 0.2.0 refuses it. */

import type { CheckpointInfo } from '@gaios/engine/internal';
import type { GroupStatus, MachineServices } from '@gaios/services/internal';
import type { Examined } from './examination.ts';

/** Names these requests between nodes. */
export const BACKUP_TOPIC = 'backup';

export interface BackupRequest {
  /** `groups` ignores `groupIdx`. `pause` has the fields of a `MessagePause`. The last three name the `id` of a checkpoint. */
  readonly step: 'groups' | 'pause' | 'make' | 'open' | 'read' | 'close';
  readonly groupIdx: number;
  readonly id?: string;
  readonly forMs?: number;
  /** For `make`: the limit on the time without progress, in place of the request's own. Ignored before 0.5.0. */
  readonly idleMs?: number;
  /** For `open`. Ignored before 0.6.0. */
  readonly examine?: boolean;
  /** For `read`: the index of a file in the manifest, and the position in it. */
  readonly file?: number;
  readonly offset?: number;
}

/** Checks only the types. */
export const isBackupRequest = ({
  step,
  id = '',
  forMs = 0,
  idleMs = 0,
  file = 0,
  offset = 0,
}: Readonly<Record<string, unknown>>): boolean =>
  typeof step === 'string' && typeof id === 'string' && [forMs, idleMs, file, offset].every(Number.isInteger);

/** Resolves with a mark, which stays the same for as long as the group takes no message. */
export type PauseMessages = MachineServices['pauseMessages'];

export interface BackupAnswer {
  /** For `pause`. */
  readonly mark?: string;
  readonly groups?: readonly SourceGroup[];
  /** For `groups`: the node is making a scheduled backup, or is about to. Absent before 0.4.0. */
  readonly isBackingUp?: boolean;
  /** For `groups`: those with a `make` that is still within its limit. Absent before 0.5.0. */
  readonly making?: readonly number[];
  readonly made?: CheckpointInfo;
  /** For `open` with `examine`. Absent before 0.6.0. */
  readonly examined?: Examined;
  /** For `open`, the sealed manifest. For `read`, at least one byte. */
  readonly bytes?: Uint8Array;
}

/** A group as the source of a backup sees it. A data folder does not know the kind. */
export interface SourceGroup extends Pick<GroupStatus, 'groupIdx' | 'gid' | 'state'> {
  readonly kind?: string;
  /** The replica differs from a majority, and will refuse to give its checkpoints. */
  readonly isSuspect?: boolean;
  /** One of its machines sends or takes messages. */
  readonly hasMessages?: boolean;
  readonly checkpoints?: { readonly stored: readonly CheckpointInfo[] };
}
