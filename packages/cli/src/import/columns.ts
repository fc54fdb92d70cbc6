/** Matches columns to the fields of a command's JSON Schema, and turns a row into JSON. The node does the validating. */

import { usageError } from '../failure.ts';
import { converters, type CellOptions, type Converted } from './cells.ts';
import type { Row } from './records.ts';
import { BadLine } from './text.ts';

export interface Schema {
  readonly $ref?: string;
  readonly $defs?: Readonly<Record<string, Schema>>;
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly allOf?: readonly Schema[];
  readonly type?: string | readonly string[];
  readonly format?: string;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly items?: Schema;
  readonly maxItems?: number;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: Schema | boolean;
}

export interface ColumnOptions extends CellOptions {
  readonly ignore?: readonly string[];
}

interface Column {
  /** The name of the field, as JSON. */
  readonly key: string;
  /** Undefined leaves the field out. */
  readonly convert: (cell: Row['cells'][number]) => Converted | undefined;
}

/** So that `created_at` and `Created At` find `createdAt`. */
const folded = (name: string): string =>
  name
    .normalize()
    .replace(/[\s_-]/g, '')
    .toLowerCase();

const literalsOf = (schema: Schema): readonly unknown[] =>
  'const' in schema ? [schema.const] : (schema.enum ?? []);

const typesOf = (schema: Schema): readonly string[] => {
  const [literals, [tag = ''] = []] = [literalsOf(schema), schema.required];
  if (literals.length > 0)
    return literals.map((each) => (each === null ? 'null' : typeof each === 'string' ? 'enum' : typeof each));
  if (tag.startsWith('$') && tag in converters) return [tag];
  const types = [schema.type ?? 'any'].flat();
  return types.map((type) => (type === 'string' && schema.format === 'date-time' ? schema.format : type));
};

export class Columns {
  readonly #root: Schema;
  /** The alternatives for a row. */
  readonly #shapes: readonly Schema[];
  readonly #options: ColumnOptions;
  /** By the name in the file. Null: ignored. */
  readonly #known = new Map<string, Column | null>();

  constructor(root: Schema, options: ColumnOptions) {
    this.#root = root;
    this.#options = options;
    const thatAre = (wanted: string, schema: Schema = {}): Schema[] =>
      this.#branches(schema).filter(({ type = wanted }) => type.includes(wanted));
    this.#shapes = thatAre('array', root).flatMap(({ items }) => thatAre('object', items));
    if (this.#shapes.length === 0)
      throw usageError('the command must take an array of objects, as in z.array(z.object({ … }))');
  }

  /** Undefined for a row without any value, unless the schema takes a null in each column. @throws BadLine */
  jsonOf(row: Row): string | undefined {
    const { line, names, cells } = row;
    const isEmpty = row.delimiter !== undefined && cells.every((cell) => cell === undefined);
    const fields = new Map<string, string>();
    for (const [at, name] of names.entries()) {
      const cell = cells[at];
      // A spreadsheet also saves columns that were once used.
      const column = name === '' && !cell ? null : this.#columnOf(name, row);
      if (column === null || cells.length === 0) continue;
      if (fields.has(column.key)) throw new BadLine(line, `two columns belong to the field ${column.key}`);
      const json = column.convert(cell);
      if (isEmpty && json !== 'null') return undefined;
      if (typeof json === 'object')
        throw new BadLine(
          line,
          `column ${name}: ${cell ? `'${cell.slice(0, 60)}'` : 'the cell'} ${json.problem}`,
        );
      if (json !== undefined) fields.set(column.key, `${column.key}:${json}`);
    }
    return isEmpty && fields.size === 0 ? undefined : `{${[...fields.values()].join()}}`;
  }

  #branches(schema: Schema, outer: readonly Schema[] = []): Schema[] {
    if (outer.includes(schema)) return [];
    const { $ref, anyOf, oneOf, allOf, type } = schema;
    const target = $ref === '#' ? this.#root : this.#root.$defs?.[$ref?.replace('#/$defs/', '') ?? ''];
    const parts = target ? [target] : (anyOf ?? oneOf ?? (type === undefined ? allOf : undefined));
    return parts?.flatMap((each) => this.#branches(each, [...outer, schema])) ?? [schema];
  }

  #columnOf(name: string, row: Row): Column | null {
    if (!this.#known.has(name))
      this.#known.set(name, this.#isIgnored(name, row) ? null : this.#find(name, row));
    return this.#known.get(name) ?? null;
  }

  /** `--ignore createdAt` also means `created_at`, unless a column has exactly that name. */
  #isIgnored(name: string, { names }: Row): boolean {
    return (this.#options.ignore ?? []).some((given) =>
      names.some((each) => each.trim() === given) ? name.trim() === given : folded(name) === folded(given),
    );
  }

  #find(name: string, { line, delimiter }: Row): Column {
    const all = [...new Set(this.#shapes.flatMap(({ properties = {} }) => Object.keys(properties)))];
    const alike = all.filter((each) => folded(each) === folded(name));
    const field = alike.length === 1 ? (alike[0] as string) : name;
    const schemas = this.#shapes.flatMap(({ properties, additionalProperties: other = !properties }) => {
      const schema = properties && Object.hasOwn(properties, field) ? properties[field] : other;
      return schema ? this.#branches(schema === true ? {} : schema) : [];
    });
    if (schemas.length === 0) {
      const header = delimiter === undefined ? '' : 'The first line must name the columns. ';
      const advice = `${header}To leave this column out, add --ignore '${name}'`;
      throw new BadLine(line, `the command has no field '${name}'; it has ${all.join(', ')}. ${advice}`);
    }
    if (name.startsWith(' '))
      this.#options.warn('a space after the delimiter is kept as part of a text cell');
    const isOptional = this.#shapes.some(({ required = [] }) => !required.includes(field));
    const options = {
      ...this.#options,
      // Where spreadsheets use another delimiter, a point often separates thousands.
      decimal: this.#options.decimal ?? ((delimiter ?? ',') === ',' ? '.' : undefined),
      warn: (text: string) => this.#options.warn(`column ${name} ${text}`),
    };
    const convert =
      delimiter === undefined ? fromJson(schemas, options) : fromCsv(schemas, isOptional, options);
    return { key: JSON.stringify(field), convert };
  }
}

const fromText = (schemas: readonly Schema[], options: CellOptions): ((text: string) => Converted) => {
  const [types, literals] = [new Set(schemas.flatMap(typesOf)), new Set(schemas.flatMap(literalsOf))];
  const takesText = types.has('string') || types.has('any');
  // As in `z.json()`, whose strings have quotes.
  const isJson = ['object', 'array', 'number', 'boolean'].every((type) => types.has(type));
  const candidates = Object.entries(converters).filter(
    ([type]) => types.has(type) && (!takesText || type === 'object' || type === 'array'),
  );
  return (text) => {
    let first: Converted | undefined;
    for (const [, convert] of literals.has(text) ? [] : candidates) {
      const json = convert(text.trim(), options);
      if (typeof json === 'string') return json;
      first ??= json;
    }
    return (takesText && !isJson) || first === undefined ? JSON.stringify(text) : first;
  };
};

const fromCsv = (
  schemas: readonly Schema[],
  isOptional: boolean,
  options: CellOptions,
): Column['convert'] => {
  const [types, convert] = [new Set(schemas.flatMap(typesOf)), fromText(schemas, options)];
  if (types.has('any')) options.warn("is sent as text, because the command's schema does not give its type");
  const takesEmpty = types.has('string') || types.has('any') || schemas.flatMap(literalsOf).includes('');
  return (cell) => {
    if (cell || (cell === '' && takesEmpty)) return convert(cell);
    if (types.has('null') || types.has('any')) return 'null';
    if (isOptional) return undefined;
    if (cell === null || !takesEmpty) return { problem: 'has no value, but the schema requires one' };
    options.warn('is not nullable, so its empty cells become empty strings');
    return '""';
  };
};

/** JSON has types of its own, so this converts only a string or a number that the schema would refuse. */
const fromJson = (schemas: readonly Schema[], options: CellOptions): Column['convert'] => {
  const [types, convert] = [new Set(schemas.flatMap(typesOf)), fromText(schemas, options)];
  return (cell) => {
    const json = cell as string;
    if (types.has('any')) return json;
    if (json.startsWith('"')) return types.has('string') ? json : convert(JSON.parse(json) as string);
    if (!/^[-\d]/.test(json)) return json;
    const takesNumber = types.has('number') || types.has('integer');
    return takesNumber && types.has('string') ? json : convert(json);
  };
};
