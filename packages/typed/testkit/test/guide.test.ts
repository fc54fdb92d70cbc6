/** The pages on testing show the tested examples, letter for letter but for the name of the installed package. */

import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';

const read = (name: string): string => readFileSync(new URL(name, import.meta.url), 'utf8');

test.each([
  ['typed/testing.md', './seats.ts'],
  ['typed/testing.md', './unit-example.test.ts'],
  ['typed/testing.md', './machine-example.long.test.ts'],
  ['typed/testing.md', './cluster-example.test.ts'],
  ['testing-state-machines.md', '../../../testkit/test/example.test.ts'],
])('docs/%s shows %s', (page, name) => {
  const example = read(name).replaceAll("'@gaios/testkit", "'gaios/testkit");
  expect(read(`../../../../docs/${page}`)).toContain(`\`\`\`ts\n${example}\`\`\`\n`);
});
