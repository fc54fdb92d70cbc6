/** Running nodes as a source of logs. It copies the checkpoints and the log of one group at a time to a temporary folder. */

import { readFileSync, rmSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { GaiosError, parseJson, type LogRecord } from '@gaios/sm-base';
import { FRAMEWORK_SM_ID, MANIFEST_NAME, unsealManifest } from '@gaios/checkpoint';
import { manifestCodec } from '@gaios/proto';
import type { GroupStatus } from 'gaios/engine';
import { folderWriter } from '@gaios/backups/internal';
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
import { isNear, lastBefore, timesOf, type Page, type PageAt } from './pages.ts';

/** How long a node may be silent, ms. */
const SILENCE_MS = 60_000;

/** Instances, and times in ms since 1970. */
export interface LogRange {
  readonly from?: number;
  readonly to?: number;
  readonly since?: number;
  readonly until?: number;
}

/** A part of a log. Its checkpoints have only the framework's state, so no machine can be loaded from them. */
export interface Excerpt {
  readonly log: GroupLog;
  /** All that the node holds. */
  readonly held: Pick<GroupLog['meta'], 'minChosen' | 'chosenUpTo'>;
  /** Whether it leaves out earlier log that would tell which commands were executed. */
  readonly lacksStatus: boolean;
}

export interface NodesSource extends LogSource {
  excerpt(groupIdx: number, range: LogRange): Promise<Excerpt>;
}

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
  act: (source: NodesSource) => Promise<T>,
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
    const copierOf = (groupIdx: number, to: string): Copier => {
      const { client } = replicas.get(groupIdx) ?? {};
      if (client === undefined) throw unknownGroup(source, groupIdx);
      rmSync(to, { recursive: true, force: true });
      return { client, groupIdx, root: to, options: { signal, timeoutMs: SILENCE_MS } };
    };
    const copy = async (groupIdx: number, to: string): Promise<GroupLog> =>
      new GroupLog(await copyGroup(copierOf(groupIdx, to)), signal);
    const source: NodesSource = {
      kind: 'nodes',
      groupIdxs: [...replicas.keys()].toSorted((a, b) => a - b),
      signal,
      scratch,
      open: (groupIdx) => (groupIdx === 0 ? (ofGroup0 ??= copy(0, `${root}-0`)) : copy(groupIdx, root)),
      excerpt: async (groupIdx, range) => copyExcerpt(copierOf(groupIdx, join(scratch(), 'group')), range),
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

interface Copier {
  readonly client: AdminClient;
  readonly groupIdx: number;
  /** The folder of the copy. */
  readonly root: string;
  readonly options: PostOptions;
}

/** Fetches the first page. The later ones must be of the same group. */
const openPages = async ({ client, groupIdx, options }: Copier): Promise<[oldest: Page, PageAt]> => {
  const fetch: PageAt = (from) => client.post('/log/fetch', { group: groupIdx, from }, options);
  const oldest = await fetch(1);
  const pageAt: PageAt = async (from) => {
    const page = from === oldest.from ? oldest : await fetch(from);
    if (page.gid === oldest.gid && page.life === oldest.life) return page;
    throw new GaiosError('UNAVAILABLE', `group ${groupIdx} was replaced while it was copied: try again`);
  };
  return [oldest, pageAt];
};

const copyGroup = async (copier: Copier): Promise<GroupLogParts> => {
  const [oldest, pageAt] = await openPages(copier);
  for (const id of oldest.checkpoints) await copyCheckpoint(copier, id, 'all files');
  return copyLog(copier, oldest, pageAt, { from: oldest.from });
};

/** The id of a checkpoint begins with its instance. */
const instanceOf = (id: string): number => Number.parseInt(id, 10);

/**
 * Only the log since a checkpoint tells whether a command was executed. So an excerpt begins at the checkpoint before its
 * range. An excerpt by time alone does that only if the checkpoint is near, so that its cost does not grow with the log.
 */
const copyExcerpt = async (copier: Copier, range: LogRange): Promise<Excerpt> => {
  const [oldest, pageAt] = await openPages(copier);
  const { from: minChosen, chosenUpTo, checkpoints } = oldest;
  const { from: given, since, to = Infinity } = range;
  const wanted = given ?? (since === undefined ? minChosen : await lastBefore(pageAt, oldest, since));
  const starts = checkpoints.map((id) => instanceOf(id) + 1).filter((start) => start <= wanted);
  const known = Math.max(minChosen <= 1 ? 1 : 0, ...starts);
  const lacksStatus = known > 0 && given === undefined && !(await isNear(pageAt, known, wanted));
  const from = Math.max(minChosen, known === 0 || lacksStatus ? wanted : known);
  for (const id of checkpoints)
    if (instanceOf(id) >= from - 1 && instanceOf(id) < to) await copyCheckpoint(copier, id, 'framework');
  const parts = await copyLog(copier, oldest, pageAt, { ...range, from });
  // The node may have deleted some log meanwhile.
  const hasLost = parts.meta.minChosen > from;
  const held = { minChosen: hasLost ? parts.meta.minChosen : minChosen, chosenUpTo };
  return { log: new GroupLog(parts, copier.options.signal), held, lacksStatus };
};

const copyLog = async (
  { groupIdx, root }: Copier,
  oldest: Page,
  pageAt: PageAt,
  { from: first, to: last = Infinity, until }: LogRange & { readonly from: number },
): Promise<GroupLogParts> => {
  const { life, gid, skips } = oldest;
  let chosenUpTo = Math.min(oldest.chosenUpTo, last);
  let pages: { readonly from: number; readonly path: string }[] = [];
  await mkdir(root, { recursive: true, mode: 0o700 });
  for (let next = first; next <= chosenUpTo;) {
    const page = await pageAt(next);
    // The node has deleted the beginning of its log meanwhile.
    if (page.from > next) pages = [];
    if (page.values.length === 0 || page.from > chosenUpTo) break;
    const path = join(root, `log-${page.from}`);
    await writeFile(path, JSON.stringify(page.values), { mode: 0o600 });
    pages.push({ from: page.from, path });
    next = page.from + page.values.length;
    if (until !== undefined && timesOf(page).some((timeMs) => timeMs > until))
      chosenUpTo = Math.min(chosenUpTo, next - 1);
  }
  const minChosen = pages[0]?.from ?? chosenUpTo + 1;
  const { checkpoints } = await findGroup(root, groupIdx);
  return {
    groupIdx,
    life,
    gid,
    meta: { minChosen, chosenUpTo, checksum: 0 },
    checkpoints: checkpoints.filter(({ manifest }) => manifest.instanceId >= minChosen - 1),
    skips,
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
  { client, groupIdx, root, options }: Copier,
  id: string,
  what: 'all files' | 'framework',
): Promise<void> => {
  const open = await fetchCheckpoint(client, groupIdx, id, options).catch((error: unknown) => {
    // The node has made a newer checkpoint meanwhile, and has deleted this one.
    if (!(error instanceof GaiosError) || error.code !== 'CHECKPOINT_NOT_FOUND') throw error;
  });
  if (open === undefined) return;
  try {
    const identified = unsealManifest(manifestCodec, open.sealed);
    const writer = folderWriter(join(root, String(groupIdx), identified.id));
    for (const file of identified.manifest.files) {
      // The files come in the order of their machines, and the framework's is the first.
      if (what === 'framework' && file.smId !== FRAMEWORK_SM_ID) break;
      await writer.put(pathOf(file), file.size, open.read(file));
    }
    await writer.put(MANIFEST_NAME, open.sealed.length, [open.sealed]);
  } finally {
    open.close();
  }
};
