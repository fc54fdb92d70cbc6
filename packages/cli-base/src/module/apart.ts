/**
 * Loads the two modules of `--against` so that they share no module but Gaios. A library may keep a registry, as protobufjs does
 * for its types. The version that was loaded last would otherwise decide what both of them do.
 */

import { readFileSync } from 'node:fs';
import Module, { createRequire, register } from 'node:module';
import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { MessageChannel, receiveMessageOnPort, type MessagePort } from 'node:worker_threads';
import { loadHooks } from '../plugin.ts';
import { initialize, resolve, SIDE } from './apart-hooks.ts';
import { loadMachines } from './machines-module.ts';
import type { MachinesModule } from './types.ts';

export interface LoadedApart {
  readonly modules: readonly [MachinesModule, MachinesModule];
  /** Whether a file of the user's that both modules import declares a class of this name. */
  readonly sharesClass: (name: string) => boolean;
  /** The global variables that the modules have added. */
  readonly globals: readonly string[];
}

/** Hooks stay for as long as the process runs, so they are registered once. */
let imports: MessagePort | undefined;

const registerHooks = (): MessagePort => {
  const { port1, port2 } = new MessageChannel();
  // Node.js 20 has only `register`, and Node.js 26 warns of it.
  const { registerHooks: inThread } = Module as { readonly registerHooks?: (hooks: object) => void };
  if (inThread === undefined)
    register(`./apart-hooks${extname(import.meta.url)}`, import.meta.url, {
      data: port2,
      transferList: [port2],
    });
  else {
    void initialize(port2);
    inThread({ resolve });
  }
  return port1;
};

interface Loader {
  _load: (request: string, parent: { readonly path?: string } | undefined, ...rest: unknown[]) => unknown;
}

/**
 * Runs `load` with an empty cache of CommonJS, which knows a module by its path alone. Gaios uses protobufjs itself, so it is not
 * enough to forget what the other side has loaded. Native addons stay, since they cannot be loaded twice.
 */
const withEmptyCache = async <T>(side: string, load: () => Promise<T>): Promise<readonly [T, string[]]> => {
  const { cache } = createRequire(import.meta.url);
  const takeAll = (): NodeJS.Dict<NodeJS.Module> => {
    const taken = Object.entries(cache).filter(([file]) => !file.endsWith('.node'));
    for (const [file] of taken) delete cache[file];
    return Object.fromEntries(taken);
  };
  const before = takeAll();
  const loader = Module as unknown as Loader;
  const next = loader['_load'];
  // Node.js also remembers requests by `parent.path`. A request that it remembers gets a module that has not run yet.
  loader['_load'] = (request, parent, ...rest) => {
    const ofSide = parent && (Object.create(parent, { path: { value: `${parent.path}?${side}` } }) as object);
    return next.call(loader, request, ofSide, ...rest);
  };
  try {
    return [await load(), Object.keys(cache)];
  } finally {
    loader['_load'] = next;
    takeAll();
    Object.assign(cache, before);
  }
};

/** Returns the module, and the files that it has imported. Rejects as `loadMachines` does. */
const loadSide = async (
  path: string,
  side: string,
  port: MessagePort,
): Promise<readonly [MachinesModule, string[]]> => {
  const [module, files] = await withEmptyCache(side, () => loadMachines(path, {}, `?${SIDE}=${side}`));
  for (let got = receiveMessageOnPort(port); got !== undefined; got = receiveMessageOnPort(port))
    files.push(fileURLToPath(got.message as string));
  return [module, [...files, ...module.entries]];
};

/**
 * Resolves with undefined if the command is called as a function under a test runner such as Jest, whose own loader takes no
 * hooks. Rejects as `loadMachines` does.
 */
export const loadApart = async (deployed: string, next: string): Promise<LoadedApart | undefined> => {
  // Gaios must be loaded whole before the sides, so that none of it counts as theirs.
  await loadHooks();
  try {
    imports ??= registerHooks();
  } catch {
    return undefined;
  }
  const before = new Set(Object.keys(globalThis));
  const [second, ofSecond] = await loadSide(next, 'new', imports);
  const [first, ofFirst] = await loadSide(deployed, 'deployed', imports);
  const shared = ofFirst.filter((file) => ofSecond.includes(file) && !file.includes('/node_modules/'));
  const classes = new Set(
    shared.flatMap((file) => readFileSync(file, 'utf8').match(/(?<=\bclass\s+)[\w$]+/g) ?? []),
  );
  // Libraries begin a name with an underscore if it is only for their own use.
  const globals = Object.keys(globalThis).filter((name) => !before.has(name) && !name.startsWith('_'));
  return { modules: [first, second], sharesClass: (name) => classes.has(name), globals };
};
