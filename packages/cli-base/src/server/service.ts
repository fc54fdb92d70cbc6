/** One node with the machines of a module, from its start to its end. */

import { join } from 'node:path';
import { MATCHED_LOG_LINES } from '@gaios/sm-base/internal';
import { ABORT_START } from 'gaios/command/internal';
import { Node, optionRows, type GaiosError, type NodeOptions } from 'gaios/engine';
import { CliError } from '../failure.ts';
import type { MachinesModule } from '../module/types.ts';

export interface ServiceHooks {
  /** Stops the node. */
  readonly signal: AbortSignal;
  /** Called when the node runs and the module's `start` has been called. */
  readonly started?: (node: Node) => void;
}

/**
 * A start cannot be interrupted, and replaying a long log takes its time. After this long, the process ends without
 * closing the node, which is as safe as any crash.
 */
const START_GRACE_MS = 5_000;

/** A node with `discover` may have votes before its start is complete. */
const handOverMsOf = ({ discover, tuning }: NodeOptions): number =>
  discover === undefined ? 0 : (tuning?.handOverMs ?? optionRows.handOverMs.default);

/** The options with which the node of a module runs, except for `stateMachines`. */
export const withModule = (
  options: NodeOptions,
  { release, performers, threads, callbacks }: MachinesModule,
): NodeOptions => ({
  ...options,
  ...callbacks,
  ...(release && { machines: release }),
  ...(performers && { performers }),
  ...(threads && { threads }),
});

/** Resolves after a clean stop. Rejects if the node cannot start, or its storage or the module's `start` fails. */
export const runService = async (
  options: NodeOptions,
  module: MachinesModule,
  { signal, started }: ServiceHooks,
): Promise<void> => {
  if (signal.aborted) return;
  const { logger, dataDir = '' } = options;
  const stopped = whenAborted(signal).then(() => logger?.log('info', 'stopping', {}));
  const machines = module.open(join(dataDir, 'machines'), 'withoutThreads');
  try {
    const all = {
      ...withModule(options, module),
      stateMachines: machines.stateMachines,
      [ABORT_START]: signal,
    };
    const starting = Node.run(all).catch(async (error: unknown) => {
      if (!signal.aborted || error !== signal.reason) throw error;
      await machines.close();
      return undefined;
    });
    const graceMs = START_GRACE_MS + handOverMsOf(options);
    const node = await Promise.race([starting, stopped.then(() => within(graceMs, starting))]);
    if (node === undefined) return logger?.log('warn', 'stopped before the start was complete', {});
    try {
      if (signal.aborted) return;
      const failures = [storageFailure(node), startFailure(node, module)];
      started?.(node);
      await Promise.race([stopped, ...failures]);
    } finally {
      await node.close();
      await machines.close();
      logger?.log('info', 'stopped', {});
    }
  } catch (error) {
    logger?.log('error', MATCHED_LOG_LINES.nodeFailed, { error });
    // A start that failed may have opened machines. The first failure is the one to tell.
    await machines.close().catch(() => {});
    throw error;
  }
};

export const whenAborted = (signal: AbortSignal): Promise<undefined> =>
  new Promise((resolve) => {
    if (signal.aborted) resolve(undefined);
    signal.addEventListener('abort', () => resolve(undefined), { once: true });
  });

/** Resolves with undefined if the work takes longer. */
const within = <T>(limitMs: number, work: Promise<T>): Promise<T | undefined> =>
  new Promise((resolve, reject) => {
    const timer = setTimeout(() => resolve(undefined), limitMs);
    void work.then(resolve, reject).finally(() => clearTimeout(timer));
  });

/** A node does not recover from this by itself, so its supervisor must see it end. */
const storageFailure = (node: Node): Promise<never> =>
  new Promise((_, reject) => {
    node.on('storageError', ({ error }) => reject(error as Error));
    if (node.status().state === 'storage-failed') reject(new CliError('the storage failed during the start'));
  });

/**
 * `start` may go on for as long as the node runs, so only its failure ends the service. On a disk that was rolled back,
 * all its calls fail. The node then has to stay, to say so and to hear when it may rebuild.
 */
const startFailure = async (node: Node, { start }: MachinesModule): Promise<never> => {
  try {
    await start?.(node);
  } catch (error) {
    if (!isOfRollback(error)) throw error;
  }
  return new Promise(() => {});
};

const isOfRollback = (error: unknown): boolean =>
  error instanceof Error && ((error as GaiosError).code === 'DISK_ROLLED_BACK' || isOfRollback(error.cause));
