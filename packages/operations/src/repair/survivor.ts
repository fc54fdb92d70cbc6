/** What a running node does for the node that coordinates an online repair (online.ts). */

import { decodeState } from '@gaios/codec';
import { decodeConcluded } from '@gaios/core';
import { readTail, type OperatedRuntime } from '@gaios/engine/internal';
import type { MachineServices } from '@gaios/services/internal';
import {
  decodeBatch,
  GaiosError,
  type Identity,
  type LogRecord,
  type LogStorage,
  type StoredGroup,
} from '@gaios/sm-base';
import type { GroupSight } from './model.ts';
import { shutsOut, type PendingGroup, type PendingRepair } from './pending.ts';

/** A replica that lacks more log than this gets a checkpoint. */
const ROWS_BYTES = 256 * 1024;
/** Lets the answer reach the operator, whose command may run in the container that is about to end. */
const EXIT_AFTER_MS = 2_000;
/** EX_TEMPFAIL of sysexits.h. Some platforms restart a process only after a failure. */
const EXIT_CODE = 75;

export interface Report {
  readonly identity: Identity;
  /** The groups whose leader this node knows. */
  readonly led: readonly number[];
  /** The other groups on its disk. */
  readonly groups: readonly (readonly [number, Omit<GroupSight, 'chainAt'>])[];
  /** The hash of the plan that is pending there. */
  readonly pending?: string | undefined;
}

interface Range {
  readonly groupIdx: number;
  readonly from: number;
  readonly to: number;
}

/** A part of the encoded `PendingGroup`s, which may be too large for one request. */
interface Chunk {
  readonly index: number;
  readonly bytes: Uint8Array;
  readonly isLast: boolean;
}

export interface SurvivorCalls {
  report(_: object): Promise<Report>;
  /** `rows` is the beginning of the range, as far as the log has it. */
  read(range: Range): Promise<{ readonly rows: readonly LogRecord[]; readonly hasCheckpoints: boolean }>;
  /** The last chunk replaces the node's pending repair. */
  store(chunk: Chunk): Promise<void>;
  exit(_: object): Promise<void>;
}

const chunksInto = (store: (groups: PendingGroup[]) => Promise<void>): SurvivorCalls['store'] => {
  const chunks: Uint8Array[] = [];
  return async ({ index, bytes, isLast }) => {
    if (index === 0) chunks.length = 0;
    if (index !== chunks.length) throw new GaiosError('UNAVAILABLE', 'a part of the repair is missing');
    chunks.push(bytes);
    if (isLast) await store(decodeState(Buffer.concat(chunks.splice(0))) as PendingGroup[]);
  };
};

/** When the last entry was proposed, or 0. The entries that a leader or a repair adds may have no time. */
const lastMsOf = async (
  storage: LogStorage,
  { groupIdx, meta }: StoredGroup,
  tail: LogRecord[],
): Promise<number> => {
  const range = { groupIdx, from: meta.chosenUpTo, to: meta.chosenUpTo, bytesMax: ROWS_BYTES };
  const last = await storage.read(range).catch(() => []);
  return Math.max(0, ...[...last, ...tail].map(({ value }) => decodeBatch(value).timeMs));
};

export const survivorCalls = (
  { node, groups, checkpoints, peers }: OperatedRuntime<MachineServices>,
  pending: PendingRepair,
): SurvivorCalls => ({
  report: async () => {
    const led = groups.all.flatMap(({ groupIdx, leadership }) => (leadership.isKnown ? groupIdx : []));
    const sights: Report['groups'][number][] = [];
    for (const stored of await node.storage.groups()) {
      const { groupIdx, meta } = stored;
      if (led.includes(groupIdx)) continue;
      const [tail, concluded] = [await readTail(node.storage, stored), decodeConcluded(meta.configuration)];
      const ballotMax = Math.max(meta.promised, concluded?.ballot ?? 0, ...tail.map(({ ballot }) => ballot));
      const lastMs = await lastMsOf(node.storage, stored, tail);
      // A running node checks its log as it reads it, and has installed any checkpoint beyond it.
      sights.push([groupIdx, { meta, concluded, tail, ballotMax, lastMs, isWhole: true, checkpointAt: 0 }]);
    }
    return { identity: { ...node.self }, led, groups: sights, pending: pending.hash };
  },

  read: async ({ groupIdx, from, to }) => ({
    rows: await node.storage.read({ groupIdx, from, to, bytesMax: ROWS_BYTES }),
    hasCheckpoints: checkpoints.status(groupIdx).checkpoints?.notOfferedBy.length === 0,
  }),

  store: chunksInto((repaired) => {
    const returned = peers.speakers.find(({ storageId }) => shutsOut(repaired, storageId));
    if (returned === undefined) return pending.store(repaired);
    throw new GaiosError(
      'UNAVAILABLE',
      `it reaches node ${returned.nodeId}, which the repair would shut out`,
    );
  }),

  // A clean stop would wait for a hand-over that cannot happen, and would leave the rest of the program running.
  exit: () => {
    node.telemetry.log('warn', 'an operator ends this process, so that its next start applies a repair', {});
    node.clock.setTimer(EXIT_AFTER_MS, () => process.exit(EXIT_CODE));
    return Promise.resolve();
  },
});
