/** Puts a class that is not in a release in force, at its `upgrade` entry (docs/typed/without-releases.md). */

import { GaiosError } from '@gaios/sm-base';
import { throwIfRuntimeFailure } from '../determinism/runtime-failure.ts';
import { staticGroupsOf } from '../protocol/classes.ts';
import type { UpgradeEntry } from '../protocol/entry-kinds.ts';
import { invalid } from '@gaios/handles/internal';
import { extendsNewRecipe } from '../replica/replay/advice.ts';
import { RECIPES_ABOVE, type Definition } from '../replica/definition.ts';
import { reasonOf } from '../replica/handlers.ts';
import type { Operation } from '../replica/rules.ts';
import { EMPTY_STRICT_HEADER, strictOf } from '../replica/store.ts';
import { versionRecords, type VersionRecord } from '../replica/versions.ts';

export const recordUpgrade = (
  { store, header, instanceId }: Pick<Operation, 'store' | 'header' | 'instanceId'>,
  entry: UpgradeEntry,
): void => {
  const { from, to, fields, commands } = entry;
  (header.strict ??= { ...EMPTY_STRICT_HEADER }).version = to;
  const { revision } = header;
  const record = { from, to, fields, commands, instanceId, ...(revision !== undefined && { revision }) };
  versionRecords(store).put(`${to}`, record, to);
};

export const recordCommands = ({ store, header }: Operation, commands: readonly string[]): void => {
  const { version } = strictOf(header);
  const record = versionRecords(store).get(`${version}`) as VersionRecord;
  const all = [...new Set([...record.commands, ...commands])];
  versionRecords(store).put(`${version}`, { ...record, commands: all }, version);
};

/** Errors of the disk and of the runtime keep their code. */
export const migrating = <T>({ name, smId, version }: Definition, migrate: () => T): T => {
  try {
    return migrate();
  } catch (cause) {
    if (cause instanceof GaiosError && cause.code.startsWith('STORAGE_')) throw cause;
    throwIfRuntimeFailure(cause);
    const detail = `the migration to version ${version} of ${name} failed: ${reasonOf(cause)}. Nothing was changed; deploy a corrected migration`;
    throw new GaiosError('MACHINE_MIGRATION_FAILED', detail, { facts: { smId, version }, cause });
  }
};

/** The class that `static previous` names. It is never inherited. @throws GaiosError INVALID_ARGUMENT */
export const previousClassOf = ({
  machine,
  name,
  smId,
  version,
  groups,
}: Definition): (new () => object) | undefined => {
  const { constructor } = machine;
  if (!Object.hasOwn(constructor, 'previous')) return undefined;
  const previous = Reflect.get(constructor, 'previous') as { smId?: unknown; version?: unknown } | undefined;
  if (typeof previous !== 'function')
    throw invalid(`${name}.previous must be the class of the previous version`);
  const { smId: itsId, version: itsVersion = 1 } = previous as { smId?: unknown; version?: unknown };
  if (itsId !== smId) throw invalid(`${name}.previous must have the same smId as ${name}, which is ${smId}`);
  // Both have inherited their version.
  if (smId > RECIPES_ABOVE && itsVersion === version && !Object.hasOwn(previous, 'version'))
    throw invalid(extendsNewRecipe(name));
  if (!((itsVersion as number) < version))
    throw invalid(
      `${name} needs a higher version than its previous class: write \`static version = ${Number(itsVersion) + 1}\``,
    );
  const itsGroups = staticGroupsOf(previous);
  if (itsGroups !== 0 && itsGroups !== groups)
    throw invalid(
      `${name} needs \`static groups = ${itsGroups}\`, like its previous class. With a different number, keys would not find their data`,
    );
  return previous;
};
