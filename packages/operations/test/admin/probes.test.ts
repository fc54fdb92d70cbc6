/** What `/live` and `/ready` tell to those who have no token. */

import { afterEach, expect, jest, test } from '@jest/globals';
import type { Node } from '../../../node/src/index.ts';
import { closeAll, runAlone } from '@gaios/test-harness/alone';

const adminToken = 'sixteen bytes or more';
afterEach(closeAll);

const get = async (node: Node, path: string, token?: string): Promise<[number, unknown]> => {
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  const response = await fetch(`http://${node.adminAddress}${path}`, { headers });
  return [response.status, await response.json()];
};

test('a stranger learns the status code, and a token gets the reasons', async () => {
  const node = await runAlone({ adminToken });
  expect(await get(node, '/live')).toEqual([200, { live: true }]);
  expect(await get(node, '/ready')).toEqual([200, { ready: true, reasons: [] }]);

  const reasons = [{ code: 'NO_LEADER', text: 'group 0 has no known leader' }] as const;
  const readiness = jest.spyOn(node, 'readiness').mockReturnValue({ ready: false, reasons });
  expect(await get(node, '/ready')).toEqual([503, { ready: false, reasons: [] }]);
  expect(await get(node, '/ready?forTraffic=1')).toEqual([503, { ready: false, reasons: [] }]);
  expect(readiness).toHaveBeenLastCalledWith({ forTraffic: true });
  expect(await get(node, '/ready', adminToken)).toEqual([503, { ready: false, reasons }]);
  expect(await get(node, '/live')).toEqual([200, { live: true }]);

  jest.spyOn(node, 'status').mockReturnValue({ ...node.status(), state: 'storage-failed' });
  expect(await get(node, '/live')).toEqual([503, { live: false }]);
  expect(await get(node, '/live', adminToken)).toEqual([503, { live: false }]);
});

test('everything else still needs the token', async () => {
  const node = await runAlone({ adminToken });
  for (const path of ['/ready?forRestart=1', '/status', '/live/'])
    expect(await get(node, path)).toMatchObject([401, {}]);
  expect(await get(node, '/live', 'a wrong token')).toMatchObject([401, {}]);
});
