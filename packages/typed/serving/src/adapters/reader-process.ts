/** Both ends of the channel between a node and one of its readers. A reader gets one job at a time, and answers each. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { StartReader } from '@gaios/services/internal';

/** The descriptor of a pipe on which nothing is sent. The system closes its other end when the node dies. */
const LIFELINE_FD = 4;

/** How often the memory of a job with a limit is measured, ms. */
const MEMORY_CHECK_MS = 10;

/**
 * The main thread may be within a statement that never ends, so another one waits for the end of the pipe. It is also sent
 * the most memory that the process may have, or 0 for no limit.
 */
const WATCHER = `
const { Socket } = process.getBuiltinModule('node:net');
const die = () => process.kill(process.pid, 'SIGKILL');
new Socket({ fd: ${LIFELINE_FD}, writable: false }).on('error', die).on('close', die).resume();
const { parentPort } = process.getBuiltinModule('node:worker_threads');
let timer;
parentPort.on('message', (bytesMax) => {
  clearInterval(timer);
  if (bytesMax > 0) timer = setInterval(() => process.memoryUsage.rss() > bytesMax && die(), ${MEMORY_CHECK_MS});
});
parentPort.postMessage('watching');`;

const HEAP_FLAG = /^--max[-_](old[-_]space|semi[-_]space|heap)[-_]size([-_]percentage)?=[\d.]+$/;

/** The limits of this process's heap. Those of the command line come last, since they override NODE_OPTIONS. */
const heapFlags = (options = ''): string[] =>
  [options.replaceAll('"', ''), ...process.execArgv]
    .join(' ')
    .replaceAll(/(?<=percentage)\s+/g, '=')
    .split(/\s+/)
    .filter((flag) => HEAP_FLAG.test(flag));

/** `program`: the arguments for Node.js, which lead to a call of `serveJobs`. */
export const readerStarter =
  (program: readonly string[]): StartReader =>
  (listener) => {
    // Other options would open the node's debugging port again, or load its agents.
    const { NODE_OPTIONS: options, ...env } = process.env;
    const child = spawn(process.execPath, [...heapFlags(options), ...program], {
      env,
      stdio: ['ignore', 'inherit', 'inherit', 'ipc', 'pipe'],
      serialization: 'advanced',
    });
    child.once('message', () => {
      child.on('message', (answer) => listener.answered(answer));
      listener.ready();
    });
    child.once('exit', (code, signal) => listener.ended(signal ?? `exit code ${code}`));
    // After any other error, `exit` follows.
    child.on('error', (error) => child.pid === undefined && listener.ended(error.message));
    child.stdio?.[LIFELINE_FD]?.on('error', () => {});
    return {
      send: (job) => void child.send(job as object, (error) => error && child.kill('SIGKILL')),
      kill: () => void child.kill('SIGKILL'),
    };
  };

/** The main function of a reader. `answer` must not throw. After `limitMemory`, the reader dies if the job makes it grow by more. */
export const serveJobs = async (
  answer: (job: unknown, limitMemory: (bytes: number) => void) => unknown,
): Promise<void> => {
  const watcher = new Worker(WATCHER, { eval: true, execArgv: [] });
  await once(watcher, 'message');
  // If the node is gone, the watcher ends this process.
  const send = (message: unknown): void => void process.send?.(message, () => {});
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread, not a window
  const limit = (bytesMax: number): void => watcher.postMessage(bytesMax);
  process.on('message', (job) => {
    const answered = answer(job, (bytes) => limit(process.memoryUsage.rss() + bytes));
    limit(0);
    send(answered);
  });
  send('ready');
};
