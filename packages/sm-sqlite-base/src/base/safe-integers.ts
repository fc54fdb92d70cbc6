/**
 * The option `safeIntegers`. One connection serves Gaios and the classes of several releases, so the option is never set on
 * the connection. A class that has it marks each of its statements.
 */

import { noteQuery } from '@gaios/sm-base/internal';

import type {
  MachineDatabase,
  ReadDatabase,
  Row,
  RunResult,
  SqlParameters,
  SqlValue,
  StrictDatabase,
} from './machine-database.ts';
import { asArrays, NOTE_QUERY, packed } from './machine-database.ts';
import type { SqliteMachineOptions } from './settings.ts';

/** Precedes the parameters of a statement whose INTEGERs come back as bigints. */
export const AS_BIGINTS: unique symbol = Symbol('as bigints');

const marked = (parameters: SqlParameters): SqlParameters =>
  [AS_BIGINTS, ...packed(parameters)] as SqlValue[];

class BigIntDatabase implements MachineDatabase {
  readonly [NOTE_QUERY] = noteQuery;
  readonly #plain: StrictDatabase;

  constructor(plain: ReadDatabase) {
    this.#plain = plain as StrictDatabase;
  }

  static plainOf(database: ReadDatabase): ReadDatabase {
    return #plain in database ? database.#plain : database;
  }

  readonly get = (sql: string, ...parameters: SqlParameters): Row | undefined =>
    this.#plain.get(sql, ...marked(parameters));
  readonly all = (sql: string, ...parameters: SqlParameters): Row[] =>
    this.#plain.all(sql, ...marked(parameters));
  readonly value = (sql: string, ...parameters: SqlParameters): SqlValue | undefined =>
    this.#plain.value(sql, ...marked(parameters));
  readonly run = (sql: string, ...parameters: SqlParameters): RunResult =>
    this.#plain.run(sql, ...marked(parameters));
  readonly exec = (sql: string): void => this.#plain.exec(sql);
  readonly array = (sql: string, ...parameters: SqlParameters): unknown =>
    this.get(sql, ...asArrays(parameters));
  readonly arrays = (sql: string, ...parameters: SqlParameters): unknown =>
    this.all(sql, ...asArrays(parameters));
  readonly transaction = <T>(body: () => T): T => this.#plain.transaction(body);
}

/** The options that change what a statement returns. */
export type ResultOptions = Pick<SqliteMachineOptions, 'safeIntegers'>;

/** The database as a class with these options sees it. */
export const withOptions = <D extends ReadDatabase>(database: D, { safeIntegers }: ResultOptions): D =>
  safeIntegers === true ? (new BigIntDatabase(database) as ReadDatabase as D) : database;

export const withoutOptions = <D extends ReadDatabase>(database: D): D =>
  BigIntDatabase.plainOf(database) as D;
