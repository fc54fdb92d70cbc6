/**
 * Makes a backup: copies the checkpoints of a cut, compares each file with its hash, examines it, and lists the groups.
 *
 * The manifests follow all files, and that of group 0 ends the backup. So no release takes the leftovers of an interrupted
 * backup for a whole one, and a checkpoint that was copied in vain has no manifest.
 */

import { createHash } from 'node:crypto';
import {
  FRAMEWORK_BYTES_MAX,
  FRAMEWORK_SM_ID,
  join,
  machineFolder,
  MANIFEST_NAME,
  unsealManifest,
  type IdentifiedManifest,
  type Manifest,
  type ManifestFile,
} from '@gaios/checkpoint';
import { TIMEOUTS } from '@gaios/checkpoint/internal';
import type { DirectoryState } from '@gaios/config-sm';
import { awaitsBootstrap } from '@gaios/config-sm/internal';
import { decodeConcluded } from '@gaios/core';
import { manifestCodec } from '@gaios/proto';
import { GaiosError } from '@gaios/sm-base';
import { formatDate } from '@gaios/sm-base/internal';
import { sleep, systemClock } from '@gaios/engine/internal';
import type { BackupResult } from '../api/backup-types.ts';
import { CONTENTS_NAME, encodeContents } from './contents.ts';
import { Cut, type Chosen, type CutGroup, type CutOptions, type NamedGroup } from './cut.ts';
import type { Examine } from '../api/examination.ts';
import { ahead, directoryOf, groupsNamedBy, isLevel, oldGroup, type OldGroup } from './old-group.ts';
import type { BackupWriter, OpenCheckpoint } from './ports.ts';

/** Called with the number of bytes that were copied since the last call. Negative if a copy is begun anew. */
export type OnBytes = (bytes: number) => void;

export interface BackUpOptions extends CutOptions {
  /** The time on the wall clock, ms since 1970. */
  readonly nowMs: number;
  /** See `Contents.hasLog`. */
  readonly hasLog?: boolean;
  readonly onBegin?: (bytesTotal: number) => OnBytes;
  /** Examines the databases in a checkpoint. Without it, the files are only compared with their hashes. */
  readonly examine?: Examine | undefined;
  readonly onUnexamined?: (groupIdx: number, why: string) => void;
  /** The backup has a stored reply, event or payload that cannot be decoded. No user could mend that, so it goes on. */
  readonly onUndecodable?: (groupIdx: number, why: string) => void;
}

/** @throws GaiosError CHECKPOINT_INCOMPLETE, the last error of a group's sources, and what `writer` throws */
export const backUp = async (options: BackUpOptions, writer: BackupWriter): Promise<BackupResult> => {
  const { running, clock = systemClock } = options;
  if (running === undefined) return write(options, writer);
  const renew = (): void => {
    void running.updateHolds('renew');
    timer = clock.setTimer(TIMEOUTS.backupHoldMs / 4, renew);
  };
  let timer = clock.setTimer(TIMEOUTS.backupHoldMs / 4, renew);
  try {
    return await write(options, writer);
  } finally {
    timer.cancel();
    await running.updateHolds('end');
  }
};

const write = async (options: BackUpOptions, writer: BackupWriter): Promise<BackupResult> => {
  const cut = await Cut.make(options);
  const bytesTotal = cut.groups.reduce((sum, { chosen }) => sum + (chosen?.bytes ?? 0), 0);
  const copier = new Copier(cut, writer, options, options.onBegin?.(bytesTotal));
  const manifests = await copier.copyAll();
  for (const [groupIdx, identified] of manifests) if (groupIdx !== 0) await putManifest(writer, identified);
  const groups = cut.groups.map(({ groupIdx, kind, chosen, problem }) => ({
    groupIdx,
    kind,
    id: chosen?.id,
    problem,
  }));
  const checkpoints = cut.groups.flatMap(({ groupIdx, chosen }) => {
    if (chosen === undefined) return [];
    const { id, instanceId, bytes, source } = chosen;
    return { groupIdx, id, instanceId, bytes, from: source.name };
  });
  if (checkpoints.length === 0)
    throw new GaiosError('CHECKPOINT_NOT_FOUND', `no group can be backed up; group 0: ${groups[0]?.problem}`);
  options.signal.throwIfAborted();
  const contents = encodeContents({
    made: formatDate(options.nowMs),
    groups,
    destroyed: cut.destroyed,
    hasLog: options.hasLog,
  });
  await writer.put(CONTENTS_NAME, contents.length, [contents]);
  const zero = manifests.get(0);
  if (zero !== undefined) await putManifest(writer, zero);
  return { checkpoints, lacks: groups.filter(({ problem }) => problem !== undefined) };
};

const putManifest = (writer: BackupWriter, { id, manifest, sealed }: IdentifiedManifest): Promise<void> =>
  writer.put(join(String(manifest.groupIdx), id, MANIFEST_NAME), sealed.length, [sealed]);

interface Copied {
  readonly identified: IdentifiedManifest;
  readonly group: OldGroup;
  readonly directory: DirectoryState['entries'];
}

const namedBy = ({ group, directory }: Copied): NamedGroup[] => [
  ...groupsNamedBy(group).map((groupIdx): NamedGroup => {
    const { life = 0, state } = directory.get(groupIdx) ?? {};
    return { groupIdx, life, state: state === 'draining' ? 'going' : 'live' };
  }),
  ...[...directory.values()]
    .filter((entry) => entry.state === 'live' && awaitsBootstrap(entry))
    .map(({ groupIdx, life }): NamedGroup => ({ groupIdx, life, state: 'coming' })),
];

/** An error of the source, as opposed to one of the writer, which would be the same with another source. */
class SourceFailure extends Error {
  declare readonly cause: GaiosError;
}

const ofSource = (error: unknown): unknown =>
  error instanceof GaiosError ? new SourceFailure(error.message, { cause: error }) : error;

const fromSource = async <T>(act: () => T | Promise<T>): Promise<T> => {
  try {
    return await act();
  } catch (error) {
    throw ofSource(error);
  }
};

class Copier {
  readonly #cut: Cut;
  readonly #writer: BackupWriter;
  readonly #options: BackUpOptions;
  readonly #signal: AbortSignal;
  readonly #onBytes: OnBytes | undefined;
  /** The bytes copied so far, without those of attempts that were given up. */
  #bytes = 0;

  constructor(cut: Cut, writer: BackupWriter, options: BackUpOptions, onBytes: OnBytes | undefined) {
    this.#cut = cut;
    this.#writer = writer;
    this.#options = options;
    this.#signal = options.signal;
    this.#onBytes = onBytes;
  }

  /** Copies all files but the manifests, and returns those by group. */
  async copyAll(): Promise<ReadonlyMap<number, IdentifiedManifest>> {
    const manifests = new Map<number, IdentifiedManifest>();
    if ((await this.#copyCut(manifests)) === 'copied') return manifests;
    this.#takeBack(this.#bytes);
    for (const groupIdx of manifests.keys()) await this.#writer.discard(String(groupIdx));
    return this.copyAll();
  }

  async #copyCut(manifests: Map<number, IdentifiedManifest>): Promise<'copied' | 'new cut'> {
    const done = new Set<CutGroup>();
    let zero: Copied | undefined;
    // Group 0 comes first and alone, since it names the others. After each round, the cut may have to add some.
    for (let round = this.#cut.groups.slice(0, 1); round.length > 0;) {
      for (const group of round) {
        done.add(group);
        const copied = await this.#copy(group, zero?.directory);
        if (copied === 'new cut') return copied;
        if (copied !== undefined) manifests.set(group.groupIdx, copied.identified);
        if (group.groupIdx === 0) zero = copied;
      }
      if (zero !== undefined && (await this.#cut.expect(namedBy(zero)))) return 'new cut';
      round = this.#cut.groups.filter((group) => !done.has(group));
    }
    return 'copied';
  }

  /**
   * Copies a group's checkpoint, and tries other sources if one fails. Returns undefined if the group has no checkpoint
   * in this backup.
   */
  async #copy(
    group: CutGroup,
    directory?: DirectoryState['entries'],
  ): Promise<Copied | 'new cut' | undefined> {
    const before = this.#bytes;
    while (group.chosen !== undefined) {
      try {
        return await this.#attempt(group, group.chosen, directory);
      } catch (error) {
        this.#signal.throwIfAborted();
        if (!(error instanceof SourceFailure)) throw error;
        const isNewCut = await this.#cut.replace(group.groupIdx, error.cause);
        this.#takeBack(this.#bytes - before);
        await this.#writer.discard(String(group.groupIdx));
        if (isNewCut) return 'new cut';
      }
    }
    return undefined;
  }

  #takeBack(bytes: number): void {
    this.#bytes -= bytes;
    this.#onBytes?.(-bytes);
  }

  async #attempt(
    cutGroup: CutGroup,
    chosen: Chosen,
    directory: DirectoryState['entries'] | undefined,
  ): Promise<Copied | undefined> {
    const { groupIdx } = cutGroup;
    const [{ examine, onUnexamined, onUndecodable, clock = systemClock }, { root }] = [
      this.#options,
      this.#writer,
    ];
    const asked = { bytes: chosen.bytes, examine: examine !== undefined && root === undefined };
    const open = await fromSource(() => chosen.source.open(groupIdx, chosen.id, asked));
    try {
      const identified = await fromSource(() => identify(groupIdx, chosen, open.sealed));
      const { manifest } = identified;
      if (directory !== undefined && !this.#fits(cutGroup, manifest, directory)) return undefined;
      let framework = new Uint8Array(0);
      for (const file of manifest.files) {
        const path = join(String(groupIdx), chosen.id, machineFolder(file.smId), file.path);
        const kept = file.smId === FRAMEWORK_SM_ID ? (framework = new Uint8Array(file.size)) : undefined;
        await this.#writer.put(path, file.size, this.#verified(open, chosen, file, kept));
      }
      const copy = root && join(root, String(groupIdx), chosen.id);
      const { damage, undecodable, skipped } =
        (copy ? await examine?.(copy, manifest, this.#signal) : open.examined) ?? {};
      if (skipped !== undefined) onUnexamined?.(groupIdx, skipped);
      if (undecodable?.isOfRecipe === false)
        onUndecodable?.(groupIdx, `in ${undecodable.path}, ${undecodable.why}`);
      return await fromSource(async () => {
        if (damage !== undefined) throw damaged(chosen, `${damage.path} cannot be loaded: ${damage.why}`);
        // The reason names users' keys, and this error may get into the status and the log.
        if (undecodable?.isOfRecipe === true) throw damaged(chosen, `${undecodable.path} ${HAS_UNDECODABLE}`);
        const group = await oldGroup(manifest, framework, () => sleep(clock, 0));
        return { identified, group, directory: directoryOf(group) };
      });
    } finally {
      open.close();
    }
  }

  /** Whether group 0 knows this incarnation of the group. A restored cluster would not start another one. */
  #fits({ groupIdx, kind }: CutGroup, manifest: Manifest, directory: DirectoryState['entries']): boolean {
    const { life = 0 } = decodeConcluded(manifest.configuration)?.configuration ?? {};
    const { life: named = 0, state } = directory.get(groupIdx) ?? {};
    if ((state === 'destroyed' && life <= named) || (life !== named && this.#cut.followsChanges)) {
      this.#cut.forget(groupIdx);
      return false;
    }
    // If group 0 has only an older checkpoint, the restore adds the group to its directory.
    const isAddedLater = life > named && kind !== undefined && this.#cut.groups[0]?.problem !== undefined;
    if (life === named || isAddedLater) return true;
    const detail =
      'it was created or destroyed between its checkpoint and the checkpoint of group 0: make new checkpoints (`gaios checkpoint create`)';
    this.#cut.giveUp(groupIdx, new GaiosError('CHECKPOINT_INCOMPLETE', detail));
    return false;
  }

  async *#verified(
    open: OpenCheckpoint,
    chosen: Chosen,
    file: ManifestFile,
    kept: Uint8Array | undefined,
  ): AsyncGenerator<Uint8Array> {
    const hash = createHash('sha256');
    let at = 0;
    try {
      for await (const piece of open.read(file)) {
        this.#signal.throwIfAborted();
        hash.update(piece);
        // A file that is longer than its manifest says fails by its hash.
        if (at + piece.length <= file.size) kept?.set(piece, at);
        at += piece.length;
        this.#bytes += piece.length;
        this.#onBytes?.(piece.length);
        yield piece;
      }
      if (hash.digest('hex') !== file.sha256)
        throw damaged(chosen, `${file.path} of machine ${file.smId} does not match its hash`);
    } catch (error) {
      throw ofSource(error);
    }
  }
}

/** The names of the files come from the manifest, which `unsealManifest` refuses if one could leave the folder. */
const identify = (groupIdx: number, chosen: Chosen, sealed: Uint8Array): IdentifiedManifest => {
  const identified = unsealManifest(manifestCodec, sealed);
  const { id, manifest } = identified;
  if (id !== chosen.id || manifest.groupIdx !== groupIdx)
    throw damaged(chosen, 'the manifest belongs to another checkpoint');
  if (manifest.files.some(({ smId, size }) => smId === FRAMEWORK_SM_ID && size > FRAMEWORK_BYTES_MAX))
    throw new GaiosError('CHECKPOINT_TOO_LARGE', undefined, { facts: { id } });
  if (!isLevel(manifest)) throw ahead(id, manifest);
  return identified;
};

const HAS_UNDECODABLE =
  "has values that cannot be read. `gaios checkpoint verify` on the node's data folder names them; replace or delete them";

const damaged = ({ source, id }: Chosen, why: string): GaiosError =>
  new GaiosError('CHECKPOINT_DAMAGED', `at ${source.name}, ${why}`, { facts: { id } });
