import { expect, test } from '@jest/globals';
import { csv } from './csv.ts';

test.each(['=1+1', '+1', '-1', '@SUM(A1)', '\tx', '\rx', '\nx', '  =1', '\uFF1D1'])(
  '%j stays text',
  (text) => {
    expect(csv([[text]])).toBe(`"'${text}"\n`);
  },
);

test('numbers stay numbers, and NULL differs from an empty string', () => {
  expect(csv([[-1, -1.5, -(2n ** 63n), null, '']])).toBe('-1,-1.5,-9223372036854775808,,""\n');
});

test('text cannot leave its cell, or steer a terminal', () => {
  expect(csv([['a","=1', 'b\n=1', '\u001b[2J\u009b']])).toBe('"a"",""=1","b\n=1","\\u001b[2J\\u009b"\n');
});
