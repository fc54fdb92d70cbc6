/**
 * The empty file that marks a destination as encrypted. A node with `encryptTo` puts it there before anything else. A
 * node without the option then writes nothing, also after a restore, and also if all nodes have lost the option.
 */

import { GaiosError } from '@gaios/sm-base';
import type { ArchiveStore } from './store.ts';

export const MARK_NAME = 'gaios-encrypted';

export const refusalOfPlainText = (to: string, option: string): GaiosError =>
  new GaiosError(
    'CHECKPOINT_TARGET',
    `${to} holds encrypted backups, so nothing is written there in plain text: set ${option}, or name another destination`,
  );

/** What the archiver has seen just before it writes. */
interface Signs {
  /** The newest piece is encrypted. */
  readonly followsEncrypted: boolean;
  /** A peer encrypts, and may have marked the destination since the last check. */
  readonly doesPeerEncrypt: boolean;
}

/** The schedule and the archiver share it. Each passes its own store, since they stop at different times. */
export class EncryptionMark {
  /** The last check has found the mark, although this node does not encrypt. */
  isRefusing = false;
  readonly #to: string;
  readonly #encrypts: boolean;
  #hasPassed = false;

  constructor(to: string, encrypts: boolean) {
    this.#to = to;
    this.#encrypts = encrypts;
  }

  /** Looks for the mark, and puts it if this node encrypts. Rejects with CHECKPOINT_TARGET, and as the store does. */
  async check(store: ArchiveStore): Promise<void> {
    const isMarked = (await store.list('', MARK_NAME.slice(0, -1))).includes(MARK_NAME);
    if (this.#encrypts && !isMarked) await store.put(MARK_NAME, new Uint8Array(0));
    this.isRefusing = isMarked && !this.#encrypts;
    this.#hasPassed = !this.isRefusing;
    if (this.isRefusing) throw this.#refusal();
  }

  /** Like `check`, but it makes a request only if the mark may be new. */
  async checkBeforePiece(store: ArchiveStore, { followsEncrypted, doesPeerEncrypt }: Signs): Promise<void> {
    if (!this.#hasPassed || (doesPeerEncrypt && !this.#encrypts)) await this.check(store);
    if (followsEncrypted && !this.#encrypts) throw this.#refusal();
  }

  #refusal(): GaiosError {
    return refusalOfPlainText(this.#to, 'backups.encryptTo');
  }
}
