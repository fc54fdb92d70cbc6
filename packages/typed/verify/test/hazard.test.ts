/** The checks for mistakes run a handler three times, and a simulated hazard must not look like a mistake to them. */

import { expect, test } from '@jest/globals';
import { hazard, Watchdogs, type Fate } from '../src/skips/hazard.ts';

test('the dry runs of a handler share its fate, and a replay has its own', () => {
  const fates: Fate[] = ['finishes', 'overflow'];
  const watchdogs = new Watchdogs(() => fates.shift() ?? 'finishes');
  const watchdog = watchdogs.portOf({ nodeId: 1, disk: { boot: 2 }, kill: () => {} });
  const place = { groupIdx: 0, smId: 1, instanceId: 1, batchIndex: 0, handler: 0 };
  const handler = { ...place, kind: 'command', name: 'write', isFirstRun: false } as const;
  const entry = new Uint8Array(64);

  watchdog.began(handler, entry);
  for (let run = 0; run < 3; run++) expect(() => hazard(1)).not.toThrow();
  watchdog.ended();

  watchdog.began(handler, entry);
  for (let run = 0; run < 3; run++) expect(() => hazard(1)).toThrow('Maximum call stack size exceeded');
  watchdog.ended();
});
