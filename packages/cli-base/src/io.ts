/** Everything that a command uses of its process: output, environment, signals. Tests pass their own. */

import { once, setMaxListeners } from 'node:events';
import { closeSync, fstatSync, writeFileSync, writeSync } from 'node:fs';
import { isatty } from 'node:tty';
import { Writable, type Readable } from 'node:stream';
import { printable } from '@gaios/sm-base';

export interface CliIo {
  /** Results: tables or JSON. */
  out(text: string): void;
  /** For long output: waits until the reader of `out` has caught up. Resolves with false if it has left. */
  drained?(): Promise<boolean>;
  /** Standard input and output for bytes. Undefined: it is a terminal. */
  input?(): Readable | undefined;
  output?(): Writable | undefined;
  /** Progress and errors. */
  err(text: string): void;
  /** Whether `err` writes to a terminal. */
  readonly isTerminal: boolean;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Aborted by the first Ctrl-C, SIGTERM or SIGHUP. The reason is the name of the signal. */
  readonly signal: AbortSignal;
  /** Calls the listener in place of what the signal would do. Returns a function that ends this. */
  onSignal?(name: NodeJS.Signals, listener: () => void): () => void;
}

/** Only the real process has this. A node that runs in it writes its log by itself. */
interface ServerIo extends CliIo {
  /** From now on, output that cannot be written is lost, and does not end the process. */
  readonly becomeServer: () => void;
}

export const isServerIo = (io: CliIo): io is ServerIo => 'becomeServer' in io;

const printableLines = (text: string): string => text.split('\n').map(printable).join('\n');

/**
 * Lets no control character reach the terminal, whichever command prints it, except for line feeds and the carriage
 * return with which a progress bar begins. A command passes text from outside through `printable`, which keeps it on
 * its line.
 */
export const textOnly = (io: CliIo): CliIo => ({
  out: (text) => io.out(printableLines(text)),
  err: (text) =>
    io.err(
      io.isTerminal && text.startsWith('\r') ? `\r${printableLines(text.slice(1))}` : printableLines(text),
    ),
  drained: () => io.drained?.() ?? Promise.resolve(true),
  input: () => io.input?.(),
  output: () => io.output?.(),
  isTerminal: io.isTerminal,
  env: io.env,
  signal: io.signal,
  onSignal: (name, listener) => io.onSignal?.(name, listener) ?? (() => {}),
  ...(isServerIo(io) && { becomeServer: io.becomeServer }),
});

/**
 * Standard output, if it is a file. When the disk fills up, a write takes what fits and reports no error, and
 * `process.stdout` ignores that. If that write is the last, nothing would show that the end of the output is missing.
 */
const fileOutput = (signal: AbortSignal): Pick<CliIo, 'out' | 'output'> => {
  let isCut = false;
  process.on('exit', (code) => {
    // A server that is told to stop does not fail for a line of its log.
    if (!isCut || code !== 0 || signal.aborted) return;
    process.stderr.write('error: the output is incomplete, since its file could not grow\n');
    process.exitCode = 1;
  });
  const stream = new Writable({
    write: (bytes: Buffer, _encoding, done) => {
      try {
        writeFileSync(1, bytes);
      } catch (error) {
        return done(error as Error);
      }
      done();
    },
  });
  // Who writes bytes sees each failed write, and reports it.
  stream.on('error', () => {});
  return {
    out: (text) => {
      try {
        if (writeSync(1, text) < Buffer.byteLength(text)) isCut = true;
      } catch {
        // Nothing was written. The stream reports the failure.
        process.stdout.write(text);
      }
    },
    output: () => stream,
  };
};

/**
 * Under `npm start` or `npx`, one Ctrl-C arrives twice within this time, ms: the terminal sends it to every process, and
 * npm passes its own on.
 */
export const SAME_SIGNAL_MS = 500;

export const processIo = (): ServerIo & { readonly isServer: () => boolean } => {
  let isServer = false;
  const stop = new AbortController();
  // Each request under way listens to it, and Node.js would take the eleventh listener for a leak.
  setMaxListeners(0, stop.signal);
  // A later signal ends the process, since the handler is gone by then. SIGTERM still waits for a node's hand-over.
  for (const name of ['SIGINT', 'SIGTERM'] as const) {
    const abort = (): void => {
      // A listener would keep Ctrl-C from ending a blocked process, so it stays only where the signal may come again.
      if (process.env['npm_execpath'] !== undefined) {
        const ignore = (): void => {};
        process.once(name, ignore);
        setTimeout(() => process.off(name, ignore), SAME_SIGNAL_MS).unref();
      }
      process.off(name, abort);
      stop.abort(name);
    };
    process.on(name, abort);
  }
  // A terminal that closes may send this twice, and takes no more output.
  process.on('SIGHUP', () => stop.abort('SIGHUP'));
  const terminals = [0, 1, 2].filter(isatty);
  // At its exit Node.js restores the modes of each terminal that is still open, and aborts if that has hung up.
  process.on('exit', () => terminals.filter((each) => !isatty(each)).forEach((each) => closeSync(each)));
  // The reader of a pipe may close it early (`| head`, `| grep -q`). The command still finishes, and does not fail.
  let isOutClosed = false;
  // Who writes bytes sees each failed write, and reports it.
  let writesBytes = false;
  for (const stream of [process.stdout, process.stderr]) {
    stream.on('error', (error: NodeJS.ErrnoException) => {
      const hasHungUp = error.code === 'EIO' && stream.isTTY;
      if (error.code !== 'EPIPE' && !hasHungUp && !writesBytes && !isServer) throw error;
      if (stream === process.stdout) isOutClosed = true;
    });
  }
  return {
    out: (text) => void process.stdout.write(text),
    err: (text) => void process.stderr.write(text),
    drained: async () => {
      if (!isOutClosed && process.stdout.writableNeedDrain)
        await once(process.stdout, 'drain', { signal: stop.signal }).catch(() =>
          stop.signal.throwIfAborted(),
        );
      return !isOutClosed;
    },
    input: () => (process.stdin.isTTY ? undefined : process.stdin),
    output: () => {
      writesBytes = true;
      return process.stdout.isTTY ? undefined : process.stdout;
    },
    // After a plain `fstat` of a pipe, the imports of Node.js 20 stop resolving symbolic links.
    ...(fstatSync(1, { bigint: true }).isFile() && fileOutput(stop.signal)),
    becomeServer: () => void (isServer = true),
    isServer: () => isServer,
    isTerminal: process.stderr.isTTY,
    env: process.env,
    signal: stop.signal,
    onSignal: (name, listener) => {
      process.on(name, listener);
      return () => void process.off(name, listener);
    },
  };
};
