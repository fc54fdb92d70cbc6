/** Spans, as the OpenTelemetry SDK exports them. */

import { afterEach, beforeEach, expect, test } from '@jest/globals';
import * as api from '@opentelemetry/api';
import { InMemorySpanExporter, NodeTracerProvider, SimpleSpanProcessor } from '@opentelemetry/sdk-trace-node';
import { z } from 'zod';
import { start } from '@gaios/test-harness/kinds';
import { MemoryNumbers, strictKinds } from '@gaios/test-harness/strict';
import { closeAll, runAlone } from '@gaios/test-harness/alone';

const exporter = new InMemorySpanExporter();
const broken = { isOn: false };
const mayThrow = () => {
  if (broken.isOn) throw new Error('the processor is broken');
};
new NodeTracerProvider({
  spanProcessors: [new SimpleSpanProcessor(exporter), { onStart: mayThrow, onEnd: mayThrow }],
}).register();

beforeEach(() => {
  exporter.reset();
  broken.isOn = false;
});
afterEach(closeAll);

const shopOn = (Numbers) =>
  class Shop extends Numbers {
    buy = this.command(z.string(), (item) => this.put(item, this.numberOf(item) + 1));
    order = this.command(() => void this.mail.add('private'));
    crash = this.command(() => {
      throw new Error('private');
    });
    mail = this.effect();
  };
const Shop = shopOn(MemoryNumbers);

const traced = { clients: {}, node: { tracing: api } };
const COMMAND = ['queue', 'consensus', 'execution queue', 'handler'];

const spans = () => exporter.getFinishedSpans();
const named = (name) => spans().find((span) => span.name === name);
const msOf = ([seconds, nanoseconds]) => seconds * 1e3 + nanoseconds / 1e6;

/** The spans below one: a name for a leaf, and otherwise an object with its children. */
const below = (spanId) =>
  spans()
    .filter(({ parentSpanContext }) => parentSpanContext?.spanId === spanId)
    .map((span) => {
      const children = below(span.spanContext().spanId);
      return children.length === 0 ? span.name : { [span.name]: children };
    });

/** Makes calls within a span of the test's own, and returns that span's context. */
const inTrace = (done, calls) =>
  api.trace.getTracer('test').startActiveSpan('request', async (span) => {
    await done(calls());
    span.end();
    return span.spanContext();
  });

test.each(strictKinds)(
  '%s: calls over WebSocket are spans of the trace of their caller',
  async (_, Numbers) => {
    const { cluster, done } = await start(shopOn(Numbers), traced);
    const shop = (await cluster.connect({ tracing: api })).machine(1);
    await done(shop.buy('first'));
    // These two share an entry of the log.
    const { spanId, traceId } = await inTrace(done, () =>
      Promise.all([shop.buy('a'), shop.buy('b')]).then(() => shop.all()),
    );
    expect(below(spanId)).toEqual([
      { buy: [{ 'Shop.buy': COMMAND }] },
      { buy: [{ 'Shop.buy': COMMAND }] },
      { all: [{ 'Shop.all': ['queue', 'consensus', 'handler'] }] },
    ]);
    expect(spans().filter((span) => span.spanContext().traceId === traceId)).toHaveLength(18);
    expect([named('buy').kind, named('Shop.buy').kind]).toEqual([api.SpanKind.CLIENT, api.SpanKind.SERVER]);
  },
);

test('the time of a slow authorize is in the queue, and that of the disks in consensus', async () => {
  const authorize = ({ name }) =>
    name !== 'buy' || new Promise((resolve) => cluster.clock.setTimer(30, () => resolve(true)));
  const { cluster, done, list } = await start(Shop, { ...traced, clients: { authorize }, diskMs: [20, 20] });
  await done(list.buy('first'));
  exporter.reset();
  await done((await cluster.connect()).machine(1).buy('a'));
  const [queue, consensus, waiting, handler] = COMMAND.map(named);
  expect(msOf(queue.duration)).toBeCloseTo(30, 0);
  expect(msOf(consensus.duration)).toBeGreaterThanOrEqual(20);
  expect([waiting, handler].map(({ duration }) => Math.round(msOf(duration)))).toEqual([0, 0]);
  expect(msOf(queue.startTime)).toBe(msOf(named('Shop.buy').startTime));
  expect(msOf(handler.endTime)).toBeLessThanOrEqual(msOf(named('Shop.buy').endTime));
});

test('a trace goes on through a node that forwards the call', async () => {
  const { cluster, done } = await start(Shop, { ...traced, voters: 4 });
  await done(cluster.node(4).createGroup({ groupIdx: 1, members: [1, 2, 3], kind: '' }));
  const shop = cluster.node(4).machine(Shop, { groupIdx: 1 });
  await done(shop.buy('first'));
  exporter.reset();
  const { spanId } = await inTrace(done, () => shop.buy('a'));
  expect(below(spanId)).toEqual([{ buy: [{ forward: [{ 'Shop.buy': COMMAND }] }] }]);
  expect(named('forward').attributes).toEqual({ 'gaios.sm_id': 1, 'gaios.group': 1, 'gaios.node': 4 });
  expect([1, 2, 3]).toContain(named('Shop.buy').attributes['gaios.node']);
});

test('no trace id or key enters the log, and a replay makes no spans', async () => {
  const entries = [];
  class Recording extends Shop {
    execute(value, context) {
      entries.push(Buffer.from(value));
      return super.execute(value, context);
    }
  }
  const { cluster, done, leader } = await start(Recording, traced);
  const shop = leader.machine(Recording, { key: 'the key', groups: 1 });
  const { traceId } = await inTrace(done, () => shop.buy('the argument'));
  const log = Buffer.concat(entries.splice(0));
  const wanted = ['the argument', 'the key', traceId, Buffer.from(traceId, 'hex')];
  expect(wanted.map((each) => log.includes(each))).toEqual([true, false, false, false]);
  exporter.reset();
  for (const nodeId of cluster.nodeIds) await cluster.restart(nodeId);
  await cluster.advance(5_000);
  expect(Buffer.concat(entries).includes('the argument')).toBe(true);
  expect(spans()).toEqual([]);
});

test('a failure has its code, and no span quotes a message', async () => {
  const { list, failure } = await start(Shop, traced);
  expect(await failure(list.crash())).toMatchObject({ code: 'COMMAND_FAILED' });
  for (const { status, attributes } of [named('crash'), named('Shop.crash')])
    expect([status, attributes['error.type']]).toEqual([
      { code: api.SpanStatusCode.ERROR },
      'COMMAND_FAILED',
    ]);
  expect(below(named('Shop.crash').spanContext().spanId)).toEqual(COMMAND);
  expect(JSON.stringify(spans().map(({ attributes, events }) => [attributes, events]))).not.toContain(
    'private',
  );
});

test('each attempt of a performer is a trace, which holds what the performer does', async () => {
  const { cluster, done, list, status } = await start(Shop, traced);
  const performer = (_, { attempt }) => {
    api.trace.getTracer('test').startSpan('send').end();
    if (attempt === 1) throw new Error('private');
    return attempt === 2 ? new Promise(() => {}) : undefined;
  };
  for (const node of cluster.nodes) node.perform(Shop, 'mail', performer, { timeoutMs: 100 });
  await inTrace(done, () => list.order());
  await cluster.advance(2_000);
  expect(status().effects).toBe(0);
  const attempts = spans().filter(({ name }) => name === 'Shop.mail');
  expect(attempts.map(({ attributes }) => [attributes['gaios.attempt'], attributes['error.type']])).toEqual([
    [1, '_OTHER'],
    [2, 'TIMEOUT'],
    [3, undefined],
  ]);
  for (const span of attempts)
    expect([span.kind, span.parentSpanContext, below(span.spanContext().spanId)]).toEqual([
      api.SpanKind.CONSUMER,
      undefined,
      ['send'],
    ]);
});

test('a span processor that throws fails no call', async () => {
  const { list, done } = await start(Shop, traced);
  const pending = list.buy('a');
  broken.isOn = true;
  await done(Promise.all([pending, list.buy('a')]));
  expect(await done(list.all())).toEqual({ a: 2 });
});

test('without the option there are no spans, and another value is refused', async () => {
  const { cluster, done } = await start(Shop, { clients: {} });
  await done((await cluster.connect()).machine(1).buy('a'));
  expect(spans()).toEqual([]);
  const refusal = { code: 'INVALID_OPTIONS', message: expect.stringContaining('@opentelemetry/api') };
  await expect(cluster.connect({ tracing: true })).rejects.toMatchObject(refusal);
  await expect(runAlone({ tracing: api.trace })).rejects.toMatchObject(refusal);
});

test('over HTTP, a valid traceparent is continued, and its flags decide about sampling', async () => {
  const node = await runAlone({
    stateMachines: () => [new Shop()],
    clients: { address: '127.0.0.1:0' },
    tracing: api,
  });
  const [traceId, spanId] = ['ab'.repeat(16), 'cd'.repeat(8)];
  const parentOf = async (traceparent) => {
    exporter.reset();
    const url = `${node.clientUrl.replace('ws', 'http')}/machines/1/buy`;
    const response = await fetch(url, { method: 'POST', body: '"a"', headers: { traceparent } });
    expect([response.status, await response.json()]).toEqual([200, {}]);
    const span = named('Shop.buy');
    return span && (span.parentSpanContext?.traceId ?? 'none');
  };
  expect(await parentOf(`00-${traceId}-${spanId}-01`)).toBe(traceId);
  expect(below(spanId)).toEqual([{ 'Shop.buy': COMMAND }]);
  expect(await parentOf(`01-${traceId}-${spanId}-01-more`)).toBe(traceId);
  expect(await parentOf(`00-${traceId}-${spanId}-00`)).toBeUndefined();
  for (const invalid of [
    'nonsense',
    `ff-${traceId}-${spanId}-01`,
    `00-${'0'.repeat(32)}-${spanId}-01`,
    `00-${traceId}-${spanId}-01-more`,
  ])
    expect(await parentOf(invalid)).toBe('none');
});
