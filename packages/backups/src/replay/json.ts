/**
 * Users' values as tagged JSON, without loss, as the `gaios` command spells it (docs/reference/commands.md, "JSON").
 * Nothing here recurses, because a state may be nested to any depth.
 */

import { types } from 'node:util';
import { LargeMap } from '@gaios/codec/internal';
import { tagOf } from '@gaios/services/internal';

/** Output that is ready, among values that wait for their turn. */
class Text {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

const PIECE_LENGTH = 64 * 1024;

export const faithfulJson = (value: unknown): string => [...jsonPieces(value)].join('');

/**
 * Yields JSON in pieces, since it may be too long for one string. A shared object gets an `$id` where it first occurs,
 * and is a `$ref` later.
 */
export function* jsonPieces(root: unknown): Generator<string> {
  const ids = sharedIn(root);
  const open: Iterator<unknown, unknown>[] = [[root].values()];
  let json = '';
  let lastId = 0;
  while (open.length > 0) {
    const { done, value } = open.at(-1)!.next();
    if (done === true) open.pop();
    else if (value instanceof Text) json += value.text;
    else if (typeof value !== 'object' || value === null) json += primitive(value);
    else if (ids.get(value) === undefined) open.push(partsOf(value));
    else if (ids.get(value) !== 0) json += `{"$ref":${ids.get(value)}}`;
    else {
      ids.replace(value, ++lastId);
      json += `{"$id":${lastId},"$value":`;
      open.push([new Text('}')].values(), partsOf(value));
    }
    if (json.length < PIECE_LENGTH && open.length > 0) continue;
    yield json;
    json = '';
  }
}

/** Maps each object that occurs more than once to 0. */
const sharedIn = (root: unknown): LargeMap<object, number> => {
  const [seen, shared] = [new LargeMap<object, true>(), new LargeMap<object, number>()];
  const open: Iterator<unknown, unknown>[] = [[root].values()];
  while (open.length > 0) {
    const { done, value } = open.at(-1)!.next();
    if (done === true) open.pop();
    if (typeof value !== 'object' || value === null || value instanceof Text) continue;
    if (seen.get(value) === undefined) {
      seen.add(value, true);
      open.push(partsOf(value));
    } else if (shared.get(value) === undefined) shared.add(value, 0);
  }
  return shared;
};

/**
 * Like `tagOf`, but also for values that cannot be stored, such as functions. A machine that works on bytes may have
 * them in its state.
 */
const tagOfAny = (value: unknown): ReturnType<typeof tagOf> => {
  if (typeof value === 'function') return ['$function', value.name];
  if (typeof value === 'symbol') return ['$symbol', value.description ?? ''];
  if (types.isNativeError(value)) return ['$error', `${value.name}: ${value.message}`];
  return tagOf(types.isAnyArrayBuffer(value) ? new Uint8Array(value) : value);
};

const primitive = (value: unknown): string => {
  const tagged = tagOfAny(value);
  return JSON.stringify(tagged === undefined ? value : { [tagged[0]]: tagged[1] });
};

function* partsOf(value: object): Generator<unknown, void> {
  let count = 0;
  const next = (text = ''): Text => new Text(count++ === 0 ? text : `,${text}`);
  if (Array.isArray(value)) {
    yield new Text('[');
    for (const each of value as unknown[]) yield* [next(), each];
    yield new Text(']');
  } else if (types.isMap(value)) {
    // A map is written pair by pair, since its tag would hold all pairs at once.
    yield new Text('{"$map":[');
    for (const [key, each] of value) yield* [next('['), key, next(), each, new Text(']')];
    yield new Text(']}');
  } else {
    const tagged = tagOfAny(value);
    yield new Text('{');
    for (const [key, each] of tagged === undefined ? Object.entries(value) : [tagged]) {
      // A second `$` keeps a user's key apart from the tags.
      yield next(`${JSON.stringify(tagged === undefined && key.startsWith('$') ? `$${key}` : key)}:`);
      yield each;
    }
    yield new Text('}');
  }
}
