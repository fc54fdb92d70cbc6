import { afterEach, expect, jest, test } from '@jest/globals';
import { Window } from 'happy-dom';
import { createElement as h, StrictMode } from 'react';
import { renderToString } from 'react-dom/server';
import { TestCluster } from '@gaios/testkit/cluster';
import { start } from '@gaios/test-harness/kinds';
import { groupOfKey, StateMachine, StrictMachine, unchecked } from '../../../node/src/index.ts';
import { LiveViews } from '../../serving/src/live/live-views.ts';
import { useLive } from '../src/react.ts';

const window = new Window();
Object.assign(globalThis, { window, document: window.document });
globalThis.navigator ??= window.navigator;
const { flushSync } = await import('react-dom');
const { createRoot, hydrateRoot } = await import('react-dom/client');

afterEach(() => void jest.restoreAllMocks());

class Hall extends StrictMachine {
  static smId = 1;
  state = { seats: {} };
  set = this.command(unchecked(), (seats) => void Object.assign(this.state.seats, seats));
  seats = this.view(unchecked(), ({ event }) => this.state.seats[event].toFixed());
}

class Halls extends Hall {
  static groups = 2;
  set = this.command(unchecked(), (seats) => void Object.assign(this.state.seats, seats), {
    key: (seats) => Object.keys(seats)[0],
  });
  seats = this.view(unchecked(), ({ event }) => this.state.seats[event], { key: ({ event }) => event });
}

const open = async (Class = Hall) => {
  const { cluster, done, leader } = await start(Class, { clients: {}, groupCount: Class.groups ?? 1 });
  const client = await cluster.connect();
  await done(leader.machine(Class).set({ jazz: 1, rock: 2 }));
  const Seats = ({ event, isReady = true }) => {
    const { value, error, status } = useLive(isReady ? client.machine(1) : undefined, 'seats', { event });
    return h('p', null, status, ' ', value ?? error?.code, ';');
  };
  const container = window.document.createElement('div');
  const app = (...all) => h(StrictMode, null, ...all.map((props) => h(Seats, props)));
  let root;
  const render = (...all) => flushSync(() => (root ??= createRoot(container)).render(app(...all)));
  /** React works in real time, and the cluster in virtual time. */
  const expectText = async (text) => {
    for (let round = 0; round < 300 && container.textContent !== text; round++) {
      await cluster.advance(100);
      await new Promise((resolve) => setImmediate(resolve));
    }
    expect(container.textContent).toBe(text);
  };
  const set = (seats) => done(cluster.node(1).machine(Class).set(seats));
  return {
    cluster,
    container,
    app,
    render,
    expectText,
    set,
    asked: jest.spyOn(LiveViews.prototype, 'answer'),
  };
};

test('under StrictMode, equal components share one watcher, which ends with the last of them', async () => {
  const { cluster, container, render, expectText, set, asked } = await open();
  render({ event: 'jazz' }, { event: 'jazz' });
  expect(container.textContent).toBe('connecting ;connecting ;');
  await expectText('connected 1;connected 1;');
  await set({ jazz: 5 });
  await expectText('connected 5;connected 5;');
  render({ event: 'jazz' }, { event: 'rock' }, { event: 'jazz' });
  expect(container.textContent).toBe('connected 5;connecting ;connected 5;');
  await expectText('connected 5;connected 2;connected 5;');
  // Three requests for jazz, and two for rock.
  expect(asked).toHaveBeenCalledTimes(5);
  render();
  await cluster.advance(20_000);
  expect(asked).toHaveBeenCalledTimes(5);
});

test('it keeps the value through an outage, and says so', async () => {
  const { cluster, render, expectText } = await open();
  render({ event: 'jazz' });
  await expectText('connected 1;');
  for (const nodeId of cluster.nodeIds) cluster.crash(nodeId);
  await expectText('reconnecting 1;');
  await cluster.startAll();
  await expectText('connected 1;');
  render();
});

test('it gives the error of a view or an argument, and recovers when the view does', async () => {
  const { render, expectText, set } = await open();
  const timers = jest.spyOn(globalThis, 'setTimeout');
  render({ event: 'folk' }, { event: () => {} });
  await expectText('failed MACHINE_QUERY_FAILED;failed NOT_ENCODABLE;');
  await set({ folk: 3 });
  const retry = timers.mock.calls.findIndex(([, ms]) => ms === 5_000);
  clearTimeout(timers.mock.results[retry].value);
  timers.mock.calls[retry][0]();
  await expectText('connected 3;failed NOT_ENCODABLE;');
  render();
});

test('a view that derives its key needs none, and follows its argument to another group', async () => {
  const { cluster, render, expectText, set } = await open(Halls);
  const other = ['folk', 'pop', 'soul', 'funk'].find((key) => groupOfKey(key, 2) !== groupOfKey('jazz', 2));
  await set({ [other]: 7 });
  render({ event: 'jazz' }, { event: 5 });
  await expectText('connected 1;failed KEY_FAILED;');
  render({ event: other });
  await expectText('connected 7;');
  for (const nodeId of cluster.nodeIds) cluster.crash(nodeId);
  await expectText('reconnecting 7;');
  render({ event: other }, { event: 'jazz' });
  await expectText('reconnecting 7;connecting ;');
  await cluster.startAll();
  await set({ [other]: 8 });
  await expectText('connected 8;connected 1;');
  render();
});

test('the server watches nothing, and its page hydrates', async () => {
  const { cluster, container, app, expectText, asked } = await open();
  const page = app({ event: 'jazz' }, { event: 'rock', isReady: false });
  container.innerHTML = renderToString(page);
  await cluster.advance(1_000);
  expect([container.textContent, asked.mock.calls]).toEqual(['connecting ;connecting ;', []]);
  const onRecoverableError = jest.fn();
  const root = hydrateRoot(container, page, { onRecoverableError });
  await expectText('connected 1;connecting ;');
  expect(onRecoverableError).not.toHaveBeenCalled();
  root.unmount();
});

test('the query of a StateMachine is the view read', async () => {
  class Count extends StateMachine {
    smId = 1;
    count = 0;
    execute = () => ++this.count;
    query = (factor) => factor * this.count;
  }
  const cluster = await TestCluster.start({ stateMachines: () => [new Count()], clients: { expose: [1] } });
  const count = (await cluster.connect()).stateMachine(1);
  const container = window.document.createElement('div');
  const root = createRoot(container);
  flushSync(() => root.render(h(() => useLive(count, 'read', 7).value)));
  for (const text of ['0', '7']) {
    await cluster.advance(500);
    for (let round = 0; round < 300 && container.textContent !== text; round++)
      await new Promise(setImmediate);
    expect(container.textContent).toBe(text);
    await cluster.complete(count.propose(Uint8Array.of(1)));
  }
  root.unmount();
  await cluster.close();
});
