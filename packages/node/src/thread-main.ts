/** The program of a worker thread that runs users' state machines (docs/threads.md). */

import { hash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import Module, { createRequire, register } from 'node:module';
import { extname } from 'node:path';
import { MessageChannel, parentPort, receiveMessageOnPort, workerData } from 'node:worker_threads';
import type { MessagePort } from 'node:worker_threads';
import { importMachines, WorkerSide, type LoadedModule, type WorkerData } from '@gaios/threads/internal';
import { initialize, load, resolve, type Answers, type HookData } from './thread-code.ts';
import { version } from './version.ts';

/** What the first thread of a node has loaded. */
interface Code {
  readonly version: string;
  readonly answers: Answers;
  /** The hash of each CommonJS file and native addon, by path. */
  readonly hashes: ReadonlyMap<string, string>;
}

const given = workerData as WorkerData<Code>;

const registerHooks = (data: HookData): void => {
  // Node.js 26 warns of `register`. Before Node.js 24, the two kinds of hooks do not work together.
  if (Number.parseInt(process.versions.node) < 24) {
    const transferList = data.port === undefined ? [] : [data.port];
    return register(`./thread-code${extname(import.meta.url)}`, import.meta.url, { data, transferList });
  }
  void initialize(data);
  (Module as unknown as { registerHooks(hooks: object): void }).registerHooks({ resolve, load });
};

const hashOf = (path: string): string => (existsSync(path) ? hash('sha256', readFileSync(path)) : '');

const loadFirst = async (): Promise<LoadedModule> => {
  const { port1, port2 } = new MessageChannel();
  registerHooks({ answers: new Map(), port: port2 });
  const make = await importMachines(given.url, given.options);
  const answers: [string, never][] = [];
  for (let got = receiveMessageOnPort(port1); got !== undefined; got = receiveMessageOnPort(port1))
    answers.push(got.message as [string, never]);
  port1.close();
  const required = Object.keys(createRequire(import.meta.url).cache);
  const hashes = new Map(required.map((path) => [path, hashOf(path)]));
  return { make, code: { version, answers: new Map(answers), hashes } satisfies Code };
};

const loadAgain = async (code: Code): Promise<LoadedModule> => {
  const [file] = [...code.hashes].find(([path, before]) => hashOf(path) !== before) ?? [];
  const changed = code.version === version ? file : 'Gaios';
  if (changed !== undefined)
    throw new Error(`${changed} has changed since the node started. Restart the node to run the new code`);
  registerHooks({ answers: code.answers, port: undefined });
  return { make: await importMachines(given.url, given.options) };
};

/** The error of a module that cannot be loaded is the answer to each call, so that it reaches the user as it is. */
const refusing = (error: unknown): LoadedModule => ({
  make: () => {
    throw error;
  },
});

// A worker does not inherit the loader of its process, and Node.js 20 has none of its own.
if (/\.[cm]?ts$/.test(new URL(given.url).pathname)) (await import('tsx/esm/api')).register();

// If a later thread cannot load the module, it ends, and the node tries again with a new one.
const loaded = await (given.code === undefined ? loadFirst().catch(refusing) : loadAgain(given.code));

new WorkerSide(parentPort as MessagePort, loaded, given).watch(process);
