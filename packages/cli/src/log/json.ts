/**
 * Users' values as tagged JSON, without loss, as the `gaios` command spells it (docs/reference/commands.md, "JSON").
 * Nothing here recurses, because a state may be nested to any depth.
 */

import { types } from 'node:util';
import { tagOf } from 'gaios/internal';

/** Output that is ready, among values that wait for their turn. */
class Text {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

const COMMA = new Text(',');

export const faithfulJson = (value: unknown): string => {
  const first = write(value, new Set());
  return first.repeated.size === 0 ? first.json : write(value, first.repeated).json;
};

/** Objects in `shared` get an `$id` at their first occurrence, and are a `$ref` at the others. */
const write = (root: unknown, shared: ReadonlySet<object>): { json: string; repeated: Set<object> } => {
  const ids = new Map<object, number>();
  const repeated = new Set<object>();
  const waiting = [root];
  let json = '';
  let lastId = 0;
  while (waiting.length > 0) {
    const value = waiting.pop();
    if (value instanceof Text) json += value.text;
    else if (typeof value !== 'object' || value === null) json += primitive(value);
    else if (ids.has(value)) {
      repeated.add(value);
      json += `{"$ref":${ids.get(value)}}`;
    } else {
      ids.set(value, shared.has(value) ? ++lastId : 0);
      const parts = partsOf(value);
      const all = shared.has(value)
        ? [new Text(`{"$id":${lastId},"$value":`), ...parts, new Text('}')]
        : parts;
      for (const part of all.toReversed()) waiting.push(part);
    }
  }
  return { json, repeated };
};

/** What no machine can store may still be in the state of one that works on bytes. */
const tagOfAny = (value: unknown): ReturnType<typeof tagOf> => {
  if (typeof value === 'function') return ['$function', value.name];
  if (typeof value === 'symbol') return ['$symbol', value.description ?? ''];
  if (types.isNativeError(value)) return ['$error', `${value.name}: ${value.message}`];
  return tagOf(types.isAnyArrayBuffer(value) ? new Uint8Array(value) : value);
};

const enclosed = (open: string, items: readonly (readonly unknown[])[], close: string): unknown[] => [
  new Text(open),
  ...items.flatMap((item, at) => (at === 0 ? item : [COMMA, ...item])),
  new Text(close),
];

const primitive = (value: unknown): string => {
  const tagged = tagOfAny(value);
  return JSON.stringify(tagged === undefined ? value : { [tagged[0]]: tagged[1] });
};

const partsOf = (value: object): unknown[] => {
  if (Array.isArray(value))
    return enclosed(
      '[',
      Array.from(value, (each: unknown) => [each]),
      ']',
    );
  const tagged = tagOfAny(value);
  // A second `$` keeps a user's key apart from the tags.
  const fields =
    tagged === undefined
      ? Object.entries(value).map(([key, each]: [string, unknown]) => [
          key.startsWith('$') ? `$${key}` : key,
          each,
        ])
      : [tagged];
  return enclosed(
    '{',
    fields.map(([key, each]) => [new Text(`${JSON.stringify(key)}:`), each]),
    '}',
  );
};
