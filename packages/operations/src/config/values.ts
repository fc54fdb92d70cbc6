/** Turns what was written into the value of an option, by the type of its row. */

import { resolve } from 'node:path';
import { isS3, whyNoFolder } from '@gaios/backups/internal';
import { LOG_LEVELS } from '../adapters/json-logger.ts';
import type { SettingType } from '@gaios/engine/internal';
import { quantity } from './quantities.ts';
import type { Entry, Written } from './settings.ts';
import { Unreadable } from './unreadable.ts';
import { readSecret, readToken } from './small-files.ts';

const text = (written: Written): string => {
  if (typeof written !== 'string') throw new Unreadable('must be a single value, not a list or a section');
  if (written.includes('\uFFFD')) throw new Unreadable('is not in UTF-8');
  if (/^\s*[“”„‘’]/.test(written))
    throw new Unreadable('has typographic quotes: use plain " quotes, or no quotes');
  if (written.includes('${')) throw new Unreadable('contains a ${…} placeholder that was never expanded');
  if (written.trim() === '') throw new Unreadable('is empty');
  if (/\p{Cc}/u.test(written.trim())) throw new Unreadable('must be one line of text');
  return written.trim();
};

/** A flag or a variable separates the items by commas. */
const list = (written: Written): readonly Written[] => {
  if (typeof written === 'string') return written.split(',').filter((each) => each.trim() !== '');
  if (Array.isArray(written)) return written as readonly Written[];
  throw new Unreadable('must be a list');
};

/** Terraform and Helm write a list into a variable as JSON, or in brackets without quotes. `[::1]:7100` is no list. */
const texts = (written: Written): string[] => {
  const [, inner] = (typeof written === 'string' && /^\s*\[(.*)\]\s*$/s.exec(written)) || [];
  const items = list(inner ?? written).map(text);
  return typeof written === 'string'
    ? items.map((item) => text(item.replace(/^(["'])([^"'\\]*)\1$/, '$2')))
    : items;
};

const boolean = (written: Written): boolean => {
  const word = text(written).toLowerCase();
  if (['true', 'yes', 'on', '1'].includes(word)) return true;
  if (['false', 'no', 'off', '0'].includes(word)) return false;
  throw new Unreadable('must be true or false');
};

const path = (written: Written, base: string): string => {
  if (/^~(\/|$)/.test(text(written)))
    throw new Unreadable('begins with ~, which only a shell expands: give the full path');
  return resolve(base, text(written));
};

const destination = (written: Written, base: string): string => {
  if (isS3(text(written))) return text(written);
  const why = whyNoFolder(text(written));
  if (why !== undefined) throw new Unreadable(why);
  return path(written, base);
};

/** Says which part of a value is wrong. */
const part = <T>(name: string, read: () => T): T => {
  try {
    return read();
  } catch (error) {
    throw error instanceof Unreadable ? new Unreadable(`${name}: ${error.message}`) : error;
  }
};

/** One file or several. */
const files = (written: Written, base: string, readFile: (path: string) => unknown): unknown => {
  const read = (each: Written): unknown => readFile(path(each, base));
  const all = list(written).map((each, at, { length }) =>
    length === 1 ? read(each) : part(`item ${at + 1}`, () => read(each)),
  );
  if (all.length === 0) throw new Unreadable('must name at least one file');
  return all.length === 1 ? all[0] : all;
};

const NODE_FORMS = 'must be `id=host:port`, `id=host:port/learner` or `{ nodeId, address, role }`';

const node = (written: Written): unknown => {
  if (Array.isArray(written)) throw new Unreadable(NODE_FORMS);
  if (typeof written === 'string') {
    const [, id, address, role] = /^(\d+)\s*=\s*([^/\s]+)(?:\/(\w+))?$/.exec(text(written)) ?? [];
    if (id === undefined) throw new Unreadable(NODE_FORMS);
    return { nodeId: Number(id), address, ...(role === undefined ? {} : { role }) };
  }
  const fields = Object.entries(written as Readonly<Record<string, Written>>).map(([name, value]) => {
    if (name === 'nodeId') return [name, part(name, () => quantity('count', text(value)))];
    if (name === 'address' || name === 'role') return [name, part(name, () => text(value))];
    throw new Unreadable(`has the unknown key ${name}; a node has nodeId, address and role`);
  });
  return Object.fromEntries(fields);
};

const pattern = (written: Written): string => {
  if (/\{(id|ordinal)\}/.test(text(written))) return text(written);
  throw new Unreadable('must contain {id} or {ordinal}, as in gaios-{ordinal}.gaios:7100');
};

const id = (written: Written): number | 'hostname' => {
  if (text(written) === 'hostname') return 'hostname';
  if (/^\d+(\.0)?$/.test(text(written))) return Number(text(written));
  throw new Unreadable('must be a number, or the word hostname');
};

const level = (written: Written): string => {
  const found = LOG_LEVELS.find((each) => each === text(written).toLowerCase());
  if (found === undefined) throw new Unreadable(`must be one of ${LOG_LEVELS.join(', ')}`);
  return found;
};

const parsers: Readonly<Record<SettingType, (written: Written, base: string) => unknown>> = {
  text,
  texts,
  boolean,
  count: (written) => quantity('count', text(written)),
  ms: (written) => quantity('ms', text(written)),
  bytes: (written) => quantity('bytes', text(written)),
  percent: (written) => quantity('percent', text(written)),
  ppm: (written) => quantity('ppm', text(written)),
  path,
  destination,
  secrets: (written, base) => files(written, base, readSecret),
  tokens: (written, base) => files(written, base, readToken),
  token: (written, base) => readToken(path(written, base)),
  id,
  nodes: (written) => list(written).map((each, at) => part(`item ${at + 1}`, () => node(each))),
  pattern,
  level,
};

/** @throws Unreadable */
export const valueOf = ({ row, written, base }: Entry): unknown => parsers[row.type](written, base);
