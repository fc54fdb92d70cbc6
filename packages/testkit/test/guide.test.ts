/** docs/testing.md shows the tested example, letter for letter but for the name under which it is installed. */

import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';

const read = (name: string): string => readFileSync(new URL(name, import.meta.url), 'utf8');

test.each([
  './seats.ts',
  './unit-example.test.ts',
  './machine-example.long.test.ts',
  './cluster-example.test.ts',
  './example.test.ts',
])('docs/testing.md shows %s', (name) => {
  const example = read(name).replaceAll("'@gaios/testkit", "'gaios/testkit");
  expect(read('../../../docs/testing.md')).toContain(`\`\`\`ts\n${example}\`\`\`\n`);
});
