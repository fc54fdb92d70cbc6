/**
 * Runs a random schedule against the store and a naive model: commits of every kind, purges, syncs that end at any moment or
 * fail, crashes, power failures and closings. Throws at the first difference.
 */

import { existsSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import type { GroupMeta, GroupWrite, LogRecord } from '@gaios/sm-base';
import { SeededRandom } from '@gaios/testkit';
import { Engine } from '../src/engine/engine.ts';
import type { EngineOptions } from '../src/engine/engine.ts';
import { instanceMax } from '../src/tables/schema.ts';
import { engineSizes } from '../src/base/sizes.ts';
import type { EngineSizes } from '../src/base/sizes.ts';
import { ChanceDisk } from './chance-disk.ts';
import type { Files } from './chance-disk.ts';
import { removeFolder, temporaryFolder } from './folders.ts';
import { untouchedMs, watchOpening } from './opening-watch.ts';

const pageBytes = 512;
const largeBytes = 8192;
const groupCount = 5;

/** The expected contents, as one text for each group and one for the node. */
class Model {
  readonly metas = new Map<number, string>();
  readonly logs = new Map<number, Map<number, string>>();
  node = '';

  after(writes: readonly GroupWrite[], node: Uint8Array | undefined): Model {
    const next = new Model();
    next.node = node ? hex(node) : this.node;
    for (const [groupIdx, meta] of this.metas) next.metas.set(groupIdx, meta);
    for (const [groupIdx, log] of this.logs) next.logs.set(groupIdx, new Map(log));
    for (const write of writes) next.#apply(write);
    return next;
  }

  get text(): string {
    const groups = Array.from({ length: groupCount }, (_, groupIdx) => {
      const log = [...(this.logs.get(groupIdx) ?? [])].toSorted(([a], [b]) => a - b);
      return [`group ${groupIdx} ${this.metas.get(groupIdx) ?? '-'}`, ...log.map(([, text]) => text)];
    });
    return [`node ${this.node}`, ...groups.flat()].join('\n');
  }

  #apply({ groupIdx, drop, meta, records = [], deleteBelow = 0 }: GroupWrite): void {
    if (drop) {
      this.metas.delete(groupIdx);
      this.logs.delete(groupIdx);
    }
    if (meta) this.metas.set(groupIdx, textOfMeta(meta));
    const log = this.logs.get(groupIdx) ?? new Map<number, string>();
    this.logs.set(groupIdx, log);
    for (const record of records) log.set(record.instanceId, textOf(record));
    for (const id of log.keys()) if (id < deleteBelow) log.delete(id);
  }
}

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

const textOf = ({ instanceId, ballot, chosen, value }: LogRecord): string =>
  `${instanceId} ${ballot} ${chosen} ${value.length} ${crc32(value)}`;

const textOfMeta = (meta: GroupMeta): string =>
  `${meta.promised} ${meta.promisedTo} ${meta.chosenUpTo} ${meta.checksum} ${meta.minChosen} ${hex(meta.configuration)}`;

/** Read in small pages, so that some end where an extent or the memtable begins or ends. */
function inPages(engine: Engine, groupIdx: number): LogRecord[] {
  const found: LogRecord[] = [];
  for (let from = 1; ;) {
    const page = engine.read({ groupIdx, from, to: instanceMax, bytesMax: 1000 });
    const last = page.at(-1);
    if (last === undefined) return found;
    found.push(...page);
    from = last.instanceId + 1;
  }
}

function textIn(engine: Engine): string {
  const metas = new Map(engine.groups().map(({ groupIdx, meta }) => [groupIdx, textOfMeta(meta)]));
  const groups = Array.from({ length: groupCount }, (_, groupIdx) => [
    `group ${groupIdx} ${metas.get(groupIdx) ?? '-'}`,
    ...inPages(engine, groupIdx).map(textOf),
  ]);
  return [`node ${hex(engine.nodeRecord())}`, ...groups.flat()].join('\n');
}

const differenceOf = (found: string, expected: readonly string[]): string =>
  expected
    .map((text) => {
      const [there, wanted] = [new Set(found.split('\n')), new Set(text.split('\n'))];
      const missing = [...wanted].filter((line) => !there.has(line));
      const more = [...there].filter((line) => !wanted.has(line));
      return `missing: ${missing.slice(0, 5).join('; ')} (${missing.length}) more: ${more.slice(0, 5).join('; ')} (${more.length})`;
    })
    .join('\n or ');

/** How the previous process ended. */
interface Crash {
  /** What a power failure would leave. After a mere kill, the kernel has more in memory. */
  readonly onDisk: Files;
  /** See opening-watch.ts. */
  readonly isForgotten: boolean;
}

export interface ScheduleOptions {
  readonly seed: number;
  readonly steps: number;
  /** Probability that the state after a crash is opened and checked, at each opportunity. */
  readonly imageShare: number;
  /** Probability that a purge begins, at each step. Default 0. */
  readonly purgeShare?: number;
  /** Counts the situations that occurred. */
  readonly met?: Map<string, number>;
}

export function runSchedule(options: ScheduleOptions): void {
  const schedule = new Schedule(options);
  try {
    schedule.run();
  } finally {
    schedule.end();
  }
}

class Schedule {
  readonly #steps: number;
  readonly #imageShare: number;
  readonly #purgeShare: number;
  readonly #met: Map<string, number>;
  readonly #random: SeededRandom;
  readonly #options: Omit<EngineOptions, 'dataDir'>;
  readonly #sizes: EngineSizes;
  readonly #largeShare: number;
  readonly #failShare: number;
  readonly #answerShare: number;
  #folder = temporaryFolder();
  #disk: ChanceDisk;
  #engine: Engine;
  /** The acknowledged state. `#next` has the state after each later commit, which is in flight or failed. */
  #model = new Model();
  #next: Model[] = [];
  /** Number of commits in `#next` that are in flight. */
  #inFlight = 0;
  #round = 0;
  #imaging = false;
  #isMaintaining = false;
  #isOpen = true;
  /** The values that were written, and are long enough to search for, by the line that the model has of them. */
  readonly #values = new Map<string, Uint8Array>();
  /** While a purge is under way: the values that were deleted or replaced before it. */
  #toErase: readonly Uint8Array[] | undefined;

  constructor({ seed, steps, imageShare, purgeShare = 0, met = new Map() }: ScheduleOptions) {
    this.#random = new SeededRandom(seed);
    this.#steps = steps;
    this.#imageShare = imageShare;
    this.#purgeShare = purgeShare;
    this.#met = met;
    const random = this.#random;
    this.#options = {
      nodeId: 3,
      synchronous: 'full',
      newStorageId: 'ab'.repeat(16),
      pageBytes,
      fileBytesMax: undefined,
      journalBytesMax: random.pick([3000, 20_000, 60_000, 200_000]),
      ifDamaged: 'refuse',
    };
    this.#sizes = {
      ...engineSizes,
      bufferBytesMin: random.pick([1000, 10_000, 40_000]),
      bufferBytesPerGroup: random.pick([100, 4000]),
      bufferCommitsMin: random.pick([1, 1, 20]),
      directBytesMin: random.pick([200, 1000, 4000, Infinity]),
      segmentBytes: random.pick([5000, 50_000, 500_000]),
      pieceBytes: random.pick([1000, 4096, 100_000]),
      moveBytesMax: random.pick([100, 5000]),
      sliceGroupsMax: random.pick([1, 2, 100]),
      commitsAtOnceMax: random.pick([1, 2, 3, 8]),
      memoryBytes: random.pick([1000, 4096, 2 ** 20]),
    };
    this.#largeShare = random.pick([0, 0.02, 0.1, 0.4]);
    this.#answerShare = random.pick([0.05, 0.2, 0.5]);
    this.#failShare = random.chance(0.4) ? 0.03 : 0;
    [this.#disk, this.#engine] = this.#open(new Map());
  }

  run(): void {
    for (let step = 0; step < this.#steps; step++) this.#step();
    this.#settle();
    this.#reopen();
    this.#check(this.#engine);
  }

  end(): void {
    if (this.#isOpen) this.#engine.close();
    removeFolder(this.#folder);
  }

  #step(): void {
    const random = this.#random;
    if (random.chance(0.1)) this.#disk.isSlow = random.chance(0.5);
    if (random.chance(0.8)) this.#commit();
    if (random.chance(0.3)) this.#check(this.#engine, [this.#model]);
    if (!this.#hasFailed) {
      for (let times = random.below(4); times > 0 && !this.#hasFailed; times--) this.#maintain();
    }
    if (this.#toErase !== undefined || (this.#purgeShare > 0 && random.chance(this.#purgeShare)))
      this.#purge();
    while (this.#disk.inFlight.length > 0 && random.chance(this.#answerShare)) this.#answer();
    if (this.#hasFailed || random.chance(0.03)) this.#leave();
  }

  get #hasFailed(): boolean {
    return this.#disk.failures > 0;
  }

  #maintain(): void {
    this.#isMaintaining = true;
    this.#engine.maintain();
    this.#isMaintaining = false;
    this.#image('maintained');
  }

  /** Does some steps of a purge. At its end, no file may have what was deleted before it. */
  #purge(): void {
    this.#settle();
    const { text } = this.#model;
    this.#toErase ??= [...this.#values].flatMap(([line, value]) => (text.includes(line) ? [] : [value]));
    let progress = 'more';
    this.#isMaintaining = true;
    try {
      for (let steps = this.#random.below(8); steps > 0 && progress === 'more' && !this.#hasFailed; steps--) {
        progress = this.#engine.purge();
        this.#image('purging');
      }
    } catch (error) {
      this.#failed(error);
    }
    this.#isMaintaining = false;
    if (progress === 'more') return;
    if (progress !== 'done') throw new Error(`the purge has ended with ${progress}`);
    for (const [name, bytes] of this.#disk.files())
      if (this.#toErase.some((value) => bytes.includes(value))) throw new Error(`${name} has a purged value`);
    if (this.#toErase.length > 0) this.#count('purged');
    this.#toErase = undefined;
  }

  #answer(): void {
    this.#disk.answer();
    this.#image('answered');
  }

  #commit(): void {
    const random = this.#random;
    const isWaitedFor = random.chance(0.25);
    const roomFor = (): number => (isWaitedFor ? 1 : this.#engine.commitsAtOnce);
    while (this.#inFlight > 0 && this.#inFlight >= roomFor()) {
      this.#image('waiting');
      if (random.chance(0.02)) return this.#leave(false);
      this.#answer();
    }
    if (this.#hasFailed) return;
    if (this.#inFlight > 0) this.#count('several at once');
    const round = this.#round++;
    const writes = Array.from({ length: random.below(6) }, () => this.#write(round));
    for (const record of writes.flatMap(({ records = [] }) => records))
      if (record.value.length >= 16) this.#values.set(textOf(record), record.value.subarray(0, 16));
    const node = random.chance(0.1) ? random.bytes(20) : undefined;
    const next = (this.#next.at(-1) ?? this.#model).after(writes, node);
    this.#next.push(next);
    try {
      if (isWaitedFor) {
        this.#engine.commit(writes, node);
        this.#acknowledged(next);
      } else this.#commitThen(writes, node, next);
    } catch (error) {
      this.#failed(error);
    }
  }

  #commitThen(writes: GroupWrite[], node: Uint8Array | undefined, next: Model): void {
    const engine = this.#engine;
    this.#inFlight++;
    engine.commitThen(writes, node, (failure) => {
      if (engine !== this.#engine) return; // that process is dead
      this.#inFlight--;
      if (failure === undefined) this.#acknowledged(next);
      else this.#failed(failure);
    });
    if (this.#inFlight > 0) this.#count('waited in the pool');
  }

  #acknowledged(next: Model): void {
    if (this.#next.shift() !== next) throw new Error('acknowledged out of order');
    this.#model = next;
    this.#image('committed');
  }

  #failed(error: unknown): void {
    if (!this.#hasFailed) throw error;
    this.#count('failed');
    if (this.#random.chance(0.5)) this.#engine.maintain();
    this.#check(this.#engine, [this.#model]);
  }

  /** Waits for all commits, as a caller does before closing. */
  #settle(): void {
    while (this.#inFlight > 0) this.#answer();
  }

  /** Ends the process. The next one finds the folder as a closing, a crash or a power failure leaves it. */
  #leave(mayClose = true): void {
    const random = this.#random;
    this.#count('left');
    if (mayClose && random.chance(0.4)) {
      this.#count('closed');
      this.#settle();
      if (this.#hasFailed && random.chance(0.5)) this.#closeAndFail();
      else this.#reopen();
      return;
    }
    const onDisk = this.#disk.afterPowerFailure();
    const files = random.chance(0.5) ? this.#disk.files() : onDisk;
    const isForgotten = this.#hasFailed;
    this.#close();
    this.#beginWith(files, { onDisk, isForgotten });
  }

  /**
   * Simulates a power failure after the store was closed. If SQLite copied its log while closing, it synced the copy,
   * but this disk did not see that.
   */
  #closeAndFail(): void {
    this.#close();
    if (existsSync(join(this.#folder, 'gaios.db-wal'))) this.#beginWith(this.#disk.afterPowerFailure());
    else this.#begin(new Map());
  }

  #beginWith(files: Files, crash?: Crash): void {
    removeFolder(this.#folder);
    this.#folder = temporaryFolder();
    lay(this.#folder, files);
    this.#begin(files, crash);
  }

  #reopen(): void {
    this.#close();
    this.#begin(new Map());
  }

  #close(): void {
    this.#imaging = true; // no checks while closing, since the state was checked before
    this.#isOpen = false;
    this.#engine.close();
    this.#imaging = false;
  }

  #begin(before: Files, crash?: Crash): void {
    [this.#disk, this.#engine] = this.#open(before, crash);
    if (this.#toErase !== undefined) this.#count('left within a purge');
    this.#toErase = undefined;
    this.#isOpen = true;
    this.#inFlight = 0;
    this.#model = this.#reached(this.#check(this.#engine));
    this.#next = [];
  }

  #open(before: Files, crash?: Crash): [ChanceDisk, Engine] {
    const disk = new ChanceDisk(this.#folder, this.#random);
    const options = { ...this.#options, dataDir: this.#folder };
    const open = (): Engine => Engine.open(options, disk, this.#sizes);
    const engine = crash === undefined ? open() : this.#openWatched(disk, crash, open);
    disk.begin(before);
    disk.failShare = this.#failShare;
    disk.whileWaiting = () => this.#image(this.#isMaintaining ? 'maintaining' : 'waited for');
    return [disk, engine];
  }

  #openWatched(disk: ChanceDisk, { onDisk, isForgotten }: Crash, open: () => Engine): Engine {
    const look = (when: string, files: Files): void => {
      this.#count('crashed in an opening');
      this.#look(`in an opening, ${when}`, files);
    };
    const end = watchOpening({ disk, random: this.#random, before: onDisk, isForgotten, look });
    try {
      return open();
    } finally {
      end();
    }
  }

  /** Opens and checks what a crash at this moment would leave. */
  #image(when: string): void {
    // Checked more often, because these moments are rare and of many kinds.
    const times = when === 'maintaining' ? 5 : 1;
    if (this.#imaging || !this.#random.chance(times * this.#imageShare)) return;
    const kinds = this.#disk.inFlight.map(({ name }) => name.replace(/-\d+$/, ''));
    for (const kind of new Set(kinds)) this.#count(`${kind} is in flight`);
    if (kinds.length === 0) this.#count('nothing is in flight');
    this.#look(when, this.#random.chance(0.2) ? this.#disk.files() : this.#disk.afterPowerFailure());
  }

  #look(when: string, files: Files): void {
    this.#imaging = true;
    const folder = temporaryFolder();
    try {
      lay(folder, files);
      this.#openImage(folder);
    } catch (error) {
      throw new Error(`${when}, commit ${this.#round}: ${String(error)}`, { cause: error });
    } finally {
      removeFolder(folder);
      this.#imaging = false;
    }
  }

  #openImage(dataDir: string): void {
    const options = { ...this.#options, dataDir, synchronous: 'off' } as const;
    const engine = Engine.open(options, undefined, this.#sizes);
    let expected = '';
    try {
      expected = this.#check(engine);
      if (this.#random.chance(0.7)) return;
      for (let times = this.#random.below(20); times > 0; times--) engine.maintain();
      this.#check(engine, [expected]);
      const writes = [this.#write(this.#round)];
      engine.commit(writes);
      expected = this.#reached(expected).after(writes, undefined).text;
      this.#check(engine, [expected]);
    } finally {
      engine.close();
    }
    const again = Engine.open(options, undefined, this.#sizes);
    try {
      this.#check(again, [expected]);
    } finally {
      again.close();
    }
  }

  #check(engine: Engine, expected: readonly (Model | string)[] = this.#possible): string {
    const found = textIn(engine);
    const texts = expected.map((each) => (typeof each === 'string' ? each : each.text));
    if (!texts.includes(found)) throw new Error(`not what was stored: ${differenceOf(found, texts)}`);
    return found;
  }

  get #possible(): Model[] {
    return [this.#model, ...this.#next];
  }

  #reached(text: string): Model {
    return this.#possible.find((model) => model.text === text)!;
  }

  #write(round: number): GroupWrite {
    const random = this.#random;
    const base = Math.floor(round / 2);
    // Some instances are far apart, as only a learner writes them.
    const distance = random.chance(0.1) ? 2 ** random.below(40) : 1;
    const records = Array.from({ length: random.below(6) }, () => ({
      instanceId: 1 + base + random.below(20) * distance,
      ballot: random.nextInteger(),
      chosen: random.chance(0.3),
      value: random.bytes(
        random.chance(this.#largeShare)
          ? largeBytes + random.below(9000)
          : Math.max(0, random.below(250) - 50),
      ),
    }));
    return {
      groupIdx: random.below(groupCount),
      ...(random.chance(0.03) ? { drop: true } : {}),
      records,
      ...(random.chance(0.7) ? { meta: metaOf(random) } : {}),
      ...(random.chance(0.2) ? { deleteBelow: Math.max(0, base - 5 + random.below(20)) } : {}),
    };
  }

  #count(what: string): void {
    this.#met.set(what, (this.#met.get(what) ?? 0) + 1);
  }
}

function metaOf(random: SeededRandom): GroupMeta {
  return {
    promised: random.nextInteger(),
    promisedTo: random.pick(['', 'ab', 'cd'.repeat(random.below(16))]),
    chosenUpTo: random.below(1000),
    checksum: random.below(2 ** 32),
    minChosen: random.below(1000),
    configuration: new Uint8Array(random.below(3)).fill(7),
  };
}

function lay(folder: string, files: Files): void {
  for (const [name, bytes] of files) {
    writeFileSync(join(folder, name), bytes);
    utimesSync(join(folder, name), untouchedMs / 1000, untouchedMs / 1000);
  }
}
