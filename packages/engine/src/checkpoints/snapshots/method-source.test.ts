import { runInNewContext } from 'node:vm';
import { expect, test } from '@jest/globals';
import { loadsOutside } from './method-source.ts';

/**
 * Compiles a class from text, because the test runner's compiler would rewrite a class that is written in this file.
 */
const classWith = (load: string, members = ''): unknown =>
  runInNewContext(`(class { ${members} async loadSnapshot(groupIdx, bytes) { ${load} } })`);

test.each([
  ['const rows = []; for (const [key, value] of all) rows[key] = value; this.rows = rows;', false],
  [
    'let text; text = await read(bytes); this.index.clear(); this.rows.forEach((row) => row.tags.add(1));',
    false,
  ],
  ['const saved = await json(bytes); assert(saved); log.info(1); Object.assign(this, saved);', false],
  ['this.rows = rows.map((row) => parse(row));', false],
  ['for await (const row of rowsOf(bytes)) { if (isOld(row)) throw new Error(); }', false],
  ['await new Promise((resolve) => setTimeout(resolve, 1));', false],
  ['index.clear();', true],
  ['view.current = this.state;', true],
  ['state = await json(bytes);', true],
  ['Object.assign(view, this.state);', true],
  ['this.rows = await json(bytes)\n publish(this.rows)', true],
  ['for (const row of this.rows) await search.insert(row);', true],
  ['this.rows.forEach((row) => announce(row));', true],
  ['this.timer = setInterval(() => this.sweep(), 10);', true],
])('{ %s } loads outside: %s', (load, expected) => {
  expect(loadsOutside([classWith(load)])).toBe(expected);
});

test.each([
  ['#fill() { this.rows.clear(); } execute() { index.clear(); }', false],
  ['#index = new Map(); #fill() { this.#index.clear(); }', false],
  ['#fill() { this.more(); } more() { index.clear(); }', true],
  ['#fill = () => { index.clear(); };', true],
  ['#index = index; #fill() { this.#index.clear(); }', true],
  ['#index; constructor() { this.#index = app.index; } #fill() { this.#index.clear(); }', true],
])('a load that calls { %s } loads outside: %s', (members, expected) => {
  expect(loadsOutside([classWith('this.#fill();', members)])).toBe(expected);
});
