/**
 * Finds out whether a change of keys calls for a backup out of turn. A restore needs the newest backup and all log after it,
 * so a new key alone restores nothing until a backup is made that follows the last file for the old key.
 */

import { GaiosError } from '@gaios/sm-base';
import { keysMissingFrom } from '../adapters/age.ts';

export interface KeyChangeParts {
  /** This node's public keys, sorted. */
  readonly encryptTo: readonly string[];
  /** Reads the file that has the backup of this name, if that is encrypted. */
  readonly read: (name: string) => AsyncIterable<Uint8Array>;
  /** The same of each peer that answers, and has keys. Never rejects. */
  readonly keysOfPeers: () => Promise<readonly (readonly string[])[]>;
}

export class KeyChange {
  readonly #parts: KeyChangeParts;
  /** The last backup whose keys are known. */
  #known: { readonly name: string; readonly lacksKey: boolean } | undefined;
  /** The last backup that this node has begun while a peer had other keys. */
  #premature: string | undefined;

  constructor(parts: KeyChangeParts) {
    this.#parts = parts;
  }

  /** Whether the last look has found that a restore of the present may need an old key. */
  isPending(newest: string | undefined): boolean {
    if (newest === undefined) return false;
    return newest === this.#premature || (newest === this.#known?.name && this.#known.lacksKey);
  }

  /** While the nodes have different keys, a backup would not help, and each node would replace that of the other. */
  async needsBackup(newest: string | undefined): Promise<boolean> {
    if (newest !== undefined && this.#known?.name !== newest) await this.#read(newest);
    return this.isPending(newest) && this.#doPeersAgree();
  }

  /** Call this before a backup. A peer with other keys may yet archive log that follows the backup. */
  async backupBegins(name: string): Promise<void> {
    if (!(await this.#doPeersAgree())) this.#premature = name;
  }

  async #doPeersAgree(): Promise<boolean> {
    const { keysOfPeers, encryptTo } = this.#parts;
    return (await keysOfPeers()).every((keys) => keys.join() === encryptTo.join());
  }

  async #read(name: string): Promise<void> {
    const { read, encryptTo } = this.#parts;
    try {
      this.#known = { name, lacksKey: (await keysMissingFrom(read(name), encryptTo)).length > 0 };
    } catch (error) {
      // A folder without that file is a plain backup. Other errors tell nothing: the credentials for S3 need not allow reading.
      if (error instanceof GaiosError && error.facts['systemCode'] === 'ENOENT')
        this.#known = { name, lacksKey: true };
    }
  }
}
