/** A JSON Schema in one line, written as a type of TypeScript. It leaves out all rules but the shape. */

import type { ListedMember } from '@gaios/services/internal';

interface Shape {
  readonly type?: string | readonly string[];
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Shape[];
  readonly oneOf?: readonly Shape[];
  readonly properties?: Readonly<Record<string, Shape>>;
  readonly required?: readonly string[];
  readonly items?: Shape;
  readonly prefixItems?: readonly Shape[];
  readonly $ref?: string;
  readonly $defs?: Readonly<Record<string, Shape>>;
}

/** A schema may contain itself. */
const DEPTH_MAX = 4;

export const argumentText = ({ argument }: ListedMember): string | undefined => {
  if (argument === undefined) return undefined;
  const root = argument.schema as Shape;
  const textOf = (shape: Shape, outer: readonly Shape[]): string => {
    const { type = 'any', anyOf, oneOf = anyOf, properties, required = [], items, prefixItems, $ref } = shape;
    if (outer.length > DEPTH_MAX || outer.includes(shape)) return '…';
    const inner = (each: Shape): string => textOf(each, [...outer, shape]);
    if ($ref !== undefined)
      return inner($ref === '#' ? root : (root.$defs?.[$ref.slice('#/$defs/'.length)] ?? {}));
    const values = shape.const === undefined ? shape.enum : [shape.const];
    if (values !== undefined) return values.map((each) => JSON.stringify(each)).join(' | ');
    if (oneOf !== undefined) return oneOf.map(inner).join(' | ');
    if (prefixItems !== undefined) return `[${prefixItems.map(inner).join(', ')}]`;
    if (items !== undefined) return `[${inner(items)}, …]`;
    if (properties === undefined) return [type].flat().join(' | ');
    const fields = Object.entries(properties).map(
      ([name, each]) => `${name}${required.includes(name) ? '' : '?'}: ${inner(each)}`,
    );
    return `{${fields.join(', ')}}`;
  };
  const text = textOf(root, []);
  return argument.isOptional && text !== 'any' ? `${text}, or none` : text;
};
