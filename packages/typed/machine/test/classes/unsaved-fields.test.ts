/** Which `#private` and static fields a typed machine may have. The sources are texts, so that no compiler changes them. */

import { replicaOf } from '@gaios/machine';
import { whyLosesData } from '@gaios/machine/internal';
import { expect, test } from '@jest/globals';
import { compileFunction } from 'node:vm';
import * as recipes from '../../../recipes/src/index.ts';
import { StrictMachine } from '../../../../node/src/index.ts';
import { byHand } from './by-hand.ts';

const classOf = (members: string, Base: unknown = StrictMachine, name = 'Shop') =>
  compileFunction(
    `class Logger { add() {} }
    return class ${name} extends Base { static smId = 1; state = { n: 0 }; ${members} }`,
    ['Base'],
  )(Base);

const COUNTER = '#n = 1; a = this.command(() => this.#n++);';

test.each([
  COUNTER,
  '#n = 1; a = this.command(() => { this.#n += 1; }); b = this.view(() => this.#n);',
  '#n\n a = this.command(() => {\n ++this.#n\n })\n b = this.view(() => this.#n)',
  '#n = 1; #next() { return this.#n++; } id() { return this.#next(); } a = this.command(() => this.id());',
  '#n = 1; #next = () => this.#n++; a = this.timer(this.#next);',
  '#n = 1; get id() { return this.#n++; } a = this.effect(() => void (this.state.n = this.id));',
  '#n = 1; a = this.command(() => `${{ id: `}${this.#n++}` }.id}`);',
  "#n = 1; a = this.command(() => (/['{]/.test('/') ? 4 / 2 : this.#n++ / 2));",
  '#n = 1; constructor() { super(); this.a = this.command(() => this.#n++); }',
  '#n; #m; a = this.command(() => { [this.#n, this.#m] = [1, this.#n]; });',
  '#n; a = this.command((at) => (this.#n ??= at.nowMs));',
  '#n = new Map(); a = this.command(() => { this.#n.set(1, 2); }); b = this.view(() => this.#n.get(1));',
  '#n = new Map(); a = this.command(() => this.#n.get(1).count++);',
  '#n = { all: [] }; a = this.command(() => this.#n.all.push(1));',
  '#n = {}; a = this.command(() => { delete this.#n[1]; return this.#n; });',
  '#n = {}; a = this.command(() => Object.assign(this.#n, { b: 1 }));',
  '#n = new Map(); a = this.command(() => { const row = this.#n.get(1); row.count = 1; });',
  '#n; constructor() { super(); this.#n = []; } a = this.command(() => this.#n.push(1));',
  'static #n = 1; a = this.command(() => Shop.#n++);',
  'static n = 1; a = this.command(() => Shop.n++);',
  'static n = 1; a = this.command(() => this.constructor.n++);',
  'static n = 1; static next() { return this.n++; } a = this.command(() => Shop.next());',
  'static n = new Set(); a = this.command(() => Shop.n.add(1).size);',
  '#n = [{ count: 0 }]; a = this.command(() => { for (const row of this.#n) row.count++; });',
  '#n = new Map(); a = this.command(() => { for (const row of this.#n.values()) row.count = 0; });',
  '#n; a = this.command(() => { this.#n ||= true; }); b = this.view(() => this.#n);',
  '#n; a = this.command((at) => { if (!this.#n) this.#n = at.nowMs; return this.#n; });',
  '#n; a = this.command(() => { if (!this.#n) { this.#n = 1; this.state.n++; } });',
  '#n; a = this.command(() => { if (!this.#n) this.#n = 1; else this.state.n++; });',
  '#n; #m; a = this.command(() => { if (!this.#m) this.#n = 1; }); b = this.view(() => this.#n);',
  '#n = 0; a = this.command(() => { this.#n = (this.state.n = this.#n) + 1; });',
  '#n = 0; a = this.command(() => { this.#n = this.store(this.#n); });',
])('%s is refused, also in a subclass', (members) => {
  const Shop = classOf(members);
  for (const Class of [Shop, classOf('', Shop, 'Outlet')])
    expect(whyLosesData(Class)).toMatch(/changes the (private field #|static field )n, which/);
});

test.each([
  '#n = 1; a = this.command(() => this.#n === 1 || this.#n >= 2 || (this.state.n += this.#n));',
  '#n; constructor() { super(); this.#n = 1; this.#init(); } #init() { this.#n++; } a = this.command(() => this.#n);',
  '#n = 1; configure(n) { this.#n = n; } a = this.command(() => this.#n);',
  '#n = 0; a = this.command(() => { this.#n++; }); get calls() { return this.#n; }',
  'static n = 0; a = this.command(() => (Shop.n++, 1)); b = this.view(() => { Shop.n += 1 });',
  "#n; a = this.command((at) => (this.#n ??= new Intl.NumberFormat('en')).format(at.nowMs));",
  '#n = new Logger(); a = this.command(() => this.#n.add(1));',
  'static n = { log: new Logger() }; a = this.command(() => Shop.n.log.add(1));',
  '#n = { tick: this.tick }; a = this.command(() => this.#n.tick.set("a", 1));',
  '#n = new Map(); a = this.view(() => this.#n.get(1) ?? this.#n.set(1, 2).size);',
  '#n = [2, 1]; a = this.command(() => { const copy = this.#n.slice(); copy.push(3); return [...this.#n].sort(); });',
  '#n = 2; a = this.command(() => { let left = this.#n; while (left > 0) left--; this.state[this.#n] = 1; });',
  '#n = 2; a = this.command(() => { this.state.n++\n this.#n.toFixed(); return this.#n });',
  '#n = 1; a = this.command(() => /* this.#n++ */ "this.#n++" + `this.#n = ${this.#n}`); // this.#n++\n',
  'get #n() { return this.state.n; } set #n(n) { this.state.n = n; } a = this.command(() => this.#n++);',
  'get #n() { return this.state; } a = this.command(() => this.#n.n++);',
  'a = this.command(() => new (class { #n = 1; next() { return this.#n++; } })().next());',
  'static n = { list: [] }; a = this.command(() => { const own = structuredClone(Shop.n); own.list.push(1); });',
  '#n; a = this.command(() => { if (!this.#n) this.#n = new TextEncoder(); return this.#n.encode("a"); });',
  '#n = null; get n() { if (this.#n === null) { this.#n = /a/; } return this.#n; } a = this.command(() => this.n);',
  'static n; a = this.command(() => { if (Shop.n === void 0) Shop.n = [1, 2]; return Shop.n[0]; });',
  '#n; get db() { return (this.#n ??= drizzle(() => this.database)); } a = this.command(() => this.db);',
  '#n; a = this.command(() => (this.#n ??= this.db.select().from(notes).prepare()).all());',
  '#n = { add: (n) => (this.state.n += n) }; a = this.command(() => this.#n.add(2));',
  '#n = Object.freeze({ money: { add: (a, b) => a + b } }); a = this.command(() => this.#n.money.add(1, 2));',
  'static n = { add: (a, b) => a + b }; a = this.command(() => Shop.n.add(1, 2));',
  'static n = new Map(); a = this.command(() => { Shop.n.set("a", (Shop.n.get("a") ?? 0) + 1); });',
  '#n = 0; a = this.command((at) => { this.#n = Math.max(this.#n, at.nowMs); });',
  'static n = 0; a = this.command((kind) => { switch (kind) { case 0: Shop.n++; default: Shop.n++; } });',
  'static n = { count: 0 }; a = this.command(() => { let row = Shop.n; row = { ...row }; row.count++; });',
  '#n = [{}]; a = this.command(() => { for (const row of this.#n) this.state.all.push({ ...row }); this.state.all.forEach((row) => row.count++); });',
])('%s is allowed', (members) => {
  expect(whyLosesData(classOf(members))).toBeUndefined();
});

test('a subclass may replace the handler, and the recipes may be extended', () => {
  const mended = classOf('a = this.command(() => this.state.n++);', classOf(COUNTER), 'Mended');
  const classes = [mended, recipes.LockMachine, recipes.QueueMachine, recipes.MapMachine];
  expect(classes.map(whyLosesData)).toEqual(classes.map(() => undefined));
});

test('a node refuses the class, but it replays as the previous version', () => {
  const Old = classOf(COUNTER);
  expect(() => replicaOf(new Old()).take(0)).toThrow('a handler of Shop changes the private field #n');
  const Next = classOf('static version = 2; a = this.command(() => this.state.n++);');
  const machine = new (Object.assign(Next, { previous: Old }))();
  replicaOf(machine).take(0);
  const { upgrade, call } = byHand(machine);
  upgrade();
  expect([call('a'), call('a')]).toEqual([1, 2]);
});
