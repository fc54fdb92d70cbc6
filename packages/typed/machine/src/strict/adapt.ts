/**
 * For `gaios dev`: fits what a machine has stored to a class that was edited in any way (docs/server.md). It runs on one
 * copy of the state, outside any node. A node never does this, since its replicas would differ.
 */

import type { Definition } from '../replica/definition.ts';
import { releaseRows, type Release } from '../replica/releases.ts';
import type { MachineReplica } from '../replica/replica.ts';
import type { Adapted } from '../replica/rules.ts';
import { strictOf, type Header, type Store } from '../replica/store.ts';
import { allTimers } from '../replica/timers.ts';
import {
  entryVersionOf,
  groupsFields,
  isGroupsField,
  versionRecords,
  type VersionRecord,
  type Versions,
} from '../replica/versions.ts';
import { allDurations } from './durations.ts';
import type { StrictReleases } from './releases.ts';
import { recordUpgrade } from '../classes/upgrade.ts';
import { retireNames } from './switch.ts';
import { firstWaiting } from './waiting-timers.ts';

/** The class of the version in force, if it is still there. Its successors then take over by real upgrades. */
export const targetOf = ({ all, newest }: Versions, header: Header): Definition =>
  all.find((each) => entryVersionOf(each) === strictOf(header).version) ?? newest;

/**
 * What the state is fitted to; undefined if it stays as it is. The edited release takes the place of the one in force, under
 * the same number, so the switch that the nodes then make finds nothing to object to.
 */
export const fittedClassOf = (replica: MachineReplica, header: Header): Definition | undefined => {
  const { versions, definition, loadRelease, adaptedTo, smId } = replica;
  const { version, release } = strictOf(header);
  if (release === undefined) return targetOf(versions, header);
  if (loadRelease === undefined) return versions.newest;
  if (adaptedTo?.classes.has(smId) !== true || adaptedTo.hash === release) return undefined;
  return definition.releases?.definitionIn(adaptedTo, version);
};

/** Undefined for a class that is not strict. */
export const recordedFields = (store: Store, { strict }: Header): readonly string[] | undefined =>
  strict && versionRecords(store).get(`${strict.version}`)?.fields;

/** Puts the class in force, and takes out the pending work that it has no member for. */
export const adaptStore = (store: Store, target: Definition, adapted: Adapted): void => {
  const header = store.readHeader();
  const groups = recordedFields(store, header)?.find(isGroupsField);
  if (groups !== groupsFields(target)[0]) {
    adapted(
      'the number of groups has changed. Each group keeps its data, so keys may no longer find theirs',
      true,
    );
    header.groups = 0;
  }
  adaptToStrict(store, header, target, adapted);
  store.writeHeader(header);
};

const adaptToStrict = (store: Store, header: Header, target: Definition, adapted: Adapted): void => {
  if (target.release === undefined) recordClass(store, header, target);
  else recordRelease(store, header, target, target.release);
  const timers = [
    ...allTimers(store),
    ...firstWaiting(store, header, Infinity),
    ...allDurations(store, header),
  ];
  const pending = { timer: timers, effect: store.effectsAfter(0) };
  const before = strictOf(header).deadLetters;
  retireNames(
    { store, header },
    { namesOf: (kind) => [...new Set(pending[kind].map(({ name }) => name))] },
    target,
  );
  const count = strictOf(header).deadLetters - before;
  if (count > 0)
    adapted(
      `pending timers or effects whose handlers were removed have become dead letters: ${count}`,
      false,
    );
};

const recordClass = (store: Store, header: Header, { version: to, rules, commands }: Definition): void => {
  if (header.strict?.release !== undefined) forgetReleases(store, header.strict);
  recordUpgrade(
    { store, header, instanceId: 0 },
    { kind: 'upgrade', from: 0, to, fields: rules.fields ?? [], commands },
  );
};

const forgetReleases = (store: Store, strict: NonNullable<Header['strict']>): void => {
  delete strict.release;
  for (const key of ['code', 'migrations', 'void']) releaseRows(store).delete(key);
  for (const { to } of versionRecords(store).first(Infinity)) versionRecords(store).delete(`${to}`);
};

const recordRelease = (store: Store, header: Header, target: Definition, { hash, bytes }: Release): void => {
  const { version, commands, releases } = target;
  header.strict = { ...strictOf(header), release: hash };
  releaseRows(store).put('code', bytes);
  releaseRows(store).put('migrations', (releases as StrictReleases).state.migrations);
  const record = versionRecords(store).get(`${version}`) as VersionRecord;
  versionRecords(store).put(
    `${version}`,
    { ...record, release: hash, fields: groupsFields(target), commands },
    version,
  );
};
