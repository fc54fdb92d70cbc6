/** When a machine on SQLite gets the session journal, which closes the way back to Gaios 0.9.0. */

import { afterEach, expect, jest, test } from '@jest/globals';
import { PeerCode } from '../../src/machines/peer-code.ts';
import { counter, fleets, INDEX, release, TABLE, titles } from './fleet.ts';

const start = fleets();
afterEach(() => void jest.restoreAllMocks());

const [FIRST, SECOND] = [release(titles([TABLE])), release(titles([TABLE, INDEX]))];

const neededAt = async (fleet, number) => {
  await fleet.inForce(number);
  return fleet.cluster.nodes[0].status().groups[0].minGaiosVersion;
};

/** Changes what the leader finds out about the last member. */
const answering = (change) => {
  const survey = Reflect.get(PeerCode.prototype, 'survey');
  jest.spyOn(PeerCode.prototype, 'survey').mockImplementation(async function (...parameters) {
    const answers = await survey.apply(this, parameters);
    return answers.set(3, change(answers.get(3)));
  });
};

test.each([
  ['on SQLite', { machines: FIRST }, '0.10.0'],
  ['on SQLite, under holdUpgrades', { machines: FIRST, node: { holdUpgrades: true } }, undefined],
  ['in memory', { machines: release(counter(1)) }, undefined],
])('the version that a new machine needs %s', async (_, options, version) => {
  expect(await neededAt(await start(options), 1)).toBe(version);
});

test.each([
  ['runs 0.9.0', (code) => ({ ...code, revision: 4 })],
  ['does not answer', () => undefined],
])('if a member %s, the journal waits for the next release after its upgrade', async (_, change) => {
  answering(change);
  const fleet = await start({ machines: FIRST });
  expect(await neededAt(fleet, 1)).toBeUndefined();
  await fleet.call('add', 'before');
  jest.restoreAllMocks();
  await fleet.cluster.deploy(FIRST);
  await fleet.cluster.advance(3_000);
  expect(await neededAt(fleet, 1)).toBeUndefined();
  await fleet.cluster.deploy(SECOND);
  expect(await neededAt(fleet, 2)).toBe('0.10.0');
  await fleet.call('add', 'after');
  expect(await fleet.call('total')).toBe(2);
});
