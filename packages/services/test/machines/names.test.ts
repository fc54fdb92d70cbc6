/** Control characters in the names of classes and members reach no message and no label. */

import { afterEach, expect, test } from '@jest/globals';
import { Machine, StrictMachine, unchecked } from '../../../node/src/index.ts';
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

test('a Machine keeps working, and its names are escaped', async () => {
  class Odd extends Machine {
    static smId = 1;
    state = {};
    [ODD] = this.command(() => 'done');
    [`${ODD}!`] = this.view(unchecked(), () => {
      throw new Error('a bug');
    });
  }
  const node = await runAlone({ stateMachines: () => [new (named(Odd))()] });
  const handle = node.machine(Odd) as unknown as Record<string, (...all: unknown[]) => Promise<unknown>>;
  expect(await handle[ODD]()).toBe('done');
  await expect(handle[`${ODD}!`](1)).rejects.toThrow(`the view ${SHOWN}.${SHOWN}! threw`);
  await expect(handle[ODD](1, 2)).rejects.toThrow(`${SHOWN} has no schema`);
  await expect(handle['other']()).rejects.toThrow(`it has ${SHOWN}, ${SHOWN}!`);
  expect(node.status().groups[0].machines?.[0].name).toBe(SHOWN);
  const metrics = await (await fetch(`http://${node.adminAddress}/metrics`)).text();
  expect(metrics).toContain(`command="${SHOWN.replaceAll('\\', '\\\\')}"`);
});
