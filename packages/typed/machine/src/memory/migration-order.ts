/** Which `static migrations` of a release run, and in which order (packages/typed/machine/README.md, "The order of migrations"). */

import { printable } from '@gaios/sm-base';
import type { MigrationsCompared } from '../strict/user-state.ts';

/** An object lists such keys first, in ascending order, wherever they are written. */
const isArrayIndex = (name: string): boolean => /^(0|[1-9]\d*)$/.test(name) && Number(name) < 2 ** 32 - 1;

const isNumber = (name: string): boolean => /^\d+$/.test(name);

const quoted = (name: string): string => `"${printable(name)}"`;

/** Takes the keys of an object, where '10' comes before '09'. */
export const inOrder = (names: readonly string[]): readonly string[] =>
  names.some(isArrayIndex) && names.every(isNumber)
    ? names.toSorted((a, b) => Number(BigInt(a) - BigInt(b)))
    : names;

/** A name stands for its migration, so one that has run may be edited, and deleted once a later one has run. */
export const compareNames = (own: readonly string[], ran: readonly string[]): MigrationsCompared => {
  const record = [...new Set([...ran, ...own])];
  const last = ran.at(-1);
  if (last === undefined || own.includes(last)) return { record };
  const needsConfirmation = `the release lacks the migration ${quoted(last)}, which has converted the state, so its code may not understand that state`;
  return { record, needsConfirmation };
};

/**
 * A migration runs only if it follows the last one that has run. A name that a group does not know need not be new: it may
 * have been deleted before the group began.
 */
export const compareNamesInOrder = (own: readonly string[], ran: readonly string[]): MigrationsCompared => {
  const compared = compareNames(own, ran);
  const unknown = own.filter((name) => !ran.includes(name));
  const [first, last] = [unknown[0], ran.at(-1)];
  if (first === undefined) return compared;
  if (isArrayIndex(first) && !own.every(isNumber)) {
    const error = `the place of the migration ${quoted(first)} is unknown, because JavaScript sorts numbers before other names. Add a word to its name`;
    return { record: ran, error };
  }
  if (last === undefined) return compared;
  if (!own.includes(last)) {
    const error =
      `the release lacks the migration ${quoted(last)}, so it is unknown whether ${quoted(first)} fits the state. ` +
      `List ${quoted(last)} again, after the older migrations and before the newer ones`;
    return { record: ran, error };
  }
  const end = own.findLastIndex((name) => ran.includes(name));
  const skipped = unknown.filter((name) => own.indexOf(name) < end);
  if (skipped.length === 0) {
    if (!isArrayIndex(last) || own.every(isNumber)) return compared;
    const doubt = `the migration ${quoted(first)} will run after ${quoted(last)} wherever it is written, because JavaScript sorts numbers before other names`;
    return { ...compared, needsConfirmation: doubt };
  }
  const needsConfirmation =
    `the state is already past the migration ${quoted(own[end] as string)}, so ${skipped.map(quoted).join(' and ')} will never run. ` +
    'That is right if you are going back. A new migration must come last';
  return { record: [...new Set([...skipped, ...compared.record])], skipped, needsConfirmation };
};
