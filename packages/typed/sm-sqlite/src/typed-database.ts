/** Tells a connection about the tables of a typed machine, and examines a database that has them. */

import { agreedValues } from '@gaios/machine/internal';
import { readingFile, inTurns } from '@gaios/sm-sqlite-base/connection/internal';
import {
  examineDatabase,
  type ExamineOptions,
  type SqlRules,
  type TypedDatabase,
} from '@gaios/sm-sqlite-base/internal';

import { damageOfHeader, damageOfRows, undecodableValue } from './tables/own-damage.ts';
import { loadBinding } from './tables/parameters.ts';
import { hasStrictTables } from './tables/sqlite-store.ts';

const typed: TypedDatabase = { damageOfHeader, damageOfRows, hasStrictTables, loadBinding, agreedValues };

export const TYPED_RULES: SqlRules = { ownsPrefix: true, typed };

/** Like `examineDatabase`, but it also looks into the tables of a typed machine, if the file has them. */
export const examineTypedDatabase = (path: string, options?: ExamineOptions): Promise<string | undefined> =>
  examineDatabase(path, { ...options, typed });

/** Describes a reply, event or payload that cannot be decoded. Rejects with SQLite's error, or the reason of the signal. */
export const findUndecodable = (path: string, signal: AbortSignal | undefined): Promise<string | undefined> =>
  inTurns(readingFile(path, undecodableValue), signal);
