/**
 * Every transcript in scenarios/ must happen as it is written. `pnpm scenarios --rewrite` records what happens instead,
 * so that the diff can be reviewed. Rewriting does not remove failures of `expect` or of the laboratory's own rules.
 */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { runTranscript } from '../src/transcript/index.ts';
import { plantedBugs } from '../runners/src/lists/bugs.ts';
import { loadCore } from '../src/mutation/loader.ts';

const folder = new URL('../scenarios/', import.meta.url);
const rewrites = process.env['GAIOS_REWRITE_SCENARIOS'] === '1';

describe('scenarios', () => {
  const names = readdirSync(folder).filter((name) => name.endsWith('.txt'));

  test.each(names)('%s', (name) => {
    const file = new URL(name, folder);
    const { text, errors } = runTranscript(readFileSync(file, 'utf8'));
    expect(errors).toEqual([]);
    if (rewrites) writeFileSync(file, text);
    expect(text).toBe(readFileSync(file, 'utf8'));
  });
});

describe('transcripts of calls find the bugs that they are made for', () => {
  test.each([
    ['calls-phxpaxos-s1.txt', 'one-side-of-joint', /which no quorum has accepted at one ballot/],
    ['calls-ballot-between.txt', 'lowest-reported', /expect 1,2,3,5 values=w/],
    ['calls-phxpaxos-s1.txt', 'prepare-kept-across-change', /expect 1 values=-: n1: values is v/],
  ] as const)('%s: %s', async (name, bug, error) => {
    const written = readFileSync(new URL(name, folder), 'utf8');
    const { errors } = runTranscript(written, await loadCore(plantedBugs[bug].change));
    expect(errors.join('\n')).toMatch(error);
  });
});
