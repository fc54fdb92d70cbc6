import { expect, test } from '@jest/globals';
import { parseBody } from './body.ts';

test('a body that is not UTF-8 is refused, and not changed', () => {
  const json = '{"label":"Zoë"}';
  expect(parseBody(Buffer.from(json))).toEqual({ label: 'Zoë' });
  expect(() => parseBody(Buffer.from(json, 'latin1'))).toThrow('not valid UTF-8');
});
