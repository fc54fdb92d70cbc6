/** Running nodes as the sources of a backup, over their admin ports (`/checkpoint/…`). */

import type { IncomingMessage } from 'node:http';
import { errorCodes, GaiosError, type ErrorCode } from '@gaios/sm-base';
import { MANIFEST_BYTES_MAX } from '@gaios/checkpoint';
import type { NodeStatus } from 'gaios/engine';
import {
  examinationMs,
  MOMENT_ANSWER_MS,
  sourceGroups,
  type BackupSource,
  type Directory,
  type Examined,
  type OpenCheckpoint,
  type OpenOptions,
  type Sources,
} from '@gaios/backups/internal';
import { answersOf, askAll, askEach, errorsOf, type Heard } from '../admin/ask.ts';
import type { AdminClient, PostOptions } from '../admin/client.ts';
import { CliError } from '../failure.ts';
import { LocalFiles, localFolderOf } from './local-files.ts';

export interface AdminSourceOptions extends PostOptions {
  /** How long to wait for a checkpoint to be made, and for a node that is silent, ms. */
  readonly timeoutMs: number;
  /** Called with the text of each known difference between replicas. */
  readonly onFork?: (text: string) => void;
}

/** @throws CliError if no node answers */
export const adminSources = async (
  clients: readonly AdminClient[],
  options: AdminSourceOptions,
): Promise<Sources> => sourcesAmong(await askAll(clients, (client) => client.status()), options);

/**
 * Sources that follow the groups which are created and destroyed during a backup. That needs a quorum in group 0.
 */
export const runningSources = async (
  heard: readonly Heard<NodeStatus>[],
  options: AdminSourceOptions,
): Promise<Sources> => {
  const clients = heard.flatMap((each) => ('answer' in each ? each.client : []));
  const brief = { signal: options.signal, timeoutMs: MOMENT_ANSWER_MS };
  const renewed = await askEach(clients, (client) => client.post('/checkpoint/holds', {}, brief));
  const holders = renewed.flatMap((each) => ('answer' in each ? each.client : []));
  const sources = sourcesAmong(heard, options);
  const read = (): Promise<Directory | undefined> =>
    Promise.any(holders.map((client) => client.post('/checkpoint/directory', {}, brief))).catch(
      () => undefined,
    );
  const first = await read();
  if (first === undefined) return sources;
  let last = first;
  const running: Sources['running'] = {
    sources: async () => {
      const now = await askEach(clients, (client) => client.status({ signal: options.signal }));
      return sourcesAmong(now, { ...options, onFork: () => {} }).sources;
    },
    directory: async () => (last = (await read()) ?? last),
    updateHolds: (step) => {
      // A command that is interrupted still ends its holds.
      const given = { ...brief, signal: AbortSignal.timeout(MOMENT_ANSWER_MS) };
      return Promise.allSettled(
        holders.map((client) => client.post('/checkpoint/holds', { end: step === 'end' }, given)),
      );
    },
  };
  return { ...sources, running };
};

const sourcesAmong = (heard: readonly Heard<NodeStatus>[], options: AdminSourceOptions): Sources => {
  const silent = errorsOf(heard).map(({ message }) => message);
  const groups = answersOf(heard).flatMap((status) => status.groups);
  for (const text of new Set(groups.flatMap(({ forks = [] }) => forks.map((fork) => fork.text))))
    options.onFork?.(text);
  return {
    sources: heard.flatMap((each) => ('answer' in each ? sourceOf(each.client, each.answer, options) : [])),
    absent: (groupIdx) => {
      const advice = `none of the nodes that answered runs group ${groupIdx}: name more nodes with --admin`;
      return new GaiosError('CHECKPOINT_INCOMPLETE', [advice, ...silent].join('; '));
    },
  };
};

const sourceOf = (client: AdminClient, status: NodeStatus, options: AdminSourceOptions): BackupSource => ({
  name: client.address,
  groups: sourceGroups(status),
  checkpoint: (group, how) =>
    ofNode(client.post('/checkpoint/create', { group, timeoutMs: options.timeoutMs, ...how }, options)),
  prepare: (group) =>
    ofNode(client.post('/checkpoint/prepare', { group, timeoutMs: options.timeoutMs }, options)),
  moment: (request, timeoutMs) => {
    // A command that is interrupted still lets its groups go on.
    const limit = AbortSignal.timeout(timeoutMs);
    const signal = request.step === 'mark' ? AbortSignal.any([limit, options.signal]) : limit;
    return ofNode(client.post('/checkpoint/moment', { ...request }, { signal, timeoutMs })).catch(
      (error: unknown) => {
        throw limit.aborted ? new GaiosError('TIMEOUT', `${client.address} did not answer in time`) : error;
      },
    );
  },
  open: (group, id, asked) => fetchCheckpoint(client, group, id, options, asked),
});

/** @throws GaiosError, or CliError for a mistake in the command line */
export const fetchCheckpoint = async (
  client: AdminClient,
  group: number,
  id: string,
  { signal, timeoutMs }: PostOptions,
  { examine, bytes }: OpenOptions = { examine: false, bytes: 0 },
): Promise<OpenCheckpoint> => {
  const fields = { group, id, ...(examine && { examine }) };
  // The node may examine the files even if it is not asked to.
  const options = { signal, timeoutMs, extraMs: examinationMs(bytes) };
  return openAnswer(await ofNode(client.download('/checkpoint/fetch', fields, options)), client.address);
};

/** A mistake in the command line would be the same with another node, so it stays a CliError. */
const ofNode = <T>(call: Promise<T>): Promise<T> =>
  call.catch((error: unknown) => {
    if (!(error instanceof CliError) || error.exit === 'usage') throw error;
    const { code = '', exit, message, facts } = error;
    const otherwise = exit === 'unreachable' ? 'UNAVAILABLE' : 'CHECKPOINT_FAILED';
    throw new GaiosError(Object.hasOwn(errorCodes, code) ? (code as ErrorCode) : otherwise, message, {
      facts,
    });
  });

const openAnswer = async (response: IncomingMessage, address: string): Promise<OpenCheckpoint> => {
  try {
    const body = new Body(response, address);
    const pieces: Uint8Array[] = [];
    for await (const piece of body.take(manifestBytes(response, address))) pieces.push(piece);
    const examined = response.headers['gaios-examined'];
    const folder = await localFolderOf(response.headers);
    const local = folder === undefined ? undefined : new LocalFiles(folder, body);
    return {
      sealed: Buffer.concat(pieces),
      examined:
        typeof examined === 'string'
          ? (JSON.parse(Buffer.from(examined, 'base64').toString()) as Examined)
          : undefined,
      read: (file) => local?.read(file) ?? body.take(file.size),
      close: () => void response.destroy(),
    };
  } catch (error) {
    response.destroy();
    throw error;
  }
};

const manifestBytes = ({ headers }: IncomingMessage, address: string): number => {
  const bytes = Number(headers['gaios-manifest-bytes']);
  if (Number.isInteger(bytes) && bytes > 0 && bytes <= MANIFEST_BYTES_MAX) return bytes;
  throw new GaiosError('CHECKPOINT_FAILED', `${address} did not answer with a checkpoint`);
};

/** Cuts an answer into parts of known lengths. */
class Body {
  readonly #chunks: AsyncIterator<Buffer, undefined>;
  readonly #address: string;
  #rest: Uint8Array = new Uint8Array(0);

  constructor(response: AsyncIterable<Buffer, undefined>, address: string) {
    this.#chunks = response[Symbol.asyncIterator]();
    this.#address = address;
  }

  async *take(length: number): AsyncGenerator<Uint8Array> {
    for (let left = length; left > 0;) {
      if (this.#rest.length === 0) this.#rest = await this.#next();
      const piece = this.#rest.subarray(0, left);
      this.#rest = this.#rest.subarray(piece.length);
      left -= piece.length;
      yield piece;
    }
  }

  async #next(): Promise<Buffer> {
    const chunk = await this.#chunks.next().then(
      ({ value }) => value,
      () => undefined,
    );
    if (chunk !== undefined) return chunk;
    throw new GaiosError(
      'UNAVAILABLE',
      `the connection to ${this.#address} ended before the checkpoint was complete`,
    );
  }
}
