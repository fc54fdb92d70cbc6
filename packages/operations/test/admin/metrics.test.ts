/** `/metrics` on the admin port, and the same metrics in the user's prom-client. */

import { spawnSync } from 'node:child_process';
import { afterEach, expect, test } from '@jest/globals';
import * as client from 'prom-client';
import { TestCluster } from '@gaios/testkit/cluster';
import { metricRows, promMetrics, type Node } from '../../../node/src/index.ts';
import { needs } from '../../../../test/support/needs.ts';
import { Registry } from '../../src/metrics/registry.ts';
import { closeAll, closesLater, runAlone } from '@gaios/test-harness/alone';
import { text } from '@gaios/test-harness/machines';
import { sampleOf } from '../metrics/scrape.ts';

afterEach(closeAll);

const get = (node: Node, path = '/metrics', init: RequestInit = {}): Promise<Response> =>
  fetch(`http://${node.adminAddress}${path}`, init);
const pageOf = async (node: Node, path?: string): Promise<string> => (await get(node, path)).text();
const seriesOf = (page: string): string[] =>
  page.split('\n').flatMap((line) => (line.startsWith('gaios_') ? line.split(' ')[0] : []));

const lint = (page: string): string[] => {
  const { status, stdout, stderr } = spawnSync('promtool', ['check', 'metrics'], {
    input: page,
    encoding: 'utf8',
  });
  return status === 0 ? [] : `${stdout}${stderr}`.trim().split('\n');
};

test('needs no set-up, and reads the gauges when it is asked', async () => {
  const node = await runAlone();
  const before = await pageOf(node);
  expect(sampleOf(before, 'gaios_proposals_total{end="ok"}')).toBe(0);
  await node.propose(0, text('x'), 0);
  const response = await get(node);
  expect(response.headers.get('content-type')).toBe('text/plain; version=0.0.4; charset=utf-8');
  const page = await response.text();
  for (const [name, { type }] of Object.entries(metricRows))
    expect(page).toContain(`# TYPE ${name} ${type}\n`);
  expect(sampleOf(page, 'gaios_propose_seconds_count')).toBe(1);
  expect(sampleOf(page, 'gaios_log_instances')).toBe(sampleOf(before, 'gaios_log_instances')! + 1);
});

test('follows the rules for reading, and refuses what it does not know', async () => {
  const adminToken = 'a token that is long enough';
  const node = await runAlone({ adminToken });
  const headers = { authorization: `Bearer ${adminToken}` };
  const statusOf = async (path: string, init: RequestInit = { headers }) =>
    (await get(node, path, init)).status;
  expect(await statusOf('/metrics', {})).toBe(401);
  expect(await statusOf('/metrics')).toBe(200);
  expect(await statusOf('/metrics', { headers, method: 'POST' })).toBe(405);
  expect(await statusOf('/metrics?x=1')).toBe(400);
});

test('has the same series with one group as with many', async () => {
  const [one, many] = [await runAlone(), await runAlone({ groupCount: 20 })];
  const fixed = async (node: Node) =>
    seriesOf(await pageOf(node)).filter((each) => !each.includes('disk_free'));
  expect(await fixed(many)).toEqual(await fixed(one));
});

needs('promtool')('promtool has no objection', async () => {
  const registry = new client.Registry();
  const node = await runAlone({ metrics: promMetrics(client, registry) });
  await node.propose(0, text('x'), 0);
  expect(lint(await pageOf(node))).toEqual([]);
  expect(lint(await registry.metrics())).toEqual([]);
});

needs('promtool')('the page of a cluster has the samples that prom-client would write', async () => {
  const [own, theirs] = [new Registry(), new client.Registry()];
  const ports = [own, promMetrics(client, theirs)];
  const toBoth =
    (method: 'count' | 'gauge' | 'observe') =>
    (name: string, value = 1, labels?: Record<string, string>) => {
      for (const port of ports) port[method](name, value, labels);
    };
  const metrics = { count: toBoth('count'), gauge: toBoth('gauge'), observe: toBoth('observe') };
  const cluster = await TestCluster.start();
  closesLater(() => cluster.close());
  await cluster.stop(1);
  await cluster.complete(cluster.boot(1, { metrics }));
  await cluster.complete(cluster.node(1).propose(0, text('x'), 0));
  await cluster.advance(5_000);
  cluster.crash(3);
  await cluster.advance(5_000);
  metrics.count('gaios_transport_dropped_total', 2, { channel: 'bulk', why: 'a"b\\c\nd' });
  // prom-client writes `le` before the other labels.
  const samples = (page: string): string[] =>
    page
      .split('\n')
      .filter((line) => line.startsWith('gaios_'))
      .map((line) => line.replace(/\{(le="[^"]*"),(.*)\}/, '{$2,$1}'))
      .toSorted();
  const page = own.text();
  expect(samples(page)).toEqual(samples(await theirs.metrics()));
  expect(sampleOf(page, 'gaios_peer_up{peer="3"}')).toBe(0);
  expect(lint(page)).toEqual([]);
});
