/** For `gaios dev`: fits a snapshot to a class whose `state` was edited without a new version (../strict/adapt.ts). */

import { decodeState, encodeState } from '@gaios/codec';
import { printable } from '@gaios/sm-base';
import { migratedState } from '../legacy/migration.ts';
import type { Adapted } from '../replica/rules.ts';
import { isNew, type Versions } from '../replica/versions.ts';
import { adaptStore, recordedFields, targetOf } from '../strict/adapt.ts';
import { isObject, kindOf, shapeOf, type Shape } from './shape.ts';
import type { SnapshotContents } from './snapshot.ts';
import type { WithState } from './state-field.ts';

/** The classes of `versions` still have their initial states. @throws what `migrate` throws */
export const adaptSnapshot = (
  contents: SnapshotContents,
  versions: Versions,
  adapted: Adapted,
): SnapshotContents => {
  const { store } = contents;
  const header = store.readHeader();
  if (isNew(header)) return { store, version: 0, state: undefined };
  const target = targetOf(versions, header);
  const { machine, version } = target;
  const isMigrated = !target.isStrict && header.strict === undefined && contents.version < version;
  const old = isMigrated ? migratedState(machine.constructor, contents) : contents.state;
  const initial = decodeState(encodeState((machine as WithState).state, { exact: true }));
  const fitting = { recorded: recordedFields(store, header), shape: shapeOf(initial), adapted };
  const state = fit(old, initial, 'state', fitting);
  adaptStore(store, target, adapted);
  return { store, version, state };
};

interface Fitting {
  /** The fields that the old class declared. Undefined if it was not strict. */
  readonly recorded: readonly string[] | undefined;
  readonly shape: Shape;
  readonly adapted: Adapted;
}

const NOTHING: ReadonlySet<string | undefined> = new Set(['null', 'undefined']);
const CONTAINERS: ReadonlySet<string | undefined> = new Set(['object', 'array', 'Map', 'Set']);

const declaredKind = ({ recorded }: Fitting, path: string): string | undefined => {
  const start = `${printable(path)} (`;
  return recorded?.find((field) => field.startsWith(start))?.slice(start.length, -1);
};

/** Changes only what the class declares differently, so that an unchanged class gets its state as it was. */
const fit = (value: unknown, initial: unknown, path: string, fitting: Fitting): unknown => {
  const { recorded, shape, adapted } = fitting;
  const [wanted, found] = [shape.get(path), kindOf(value)];
  if (wanted === 'object' && found === 'object')
    return fitFields(value as Fields, initial as Fields, path, fitting);
  const isRedeclared =
    recorded === undefined
      ? CONTAINERS.has(wanted) && !NOTHING.has(found)
      : declaredKind(fitting, path) !== wanted;
  if (wanted === undefined || wanted === found || NOTHING.has(wanted) || !isRedeclared) return value;
  adapted(
    `${printable(path)} has changed from ${found} to ${wanted}, so it was reset to its initial value`,
    !NOTHING.has(found),
  );
  return initial;
};

type Fields = Readonly<Record<string, unknown>>;

const fitFields = (value: Fields, initial: Fields, path: string, fitting: Fitting): Fields => {
  const { recorded, shape, adapted } = fitting;
  if (recorded !== undefined) addUnrecorded(value, initial, path, fitting);
  const kept = Object.entries(value).flatMap(([key, each]): [string, unknown][] => {
    const inner = `${path}.${key}`;
    if (shape.has(inner)) return [[key, fit(each, initial[key], inner, fitting)]];
    if (Object.hasOwn(initial, key) || declaredKind(fitting, inner) === undefined) return [[key, each]];
    adapted(`${printable(inner)} was removed, so its value was dropped`, true);
    return [];
  });
  // Without a record, a deeper key that is missing may be an entry that a handler has deleted.
  const isNewField = (inner: string): boolean =>
    shape.has(inner) &&
    (recorded === undefined ? path === 'state' : declaredKind(fitting, inner) === undefined);
  const added = Object.entries(initial).filter(
    ([key]) => !Object.hasOwn(value, key) && isNewField(`${path}.${key}`),
  );
  for (const [key] of added)
    adapted(`${printable(`${path}.${key}`)} is new, so it was set to its initial value`, false);
  const isSame =
    kept.length === Object.keys(value).length && kept.every(([key, each]) => Object.is(each, value[key]));
  return isSame && added.length === 0 ? value : Object.fromEntries([...kept, ...added]);
};

/** The record does not reach very deep or large objects, so a key that is missing there counts as new. */
const addUnrecorded = (
  value: Fields,
  initial: Fields,
  path: string,
  fitting: Fitting,
  above: readonly Fields[] = [],
): void => {
  if (above.includes(initial)) return;
  for (const [key, each] of Object.entries(initial)) {
    const [inner, found] = [`${path}.${key}`, value[key]];
    if (fitting.shape.has(inner) || declaredKind(fitting, inner) !== undefined) continue;
    if (!Object.hasOwn(value, key)) {
      Object.assign(value, { [key]: each });
      fitting.adapted(`${printable(inner)} was missing, so it was set to its initial value`, false);
    } else if (isObject(found) && isObject(each))
      addUnrecorded(found, each, inner, fitting, [...above, initial]);
  }
};
