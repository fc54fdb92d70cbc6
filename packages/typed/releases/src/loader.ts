/** Turns the bytes of a release into classes of this process. It is no sandbox: the code can do whatever the node can. */

// Not by name, since the banner of a user's bundle may declare `createRequire`.
import * as NodeModule from 'node:module';
import { clearTimeout, setTimeout } from 'node:timers';
import { compileFunction, runInThisContext } from 'node:vm';
import { featuresOf, NO_ENTRY, withContext } from '@gaios/machine/internal';
import type { LoadRelease, Release, ReleasedClass } from '@gaios/machine/internal';
import { GaiosError, printable } from '@gaios/sm-base';
import { API_LEVEL, PROCESS, type ReleaseModules } from './api.ts';
import { classesOf } from './classes.ts';
import { noticingReads, type ReadObserver } from './file-reads.ts';
import { notesOf } from './notes.ts';
import { inScope, ownScope, type Scope } from './globals/own-global.ts';
import { unpackRelease, type UnpackedRelease } from './pack.ts';
import { inlineMapOf, locator, type Locate } from './positions.ts';
import { registerScript } from './stacks.ts';

/** A node needs its own release and those in force, so this many always stay loaded. */
const KEPT = 4;
/**
 * How long the cache keeps further releases, and how many characters of code they may have in total. It keeps them
 * because each group that replays its log passes through the same releases, at its own pace.
 */
const REPLAYED = { keptMs: 60_000, codeLengthMax: 32 * 1024 * 1024 };

/** Keeps the source map of a release as long as one of its classes is in use. */
const locators = new WeakMap<ReleasedClass, Locate>();

interface Findings {
  readonly exports: unknown;
  /** The warnings about the release. The list may grow while the release runs. */
  readonly warnings: readonly string[];
  /** What to say about the first file whose contents the release has read. The list is empty until then. */
  readonly reads: readonly string[];
  /** Global variables that the user's code names, but that the release's own global object lacks after its top level. */
  readonly missingGlobals: readonly string[];
  /** The file, and if possible the line, of the export with this name. */
  readonly placeOf: (name?: string) => string;
}

const findings = new WeakMap<Release['classes'], Findings>();

/** The release must come from a `releaseLoader`. */
export const findingsOf = ({ classes }: Release): Findings => findings.get(classes)!;

/** The loader throws GaiosError RELEASE_DAMAGED, MACHINE_VERSION_NEWER or INVALID_RELEASE. */
export const releaseLoader = (modules: ReleaseModules): LoadRelease => {
  /** The loaded releases by hash, the least recently used first. */
  const cache = new Map<string, { readonly release: Release; readonly codeLength: number }>();
  let timer: NodeJS.Timeout | undefined;
  const shrinkTo = (codeLengthMax: number): void => {
    let total = [...cache.values()].reduce((sum, each) => sum + each.codeLength, 0);
    for (const [hash, { codeLength }] of cache) {
      if (cache.size <= KEPT || total <= codeLengthMax) return;
      cache.delete(hash);
      total -= codeLength;
    }
  };
  return (given, hash) => {
    let cached = cache.get(hash);
    const isNew = cached === undefined;
    if (cached === undefined || Buffer.compare(cached.release.bytes, given) !== 0) {
      // The given bytes may be a part of a larger buffer, or change later.
      const bytes = new Uint8Array(given);
      const unpacked = checked(bytes, hash);
      const classes = cached?.release.classes ?? load(unpacked, locatorOf(bytes), modules);
      cached = { release: { hash, bytes, level: unpacked.level, classes }, codeLength: unpacked.code.length };
    }
    cache.delete(hash);
    cache.set(hash, cached);
    if (isNew && cache.size > KEPT) {
      shrinkTo(REPLAYED.codeLengthMax);
      clearTimeout(timer);
      timer = setTimeout(() => shrinkTo(0), REPLAYED.keptMs).unref();
    }
    return cached.release;
  };
};

const locatorOf = (bytes: Uint8Array): Locate => {
  const locate = locator(() => unpackRelease(bytes).map);
  // There is one line before the code.
  return (line, column) => locate(line - 1, column);
};

const checked = (bytes: Uint8Array, hash: string): UnpackedRelease => {
  const name = `the release ${printable(hash.slice(0, 12))}`;
  const unpacked = unpackRelease(bytes, name);
  const { level } = unpacked;
  if (unpacked.hash !== hash)
    throw new GaiosError('RELEASE_DAMAGED', `${name} cannot be used: its code does not match its hash`);
  if (level > API_LEVEL)
    throw new GaiosError(
      'MACHINE_VERSION_NEWER',
      `${name} was built with a newer version of Gaios than this node runs (API level ${level}, not ${API_LEVEL}). Upgrade Gaios on this node`,
      { facts: { hash, level } },
    );
  return unpacked;
};

const load = (unpacked: UnpackedRelease, given: Locate, modules: ReleaseModules): Release['classes'] => {
  const { filename, locate } = registerScript(unpacked.hash, given);
  const { file = 'the release', x_exports: lines, x_warnings = [], x_globals = [] } = notesOf(unpacked.map);
  const placeOf = (name?: string): string => {
    const line = lines?.find(([each]) => each === name)?.[1];
    return printable(line === undefined ? file : `${file}:${line}`);
  };
  const warnings = x_warnings.map((each) => printable(each));
  const reads: string[] = [];
  let evaluated: Evaluated;
  try {
    evaluated = evaluate(unpacked, filename, modules, {
      warn: (text) => warnings.push(text),
      gotContents: (text) => reads.push(text),
    });
  } catch (cause) {
    const why = cause instanceof Error ? ownFrames(cause) : printable(String(cause));
    const message = [`${placeOf()} throws when it is loaded: ${why}`, ...warnings].join('\n');
    throw new GaiosError('INVALID_RELEASE', message, { cause });
  }
  const { exports, scope } = evaluated;
  const missingGlobals = x_globals.filter((name) => scope !== undefined && !(name in scope.global));
  const classes = classesOf(exports, { recipes: modules['gaios/recipes'], placeOf });
  findings.set(classes, { exports, warnings, reads, missingGlobals, placeOf });
  for (const each of classes.values()) locators.set(each, locate);
  return classes;
};

/** The message, and the first frame. */
const ownFrames = ({ stack = '', name, message }: Error): string =>
  printable(`${name}: ${message}${/\n {3}( at .*)/.exec(stack)?.[1] ?? ''}`);

interface Evaluated {
  readonly exports: unknown;
  /** The release's own global scope, or undefined if it shares the global object of the process. */
  readonly scope: Scope | undefined;
}

/**
 * Runs the top level of a release. Each process does that at another time, so the code sees a fixed clock and fixed
 * random numbers.
 */
const evaluate = (
  unpacked: UnpackedRelease,
  filename: string,
  modules: ReleaseModules,
  observer: ReadObserver,
): Evaluated => {
  const { level, sharesGlobal } = unpacked;
  // A hashbang is valid only on the first line.
  const code = unpacked.code.replace(/^#!/, '//') + inlineMapOf(unpacked);
  const env = {};
  const ownProcess = new Proxy(process, {
    get: (real, key): unknown => (key === 'env' ? env : Reflect.get(real, key)),
  });
  const builtIn = NodeModule.createRequire(process.execPath);
  const fs = noticingReads(builtIn('node:fs') as object, observer);
  const require = (name: string): unknown => {
    if (Object.hasOwn(modules, name)) return modules[name as keyof ReleaseModules];
    if (name === 'process' || name === 'node:process') return ownProcess;
    if (name === 'fs' || name === 'node:fs') return fs;
    if (NodeModule.isBuiltin(name)) return builtIn(name);
    throw Object.assign(new Error(`the release does not contain the module ${name}`), {
      code: 'MODULE_NOT_FOUND',
    });
  };
  const module = { exports: {} };
  const scope =
    featuresOf(1, level).ownGlobal && !sharesGlobal ? ownScope({ process: ownProcess }) : undefined;
  const body =
    scope === undefined
      ? compile(`\n${code}`, PARAMETERS, filename)
      : (compile(inScope(code, PARAMETERS), ['gaios$scope'], filename)(scope) as Body);
  const realEnv = process.env;
  // Some libraries find `process` in the global object, which the build cannot see.
  process.env = env;
  try {
    withContext(
      { value: NO_ENTRY, header: { nowMs: 0 } },
      0,
      () => {
        body.call(module.exports, module, module.exports, require, ownProcess, ownProcess);
      },
      level,
    );
  } finally {
    process.env = realEnv;
  }
  return { exports: module.exports, scope };
};

const PARAMETERS = ['module', 'exports', 'require', 'process', PROCESS];

type Body = (...given: unknown[]) => unknown;

/**
 * `node:vm` compiles in the main realm even if Gaios runs in another, such as the sandbox of jest, whose globals the release
 * must see. Only there is `eval` used, since V8 keeps its sources in a cache.
 */
const compile = (code: string, parameters: string[], filename: string): Body => {
  if (runInThisContext('globalThis') === globalThis)
    return compileFunction(code, parameters, { filename }) as Body;
  // oxlint-disable-next-line no-eval
  return (0, eval)(`(function (${parameters.join()}) {${code}\n})\n//# sourceURL=${filename}`) as Body;
};
