/** What the commands share whose work grows with the data: `--timeout`, and the lines that show the node's progress. */

import { printable } from '@gaios/sm-base';
import { Option } from 'commander';
import type { CliIo } from '../io.ts';
import { seconds } from '../parse.ts';
import type { PostOptions } from './client.ts';
import type { AdminFlags } from './options.ts';

export interface LongFlags extends AdminFlags {
  /** ms. */
  readonly timeout?: number;
}

/** The least time between two reports on a terminal, and in a log, ms. */
const SAY_EVERY_MS = { terminal: 1_500, log: 10_000 };

export const longTimeoutOption = (what: string, idleMs: number): Option =>
  new Option('--timeout <seconds>', `${what} (default: ${idleMs / 1000} without progress)`).argParser(
    seconds,
  );

export const longCall = (
  { timeout, json }: LongFlags,
  io: CliIo,
  idleMs: number,
): Required<Omit<PostOptions, 'onProgress'>> => {
  const everyMs = SAY_EVERY_MS[io.isTerminal ? 'terminal' : 'log'];
  let saidMs = performance.now();
  return {
    signal: io.signal,
    timeoutMs: timeout ?? idleMs,
    byProgress: timeout === undefined,
    onUnderWay: (operations) => {
      if (json || operations.length === 0 || performance.now() < saidMs + everyMs) return;
      saidMs = performance.now();
      for (const { text } of operations) io.err(`${printable(text)}\n`);
    },
  };
};
