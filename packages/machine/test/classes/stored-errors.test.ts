/** A handler may catch an error of Gaios and store its text. Old entries then replay as they did only if that text stays. */

import { expect, test } from '@jest/globals';
import { start } from '@gaios/test-harness/kinds';
import { Machine } from '../../../node/src/index.ts';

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

test('the refusal of a duration keeps its text', async () => {
  const { list: machine, done } = await start(Catching);
  expect(await done(machine.grant())).toBe('expire.after needs a strict machine');
});
