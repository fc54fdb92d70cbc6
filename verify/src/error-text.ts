/** Texts of errors, for people and for code that judges a failure. */

/** Errors that mean a broken program, and not a broken rule. */
const BROKEN_PROGRAM: ReadonlySet<string> = new Set(['ReferenceError', 'SyntaxError', 'TypeError']);

/** The message of an error, preceded by the name of its class if the program itself is broken. */
export const errorText = (error: unknown): string => {
  if (!(error instanceof Error)) return String(error);
  return BROKEN_PROGRAM.has(error.name) ? `${error.name}: ${error.message}` : error.message;
};

/** Whether a text from `errorText`, or its cause, names such an error. */
export const isOfBrokenProgram = (words: string): boolean =>
  [...BROKEN_PROGRAM].some((name) => words.includes(`${name}: `));
