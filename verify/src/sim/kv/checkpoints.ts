/**
 * Key-value machines with checkpoints, one for each way to offer them (docs/capacity.md): bytes of a state in
 * memory, files of a state that outlives its process, and files that are built by replaying the log.
 */

import {
  SnapshotStateMachine,
  StateMachine,
  type CheckpointFiles,
  type ExecuteContext,
  type FileSystem,
  type Snapshot,
} from '@gaios/sm-base';
import type { CheckpointKind, CheckpointPlan } from '@gaios/testkit-base/internal';
import { KvMachine } from './machine.ts';
import { KvFile, KvState } from './state.ts';

/** What the machines of one process can access. */
export interface KvHost {
  /** The files on the volume of the node. */
  readonly files: FileSystem;
  /** Whether machines currently fail to provide a checkpoint. */
  readonly fails: () => boolean;
  /** Called when a machine has read a checkpoint. The load ends when the promise resolves. */
  readonly loaded?: () => Promise<unknown> | undefined;
  /** Returns the state that a machine keeps on the disk, beyond the end of its process. */
  readonly kept: (groupIdx: number, smId: number, make: () => KvFile) => KvFile;
}

export const checkpointMachines = (
  { machines, padBytes, every }: CheckpointPlan,
  groupIdx: number,
  host: KvHost,
): StateMachine[] => {
  const kinds = machines[groupIdx % machines.length] ?? [];
  return kinds.map((kind, index) => makers[kind]({ smId: index + 1, groupIdx, padBytes, every, host }));
};

interface KvParts {
  readonly smId: number;
  readonly groupIdx: number;
  readonly padBytes: number;
  readonly every: number;
  readonly host: KvHost;
}

const LETTERS = 90;

/** Caches the paddings by length. Each start of a node would otherwise compute them again. */
const paddings = new Map<number, Uint8Array>();

/** Padding that hardly compresses, and is the same on all nodes. */
const paddingOf = (length: number): Uint8Array => {
  const known = paddings.get(length);
  if (known !== undefined) return known;
  const bytes = new Uint8Array(length);
  paddings.set(length, bytes);
  let seed = 1;
  for (let at = 0; at < length; at++) bytes[at] = 33 + ((seed = (seed * 48_271) % 2_147_483_647) % LETTERS);
  return bytes;
};

const concat = (pieces: readonly Uint8Array[]): Uint8Array => Buffer.concat(pieces);

const refuses = (host: KvHost): void => {
  if (host.fails()) throw new Error('the machine cannot give it');
};

const PIECE_BYTES = 64;
const PIECES = 8;

export class SnapshotKv extends SnapshotStateMachine<string> {
  readonly smId: number;
  readonly #parts: KvParts;
  readonly #padding: Uint8Array;
  #state = new KvState();

  constructor(parts: KvParts) {
    super();
    this.smId = parts.smId;
    this.#parts = parts;
    this.#padding = paddingOf(parts.padBytes);
  }

  execute(value: Uint8Array): string {
    return this.#state.execute(value);
  }

  override query(query: unknown): string {
    return this.#state.get(String(query));
  }

  override stateHash(): Uint8Array {
    return this.#state.digest();
  }

  override beginSnapshot(): Snapshot {
    const { host } = this.#parts;
    refuses(host);
    const all = concat([this.#padding, this.#state.encode()]);
    const pieceBytes = Math.max(PIECE_BYTES, Math.ceil(all.length / PIECES));
    // oxlint-disable-next-line typescript/require-await -- the result must be an async iterable
    const bytes = (async function* (): AsyncGenerator<Uint8Array> {
      for (let at = 0; at < all.length; at += pieceBytes) {
        refuses(host);
        yield all.subarray(at, at + pieceBytes);
      }
    })();
    return { bytes, abort() {} };
  }

  override async loadSnapshot(_groupIdx: number, bytes: AsyncIterable<Uint8Array>): Promise<void> {
    const pieces: Uint8Array[] = [];
    for await (const piece of bytes) pieces.push(piece);
    await this.#parts.host.loaded?.();
    this.#state = KvState.decode(concat(pieces).subarray(this.#padding.length));
  }
}

/** The state is divided among this many files. There are also an empty file and one with the padding. */
const SHARDS = 3;

const shardOf = (key: string): number => (key.charCodeAt(key.length - 1) || 0) % SHARDS;

/** A machine that keeps a state beyond the end of its process, and whose checkpoints are files. */
abstract class DurableKv extends StateMachine<string> {
  readonly smId: number;
  readonly #parts: KvParts;
  readonly #padding: Uint8Array;
  protected readonly file: KvFile;
  protected state: KvState;

  constructor(parts: KvParts) {
    super();
    const { smId, groupIdx, host, every, padBytes } = parts;
    this.smId = smId;
    this.#parts = parts;
    this.#padding = paddingOf(padBytes);
    this.file = host.kept(groupIdx, smId, () => new KvFile(every));
    this.state = this.file.state.copy();
  }

  override getCheckpointInstanceId(): number {
    return this.file.instanceId;
  }

  override query(query: unknown): string {
    return this.state.get(String(query));
  }

  override stateHash(): Uint8Array {
    return this.state.digest();
  }

  override removeGroup(): void {
    this.file.clear();
  }

  override setAsideGroup(): string {
    this.replace(new KvState(), 0);
    return '';
  }

  override async loadCheckpointState(
    _groupIdx: number,
    directory: string,
    files: readonly string[],
    instanceId: number,
  ): Promise<void> {
    this.replace(await this.read(directory, files), instanceId);
  }

  protected abstract replace(state: KvState, instanceId: number): void;

  protected async write(state: KvState): Promise<Omit<CheckpointFiles, 'instanceId'>> {
    const { host, groupIdx, smId } = this.#parts;
    refuses(host);
    const directory = `/machines/${groupIdx}-${smId}`;
    await host.files.remove(directory);
    await host.files.makeFolder(`${directory}/shards`);
    const written: string[] = [];
    const put = async (path: string, bytes: Uint8Array): Promise<void> => {
      const file = await host.files.open(`${directory}/${path}`, 'create');
      if (bytes.length > 0) await file.write(bytes, 0);
      await file.close();
      written.push(path);
    };
    await put('empty', new Uint8Array(0));
    await put('padding', this.#padding);
    for (let shard = 0; shard < SHARDS; shard++) {
      await put(
        `shards/${shard}`,
        state.encode((key) => shardOf(key) === shard),
      );
    }
    return { directory, files: written };
  }

  protected async read(directory: string, files: readonly string[]): Promise<KvState> {
    const entries: (readonly [string, string])[] = [];
    for (const path of files.filter((each) => each.startsWith('shards/'))) {
      const file = await this.#parts.host.files.open(`${directory}/${path}`, 'read');
      const bytes = new Uint8Array(await file.size());
      for (let at = 0; at < bytes.length;) at += await file.read(bytes.subarray(at), at);
      await file.close();
      entries.push(...KvState.decode(bytes).entries);
    }
    await this.#parts.host.loaded?.();
    return new KvState(entries);
  }
}

/**
 * A machine whose state outlives the process. A checkpoint is a copy of the state. Its instance may be higher than that
 * of the group's other machines.
 */
export class FilesKv extends DurableKv {
  /**
   * The state at the last instance that was certainly executed completely. The latest instance may be executed in part.
   */
  #before = this.state.copy();
  #beforeAt = this.file.instanceId;
  #at = this.file.instanceId;
  #copy: { readonly state: KvState; readonly instanceId: number } | undefined;

  execute(value: Uint8Array, { instanceId }: ExecuteContext): string {
    if (instanceId > this.#at) {
      this.#at = instanceId;
      this.#before = this.state.copy();
      this.#beforeAt = instanceId - 1;
      const { every } = this.file;
      if (instanceId - 1 - this.file.instanceId >= every) this.file.save(this.state, instanceId - 1);
    }
    return this.state.execute(value);
  }

  override lockCheckpointState(_groupIdx: number, executedUpTo = 0): void {
    if (this.#at > executedUpTo) {
      this.#copy = { state: this.#before, instanceId: this.#beforeAt };
      return;
    }
    if (executedUpTo > this.file.instanceId) this.file.save(this.state, executedUpTo);
    this.#copy = { state: this.state.copy(), instanceId: executedUpTo };
  }

  override unlockCheckpointState(): void {
    this.#copy = undefined;
  }

  override async getCheckpointState(): Promise<CheckpointFiles> {
    if (this.#copy === undefined) throw new Error('it is not locked');
    const { state, instanceId } = this.#copy;
    return { ...(await this.write(state)), instanceId };
  }

  protected replace(state: KvState, instanceId: number): void {
    this.state = state;
    this.#before = state.copy();
    this.#beforeAt = instanceId;
    this.#at = instanceId;
    this.file.save(state, instanceId);
  }
}

/**
 * Works like phxpaxos: a second state outlives the process. It is built by replaying the log behind the active state,
 * and serves as the checkpoint.
 */
export class ReplayKv extends DurableKv {
  #second = this.state.copy();
  #at = this.file.instanceId;
  #locked = false;

  execute(value: Uint8Array): string {
    return this.state.execute(value);
  }

  override executeForCheckpoint(value: Uint8Array, { instanceId }: ExecuteContext): void {
    if (this.#locked) throw new Error('it is locked');
    if (instanceId > this.#at) {
      this.#at = instanceId;
      const { every } = this.file;
      if (instanceId - 1 - this.file.instanceId >= every) this.file.save(this.#second, instanceId - 1);
    }
    this.#second.execute(value);
  }

  override lockCheckpointState(_groupIdx: number, executedUpTo = 0): void {
    // After a restart, the stored state may be ahead of `executedUpTo`.
    if (this.#at > Math.max(executedUpTo, this.file.instanceId)) throw new Error('the replay has passed it');
    this.#locked = true;
    if (executedUpTo > this.file.instanceId) this.file.save(this.#second, executedUpTo);
  }

  override unlockCheckpointState(): void {
    this.#locked = false;
  }

  override async getCheckpointState(): Promise<CheckpointFiles> {
    return this.write(this.file.state);
  }

  protected replace(state: KvState, instanceId: number): void {
    this.state = state;
    this.#second = state.copy();
    this.#at = instanceId;
    this.file.save(state, instanceId);
  }
}

const makers: Readonly<Record<CheckpointKind, (parts: KvParts) => StateMachine>> = {
  snapshot: (parts) => new SnapshotKv(parts),
  files: (parts) => new FilesKv(parts),
  replay: (parts) => new ReplayKv(parts),
  plain: ({ smId }) => new KvMachine(undefined, smId),
};
