import { expect, test } from '@jest/globals';
import { Round, STATE, WHOLE_TEXTS } from './round.ts';

const [PLAIN, PRONE] = ['1/1.0', `${WHOLE_TEXTS}1/1.0`];

test.each([
  ['earlier versions outvote a machine without such texts', PLAIN, PLAIN, undefined, 'other', 'outvoted', []],
  [
    'earlier versions do not outvote a machine with such texts',
    PRONE,
    PLAIN,
    undefined,
    'other',
    'unknown',
    [7],
  ],
  ['earlier versions confirm a machine with such texts', PRONE, PLAIN, undefined, 'own', 'agreed', []],
  ['later versions outvote a machine with such texts', PRONE, PLAIN, true, 'other', 'outvoted', []],
  ['later versions with such texts outvote a machine without', PLAIN, PRONE, true, 'other', 'outvoted', []],
] as const)('texts that were written wrongly: %s', (_, mine, theirs, hasWholeTexts, hash, kind, excused) => {
  const round = new Round({ instanceId: 5, checksum: 0, voters: [1, 2, 3] });
  round.mine.push([7, STATE, mine, 'own']);
  for (const nodeId of [2, 3])
    round.hear({ nodeId, storageId: '', code: {}, hasWholeTexts, rows: [[7, STATE, theirs, hash]] });
  expect([round.verdicts()[0]?.kind, round.excused]).toEqual([kind, excused]);
});
