/** An excerpt of a state, for people and as tagged JSON. */

import { printable } from '@gaios/sm-base';
import type { Excerpt, ExcerptContainer } from '@gaios/serving/internal';
import { faithfulJson } from '@gaios/backups/restore/internal';
import { timeText } from '@gaios/cli-base/calls/internal';

/** A container that is longer gets a line for each entry. */
const LINE_LENGTH_MAX = 100;
const NAME = /^[A-Za-z_$][\w$]*$/;

const quoted = (text: string): string => printable(JSON.stringify(text));

export const excerptText = (excerpt: Excerpt, indent = ''): string => {
  if (typeof excerpt === 'string') return quoted(excerpt);
  if (typeof excerpt === 'bigint') return `${excerpt}n`;
  if (typeof excerpt !== 'object' || excerpt === null) return Object.is(excerpt, -0) ? '-0' : String(excerpt);
  if (excerpt.kind === 'date') return `Date(${timeText(excerpt.ms)})`;
  if (excerpt.kind === 'other') return `(${printable(excerpt.what)})`;
  if (excerpt.kind !== 'start') return containerText(excerpt, indent);
  const { start, size } = excerpt;
  const more = size > start.length ? `… ${size - start.length} more` : '';
  return typeof start === 'string'
    ? `${quoted(start)}${more}`
    : `Bytes(${Buffer.from(start).toString('hex')}${more})`;
};

const containerText = ({ kind, size, keys, values }: ExcerptContainer, indent: string): string => {
  const inner = `${indent}  `;
  const keyText = (key: Excerpt): string =>
    kind === 'map'
      ? `${excerptText(key, inner)} => `
      : `${typeof key === 'string' && NAME.test(key) ? key : excerptText(key)}: `;
  const items = values.map(
    (each, at) => (at < keys.length ? keyText(keys[at]) : '') + excerptText(each, inner),
  );
  if (size !== values.length) items.push(size === undefined ? '…' : `… ${size - values.length} more`);
  const open = { object: '{', array: '[', map: `Map(${size}) {`, set: `Set(${size}) {` }[kind];
  const close = kind === 'array' ? ']' : '}';
  if (items.length === 0) return open + close;
  const line = `${open} ${items.join(', ')} ${close}`;
  return indent.length + line.length <= LINE_LENGTH_MAX
    ? line
    : `${open}\n${items.map((item) => inner + item).join(',\n')}\n${indent}${close}`;
};

/** As `faithfulJson`, with the further tags `$partial` and `$omitted`. */
export const excerptJson = (excerpt: Excerpt): string => {
  if (typeof excerpt !== 'object' || excerpt === null) return faithfulJson(excerpt);
  if (excerpt.kind === 'date') return faithfulJson(new Date(excerpt.ms));
  if (excerpt.kind === 'other') return JSON.stringify({ $omitted: excerpt.what });
  const [json, shown] =
    excerpt.kind === 'start' ? [faithfulJson(excerpt.start), excerpt.start.length] : containerJson(excerpt);
  return shown === excerpt.size ? json : `{"$partial":${json},"size":${excerpt.size ?? null}}`;
};

/** Also returns how many entries it has. An object must do without those whose keys were cut. */
const containerJson = ({ kind, keys, values }: ExcerptContainer): [json: string, entries: number] => {
  const items = values.map(excerptJson).flatMap((json, at) => {
    const key = keys[at];
    if (kind === 'map') return `[${excerptJson(key)},${json}]`;
    if (kind !== 'object') return json;
    return typeof key === 'string' ? `${JSON.stringify(key.startsWith('$') ? `$${key}` : key)}:${json}` : [];
  });
  const list = items.join();
  const json = kind === 'object' ? `{${list}}` : kind === 'array' ? `[${list}]` : `{"$${kind}":[${list}]}`;
  return [json, items.length];
};
