/** Notices that a release reads files. An import of `node:fs` proves nothing, since many libraries never use theirs. */

import { printable } from '@gaios/sm-base';

/** Only a synchronous read can reach the top level, a constructor or a handler. */
const synchronous = (names: string): string[] => names.split(' ').map((name) => `${name}Sync`);
const CONTENTS = synchronous('glob open opendir readdir readFile');
const READS = [...CONTENTS, ...synchronous('access exists lstat readlink stat')];

/** Libraries read these to learn about the computer. They are no files of the project. */
const OF_THE_SYSTEM = /^\/(proc|sys|dev|etc)\//;

type Read = (...given: unknown[]) => unknown;

export interface ReadObserver {
  /** Called at the first read of any kind. */
  warn(text: string): void;
  /** Called, with the same advice, for the first file or folder whose contents the release has got. */
  gotContents(text: string): void;
}

/** Behaves as `fs` does, and tells the observer. */
export const noticingReads = (fs: object, observer: ReadObserver): object => {
  let hasWarned = false;
  let hasContents = false;
  const apply = (read: Read, self: unknown, given: unknown[]): unknown => {
    if (hasContents) return Reflect.apply(read, self, given);
    const path = String(given[0]);
    const isOfContents = CONTENTS.some((name) => Reflect.get(fs, name) === read) && !OF_THE_SYSTEM.test(path);
    const text = (): string =>
      printable(
        `${placeOfCall(apply)}: the release reads "${path}" from the disk, but the cluster keeps only its code. ` +
          'A new file makes no new release, so a migration in it never runs, and nodes with different files can disagree. ' +
          "Import each .sql or .json file instead: import first from './0001.sql'",
      );
    if (!hasWarned) observer.warn(text());
    hasWarned = true;
    const result = Reflect.apply(read, self, given);
    if (isOfContents) observer.gotContents(text());
    hasContents = isOfContents;
    return result;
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
