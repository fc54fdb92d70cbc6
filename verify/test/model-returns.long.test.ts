/** The model checker on a node that deletes its replica and returns (invariants M3, M8 and M9). */

import { expect, test } from '@jest/globals';
import * as core from '@gaios/core';
import { checkModel } from '../src/model/model.ts';
import { changeScenario, type ChangeName } from '../src/model/scenarios.ts';
import type { Core } from '../src/model/setup.ts';
import { plantedBugs } from '../runners/src/lists/bugs.ts';
import { loadCore } from '../src/mutation/loader.ts';
import { ProbeProcess } from '../runners/src/hunt/probe-process.ts';

const LONG_MS = 240_000;
const limits = {
  statesMax: 1_000_000,
  secondsMax: LONG_MS / 1000,
  depthMax: 1000,
  now: () => performance.now(),
};

const check = (on: Core, name: ChangeName) => checkModel(on, changeScenario(name), limits);

test.each([
  ['return', 5_000],
  ['return-voted', 30_000],
  ['return-unasked', 1_000],
] as const)(
  '%s: no schedule breaks a rule',
  (name, least) => {
    const { violation, isExhausted, distinct } = check(core, name);
    expect({ violation, isExhausted }).toEqual({ violation: undefined, isExhausted: true });
    expect(distinct).toBeGreaterThan(least);
  },
  LONG_MS,
);

test.each([
  ['joining-votes', 'return-voted', 'agreement: two values concluded at instance 2'],
  ['joining-forgotten', 'return-voted', 'agreement: two values concluded at instance 2'],
  ['ballot-kept-at-readmission', 'return', 'node 1 counts a promise that node 3 gave before it left'],
] as const)(
  '%s is found in %s',
  async (bug, name, sentence) => {
    expect(check(await loadCore(plantedBugs[bug].change), name).violation?.sentence).toBe(sentence);
  },
  LONG_MS,
);

test(
  'readmitted-early, a bug of the changer, is found in return',
  async () => {
    const probe = await ProbeProcess.start(plantedBugs['readmitted-early'].change);
    const answer = await probe
      .ask({ detector: { by: 'model', scenario: 'return' }, seconds: 60 })
      .finally(() => probe.close());
    expect(answer).toMatchObject({ find: { what: 'node 3 deletes its replica, whose disk is bound' } });
  },
  LONG_MS,
);
