/** The destination of backups and of the log archive, in memory. It is slow, fails, hangs, and loses answers or their ends. */

import { Writable } from 'node:stream';
import {
  parsePage,
  type ArchiveStore,
  type BackupResult,
  type GivenDestination,
  type SeriesEntry,
} from '@gaios/backups/internal';
import { GaiosError } from '@gaios/sm-base';
import type { SeededRandom } from '@gaios/testkit-base';
import { violated, type World } from '@gaios/testkit-base/internal';

type Process = NonNullable<World['nodes'][number]['process']>;

export interface KeptBackup extends BackupResult {
  readonly entry: SeriesEntry;
}

/** The times in which one node, or all, cannot reach the destination. */
export interface Outages {
  /** Per request. */
  readonly chance: number;
  readonly ms: readonly [number, number];
  readonly begins?: (forMs: number) => void;
}

const LATENCY_MS = [1, 30] as const;
const HANG_MS = [300, 2_500] as const;
/** The chance of each fault, per request. */
const CHANCES = { hang: 0.02, lostAnswer: 0.02, cutListing: 0.05 };

export const memoryStore = (files: Map<string, Uint8Array>): ArchiveStore => ({
  list: (folder) => {
    const prefix = folder === '' ? '' : `${folder}/`;
    const below = [...files.keys()].filter((path) => path.startsWith(prefix));
    return Promise.resolve([...new Set(below.map((path) => path.slice(prefix.length).split('/')[0]!))]);
  },
  async *read(path) {
    const bytes = await Promise.resolve(files.get(path));
    if (bytes === undefined) throw new GaiosError('STORAGE_IO', `${path} does not exist`);
    yield bytes;
  },
  put: (path, bytes) => Promise.resolve(void files.set(path, bytes)),
  remove: (path) => Promise.resolve(void files.delete(path)),
});

export class Destination {
  readonly files = new Map<string, Uint8Array>();
  /** The complete backups, by location. */
  readonly backups = new Map<string, KeptBackup>();
  isHealed = false;
  readonly #world: World;
  readonly #random: SeededRandom;
  readonly #count: (what: string) => void;
  readonly #outages: Outages;
  /** When each node can reach the destination again. The id 0 stands for all nodes. */
  readonly #awayUntilMs = new Map<number, number>();

  constructor(world: World, random: SeededRandom, count: (what: string) => void, outages: Outages) {
    this.#outages = outages;
    this.#world = world;
    this.#random = random;
    this.#count = count;
  }

  seenBy(nodeId: number, process: Process): GivenDestination {
    const store = memoryStore(this.files);
    const request = <T>(act: () => T | Promise<T>): Promise<T> => this.#request(nodeId, process, act);
    const entries = (): SeriesEntry[] => Array.from(this.backups.values(), ({ entry }) => entry);
    const locationOf = (entry: SeriesEntry): string => JSON.stringify(entry);
    return {
      store: {
        list: (folder) => request(async () => this.#answered(await store.list(folder))),
        async *read(path) {
          yield* await request(() => store.read(path));
        },
        put: (path, bytes) =>
          request(() => {
            this.#world.watcher.tell(nodeId, `archives ${path}`);
            return store.put(path, bytes);
          }),
        remove: (path) =>
          request(() => {
            this.#world.watcher.tell(nodeId, `removes ${path}`);
            this.#count('removed');
            return store.remove(path);
          }),
      },
      series: {
        list: () => request(() => entries().toSorted((a, b) => a.atMs - b.atMs || a.nodeId - b.nodeId)),
        locationOf,
        remove: (entry) => request(() => void this.backups.delete(locationOf(entry))),
        sweep: () => Promise.resolve(),
      },
      receive: async (location, backUp) => {
        const result = await backUp(new Writable({ write: (_piece, _encoding, done) => done() }));
        const entry = JSON.parse(location) as SeriesEntry;
        await request(() => {
          if (this.backups.has(location)) throw new GaiosError('CHECKPOINT_TARGET', 'it already exists');
          this.#world.watcher.tell(nodeId, `has made the backup ${location}`);
          this.#count(entry.isExtra === true ? 'extra backup' : 'backup');
          this.backups.set(location, { ...result, entry });
        });
        return result;
      },
    };
  }

  /** Sends names as S3 does, in a text that may break off, and reads it as a node does. */
  #answered(names: readonly string[]): readonly string[] {
    const keys = names.toSorted().map((name) => `<Key>${name}</Key>`);
    const xml = `<ListBucketResult><IsTruncated>false</IsTruncated>${keys.join('')}</ListBucketResult>`;
    const isCut = !this.isHealed && this.#random.chance(CHANCES.cutListing);
    const page = parsePage(isCut ? xml.slice(0, this.#random.between(0, xml.length)) : xml);
    if (isCut) this.#count('cut listing');
    if (page === undefined) throw new GaiosError('S3_FAILED', 'the answer was incomplete');
    // N7: a listing is whole, or fails.
    try {
      if (page.keys.length < names.length) violated('archive', 'a part of a listing was taken for the whole');
    } catch (error) {
      this.#world.watcher.fail(error);
    }
    return page.keys;
  }

  /**
   * Runs `act` as a request, with a delay and random faults. A request that was sent takes effect even if its process
   * dies meanwhile, or is told that it failed.
   */
  #request<T>(nodeId: number, process: Process, act: () => T | Promise<T>): Promise<T> {
    const { clock, nowMs } = this.#world;
    const random = this.#random;
    const happens = (fault: keyof typeof CHANCES): boolean => !this.isHealed && random.chance(CHANCES[fault]);
    if (!this.isHealed && random.chance(this.#outages.chance)) {
      const [who, forMs] = [random.pick([0, nodeId]), random.between(...this.#outages.ms)];
      this.#awayUntilMs.set(who, nowMs + forMs);
      this.#outages.begins?.(forMs);
    }
    const isAway = !this.isHealed && [0, nodeId].some((each) => nowMs < (this.#awayUntilMs.get(each) ?? 0));
    const delayMs = happens('hang') ? random.between(...HANG_MS) : random.between(...LATENCY_MS);
    return new Promise((resolve, reject) => {
      const fail = (error: unknown): void => process.enter(() => reject(error));
      const answer = async (): Promise<void> => {
        const result = await act();
        process.enter(() => resolve(result));
      };
      if (process.isDead) return;
      if (isAway || happens('lostAnswer'))
        clock.setTimer(LATENCY_MS[0], () => fail(new GaiosError('S3_FAILED', 'the destination is away')));
      if (!isAway) clock.setTimer(delayMs, () => void answer().catch(fail));
    });
  }
}
