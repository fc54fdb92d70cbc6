import { expect, test } from '@jest/globals';
import { Pool } from './pool.ts';

const urlOf = (nodeId) => `ws://10.0.${nodeId >> 8}.${nodeId & 255}:7300/gaios`;
const listOf = (...nodeIds) => nodeIds.map((nodeId) => ({ nodeId, url: urlOf(nodeId) }));

const start = () => {
  const dialled = [];
  const make = (url) => ({
    url,
    nodeId: 0,
    state: 'closed',
    redialMs: -Infinity,
    dial: () => dialled.push(url),
  });
  const pool = new Pool(['ws://app.internal:7300/gaios'], {}, make);
  return { pool, dialled, learn: (...nodeIds) => pool.learn(pool.all[0], listOf(...nodeIds)) };
};

test('after hundreds of replacements, a client knows the present nodes, dials them first, and keeps few others', () => {
  const { pool, dialled, learn } = start();
  for (let nodeId = 1; nodeId <= 500; nodeId++) learn(nodeId, nodeId + 1, nodeId + 2);
  expect(pool.all).toHaveLength(9);
  pool.dialSome();
  expect(dialled).toEqual(['ws://app.internal:7300/gaios', urlOf(500), urlOf(501)]);
  pool.reach(502);
  expect(dialled).toContain(urlOf(502));
});

test('a node that has missed all others takes no address from a client', () => {
  const { pool, learn } = start();
  const nodeIds = Array.from({ length: 30 }, (_, at) => at + 1);
  learn(...nodeIds);
  learn(7);
  expect(pool.all.map(({ url }) => url)).toEqual(expect.arrayContaining(nodeIds.map(urlOf)));
});
