/**
 * Writes log lines to standard output, and never throws or waits for a reader. While the output takes nothing, because its reader has
 * stopped or its volume is full, lines wait in memory. Beyond a bound they are dropped, and a later line says how many.
 *
 * A line is written at once where that cannot block, because the last lines before a hang or a kill are those that explain it.
 * The flags of the descriptor stay as they are: child processes share them, and most programs fail if their output does not block.
 */

import { closeSync, constants, fstatSync, openSync, readFileSync, write, writeSync } from 'node:fs';
import { setTimeout } from 'node:timers';

/** The most bytes that wait. */
const QUEUE_BYTES = 1024 * 1024;
/** The time until the next attempt after a write has failed, ms. */
const RETRY_MS = 50;
/** A process that has nothing else to do waits for this many attempts, so that a slow reader gets its last lines. */
const LAST_ATTEMPTS = 20;

/** Writes the beginning of the lines, and calls back with the number of bytes that it has written, at once or later. */
export type WriteSome = (lines: readonly Buffer[], done: (bytes: number) => void) => void;

export class LogOutput {
  readonly #writeSome: WriteSome;
  readonly #onDropped: (count: number) => void;
  /** The first line may be the rest of one that is partly written. */
  readonly #lines: Buffer[] = [];
  #bytes = 0;
  #dropped = 0;
  #failures = 0;
  #isWriting = false;
  #retry: NodeJS.Timeout | undefined;

  /** `onDropped` is called when the output has caught up, and may write a line. */
  constructor(writeSome: WriteSome, onDropped: (count: number) => void) {
    this.#writeSome = writeSome;
    this.#onDropped = onDropped;
  }

  write(line: string): void {
    // Once lines are dropped, all are until the output has caught up. So the gap is where the log says that it is.
    if (this.#dropped > 0 || this.#bytes >= QUEUE_BYTES) this.#dropped++;
    else {
      const bytes = Buffer.from(line);
      this.#lines.push(bytes);
      this.#bytes += bytes.length;
    }
    this.#flush();
  }

  #flush(): void {
    const flush = { isAtOnce: true, goesOn: true };
    while (flush.goesOn && !this.#isWriting && this.#lines.length > 0) {
      this.#isWriting = true;
      this.#writeSome(this.#lines, (bytes) => {
        this.#isWriting = false;
        flush.goesOn = this.#wrote(bytes);
        if (flush.goesOn && !flush.isAtOnce) this.#flush();
      });
    }
    flush.isAtOnce = false;
  }

  /** Returns whether the output has taken anything. */
  #wrote(bytes: number): boolean {
    if (bytes === 0) {
      this.#retryLater();
      return false;
    }
    this.#failures = 0;
    this.#bytes -= bytes;
    for (let rest = bytes; rest > 0;) {
      const line = this.#lines.shift() as Buffer;
      if (rest < line.length) this.#lines.unshift(line.subarray(rest));
      rest -= line.length;
    }
    const dropped = this.#dropped;
    if (dropped === 0 || this.#lines.length > 0) return true;
    this.#dropped = 0;
    this.#onDropped(dropped);
    return true;
  }

  #retryLater(): void {
    if (this.#retry !== undefined) return;
    this.#retry = setTimeout(() => {
      this.#retry = undefined;
      this.#flush();
    }, RETRY_MS);
    if (++this.#failures > LAST_ATTEMPTS) this.#retry.unref();
  }
}

/** Returns 0 if the write fails. */
const writeNow = (fd: number, bytes: Buffer): number => {
  try {
    return writeSync(fd, bytes);
  } catch {
    return 0;
  }
};

const toFile: WriteSome = (lines, done) => done(writeNow(1, Buffer.concat(lines)));

/** Linux can open a pipe or a terminal again, with flags of its own. It cannot do that for a socket. */
const reopen = (): number | undefined => {
  try {
    return openSync('/proc/self/fd/1', constants.O_WRONLY | constants.O_NONBLOCK | constants.O_NOCTTY);
  } catch {
    return undefined;
  }
};

/** Whether a write is known to block if the output is full. A child process that inherits the output makes it so. */
const isBlocking = (): boolean => {
  try {
    const flags = /^flags:\s*(\d+)/m.exec(readFileSync('/proc/self/fdinfo/1', 'latin1'))?.[1];
    return flags !== undefined && (Number.parseInt(flags, 8) & constants.O_NONBLOCK) === 0;
  } catch {
    return false;
  }
};

/**
 * Lines are written one by one, because a pipe does not mix a short write with that of another process. A write that might
 * block is left to libuv's pool.
 */
const toStream = (): WriteSome => {
  let queued: readonly Buffer[] = [];
  const writeRest = (): void => {
    // The line in the pool goes first, and an exiting process gets no callback.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_MS);
    for (const line of queued.slice(1)) writeNow(1, line);
  };
  return (lines, done) => {
    const [line, own] = [lines[0] as Buffer, reopen()];
    if (own !== undefined || !isBlocking()) {
      const bytes = writeNow(own ?? 1, line);
      if (own !== undefined) closeSync(own);
      return done(bytes);
    }
    queued = lines;
    process.on('exit', writeRest);
    write(1, line, (error, bytes) => {
      process.off('exit', writeRest);
      done(error === null ? bytes : 0);
    });
  };
};

export const standardOutput = (): WriteSome => {
  // `bigint` avoids a bug of Node.js 20: after a plain `fstat` of a pipe, imports stop resolving symbolic links. A package that
  // pnpm has installed is then loaded twice.
  if (fstatSync(1, { bigint: true }).isFile()) return toFile;
  const own = reopen();
  // Node.js makes the output non-blocking when it opens this stream. That must happen now, before a child shares the output.
  if (own === undefined) void process.stdout;
  else closeSync(own);
  return toStream();
};
