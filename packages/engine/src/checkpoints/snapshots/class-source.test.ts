import { runInNewContext } from 'node:vm';
import { expect, test } from '@jest/globals';
import { constructsHarmlessly } from './class-source.ts';

/**
 * Compiles a class from text, because the test runner's compiler would rewrite a class that is written in this file.
 */
const compiled = (source: string): unknown => runInNewContext(`(${source})`);

test.each([
  ['#a = new Map(); b = { c: [] }; run() { start(this); }', true],
  ['#a = 0; listener = () => { this.#a++; };', true],
  ['#a; constructor() { this.#a = new Set([1]); } // call(this)\n', true],
  ['#fee; constructor(fee) { this.#fee = fee; } execute() { return this.#fee; }', true],
  ['#zip; constructor(zip) { this.#zip = zip; } loadSnapshot() { return this.#zip; }', false],
  ['#log; constructor({ log }) { this.#log = log; } loadSnapshot() { this.#log?.info(); }', true],
  ['#a; constructor(a = first) { this.#a = a; } loadSnapshot() { this.#a.decode(); }', false],
  ['#a; constructor(a) { this.#a = a ? first : second; } loadSnapshot() { this.#a.decode(); }', false],
  ['#a = new Map(); execute(value, { nowMs }) { run(value); }', true],
  ['#a = register(this);', false],
  ['#timer = setInterval(() => {}, 10);', false],
  ['#id = ++count;', false],
  ['#a = (views.current = []);', false],
  ['#a = new Worker("a");', false],
  ['constructor() { latest = this; }', false],
  ['constructor() { this.a = 1\n latest = this.a }', false],
  ['constructor() { this.a = latest = []; }', false],
  ['constructor() { this.start(); }', false],
])('the class { %s } constructs harmlessly: %s', (body, expected) => {
  expect(constructsHarmlessly(compiled(`class { ${body} }`))).toBe(expected);
});
