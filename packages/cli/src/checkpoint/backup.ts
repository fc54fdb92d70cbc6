/**
 * Makes a backup over admin ports: a new checkpoint of each group, from any node that runs it. The result is the same
 * as that of an export.
 *
 * The checkpoint of group 0 says which groups there are, so it is made and fetched first. It gets its name last,
 * because nothing can be imported without it: what a killed command leaves behind is no backup.
 */

import { DIRECTORY_SM_ID, GaiosError } from '@gaios/sm-base';
import { decodeDirectory } from '@gaios/config-sm';
import { isCheckpointId, join, makeDurableFolder, nodeFiles as files } from '@gaios/checkpoint';
import type { AdminClient } from '../admin-client.ts';
import { askAll } from '../ask.ts';
import { CliError } from '../failure.ts';
import { ranges } from '../table.ts';
import type { CheckpointAnswer } from '../wire.ts';
import { downloadCheckpoint } from './download.ts';
import { oldGroup, type OldGroup } from './new-incarnation.ts';
import { readFramework, type OnBytes } from './read.ts';
import { fillTarget } from './target.ts';

export interface BackupOptions {
  readonly clients: readonly AdminClient[];
  readonly to: string;
  readonly signal: AbortSignal;
  /** For each checkpoint, ms. */
  readonly timeoutMs: number;
  readonly onBegin: (bytesTotal: number) => OnBytes;
  /** A node has failed, and another attempt follows. */
  readonly onRetry: (groupIdx: number, error: Error) => void;
}

export interface BackedUp extends CheckpointAnswer {
  /** The admin address of the node that sent it. */
  readonly from: string;
}

/** The folder of group 0 until all groups are there. */
const HELD_BACK = '.0';
/** Another checkpoint of the same node may do better: this one was deleted before its turn, or is not level. */
const WORTH_REPEATING = new Set(['CHECKPOINT_NOT_FOUND', 'CHECKPOINT_AHEAD']);
const TRIES = 3;

/** @throws CliError; GaiosError CHECKPOINT_INCOMPLETE, …_TARGET, and as `downloadCheckpoint` */
export const backUp = (options: BackupOptions): Promise<readonly BackedUp[]> =>
  fillTarget(options.to, async (part) => {
    const { sources, silent } = await findSources(options);
    const first = sources.get(0);
    if (first === undefined) throw notRun([0], silent);
    // All are made before the first is fetched, so that they are close in time.
    let bytesTotal = 0;
    for (const source of sources.values()) bytesTotal += (await source.make()).bytes;
    const onBytes = options.onBegin(bytesTotal);
    await makeDurableFolder(files, part);
    const zero = await first.fetch(join(part, HELD_BACK), onBytes);
    const lives = livesIn(zero.group, sources.keys());
    const missing = [...lives.keys()].filter((groupIdx) => !sources.has(groupIdx));
    if (missing.length > 0) throw notRun(missing, silent);
    const all = [zero.answer];
    for (const [groupIdx, source] of sources) {
      if (groupIdx === 0 || !lives.has(groupIdx)) continue;
      const { answer, group } = await source.fetch(join(part, String(groupIdx)), onBytes);
      if ((group.concluded.configuration.life ?? 0) !== lives.get(groupIdx)) throw recreated(groupIdx);
      all.push(answer);
    }
    options.signal.throwIfAborted();
    await files.rename(join(part, HELD_BACK), join(part, '0'));
    await files.syncFolder(part);
    return all;
  });

/** For each group in order, the nodes that run it; and the nodes that did not answer. */
const findSources = async (
  options: BackupOptions,
): Promise<{ readonly sources: ReadonlyMap<number, Source>; readonly silent: readonly CliError[] }> => {
  const heard = await askAll(options.clients, (client) => client.status());
  const statuses = heard.flatMap((each) => ('answer' in each ? [each] : []));
  checkOneCluster(
    statuses.map(({ answer }) => answer.groups.find(({ groupIdx }) => groupIdx === 0)?.gid ?? 0),
  );
  const replicas = statuses
    .flatMap(({ client, answer }) =>
      answer.groups.map(({ groupIdx, state }) => ({ client, groupIdx, state })),
    )
    .toSorted(
      (a, b) => a.groupIdx - b.groupIdx || Number(b.state === 'running') - Number(a.state === 'running'),
    );
  const clients = new Map<number, AdminClient[]>();
  for (const { groupIdx, client } of replicas)
    clients.set(groupIdx, [...(clients.get(groupIdx) ?? []), client]);
  return {
    sources: new Map([...clients].map(([groupIdx, each]) => [groupIdx, new Source(groupIdx, each, options)])),
    silent: heard.flatMap((each) => ('error' in each ? [each.error] : [])),
  };
};

const checkOneCluster = (gids: readonly number[]): void => {
  if (new Set(gids.filter((gid) => gid !== 0)).size <= 1) return;
  throw new CliError('the nodes belong to different clusters: their gids of group 0 differ (`gaios status`)');
};

/** The incarnation of each group that exists according to group 0. Initial groups may have no entry in its directory. */
const livesIn = ({ concluded, state }: OldGroup, running: Iterable<number>): ReadonlyMap<number, number> => {
  const { initialGroups = 1 } = concluded.configuration;
  const initial = [...Array.from({ length: initialGroups }).keys(), ...running];
  const lives = new Map(initial.map((groupIdx) => [groupIdx, 0]));
  const directory = state.machines.find(({ smId }) => smId === DIRECTORY_SM_ID);
  for (const entry of directory === undefined ? [] : decodeDirectory(directory.state).entries.values()) {
    if (entry.state === 'destroyed') lives.delete(entry.groupIdx);
    else lives.set(entry.groupIdx, entry.life);
  }
  return lives;
};

const notRun = (groups: readonly number[], silent: readonly CliError[]): GaiosError => {
  const advice = `none of the nodes that answered runs group ${ranges(groups)}: name more nodes with --admin`;
  const detail = [advice, ...silent.map(({ message }) => message)].join('; ');
  return new GaiosError('CHECKPOINT_INCOMPLETE', detail, { facts: { groups } });
};

const recreated = (groupIdx: number): GaiosError =>
  new GaiosError('CHECKPOINT_INCOMPLETE', `group ${groupIdx} was created anew during the backup: repeat it`, {
    facts: { groups: [groupIdx] },
  });

/** The nodes that run one group. It stays with a node until that fails. */
class Source {
  readonly #groupIdx: number;
  readonly #clients: AdminClient[];
  readonly #options: BackupOptions;
  #made: CheckpointAnswer | undefined;
  #tries = 0;

  constructor(groupIdx: number, clients: readonly AdminClient[], options: BackupOptions) {
    this.#groupIdx = groupIdx;
    this.#clients = [...clients];
    this.#options = options;
  }

  make(): Promise<CheckpointAnswer> {
    return this.#attempt((client) => this.#makeAt(client));
  }

  /** `folder`: the new folder of the group. */
  fetch(folder: string, onBytes: OnBytes): Promise<{ readonly answer: BackedUp; readonly group: OldGroup }> {
    const groupIdx = this.#groupIdx;
    const { signal, timeoutMs } = this.#options;
    let counted = 0;
    const count: OnBytes = (bytes) => {
      counted += bytes;
      onBytes(bytes);
    };
    return this.#attempt(async (client) => {
      count(-counted);
      await files.remove(folder);
      const { id } = await this.#makeAt(client);
      const target = join(folder, id);
      const received = await downloadCheckpoint(client, {
        groupIdx,
        id,
        target,
        signal,
        timeoutMs,
        onBytes: count,
      });
      const { manifest } = received;
      const group = oldGroup(manifest, await readFramework(files, { ...received, folder: target }));
      const { instanceId, bytesTotal: bytes } = manifest;
      return { answer: { groupIdx, id, instanceId, bytes, from: client.address }, group };
    });
  }

  async #makeAt(client: AdminClient): Promise<CheckpointAnswer> {
    const fields = { group: this.#groupIdx, timeoutMs: this.#options.timeoutMs };
    this.#made ??= await client.post<CheckpointAnswer | undefined>(
      '/checkpoint/create',
      fields,
      this.#options,
    );
    // The id becomes the name of a folder.
    if (typeof this.#made?.id === 'string' && isCheckpointId(this.#made.id)) return this.#made;
    throw new CliError(`${client.address} did not answer with a checkpoint`);
  }

  async #attempt<T>(act: (client: AdminClient) => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await act(this.#clients[0]!);
      } catch (error) {
        this.#options.signal.throwIfAborted();
        if (!isOfNode(error)) throw error;
        this.#made = undefined;
        if (!WORTH_REPEATING.has(error.code ?? '') || ++this.#tries >= TRIES) this.#clients.shift();
        if (this.#clients.length === 0) throw error;
        this.#options.onRetry(this.#groupIdx, error);
      }
    }
  }
}

/** Errors of the command line, and of the disk that takes the backup, would be the same with another node. */
const isOfNode = (error: unknown): error is CliError | GaiosError =>
  error instanceof CliError
    ? error.exit !== 'usage'
    : error instanceof GaiosError && error.code.startsWith('CHECKPOINT_');
