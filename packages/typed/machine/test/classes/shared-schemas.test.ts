/** What the groups of one release share: the schemas that cannot see their object, the code, and the first trial. */

import { Readable } from 'node:stream';
import { encodeValue } from '@gaios/codec';
import { encodeEntry, replicaOf } from '@gaios/machine';
import { expect, test } from '@jest/globals';
import { z } from 'zod';
import { StrictMachine } from '../../../../node/src/index.ts';
import { releaseRows } from '../../src/replica/releases.ts';
import { random } from './by-hand.ts';

/** From a text, as a release has it: the tests' compiler might move the fields into the constructor. */
const releaseOf = (members: string, ofBase = '', made = () => 0) => {
  const code = `class Base extends StrictMachine { static smId = 1; state = { max: 1, made: made() }; ${ofBase} }
    const below = (machine) => z.int().refine((n) => n <= machine.state.max);
    return class Limits extends Base { raise = this.command(() => ++this.state.max); ${members} }`;
  // oxlint-disable-next-line typescript/no-implied-eval
  const Class = new Function('StrictMachine', 'z', 'made', code)(StrictMachine, z, made);
  return { hash: 'hash', bytes: new Uint8Array(1_000).fill(7), classes: new Map([[1, Class]]) };
};

const groupOf = (release) => {
  const machine = new (release.classes.get(1))();
  const replica = replicaOf(machine);
  replica.loadRelease = () => release;
  let instanceId = 0;
  const execute = (entry) =>
    machine.execute(encodeEntry({ version: replica.version(0), ...entry }, random), {
      groupIdx: 0,
      instanceId: ++instanceId,
      batchIndex: 0,
      nowMs: instanceId,
    });
  const command = { kind: 'command', argument: encodeValue(undefined), session: '', number: 0, floor: 0 };
  return {
    machine,
    replica,
    begin: () => execute({ kind: 'switch', to: 1, hash: release.hash, bytes: release.bytes }),
    raise: () => execute({ kind: 'commands', commands: [{ name: 'raise', ...command }] }),
    schema: () => replica.inForce(0).members.get('add').schema,
    code: () => replica.read(0, (store) => releaseRows(store).get('code')),
  };
};

const twoGroupsOf = (release) => {
  const groups = [groupOf(release), groupOf(release)];
  for (const group of groups) group.begin();
  return groups;
};

test.each([
  ['a command', 'add = this.command(z.int().max(1), (n) => this.state.max + n);', ''],
  ['a view without spaces', 'add=this.view(z.int().max(1),n=>this.state.max+n)', ''],
  ['a refinement', 'add = this.command(z.int().refine((n) => n < 2), (n) => this.state.max + n);', ''],
  ['a message', "add = this.command(z.int().max(1, 'this is too much'), () => this.state.max);", ''],
  ['a base class', '', 'add = this.command(z.int().max(1), () => this.state.max);'],
])('groups share the schema of %s', (_, members, ofBase) => {
  const [one, other] = twoGroupsOf(releaseOf(members, ofBase));
  expect(one.schema()).toBe(other.schema());
  expect([1, 2].map((n) => other.schema().safeParse(n).success)).toEqual([true, false]);
});

test.each([
  ['a refinement', 'add = this.command(z.int().refine((n) => n <= this.state.max), () => 1);', ''],
  ['a helper', 'add = this.command(below(this), () => 1);', ''],
  ['another field', '#own = below(this); add = this.command(this.#own, () => 1);', ''],
  ['super', 'add = this.command(super.own(), () => 1);', 'own() { return below(this); }'],
  ['eval', "add = this.command(below(eval('this')), () => 1);", ''],
  ['a template', 'add = this.command(z.int().refine((n) => n <= +`${this.state.max}`), () => 1);', ''],
  [
    'a refinement behind the text of its handler',
    'add = this.command(z.int().refine((n) => n).refine((n) => n <= this.state.max), (n) => n);',
    '',
  ],
  [
    'a variable of the constructor',
    'constructor() { super(); let self = this, add; add = this.command(below(self), () => 1); this.add = add; }',
    '',
  ],
  ['a subclass', 'add = this.command(below(this), () => 1);', 'add = this.command(z.int(), () => 1);'],
  [
    'the constructor of a subclass',
    'constructor() { super(); this.add = this.command(below(this), () => 1); }',
    'add = this.command(z.int(), () => 1);',
  ],
  [
    'a helper of a subclass that repeats the handler',
    'limited(handler) { return this.command(below(this), handler); } add = this.limited((n) => this.put(n));',
    'add = this.command(z.int(), (n) => this.put(n));',
  ],
  [
    'a computed name with the same handler',
    "constructor() { super(); for (const name of ['add']) this[name] = this.command(below(this), () => 1); }",
    'add = this.command(z.int(), () => 1);',
  ],
])('a schema that reads its machine through %s sees its own group', (_, members, ofBase) => {
  const [one, other] = twoGroupsOf(releaseOf(members, ofBase));
  other.raise();
  expect([one, other].map((group) => group.schema().safeParse(2).success)).toEqual([false, true]);
});

test('groups keep the code once, also after one has loaded a checkpoint', async () => {
  const release = releaseOf('');
  const [one, other] = twoGroupsOf(release);
  const loaded = groupOf(release);
  await loaded.machine.loadSnapshot(0, Readable.from(one.machine.beginSnapshot(0).bytes));
  expect(other.code()).toBe(one.code());
  expect(loaded.code()).toBe(one.code());
  const [ofSameLength] = twoGroupsOf({ ...release, bytes: new Uint8Array(1_000).fill(8) });
  expect([ofSameLength.code()[0], one.code()[0]]).toEqual([8, 7]);
});

test('a class is tried for only the first of its new groups, unless it fails', () => {
  let [made, fails] = [0, false];
  const release = releaseOf('', '', () => {
    if (fails) throw new Error('not now');
    return (made++, 0);
  });
  const [one, other] = [groupOf(release), groupOf(release)];
  const trial = ({ replica }) => replica.trySwitch(0, { release, to: 1, nowMs: 1 });
  fails = true;
  expect([trial(one).error, trial(other).error]).toEqual(['not now', 'not now']);
  fails = false;
  expect(trial(one)).toEqual({ version: 0, migrations: 0 });
  made = 0;
  expect(trial(other)).toEqual({ version: 0, migrations: 0 });
  expect(made).toBe(0);
});
