import { expect, test } from '@jest/globals';
import { callsNothing, mayHang, ownFunction } from './hangs.ts';

test.each([
  ['({ id }) => id', true],
  ['({ id }) => String(id)', true],
  ['({ shop, id }) => `${shop}/${id}`', true],
  ['({ id }) => { return `user-${id}`; }', true],
  ["({ mail }) => mail.trim().toLowerCase().split('@').at(-1)", true],
  ["({ id }) => id.normalize('NFC').slice(0, id.length - 2)", true],
  ['({ mail }) => mails.normalize(mail)', false],
  ['({ name }) => _.trim(name)', false],
  ['({ path }) => tree.at(path)', false],
  ['({ id }) => id.split(/(a+)+b/)[0]', false],
  ['({ id }) => id.split(pattern)[0]', false],
  ['({ id }) => id.slice(slow(id))', false],
  ['({ id }) => slow(id)', false],
  ['({ id }) => id.toString()', true],
  ["({ shop, id }) => [shop, id].join('/')", true],
  ['({ shop, id }) => JSON.stringify([shop, id])', true],
  ["({ id }) => String(Math.floor(id / 100)).padStart(8, '0')", true],
  ["(_, { caller }) => (caller?.subject ?? '').toLowerCase()", true],
  ["({ id }) => { if (id.startsWith('x')) return (id); return id.slice(0, id.indexOf(':')); }", true],
  ['({ id }) => path.join(id)', false],
  ['({ id }) => (slow)(id)', false],
  ['({ id }) => slow?.(id)', false],
  ['({ id }) => rules.if(id)', false],
  ['({ id }) => slow // =\n(id)', false],
  ['({ id }) => (() => { while (id); })()', false],
  ['({ id }) => other.String(id)', false],
  ['({ id }) => String(slow(id))', false],
  ['({ id }) => `${slow(id)}`', false],
  ['({ id }) => slow`${id}`', false],
  ['({ id }) => `${slow`${id}`}`', false],
  ['() => { for (;;); }', false],
])('whether the key function %s needs no time limit', (text, expected) => {
  expect(callsNothing(text)).toBe(expected);
});

test.each([
  ['picks a field', false, ({ room }) => room],
  ['compares fields', false, (event, { room }, at) => event.room === room && event.to === at.caller?.subject],
  ['is of Gaios', false, ownFunction(({ text }) => text.match(text))],
  ['calls something', true, ({ text }) => text.match(text)],
  ['is bound', true, JSON.stringify.bind(JSON)],
  [
    'reads its machine',
    true,
    new (class {
      by = () => this.everything;
    })().by,
  ],
])('a function of a feed that %s may hang: %s', (_, expected, given) =>
  expect(mayHang(given)).toBe(expected),
);
