/** Notices that a release reads files. An import of `node:fs` proves nothing, since many libraries never use theirs. */

import { printable } from '@gaios/sm-base';

/** Only a synchronous read can reach the top level, a constructor or a handler. */
const READS = 'access exists glob lstat open opendir readdir readFile readlink stat'
  .split(' ')
  .map((name) => `${name}Sync`);

type Read = (...given: unknown[]) => unknown;

/** Behaves as `fs` does, and calls `warn` at the first read. */
export const noticingReads = (fs: object, warn: (text: string) => void): object => {
  let hasWarned = false;
  const apply = (read: Read, self: unknown, given: unknown[]): unknown => {
    if (!hasWarned) {
      hasWarned = true;
      warn(
        printable(
          `${placeOfCall(apply)}: the release reads "${String(given[0])}" from the disk, but the cluster keeps only its code. ` +
            'A new file makes no new release, so a migration in it never runs, and nodes with different files can disagree. ' +
            "Import each .sql or .json file instead: import first from './0001.sql'",
        ),
      );
    }
    return Reflect.apply(read, self, given);
  };
  return new Proxy(fs, {
    get: (_, name): unknown => {
      const value: unknown = Reflect.get(fs, name);
      return typeof value === 'function' && READS.includes(name as string)
        ? new Proxy(value as Read, { apply })
        : value;
    },
  });
};

const placeOfCall = (called: (...given: never[]) => unknown): string => {
  const trace = { stack: '' };
  Error.captureStackTrace(trace, called);
  return /^ {4}at (?:.*? \()?(.*:\d+):\d+\)?$/m.exec(trace.stack)?.[1] ?? 'node:fs';
};
