/**
 * A repair that a running node has stored, and that its next start applies before any group runs. The file
 * `repair.pending` has the outcome of each group, with the rows that this disk lacks.
 */

import type { Inquiry } from '@gaios/autopilot/internal';
import { readFile, writeFile } from '@gaios/checkpoint';
import { decodeState, encodeState } from '@gaios/codec';
import { decodeConcluded, type StoredReplica } from '@gaios/core';
import { chainChecksum, endOf, readStored, sleep, withCopyId, type Telemetry } from '@gaios/engine/internal';
import { GaiosError, type FileSystem, type Identity, type LogStorage } from '@gaios/sm-base';
import { lastWriteOf, type Outcome } from './compose.ts';

const FILE = 'repair.pending';
const CHECKSUM_BYTES = 4;
/** In so many rounds, a survivor that has just asked all has had the time to act on the answers. */
const DECISION_ROUNDS = 4;

export interface PendingGroup extends Outcome {
  /** Set for a replica that is far behind. Its log then begins here, and it gets a checkpoint. */
  readonly beginsAt?: number;
  /** The disks that the plan shuts out, in any group. */
  readonly shutOut: readonly string[];
  /** Set if the repaired cluster is a copy. */
  readonly copyId?: number | undefined;
}

interface Stored {
  readonly storageId: string;
  /** Only the version of Gaios that has written the file applies it, so its format may change. */
  readonly version: string;
  readonly groups: readonly PendingGroup[];
}

export interface PendingParts {
  readonly folder: { readonly files: FileSystem; readonly path: string } | undefined;
  readonly storage: LogStorage;
  readonly version: string;
  readonly telemetry: Pick<Telemetry, 'log'>;
}

export class PendingRepair {
  readonly #parts: PendingParts;
  readonly #path: string;
  /** What this process has stored. A start leaves no repair pending. */
  #groups: readonly PendingGroup[] = [];
  #written: Promise<unknown> = Promise.resolve();

  constructor(parts: PendingParts) {
    this.#parts = parts;
    this.#path = `${parts.folder?.path}/${FILE}`;
  }

  /** The hash of the plan that is pending. */
  get hash(): string | undefined {
    return this.#groups[0]?.concluded.configuration.formerEras?.at(-1)?.plan;
  }

  get notices(): string[] {
    return this.hash === undefined ? [] : [PENDING];
  }

  covers(groupIdx: number): boolean {
    return this.#groups.some((group) => group.groupIdx === groupIdx);
  }

  peerUp({ nodeId, storageId }: Identity): void {
    const { telemetry } = this.#parts;
    if (!shutsOut(this.#groups, storageId)) return;
    this.store([]).then(
      () => telemetry.log('warn', returnedLine(nodeId), {}),
      (error: unknown) => telemetry.log('error', 'a pending repair could not be discarded', { error }),
    );
  }

  /** Replaces the pending repair durably. Without groups, none is left. Rejects with the errors of storage. */
  store(groups: readonly PendingGroup[]): Promise<void> {
    this.#groups = groups;
    const written = this.#written.then(() => this.#write(groups));
    this.#written = written.catch(() => {});
    return written;
  }

  async #write(groups: readonly PendingGroup[]): Promise<void> {
    const { folder, storage, version } = this.#parts;
    if (folder === undefined) throw new GaiosError('INVALID_ARGUMENT', 'the node has no data folder');
    const { files, path } = folder;
    await files.remove(this.#path);
    if (groups.length > 0) {
      const body = encodeState({ storageId: storage.identity.storageId, version, groups } satisfies Stored);
      await writeFile(files, this.#path, Buffer.concat([checksumOf(body), body]));
    }
    await files.syncFolder(path || '/');
  }

  /**
   * Applies all of the repair in one commit, or none of it. After a crash, the next start finds it applied, or repeats this.
   * Resolves with whether a repair was pending.
   */
  async apply(inquiry: Inquiry): Promise<boolean> {
    const { folder, storage, telemetry } = this.#parts;
    const stat = await folder?.files.stat(this.#path);
    if (folder === undefined || stat === undefined) return false;
    const replicas = await readStored(storage);
    const groups = this.#decode(await readFile(folder.files, this.#path, stat.size))?.filter(
      ({ groupIdx, concluded }) => gidOf(replicas.get(groupIdx)) !== concluded.configuration.gid,
    );
    const returned = groups && (await findReturned(inquiry, groups, gidOf(replicas.get(0))));
    if (returned !== undefined) telemetry.log('warn', returnedLine(returned), {});
    else if (groups?.every((group) => fits(group, replicas.get(group.groupIdx))) === true) {
      const writes = groups.map((group) =>
        lastWriteOf(group, replicas.get(group.groupIdx)?.stored?.meta, {
          open: [],
          beginsAt: group.beginsAt,
        }),
      );
      const zero = groups.find(({ groupIdx }) => groupIdx === 0);
      await storage.commit(writes, zero && withCopyId(await storage.nodeRecord(), zero.copyId));
      const facts = { groups: groups.map(({ groupIdx }) => groupIdx) };
      telemetry.log('warn', 'this node has applied a repair, and goes on without the lost voters', facts);
    } else telemetry.log('warn', DISCARDED, {});
    await this.store([]);
    return true;
  }

  #decode(bytes: Uint8Array): readonly PendingGroup[] | undefined {
    const body = bytes.subarray(CHECKSUM_BYTES);
    if (!checksumOf(body).equals(bytes.subarray(0, CHECKSUM_BYTES))) return undefined;
    const { storageId, version, groups } = decodeState(body) as Stored;
    return storageId === this.#parts.storage.identity.storageId && version === this.#parts.version
      ? groups
      : undefined;
  }
}

const PENDING = 'a repair is pending on this node. To apply it, restart the process on its folder';

const returnedLine = (nodeId: number): string =>
  `a pending repair was discarded, because node ${nodeId}, which it would shut out, has returned. If that node now belongs to a different cluster, stop one of the two clusters first. If a quorum is still missing, plan the repair again`;

const DISCARDED =
  'a pending repair was discarded, because the data or the version of Gaios has changed since its plan. If a quorum is still missing, plan the repair again';

const checksumOf = (body: Uint8Array): Buffer => {
  const bytes = Buffer.alloc(CHECKSUM_BYTES);
  bytes.writeUInt32BE(chainChecksum(1, body));
  return bytes;
};

const gidOf = (replica: StoredReplica | undefined): number | undefined =>
  replica?.stored && decodeConcluded(replica.stored.meta.configuration)?.configuration.gid;

export const shutsOut = (groups: readonly PendingGroup[], storageId: string): boolean =>
  groups.some(({ shutOut }) => shutOut.includes(storageId));

/** Another survivor may have asked just before a disk returned. So this node waits for its decision before it discards the repair. */
const findReturned = async (
  inquiry: Inquiry,
  groups: readonly PendingGroup[],
  clusterId: number | undefined,
): Promise<number | undefined> => {
  const answers = await inquiry.askAll();
  if (returnedIn(answers, groups, clusterId) === undefined) return undefined;
  await sleep(inquiry.clock, DECISION_ROUNDS * inquiry.roundMs);
  return returnedIn([...answers, ...(await inquiry.askAll())], groups, clusterId);
};

/** A node that answers with a disk that the repair shuts out. It comes too late if another survivor has applied the repair. */
const returnedIn = (
  answers: Awaited<ReturnType<Inquiry['askAll']>>,
  groups: readonly PendingGroup[],
  clusterId: number | undefined,
): number | undefined => {
  const members = answers.flatMap(({ member }) => member ?? []);
  const nextId = groups.find(({ groupIdx }) => groupIdx === 0)?.concluded.configuration.gid;
  if (members.some((member) => member.clusterId === nextId)) return undefined;
  // A successor of this cluster may serve the group with that disk.
  const related = members.filter((member) =>
    [member.clusterId, ...(member.repairedIds ?? [])].some((id) => id === clusterId),
  );
  return related.find(({ storageId }) => shutsOut(groups, storageId))?.nodeId;
};

/** Whether the outcome continues this log. It does not if the lost voters have returned, and the group has gone on. */
const fits = (group: PendingGroup, replica: StoredReplica = { stored: undefined, tail: [] }): boolean => {
  const { chosenUpTo = 0, checksum = 0 } = replica.stored?.meta ?? {};
  if (endOf(replica) >= group.chosenUpTo) return false;
  if (chosenUpTo < (group.beginsAt ?? 0)) return true;
  const added = group.records.filter(({ instanceId }) => instanceId > chosenUpTo);
  return added.reduce((sum, { value }) => chainChecksum(sum, value), checksum) === group.checksum;
};
