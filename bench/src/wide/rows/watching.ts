/** Events, feeds and live views. */

import { equal } from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { get, type IncomingMessage, type ServerResponse } from 'node:http';
import { createInterface } from 'node:readline';
import type { Handle } from 'gaios';
import { commandOf } from '../../harness/builds.ts';
import { TOKEN } from '../../harness/work-dir.ts';
import { listen, syncedLog } from '../bare.ts';
import { throughEach } from '../interfaces.ts';
import { peopleOf } from '../machines/people.ts';
import { FedNotices, Notices, type Notice } from '../machines/small.ts';
import { TALLY, Tally } from '../machines/tally.ts';
import { clientOf, startNode, type Served } from '../nodes.ts';
import type { Baseline, Row, Work } from '../row.ts';
import { inFlight, listOf, type Scene } from '../scene.ts';

/** Without `after`, it watches the view `latest`. With `number`, it watches the feed of that notice. */
interface Subject {
  readonly after?: string;
  readonly number?: string;
}
/** Yields notices, or objects that have one as their `event` or `result`. */
type Stream = AsyncIterator<unknown>;
type Watch = (subject: Subject) => Stream;

const numberOf = (value: unknown): number => {
  const { event, result } = value as { event?: Notice; result?: Notice };
  return typeof value === 'number' ? value : (event ?? result ?? (value as Notice)).number;
};

const signalOf = (scene: Scene): AbortSignal => {
  const controller = new AbortController();
  scene.defer(() => controller.abort());
  return controller.signal;
};

const ofHandle =
  (scene: Scene, handle: Handle<FedNotices>): Watch =>
  ({ after, number }) => {
    const signal = signalOf(scene);
    if (after === undefined) return handle.live('latest', { signal });
    return number === undefined
      ? handle.watch({ after, signal })
      : handle.watch('numbered', { after, signal, argument: number });
  };

async function* serverSentEvents(scene: Scene, url: string): AsyncGenerator {
  const request = get(url, { agent: false, headers: { authorization: `Bearer ${TOKEN}` } });
  scene.defer(() => request.destroy());
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  equal(response.statusCode, 200);
  let rest = '';
  for await (const text of response.setEncoding('utf8') as AsyncIterable<string>) {
    const lines = (rest + text).split('\n');
    rest = lines.pop()!;
    for (const line of lines) if (line.startsWith('data:')) yield JSON.parse(line.slice(5));
  }
}

const watchers = {
  handle: (scene, { node }) => ofHandle(scene, node.machine<FedNotices>(1)),
  client: async (scene, { address }) =>
    ofHandle(scene, (await clientOf(scene, address)).machine<FedNotices>(1)),
  http:
    (scene, { address }) =>
    ({ after }) =>
      serverSentEvents(
        scene,
        `http://${address}/machines/1/${after === undefined ? 'latest/live' : `watch?after=${after}`}`,
      ),
  command: (scene, { variables }) =>
    async function* ({ after = '' }) {
      const args = [commandOf({ name: 'Gaios' }), 'watch', '1', '--after', after, '--json'];
      const child = spawn(process.execPath, args, {
        env: { ...process.env, ...variables },
        stdio: ['ignore', 'pipe', 'inherit'],
      });
      scene.adopt({ pids: [child.pid!], stop: () => Promise.resolve(void child.kill('SIGKILL')) });
      for await (const line of createInterface(child.stdout)) yield JSON.parse(line);
    },
} satisfies Record<string, (scene: Scene, served: Served) => Watch | Promise<Watch>>;
type Via = keyof typeof watchers;

/** Something that takes notices, and the means to watch them from the first one on. */
interface Source {
  post(notice: Notice): Promise<unknown>;
  watch(number?: string): Stream;
}

const ofGaios = async (scene: Scene, via: Via, kind: 'events' | 'feeds' | 'live'): Promise<Source> => {
  const served = await startNode(scene, () => ({
    stateMachines: () => [kind === 'feeds' ? new FedNotices() : new Notices()],
  }));
  const notices = served.node.machine<Notices>(1);
  const watch = await watchers[via](scene, served);
  const after = await notices.cursor();
  return {
    post: (notice) => notices.post(notice),
    watch: (number) => watch(kind === 'live' ? {} : { after, ...(number !== undefined && { number }) }),
  };
};

const ofEngine = async (scene: Scene, via: 'handle' | 'client'): Promise<Source> => {
  const { node, address } = await startNode(scene, () => ({
    stateMachines: () => [new Tally()],
    clients: { expose: [TALLY] },
  }));
  const handle = (via === 'handle' ? node : await clientOf(scene, address)).stateMachine(TALLY);
  return {
    post: () => node.propose(0, Uint8Array.of(1), TALLY),
    watch: () => handle.live(scene.text(8), { signal: signalOf(scene) }),
  };
};

/** Stores each notice, encodes it once, and writes it to each watcher. */
const ofBareServer = async (scene: Scene): Promise<Source> => {
  const append = syncedLog(scene);
  const texts: string[] = [];
  const responses: ServerResponse[] = [];
  const { address } = await listen(scene, (_, response) => {
    responses.push(response);
    response.write(`:\n\n${texts.join('')}`);
  });
  return {
    post: async (notice) => {
      await append(notice);
      const text = `data: ${JSON.stringify(notice)}\n\n`;
      texts.push(text);
      for (const response of responses) response.write(text);
    },
    watch: () => serverSentEvents(scene, `http://${address}/`),
  };
};

/** Reads until the notice with that number. Resolves with how many it has read. */
const readUpTo = async (stream: Stream, number: number): Promise<number> => {
  for (let count = 1; ; count++) {
    const next = await stream.next();
    if (next.done === true) throw new Error(`the stream has ended before notice ${number}`);
    if (numberOf(next.value) === number) return count;
  }
};

type Shape = (scene: Scene, source: Source) => Promise<Work>;

/** The size is the number of watchers. All of them get each notice before the next one is posted. */
const fanOut =
  (notices: number, rowCount: number): Shape =>
  async (scene, source) => {
    const streams = listOf(scene.size, () => source.watch());
    const people = peopleOf(scene, rowCount);
    const deliver = async (number: number): Promise<number> => {
      await source.post({ number, rows: people });
      const counts = await Promise.all(streams.map((stream) => readUpTo(stream, number)));
      return counts.reduce((sum, count) => sum + count);
    };
    await deliver(1);
    let delivered = 0;
    return {
      items: notices * scene.size,
      run: () => inFlight(notices, 1, async (at) => (delivered += await deliver(at + 2))),
      check: () => equal(delivered, notices * scene.size),
    };
  };

/** The size is the number of events that one watcher has missed. */
const backlog: Shape = async (scene, source) => {
  await inFlight(scene.size, 100, (at) => source.post({ number: at + 1, rows: peopleOf(scene, 1) }));
  let count = 0;
  return {
    run: async () => (count = await readUpTo(source.watch(), scene.size)),
    check: () => equal(count, scene.size),
  };
};

/** The size is the number of watchers, and of notices. Each notice is for one watcher. */
const oneEach: Shape = async (scene, source) => {
  const reads = listOf(scene.size, (at) => readUpTo(source.watch(String(at + 1)), at + 1));
  // The watchers subscribe before the work is timed. They do so in order, so one more watcher shows when that is done.
  const last = scene.size + 1;
  await Promise.all([readUpTo(source.watch(String(last)), last), source.post({ number: last, rows: [] })]);
  return {
    run: async () => {
      await inFlight(scene.size, 50, (at) => source.post({ number: at + 1, rows: peopleOf(scene, 1) }));
      await Promise.all(reads);
    },
    check: async () => equal(Math.max(...(await Promise.all(reads))), 1),
  };
};

/** A bare server has no feeds, so one watcher takes all notices. */
const allToOne: Shape = async (scene, source) => {
  const reading = readUpTo(source.watch(), scene.size);
  const post = (at: number): unknown => source.post({ number: at + 1, rows: peopleOf(scene, 1) });
  await post(0);
  return {
    run: () => Promise.all([reading, inFlight(scene.size - 1, 50, (at) => post(at + 1))]),
    check: () => {},
  };
};

const besideServer = (shape: Shape): Baseline[] => [
  { name: 'synced file, node:http', prepare: async (scene) => shape(scene, await ofBareServer(scene)) },
];

const rowsOf = <V extends Via>(
  id: string,
  sizes: Partial<Record<V, number>>,
  shape: Shape,
  open: (scene: Scene, via: V) => Promise<Source>,
  baselines = besideServer(shape),
): Row[] =>
  throughEach(sizes, (via) => ({
    id,
    item: 'delivery',
    // The watchers of large notices run in this process, and their own decoding is most of a pause.
    isBackground: !id.endsWith('/large'),
    prepare: async (scene) => shape(scene, await open(scene, via)),
    baselines,
  }));

const events = (scene: Scene, via: Via): Promise<Source> => ofGaios(scene, via, 'events');
const feeds = (scene: Scene, via: Via): Promise<Source> => ofGaios(scene, via, 'feeds');
const live = (scene: Scene, via: Via): Promise<Source> => ofGaios(scene, via, 'live');
const [small, large] = [fanOut(5, 1), fanOut(2, 1_000)];
// A connection may have 1,024 watchers, and a machine keeps 10,000 events.
const many = { handle: 100, client: 100, http: 40 };

export const rows: Row[] = [
  ...rowsOf('events', many, small, events),
  ...rowsOf('events/large', { client: 10, http: 10 }, large, events),
  ...rowsOf('events/backlog', { handle: 900, client: 900, http: 900, command: 900 }, backlog, events),
  ...rowsOf('events/feeds', { handle: 100, client: 100 }, oneEach, feeds, besideServer(allToOne)),
  ...rowsOf('live', many, small, live),
  ...rowsOf('live/large', { client: 10, http: 10 }, large, live),
  ...rowsOf('live/engine', { handle: 100, client: 100 }, small, ofEngine),
];
