import { expect, test } from '@jest/globals';
import { REPLICA } from '@gaios/sm-base/internal';
import { HashedMachine, short } from './hashed-machine.ts';

test("the code of a typed machine is the text of the user's classes, whichever copy of Gaios has made its replica", () => {
  class OfGaios {
    [REPLICA](): object {
      return { collected: () => ({}) };
    }
  }
  class Base extends OfGaios {}
  class First extends OfGaios {}
  class Second extends Base {
    static previous = First;
  }
  const { code } = new HashedMachine(new Second() as never, { groupIdx: 0, onFailure: () => {} });
  expect(code).toBe(short([Second, Base, First].join()));
});
