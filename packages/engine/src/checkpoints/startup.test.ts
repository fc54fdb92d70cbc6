import { expect, test } from '@jest/globals';
import { initialConfiguration, type Configuration } from '@gaios/core';
import type { StoredCheckpoint } from '@gaios/checkpoint';
import { candidates } from './startup.ts';

const stored = (instanceId: number, gid: number): StoredCheckpoint =>
  ({ id: `${instanceId}/${gid}`, manifest: { instanceId, gid } }) as StoredCheckpoint;
const idsOf = (found: readonly StoredCheckpoint[]): string[] => found.map(({ id }) => id);
const configurationOf = (gid: number, more: Partial<Configuration> = {}): Configuration => ({
  ...initialConfiguration([]),
  gid,
  ...more,
});

test('usable checkpoints are those that the log reaches back to, and one above the log is installed', () => {
  const all = [stored(3, 7), stored(5, 7), stored(9, 7), stored(12, 7)];
  const log = { configuration: configurationOf(7), chosenUpTo: 10, minChosen: 6 };
  const { above, usable } = candidates(all, log);
  expect([above?.id, idsOf(usable)]).toEqual(['12/7', ['9/7', '5/7']]);
});

test('a checkpoint with another gid is not used, unless it was made before an offline repair changed the gid', () => {
  const all = [stored(5, 7), stored(5, 8), stored(25, 7), stored(30, 9)];
  const repaired = configurationOf(9, { formerEras: [{ gid: 7, certainUpTo: 18, upTo: 20, plan: 'x' }] });
  const log = { configuration: repaired, chosenUpTo: 40, minChosen: 6 };
  const { above, usable } = candidates(all, log);
  expect([above, idsOf(usable)]).toEqual([undefined, ['30/9', '5/7']]);
});

test('a node that does not know the gid of its group uses no checkpoint', () => {
  const log = { configuration: configurationOf(0), chosenUpTo: 0, minChosen: 1 };
  expect(candidates([stored(5, 7)], log)).toEqual({ above: undefined, usable: [] });
});
