/** For `gaios dev`: fits a snapshot to a class whose `state` was edited in any way (../strict/adapt.ts). */

import { printable } from '@gaios/sm-base';
import type { Definition } from '../replica/definition.ts';
import { releaseRows } from '../replica/releases.ts';
import type { MachineReplica } from '../replica/replica.ts';
import type { Adapted } from '../replica/rules.ts';
import { isNew } from '../replica/versions.ts';
import { adaptStore, fittedClassOf, recordedFields } from '../strict/adapt.ts';
import { isObject, kindOf, shapeOf, type Shape } from './shape.ts';
import type { SnapshotContents } from './snapshot.ts';
import type { WithState } from './state-field.ts';
import { convertState, migrationsOf } from './takeover.ts';
import { copyState } from '../transaction/state-transaction.ts';

/** The classes of the replica still have their initial states. @throws what a migration throws */
export const adaptSnapshot = (
  contents: SnapshotContents,
  replica: MachineReplica,
  adapted: Adapted,
): SnapshotContents => {
  const { store } = contents;
  const header = store.readHeader();
  if (isNew(header)) return { store, version: 0, state: undefined };
  const target = fittedClassOf(replica, header);
  if (target === undefined) return contents;
  const state =
    target.release === undefined
      ? stateForClass(contents, target, adapted)
      : stateForRelease(contents, replica.versions.inForce(store, header) as Definition, target, adapted);
  adaptStore(store, target, adapted);
  return { store, version: target.version, state };
};

const stateForClass = (contents: SnapshotContents, target: Definition, adapted: Adapted): unknown => {
  const { store } = contents;
  const header = store.readHeader();
  const initial = copyState((target.machine as WithState).state);
  // A release records no fields.
  const recorded = header.strict?.release === undefined ? recordedFields(store, header) : undefined;
  return fit(contents.state, initial, 'state', { recorded, shape: shapeOf(initial), adapted });
};

/** New migrations run under the rules of production. Without any, a field of another type is reset, and not refused. */
const stateForRelease = (
  { store, state }: SnapshotContents,
  old: Definition,
  target: Definition,
  adapted: Adapted,
): unknown => {
  const Class = target.machine.constructor as new () => WithState;
  const initial = copyState(new Class().state);
  const ran = releaseRows(store).get('migrations') ?? [];
  const migrations = new Map([...migrationsOf(target)].filter(([name]) => !ran.includes(name)));
  if (migrations.size === 0)
    return fit(state, initial, 'state', {
      recorded: old.rules.fields,
      shape: shapeOf(initial),
      adapted,
      isRelease: true,
    });
  const converted = convertState(state, { before: (old.machine as WithState).state, initial, migrations });
  for (const name of migrations.keys()) adapted(`the migration "${printable(name)}" has run`, false);
  return converted;
};

interface Fitting {
  /** The fields that the old class declared. Undefined if it was not strict. */
  readonly recorded: readonly string[] | undefined;
  readonly shape: Shape;
  readonly adapted: Adapted;
  /** A release keeps the fields that it does not know. */
  readonly isRelease?: true;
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
  const hint = fitting.isRelease && !NOTHING.has(found) ? '. In production, this needs a migration' : '';
  adapted(
    `${printable(path)} has changed from ${found} to ${wanted}, so it was reset to its initial value${hint}`,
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
    if (fitting.isRelease || Object.hasOwn(initial, key) || declaredKind(fitting, inner) === undefined)
      return [[key, each]];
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
