/** How the state records the steps of a schema, so that it shows when one that has run was edited. */

import type { MigrationsCompared } from '@gaios/machine/internal';
import type { Migration } from '@gaios/sm-sqlite-base';
import { HASH_LENGTH, hashOf } from '@gaios/sm-sqlite-base/connection/internal';

/** For a class. The text of a function differs between its builds. */
export const fieldsOf = (migrations: readonly Migration[]): string[] =>
  migrations.map(
    (step, index) =>
      `migration ${index + 1} (${typeof step === 'string' ? `SQL ${hashOf(step)}` : 'a function'})`,
  );

/** The bundler appends digits to a name that another file uses too, so those do not count in a function. */
const shortHashOf = (step: Migration): string =>
  hashOf(typeof step === 'string' ? step : String(step).replace(/(?<=[a-z_$])\d+\b/gi, ''));

const STRING = /(["'`])(?:\\.|(?!\1)[^\\])*\1/gs;

/** In a string, as in `prices_2026`, such digits do count. */
const stringsOf = (code: string): string => (code.match(STRING) ?? []).join().replace(/\$\{[^}]*\}/g, '');

/** For a release of API level 1. */
export const shortRecordOf = (migrations: readonly Migration[]): string[] => migrations.map(shortHashOf);

/** For a release. A function has a second hash after its short one. */
export const recordOf = (migrations: readonly Migration[]): string[] =>
  migrations.map(
    (step) => shortHashOf(step) + (typeof step === 'string' ? '' : hashOf(stringsOf(String(step)))),
  );

/** A step that has run may be recorded by its short hash. */
const matches = (own: string | undefined, ran: string): boolean => own?.startsWith(ran) === true;

/** A step is known by its position, so one whose text has changed does not run again. */
const compareSteps = (own: readonly string[], ran: readonly string[]): MigrationsCompared => {
  const record = [...own, ...ran.slice(own.length)];
  const changedStep = own.findIndex((step, index) => !matches(step, ran[index] ?? step)) + 1;
  const changed =
    `step ${changedStep} of the migrations has already run with a different text, and will not run again. ` +
    'Unless both texts give the same schema, restore the old one, and add the new one at the end';
  const lacks = `the release lacks step ${ran.length} of the migrations, which has changed the database, so its code may not fit that schema`;
  if (own.length < ran.length)
    return { record, needsConfirmation: changedStep === 0 ? lacks : `${lacks}. Also, ${changed}` };
  return changedStep === 0 ? { record } : { record, needsConfirmation: changed, changedStep };
};

/** For a release of API level 1, whose record Gaios 0.4.0 must be able to read. */
export const compareShortRecords = (own: readonly string[], ran: readonly string[]): MigrationsCompared =>
  compareSteps(
    own,
    ran.map((step) => step.slice(0, HASH_LENGTH)),
  );

/** Also finds steps that have moved. Behind an inserted step, the last one that has run would run again. */
export const compareStepsInOrder = (own: readonly string[], ran: readonly string[]): MigrationsCompared => {
  const compared = compareSteps(own, ran);
  const { record, needsConfirmation } = compared;
  const displaced = [...ran.entries()].filter(([index, step]) => !matches(own[index], step));
  const newPlaceOf = (step: string): number =>
    own.findIndex((each, index) => index >= ran.length && matches(each, step)) + 1;
  const [from = 0, moved] = displaced.find(([, step]) => newPlaceOf(step) > 0) ?? [];
  if (moved !== undefined) {
    const error = `step ${from + 1} of the migrations has already run, and would run again as step ${newPlaceOf(moved)}. Keep each step in its place, and add new ones at the end`;
    return { record: ran, error };
  }
  const repeated = ran.length === 0 ? 0 : newPlaceOf(ran.at(-1) as string);
  // Functions with the same text may use different variables, so the text cannot show which of them is the new one.
  if ((own[repeated - 1] ?? '').length > HASH_LENGTH) {
    const doubt =
      `steps ${ran.length} and ${repeated} of the migrations are functions that look the same, so a step may have been inserted. ` +
      `All steps after step ${ran.length} will run; check that these are the new ones`;
    return { record, needsConfirmation: [needsConfirmation, doubt].filter(Boolean).join('. Also, ') };
  }
  // Steps that have changed places are no correction, which could go ahead without an operator.
  const isReordered = displaced.some(([, step]) => displaced.some(([index]) => matches(own[index], step)));
  return isReordered && needsConfirmation !== undefined ? { record, needsConfirmation } : compared;
};
