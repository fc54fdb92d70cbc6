/**
 * Puts a release in force at its `switch` entry (docs/internals/machines.md, "Releases"). A switch is a transaction. Its
 * verdict depends only on the entry, the state and the two releases, and never on the classes of this process.
 */

import { types } from 'node:util';
import { GaiosError, printable } from '@gaios/sm-base';
import type { SwitchTrial } from '@gaios/handles/internal';
import { throwIfRuntimeFailure } from '../determinism/runtime-failure.ts';
import type { SwitchEntry } from '../protocol/entry-kinds.ts';
import { revisionAtLevel } from '../protocol/features.ts';
import { REVISION, revisionOf } from '../protocol/revisions.ts';
import type { Definition } from '../replica/definition.ts';
import { reasonOf } from '../replica/handlers.ts';
import { changedKeys } from '../replica/key-changes.ts';
import { versionOf } from '../replica/members.ts';
import { removeEffect } from '../replica/outbox.ts';
import { releaseRows, sharedCode, type TrialOptions } from '../replica/releases.ts';
import { NO_OBSERVER, type Observer, type Operation } from '../replica/rules.ts';
import {
  EMPTY_STRICT_HEADER,
  strictOf,
  type Header,
  type Store,
  type StoredEffect,
} from '../replica/store.ts';
import { cancelTimer } from '../replica/timers.ts';
import { formOf, groupsFields, isGroupsField, versionRecords } from '../replica/versions.ts';
import { addDeadLetter } from './dead-letters.ts';
import { allDurations, cancelDuration } from './durations.ts';
import { haveOtherKeys } from './key-functions.ts';
import { followLateWork } from './late-work.ts';
import { isOutOfResources } from './out-of-resources.ts';
import { withContext } from './transactions.ts';
import type { Takeover, TakeoverPlan, UserState } from './user-state.ts';
import { firstWaiting, stopWaiting } from './waiting-timers.ts';

/** How many switches a machine remembers. */
const HISTORY_MAX = 32;

/** One side of a switch. */
export interface Side {
  readonly definition: Definition;
  readonly state: UserState;
}

/** `old` is undefined for a new machine. */
export interface Switch {
  readonly old: Side | undefined;
  readonly next: Side;
}

type Problems = Pick<SwitchTrial, 'error' | 'needsConfirmation' | 'changedStep'>;

interface Plan extends Problems {
  readonly takeover: TakeoverPlan;
  /** The record of migrations afterwards. */
  readonly record: readonly string[];
}

type Context = Parameters<typeof withContext>[0];

/** Returns whether the release has taken effect. @throws an error that another replica might not have had */
export const executeSwitch = (operation: Operation, entry: SwitchEntry, sides: Switch): boolean => {
  const { store, header, observer } = operation;
  const plan = planOf(store, header, sides);
  const problem = plan.error ?? (entry.isConfirmed === true ? undefined : plan.needsConfirmation);
  const begin = (): Takeover => sides.next.state.takeOver(plan.takeover);
  const failure =
    problem === undefined
      ? migrate(sides.next.definition, begin, {
          context: operation,
          observer,
          isTrial: false,
          level: sides.next.definition.level,
        })
      : { message: problem };
  if (failure === undefined) recordSwitch(operation, entry, sides, plan);
  else observer.switchFailed?.({ name: 'migrations', ...failure });
  return failure === undefined;
};

/** Changes nothing. `read` gives the committed store. */
export const trySwitch = (
  { groupIdx, context, ...options }: { readonly groupIdx: number; readonly context: Context } & TrialOptions,
  read: <T>(body: (store: Store) => T) => T,
  sides: Switch,
): Problems & Pick<SwitchTrial, 'migrations' | 'needsTrial'> => {
  const { takeover, record, ...problems } = read((store) => planOf(store, store.readHeader(), sides));
  if (problems.error !== undefined) return { ...problems, migrations: takeover.ran.length };
  // Not a part of the plan, since the switches that are in the log must replay as they ran.
  const keys = sides.old?.definition.release && changedKeys(sides.old.definition, sides.next.definition);
  const toConfirm = [problems.needsConfirmation ?? [], keys ?? []].flat();
  const trial = {
    ...(keys === undefined ? problems : { needsConfirmation: toConfirm.join('. Also, ') }),
    migrations: takeover.ran.length,
  };
  const migratesData = sides.old !== undefined && record.length > takeover.ran.length;
  if (options.skipsMigrations === true && migratesData) return { ...trial, needsTrial: true };
  const { definition, state } = sides.next;
  const begin = (): Takeover => state.takeOver(takeover);
  const warnings: string[] = [];
  const failure = state.rehearsing(groupIdx, () =>
    migrate(definition, begin, {
      context,
      observer: { ...NO_OBSERVER, warned: ({ message }) => void warnings.push(message) },
      isTrial: true,
      level: definition.level,
      ...options,
    }),
  );
  if (failure !== undefined) return { ...trial, error: failure.message };
  // A new machine runs steps that others may have run long ago, so nothing may hold it up.
  if (warnings.length === 0 || sides.old === undefined) return trial;
  const needsConfirmation = [...toConfirm, ...warnings].join('. Also, ');
  return { migrations: trial.migrations, needsConfirmation };
};

const planOf = (store: Store, header: Header, { old, next }: Switch): Plan => {
  const { version, release } = strictOf(header);
  const { migrations } = next.state;
  const brought = Math.min(
    revisionAtLevel(next.definition.level as number),
    next.state.newestRevision ?? REVISION,
  );
  const revision = Math.max(brought, revisionOf(header));
  if (old === undefined) return { takeover: { old: undefined, ran: [], revision }, record: migrations };
  const recorded = versionRecords(store).get(`${version}`)?.fields ?? [];
  const isAdoption = release === undefined;
  const ran = isAdoption ? next.state.ranByClass : (releaseRows(store).get('migrations') ?? []);
  const { record, skipped = [], ...problems } = next.state.compareMigrations(ran);
  const plan = { takeover: { old: old.state, isAdoption, ran: [...skipped, ...ran], revision }, record };
  const error =
    groupsError(next.definition, recorded) ??
    (isAdoption ? adoptionError(next.definition, version, recorded) : undefined) ??
    problems.error;
  if (error !== undefined) return { ...plan, error };
  const changed = isAdoption ? undefined : changedCall(old.definition, next.definition);
  if (changed === undefined) return { ...plan, ...problems };
  return {
    ...plan,
    needsConfirmation: [problems.needsConfirmation, changed].filter(Boolean).join('. Also, '),
  };
};

const groupsError = (next: Definition, recorded: readonly string[]): string | undefined => {
  const groups = recorded.find(isGroupsField);
  if (groups === groupsFields(next)[0]) return undefined;
  const remedy = groups === undefined ? 'Remove `static groups`' : `Write \`${groups}\` again`;
  return `the number of groups of ${next.name} has changed, so its keys would not find their data. ${remedy}`;
};

const adoptionError = (
  next: Definition,
  version: number,
  recorded: readonly string[],
): string | undefined => {
  const own = next.rules.fields ?? [];
  const ownVersion = versionOf(next.machine.constructor);
  const changes = [
    ...(ownVersion === version ? [] : [`has version ${ownVersion}, while version ${version} is in force`]),
    ...own.filter((field) => !recorded.includes(field)).map((field) => `adds ${field}`),
    ...recorded.filter((field) => !own.includes(field)).map((field) => `removes ${field}`),
  ];
  if (changes.length === 0) return undefined;
  const remedy = 'Deploy the first release with unchanged classes, and edit them afterwards';
  return `the first release of ${next.name} ${changes.join(' and ')}. ${remedy}`;
};

/** A handle learns once how each member is called, and outlasts switches. */
const changedCall = (old: Definition, next: Definition): string | undefined => {
  for (const [name, member] of next.members) {
    const [before, now] = [formOf(old.members.get(name)), formOf(member)];
    if (before !== undefined && now !== undefined && before !== now)
      return (
        `${next.name}.${name} was ${before}, and is now ${now}. ` +
        'Running callers rely on the old form, so give the new member a different name, or restart them after the switch'
      );
  }
  return undefined;
};

interface Run extends Pick<TrialOptions, 'migrated'> {
  readonly context: Context;
  readonly observer: Observer;
  readonly isTrial: boolean;
  /** The API level of the release. */
  readonly level: number | undefined;
}

/** Runs the migrations, and undoes them if they fail or if it is a trial. Returns their failure. */
const migrate = (
  { name, smId }: Definition,
  begin: () => Takeover,
  run: Run,
): { readonly message: string; readonly cause: unknown } | undefined => {
  const failure = attempt(name, begin, run);
  if (failure === undefined) return undefined;
  const message = `the migration of ${name} failed: ${printable(failure.reason)}`;
  const { cause } = failure;
  const again = (): unknown => attempt(name, begin, { ...run, observer: NO_OBSERVER, isTrial: true })?.cause;
  if (!run.isTrial && isOutOfResources(cause, again))
    throw new GaiosError('MACHINE_MIGRATION_FAILED', message, { facts: { smId }, cause });
  return { message, cause };
};

const attempt = (
  name: string,
  begin: () => Takeover,
  { context, observer, isTrial, level, migrated }: Run,
): { readonly reason: string; readonly cause: unknown } | undefined => {
  const takeover = begin();
  const member = ['migration', name, 'migrations'] as const;
  try {
    takeover.run((body) =>
      followLateWork({ member, observer, leftWork: takeover.leftWork }, () =>
        withContext(context, 0, body, level),
      ),
    );
    if (isTrial) takeover.check?.();
    else takeover.commit();
  } catch (thrown) {
    // Anything but an error may be a part of the state, which cannot be read once the transaction has ended.
    const failure = { reason: reasonOf(thrown), cause: types.isNativeError(thrown) ? thrown : undefined };
    takeover.rollback();
    throwIfRuntimeFailure(thrown);
    return failure;
  }
  migrated?.();
  for (const warning of takeover.warnings ?? []) observer.warned?.(warning);
  if (isTrial) takeover.rollback();
  return undefined;
};

const recordSwitch = (operation: Operation, entry: SwitchEntry, { old, next }: Switch, plan: Plan): void => {
  const { store, header, instanceId } = operation;
  const { to, hash, bytes, label } = entry;
  const { version: from, release: before } = strictOf(header);
  Object.assign((header.strict ??= { ...EMPTY_STRICT_HEADER }), { version: to, release: hash });
  header.revision = plan.takeover.revision;
  const rows = releaseRows(store);
  rows.put('code', sharedCode(bytes));
  rows.put('migrations', plan.record);
  rows.delete('void');
  const { definition } = next;
  const records = versionRecords(store);
  // The text of a class of this process may differ from node to node.
  const hasNewKeys = old !== undefined && before !== undefined && haveOtherKeys(old.definition, definition);
  const keysChangedMs = hasNewKeys ? header.nowMs : records.get(`${from}`)?.keysChangedMs;
  const record = {
    from,
    to,
    fields: groupsFields(definition),
    commands: definition.commands,
    instanceId,
    revision: header.revision,
    release: hash,
    atMs: header.nowMs,
    ...(label !== undefined && { label }),
    ...(old !== undefined && before === undefined && { isAdoption: true as const }),
    ...(keysChangedMs !== undefined && { keysChangedMs }),
  };
  records.put(`${to}`, record, to);
  for (const each of records.first(Infinity).slice(0, -HISTORY_MAX)) records.delete(`${each.to}`);
  if (old !== undefined && before !== undefined) retireNames(operation, old.definition, definition);
};

/** Pending timers and effects whose names the new version lacks become dead letters. */
export const retireNames = (
  { store, header }: Pick<Operation, 'store' | 'header'>,
  old: { namesOf(kind: 'timer' | 'effect'): readonly string[] },
  next: Definition,
): void => {
  const removed = (kind: 'timer' | 'effect'): string[] =>
    old
      .namesOf(kind)
      .filter((name) => next.find(kind, name) === undefined)
      .toSorted();
  const timers = removed('timer');
  const others =
    timers.length === 0 ? [] : [...firstWaiting(store, header, Infinity), ...allDurations(store, header)];
  const waiting = others.filter(({ name }) => timers.includes(name));
  for (const { name, key, payload } of [...waiting, ...timers.flatMap((each) => store.timersNamed(each))]) {
    stopWaiting(store, header, name, key);
    cancelDuration(store, header, name, key);
    cancelTimer(store, header, name, key);
    addDeadLetter(store, header, { kind: 'timer', name, key, payload });
  }
  const effects = removed('effect');
  for (const { position } of store.effectsAfter(0).filter(({ name }) => effects.includes(name))) {
    const { id, name, payload } = store.effect(position) as StoredEffect;
    removeEffect(store, header, [position, id]);
    addDeadLetter(store, header, { kind: 'effect', name, key: id, payload });
  }
};
