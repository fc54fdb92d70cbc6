/** A handler may catch an error of Gaios and store its text. Old entries then replay as they did only if that text stays. */

import { expect, test } from '@jest/globals';
import { decodeValue, encodeValue } from '@gaios/codec';
import { byHand } from './by-hand.ts';
import { Machine } from '../../../../node/src/migrate.ts';

class Catching extends Machine {
  static smId = 1;
  state = {};
  expire = this.timer(() => {});
  grant = this.command(() => {
    try {
      return this.expire.after('key', 1_000);
    } catch (error) {
      return error.message;
    }
  });
}

test('the refusal of a duration keeps its text', () => {
  const call = { name: 'grant', argument: encodeValue(undefined), session: '', number: 0, floor: 0 };
  const reply = byHand(new Catching()).execute({ kind: 'command', ...call, version: undefined });
  expect(decodeValue(reply.value)).toBe('expire.after needs a strict machine');
});
