/**
 * The checkpoints of one node, on its disk:
 *
 *   <root>/<groupIdx>/<id>/manifest            a complete checkpoint
 *                         /sm-0/framework      the framework's state
 *                         /sm-<smId>/<path>    the files of a state machine
 *   <root>/<groupIdx>/.making/…                a checkpoint that is being made (writer.ts)
 *   <root>/<groupIdx>/.receiving/…             a checkpoint that is being received, with its position (transfer/staging.ts)
 *   <root>/<groupIdx>/.gone-<id>/…             a checkpoint that is being removed
 *   <root>/<groupIdx>/damaged-<id>/…           a damaged checkpoint, which is not used any more
 *   <root>/<groupIdx>/differs-<instanceId>     an empty folder: this replica's state differs up to this instance
 *   <root>/<groupIdx>/forks.json               how this replica differs from others (fork-note.ts)
 *   <root>/set-aside-gid-<gid>/<groupIdx>/<id> a checkpoint that belongs to no log of this node
 *
 * A folder has the name of a checkpoint only while it is complete. It gets the name by a rename after everything in it
 * is durable, and loses it by a rename before anything is removed. The next `open` removes what a crash has left.
 */

import { GaiosError, InvariantViolation, type FileSystem, type OpenFile } from '@gaios/sm-base';
import { FRAMEWORK_BYTES_MAX, MANIFEST_BYTES_MAX } from '../base/limits.ts';
import { checkIsFile, hashFile, makeDurableFolder, readFile, withFile } from '../base/file-io.ts';
import {
  unsealManifest,
  type IdentifiedManifest,
  type ManifestCodec,
  type ManifestFile,
} from './manifest.ts';
import {
  DAMAGED,
  DIFFERS,
  FOREIGN,
  FRAMEWORK_SM_ID,
  GONE,
  isCheckpointId,
  join,
  machineFolder,
  MAKING,
  MANIFEST_NAME,
  parentOf,
  RECEIVING,
} from '../base/names.ts';
import { FORK_NOTE, readForkNote, writeForkNote, type ForkNote } from './fork-note.ts';
import { mayDelete, type Proof } from '../retention/gate.ts';
import { Holds, type Cause, type Hold } from '../retention/holds.ts';

/** A complete checkpoint of this node. */
export interface StoredCheckpoint extends IdentifiedManifest {
  readonly groupIdx: number;
  readonly folder: string;
}

export interface StorePorts {
  readonly files: FileSystem;
  readonly codec: ManifestCodec;
  /** A folder did not match its manifest and is set aside. */
  readonly onDamaged?: (groupIdx: number, id: string, error: unknown) => void;
}

export interface StoreOptions {
  /** An absolute path. The folder is created if it does not exist. */
  readonly root: string;
  /**
   * How many checkpoints are kept for each group. Older ones are removed when they are not in use. Default 2, because
   * the newest may be damaged.
   */
  readonly keep?: number;
}

/** Prevents a checkpoint from being removed as too old until it is released. */
export interface Pin {
  readonly checkpoint: StoredCheckpoint;
  release(): void;
}

interface Group {
  /** Oldest first. */
  checkpoints: StoredCheckpoint[];
  /** The ids of those that are set aside. */
  readonly damaged: Set<string>;
  /** The instance at which this replica was found to differ from the others, or 0. */
  differsAt: number;
  forkNote?: ForkNote | undefined;
  readonly holds: Holds;
  /** The last removal of the side folder of a transfer. Never rejects. */
  clearing?: Promise<void>;
}

const KEEP_DEFAULT = 2;

export class CheckpointStore {
  /** The folders with checkpoints that belong to no log of this node. Whoever deletes one takes it out. */
  readonly foreign = new Set<string>();
  /** The foreign checkpoints that are still in the folder of their group, each with the folder to which it goes. */
  readonly #unmoved = new Map<Pick<StoredCheckpoint, 'groupIdx' | 'id' | 'folder'>, string>();
  /** Each group has a gid of its own. That of the first names the folder for all unclaimed checkpoints, as an import takes one folder. */
  #unclaimedGid = 0;
  readonly #bytesRead = new WeakMap<StoredCheckpoint, number>();
  readonly files: FileSystem;
  readonly codec: ManifestCodec;
  readonly #ports: StorePorts;
  readonly #root: string;
  /** How many checkpoints of each group stay. */
  readonly keep: number;
  readonly #groups = new Map<number, Group>();
  /** Removals and changes of `differsAt` run one after another, since two of them could affect the same folder. */
  #removing: Promise<void> = Promise.resolve();
  /**
   * Makes adoptions run one after another: the checkpoint that was made and the one that was received may have the same
   * id.
   */
  #adopting: Promise<unknown> = Promise.resolve();
  /** The id that is being adopted. Its folder has its name before it is listed. */
  #arriving: string | undefined;

  private constructor(ports: StorePorts, options: StoreOptions) {
    this.#ports = ports;
    this.files = ports.files;
    this.codec = ports.codec;
    this.#root = options.root;
    this.keep = options.keep ?? KEEP_DEFAULT;
    if (!Number.isSafeInteger(this.keep) || this.keep < 1) {
      throw new GaiosError('INVALID_OPTIONS', `keep must be a positive integer, not ${this.keep}`);
    }
  }

  /** Finds the existing checkpoints and removes the remains of a crash. Rejects with STORAGE_IO, STORAGE_FULL. */
  static async open(ports: StorePorts, options: StoreOptions): Promise<CheckpointStore> {
    const store = new CheckpointStore(ports, options);
    await makeDurableFolder(ports.files, options.root);
    // The folder may exist from a process that ended before the name was durable.
    await ports.files.syncFolder(parentOf(options.root));
    for (const name of await ports.files.list(options.root)) {
      if (/^\d{1,5}$/.test(name)) await store.#scan(Number(name));
      else if (name.startsWith(FOREIGN)) store.foreign.add(join(options.root, name));
    }
    return store;
  }

  /**
   * All complete checkpoints, oldest first. Only the sizes of their files are checked; `verify` checks the contents.
   */
  list(groupIdx: number): readonly StoredCheckpoint[] {
    return this.#groups.get(groupIdx)?.checkpoints ?? [];
  }

  newest(groupIdx: number): StoredCheckpoint | undefined {
    return this.list(groupIdx).at(-1);
  }

  get(groupIdx: number, id: string): StoredCheckpoint | undefined {
    return this.list(groupIdx).find((each) => each.id === id);
  }

  /** The groups that have a checkpoint. */
  groups(): readonly number[] {
    return [...this.#groups]
      .filter(([, { checkpoints }]) => checkpoints.length > 0)
      .map(([groupIdx]) => groupIdx);
  }

  /** The group's table of holds. */
  holds(groupIdx: number): Holds {
    return this.#group(groupIdx).holds;
  }

  /** Holds a checkpoint. @throws GaiosError CHECKPOINT_NOT_FOUND */
  pin(groupIdx: number, id: string, by: Pick<Hold, 'holder' | 'nodeId'> = { holder: 'reader' }): Pin {
    const checkpoint = this.get(groupIdx, id);
    if (checkpoint === undefined) {
      throw new GaiosError('CHECKPOINT_NOT_FOUND', undefined, { facts: { groupIdx, id } });
    }
    return { checkpoint, release: this.holds(groupIdx).take({ ...by, checkpoint: id }) };
  }

  /**
   * Reads all files, or those of the given state machines, and compares them with their hashes. Rejects with
   * CHECKPOINT_DAMAGED (`facts: { smId, path }`), CHECKPOINT_NOT_A_FILE, STORAGE_IO. `kept` gets the bytes that were read.
   */
  async verify(checkpoint: StoredCheckpoint, smIds?: readonly number[], kept?: Uint8Array[]): Promise<void> {
    const onPiece = (piece: Uint8Array): void => {
      this.noteRead(checkpoint, piece.length);
      kept?.push(piece.slice());
    };
    for (const file of checkpoint.manifest.files) {
      if (smIds !== undefined && !smIds.includes(file.smId)) continue;
      await this.#checkSize(checkpoint, file);
      const sha256 = await withFile(this.open(checkpoint, file), (open) =>
        hashFile(open, file.size, onPiece),
      );
      if (sha256 !== file.sha256) {
        const facts = { id: checkpoint.id, smId: file.smId, path: file.path };
        throw new GaiosError('CHECKPOINT_DAMAGED', `${file.path} does not match its hash`, { facts });
      }
    }
  }

  /**
   * Verifies a checkpoint. If it is damaged, takes it out of use (`setAside`) and resolves with the error. Rejects with STORAGE_IO if the
   * disk fails, because this does not mean that the checkpoint is damaged.
   */
  async removeIfDamaged(checkpoint: StoredCheckpoint): Promise<GaiosError | undefined> {
    try {
      await this.verify(checkpoint);
      return undefined;
    } catch (error) {
      const { groupIdx, id } = checkpoint;
      // The checkpoint may have been removed while it was read.
      if (this.get(groupIdx, id) === undefined) return undefined;
      if (!(error instanceof GaiosError) || isOfDisk(error)) throw error;
      await this.setAside(groupIdx, id).catch(() => {});
      return error;
    }
  }

  /** Takes a damaged checkpoint out of use, even if it is pinned. Its files stay until `removeDamaged`. */
  setAside(groupIdx: number, id: string): Promise<void> {
    if (!this.#unlist(groupIdx, id)) return this.#removing;
    this.#group(groupIdx).damaged.add(id);
    return this.#afterRemovals(() => this.#moveAside(groupIdx, id));
  }

  /** Holds the checkpoints of these groups, which have no log on this node, until it is known to which cluster they belong. */
  holdUnclaimed(groupIdxs: readonly number[]): void {
    const found = groupIdxs.toSorted((a, b) => a - b).flatMap((groupIdx) => this.list(groupIdx).toReversed());
    for (const { groupIdx, id } of found) this.pin(groupIdx, id, { holder: 'lost log' });
    this.#unclaimedGid = found[0]?.manifest.gid ?? 0;
  }

  /** The checkpoints that `holdUnclaimed` still holds. */
  unclaimed(groupIdx: number): StoredCheckpoint[] {
    return (this.#groups.get(groupIdx)?.holds.taken ?? []).flatMap(({ holder, checkpoint = '' }) =>
      holder === 'lost log' ? (this.get(groupIdx, checkpoint) ?? []) : [],
    );
  }

  /** Takes a checkpoint out of use that belongs to no log of this node. It may be the last copy of another cluster's data. */
  setAsideForeign(checkpoint: StoredCheckpoint): Promise<void> {
    const { groupIdx, id, manifest } = checkpoint;
    const isUnclaimed = this.unclaimed(groupIdx).includes(checkpoint);
    if (!this.#unlist(groupIdx, id)) return this.#removing;
    const aside = join(this.#root, `${FOREIGN}${isUnclaimed ? this.#unclaimedGid : manifest.gid}`);
    this.#unmoved.set(checkpoint, aside);
    // The damaged ones are of the lost log, too, so no checkpoint of the next log replaces them.
    const { damaged } = this.#group(groupIdx);
    for (const each of isUnclaimed ? damaged : []) {
      this.#unmoved.set(
        { groupIdx, id: `${DAMAGED}${each}`, folder: this.#asideFolder(groupIdx, each) },
        aside,
      );
      damaged.delete(each);
    }
    return this.#afterRemovals(() => this.#moveForeign(groupIdx));
  }

  /** Call this before clearing up in a group's folder, too. An earlier move may have failed, for example on a full disk. */
  async #moveForeign(groupIdx: number): Promise<void> {
    for (const [checkpoint, aside] of this.#unmoved) {
      if (checkpoint.groupIdx !== groupIdx) continue;
      const { id, folder } = checkpoint;
      const parent = join(aside, String(groupIdx));
      await makeDurableFolder(this.files, parent);
      this.foreign.add(aside);
      // A copy that was set aside before has the same content.
      const isThere = (await this.files.stat(join(parent, id))) !== undefined;
      if ((await this.files.stat(folder)) !== undefined)
        await (isThere ? this.#removeFolder(folder) : this.files.rename(folder, join(parent, id)));
      await this.files.syncFolder(parent);
      this.#unmoved.delete(checkpoint);
    }
  }

  /** The folders of the checkpoints that are set aside. */
  damaged(groupIdx: number): string[] {
    return [...(this.#groups.get(groupIdx)?.damaged ?? [])].map((id) => this.#asideFolder(groupIdx, id));
  }

  /** Removes the damaged checkpoints that this sound one makes needless. */
  async removeDamaged(sound: StoredCheckpoint): Promise<void> {
    const { groupIdx } = sound;
    const damaged = this.#groups.get(groupIdx)?.damaged ?? new Set();
    for (const id of damaged) {
      const instanceId = Number.parseInt(id);
      if (!mayDelete({ kind: 'damaged checkpoint', id, instanceId }, successor(sound, true))) continue;
      await this.#afterRemovals(async () => {
        await this.files.remove(this.#asideFolder(groupIdx, id));
        await this.#sweep(sound);
        damaged.delete(id);
      });
    }
  }

  /** Removes what a failed removal or renaming has left of the checkpoints up to this one. */
  async #sweep(sound: StoredCheckpoint): Promise<void> {
    const { groupIdx } = sound;
    const folder = this.groupFolder(groupIdx);
    await this.#moveForeign(groupIdx);
    for (const id of await this.files.list(folder)) {
      const isUnlisted = isCheckpointId(id) && this.get(groupIdx, id) === undefined && id !== this.#arriving;
      const data = { kind: 'damaged checkpoint', id, instanceId: Number.parseInt(id) } as const;
      if (isUnlisted && mayDelete(data, successor(sound, true))) await this.#removeFolder(join(folder, id));
      else if (id.startsWith(GONE)) await this.files.remove(join(folder, id));
    }
    await this.files.syncFolder(folder);
  }

  #asideFolder(groupIdx: number, id: string): string {
    return join(this.groupFolder(groupIdx), `${DAMAGED}${id}`);
  }

  /** An earlier copy with this id has been received again since, so some node has a sound one. */
  async #moveAside(groupIdx: number, id: string): Promise<void> {
    const [folder, aside] = [this.groupFolder(groupIdx), this.#asideFolder(groupIdx, id)];
    await this.files.remove(aside);
    await this.files.rename(join(folder, id), aside);
    await this.files.syncFolder(folder);
  }

  /** How much of it was verified or loaded so far, over all passes. */
  bytesRead(checkpoint: StoredCheckpoint): number {
    return this.#bytesRead.get(checkpoint) ?? 0;
  }

  noteRead(checkpoint: StoredCheckpoint, bytes: number): void {
    this.#bytesRead.set(checkpoint, this.bytesRead(checkpoint) + bytes);
  }

  open(checkpoint: StoredCheckpoint, file: ManifestFile): Promise<OpenFile> {
    return this.files.open(this.pathOf(checkpoint, file), 'read');
  }

  pathOf({ folder }: { readonly folder: string }, { smId, path }: ManifestFile): string {
    return join(folder, machineFolder(smId), path);
  }

  /** Verifies and returns the framework's state. Rejects with CHECKPOINT_DAMAGED. */
  async framework(checkpoint: StoredCheckpoint): Promise<Uint8Array> {
    await this.verify(checkpoint, [FRAMEWORK_SM_ID]);
    const file = checkpoint.manifest.files.find(({ smId }) => smId === FRAMEWORK_SM_ID);
    if (file === undefined) throw new GaiosError('CHECKPOINT_DAMAGED');
    return readFile(this.files, this.pathOf(checkpoint, file), FRAMEWORK_BYTES_MAX);
  }

  /** Makes the folder of a group before its first checkpoint, so that an export sees that the group exists. */
  addGroup(groupIdx: number): Promise<void> {
    return this.#afterRemovals(() => makeDurableFolder(this.files, this.groupFolder(groupIdx)));
  }

  groupFolder(groupIdx: number): string {
    return join(this.#root, String(groupIdx));
  }

  /**
   * Makes a side folder, whose contents are durable, a checkpoint of this node. If there is already one with this id,
   * and so with the same content, the side folder is removed. The checkpoint may be older than those that are kept; in
   * this case it stays until the returned pin is released.
   */
  adopt(groupIdx: number, side: string, identified: IdentifiedManifest): Promise<Pin> {
    const adopted = this.#adopting.then(() => this.#adopt(groupIdx, side, identified));
    this.#adopting = adopted.catch(() => {}).then(() => (this.#arriving = undefined));
    return adopted;
  }

  async #adopt(groupIdx: number, side: string, identified: IdentifiedManifest): Promise<Pin> {
    const { id } = identified;
    if (this.get(groupIdx, id) !== undefined) {
      const pin = this.pin(groupIdx, id);
      await this.files.remove(side).catch((error: unknown) => {
        pin.release();
        throw error;
      });
      return pin;
    }
    const folder = join(this.groupFolder(groupIdx), id);
    this.#arriving = id;
    // A checkpoint with this id may be being removed.
    await this.#removing;
    // That removal may also have failed, and left the folder behind.
    if ((await this.files.list(this.groupFolder(groupIdx))).includes(id)) await this.#removeFolder(folder);
    await this.files.rename(side, folder);
    try {
      await this.files.syncFolder(this.groupFolder(groupIdx));
      // The group's folder may exist from an attempt that ended before its name was durable.
      await this.files.syncFolder(this.#root);
    } catch (error) {
      // Remove the folder: it is in no list, so its space would not be freed before the next start.
      await this.#removeFolder(folder).catch(() => {});
      throw error;
    }
    this.#insert({ ...identified, groupIdx, folder });
    const pin = this.pin(groupIdx, id);
    // The new checkpoint is valid even if older ones cannot be removed. The next start removes their remains.
    await this.retain(groupIdx).catch(() => {});
    return pin;
  }

  /** Holds a checkpoint for a backup that is yet to read it. Unlike a pin, that does not hold up `removeBefore`. */
  reserve(groupIdx: number, id: string): () => void {
    const holds = this.holds(groupIdx);
    holds.end(({ holder, nodeId }) => holder === 'backup' && nodeId === undefined);
    return holds.take({ holder: 'backup', checkpoint: id });
  }

  /** Removes the oldest checkpoints beyond `keep`, except those that are held. */
  async retain(groupIdx: number): Promise<void> {
    const newest = this.newest(groupIdx);
    if (newest !== undefined)
      await this.#replace(this.list(groupIdx).slice(0, -this.keep), newest, 'retention');
  }

  /**
   * Removes the other checkpoints up to the instance of this one, the one that was being received, and what a failed removal
   * has left. Resolves with false if a pinned checkpoint has to stay.
   */
  async removeBefore(checkpoint: StoredCheckpoint): Promise<boolean> {
    const { groupIdx, id, manifest } = checkpoint;
    const checkpoints = this.list(groupIdx);
    const older = checkpoints.filter(
      (each) => each.id !== id && each.manifest.instanceId <= manifest.instanceId,
    );
    // This one may be gone: in favour of later ones, or because it was damaged.
    if (older.length === checkpoints.length)
      throw new GaiosError('CHECKPOINT_NOT_FOUND', undefined, { facts: { groupIdx, id } });
    // This comes first, since a transfer may begin while the rest is being removed.
    const clearing = this.files.remove(join(this.groupFolder(groupIdx), RECEIVING));
    this.#group(groupIdx).clearing = clearing.catch(() => {});
    const [, areGone] = await Promise.all([clearing, this.#replace(older, checkpoint, 'purge')]);
    await this.removeDamaged(checkpoint);
    await this.#afterRemovals(() => this.#sweep(checkpoint));
    return areGone;
  }

  /** Resolves when `removeBefore` no longer touches the folder into which a checkpoint is received. */
  async cleared(groupIdx: number): Promise<void> {
    await this.#groups.get(groupIdx)?.clearing;
  }

  /** Removes a checkpoint, even if it is held. It does not ask the gate. */
  remove(groupIdx: number, id: string): Promise<void> {
    if (!this.#unlist(groupIdx, id)) return this.#removing;
    return this.#afterRemovals(() => this.#removeFolder(join(this.groupFolder(groupIdx), id)));
  }

  /**
   * The last instance at which this replica was found to differ from the others, or 0. It is reset once the state was
   * replaced by that of another replica.
   */
  differsAt(groupIdx: number): number {
    return this.#groups.get(groupIdx)?.differsAt ?? 0;
  }

  /** Resolves when the change is durable. */
  setDiffersAt(groupIdx: number, instanceId: number): Promise<void> {
    const before = this.differsAt(groupIdx);
    if (before === instanceId) return this.#removing;
    this.#group(groupIdx).differsAt = instanceId;
    const folder = this.groupFolder(groupIdx);
    return this.#afterRemovals(async () => {
      if (instanceId > 0) await makeDurableFolder(this.files, join(folder, `${DIFFERS}${instanceId}`));
      if (before > 0) await this.files.remove(join(folder, `${DIFFERS}${before}`));
      if (before > 0) await this.files.syncFolder(folder);
    });
  }

  forkNote(groupIdx: number): ForkNote | undefined {
    return this.#groups.get(groupIdx)?.forkNote;
  }

  /** Resolves when the change is durable. */
  setForkNote(groupIdx: number, note: ForkNote | undefined): Promise<void> {
    if (JSON.stringify(note) === JSON.stringify(this.forkNote(groupIdx))) return this.#removing;
    this.#group(groupIdx).forkNote = note;
    return this.#afterRemovals(() => writeForkNote(this.files, this.groupFolder(groupIdx), note));
  }

  /** Removes all checkpoints and side folders of a group that no longer exists, also one that is just being adopted. */
  async removeGroup(groupIdx: number): Promise<void> {
    this.#groups.delete(groupIdx);
    await this.#adopting;
    this.#groups.delete(groupIdx);
    await this.#afterRemovals(async () => {
      const folder = this.groupFolder(groupIdx);
      await this.#moveForeign(groupIdx);
      // A crash may leave any part of a folder that is being removed, so the checkpoints lose their names first.
      for (const name of await this.files.list(folder)) {
        if (isCheckpointId(name)) await this.#removeFolder(join(folder, name));
      }
      await this.files.remove(folder);
      await this.files.syncFolder(this.#root);
    });
  }

  #afterRemovals(act: () => Promise<void>): Promise<void> {
    const done = this.#removing.then(act);
    this.#removing = done.catch(() => {});
    return done;
  }

  #group(groupIdx: number): Group {
    let group = this.#groups.get(groupIdx);
    if (group === undefined) {
      // Errors are ignored here. The next removal tries again.
      const holds = new Holds(({ checkpoint }) => void (checkpoint && this.retain(groupIdx).catch(() => {})));
      group = { checkpoints: [], damaged: new Set(), differsAt: 0, holds };
      this.#groups.set(groupIdx, group);
    }
    return group;
  }

  #insert(stored: StoredCheckpoint): void {
    const group = this.#group(stored.groupIdx);
    const order = (a: StoredCheckpoint, b: StoredCheckpoint): number => (a.id < b.id ? -1 : 1);
    group.checkpoints = [...group.checkpoints, stored].toSorted(order);
  }

  /** Returns false if the checkpoint was not listed. */
  #unlist(groupIdx: number, id: string): boolean {
    if (this.get(groupIdx, id) === undefined) return false;
    this.#group(groupIdx).checkpoints = this.list(groupIdx).filter((each) => each.id !== id);
    return true;
  }

  /** Removes those that the gate lets go: from the list at once, and then from the disk. Resolves with false if one stays. */
  async #replace(old: readonly StoredCheckpoint[], by: StoredCheckpoint, cause: Cause): Promise<boolean> {
    const holds = this.holds(by.groupIdx).taken;
    const free = old.filter(({ id, manifest: { instanceId } }) =>
      mayDelete({ kind: 'checkpoint', id, instanceId }, successor(by, false), holds, cause),
    );
    if (free.length >= this.list(by.groupIdx).length)
      throw new InvariantViolation('a group keeps one of its checkpoints', { groupIdx: by.groupIdx, cause });
    await Promise.all([this.#removing, ...free.map(({ groupIdx, id }) => this.remove(groupIdx, id))]);
    return free.length === old.length;
  }

  async #removeFolder(folder: string): Promise<void> {
    const parent = parentOf(folder);
    const gone = join(parent, `${GONE}${folder.slice(parent.length + 1)}`);
    await this.files.remove(gone);
    await this.files.rename(folder, gone);
    await this.files.syncFolder(parent);
    await this.files.remove(gone);
  }

  async #scan(groupIdx: number): Promise<void> {
    const folder = this.groupFolder(groupIdx);
    for (const name of await this.files.list(folder)) {
      if (isCheckpointId(name)) await this.#load(groupIdx, name);
      else if (name.startsWith(DAMAGED)) this.#noteDamaged(groupIdx, name.slice(DAMAGED.length));
      else if (name.startsWith(DIFFERS)) this.#noteDiffers(groupIdx, Number(name.slice(DIFFERS.length)));
      else if (name === FORK_NOTE) this.#group(groupIdx).forkNote = await readForkNote(this.files, folder);
      else if (name === MAKING || name.startsWith(GONE)) await this.files.remove(join(folder, name));
      // `ReceivingFolder.resume` handles `.receiving`. Other names are not ours.
    }
  }

  #noteDamaged(groupIdx: number, id: string): void {
    if (isCheckpointId(id)) this.#group(groupIdx).damaged.add(id);
  }

  /** A crash in `setDiffersAt` may leave both folders. */
  #noteDiffers(groupIdx: number, instanceId: number): void {
    const group = this.#group(groupIdx);
    if (Number.isSafeInteger(instanceId)) group.differsAt = Math.max(group.differsAt, instanceId);
  }

  async #load(groupIdx: number, id: string): Promise<void> {
    const folder = join(this.groupFolder(groupIdx), id);
    try {
      const identified = await this.readManifest(folder);
      const stored: StoredCheckpoint = { ...identified, groupIdx, folder };
      if (identified.id !== id || identified.manifest.groupIdx !== groupIdx) {
        throw new GaiosError('CHECKPOINT_DAMAGED', 'the name of the folder does not match its manifest', {
          facts: { id, found: identified.id },
        });
      }
      await this.checkSizes(stored);
      this.#insert(stored);
    } catch (error) {
      if (isOfDisk(error)) throw error;
      this.#ports.onDamaged?.(groupIdx, id, error);
      this.#noteDamaged(groupIdx, id);
      await this.#moveAside(groupIdx, id);
    }
  }

  async readManifest(folder: string): Promise<IdentifiedManifest> {
    await checkIsFile(this.files, folder, MANIFEST_NAME);
    return unsealManifest(
      this.codec,
      await readFile(this.files, join(folder, MANIFEST_NAME), MANIFEST_BYTES_MAX),
    );
  }

  /** The quick part of `verify`: each file is there, and has its size. */
  async checkSizes(checkpoint: StoredCheckpoint): Promise<void> {
    for (const file of checkpoint.manifest.files) await this.#checkSize(checkpoint, file);
  }

  async #checkSize({ id, folder }: StoredCheckpoint, { smId, path, size }: ManifestFile): Promise<void> {
    const found = await checkIsFile(this.files, join(folder, machineFolder(smId)), path);
    if (found === size) return;
    const facts = { id, smId, path, size, found };
    throw new GaiosError('CHECKPOINT_DAMAGED', `${path} has ${found} bytes instead of ${size}`, { facts });
  }
}

const successor = ({ manifest: { instanceId } }: StoredCheckpoint, isChecked: boolean): Proof => ({
  kind: 'successor',
  instanceId,
  isChecked,
});

/** Whether the disk is full or has failed. Such an error does not mean that the checkpoint is damaged. */
export const isOfDisk = (error: unknown): boolean =>
  error instanceof GaiosError && (error.code === 'STORAGE_IO' || error.code === 'STORAGE_FULL');
