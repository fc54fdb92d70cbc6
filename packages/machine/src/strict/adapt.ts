/**
 * For `gaios dev`: fits what a machine has stored to a class that was edited without a new version (docs/server.md). It
 * runs on one copy of the state, outside any node. A node never does this, since its replicas would differ.
 */

import { printable } from '@gaios/sm-base';
import type { Definition } from '../replica/definition.ts';
import { removeEffect } from '../replica/outbox.ts';
import type { Adapted } from '../replica/rules.ts';
import type { Header, Store, StoredTimer } from '../replica/store.ts';
import { cancelTimer } from '../replica/timers.ts';
import { groupsFields, isGroupsField, versionRecords, type Versions } from '../replica/versions.ts';
import { allDurations } from './durations.ts';
import { recordUpgrade, retireNames } from './upgrade.ts';
import { firstWaiting } from './waiting-timers.ts';

/** The class of the version in force, if it is still there. Its successors then take over by real upgrades. */
export const targetOf = ({ all, plain, newest }: Versions, { strict }: Header): Definition =>
  (strict === undefined ? plain : all.find((each) => each.isStrict && each.version === strict.version)) ??
  newest;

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
  if (target.isStrict) adaptToStrict(store, header, target, adapted);
  else adaptToPlain(store, header, target, adapted);
  store.writeHeader(header);
};

const adaptToStrict = (store: Store, header: Header, target: Definition, adapted: Adapted): void => {
  const { version: to, rules, commands } = target;
  recordUpgrade(
    { store, header, instanceId: 0 },
    { kind: 'upgrade', from: 0, to, fields: rules.fields ?? [], commands },
  );
  const timers = [
    ...allTimers(store),
    ...firstWaiting(store, header, Infinity),
    ...allDurations(store, header),
  ];
  const pending = { timer: timers, effect: store.effectsAfter(0) };
  const before = header.strict?.deadLetters ?? 0;
  retireNames(
    { store, header },
    { namesOf: (kind) => [...new Set(pending[kind].map(({ name }) => name))] },
    target,
  );
  const count = (header.strict?.deadLetters ?? 0) - before;
  if (count > 0)
    adapted(
      `pending timers or effects whose handlers were removed have become dead letters: ${count}`,
      false,
    );
};

const adaptToPlain = (store: Store, header: Header, target: Definition, adapted: Adapted): void => {
  const { deadLetters = 0, messages = 0 } = header.strict ?? {};
  const strictTimers = [...firstWaiting(store, header, Infinity), ...allDurations(store, header)];
  if (deadLetters + messages + strictTimers.length > 0)
    adapted('the class is no longer strict, so its dead letters, messages and durations were dropped', true);
  delete header.strict;
  delete header.revision;
  const timers = allTimers(store).filter(({ name }) => target.find('timer', name) === undefined);
  for (const { name, key } of timers) cancelTimer(store, header, name, key);
  const effects = store.effectsAfter(0).filter(({ name }) => target.find('effect', name) === undefined);
  for (const { position } of effects)
    removeEffect(store, header, [position, store.effect(position)?.id ?? '']);
  for (const name of new Set([...timers, ...effects].map((each) => each.name)))
    adapted(`${printable(name)} was removed, so its pending work was dropped`, true);
};

/** A store gives only its first timer, so this takes all out and puts them back. */
const allTimers = (store: Store): StoredTimer[] => {
  const timers: StoredTimer[] = [];
  for (let timer = store.firstTimer(); timer !== undefined; timer = store.firstTimer()) {
    timers.push(timer);
    store.deleteTimer(timer.name, timer.key);
  }
  for (const timer of timers.toSorted((a, b) => a.order - b.order)) store.putTimer(timer);
  return timers;
};
