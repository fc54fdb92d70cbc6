/**
 * Builds and checks the release that a process is started with. The checks are not the loader's, because a release that
 * is in a log must load for good.
 */

import { tmpdir } from 'node:os';
import { whyLosesData, type LoadRelease, type Release } from '@gaios/machine/internal';
import { GaiosError, printable } from '@gaios/sm-base';
import { CLIENT_HOOKS, exportsOf } from '@gaios/sm-base/internal';
import { buildRelease, isSource, type BuildOptions } from './build.ts';
import { changedBuiltIns, watchBuiltIns } from './globals/built-ins.ts';
import { MOVE } from './classes.ts';
import { findingsOf } from './loader.ts';
import { notesOf, withNotes } from './notes.ts';
import { describeRelease, packRelease, unpackRelease } from './pack.ts';

export interface LabelledRelease extends Release {
  readonly label?: string;
}

/** `machines` is a module, a built file, or its bytes. Rejects with INVALID_RELEASE, RELEASE_DAMAGED or MACHINE_VERSION_NEWER. */
export const ownRelease = async (
  machines: URL | string | Uint8Array,
  load: LoadRelease,
  options?: BuildOptions,
): Promise<LabelledRelease> =>
  withoutHooks(
    opened(ArrayBuffer.isView(machines) ? machines : await buildOwnRelease(machines, load, options), load),
  );

/**
 * Builds a release with the global object that the module needs in this process. It also returns code that cannot be
 * loaded. A release that was built before may be in a log, so only a module is refused for what it reads or changes.
 * Rejects with INVALID_RELEASE or RELEASE_DAMAGED.
 */
export const buildOwnRelease = async (
  module: URL | string,
  load: LoadRelease,
  options?: BuildOptions,
): Promise<Uint8Array> => {
  const bytes = await buildRelease(module, options);
  if (!isSource(String(module))) return bytes;
  const changedBy = watchBuiltIns();
  const reads: string[] = [];
  const failure = failureOf(() => opened(bytes, load), reads);
  const shared = failure === undefined ? undefined : withSharedGlobal(bytes, failure);
  const isShared = shared !== undefined && failureOf(() => opened(shared, load), reads) === undefined;
  const { code, map } = unpackRelease(bytes);
  const changed = changedBy(code);
  const refusal =
    changed === undefined
      ? reads[0]
      : `${printable(notesOf(map).file ?? 'the release')}: ${aboutBuiltIns(changed)}`;
  if (refusal !== undefined) throw new GaiosError('INVALID_RELEASE', refusal);
  return isShared ? shared : bytes;
};

const aboutBuiltIns = (changed: string): string =>
  `your code or a library changes ${changed}. All releases in a process share the built-ins, so adding or removing such a change can alter what old commands do. Call a function of your own instead`;

const opened = (bytes: Uint8Array, load: LoadRelease): LabelledRelease => {
  const { hash, label } = describeRelease(bytes);
  return { ...load(bytes, hash), ...(label !== undefined && { label }) };
};

/** Why the release cannot be loaded or constructed, or which variables of the process it would miss. No constructor opens its folder. It adds to `reads` what a module is refused for. */
const failureOf = (open: () => Release, reads: string[]): string | undefined => {
  try {
    const release = open();
    for (const Class of release.classes.values()) Reflect.construct(Class, [{ directory: tmpdir() }]);
    reads.push(...findingsOf(release).reads, ...lossesOf(release));
    const hidden = findingsOf(release).missingGlobals.filter((name) => name in globalThis);
    return hidden.length === 0 ? undefined : `${hidden.join(', ')} would be undefined`;
  } catch (error) {
    return String((error as Partial<Error> | null)?.message).split('\n')[0];
  }
};

const lossesOf = (release: Release): string[] =>
  [...release.classes.values()].flatMap((Class) => {
    const why = whyLosesData(Class);
    return why === undefined ? [] : [`${printable(findingsOf(release).placeOf(Class.name))}: ${why}`];
  });

/** A module that needs the global object of its process gets that object, with a warning (docs/typed/changing-machines.md). */
const withSharedGlobal = (bytes: Uint8Array, failure: string): Uint8Array => {
  const { map = '{}', ...parts } = unpackRelease(bytes);
  const warning = `the release needs global variables of the process, so it shares them, and other code can change what its old commands do. Import what it needs. Without those variables: ${failure}`;
  const x_warnings = [...(notesOf(map).x_warnings ?? []), warning];
  return packRelease({ ...parts, sharesGlobal: true, map: withNotes(map, { x_warnings }) });
};

/** Nothing calls a hook of a release, so it would let everybody in. */
const withoutHooks = (release: LabelledRelease): LabelledRelease => {
  const { exports, placeOf } = findingsOf(release);
  const refusal = (why: string, name?: string): GaiosError =>
    new GaiosError('INVALID_RELEASE', printable(`${placeOf(name)}: ${why}. ${MOVE}`));
  const { named } = exportsOf(exports, refusal);
  const name =
    CLIENT_HOOKS.find((each) => named[each] !== undefined) ??
    (['start', 'stateMachines'] as const).find((each) => typeof named[each] === 'function') ??
    (Array.isArray(named.performers) ? 'performers' : undefined);
  if (name !== undefined) throw refusal(`\`${name}\` belongs to the process, not to a release`, name);
  return release;
};

/** What may change the results of a release from outside. Call it when its machines have been constructed. */
export const warningsOf = (release: Release): string[] => {
  const { warnings: found, missingGlobals, placeOf } = findingsOf(release);
  const warnings = [
    ...found,
    ...missingGlobals.map(
      (name) =>
        `${placeOf()}: the release uses the global variable \`${printable(name)}\`, but does not define it. A release does not see the variables of its process, so import what it needs`,
    ),
  ];
  const changed = changedBuiltIns();
  return changed === undefined ? warnings : [...warnings, aboutBuiltIns(changed)];
};
