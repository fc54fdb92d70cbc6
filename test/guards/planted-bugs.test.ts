/** Every planted bug still fits the sources that it quotes. verify/test/planted.long.test.ts also type-checks the bugs. */

import { expect, test } from '@jest/globals';
import { modelMutations } from '../../verify/runners/src/cli/model-bugs.ts';
import { misquotes, outdated, OUTDATED_ADVICE } from '../../verify/runners/src/hunt/quotes.ts';
import { bugNames, withoutAssertions } from '../../verify/runners/src/lists/bugs.ts';

test(`every planted bug fits its source. If not: ${OUTDATED_ADVICE}`, () => {
  expect(outdated(bugNames)).toEqual([]);
});

test('the changes of `pnpm model --plant` fit their sources', () => {
  expect(Object.values(modelMutations).flatMap(misquotes)).toEqual([]);
});

const [fitting] = withoutAssertions;

test.each([
  [
    { file: 'packages/core/src/none.ts' },
    `is gone, and had "${fitting.find}". Apart from white space, it is in ${fitting.file}.`,
  ],
  [{ file: 'packages/core/src/index.ts' }, `it is in ${fitting.file}.`],
  [{ find: fitting.find.replace(' ', '\n') }, `it is in ${fitting.file}.`],
  [{ find: 'no such text' }, 'no longer has "no such text". No source has it.'],
  [{ find: 'this.state' }, 'times. Quote more of it.'],
  [{ replace: fitting.find }, 'is replaced by itself.'],
])('a quote with %j is reported', (change, message) => {
  expect(misquotes([{ ...fitting, ...change }])).toEqual([expect.stringContaining(message)]);
});
