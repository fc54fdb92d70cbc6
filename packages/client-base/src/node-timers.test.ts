/** The timers of a client under the fakes that also replace those of `node:timers`. The processes need a build. */

import { execFileSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { expect, test } from '@jest/globals';

const BUILT = new URL('../dist/node-ports.js', import.meta.url).href;

/** Jest brings Sinon's fake timers with it. */
const SINON = ['@jest/globals', '@jest/environment', '@jest/fake-timers', '@sinonjs/fake-timers'].reduce(
  (from, name) => createRequire(from).resolve(name),
  import.meta.url,
);

const FAKES = {
  'node:test': `const { timers } = (await import('node:test')).mock; timers.enable(); const reset = () => timers.reset();`,
  Sinon: `const { uninstall: reset } = (await import('${SINON}')).default.install();`,
};
const IMPORT = `const { nodePorts } = await import('${BUILT}');`;

const runAfter = (setup: string): string => {
  const program = `${setup}
    const { clock } = nodePorts(undefined);
    const startMs = clock.monotonicMs();
    clock.setTimer(1, () => process.exit(1)).cancel();
    await new Promise((resolve) => clock.defer(resolve));
    await new Promise((resolve) => clock.setTimer(5, resolve));
    (await import('node:fs')).writeSync(1, clock.monotonicMs() > startMs ? 'runs' : 'stands still');`;
  const flags = ['--no-warnings', '--input-type=module'];
  return execFileSync(process.execPath, [...flags, '--eval', program], { encoding: 'utf8' });
};

test.each(Object.entries(FAKES))('the clock runs under the fakes of %s', (_, fake) => {
  expect(runAfter(IMPORT + fake)).toBe('runs');
});

test.each(Object.entries(FAKES))('the fakes of %s are not kept if they are on at the import', (_, fake) => {
  expect(runAfter(`${fake} ${IMPORT} reset();`)).toBe('runs');
});
