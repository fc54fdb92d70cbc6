/** Reads the error codes from the `error-codes.ts` of each package. Needs no build. */
import { existsSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { publishedFolders, root } from '../workspace.mjs';

/** The headings of docs/reference/errors.md. A line comment in a table puts the codes below it under that heading. */
export const SUBJECTS = [
  'Options and arguments',
  'Calls',
  'Membership',
  'Creating and destroying groups',
  'Handles, typed machines and recipes',
  'Clients',
  'Failures inside a state machine',
  'Storage',
  'Adopting a data folder',
  'Offline repair',
  'Checkpoints and backups',
  'Network',
];

/** A heading, or a code with its doc comment and its default message. */
const ROW = /^ {2}\/\/ (.*)$|^(?: {2}\/\*\*([^]*?)\*\/\n)? {2}(\w+):\s+(.*),$/gm;

/** The codes of one file. `literal` is the default message as it is written there. */
export const codesIn = (file, text) => {
  let subject;
  return [...text.matchAll(ROW)].flatMap(([, heading, comment = '', name, literal]) => {
    subject = heading ?? subject;
    return name ? { file, name, subject, literal, comment: comment.replace(/^ *\* ?/gm, '').trim() } : [];
  });
};

/** All codes, by subject. Within a subject, the shared ones come first. */
export const readErrorCodes = () =>
  [...new Set(['packages/sm-base', ...publishedFolders().map((folder) => relative(root, folder))])]
    .map((folder) => `${folder}/src/error-codes.ts`)
    .filter((file) => existsSync(join(root, file)))
    .flatMap((file) => codesIn(file, readFileSync(join(root, file), 'utf8')))
    .toSorted((a, b) => SUBJECTS.indexOf(a.subject) - SUBJECTS.indexOf(b.subject));

/** What a code means, and what to do. Both are empty if its comment lacks one. */
export const explanationOf = ({ comment }) => {
  const [, meaning, advice] = /^(\S[^]*)\n\nWhat to do:\s+(\S[^]*)$/.exec(comment) ?? ['', '', ''];
  return { meaning, advice };
};

export const problemsOf = (codes) =>
  codes.flatMap((code) => {
    const first = codes.find(({ name }) => name === code.name);
    return [
      first !== code && `is also in ${first.file}`,
      !SUBJECTS.includes(code.subject) && `needs one of these line comments above it: ${SUBJECTS.join('; ')}`,
      explanationOf(code).meaning === '' &&
        'needs a doc comment with two paragraphs: what the error means, and one that begins with "What to do:"',
    ].flatMap((problem) => (problem ? `${code.file}: the error code ${code.name} ${problem}.` : []));
  });
