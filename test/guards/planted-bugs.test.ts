/** Every planted bug still fits the sources that it quotes. verify/test/planted.long.test.ts also type-checks the bugs. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { mutatedTexts } from '../../verify/src/hunt/bundle.ts';
import { ROOT } from '../../verify/src/mutation/loader.ts';
import { bugNames, bugOf, withoutAssertions } from '../../verify/src/planted/bugs.ts';

test.each(bugNames)('%s still applies', (name) => {
  const { change, detectors } = bugOf(name);
  for (const { find, replace } of change) expect(replace).not.toBe(find);
  try {
    mutatedTexts([...change, ...withoutAssertions]);
  } catch (cause) {
    const advice = `Search verify/src/planted for that name, and update its "find" and its "replace". Each "find" must match once. Then run: npm run planted -- --only ${name}`;
    throw new Error(`The planted bug ${name} no longer fits the source. ${advice}`, { cause });
  }
  const missing = detectors
    .flatMap((each) => (each.by === 'transcript' ? `packages/testkit/scenarios/${each.name}.txt` : []))
    .filter((path) => !existsSync(join(ROOT, path)))
    .map((path) => `${path} is gone. Name another detector for ${name} in verify/src/planted.`);
  expect(missing).toEqual([]);
});
