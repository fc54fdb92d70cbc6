/** A cause of trouble: the disks fill up. No node may run out of room, and commands must resume when there is room again. */

import { GaiosError, SnapshotStateMachine, StateMachine, type Snapshot } from '@gaios/sm-base';
import { violated } from '@gaios/testkit-base/internal';
import type { TroubleRun } from './run.ts';

const KiB = 1024;
const MiB = 1024 * KiB;

/** What takes the room: a log that can be freed, one that cannot, or another program on one disk or on all. */
export const fillers = [
  'log',
  'log without checkpoints',
  'program on one disk',
  'program on all disks',
] as const;

export interface Filling {
  readonly filler: (typeof fillers)[number];
  readonly groups: number;
  readonly valueBytes: number;
  /** The node that is called. Node 1 leads. */
  readonly writer: number;
  /** Whether node 3 is down. With a program on one disk, node 2's, the group then needs that disk. */
  readonly isOneDown: boolean;
}

const DISK_BYTES = 12 * MiB;
const RESERVE_BYTES = MiB;
const WRITE_BYTES_PER_MS = KiB;
/** A node notices a change of its room within this time, and its peers hear of it. */
const NOTICE_MS = 1_500;

class Count extends SnapshotStateMachine<number> {
  readonly smId = 1;
  #count = 0;

  execute(): number {
    return ++this.#count;
  }

  override query(): number {
    return this.#count;
  }

  override beginSnapshot(): Snapshot {
    const all = [Buffer.from(`${this.#count}`)];
    return {
      bytes: (async function* () {
        yield* await Promise.resolve(all);
      })(),
      abort() {},
    };
  }

  override async loadSnapshot(_groupIdx: number, bytes: AsyncIterable<Uint8Array>): Promise<void> {
    let text = '';
    for await (const piece of bytes) text += Buffer.from(piece).toString();
    this.#count = Number(text);
  }
}

class WithoutCheckpoints extends StateMachine<undefined> {
  readonly smId = 2;
  execute(): undefined {}
}

const drawFilling = ({ random }: TroubleRun): Filling => ({
  filler: random.pick(fillers),
  groups: random.pick([1, 1, 4]),
  valueBytes: random.pick([16 * KiB, 64 * KiB]),
  writer: random.pick([1, 2]),
  isOneDown: random.chance(0.3),
});

export const filling = async (run: TroubleRun, given: Partial<Filling> = {}): Promise<void> => {
  const plan = { ...drawFilling(run), ...given };
  const { filler, groups, valueBytes, isOneDown } = plan;
  run.tell(JSON.stringify(plan));
  run.tally.count(filler);
  const keepsLog = filler === 'log without checkpoints';
  await run.start({
    groupCount: groups,
    stateMachines: () => [new Count(), ...(keepsLog ? [new WithoutCheckpoints()] : [])],
    node: { tuning: { diskReserveBytes: RESERVE_BYTES, checkpointRestMs: 500, cleanSettleMs: 1_000 } },
  });
  const { cluster } = run;
  for (const nodeId of cluster.nodeIds) {
    cluster.disk(nodeId).bytesMax = DISK_BYTES;
    await cluster.complete(cluster.stop(nodeId));
    if (nodeId !== 3 || !isOneDown) await cluster.complete(cluster.boot(nodeId));
    if (nodeId !== 3) await cluster.waitForLeaders();
  }
  await cluster.advance(3_000);
  const checker = run.watch();
  const writer = cluster.node(plan.writer);
  const ends = { executed: 0, refused: 0, open: 0, failure: undefined as unknown };
  let next = 0;
  const write = (): Promise<unknown> =>
    writer.propose(next++ % groups, Buffer.alloc(valueBytes), 1).then(() => ends.executed++);
  const failed = (error: unknown): void => {
    if (error instanceof GaiosError && error.code === 'NO_SPACE' && error.outcome === 'not-executed')
      ends.refused++;
    else ends.failure ??= error;
  };
  /** Returns how many of the writes were refused. */
  const load = async (bytes: number): Promise<number> => {
    const before = ends.refused;
    for (let done = 0; done < bytes; done += valueBytes) {
      ends.open++;
      void write()
        .catch(failed)
        .finally(() => ends.open--);
      await cluster.advance(valueBytes / WRITE_BYTES_PER_MS);
    }
    await cluster.until('the writes end', () => ends.open === 0);
    const stopped = cluster.nodes.find((node) => node.status().state !== 'running');
    if (stopped !== undefined) violated('space', `node ${stopped.nodeId} has run out of room`);
    if (ends.failure !== undefined)
      violated('space', `a write has failed: ${(ends.failure as Error).message}`);
    return ends.refused - before;
  };
  const checkCount = async (): Promise<void> => {
    const reads = Array.from({ length: groups }, (_, groupIdx) =>
      writer.read<number>(groupIdx, 1, undefined),
    );
    await checker.succeed('reads', reads, NOTICE_MS);
    const count = (await Promise.all(reads)).reduce((sum, { result }) => sum + result, 0);
    if (count !== ends.executed)
      violated('space', `${count} writes were executed, and ${ends.executed} acknowledged`);
  };

  const order = (): Promise<{ readonly instanceId: number }> =>
    writer.propose(0, Buffer.alloc(1), 1, { requestId: { clientId: 'repeats', number: 1 } });
  const first = await cluster.complete(order());
  ends.executed++;

  const taken = { 'program on one disk': [2], 'program on all disks': [1, 2, 3] }[filler as string] ?? [];
  // What is left holds the few small writes that the others have room for.
  for (const nodeId of taken) cluster.disk(nodeId).bytesMax = RESERVE_BYTES * 0.9;
  await cluster.advance(NOTICE_MS);
  const refused = await load(taken.length > 0 ? 0.4 * RESERVE_BYTES : 2 * DISK_BYTES);
  const mustRefuse = keepsLog || taken.length > (isOneDown ? 0 : 1);
  if (refused > 0 !== mustRefuse)
    violated(
      'space',
      mustRefuse ? 'no write was refused on full disks' : `${refused} writes were refused in spite of room`,
    );
  const isLow = (nodeId: number): boolean =>
    cluster
      .node(nodeId)
      .status()
      .notices.some((line) => line.includes('MiB free'));
  if (mustRefuse && !isLow(2)) violated('space', 'the status does not tell of the full disk');
  const repeat = await cluster.complete(order().catch(() => undefined));
  if (repeat?.instanceId !== first.instanceId) violated('space', 'a repeat has not got its first result');
  await checkCount();

  for (const nodeId of cluster.nodeIds) cluster.disk(nodeId).bytesMax = 3 * DISK_BYTES;
  await cluster.advance(NOTICE_MS);
  await checker.succeed('writes with room again', Array.from({ length: groups }, write), NOTICE_MS);
  await checkCount();
};
