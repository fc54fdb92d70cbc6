/** The command line of `pnpm planted`. */

import { parseArgs } from 'node:util';
import { bugNames, bugOf, type BugName } from '../lists/bugs.ts';

export const usage = `pnpm planted             plants every bug and shows what finds it; exits with 1 if one survives or no longer applies
  --only NAME            only this bug; may be given several times
  --sample               only bugs that are found within seconds
  --share K/N            only every N-th bug, from number K on; K counts modulo N, so it may be the number of a build
  --check                only check that the quoted source is still there, which takes seconds
  --list                 list all bugs: name, rule and what it does
  --jobs J               processes (default: one per core)
  --help                 show this text`;

export interface Arguments {
  readonly names: readonly BugName[];
  readonly check: boolean;
  readonly list: boolean;
  readonly help: boolean;
  readonly jobs: number | undefined;
}

/** @throws if the arguments are invalid */
export const parseArguments = (args: readonly string[]): Arguments => {
  const { values } = parseArgs({
    args: args.filter((each) => each !== '--'),
    options: {
      only: { type: 'string', multiple: true },
      sample: { type: 'boolean', default: false },
      share: { type: 'string' },
      check: { type: 'boolean', default: false },
      list: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
      jobs: { type: 'string' },
    },
  });
  const { only, sample, share, check, list, help } = values;
  if (only !== undefined && sample) throw new RangeError('say one of --only and --sample');
  const jobs = values.jobs === undefined ? undefined : Number(values.jobs);
  if (jobs !== undefined && (!Number.isSafeInteger(jobs) || jobs < 1)) {
    throw new RangeError(`--jobs ${values.jobs} is not a count`);
  }
  const names = only === undefined ? namesOf(sample) : only.map(nameOf);
  return { names: share === undefined ? names : shareOf(names, share), check, list, help, jobs };
};

/** Neighbours in the list cost about the same, so shares take turns. */
const shareOf = (names: readonly BugName[], text: string): BugName[] => {
  const [, first = 0, count = 0] = /^(\d{1,15})\/(\d{1,15})$/.exec(text)?.map(Number) ?? [];
  if (count < 1 || count > names.length) {
    throw new RangeError(`--share ${text} is not K/N, with N from 1 to ${names.length}`);
  }
  return names.filter((_, index) => (index + 1) % count === first % count);
};

const namesOf = (sample: boolean): BugName[] => (sample ? sampleNames : bugNames);

export const sampleNames: BugName[] = bugNames.filter((name) => bugOf(name).sample === true);

const nameOf = (text: string): BugName => {
  const name = bugNames.find((each) => each === text);
  if (name === undefined) throw new RangeError(`there is no planted bug "${text}"; --list shows all`);
  return name;
};
