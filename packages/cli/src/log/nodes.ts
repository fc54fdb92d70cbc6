/** Running nodes as a source of logs. It copies the checkpoints and the log of one group at a time to a temporary folder. */

import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { GaiosError, parseJson, type LogRecord } from '@gaios/sm-base';
import { MANIFEST_NAME, unsealManifest } from '@gaios/checkpoint';
import { manifestCodec } from '@gaios/proto';
import type { GroupStatus } from 'gaios';
import { folderWriter } from '@gaios/backups/internal';
import type { AnswerOf } from '@gaios/operations/internal';
import {
  findGroup,
  GroupLog,
  pathOf,
  unknownGroup,
  type GroupLogParts,
  type LogSource,
} from '@gaios/backups/restore/internal';
import type { AdminClient, PostOptions } from '../admin/client.ts';
import { askCluster, type Cluster } from '../admin/cluster.ts';
import { fetchCheckpoint } from '../checkpoint/admin-source.ts';
import { withScratch } from '../temporary.ts';

/** How long a node may be silent, ms. */
const SILENCE_MS = 60_000;

interface Replica {
  readonly client: AdminClient;
  readonly group: GroupStatus;
}

/**
 * Calls `act` with running nodes as a source of logs. `place` makes the temporary folders, if they are not to be in the
 * usual place.
 * @throws CliError if no node answers
 */
export const withNodes = async <T>(
  clients: readonly AdminClient[],
  signal: AbortSignal,
  act: (source: LogSource) => Promise<T>,
  place?: () => string,
): Promise<T> => {
  const cluster = await askCluster(clients);
  const replicas = bestReplicas(cluster);
  const executedUpTo = (groupIdx: number): number =>
    Math.max(
      ...cluster.nodes.map(
        ({ status }) => status.groups.find((each) => each.groupIdx === groupIdx)?.executedUpTo ?? 0,
      ),
    );
  return withScratch((usual) => {
    const scratch = place ?? usual;
    const root = join(scratch(), 'group');
    let ofGroup0: Promise<GroupLog> | undefined;
    const copy = async (groupIdx: number, to: string): Promise<GroupLog> => {
      const { client } = replicas.get(groupIdx) ?? {};
      if (client === undefined) throw unknownGroup(source, groupIdx);
      rmSync(to, { recursive: true, force: true });
      return new GroupLog(await copyGroup(client, groupIdx, to, { signal, timeoutMs: SILENCE_MS }), signal);
    };
    const source: LogSource = {
      kind: 'nodes',
      groupIdxs: [...replicas.keys()].toSorted((a, b) => a - b),
      signal,
      scratch,
      open: (groupIdx) => (groupIdx === 0 ? (ofGroup0 ??= copy(0, `${root}-0`)) : copy(groupIdx, root)),
      kindOf: ({ groupIdx }) => Promise.resolve(replicas.get(groupIdx)?.group.kind ?? ''),
      executedUpTo,
      stalledAt: (groupIdx) =>
        replicas.get(groupIdx)?.group.state === 'stalled' ? executedUpTo(groupIdx) + 1 : undefined,
      lacking: () =>
        Promise.resolve(
          cluster.groupIdxs.filter(
            (groupIdx) => !replicas.has(groupIdx) && !cluster.awaitingBootstrap.includes(groupIdx),
          ),
        ),
    };
    return act(source);
  });
};

/**
 * Chooses the replica to read for each group. It prefers one that is not stalled, and then the one whose log reaches
 * back furthest.
 */
const bestReplicas = ({ nodes }: Cluster): Map<number, Replica> => {
  const usable = nodes.flatMap(({ client, status }) =>
    status.groups
      .filter(({ state, forks = [] }) => {
        const isOutvoted = forks.some((fork) => fork.nodeId === status.nodeId && fork.cause !== 'split');
        return state !== 'joining' && state !== 'stopped' && !isOutvoted;
      })
      .map((group) => ({ client, group })),
  );
  const stalls = ({ group }: Replica): number => Number(group.state === 'stalled');
  const worstFirst = usable.toSorted(
    (a, b) => stalls(b) - stalls(a) || b.group.minChosen - a.group.minChosen,
  );
  return new Map(worstFirst.map((replica) => [replica.group.groupIdx, replica]));
};

const copyGroup = async (
  client: AdminClient,
  groupIdx: number,
  root: string,
  options: PostOptions,
): Promise<GroupLogParts> => {
  const pageAt = (from: number): Promise<AnswerOf<'/log/fetch'>> =>
    client.post('/log/fetch', { group: groupIdx, from }, options);
  const first = await pageAt(1);
  const { life, gid, chosenUpTo } = first;
  for (const id of first.checkpoints) await copyCheckpoint(client, { groupIdx, id }, root, options);
  let pages: { readonly from: number; readonly path: string }[] = [];
  for (let page = first; page.values.length > 0 && page.from <= chosenUpTo;) {
    const path = join(root, `log-${page.from}`);
    await folderWriter(root).put(`log-${page.from}`, 0, [Buffer.from(JSON.stringify(page.values))]);
    pages.push({ from: page.from, path });
    const next = page.from + page.values.length;
    if (next > chosenUpTo) break;
    page = await pageAt(next);
    if (page.gid !== gid || page.life !== life)
      throw new GaiosError('UNAVAILABLE', `group ${groupIdx} was replaced while it was copied: try again`);
    // The node has deleted the beginning of its log meanwhile.
    if (page.from > next) pages = [];
  }
  const minChosen = pages[0]?.from ?? chosenUpTo + 1;
  const { checkpoints } = await findGroup(root, groupIdx);
  return {
    groupIdx,
    life,
    gid,
    meta: { minChosen, chosenUpTo, checksum: 0 },
    checkpoints: checkpoints.filter(({ manifest }) => manifest.instanceId >= minChosen - 1),
    skips: first.skips,
    read: (from, to) =>
      recordsOf(
        pages.findLast((page) => page.from <= from),
        from,
        Math.min(to, chosenUpTo),
      ),
  };
};

const recordsOf = (
  page: { readonly from: number; readonly path: string } | undefined,
  from: number,
  to: number,
): LogRecord[] =>
  page === undefined
    ? []
    : (parseJson(readFileSync(page.path, 'utf8')) as string[])
        .map((value, at) => ({
          instanceId: page.from + at,
          ballot: 0,
          chosen: true,
          value: Buffer.from(value, 'base64'),
        }))
        .filter(({ instanceId }) => instanceId >= from && instanceId <= to);

/** Copies a checkpoint from a node. Its files are compared with their hashes later, when it is loaded. */
const copyCheckpoint = async (
  client: AdminClient,
  { groupIdx, id }: { readonly groupIdx: number; readonly id: string },
  root: string,
  options: PostOptions,
): Promise<void> => {
  const open = await fetchCheckpoint(client, groupIdx, id, options).catch((error: unknown) => {
    // The node has made a newer checkpoint meanwhile, and has deleted this one.
    if (!(error instanceof GaiosError) || error.code !== 'CHECKPOINT_NOT_FOUND') throw error;
  });
  if (open === undefined) return;
  try {
    const identified = unsealManifest(manifestCodec, open.sealed);
    const writer = folderWriter(join(root, String(groupIdx), identified.id));
    for (const file of identified.manifest.files) await writer.put(pathOf(file), file.size, open.read(file));
    await writer.put(MANIFEST_NAME, open.sealed.length, [open.sealed]);
  } finally {
    open.close();
  }
};
