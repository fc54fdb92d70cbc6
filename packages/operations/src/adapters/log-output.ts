/**
 * Writes log lines to standard output, and never waits or throws. While the output takes nothing, because its reader has
 * stopped or its volume is full, lines wait in memory. Beyond a bound they are dropped, and a later line says how many.
 */

import { fstatSync, write, writeSync } from 'node:fs';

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
const writeNow = (bytes: Buffer): number => {
  try {
    return writeSync(1, bytes);
  } catch {
    return 0;
  }
};

/**
 * A file cannot be told not to block, so libuv's pool writes it. A process that exits writes the lines that have come since
 * that write began.
 */
const toFile = (): WriteSome => {
  let later = (): readonly Buffer[] => [];
  process.on('exit', () => writeNow(Buffer.concat(later())));
  return (lines, done) => {
    const count = lines.length;
    later = () => lines.slice(count);
    write(1, Buffer.concat(lines), (error, bytes) => {
      later = () => lines;
      done(error === null ? bytes : 0);
    });
  };
};

/** Node.js has no public way to do this. A stream without a handle, such as that of /dev/null, does not block. */
const setBlocking = (stream: object, blocks: boolean): void =>
  (Reflect.get(stream, '_handle') as { setBlocking?(blocks: boolean): void } | undefined)?.setBlocking?.(
    blocks,
  );

/**
 * A child process that inherits a pipe makes it block, for this process as well. So each write first undoes that. Lines are
 * written one by one, because a pipe does not mix a short write with that of another process.
 */
const toStream: WriteSome = ([line], done) => {
  const { stdout, stderr } = process;
  setBlocking(stdout, false);
  // The watchdog writes there before it ends the process.
  if (!stderr.isTTY) setBlocking(stderr, false);
  const bytes = writeNow(line as Buffer);
  // Node.js expects a terminal to block.
  if (stdout.isTTY) setBlocking(stdout, true);
  done(bytes);
};

/**
 * `bigint` avoids a bug of Node.js 20: after a plain `fstat` of a pipe, imports stop resolving symbolic links. A package that
 * pnpm has installed is then loaded twice.
 */
export const standardOutput = (): WriteSome =>
  fstatSync(1, { bigint: true }).isFile() ? toFile() : toStream;
