import { expect, test } from '@jest/globals';
import { decodeGreeting, encodeGreeting } from './greeting.ts';

const greeting = {
  clusterId: 7,
  formerIds: [5],
  hasLog: true,
  boundAt: 3,
  address: 'a:1',
  runs: [{ boot: 1, startedMs: -5, commits: 0 }],
  isRolledBack: false,
  sightings: [{ storageId: 'f'.repeat(32), boot: 2, commits: 9 }],
  mayRebuild: false,
};

test('a greeting may have fields of a later release', () => {
  expect(decodeGreeting(encodeGreeting(greeting))).toEqual(greeting);
  expect(decodeGreeting(JSON.stringify({ ...greeting, more: 1 }))).toMatchObject(greeting);
});

test.each([
  { clusterId: -1 },
  { boundAt: '3' },
  { hasLog: 1 },
  { address: 'a'.repeat(301) },
  { formerIds: 5 },
  { runs: [null] },
  { sightings: [{ boot: 2, commits: 9 }] },
])('a greeting with %j is none', (wrong) => {
  expect(decodeGreeting(JSON.stringify({ ...greeting, ...wrong }))).toBeUndefined();
});

test.each([undefined, '', 'null', '[]', '{'])('%j is no greeting', (text) => {
  expect(decodeGreeting(text)).toBeUndefined();
});
