/**
 * The types and helpers for declaring options. Each option of `Node.run` is one row of a table, and the option's type,
 * validation, default, command-line flag and environment variable all follow from that row. A table is written as a
 * class, because a field can have a type annotation, while a property of an object literal cannot.
 */

import { whatIs, type Violation } from '@gaios/sm-base/internal';

/** How the value of a flag is written. `readOptions` has a parser for each. */
export type SettingType =
  | 'text'
  | 'texts'
  | 'boolean'
  | 'count'
  | 'ms'
  | 'bytes'
  | 'percent'
  | 'ppm'
  | 'path'
  | 'destination'
  | 'secrets'
  | 'token'
  | 'tokens'
  | 'id'
  | 'nodes'
  | 'pattern'
  | 'level';

type Flag = readonly [type: SettingType, help: string];

export interface Rule {
  readonly is: (value: unknown) => boolean;
  readonly problem: string;
}

export interface Row<Value = unknown> {
  readonly default?: Value;
  readonly required?: true;
  /**
   * A rule that is checked first. Its error message shows only the type of the value, which may be a secret, or large.
   */
  readonly shape?: Rule;
  /** A rule that is checked after `shape`. Its error message shows the value itself. */
  readonly check?: Rule;
  /**
   * Gives the option a command-line flag, an environment variable and a key in the config file. If the option is a
   * secret, these three names end in "file".
   */
  readonly flag?: Flag;
  /** Further flags, whose names differ from the option's name. `readOptions` builds the option's value from them. */
  readonly otherFlags?: Readonly<Record<string, Flag>>;
  /** For an object: the rows of its fields, which may have flags too. */
  readonly fields?: Rows;
}

export type RowWithDefault<Value> = Row<Value> & { readonly default: Value };
export type RequiredRow<Value> = Row<Value> & { readonly required: true };
export type Rows<Options = Record<string, unknown>> = { readonly [K in keyof Options]-?: Row<Options[K]> };

type ValueOf<R> = R extends Row ? Required<R>['default'] : never;

/**
 * The type of the options object that users pass, derived from a table. Each property keeps the doc comment of its row.
 */
export type OptionsOf<T> = {
  readonly [K in keyof T as T[K] extends { required: true } ? K : never]: ValueOf<T[K]>;
} & {
  readonly [K in keyof T as T[K] extends { required: true } ? never : K]?: ValueOf<T[K]> | undefined;
};

export type Defaulted<T> = {
  readonly [K in keyof T as T[K] extends { default: unknown } ? K : never]: ValueOf<T[K]>;
};

/** Returns, for each option that has a default, the value that the user has given, or else the default. */
export const withDefaults = <T extends object>(rows: T, options: OptionsOf<T>): Defaulted<T> =>
  Object.fromEntries(
    Object.entries(rows as Rows)
      .filter(([, row]) => row.default !== undefined)
      .map(([name, row]) => [name, Reflect.get(options, name) ?? row.default]),
  ) as Defaulted<T>;

export type Report = (option: string, value: unknown, problem: string) => void;

/** Returns what `check` reports, with `prefix` before the name of each option. */
export const collect = (prefix: string, check: (report: Report) => void): Violation[] => {
  const violations: Violation[] = [];
  check((name, value, problem) => violations.push({ option: prefix + name, value, problem }));
  return violations;
};

export const checkValues = (rows: Rows, given: object, report: Report): void => {
  for (const [name, { required, shape, check }] of Object.entries(rows)) {
    const value: unknown = Reflect.get(given, name);
    if (value === undefined && !required) continue;
    if (value !== undefined && shape?.is(value) === false) report(name, whatIs(value), shape.problem);
    else if (check?.is(value) === false) report(name, value, check.problem);
  }
};

/** Like `checkValues`, but also refuses a name that has no row. */
export const checkFields = (rows: Rows, given: object, report: Report): void => {
  for (const [name, value] of Object.entries(given))
    if (!Object.hasOwn(rows, name))
      report(name, whatIs(value), `is not an option; the options are ${Object.keys(rows).join(', ')}`);
  checkValues(rows, Object(given), report);
};

export const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null;

const satisfy = (is: Rule['is'], problem: string): Rule => ({ is, problem });

/** The rules for `shape` and `check`. */
export const must = {
  satisfy,
  beBoolean: satisfy((value) => typeof value === 'boolean', 'must be true or false'),
  beString: satisfy((value) => typeof value === 'string', 'must be a string'),
  beObject: (example?: string): Rule =>
    satisfy(isObject, example === undefined ? 'must be an object' : `must be an object, such as ${example}`),
  beFunctionOf: (parameters: string): Rule =>
    satisfy((value) => typeof value === 'function', `must be a function of ${parameters}`),
  beInteger: (min: number, max: number): Rule => ({
    is: (value) => Number.isInteger(value) && (value as number) >= min && (value as number) <= max,
    problem: `must be an integer from ${min} to ${max}`,
  }),
  beOneOf: (...choices: string[]): Rule => ({
    is: (value) => choices.includes(value as string),
    problem: `must be ${choices.slice(0, -1).join(', ')} or ${choices.at(-1)}`,
  }),
};

export const booleanRow = (byDefault: boolean, help: string): RowWithDefault<boolean> => ({
  default: byDefault,
  shape: must.beBoolean,
  flag: ['boolean', help],
});
