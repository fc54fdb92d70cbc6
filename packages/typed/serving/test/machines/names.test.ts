/** Control characters in the names of classes and members reach no message and no label. */

import { afterEach, expect, test } from '@jest/globals';
import { StrictMachine } from '../../../../node/src/index.ts';
import { closeAll, runAlone } from '@gaios/test-harness/alone';

afterEach(closeAll);

const ODD = 'pay\n\u001b[2J';
const SHOWN = String.raw`pay\n\u001b[2J`;

const named = <T extends object>(Class: T): T => Object.defineProperty(Class, 'name', { value: ODD });

test('a strict class is refused', async () => {
  class Member extends StrictMachine {
    static smId = 1;
    state = {};
    [ODD] = this.command(() => {});
  }
  class Named extends StrictMachine {
    static smId = 1;
    state = {};
  }
  for (const Class of [Member, named(Named)])
    await expect(runAlone({ stateMachines: () => [new Class()] })).rejects.toThrow(
      `the name "${SHOWN}" has a control character`,
    );
});
