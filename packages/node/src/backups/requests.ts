/** What a node that makes a backup asks of a peer. It travels as a forwarded request, which 0.2.0 refuses. */

import type { CheckpointInfo } from '../api/checkpoint-types.ts';
import type { GroupStatus } from '../api/types.ts';

export interface BackupRequest {
  /** `groups` ignores `groupIdx`. `pause` has the fields of a `MessagePause`. The last three name the `id` of a checkpoint. */
  readonly step: 'groups' | 'pause' | 'make' | 'open' | 'read' | 'close';
  readonly groupIdx: number;
  readonly id?: string;
  readonly forMs?: number;
  /** For `read`: the index of a file in the manifest, and the position in it. */
  readonly file?: number;
  readonly offset?: number;
}

/** Begins or prolongs a pause of the messages to a group. With `forMs` 0, it ends the pause. */
export interface MessagePause {
  readonly id: string;
  readonly forMs: number;
}

/** Resolves with a mark, which stays the same for as long as the group takes no message. */
export type PauseMessages = (
  groupIdx: number,
  pause: MessagePause,
  options: { readonly timeoutMs: number },
) => Promise<string>;

export interface BackupAnswer {
  /** For `pause`. */
  readonly mark?: string;
  readonly groups?: readonly SourceGroup[];
  /** For `groups`: the node is making a scheduled backup, or is about to. Absent before 0.4.0. */
  readonly isBackingUp?: boolean;
  readonly made?: CheckpointInfo;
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
