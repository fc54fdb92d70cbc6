/**
 * The schema of a state machine's database: an application id, the table `gaios_machine` with one row, and the user's
 * tables, whose version is in `user_version`.
 */

import type Database from 'better-sqlite3';
import { GaiosError } from '@gaios/sm-base';
import type { Warning } from '@gaios/sm-base/internal';

import type { Owner } from './connection-options.ts';
import { toGaiosError, type Facts } from '../base/errors.ts';
import type { Migration } from '../base/machine-database.ts';
import type { ResultOptions } from '../base/safe-integers.ts';
import { NO_FEATURES } from '../sql/rules.ts';
import { MigrationSteps, type StepRules } from '../tables/migration-steps.ts';
import { PositionRow } from './position.ts';
import type { OpenDatabase } from './statements.ts';

/** "GaSM" */
export const APPLICATION_ID = 0x4761534d;

/** The format of the table `gaios_machine`. */
export const FORMAT = 1;

const TABLE = `CREATE TABLE gaios_machine (
  id INTEGER PRIMARY KEY CHECK (id = 0),
  format INTEGER NOT NULL,
  group_idx INTEGER NOT NULL,
  sm_id INTEGER NOT NULL,
  instance_id INTEGER NOT NULL,
  batch_index INTEGER NOT NULL,
  complete_up_to INTEGER NOT NULL
) STRICT`;

export const isFresh = (database: Database.Database): boolean =>
  database.prepare('SELECT count(*) FROM sqlite_schema').pluck().safeIntegers(false).get() === 0;

export const createOwnTable = (database: Database.Database, { groupIdx, smId }: Owner): void => {
  database.transaction(() => {
    database.pragma(`application_id = ${APPLICATION_ID}`);
    database.exec(TABLE);
    database.prepare('INSERT INTO gaios_machine VALUES (0, ?, ?, ?, 0, 0, 0)').run(FORMAT, groupIdx, smId);
  })();
};

/** @throws GaiosError `MACHINE_DATABASE_FOREIGN`, `MACHINE_DATABASE_NEWER` */
export const checkOwner = (database: Database.Database, owner: Owner, facts: Facts): void => {
  const applicationId: unknown = database.pragma('application_id', { simple: true });
  if (applicationId !== APPLICATION_ID) {
    throw foreign('the application_id of the database shows that Gaios did not create it', {
      ...facts,
      applicationId,
    });
  }
  const row = ownRow(database);
  if (row === undefined) throw foreign('the database does not say which state machine it belongs to', facts);
  const { format, group_idx: groupIdx, sm_id: smId } = row;
  if (format !== FORMAT) {
    const detail = `the database has format ${String(format)}, but this version supports only ${FORMAT}`;
    throw new GaiosError('MACHINE_DATABASE_NEWER', detail, {
      facts: { ...facts, format, formatKnown: FORMAT },
    });
  }
  if (groupIdx !== owner.groupIdx || smId !== owner.smId) {
    const detail = `the database belongs to state machine ${String(smId)} in group ${String(groupIdx)}`;
    throw foreign(detail, { ...facts, found: { groupIdx, smId } });
  }
};

const ownRow = (database: Database.Database): Record<string, unknown> | undefined => {
  const exists = database.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'gaios_machine'").get();
  if (exists === undefined) return undefined;
  const row = database.prepare('SELECT * FROM gaios_machine').safeIntegers(false).get();
  return row as Record<string, unknown> | undefined;
};

const foreign = (detail: string, facts: Facts): GaiosError =>
  new GaiosError('MACHINE_DATABASE_FOREIGN', detail, { facts });

/** How many steps have run on a database. @throws GaiosError `MACHINE_DATABASE_NEWER` if that is more than `known` */
export const stepsDone = (raw: Database.Database, known: number, facts: Facts): number => {
  const version = Number(raw.pragma('user_version', { simple: true }));
  if (version <= known) return version;
  const detail = `the schema has version ${version}, but this state machine knows only ${known}`;
  throw new GaiosError('MACHINE_DATABASE_NEWER', detail, {
    facts: { ...facts, version, versionKnown: known },
  });
};

/**
 * Executes all missing steps of a typed class in one transaction. Only `gaios dev` runs those of a strict class in this way.
 * @throws GaiosError `MACHINE_DATABASE_NEWER`, `MACHINE_SCHEMA_FAILED`, `STORAGE_FULL`
 */
export const migrate = (
  raw: Database.Database,
  writes: OpenDatabase,
  { migrations, options }: { readonly migrations: readonly Migration[]; readonly options: ResultOptions },
  facts: Facts,
  strictRules?: Pick<StepRules, 'features' | 'watchingQueries'>,
): readonly Warning[] => {
  const isStrict = strictRules !== undefined;
  const known = migrations.length;
  const version = stepsDone(raw, known, facts);
  if (version === known) return [];
  const transaction = raw.transaction(() => {
    const isNew = version === 0 && new PositionRow(raw).read().instanceId === 0;
    const rules = { features: NO_FEATURES, ...strictRules, isNew, isChosen: false };
    const steps = new MigrationSteps(rules, options);
    for (const [index, migration] of migrations.entries()) {
      if (index < version) continue;
      try {
        writes.step(
          (database) => steps.run(database, migration, index, { isStrict, features: rules.features }),
          'migration',
          !isStrict,
        );
        if (isStrict && index === known - 1) steps.checkKeys(writes);
      } catch (error) {
        throw toGaiosError(error, 'MACHINE_SCHEMA_FAILED', { ...facts, step: index + 1 });
      }
    }
    raw.pragma(`user_version = ${known}`);
    return steps.checks.warnings(writes);
  });
  return writes.migrating(transaction);
};
