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
 *   <root>/.gone-<groupIdx>-<id>/…             a checkpoint of a destroyed group, until a backup has read it
 *   <root>/set-aside-gid-…/<groupIdx>/<id>     a checkpoint that this node cannot use, and that may be the last copy
 *
 * A folder has the name of a checkpoint only while it is complete. It gets the name by a rename after everything in it
 * is durable, and loses it by a rename before anything is removed. The next `open` removes what a crash has left.
 */

import { GaiosError, InvariantViolation, type FileSystem, type OpenFile } from '@gaios/sm-base';
import { FRAMEWORK_BYTES_MAX } from '../base/limits.ts';
import { makeDurableFolder, readFile } from '../base/file-io.ts';
import type { IdentifiedManifest, ManifestCodec, ManifestFile } from './manifest.ts';
import {
  DAMAGED,
  DIFFERS,
  FOREIGN,
  FRAMEWORK_SM_ID,
  GONE,
  isCheckpointId,
  isForeignFolder,
  join,
  machineFolder,
  MAKING,
  parentOf,
  RECEIVING,
} from '../base/names.ts';
import { FORK_NOTE, readForkNote, writeDiffersAt, writeForkNote, type ForkNote } from './fork-note.ts';
import { mayDelete, type Proof } from '../retention/gate.ts';
import { Holds, type Cause, type Hold } from '../retention/holds.ts';
import { FolderMoves, goneOf, nameOf } from './folder-moves.ts';
import { checkHash, checkSize, isOfDisk, readManifest, type StoredCheckpoint } from './stored.ts';
import { UnlistedCheckpoints } from './unlisted.ts';

export interface StorePorts {
  readonly files: FileSystem;
  readonly codec: ManifestCodec;
  /** Called when a checkpoint's folder does not match its manifest, and is therefore set aside. */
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
  /** The group's complete checkpoints, oldest first. */
  checkpoints: StoredCheckpoint[];
  /** The folders of the group's damaged checkpoints. */
  readonly damaged: Set<string>;
  /** The instance at which this replica was found to differ from the others, or 0. */
  differsAt: number;
  forkNote?: ForkNote | undefined;
  readonly holds: Holds;
  /**
   * The instance of the checkpoint that an earlier process has partly received. It is 0 if the partial folder exists
   * but is unusable.
   */
  partialAt?: number | undefined;
  /** The latest removal of the group's `.receiving` folder. The promise never rejects. */
  clearing?: Promise<void>;
}

/** An empty folder outside the store, for one temporary checkpoint. */
export interface TemporaryFolder {
  readonly files: FileSystem;
  readonly root: string;
}

type Make = (store: CheckpointStore) => Promise<StoredCheckpoint>;

const KEEP_DEFAULT = 2;

/** The operations on a store that only Gaios itself uses. They are not part of the public API. */
interface StoreInternals {
  /**
   * Returns the group's table of holds. With `id`, it returns the table that holds this checkpoint, which may have
   * outlived its group.
   */
  readonly holds: (groupIdx: number, id?: string) => Holds;
  /** The holds that were taken in all groups. */
  readonly taken: () => (Hold & { readonly groupIdx: number })[];
  /** Returns the current folder of a pinned checkpoint, which is moved if its group is removed. */
  readonly folderOf: (checkpoint: StoredCheckpoint) => Promise<string>;
  /**
   * Calls `make` to write a temporary checkpoint into this folder, and pins the checkpoint. The folder is removed when
   * the last hold ends, or if `make` fails.
   */
  readonly makeTemporary: (folder: TemporaryFolder, make: Make) => Promise<Pin>;
  /** The group's checkpoints, including the temporary ones. */
  readonly all: (groupIdx: number) => StoredCheckpoint[];
  /** Removes the checkpoints that exist only for backups, even if they are held. */
  readonly removeUnlisted: () => Promise<void>;
  /** Returns the indexes of all groups that the store knows, including groups that have only damaged checkpoints. */
  readonly groups: () => number[];
  /** Moves a sound or damaged checkpoint from this folder to `set-aside-gid-<suffix>`. */
  readonly moveAside: (groupIdx: number, folder: string, suffix: string) => Promise<void>;
  readonly partialAt: (groupIdx: number) => Group['partialAt'];
  /** Removes the checkpoint that was being received. */
  readonly removePartial: (groupIdx: number) => Promise<void>;
  /** Repeats the removals and moves of the group's checkpoints that have failed. */
  readonly finishMoves: (groupIdx: number) => Promise<void>;
  /**
   * Sets the listener that is called when a removal has failed, so that `finishMoves` or `removePartial` has to be
   * retried.
   */
  readonly onFailedRemoval: (listener: () => void) => void;
  /** The paths of the folders that were set aside. Code that deletes such a folder removes its path from this set. */
  readonly setAside: Set<string>;
}

export let internalsOf: (store: CheckpointStore) => StoreInternals;

export class CheckpointStore {
  readonly #bytesRead = new WeakMap<StoredCheckpoint, number>();
  readonly files: FileSystem;
  readonly codec: ManifestCodec;
  readonly #ports: StorePorts;
  readonly #root: string;
  /** How many checkpoints are kept for each group. */
  readonly keep: number;
  readonly #groups = new Map<number, Group>();
  readonly #moves: FolderMoves;
  readonly #unlisted: UnlistedCheckpoints;
  /**
   * The latest call of `adopt`. Each call waits for the previous one, because a checkpoint that this node has made and
   * one that it has received may have the same id.
   */
  #adopting: Promise<unknown> = Promise.resolve();

  static {
    internalsOf = (store) => ({
      holds: (groupIdx, id) => store.#unlisted.find(groupIdx, id)?.[1].holds ?? store.#group(groupIdx).holds,
      taken: () => [
        ...[...store.#groups].flatMap(([groupIdx, { holds }]) => takenIn(groupIdx, holds)),
        ...[...store.#unlisted.all].flatMap(([{ groupIdx }, { holds }]) => takenIn(groupIdx, holds)),
      ],
      folderOf: (checkpoint) => store.#unlisted.folderOf(checkpoint),
      makeTemporary: (folder, make) => store.#makeTemporary(folder, make),
      all: (groupIdx) => [...store.list(groupIdx), ...store.#temporary(groupIdx)],
      removeUnlisted: () => store.#unlisted.remove(() => true),
      groups: () => [...store.#groups.keys()],
      moveAside: (groupIdx, folder, suffix) =>
        store.#move(groupIdx, folder, join(store.#root, FOREIGN + suffix, String(groupIdx), nameOf(folder))),
      partialAt: (groupIdx) => store.#groups.get(groupIdx)?.partialAt,
      removePartial: (groupIdx) => store.#removePartial(groupIdx),
      finishMoves: (groupIdx) => store.#moves.inTurn(() => store.#finishMoves(groupIdx)),
      onFailedRemoval: (listener) => void (store.#moves.onFailure = listener),
      setAside: store.#moves.setAside,
    });
  }

  private constructor(ports: StorePorts, options: StoreOptions) {
    this.#ports = ports;
    this.files = ports.files;
    this.codec = ports.codec;
    this.#root = options.root;
    this.#moves = new FolderMoves(ports.files);
    this.#unlisted = new UnlistedCheckpoints(ports.files, this.#moves);
    this.keep = options.keep ?? KEEP_DEFAULT;
    if (!Number.isSafeInteger(this.keep) || this.keep < 1) {
      throw new GaiosError('INVALID_OPTIONS', `keep must be a positive integer, not ${this.keep}`);
    }
  }

  /** Finds the existing checkpoints and removes the leftovers of a crash. Rejects with STORAGE_IO, STORAGE_FULL. */
  static async open(ports: StorePorts, options: StoreOptions): Promise<CheckpointStore> {
    const store = new CheckpointStore(ports, options);
    await makeDurableFolder(ports.files, options.root);
    // Sync the parent even if the folder already existed. An earlier process may have ended before the folder's name
    // was durable.
    await ports.files.syncFolder(parentOf(options.root));
    for (const name of await ports.files.list(options.root)) {
      if (/^\d{1,5}$/.test(name)) await store.#scan(Number(name));
      else if (name.startsWith(GONE)) await ports.files.remove(join(options.root, name));
      else if (isForeignFolder(name)) store.#moves.setAside.add(join(options.root, name));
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

  /** Keeps a checkpoint from being removed until the pin is released. @throws GaiosError CHECKPOINT_NOT_FOUND */
  pin(groupIdx: number, id: string): Pin {
    const checkpoint = this.get(groupIdx, id) ?? this.#unlisted.find(groupIdx, id)?.[0];
    if (checkpoint === undefined) {
      throw new GaiosError('CHECKPOINT_NOT_FOUND', undefined, { facts: { groupIdx, id } });
    }
    return pinFor(this, checkpoint, { holder: 'reader' });
  }

  /**
   * Reads all files, or those of the given state machines, and compares them with their hashes. If `kept` is given, the
   * bytes that were read are appended to it. Rejects with CHECKPOINT_DAMAGED (`facts: { smId, path }`),
   * CHECKPOINT_NOT_A_FILE, STORAGE_IO.
   */
  async verify(checkpoint: StoredCheckpoint, smIds?: readonly number[], kept?: Uint8Array[]): Promise<void> {
    const onPiece = (piece: Uint8Array): void => {
      this.noteRead(checkpoint, piece.length);
      kept?.push(piece.slice());
    };
    for (const file of checkpoint.manifest.files) {
      if (smIds !== undefined && !smIds.includes(file.smId)) continue;
      await checkSize(this.files, checkpoint, file);
      await checkHash(this.open(checkpoint, file), checkpoint, file, onPiece);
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
    const checkpoint = this.get(groupIdx, id);
    if (checkpoint === undefined) return this.#moves.settled;
    this.#group(groupIdx).damaged.add(this.#damagedFolder(groupIdx, id));
    return this.#move(groupIdx, checkpoint.folder, this.#damagedFolder(groupIdx, id));
  }

  /** Returns the folders of the group's damaged checkpoints, which `setAside` has taken out of use. */
  damaged(groupIdx: number): string[] {
    return [...(this.#groups.get(groupIdx)?.damaged ?? [])];
  }

  /** Removes the damaged checkpoints that are not newer than `sound`, since this intact checkpoint replaces them. */
  async removeDamaged(sound: StoredCheckpoint): Promise<void> {
    const { groupIdx } = sound;
    if (isTemporary(this, sound)) return;
    for (const folder of this.damaged(groupIdx)) {
      const id = nameOf(folder).slice(DAMAGED.length);
      const data = { kind: 'damaged checkpoint', id, instanceId: Number.parseInt(id) } as const;
      if (!mayDelete(data, successor(sound, true))) continue;
      await this.#moves.inTurn(async () => {
        await this.#finishMoves(groupIdx);
        await this.files.remove(folder);
        await this.files.syncFolder(parentOf(folder));
        this.#groups.get(groupIdx)?.damaged.delete(folder);
      });
    }
  }

  #damagedFolder(groupIdx: number, id: string): string {
    return join(this.groupFolder(groupIdx), `${DAMAGED}${id}`);
  }

  /** Returns how many bytes of the checkpoint were read so far, summed over all verifications and loads. */
  bytesRead(checkpoint: StoredCheckpoint): number {
    return this.#bytesRead.get(checkpoint) ?? 0;
  }

  noteRead(checkpoint: StoredCheckpoint, bytes: number): void {
    this.#bytesRead.set(checkpoint, this.bytesRead(checkpoint) + bytes);
  }

  open(checkpoint: StoredCheckpoint, file: ManifestFile): Promise<OpenFile> {
    const openIn = (folder: string): Promise<OpenFile> =>
      this.files.open(this.pathOf({ folder }, file), 'read');
    return this.#unlisted.all.has(checkpoint)
      ? this.#unlisted.folderOf(checkpoint).then(openIn)
      : openIn(checkpoint.folder);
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
    return this.#moves.inTurn(() => makeDurableFolder(this.files, this.groupFolder(groupIdx)));
  }

  groupFolder(groupIdx: number): string {
    return join(this.#root, String(groupIdx));
  }

  /**
   * Turns a finished folder, which was just written or received, into a checkpoint of this node. The contents of `side`
   * must be durable. If a checkpoint with this id exists, it has the same content, and `side` is removed instead. The
   * new checkpoint may be older than all those that the store keeps. In that case it stays until the returned pin is
   * released.
   */
  adopt(groupIdx: number, side: string, identified: IdentifiedManifest): Promise<Pin> {
    const adopted = this.#adopting.then(() => this.#adopt(groupIdx, side, identified));
    this.#adopting = adopted.catch(() => {});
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
    // First finish any removal of a checkpoint with the same id, which may be under way or may have failed.
    await this.#moves.inTurn(() => this.#moves.finish(folder));
    try {
      await this.files.rename(side, folder);
      await this.files.syncFolder(this.groupFolder(groupIdx));
      // Sync the root too, since an earlier attempt may have created the group's folder and ended before its name was
      // durable.
      await this.files.syncFolder(this.#root);
    } catch (error) {
      // Remove the folder: it is in no list, so its space would not be freed before the next start.
      await this.#move(groupIdx, folder, goneOf(folder)).catch(() => {});
      throw error;
    }
    this.#insert({ ...identified, groupIdx, folder });
    const pin = this.pin(groupIdx, id);
    // The new checkpoint is valid even if older ones cannot be removed.
    await this.retain(groupIdx).catch(() => {});
    return pin;
  }

  /**
   * Holds a checkpoint for a backup that has yet to read it, and returns the function that ends the hold. Unlike a pin,
   * this hold does not delay `removeBefore`.
   */
  reserve(groupIdx: number, id: string): () => void {
    const { holds } = this.#group(groupIdx);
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
   * Removes all other checkpoints of the group up to the instance of this one, including temporary checkpoints. It also
   * removes a partly received checkpoint, the checkpoints of destroyed groups, and whatever a failed removal has left.
   * Resolves with false if a pinned checkpoint has to stay.
   */
  async removeBefore(checkpoint: StoredCheckpoint): Promise<boolean> {
    const { groupIdx, id, manifest } = checkpoint;
    const checkpoints = this.list(groupIdx);
    const older = checkpoints.filter(
      (each) => each.id !== id && each.manifest.instanceId <= manifest.instanceId,
    );
    // Refuse to remove all checkpoints. The given checkpoint may itself be gone, because later ones replaced it, or it
    // was damaged.
    if (older.length === checkpoints.length)
      throw new GaiosError('CHECKPOINT_NOT_FOUND', undefined, { facts: { groupIdx, id } });
    // Remove the partly received checkpoint first, since a new transfer may begin while the other checkpoints are being
    // removed.
    const clearing = this.#removePartial(groupIdx);
    const [, areGone] = await Promise.all([clearing, this.#replace(older, checkpoint, 'purge')]);
    await this.removeDamaged(checkpoint);
    const replaced = this.#temporary(groupIdx).filter(
      (each) => each.manifest.instanceId <= manifest.instanceId,
    );
    const free = this.#deletable(replaced, checkpoint, 'purge');
    await this.#unlisted.remove(
      (each, holds) => free.includes(each) || holds !== this.#groups.get(each.groupIdx)?.holds,
    );
    await this.#moves.inTurn(() => this.#finishMoves(groupIdx));
    return areGone && free.length === replaced.length;
  }

  #removePartial(groupIdx: number): Promise<void> {
    const clearing = this.files.remove(join(this.groupFolder(groupIdx), RECEIVING));
    const group = this.#group(groupIdx);
    group.partialAt = undefined;
    group.clearing = clearing.catch(() => {
      group.partialAt = 0;
      this.#moves.onFailure();
    });
    return clearing;
  }

  /** Resolves when any removal of the group's `.receiving` folder has ended, so that a transfer can use that folder. */
  async cleared(groupIdx: number): Promise<void> {
    await this.#groups.get(groupIdx)?.clearing;
  }

  /** Removes a checkpoint, even if it is held. It does not ask `mayDelete` for permission. */
  remove(groupIdx: number, id: string): Promise<void> {
    const folder = this.get(groupIdx, id)?.folder;
    return folder === undefined ? this.#moves.settled : this.#move(groupIdx, folder, goneOf(folder));
  }

  /**
   * The last instance at which this replica was found to differ from the others, or 0. It is reset once the state was
   * replaced by that of another replica.
   */
  differsAt(groupIdx: number): number {
    return this.#groups.get(groupIdx)?.differsAt ?? 0;
  }

  /**
   * Stores the instance at which this replica differs from the others, or 0 to reset it. Resolves when the change is
   * durable.
   */
  setDiffersAt(groupIdx: number, instanceId: number): Promise<void> {
    const before = this.differsAt(groupIdx);
    if (before === instanceId) return this.#moves.settled;
    this.#group(groupIdx).differsAt = instanceId;
    this.#dropTemporary(groupIdx);
    return this.#moves.inTurn(() =>
      writeDiffersAt(this.files, this.groupFolder(groupIdx), { before, instanceId }),
    );
  }

  forkNote(groupIdx: number): ForkNote | undefined {
    return this.#groups.get(groupIdx)?.forkNote;
  }

  /** Stores the note on how this replica differs from others, or removes it. Resolves when the change is durable. */
  setForkNote(groupIdx: number, note: ForkNote | undefined): Promise<void> {
    if (JSON.stringify(note) === JSON.stringify(this.forkNote(groupIdx))) return this.#moves.settled;
    this.#group(groupIdx).forkNote = note;
    return this.#moves.inTurn(() => writeForkNote(this.files, this.groupFolder(groupIdx), note));
  }

  /**
   * Removes all checkpoints and unfinished folders of a group that no longer exists, including a checkpoint that
   * `adopt` is just adding. A checkpoint that a backup holds is moved out of the group's folder, and is removed when
   * that hold ends.
   */
  async removeGroup(groupIdx: number): Promise<void> {
    this.#keepOrphans(groupIdx);
    this.#groups.delete(groupIdx);
    await this.#adopting;
    this.#groups.delete(groupIdx);
    await this.#moves.inTurn(async () => {
      const folder = this.groupFolder(groupIdx);
      // Rename the checkpoints before deleting the group's folder. Otherwise a crash could leave a half-deleted
      // checkpoint under a valid name.
      for (const id of (await this.files.list(folder)).filter(isCheckpointId))
        this.#moves.planRemoval(join(folder, id));
      await this.#finishMoves(groupIdx);
      await this.files.remove(folder);
      await this.files.syncFolder(this.#root);
    });
  }

  #keepOrphans(groupIdx: number): void {
    const group = this.#groups.get(groupIdx);
    if (group === undefined) return;
    if (group.differsAt > 0) return this.#dropTemporary(groupIdx);
    for (const checkpoint of group.checkpoints) {
      const { id } = checkpoint;
      if (!group.holds.taken.some((hold) => hold.holder === 'backup' && hold.checkpoint === id)) continue;
      this.#unlisted.keepOrphan(checkpoint, group.holds, join(this.#root, `${GONE}${groupIdx}-${id}`));
    }
  }

  async #makeTemporary({ files, root }: TemporaryFolder, make: Make): Promise<Pin> {
    try {
      const checkpoint = await make(await CheckpointStore.open({ files, codec: this.codec }, { root }));
      const { holds } = this.#group(checkpoint.groupIdx);
      this.#unlisted.all.set(checkpoint, { holds, folder: checkpoint.folder, root });
      return pinFor(this, checkpoint, { holder: 'reader' });
    } catch (error) {
      await this.#unlisted.discard(root).catch(() => {});
      throw error;
    }
  }

  /** Returns the temporary checkpoints of the group's current incarnation. */
  #temporary(groupIdx: number): StoredCheckpoint[] {
    return this.#unlisted.heldIn(this.#groups.get(groupIdx)?.holds);
  }

  /**
   * Deletes the group's temporary checkpoints. It is called when the replica's state turns out to differ from the
   * others, or is replaced, because temporary checkpoints are never set aside.
   */
  #dropTemporary(groupIdx: number): void {
    const temporary = this.#temporary(groupIdx);
    this.#unlisted.remove((each) => temporary.includes(each)).catch(() => {});
  }

  #group(groupIdx: number): Group {
    let group = this.#groups.get(groupIdx);
    if (group === undefined) {
      // Whenever a hold on a checkpoint ends, remove the checkpoints that are no longer needed. Errors are ignored,
      // since the next removal tries again.
      const holds = new Holds(({ checkpoint }) => {
        if (checkpoint === undefined) return;
        this.retain(groupIdx).catch(() => {});
        this.#unlisted.removeUnheld().catch(() => {});
      });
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

  /**
   * Removes the checkpoints in `old` that `mayDelete` permits, from the list at once, and then from the disk. Resolves
   * with false if any of them has to stay.
   */
  async #replace(old: readonly StoredCheckpoint[], by: StoredCheckpoint, cause: Cause): Promise<boolean> {
    const free = this.#deletable(old, by, cause);
    if (free.length >= this.list(by.groupIdx).length)
      throw new InvariantViolation('a group keeps one of its checkpoints', { groupIdx: by.groupIdx, cause });
    await Promise.all([this.#moves.settled, ...free.map(({ groupIdx, id }) => this.remove(groupIdx, id))]);
    return free.length === old.length;
  }

  #deletable(old: readonly StoredCheckpoint[], by: StoredCheckpoint, cause: Cause): StoredCheckpoint[] {
    const holds = this.#group(by.groupIdx).holds.taken;
    return old.filter(({ id, manifest: { instanceId } }) =>
      mayDelete({ kind: 'checkpoint', id, instanceId }, successor(by, false), holds, cause),
    );
  }

  /** Takes a folder out of use at once, and then renames it. */
  #move(groupIdx: number, from: string, to: string): Promise<void> {
    const group = this.#group(groupIdx);
    group.checkpoints = group.checkpoints.filter(({ folder }) => folder !== from);
    group.damaged.delete(from);
    return this.#moves.move(from, to);
  }

  #finishMoves(groupIdx: number): Promise<void> {
    return this.#moves.finishAllIn(this.groupFolder(groupIdx));
  }

  async #scan(groupIdx: number): Promise<void> {
    const folder = this.groupFolder(groupIdx);
    for (const name of await this.files.list(folder)) {
      if (isCheckpointId(name)) await this.#load(groupIdx, name);
      else if (name.startsWith(DAMAGED)) this.#noteDamaged(groupIdx, name.slice(DAMAGED.length));
      else if (name.startsWith(DIFFERS)) this.#noteDiffers(groupIdx, Number(name.slice(DIFFERS.length)));
      else if (name === FORK_NOTE) this.#group(groupIdx).forkNote = await readForkNote(this.files, folder);
      else if (name === MAKING || name.startsWith(GONE)) await this.files.remove(join(folder, name));
      else if (name === RECEIVING) await this.#notePartial(groupIdx, join(folder, name));
      // Ignore any other name, since Gaios has not created it.
    }
  }

  async #notePartial(groupIdx: number, folder: string): Promise<void> {
    const found = await readManifest(this, folder).catch(() => undefined);
    this.#group(groupIdx).partialAt = found?.manifest.instanceId ?? 0;
  }

  #noteDamaged(groupIdx: number, id: string): void {
    if (isCheckpointId(id)) this.#group(groupIdx).damaged.add(this.#damagedFolder(groupIdx, id));
  }

  /**
   * Notes a `differs-<instance>` folder. A crash in `setDiffersAt` may leave two of them, so the higher instance
   * counts.
   */
  #noteDiffers(groupIdx: number, instanceId: number): void {
    const group = this.#group(groupIdx);
    if (Number.isSafeInteger(instanceId)) group.differsAt = Math.max(group.differsAt, instanceId);
  }

  async #load(groupIdx: number, id: string): Promise<void> {
    const folder = join(this.groupFolder(groupIdx), id);
    try {
      const identified = await readManifest(this, folder);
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
      await this.#move(groupIdx, folder, this.#damagedFolder(groupIdx, id));
    }
  }

  /** Checks that each file exists and has the right size. This is the quick part of `verify`. */
  async checkSizes(checkpoint: StoredCheckpoint): Promise<void> {
    for (const file of checkpoint.manifest.files) await checkSize(this.files, checkpoint, file);
  }
}

/** Whether the checkpoint was made outside the store, for a backup. */
export const isTemporary = (store: CheckpointStore, { groupIdx, folder }: StoredCheckpoint): boolean =>
  parentOf(folder) !== store.groupFolder(groupIdx);

/** Pins a checkpoint, and records `by` as the holder. */
export const pinFor = (store: CheckpointStore, checkpoint: StoredCheckpoint, by: Hold): Pin => ({
  checkpoint,
  release: internalsOf(store)
    .holds(checkpoint.groupIdx, checkpoint.id)
    .take({ ...by, checkpoint: checkpoint.id }),
});

/** Holds a checkpoint while `use` reads it. Rejects with CHECKPOINT_NOT_FOUND. */
export const withPin = async <T>(
  store: CheckpointStore,
  { groupIdx, id }: Pick<StoredCheckpoint, 'groupIdx' | 'id'>,
  use: (checkpoint: StoredCheckpoint) => Promise<T>,
): Promise<T> => {
  const pin = store.pin(groupIdx, id);
  return use(pin.checkpoint).finally(() => pin.release());
};

const takenIn = (groupIdx: number, holds: Holds): ReturnType<StoreInternals['taken']> =>
  holds.taken.map((hold) => ({ groupIdx, ...hold }));

const successor = ({ manifest: { instanceId } }: StoredCheckpoint, isChecked: boolean): Proof => ({
  kind: 'successor',
  instanceId,
  isChecked,
});
