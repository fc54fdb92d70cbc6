/** Judges one planted bug: plants it, runs its detectors, and checks that they find nothing in the sound sources. */

import type { Detector, PlantedBug } from '@gaios/typed-verify/planted/bug';
import { isOfBrokenProgram } from '@gaios/verify/error-text';
import type { Mutation } from '@gaios/verify/mutation/loader';
import { bugOf, withoutAssertions, type BugName } from '../lists/bugs.ts';
import type { Find } from './hunt.ts';
import { ProbeProcess } from './probe-process.ts';

export interface Found extends Find {
  readonly detector: Detector;
}

export interface Verdict {
  readonly name: BugName;
  readonly found: Found | undefined;
  /** What finds the bug without the replica's own assertions, if one of those has found it. */
  readonly outside: Found | undefined;
  readonly seconds: number;
  /** Why the bug counts as not found; undefined if it was found. */
  readonly wrong: string | undefined;
}

/** Limit of processor time for one detector, s. */
const SECONDS = 60;
/** The same limit for the second search without assertions. It is shorter, because the bug has already been found. */
const OUTSIDE_SECONDS = 2;

export const isOwnAssertion = ({ what }: Find): boolean => /invariant L\d+ is broken/.test(what);

/** `sound` is a process that runs on the unchanged sources. */
export const judge = async (
  name: BugName,
  sound: ProbeProcess,
  bug: PlantedBug = bugOf(name),
): Promise<Verdict> => {
  const startMs = performance.now();
  const verdict = (more: Partial<Verdict>): Verdict => ({
    name,
    found: undefined,
    outside: undefined,
    wrong: undefined,
    seconds: (performance.now() - startMs) / 1000,
    ...more,
  });
  try {
    const found = await seek(bug, bug.change, SECONDS);
    if (found === undefined) return verdict({ wrong: 'SURVIVED' });
    const alarm = await falseAlarm(found, sound);
    if (alarm !== undefined) return verdict({ found, wrong: `THE SOUND SOURCES FAIL THERE TOO: ${alarm}` });
    const outside = isOwnAssertion(found)
      ? await seek(bug, [...bug.change, ...withoutAssertions], OUTSIDE_SECONDS).catch(() => undefined)
      : undefined;
    return verdict({ found, outside });
  } catch (error) {
    return verdict({ wrong: (error as Error).message });
  }
};

/** @throws Error if the change no longer applies, or a detector fails */
const seek = async (
  { detectors }: PlantedBug,
  change: readonly Mutation[],
  seconds: number,
): Promise<Found | undefined> => {
  const probe = await ProbeProcess.start(change);
  try {
    for (const detector of detectors) {
      const answer = await probe.ask({ detector, seconds });
      if ('error' in answer) throw new Error(answer.error);
      if (answer.find === undefined) continue;
      // The program crashes instead of breaking a rule. So the planted text or its surroundings are not what the author
      // expected.
      if (isOfBrokenProgram(answer.find.what)) throw new Error(`BROKEN, NOT WRONG: ${answer.find.what}`);
      return { ...answer.find, detector };
    }
    return undefined;
  } finally {
    probe.close();
  }
};

/**
 * Runs the same detector with the same seed on the sound sources. Returns what it finds, or undefined if it finds
 * nothing, as it should.
 */
const falseAlarm = async ({ detector, after }: Found, sound: ProbeProcess): Promise<string | undefined> => {
  const isSeeded = detector.by !== 'model' && detector.by !== 'transcript';
  const answer = await sound.ask({ detector, seconds: SECONDS, ...(isSeeded ? { only: after } : {}) });
  return 'error' in answer ? answer.error : answer.find?.what;
};
