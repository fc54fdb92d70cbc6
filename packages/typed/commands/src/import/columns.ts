/** Matches columns to the fields of a command's JSON Schema, and turns a row into JSON. The node does the validating. */

import { usageError } from '@gaios/cli-base/calls/internal';
import type { CellOptions } from './cells.ts';
import { cellReader, type CellReader, type Schema } from './fields.ts';
import { folded } from './records.ts';
import type { Row } from './row.ts';
import { BadLine } from './text.ts';

export interface ColumnOptions extends CellOptions {
  readonly ignore?: readonly string[];
}

interface Column {
  /** The name of the field, as JSON. */
  readonly key: string;
  readonly convert: CellReader;
}

/** The schema of the fields that an object does not name; false if it takes none. */
const othersOf = ({ properties, additionalProperties = !properties }: Schema): Schema | boolean =>
  additionalProperties;

export class Columns {
  readonly #root: Schema;
  /** The alternatives for a row. */
  readonly #shapes: readonly Schema[];
  readonly #fields: readonly string[];
  readonly #options: ColumnOptions;
  /** The columns that have been seen, by their name in the file. An ignored column is null. */
  readonly #known = new Map<string, Column | null>();

  constructor(root: Schema, options: ColumnOptions) {
    this.#root = root;
    this.#options = options;
    const thatAre = (wanted: string, schema: Schema = {}): Schema[] =>
      this.#branches(schema).filter(({ type = wanted }) => type.includes(wanted));
    this.#shapes = thatAre('array', root).flatMap(({ items }) => thatAre('object', items));
    if (this.#shapes.length === 0)
      throw usageError('the command must take an array of objects, as in z.array(z.object({ … }))');
    this.#fields = [...new Set(this.#shapes.flatMap(({ properties = {} }) => Object.keys(properties)))];
  }

  /** @throws BadLine */
  checkHeader(header: Row): void {
    const names = header.names.filter((name) => name.trim() !== '' && !this.#isIgnored(name, header));
    const needsField = this.#shapes.every((shape) => shape.required?.length || !othersOf(shape));
    if (needsField && names.length > 0 && names.every((name) => this.#fieldsLike(name).length === 0))
      throw new BadLine(
        header,
        `nothing here names a field of the command, which has ${this.#fields.join(', ')}. ` +
          'The first line must name the columns: delete any title above the header, or add a header. JSON must begin with an object, or an array of objects',
      );
    this.jsonOf(header);
  }

  /**
   * Converts a row to JSON. Returns undefined for a row without any value, unless the schema takes a null in each
   * column.
   * @throws BadLine
   */
  jsonOf(row: Row): string | undefined {
    const { names, cells } = row;
    const isEmpty = row.format === 'csv' && cells.every((cell) => cell === undefined);
    const fields = new Map<string, string>();
    for (const [at, name] of names.entries()) {
      const cell = cells[at];
      // Ignore an empty column without a name. A spreadsheet saves those if they were once used.
      const column = name === '' && !cell ? null : this.#columnOf(name, row);
      if (column === null || cells.length === 0) continue;
      if (fields.has(column.key)) throw new BadLine(row, `two columns belong to the field ${column.key}`);
      const json = column.convert(cell);
      if (isEmpty && json !== 'null') return undefined;
      if (typeof json === 'object')
        throw new BadLine(
          row,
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

  #fieldsLike(name: string): string[] {
    return this.#fields.filter((each) => folded(each) === folded(name));
  }

  #isOptional(field: string): boolean {
    return this.#shapes.some(({ required = [] }) => !required.includes(field));
  }

  #fieldOf(name: string, { format, names }: Row): string {
    const [field, other] = this.#fieldsLike(name);
    if (field === undefined || other !== undefined) return name;
    // A call would keep this name, so an object that is valid as it is keeps it, too.
    const isValid = this.#shapes.some(othersOf) && (this.#isOptional(field) || names.includes(field));
    return format === 'json' && isValid ? name : field;
  }

  #find(name: string, row: Row): Column {
    const field = this.#fieldOf(name, row);
    const schemas = this.#shapes.flatMap((shape) => {
      const { properties = {} } = shape;
      const schema = Object.hasOwn(properties, field) ? properties[field] : othersOf(shape);
      return schema ? this.#branches(schema === true ? {} : schema) : [];
    });
    if (schemas.length === 0) {
      // Its only field may hold all rows, as in {"products": […]}.
      const advice =
        row.names.length === 1
          ? 'If that field holds the rows, save only its array as the file'
          : `To leave this column out, add --ignore '${name}'`;
      throw new BadLine(
        row,
        `the command has no field '${name}'; it has ${this.#fields.join(', ')}. ${advice}`,
      );
    }
    const { format, delimiter = ',' } = row;
    if (format === 'csv' && name.startsWith(' '))
      this.#options.warn('a space after the delimiter is kept as part of a text cell');
    const options = {
      ...this.#options,
      // Where spreadsheets use another delimiter, a point often separates thousands.
      decimal: this.#options.decimal ?? (delimiter === ',' ? '.' : undefined),
      warn: (text: string) => this.#options.warn(`column ${name} ${text}`),
    };
    return {
      key: JSON.stringify(field),
      convert: cellReader(format, schemas, this.#isOptional(field), options),
    };
  }
}
