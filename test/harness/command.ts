/** Runs the `gaios` command in this process, and returns its output. */

import type { Readable, Writable } from 'node:stream';
import { run, type CliIo } from '@gaios/cli';

export interface Ran {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

export interface RunOptions {
  readonly env?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
  /** Standard input and output for bytes. Default: a terminal. */
  readonly input?: Readable;
  readonly output?: Writable;
}

export const gaios = async (
  args: readonly (string | number)[],
  { env = {}, signal = new AbortController().signal, input, output }: RunOptions = {},
): Promise<Ran> => {
  const said = { out: '', err: '' };
  const io: CliIo = {
    out: (text) => void (said.out += text),
    err: (text) => void (said.err += text),
    input: () => input,
    output: () => output,
    isTerminal: false,
    env,
    signal,
  };
  const code = await run(args.map(String), io);
  return { code, ...said };
};

/** Repairs these folders as an operator does, with the hash from the plan. Returns the text of the plan. */
export const repairFolders = async (folders: readonly string[]): Promise<string> => {
  const plan = await gaios(['repair', 'plan', ...folders]);
  const hash = /--plan-hash (\w+)/.exec(plan.out)?.[1] ?? '';
  const { code, err } = await gaios([
    'repair',
    'apply',
    '--plan-hash',
    hash,
    '--as',
    'production',
    ...folders,
  ]);
  if (code !== 0) throw new Error(`the repair ended with code ${code}: ${err}`);
  return plan.out;
};
