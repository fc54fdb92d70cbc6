/**
 * The store's internal limits. Tests use smaller ones, to reach within a few commits what otherwise takes thousands.
 */

export interface EngineSizes {
  /**
   * Size at which a journal file is full if few groups are in it, bytes. Its contents then move into a segment and the
   * index. It is small so that the contents are still in the processor's cache.
   */
  readonly bufferBytesMin: number;
  /** Size of the pieces of memory in which frames are encoded, bytes. */
  readonly memoryBytes: number;
  /**
   * With many groups, a journal file is full only at this size for each group in it, bytes. Each group costs some rows
   * of the index per flush, however little it wrote.
   */
  readonly bufferBytesPerGroup: number;
  /**
   * A journal file is full only with this many commits, unless it has reached its largest size. A flush syncs SQLite's
   * files three times, however little it moves, and those syncs delay the syncs of the commits.
   */
  readonly bufferCommitsMin: number;
  /** If commits are at least this large on average, they are written directly into a segment, bytes. */
  readonly directBytesMin: number;
  /** A segment of this size gets no further buffers, bytes. */
  readonly segmentBytes: number;
  /** A segment is synced each time this much was appended, bytes. A larger sync would delay those of the commits. */
  readonly pieceBytes: number;
  /** About how many bytes of values are moved out of an old segment along with a small commit. */
  readonly moveBytesMax: number;
  /** Number of groups whose rows are written in one transaction, which takes one or two milliseconds. */
  readonly sliceGroupsMax: number;
  /** Commits that may be on their way to a slow disk at once, 1 to 255. Each occupies a thread (journal/sync-threads.ts). */
  readonly commitsAtOnceMax: number;
}

/**
 * The size of libuv's pool; 4 is its default. Operators raise it to get more commits in flight (docs/capacity.md),
 * although those use the pool only if no thread can be started.
 */
const poolThreads = Number(process.env['UV_THREADPOOL_SIZE']) || 4;

export const engineSizes: EngineSizes = {
  bufferBytesMin: 2 ** 20,
  memoryBytes: 2 ** 20,
  bufferBytesPerGroup: 2 ** 16,
  bufferCommitsMin: 512,
  directBytesMin: 96 * 2 ** 10,
  segmentBytes: 64 * 2 ** 20,
  pieceBytes: 2 ** 18,
  moveBytesMax: 2 ** 15,
  sliceGroupsMax: 64,
  commitsAtOnceMax: Math.max(1, Math.min(Math.floor(poolThreads / 2), 8)),
};
