/** A sample of the planted bugs is found, and a broken program does not count. `pnpm planted` searches for all. */

import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { share } from '../../test/support/share.ts';
import { sampleNames } from '../runners/src/hunt/arguments.ts';
import { core } from '../src/planted/bug.ts';
import type { Detector, PlantedBug } from '../../packages/typed/verify/src/planted/bug.ts';
import { ProbeProcess } from '../runners/src/hunt/probe-process.ts';
import { judge } from '../runners/src/hunt/verdict.ts';

/** Each test starts a probe, which compiles the sources. */
const SAMPLE_MS = 120_000;

/** The place where an acceptor answers a `Prepare`. */
const PROMISING = "const answer = (\n      verdict: 'promised' |";

describe('the sample', () => {
  let sound: ProbeProcess;
  beforeAll(async () => {
    sound = await ProbeProcess.start();
  }, SAMPLE_MS);
  afterAll(() => sound.close());

  // CI plants a share of all bugs, so one is enough to see that the search works.
  test.each(share(['quorum-too-small'], sampleNames))(
    '%s is found',
    async (name) => {
      const { found, wrong } = await judge(name, sound);
      expect(wrong).toBeUndefined();
      expect(found?.what).toMatch(/\w/);
    },
    SAMPLE_MS,
  );

  const laboratory: Detector = { by: 'laboratory', given: { steps: 100 } };
  test.each<[string, string, Detector, RegExp]>([
    ['uses an undefined name', 'missing.length;', laboratory, /^BROKEN, NOT WRONG: ReferenceError: missing/],
    [
      'does so in whole nodes',
      'missing.length;',
      { by: 'simulator' },
      /^BROKEN, NOT WRONG: .*ReferenceError/s,
    ],
    ['ends its process', 'process.exit(3);', laboratory, /ended with 3/],
  ])(
    'a change that %s is reported as broken, and not as found',
    async (_name, text, detector, wrong) => {
      const change = [{ file: core('acceptor/acceptor'), find: PROMISING, replace: `${text} ${PROMISING}` }];
      const broken: PlantedBug = {
        rule: '1',
        does: 'is no bug of the protocol',
        change,
        detectors: [detector],
      };
      const verdict = await judge('quorum-too-small', sound, broken);
      expect(verdict).toMatchObject({ found: undefined, wrong: expect.stringMatching(wrong) });
    },
    SAMPLE_MS,
  );

  test(
    'a change of a file that no detector runs is an error',
    async () => {
      const change = [
        { file: 'verify/runners/src/hunt/report.ts', find: 'const WHAT_MAX', replace: 'let WHAT_MAX' },
      ];
      await expect(ProbeProcess.start(change)).rejects.toThrow(/does not use .*report\.ts/);
    },
    SAMPLE_MS,
  );

  test(
    'a detector that finds nothing reports nothing',
    async () => {
      const answer = await sound.ask({ detector: { by: 'simulator', seeds: 2 }, seconds: 60 });
      expect(answer).toEqual({});
    },
    SAMPLE_MS,
  );

  test(
    'an error of a detector does not count as found',
    async () => {
      const answer = await sound.ask({ detector: { by: 'transcript', name: 'none' }, seconds: 60 });
      expect(answer).toMatchObject({ error: expect.stringMatching(/none/) });
    },
    SAMPLE_MS,
  );
});
