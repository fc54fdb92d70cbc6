/** Starts the workers of the option `threads`, whose program is thread-main.ts. */

import { existsSync } from 'node:fs';
import { Worker } from 'node:worker_threads';
import { invalidOptions } from '@gaios/engine/internal';
import type { WorkerData } from '@gaios/threads/internal';

/**
 * The file that a worker thread runs. Undefined in a bundle, where `import.meta` is the bundle's: the name is unknown
 * there, or leads to no file.
 */
const findProgram = (): URL | undefined => {
  try {
    const url = new URL(import.meta.resolve('#thread'));
    return existsSync(url) ? url : undefined;
  } catch {
    return undefined;
  }
};

/** @throws GaiosError INVALID_OPTIONS */
export const startWorker = (workerData: WorkerData): Worker => {
  const program = findProgram();
  if (program === undefined) {
    const problem = 'needs a file that a bundle lacks: keep gaios out of the bundle (--packages=external)';
    throw invalidOptions([{ option: 'threads', value: workerData.url, problem }]);
  }
  // Under the source condition, the program is a few lines that first register a TypeScript loader.
  if (program.pathname.endsWith('.mjs'))
    return new Worker(program, { workerData, execArgv: ['--conditions=@gaios/source'] });
  // A worker inherits the flags of its process, but could not load a file under this one.
  const isEvaluated = process.execArgv.some((flag) => flag.startsWith('--input-type'));
  return new Worker(program, { workerData, ...(isEvaluated && { execArgv: [] }) });
};
