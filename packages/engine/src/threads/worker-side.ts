/** What a worker does: it keeps the user's machines of its groups, and calls them for the main thread. */

import {
  CLOSE_GROUP,
  CONTENTS,
  EXECUTED_BEFORE,
  GaiosError,
  OPEN_GROUP,
  type ExecuteContext,
  type Slices,
  type Snapshot,
  type SnapshotStateMachine,
  type StateMachine,
} from '@gaios/sm-base';
import { whileReadable } from '@gaios/sm-base/internal';
import { systemClock } from '../adapters/system-ports.ts';
import { checkpointInstanceOf, checkResults } from '../api/machine-results.ts';
import { isThenable } from '../util/thenable.ts';
import { canCross, Channel, Salvageable, type Port } from './channel.ts';
import type { MakeMachines } from './machine-module.ts';
import {
  OPTIONAL,
  unpackBatch,
  type BatchResults,
  type LoanRequest,
  type PackedBatch,
  type Positioned,
  type Request,
  type Shape,
  type SnapshotPiece,
} from './messages.ts';

/** How long one machine works before the other groups of its thread get a turn, and the node hears of it. */
const SLICE_MS = 20;
/** How much of a snapshot crosses at a time. */
const PIECE_BYTES = 256 * 1024;

interface OpenSnapshot {
  readonly snapshot: Snapshot;
  readonly pieces: AsyncGenerator<Uint8Array>;
  readonly holds: ReadonlySet<object>;
}

export class WorkerSide {
  readonly #channel: Channel<LoanRequest, Request>;
  readonly #make: MakeMachines;
  /** The machines of this thread, by group, incarnation and `smId`. */
  readonly #machines = new Map<string, StateMachine>();
  /** The snapshots that are being read, by their loans. */
  readonly #snapshots = new Map<number, OpenSnapshot>();

  /** `make` may throw, which fails the call that needs a machine. */
  constructor(port: Port, make: MakeMachines) {
    this.#make = make;
    this.#channel = new Channel(port, (request) => this.#serve(request));
  }

  #serve(request: Request): unknown {
    const { place, smId, method, given, loan = 0 } = request;
    const { groupIdx } = place;
    if (method === 'describe') return this.#makeAll(request).map(shapeOf);
    if (method === 'readSnapshot') return this.#readSnapshot(loan);
    if (method === 'abortSnapshot') return this.#abortSnapshot(loan);
    if (!this.#machines.has(keyOf(request))) this.#makeAll(request);
    const machine = this.#machines.get(keyOf(request)) as StateMachine;
    const call = (name: PropertyKey, ...all: readonly unknown[]): unknown =>
      (Reflect.get(machine, name) as ((...all: unknown[]) => unknown) | undefined)?.call(machine, ...all);
    const positioned = async (result: unknown): Promise<Positioned> => ({
      result: await result,
      instanceId: checkpointInstanceOf(machine, groupIdx),
    });
    switch (method) {
      case 'executeBatch':
        return executeBatch(machine, unpackBatch(given[0] as PackedBatch, groupIdx, smId));
      case 'open':
        return positioned(call(OPEN_GROUP, groupIdx));
      case 'close':
        return call(CLOSE_GROUP, groupIdx);
      case 'removeGroup':
        return Promise.resolve(call(method, groupIdx)).then(() => this.#machines.delete(keyOf(request)));
      case 'beginSnapshot':
        return this.#beginSnapshot(machine as SnapshotStateMachine, groupIdx, loan);
      case 'loadCheckpoint':
        return positioned(call(method, groupIdx, this.#piecesOf(loan), given[0], this.#slices(loan)));
      case 'getCheckpointState':
        return positioned(checkpointState(machine, groupIdx, this.#slices(loan)));
      case 'lockCheckpointState':
      case 'loadCheckpointState':
      case 'setAsideGroup':
        return positioned(call(method, ...given, this.#slices(loan)));
      case 'stateHash':
        return whileReadable(machine, () => call(method, groupIdx, this.#slices(loan)));
      case 'query':
        return whileReadable(machine, () => call(method, ...given));
      case 'executeForCheckpoint':
      case 'executeBatchForCheckpoint':
      case 'pinCheckpointState':
      case 'unlockCheckpointState':
        break;
    }
    return call(method, ...given);
  }

  #makeAll({ place }: Request): StateMachine[] {
    const machines = this.#make(place.directory);
    for (const machine of machines) {
      const key = keyOf({ place, smId: machine.smId });
      if (!this.#machines.has(key)) this.#machines.set(key, machine);
    }
    return machines;
  }

  #slices(loan: number, holds = new Set<object>()): Slices {
    let dueMs = systemClock.monotonicMs() + SLICE_MS;
    const resumed = (): void => void (dueMs = systemClock.monotonicMs() + SLICE_MS);
    return {
      pause: () =>
        systemClock.monotonicMs() < dueMs ? undefined : this.#channel.call([loan, 'pause']).then(resumed),
      hold: () => {
        const release = (): void => void holds.delete(release);
        holds.add(release);
        return release;
      },
    };
  }

  async *#piecesOf(loan: number): AsyncGenerator<Uint8Array> {
    for (;;) {
      const next = await this.#channel.call<IteratorResult<Uint8Array>>([loan, 'next']);
      if (next.done === true) return;
      yield next.value;
    }
  }

  /** Returns whether the machine holds its group. */
  #beginSnapshot(machine: SnapshotStateMachine, groupIdx: number, loan: number): boolean {
    const holds = new Set<object>();
    const snapshot = machine.beginSnapshot(groupIdx, this.#slices(loan, holds));
    async function* pieces(): AsyncGenerator<Uint8Array> {
      yield* snapshot.bytes;
    }
    this.#snapshots.set(loan, { snapshot, pieces: pieces(), holds });
    return holds.size > 0;
  }

  async #readSnapshot(loan: number): Promise<SnapshotPiece> {
    const open = this.#snapshots.get(loan);
    if (open === undefined) throw new GaiosError('ABORTED');
    const gathered: Uint8Array[] = [];
    for (let size = 0; size < PIECE_BYTES;) {
      const next = await open.pieces.next();
      if (next.done === true) {
        this.#snapshots.delete(loan);
        const comparable = open.snapshot.comparable?.();
        return { bytes: Buffer.concat(gathered), isLast: true, isHolding: false, comparable };
      }
      // The machine may use the memory again. This also refuses whatever is not bytes.
      gathered.push(Buffer.concat([next.value]));
      size += next.value.length;
    }
    return { bytes: Buffer.concat(gathered), isLast: false, isHolding: open.holds.size > 0 };
  }

  async #abortSnapshot(loan: number): Promise<void> {
    const open = this.#snapshots.get(loan);
    this.#snapshots.delete(loan);
    open?.snapshot.abort();
    await open?.pieces.return(undefined);
  }
}

const keyOf = ({ place, smId }: Pick<Request, 'place' | 'smId'>): string =>
  `${place.groupIdx}/${place.life}/${smId}`;

const shapeOf = (machine: StateMachine): Shape => ({
  smId: machine.smId,
  methods: OPTIONAL.filter((name) => typeof Reflect.get(machine, name) === 'function'),
});

/** The node cannot look into a database on a thread, and its files may differ although its rows are equal. */
const checkpointState = async (machine: StateMachine, groupIdx: number, slices: Slices): Promise<unknown> => {
  const state = await machine.getCheckpointState?.(groupIdx, slices);
  return CONTENTS in machine ? { ...state, comparable: false } : state;
};

const executeBatch = async (
  machine: StateMachine,
  { values, contexts }: ReturnType<typeof unpackBatch>,
): Promise<Salvageable> => {
  const asked = { groupIdx: contexts[0]!.groupIdx, smId: machine.smId };
  const results =
    machine.executeBatch === undefined
      ? await executeEach(machine, values, contexts)
      : await machine.executeBatch(values, contexts);
  try {
    if (machine.executeBatch !== undefined) checkResults(results, values.length, asked);
  } catch {
    // The state has changed, so the batch must not be tried again. The node stops the group for a wrong number of results.
    return new Salvageable({ results: [], lost: [], ctxs: new Map() }, () => {});
  }
  // The operations were executed, so what cannot be copied is lost, and no reason to try again.
  const packed = (crosses: (value: unknown) => boolean): BatchResults => {
    const lost: number[] = [];
    const ctxs = new Map<number, unknown>();
    const sent = results.map((result, at) => {
      const { smCtx } = contexts[at]!;
      if (smCtx !== undefined && crosses(smCtx.ctx)) ctxs.set(at, smCtx.ctx);
      return result === EXECUTED_BEFORE || !crosses(result) ? void lost.push(at) : result;
    });
    return { results: sent, lost, ctxs };
  };
  return new Salvageable(
    packed(() => true),
    () => packed(canCross),
  );
};

/** Ends early when the slice is over, or before an operation that throws. The node then sends the rest again. */
const executeEach = async (
  machine: StateMachine,
  values: readonly Uint8Array[],
  contexts: readonly ExecuteContext[],
): Promise<unknown[]> => {
  const results: unknown[] = [];
  const endMs = systemClock.monotonicMs() + SLICE_MS;
  try {
    do {
      const result = machine.execute(values[results.length]!, contexts[results.length]!);
      results.push(isThenable(result) ? await result : result);
    } while (results.length < values.length && systemClock.monotonicMs() < endMs);
  } catch (error) {
    if (results.length === 0) throw error;
  }
  return results;
};
