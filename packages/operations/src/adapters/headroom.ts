/** Warns before the heap or the disk is too small for a checkpoint or a migration (docs/recovery.md). The alerts have the same thresholds. */

import { existsSync } from 'node:fs';
import { readdir, stat, statfs } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { constants, performance, PerformanceObserver, type NodeGCPerformanceDetail } from 'node:perf_hooks';
import { clearTimeout, setTimeout } from 'node:timers';
import type { CheckpointStore } from '@gaios/checkpoint';
import type { Reading } from '@gaios/engine/internal';
import { processHeap } from '@gaios/schemas/internal';
import type { Logger, LogStorage } from '@gaios/sm-base';
import { roomOf } from '@gaios/sm-base/internal';
import type { MetricName } from '../api/metric-rows.ts';

/** The trial of a migration that changes every object no longer fits at about a third. */
const HEAP_SHARE_MAX = 1 / 5;
/** A checkpoint writes the state once. A migration may write it twice: into the write-ahead log, and into new pages. */
const FREE_STATES_MIN = 3;
const MEASURE_EVERY_MS = 10_000;
const LOG_EVERY_MS = 3_600_000;
/** The name that `@gaios/sm-sqlite` gives to a database in use. */
const DATABASE = /^state-\d+\.db$/;

export interface HeadroomParts {
  readonly dataDir: string | undefined;
  readonly storage: Pick<LogStorage, 'usage'>;
  readonly checkpoints: CheckpointStore | undefined;
  readonly logger: Logger;
}

/** Only for a node in real time. */
export class Headroom {
  readonly #parts: HeadroomParts;
  readonly #heapLimitBytes = processHeap.limitBytes();
  #collectedBytes = 0;
  #stateBytes = 0;
  #freeBytes = Infinity;
  readonly #loggedMs = { heap: -Infinity, disk: -Infinity };
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  /** Between two full collections, much of the heap may be garbage. */
  readonly #collections = new PerformanceObserver((list) => {
    const entries = list.getEntries() as { readonly detail?: NodeGCPerformanceDetail }[];
    if (!entries.some(({ detail }) => detail?.kind === constants.NODE_PERFORMANCE_GC_MAJOR)) return;
    this.#collectedBytes = processHeap.usedBytes();
    this.#log('heap', this.#heapNotice);
  });

  constructor(parts: HeadroomParts) {
    this.#parts = parts;
    this.#collections.observe({ entryTypes: ['gc'] });
    void this.#measureDisk();
  }

  get notices(): string[] {
    return [this.#heapNotice, this.#diskNotice].filter((each) => each !== undefined);
  }

  get gauges(): Reading<MetricName>[] {
    return [
      ['gaios_heap_live_bytes', this.#collectedBytes],
      ['gaios_heap_limit_bytes', this.#heapLimitBytes],
      ['gaios_state_bytes', this.#stateBytes],
    ];
  }

  close(): void {
    this.#isClosed = true;
    this.#collections.disconnect();
    clearTimeout(this.#timer);
  }

  get #heapNotice(): string | undefined {
    if (this.#collectedBytes <= HEAP_SHARE_MAX * this.#heapLimitBytes) return undefined;
    return `the heap holds ${mib(this.#collectedBytes)} of at most ${mib(this.#heapLimitBytes)}, so checkpoints and migrations may soon fail: restart the node with a larger --max-old-space-size in NODE_OPTIONS`;
  }

  get #diskNotice(): string | undefined {
    const wanted = FREE_STATES_MIN * this.#stateBytes;
    if (this.#freeBytes >= wanted) return undefined;
    return `the disk has ${mib(this.#freeBytes)} free for a state of ${mib(this.#stateBytes)}, so checkpoints and migrations may soon fail: grow the volume until ${mib(wanted)} are free`;
  }

  #log(what: 'heap' | 'disk', notice: string | undefined): void {
    if (notice === undefined || performance.now() - this.#loggedMs[what] < LOG_EVERY_MS) return;
    this.#loggedMs[what] = performance.now();
    this.#parts.logger.log('warn', notice, {});
  }

  /** The checkpoints and the databases may each lie on another volume than the log. */
  async #measureFree(): Promise<number> {
    const { dataDir, storage } = this.#parts;
    const folders =
      dataDir === undefined ? [] : ['checkpoints', 'machines'].map((name) => join(dataDir, name));
    const free: number[] = [];
    for (const folder of folders.filter((each) => existsSync(each)))
      free.push(roomOf(await statfs(folder)).freeBytes);
    return free.length > 0 ? Math.min(...free) : ((await storage.usage?.())?.freeBytes ?? Infinity);
  }

  async #measureDisk(): Promise<void> {
    const { dataDir, checkpoints } = this.#parts;
    try {
      let saved = 0;
      for (const groupIdx of checkpoints?.groups() ?? [])
        saved += checkpoints?.newest(groupIdx)?.manifest.bytesTotal ?? 0;
      this.#stateBytes = Math.max(saved, dataDir === undefined ? 0 : await databaseBytes(dataDir));
      this.#freeBytes = await this.#measureFree();
    } catch {
      // A file may be deleted after it was listed. The last values stay.
    }
    if (this.#isClosed) return;
    this.#log('disk', this.#diskNotice);
    this.#timer = setTimeout(() => void this.#measureDisk(), MEASURE_EVERY_MS).unref();
  }
}

/** Those of a release. Other machines keep their files where they like, and count by their checkpoints. */
const databaseBytes = async (dataDir: string): Promise<number> => {
  const folder = join(dataDir, 'machines');
  let bytes = 0;
  // One after the other, since commits use the same pool of threads.
  for (const path of await readdir(folder, { recursive: true }).catch(() => []))
    if (DATABASE.test(basename(path))) bytes += (await stat(join(folder, path))).size;
  return bytes;
};

const mib = (bytes: number): string => `${Math.ceil(bytes / 2 ** 20)} MiB`;
