import { expect, test } from '@jest/globals';
import { GaiosError } from '@gaios/sm-base';
import { KnownCluster } from './known-cluster.ts';

const of = (clusterId: number) => [{ nodeId: 1, url: 'ws://node', clusterId }];

test('while a survivor keeps the client from a restored cluster, the errors of its calls say so', () => {
  const [service, survivor] = ['ws://service', 'ws://survivor'].map((url) => ({ url, state: 'open' }));
  const all = [service, survivor];
  const known = new KnownCluster([service.url]);
  const noQuorum = new GaiosError('NO_QUORUM', undefined, { facts: { groupIdx: 0 }, outcome: 'unknown' });
  expect(known.admits(service, of(7), all)).toBe(true);
  expect(known.admits(survivor, of(9), all)).toBe(false);
  expect(known.explain(noQuorum)).toBe(noQuorum);

  expect(known.admits(service, of(8), all)).toBe(false);
  expect(known.explain(noQuorum)).toMatchObject({
    code: 'NO_QUORUM',
    facts: { groupIdx: 0 },
    outcome: 'unknown',
    message: expect.stringMatching(/ws:\/\/service leads to another cluster.*stop all old nodes/),
  });
  const closed = new GaiosError('CLOSED');
  expect(known.explain(closed)).toBe(closed);

  survivor.state = 'closed';
  known.closed(survivor, false);
  expect(known.admits(service, of(8), all)).toBe(true);
  expect(known.explain(noQuorum)).toBe(noQuorum);
});
