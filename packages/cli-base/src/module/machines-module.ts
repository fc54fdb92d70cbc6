/** Loads the module that `gaios serve` and other commands are given, and makes the state machines that it exports. */

import { statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { closable } from '@gaios/backups/restore/internal';
import { nodeRows } from '@gaios/operations/internal';
import type { ClientsOptions } from '@gaios/services/internal';
import { printable } from '@gaios/sm-base';
import {
  exportsOf,
  HAS_TYPED_CODE,
  isTyped,
  type Exports,
  type ModuleExports,
} from '@gaios/sm-base/internal';
import { importMachines, isMachineClass, moduleUrl } from '@gaios/threads/internal';
import type { NodeOptions, StateMachine } from 'gaios/engine';
import { CliError, usageError } from '../failure.ts';
import { loadHooks, plugged, requireHooks } from '../plugin.ts';
import { BUILT_SUFFIX, releaseNamedBy } from './paths.ts';
import type { BuildOptions, BuiltRelease, MachineClass, MachinesModule } from './types.ts';

type MakeMachines = NonNullable<NodeOptions['stateMachines']>;

const CALLBACKS = ['onMasterChange', 'onMembershipChange'] as const;

/**
 * Loads the user's module or, without a path, the machines that come with Gaios. `query` is appended to the URLs that are
 * imported. It also loads the hooks of typed machines, because any log may have their entries. Rejects with CliError `usage`.
 */
export const loadMachines = async (
  path: string | undefined,
  options: BuildOptions = {},
  query = '',
): Promise<MachinesModule> => {
  await loadHooks();
  return loadModule(path, options, query);
};

/** Loads the module of a node as `loadMachines` does, but loads the hooks only if the module has typed machines. */
export const loadToServe = async (
  path: string | undefined,
  options: BuildOptions,
): Promise<MachinesModule> => {
  await plugged.plugin?.noteBuiltIns();
  return loadModule(path, options, '');
};

const loadModule = async (
  path: string | undefined,
  options: BuildOptions,
  query: string,
): Promise<MachinesModule> => {
  const name = printable(path ?? 'the recipes');
  const exports = exportsOf(await namespaceOf(path, query), (why) => usageError(`${name}: ${why}`));
  const source = releaseNamedBy(exports.named.machines, path ?? '');
  const built =
    source === undefined ? undefined : await (await requireHooks('a release')).openRelease(source, options);
  const threaded = await threadedBy(exports.named.threads, path ?? '', query);
  if (HAS_TYPED_CODE in globalThis || exports.values.filter(isMachineClass).some(isTypedClass))
    await loadHooks();
  const entries = [path && resolve(path), threaded && fileURLToPath(threaded.threads.module)];
  return { ...moduleOf(exports, { built, threaded }, name), entries: entries.flatMap((file) => file ?? []) };
};

const isTypedClass = (Class: MachineClass): boolean => isTyped(Class.prototype as StateMachine);

/** The module that the export `threads` names. Commands that run no node make its machines on their own thread. */
interface Threaded {
  readonly threads: NonNullable<NodeOptions['threads']>;
  readonly classes: readonly MachineClass[];
  readonly make: Awaited<ReturnType<typeof importMachines>>;
}

/** Older modules may use that name for something else. A path is relative to the module in `file`. */
const threadedBy = async (exported: unknown, file: string, query: string): Promise<Threaded | undefined> => {
  const given = (exported instanceof URL ? { module: exported } : Object(exported)) as Threaded['threads'];
  const module = releaseNamedBy(given.module, file);
  if (module === undefined) return undefined;
  const url = moduleUrl(module);
  const classes = Object.values(await importFile(fileURLToPath(url), query)).filter(isMachineClass);
  return {
    threads: { ...given, module: url },
    classes,
    make: await importMachines(url + query, given.options),
  };
};

/**
 * Loads the module for a restore or an export. These run the releases in the log, whichever module is given, and also
 * without one.
 */
export const loadBesideReleases = async (path: string | undefined): Promise<MachinesModule> => {
  const module = await loadMachines(path);
  return {
    ...module,
    ...(plugged.hooks && { load: plugged.hooks.newLoader() }),
    isAbsent: path === undefined,
  };
};

const namespaceOf = async (path: string | undefined, query: string): Promise<Exports> => {
  if (path === undefined) return (await requireHooks('a command without a module')).recipes;
  return path.endsWith(BUILT_SUFFIX) ? { machines: resolve(path) } : importFile(path, query);
};

/** The module's own code has thrown what may pass, such as a refused connection of a top-level `await`. */
export class ModuleFailure extends CliError {}

const importFile = async (path: string, query: string): Promise<Exports> => {
  const file = resolve(path);
  let isFile = false;
  try {
    isFile = statSync(file).isFile();
    if (!isFile) throw new Error('it is not a file');
    return (await import(pathToFileURL(file).href + query)) as Exports;
  } catch (error) {
    const message = `the module ${printable(path)} cannot be loaded: ${whyNotLoaded(error)}`;
    const Failure = isFile && !isWrongCode(error) ? ModuleFailure : CliError;
    throw new Failure(message, { exit: 'usage', cause: error });
  }
};

/** Node.js could not find, parse or link the code. */
const isWrongCode = (error: unknown): boolean => {
  const { name, code } = (error ?? {}) as NodeJS.ErrnoException;
  return (
    ['SyntaxError', 'ReferenceError', 'TransformError'].includes(name) ||
    /MODULE|^ERR_(PACKAGE|UNKNOWN_FILE|UNSUPPORTED|REQUIRE)_/.test(String(code))
  );
};

const whyNotLoaded = (error: unknown): string => {
  if (!(error instanceof Error)) return printable(String(error));
  const { code, message, stack = message } = error as NodeJS.ErrnoException;
  if (code === 'ERR_UNKNOWN_FILE_EXTENSION')
    return `${message}. To import TypeScript, the module itself must be a .ts file`;
  // The message names the file and the line, and the stack only the compiler.
  if (error.name === 'TransformError') return message;
  if (code === 'ERR_MODULE_NOT_FOUND' && message.includes("package 'gaios'"))
    return `${message}. Install gaios in the project of the module`;
  // The stack trace shows where the module's own code has failed.
  return code === undefined ? stack : printable(message);
};

const moduleOf = (
  { named: exports, values, find }: ModuleExports,
  { built, threaded }: { readonly built: BuiltRelease | undefined; readonly threaded: Threaded | undefined },
  name: string,
): Omit<MachinesModule, 'entries'> => {
  const [given, start, authenticate, authorize] = (
    ['stateMachines', 'start', 'authenticate', 'authorize'] as const
  ).map((key) => {
    if (exports[key] === undefined || typeof exports[key] === 'function') return exports[key];
    throw usageError(`${name}: the export \`${key}\` must be a function`);
  }) as [
    MakeMachines | undefined,
    MachinesModule['start'],
    ClientsOptions['authenticate'],
    ClientsOptions['authorize'],
  ];
  const performers = performersOf(exports.performers, name);
  const callbacks = Object.fromEntries(
    CALLBACKS.flatMap((key) => (typeof find(key) === 'function' ? [[key, find(key)]] : [])),
  );
  const used = { ...exports, ...callbacks, clients: undefined };
  const ignored = [
    ...Object.keys(nodeRows).filter((key) => !(key in used) && find(key) !== undefined),
    ...Object.keys(nodeRows.clients.fields ?? {}).flatMap((key) =>
      key in used || !(key in Object(find('clients'))) ? [] : `clients.${key}`,
    ),
  ];
  const common = {
    typed: plugged.hooks?.replay,
    callbacks,
    ignored,
    name,
    built,
    release: built?.bytes,
    clients: {
      authenticate,
      authorize,
      ...(Array.isArray(exports.expose) && { expose: exports.expose as number[] }),
    },
    threads: threaded?.threads,
    performers,
    start,
  };
  const released = [...(built?.classes.values() ?? [])];
  const onThreads = threaded?.classes ?? [];
  const opening =
    (own: (directory: string) => MakeMachines): MachinesModule['open'] =>
    (directory, which) =>
      closable((groupIdx, kind, life) => {
        const machines = own(directory)(groupIdx, kind, life);
        if (threaded === undefined || which !== undefined || !Array.isArray(machines)) return machines;
        return [...machines, ...threaded.make(join(directory, `${groupIdx}-${life}`), kind)];
      });
  if (given !== undefined)
    return {
      ...common,
      names: [],
      groupCount: groupCountOf([...released, ...onThreads]),
      open: opening(() => given),
    };
  const classes = withoutReleased(classesOf(values), built, name).filter((each) => !onThreads.includes(each));
  const all = [...released, ...classes, ...onThreads];
  if (all.length === 0)
    throw usageError(
      `${name} exports neither a subclass of StateMachine nor a function \`stateMachines\`, nor the URL of a module as \`machines\` or \`threads\``,
    );
  return {
    ...common,
    names: all.map((each) => each.name),
    unreleased: classes.filter((each) => plugged.hooks?.couldBeReleased(each)).map((each) => each.name),
    groupCount: groupCountOf(all),
    open: opening(
      (directory) => (groupIdx, _kind, life) => instancesOf(classes, join(directory, `${groupIdx}-${life}`)),
    ),
  };
};

export const groupCountOf = (classes: readonly object[]): number =>
  Math.max(1, ...classes.map((each) => Reflect.get(each, 'groups') as number).filter(Number.isInteger));

const performersOf = (performers: unknown, name: string): MachinesModule['performers'] => {
  if (
    performers === undefined ||
    (Array.isArray(performers) && performers.every((each) => Array.isArray(each)))
  )
    return performers as MachinesModule['performers'];
  throw usageError(
    `${name}: the export \`performers\` must be an array, such as [performer(Orders, 'mail', sendMail)]`,
  );
};

const classesOf = (values: readonly unknown[]): MachineClass[] => {
  const exported = values.filter(isMachineClass);
  // The newest version of a machine makes the earlier ones itself.
  const earlier = new Set(exported.flatMap((each) => plugged.hooks?.earlierVersionsOf(each) ?? []));
  return exported.filter((each) => !earlier.has(each));
};

/** The module may export the classes of its release again, and their bases. Those are the process's own copies. */
const withoutReleased = (
  classes: readonly MachineClass[],
  built: BuiltRelease | undefined,
  name: string,
): MachineClass[] => {
  const copies = classes.filter((Class) => {
    const smId = Reflect.get(Class, 'smId') as number;
    const released = built?.classes.get(smId);
    if (released === undefined || released.name === Class.name) return released !== undefined;
    throw usageError(
      `${name}: ${printable(Class.name)} has the smId ${smId}, which ${printable(released.name)} has in the release. Give it another id, or do not export it`,
    );
  });
  const isBase = (Class: MachineClass): boolean =>
    !('smId' in Class) && copies.some((each) => each.prototype instanceof Class);
  return classes.filter((each) => !copies.includes(each) && !isBase(each));
};

/** A class without an `smId` that other exported classes extend is their abstract base, and no machine. */
const instancesOf = (classes: readonly MachineClass[], directory: string): StateMachine[] =>
  classes.flatMap((Class) => {
    const isBase = classes.some((other) => other.prototype instanceof Class);
    // A `Machine` cannot be constructed without an id.
    if (isBase && isTypedClass(Class) && !('smId' in Class)) return [];
    const machine = new Class({ directory });
    return isBase && (machine.smId as number | undefined) === undefined ? [] : [machine];
  });
