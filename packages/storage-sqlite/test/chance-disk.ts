/**
 * A simulated disk. Its syncs in the pool end at random moments and in any order. It can tell what a power failure
 * would leave at any moment: of each file, what was synced, plus any part of what was written since. SQLite itself
 * syncs only while opening and closing, and those syncs are not seen here.
 */

import { existsSync, fstatSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { SeededRandom } from '@gaios/testkit';
import type { SyncCalls } from '../src/journal/sync.ts';
import { fileNames } from './folders.ts';

export type Files = Map<string, Buffer>;

interface Kept {
  readonly bytes: Buffer;
  /** Sequence number of the sync. */
  readonly since: number;
}

interface InFlightSync extends Kept {
  readonly name: string;
  readonly done: (error: Error | null) => void;
}

/** The smallest unit that a disk writes. */
const sectorBytes = 512;

export class ChanceDisk implements SyncCalls {
  readonly inFlight: InFlightSync[] = [];
  /** Whether the store should see a disk so slow that the pool waits for it. */
  isSlow = false;
  /** Probability that a sync fails. */
  failShare = 0;
  failures = 0;
  /** Called during each sync on the spot. */
  whileWaiting: () => void = () => {};
  /** Called for each sync of an opening, that is, before `begin`. */
  whileOpening: (name: string, path: string) => void = () => {};
  readonly #folder: string;
  readonly #random: SeededRandom;
  readonly #kept = new Map<string, Kept>();
  #nowMs = 0;
  #syncs = 0;

  constructor(folder: string, random: SeededRandom) {
    this.#folder = folder;
    this.#random = random;
  }

  readonly now = (descriptor: number): void => {
    const name = this.#nameOf(descriptor);
    if (this.#kept.size === 0) return this.whileOpening(name, join(this.#folder, name));
    this.whileWaiting();
    if (this.#fails()) throw ioError();
    this.#keep(name, { bytes: this.read(name), since: ++this.#syncs });
  };

  readonly later = (descriptor: number, done: (error: Error | null) => void): void => {
    const name = this.#nameOf(descriptor);
    this.inFlight.push({ name, bytes: this.read(name), since: ++this.#syncs, done });
  };

  readonly nowMs = (): number => (this.#nowMs += this.isSlow ? 10 : 0.3);

  /** Ends a random sync that is in flight. It may also have covered what was written since it began. */
  answer(): void {
    const [sync] = this.inFlight.splice(this.#random.below(this.inFlight.length), 1);
    if (sync === undefined) return;
    if (this.#fails()) return sync.done(ioError());
    const isThere = existsSync(join(this.#folder, sync.name));
    const isMore = isThere && this.#random.chance(0.5);
    this.#keep(sync.name, isMore ? { ...sync, bytes: this.read(sync.name) } : sync);
    sync.done(null);
  }

  /** Call it after an opening, with the files before it. The disk may not know yet that the journal files are empty. */
  begin(before: Files): void {
    for (const name of fileNames(this.#folder)) {
      const old = name.startsWith('gaios.journal') ? before.get(name) : undefined;
      const bytes = old !== undefined && this.#random.chance(0.5) ? old : this.read(name);
      this.#kept.set(name, { bytes, since: 0 });
    }
  }

  /** The files as the kernel has them. */
  files(): Files {
    return new Map(fileNames(this.#folder).map((name) => [name, this.read(name)]));
  }

  afterPowerFailure(): Files {
    const random = this.#random;
    const share = random.chance(0.5) ? undefined : [0, 0.1, 0.5, 0.9, 1][random.below(5)];
    // The removal of a segment may not have reached the disk.
    const removed = [...this.#kept].filter(([name]) => !existsSync(join(this.#folder, name)));
    const back = removed.filter(([name]) => name.startsWith('gaios.segment-') && random.chance(0.5));
    return new Map([
      ...back.map(([name, { bytes }]): [string, Buffer] => [name, bytes]),
      ...fileNames(this.#folder).map((name): [string, Buffer] => {
        // The name of a new segment is durable even if its contents are not.
        const kept = this.#kept.get(name)?.bytes ?? Buffer.alloc(0);
        return [name, mixed(random, kept, this.read(name), share ?? random.below(3) / 2)];
      }),
    ]);
  }

  read(name: string): Buffer {
    return readFileSync(join(this.#folder, name));
  }

  #fails(): boolean {
    if (!this.#random.chance(this.failShare)) return false;
    this.failures++;
    return true;
  }

  #keep(name: string, kept: Kept): void {
    if (kept.since > (this.#kept.get(name)?.since ?? -1)) this.#kept.set(name, kept);
  }

  /** Looked up each time, since descriptors of segments come and go. */
  #nameOf(descriptor: number): string {
    const { ino } = fstatSync(descriptor);
    return fileNames(this.#folder).find((each) => statSync(join(this.#folder, each)).ino === ino)!;
  }
}

/** `share`: how much of what was not synced reached the disk. */
export function mixed(random: SeededRandom, kept: Buffer, written: Buffer, share: number): Buffer {
  if (share === 0) return kept;
  if (share === 1) return written;
  if (written.length === 0) return random.chance(0.5) ? kept : written;
  const length = random.chance(0.5) ? kept.length : written.length;
  const bytes = Buffer.alloc(length);
  kept.copy(bytes);
  for (let at = 0; at < written.length; at += sectorBytes) {
    if (random.chance(share)) written.copy(bytes, at, at, at + sectorBytes);
  }
  return bytes;
}

const ioError = (): Error => Object.assign(new Error('the disk does not answer'), { code: 'EIO' });
