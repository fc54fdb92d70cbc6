/** The rules on layers and on code style, as functions from source files to sentences about violations. */

import { posix } from 'node:path';
import { isBuiltin } from 'node:module';
import { deletionsPassTheGate } from './deletions.ts';
import { folders } from './folders.ts';
import { shortCallsAreChecked } from './short-calls.ts';
import type { SourceFile } from './source-file.ts';

export interface Workspace {
  /** Only product code, without tests and generated files. */
  readonly files: readonly SourceFile[];
  /** The dependencies in the package.json of each folder, except for those for development. */
  readonly dependencies: ReadonlyMap<string, readonly string[]>;
}

export type Rule = (workspace: Workspace) => string[];

interface Layer {
  readonly name: string;
  /** The packages of this workspace that the layer may import. */
  readonly mayImport: readonly string[];
  /**
   * The layer imports nothing from Node or from libraries, and depends only on its inputs. Whatever it needs is passed
   * in.
   */
  readonly pure: boolean;
}

const impure = (name: string, ...mayImport: string[]): Layer => ({ name, mayImport, pure: false });
const pure = (name: string, ...mayImport: string[]): Layer => ({ name, mayImport, pure: true });

const BELOW_ENGINE = [
  '@gaios/sm-base',
  '@gaios/codec',
  '@gaios/core',
  '@gaios/master',
  '@gaios/config-sm',
  '@gaios/checkpoint',
  '@gaios/proto',
  '@gaios/proto/client',
];

const BELOW_RUNTIME = [...BELOW_ENGINE, '@gaios/schemas', '@gaios/handles'];

const WITH_TYPED = [
  ...BELOW_RUNTIME,
  '@gaios/machine',
  '@gaios/machine/caller',
  '@gaios/machine/caller/internal',
  '@gaios/releases',
  '@gaios/serving',
];

const TESTKIT_BASE = [
  '@gaios/testkit-base',
  '@gaios/testkit-base/cluster/internal',
  '@gaios/testkit-base/util/internal',
];

const TESTKIT = ['@gaios/testkit', '@gaios/testkit/cluster', '@gaios/testkit/sim'];

/** Every folder with a package, and the packages that it may import. Imports only point downwards. */
export const layers: Readonly<Record<string, Layer>> = {
  'packages/sm-base': pure('@gaios/sm-base'),
  'packages/overload': pure('@gaios/overload'),
  'packages/codec': pure('@gaios/codec', '@gaios/sm-base'),
  'packages/schemas': impure('@gaios/schemas', '@gaios/codec', '@gaios/sm-base'),
  'packages/handles': impure('@gaios/handles', '@gaios/codec', '@gaios/overload', '@gaios/sm-base'),
  'packages/typed/machine': impure(
    '@gaios/machine',
    '@gaios/codec',
    '@gaios/schemas',
    '@gaios/handles',
    '@gaios/sm-base',
  ),
  'packages/core': pure('@gaios/core', '@gaios/sm-base'),
  'packages/master': pure('@gaios/master', '@gaios/core', '@gaios/sm-base'),
  'packages/config-sm': pure('@gaios/config-sm', '@gaios/core', '@gaios/sm-base'),
  // Not pure, because it waits for files and hashes. Everything else that is outside comes through ports as well.
  'packages/checkpoint': impure('@gaios/checkpoint', '@gaios/core', '@gaios/sm-base'),
  proto: impure(
    '@gaios/proto',
    '@gaios/handles',
    '@gaios/core',
    '@gaios/master',
    '@gaios/config-sm',
    '@gaios/checkpoint',
    '@gaios/sm-base',
  ),
  'packages/client-base': impure(
    '@gaios/client-base',
    '@gaios/handles',
    '@gaios/proto/client',
    '@gaios/sm-base',
  ),
  'packages/typed/client': impure(
    '@gaios/client',
    '@gaios/client-base',
    '@gaios/client-base/node/internal',
    '@gaios/handles',
    '@gaios/machine/caller',
    '@gaios/machine/caller/internal',
    '@gaios/proto/client',
    '@gaios/sm-base',
  ),
  'packages/storage-sqlite': impure('@gaios/storage-sqlite', '@gaios/sm-base'),
  'packages/sm-sqlite-base': impure(
    '@gaios/sm-sqlite-base',
    '@gaios/sm-base',
    '@gaios/codec',
    '@gaios/handles',
    '@gaios/storage-sqlite',
  ),
  'packages/typed/sm-sqlite': impure(
    '@gaios/sm-sqlite',
    '@gaios/sm-sqlite-base',
    '@gaios/sm-sqlite-base/connection/internal',
    '@gaios/sm-base',
    '@gaios/codec',
    '@gaios/handles',
    '@gaios/machine',
    '@gaios/machine/caller',
    '@gaios/storage-sqlite',
  ),
  'packages/sm-folder': impure('@gaios/sm-folder', '@gaios/sm-base', '@gaios/checkpoint'),
  'packages/sm-keyed': impure(
    '@gaios/sm-keyed',
    '@gaios/sm-base',
    '@gaios/codec',
    '@gaios/schemas',
    '@gaios/handles',
  ),
  'packages/transport-ws': impure('@gaios/transport-ws', '@gaios/sm-base'),
  'packages/typed/releases': impure('@gaios/releases', '@gaios/machine', '@gaios/sm-base'),
  'packages/engine': impure('@gaios/engine', ...BELOW_ENGINE, '@gaios/overload', '@gaios/transport-ws'),
  'packages/threads': impure('@gaios/threads', '@gaios/sm-base', '@gaios/checkpoint', '@gaios/engine'),
  'packages/autopilot': impure('@gaios/autopilot', ...BELOW_ENGINE, '@gaios/engine'),
  'packages/services': impure('@gaios/services', ...BELOW_RUNTIME, '@gaios/transport-ws', '@gaios/engine'),
  'packages/backups': impure(
    '@gaios/backups',
    ...BELOW_RUNTIME,
    '@gaios/engine',
    '@gaios/threads',
    '@gaios/services',
  ),
  'packages/operations': impure(
    '@gaios/operations',
    '@gaios/backups',
    '@gaios/backups/restore/internal',
    '@gaios/backups/util/internal',
    ...BELOW_RUNTIME,
    '@gaios/transport-ws',
    '@gaios/transport-ws/secrets/internal',
    '@gaios/engine',
    '@gaios/autopilot',
    '@gaios/autopilot/placement/internal',
    '@gaios/services',
  ),
  'packages/typed/serving': impure('@gaios/serving', ...WITH_TYPED, '@gaios/engine', '@gaios/services'),
  'packages/typed/plugin': impure(
    '@gaios/plugin',
    ...WITH_TYPED,
    '@gaios/engine',
    '@gaios/services',
    '@gaios/backups',
    '@gaios/backups/restore/internal',
    '@gaios/operations',
    '@gaios/sm-sqlite-base',
    '@gaios/sm-sqlite',
    '@gaios/recipes',
  ),
  'packages/node': impure(
    'gaios',
    ...WITH_TYPED,
    '@gaios/plugin',
    '@gaios/storage-sqlite',
    '@gaios/transport-ws',
    '@gaios/engine',
    '@gaios/autopilot',
    '@gaios/threads',
    '@gaios/sm-folder',
    '@gaios/sm-keyed',
    '@gaios/services',
    '@gaios/operations',
    '@gaios/backups',
    '@gaios/backups/restore/internal',
    '@gaios/backups/util/internal',
    '@gaios/sm-sqlite-base',
    '@gaios/backups/libraries/internal',
    '@gaios/recipes/opt-in/internal',
    '@gaios/sm-sqlite',
    '@gaios/recipes',
  ),
  // The page runs in a browser. It takes only the types of the node's answers.
  'packages/console': impure('@gaios/console', 'gaios/console-data'),
  'packages/typed/recipes': impure(
    '@gaios/recipes',
    '@gaios/codec',
    '@gaios/schemas',
    '@gaios/handles',
    '@gaios/machine',
    '@gaios/machine/caller',
    '@gaios/sm-base',
  ),
  // The simulator corrupts frames, so it frames payloads as production does.
  'packages/testkit': impure(
    '@gaios/testkit-base',
    '@gaios/engine',
    '@gaios/sm-keyed',
    '@gaios/threads',
    '@gaios/services',
    ...BELOW_RUNTIME,
    '@gaios/client-base',
    '@gaios/client-base/node/internal',
    '@gaios/transport-ws',
    'gaios/engine',
    'gaios/node/internal',
  ),
  'packages/typed/testkit': impure(
    '@gaios/testkit',
    ...TESTKIT_BASE,
    ...WITH_TYPED,
    '@gaios/client',
    'gaios',
    'gaios/internal',
  ),
  'packages/cli-base': impure(
    '@gaios/cli-base',
    ...BELOW_RUNTIME,
    '@gaios/engine',
    '@gaios/autopilot/placement/internal',
    '@gaios/threads',
    '@gaios/operations',
    '@gaios/operations/client/internal',
    '@gaios/backups',
    '@gaios/backups/restore/internal',
    '@gaios/backups/util/internal',
    '@gaios/services',
    '@gaios/services/json/internal',
    '@gaios/client-base',
    '@gaios/client-base/node/internal',
    '@gaios/storage-sqlite',
    // The other entries of `gaios` load typed machines.
    'gaios/engine',
    'gaios/command/internal',
  ),
  'packages/typed/commands': impure(
    '@gaios/commands',
    '@gaios/cli-base',
    '@gaios/cli-base/calls/internal',
    '@gaios/cli-base/tools/internal',
    ...WITH_TYPED,
    '@gaios/engine',
    '@gaios/threads',
    '@gaios/operations',
    '@gaios/operations/client/internal',
    '@gaios/backups/restore/internal',
    '@gaios/services',
    '@gaios/services/json/internal',
    '@gaios/storage-sqlite',
    '@gaios/client',
    '@gaios/recipes',
    '@gaios/recipes/client',
    '@gaios/releases/register',
    '@gaios/releases/built-ins/internal',
    '@gaios/plugin',
    '@gaios/plugin/replay/internal',
  ),
  'packages/cli': impure('@gaios/cli', '@gaios/cli-base', '@gaios/commands', '@gaios/sm-base'),
  'examples/bank': impure('bank', 'gaios', '@gaios/client', '@gaios/sm-sqlite'),
  'examples/echo': impure('echo', 'gaios/engine'),
  'examples/election': impure('election', 'gaios/engine'),
  'examples/jobs': impure('jobs', 'gaios', '@gaios/client', '@gaios/recipes', '@gaios/recipes/client'),
  'examples/kv': impure('kv', '@gaios/sm-sqlite-base', 'gaios/engine'),
  'examples/store': impure('store', 'gaios/engine', '@gaios/client-base'),
  'examples/web': impure('web', 'gaios', '@gaios/recipes'),
  // It lies within the folder `verify`, so it must come first.
  'verify/runners': impure(
    '@gaios/verify-runners',
    '@gaios/core',
    '@gaios/testkit',
    '@gaios/testkit/sim',
    '@gaios/verify/*',
    '@gaios/typed-verify/*',
  ),
  verify: impure(
    '@gaios/verify',
    ...BELOW_RUNTIME,
    ...TESTKIT_BASE,
    '@gaios/engine',
    '@gaios/threads',
    '@gaios/services',
    '@gaios/backups',
    '@gaios/client-base',
    '@gaios/storage-sqlite',
    '@gaios/sm-sqlite-base',
    '@gaios/cli',
    'gaios/engine',
    'gaios/node/internal',
    // Only its link to typed machines may import the rest.
    ...TESTKIT,
    'gaios',
    '@gaios/client',
    '@gaios/recipes',
    '@gaios/sm-sqlite',
  ),
  'packages/typed/verify': impure(
    '@gaios/typed-verify',
    '@gaios/verify/*',
    ...WITH_TYPED,
    ...TESTKIT_BASE,
    ...TESTKIT,
    '@gaios/services',
    'gaios',
    'gaios/internal',
    'gaios/migrate',
    '@gaios/sm-sqlite',
    '@gaios/client',
    '@gaios/recipes',
  ),
  // Measures the whole system, and each part by itself.
  bench: impure(
    '@gaios/bench',
    ...WITH_TYPED,
    '@gaios/plugin',
    '@gaios/storage-sqlite',
    '@gaios/sm-sqlite-base',
    '@gaios/sm-sqlite',
    '@gaios/sm-sqlite/drizzle',
    '@gaios/transport-ws',
    '@gaios/codec',
    '@gaios/machine',
    '@gaios/client',
    '@gaios/recipes',
    '@gaios/recipes/client',
    '@gaios/testkit/cluster',
    '@gaios/testkit/machines',
    '@gaios/testkit/sim',
    'gaios',
    'gaios/engine',
    '@gaios/example-kv',
  ),
};

const folderOf = (path: string): string => {
  const folder = Object.keys(layers).find((each) => path.startsWith(`${each}/`));
  return folder ?? path.split('/').slice(0, 2).join('/');
};

/** `@scope/name/deep` and `name/deep` belong to the package in front. */
const packageOf = (specifier: string): string =>
  specifier
    .split('/')
    .slice(0, specifier.startsWith('@') ? 2 : 1)
    .join('/');

/**
 * These files load a user's module, sources from a folder that they create, a release, or a tool that must stay out of a
 * user's bundle, so the path of the import is computed.
 */
const COMPUTED_IMPORTS = new Set([
  'bench/src/wide/row.ts',
  'packages/typed/releases/src/bundle.ts',
  'packages/cli-base/src/module/machines-module.ts',
  // It imports the module that has plugged into the command.
  'packages/cli-base/src/dev/nodes.ts',
  'verify/src/mutation/loader.ts',
  'verify/src/worlds/main.ts',
  'verify/src/worlds/product.ts',
]);

/** Tools of the workspace, by the file that may import them. These files are not published. */
const TOOLS: Readonly<Record<string, string>> = { 'verify/runners/src/hunt/bundle.ts': 'esbuild' };

const isRelative = (specifier: string): boolean => specifier.startsWith('.');
const resolve = (file: SourceFile, specifier: string): string =>
  posix.join(posix.dirname(file.path), specifier);

const inWorkspace = (specifier: string): boolean =>
  packageOf(specifier) === 'gaios' || specifier.startsWith('@gaios/');

export const everyFolderIsKnown: Rule = ({ files }) =>
  files
    .filter(({ path }) => layers[folderOf(path)] === undefined)
    .map(({ path }) => `${path}: its package has no row in the table of layers`);

/** Whoever may import a package may also import its `internal` entry. `/*` stands for all entries of a package. */
const allows = (layer: Layer | undefined, specifier: string): boolean =>
  layer?.mayImport.includes(specifier.replace(/^(@gaios\/[^/]+)\/internal$/, '$1')) === true ||
  layer?.mayImport.includes(`${packageOf(specifier)}/*`) === true ||
  layer?.mayImport.includes(specifier) === true;

export const importsPointDownwards: Rule = ({ files }) =>
  files.flatMap((file) => {
    const layer = layers[folderOf(file.path)];
    return file.imports
      .filter(({ specifier }) => inWorkspace(specifier) && !allows(layer, specifier))
      .map(({ specifier }) => `${file.path} imports ${specifier}`);
  });

/** Core depends on no other code. It only uses the types with which sm-base describes the outside. */
export const coreImportsTypesOnly: Rule = ({ files }) =>
  files
    .filter(({ path }) => folderOf(path) === 'packages/core')
    .flatMap((file) =>
      file.imports
        .filter(({ specifier, typeOnly }) => !isRelative(specifier) && !typeOnly)
        .map(({ specifier }) => `${file.path} imports ${specifier}, and not only its types`),
    );

/** Only the core decides how votes are counted. Packages that plan changes receive its functions as parameters. */
export const membershipTakesTypesOfCore: Rule = ({ files }) =>
  files
    .filter(({ path }) => folderOf(path) === 'packages/config-sm')
    .flatMap((file) =>
      file.imports
        .filter(({ specifier, typeOnly }) => specifier === '@gaios/core' && !typeOnly)
        .map(({ specifier }) => `${file.path} imports ${specifier}, and not only its types`),
    );

export const librariesAreDeclared: Rule = ({ files, dependencies }) =>
  files.flatMap((file) => {
    const folder = folderOf(file.path);
    const declared = dependencies.get(folder) ?? [];
    return file.imports
      .filter(
        ({ specifier }) => !isRelative(specifier) && !specifier.startsWith('#') && !isBuiltin(specifier),
      )
      .filter(({ specifier }) => specifier !== TOOLS[file.path])
      .filter(({ specifier }) => specifier !== '?' || !COMPUTED_IMPORTS.has(file.path))
      .filter(({ specifier }) =>
        layers[folder]?.pure ? !inWorkspace(specifier) : !declared.includes(packageOf(specifier)),
      )
      .map(({ specifier }) => `${file.path} imports ${specifier}, which its package does not depend on`);
  });

export const relativeImportsStayInside: Rule = ({ files }) =>
  files.flatMap((file) => {
    const inside = `${folderOf(file.path)}/src/`;
    return file.imports
      .filter(({ specifier }) => isRelative(specifier) && !resolve(file, specifier).startsWith(inside))
      .map(({ specifier }) => `${file.path} imports ${specifier}, which is outside of ${inside}`);
  });

/** The folder of a file within its source tree; `.` is the top level. */
const subjectOf = (path: string): string => posix.dirname(posix.relative(`${folderOf(path)}/src`, path));

export const foldersImportWhatTheyMay: Rule = ({ files }) =>
  files.flatMap((file) => {
    const own = subjectOf(file.path);
    const mayImport = (folders[`${folderOf(file.path)}/src`] ?? { '.': [] })[own];
    if (mayImport === undefined) return [`${file.path}: its folder has no row in the table of folders`];
    return file.imports
      .filter(({ specifier }) => isRelative(specifier))
      .filter(({ specifier }) => ![own, ...mayImport].includes(subjectOf(resolve(file, specifier))))
      .map(({ specifier }) => `${file.path} imports ${specifier}, from a folder that it may not import`);
  });

/** The engine, and the parts that a node needs beside it to replicate machines on bytes. */
const ENGINE = /^packages\/(engine|autopilot|threads|sm-folder|transport-ws\/src\/certificates)\//;

/** HTTP belongs to the services and to operations. `layers` keeps those, and `@gaios/machine`, out of the engine. */
export const engineKnowsNoHttp: Rule = ({ files }) =>
  files
    .filter(({ path }) => ENGINE.test(path))
    .flatMap((file) => [
      ...using(file, ['fetch']),
      ...nodeModules(file, (specifier) => /^(node:)?http/.test(specifier)),
    ]);

/** The services get `ServedGroup` and `ServedRuntime`. These other types would open all of a group to them. */
export const servicesUseServedGroup: Rule = ({ files }) =>
  files
    .filter(({ path }) => /^packages\/(services|typed\/serving)\/src\//.test(path))
    .flatMap((file) => using(file, ['type Group', 'type Runtime', 'type Calls']));

/** Operations and backups get `OperatedGroup` and `OperatedRuntime`, for the same reason. */
export const operationsUseOperatedGroup: Rule = ({ files }) =>
  files
    .filter(({ path }) => /^packages\/(operations|backups)\/src\//.test(path))
    .flatMap((file) => using(file, ['type Group', 'type Runtime', 'type Calls']));

/** Every command of the CLI is declared below `commands/`, so that is where to look for a flag or a help text. */
export const commandsHaveOneHome: Rule = ({ files }) =>
  files
    .filter(({ path }) => /^packages\/(cli|cli-base|typed\/commands)\/src\/(?!commands\/)/.test(path))
    .flatMap((file) => using(file, ['.command()', '.addCommand()']));

/** A folder with more files has more than one subject. Tests do not count. */
const FOLDER_FILES_MAX = 22;

export const foldersAreSmall: Rule = ({ files }) => {
  const all = files.map(({ path }) => posix.dirname(path));
  return [...new Set(all)]
    .filter((folder) => all.filter((each) => each === folder).length > FOLDER_FILES_MAX)
    .map((folder) => `${folder} has more than ${FOLDER_FILES_MAX} files`);
};

type Graph = ReadonlyMap<string, readonly string[]>;

const graphOf = (edges: readonly (readonly [from: string, to: string])[]): Graph => {
  const graph = new Map<string, string[]>();
  for (const [from, to] of edges) graph.set(from, [...new Set([...(graph.get(from) ?? []), to])]);
  return graph;
};

const cyclesIn = (graph: Graph): string[] => {
  const done = new Set<string>();
  const found: string[] = [];
  const follow = (path: string, trail: readonly string[]): void => {
    if (trail.includes(path)) found.push([...trail.slice(trail.indexOf(path)), path].join(' → '));
    if (trail.includes(path) || done.has(path)) return;
    for (const next of graph.get(path) ?? []) follow(next, [...trail, path]);
    done.add(path);
  };
  for (const path of graph.keys()) follow(path, []);
  return found;
};

/** Includes imports of types, because two files that need each other are really one. */
const relativeImports = (files: readonly SourceFile[]): (readonly [string, string])[] =>
  files.flatMap((file) =>
    file.imports
      .filter(({ specifier }) => isRelative(specifier))
      .map(({ specifier }) => [file.path, resolve(file, specifier)] as const),
  );

export const noCycles: Rule = ({ files }) => cyclesIn(graphOf(relativeImports(files)));

/**
 * Compares the folders that have the same parent, each with all that it contains. A subfolder is a part of its parent,
 * so it may use the parent's own files and be used by them. `noCycles` covers those.
 */
export const noFolderCycles: Rule = ({ files }) => {
  const edges = relativeImports(files).flatMap((paths) => {
    const [from = [], to = []] = paths.map((path) => posix.dirname(path).split('/'));
    const at = from.findIndex((name, index) => name !== to[index]);
    if (at < 0 || at === to.length) return [];
    return [[from.slice(0, at + 1).join('/'), to.slice(0, at + 1).join('/')] as const];
  });
  return cyclesIn(graphOf(edges));
};

/** The folder of the workspace's package with this specifier. */
const ownerOf = (specifier: string): string | undefined =>
  Object.entries(layers).find(([, { name }]) => name === packageOf(specifier))?.[0];

/** Which packages each one imports, by their folders. */
export const packageGraph = ({ files }: Workspace): Graph =>
  graphOf(
    files.flatMap(({ path, imports }) =>
      imports.flatMap(({ specifier }) => {
        const owner = inWorkspace(specifier) ? ownerOf(specifier) : undefined;
        return owner === undefined || owner === folderOf(path) ? [] : [[folderOf(path), owner] as const];
      }),
    ),
  );

/** It holds whatever the table of layers allows. */
export const noPackageCycles: Rule = (workspace) => cyclesIn(packageGraph(workspace));

/** Returns the start, and all that it leads to in the graph. */
const reachedFrom = (graph: Graph, start: readonly string[]): Set<string> => {
  const reached = new Set(start);
  for (const from of reached) for (const to of graph.get(from) ?? []) reached.add(to);
  return reached;
};

const isTyped = (path: string | undefined): boolean => path?.startsWith('packages/typed/') === true;

/** The files that assemble `gaios`: its entries with typed machines, the link from `gaios/engine`, and that from the command. */
const ASSEMBLING = /^packages\/(node\/src\/(index|internal|migrate|typed-link)|cli\/src\/typed-link)\.ts$/;
/** The product, and the examples that must run without typed machines. */
const BORDERED = /^(packages|proto|examples\/(echo|election|kv|store))\//;

/** Imports of types count, too. */
export const typedMachinesStayInTheirFolder: Rule = ({ files }) =>
  files
    .filter(({ path }) => BORDERED.test(path) && !isTyped(path))
    .filter(({ path }) => !ASSEMBLING.test(path))
    .flatMap(({ path, imports }) =>
      imports
        .filter(({ specifier }) => isTyped(ownerOf(specifier)))
        .map(({ specifier }) => `${path} imports ${specifier}, which is in packages/typed`),
    );

/** The package that assembles the searches of both halves, and the one link from the engine's half. */
const ASSEMBLING_SEARCHES = /^verify\/(runners\/|src\/link\/typed-link\.ts$)/;
/** The entries of `gaios` that export or load typed machines. */
const TYPED_ENTRIES = ['gaios', 'gaios/internal', 'gaios/migrate'];

/** These two packages sit above `gaios`, so they could also reach typed machines through its entries. */
export const testsOfTheEngineNeedNoTypedMachines: Rule = ({ files }) =>
  files
    .filter(({ path }) => /^(packages\/testkit|verify)\//.test(path) && !ASSEMBLING_SEARCHES.test(path))
    .flatMap(({ path, imports }) =>
      imports
        .filter(({ specifier }) =>
          packageOf(specifier) === 'gaios' ? TYPED_ENTRIES.includes(specifier) : isTyped(ownerOf(specifier)),
        )
        .map(({ specifier }) => `${path} imports ${specifier}, which has typed machines`),
    );

/** A package raises its own codes and those of the packages below it. It may react to any, since they come over the wire. */
export const codesAreRaisedInTheirLayer: Rule = (workspace) => {
  const graph = packageGraph(workspace);
  const withPrefix = ({ uses }: SourceFile, prefix: string): string[] =>
    [...uses].filter((use) => use.startsWith(prefix)).map((use) => use.slice(prefix.length));
  const owners = new Map(
    workspace.files
      .filter(({ path }) => path.endsWith('/src/error-codes.ts'))
      .flatMap((file) => withPrefix(file, 'key ').map((code) => [code, folderOf(file.path)] as const)),
  );
  return workspace.files.flatMap((file) => {
    const below = reachedFrom(graph, [folderOf(file.path)]);
    return withPrefix(file, 'raises ')
      .filter((code) => !below.has(owners.get(code) ?? ''))
      .map((code) => `${file.path} raises ${code}, which belongs to ${owners.get(code) ?? 'no package'}`);
  });
};

export const namedExportsAndNoEnums: Rule = ({ files }) =>
  files.flatMap(({ path, forms }) => [...forms].map((form) => `${path} has a ${form}`));

/**
 * What an entry exports is public for ever, so no name may get there unnoticed. Only `gaios` takes over a whole list:
 * that of `gaios/engine`, which is public itself.
 */
export const exportsAreListed: Rule = ({ files }) =>
  files.flatMap(({ path, imports }) =>
    imports
      .filter(({ exportsAll }) => exportsAll)
      .filter(({ specifier }) => path !== 'packages/node/src/index.ts' || specifier !== './engine.ts')
      .map(({ specifier }) => `${path} has an export * from ${specifier}`),
  );

const CLOCKS = ['Date', 'performance', 'setTimeout', 'setInterval', 'setImmediate', 'queueMicrotask'];
const DICE = ['Math.random', 'crypto'];
const PROCESS = ['process', 'console', 'Buffer', 'globalThis', 'require', 'fetch', 'WebSocket', 'Worker'];
const WAITING = ['async', 'await', 'Promise'];

const using = (file: SourceFile, names: readonly string[]): string[] =>
  names.filter((name) => file.uses.has(name)).map((name) => `${file.path} uses ${name}`);

const nodeModules = (file: SourceFile, forbidden: (specifier: string) => boolean): string[] =>
  file.imports
    .filter(({ specifier }) => isBuiltin(specifier) && forbidden(specifier))
    .map(({ specifier }) => `${file.path} imports ${specifier}`);

/** These files recognise and make dates and buffers. They read no clock, and nothing else of the runtime. */
const AS_VALUES: Readonly<Record<string, readonly string[]>> = {
  'packages/sm-base/src/dates.ts': ['Date'],
  'packages/codec/src/date-text.ts': ['Date'],
  'packages/codec/src/kinds.ts': ['Date'],
  'packages/codec/src/decoding/reader.ts': ['Date', 'globalThis'],
};

/**
 * Pure layers use no clock, randomness or process and wait for nothing, so their behaviour depends only on their
 * inputs.
 */
export const pureLayersAreFunctions: Rule = ({ files }) =>
  files
    .filter(
      ({ path }) => layers[folderOf(path)]?.pure || path.startsWith('packages/autopilot/src/placement/'),
    )
    .flatMap((file) => [
      ...using(
        file,
        [...CLOCKS, ...DICE, ...PROCESS, ...WAITING].filter((name) => !AS_VALUES[file.path]?.includes(name)),
      ),
      ...nodeModules(file, () => true),
    ]);

/** In sm-base, promises occur in the types that users and adapters implement. Core does not need them at all. */
export const coreKnowsNoPromises: Rule = ({ files }) =>
  files
    .filter(({ path }) => folderOf(path) === 'packages/core')
    .flatMap((file) => using(file, ['type Promise', 'type PromiseLike', 'type AsyncIterable']));

/** Only the adapters may use the system directly, because they implement the ports. Replays and restores run without a node. */
const RUNTIME =
  /^packages\/(engine|autopilot|threads|sm-folder|sm-keyed|services|typed\/(serving|plugin)|operations|backups(?!\/src\/(replay|restore)\/)|node|transport-ws(?=\/src\/certificates\/))\/src\/(?!adapters\/)/;

/** This allows the simulator to run the whole runtime as in production. */
export const runtimeUsesItsPorts: Rule = ({ files }) =>
  files
    .filter(({ path }) => RUNTIME.test(path))
    .flatMap((file) => [
      ...using(file, [...CLOCKS, ...DICE, 'process.nextTick', 'process.hrtime', 'process.uptime']),
      ...nodeModules(file, (specifier) => /^(node:)?(timers|perf_hooks)/.test(specifier)),
    ]);

/** Files of packages/checkpoint that may use the disk and threads directly, because they implement the ports. */
const CHECKPOINT_EDGES = new Set([
  'packages/checkpoint/src/adapters/node-files.ts',
  'packages/checkpoint/src/adapters/node-compression.ts',
]);

/** This allows tests to simulate crashes, full disks and lost chunks. Hashes are pure functions and need no port. */
export const checkpointsUseTheirPorts: Rule = ({ files }) =>
  files
    .filter(({ path }) => path.startsWith('packages/checkpoint/src/') && !CHECKPOINT_EDGES.has(path))
    .flatMap((file) => [
      ...using(file, [...CLOCKS, 'Math.random', 'process']),
      ...nodeModules(file, (specifier) => !/^(node:)?(crypto|zlib)$/.test(specifier)),
    ]);

const NEEDS_MEMBERS =
  /^packages\/(operations\/src\/purge\/|backups\/src\/backups\/|engine\/src\/directory\/(all-groups|leaving)\.ts)/;
const VIEWS_OF_MEMBERS = [
  'view.configuration',
  'machine.configuration',
  'membership.told',
  'group.members',
  'liveness.nodeIds',
  '.showMembership()',
  '.showGroups()',
];

/** Each of these views may be stale or partial. `currentMembers` and `currentGroups` know which one counts. */
export const membersComeFromOneCall: Rule = ({ files }) =>
  files.filter(({ path }) => NEEDS_MEMBERS.test(path)).flatMap((file) => using(file, VIEWS_OF_MEMBERS));

export const rules: Readonly<Record<string, Rule>> = {
  'every package belongs to a layer': everyFolderIsKnown,
  'imports point downwards': importsPointDownwards,
  'core imports types only': coreImportsTypesOnly,
  'config-sm takes only types from core': membershipTakesTypesOfCore,
  'libraries are declared, and the pure layers have none': librariesAreDeclared,
  'relative imports stay inside their package': relativeImportsStayInside,
  'folders import only the folders that they may': foldersImportWhatTheyMay,
  'the engine knows nothing of HTTP': engineKnowsNoHttp,
  'the services see a group only as ServedGroup': servicesUseServedGroup,
  'operations see a group only as OperatedGroup': operationsUseOperatedGroup,
  'the CLI declares its commands in commands/': commandsHaveOneHome,
  'no folder is crowded': foldersAreSmall,
  'there are no import cycles': noCycles,
  'folders form no cycle': noFolderCycles,
  'packages form no cycle': noPackageCycles,
  'only gaios and its tools import from packages/typed': typedMachinesStayInTheirFolder,
  'the testkit and verify reach no typed machines, not even through gaios':
    testsOfTheEngineNeedNoTypedMachines,
  'an error code is raised only in its layer, or above': codesAreRaisedInTheirLayer,
  'named exports only, no enums, no namespaces': namedExportsAndNoEnums,
  'exports are listed by name': exportsAreListed,
  'the pure layers use no clock, randomness, process or promise': pureLayersAreFunctions,
  'core does not mention promises': coreKnowsNoPromises,
  'the runtime uses time and randomness only through its ports': runtimeUsesItsPorts,
  'checkpoints use files, time and randomness only through ports': checkpointsUseTheirPorts,
  'data is deleted only through the gate': deletionsPassTheGate,
  'purges, backups and removals get members from one call': membersComeFromOneCall,
  'a call that may do less than it was asked is checked': shortCallsAreChecked,
};
