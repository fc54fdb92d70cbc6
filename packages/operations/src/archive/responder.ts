/** What a node tells the one that copies the log: how far its replicas are, and their entries. Gaios 0.5.0 refuses it. */

import { GaiosError } from '@gaios/sm-base';
import type { OperatedGroup, OperatedRuntime } from '@gaios/engine/internal';
import type { MachineServices, SkipRecord } from '@gaios/services/internal';
import type { GroupLife, LogPoint } from './piece.ts';

export const ARCHIVE_TOPIC = 'archive';

/**
 * How far a replica is. Its point is the last instance that it has executed. A handler that never ends is thus not
 * archived before its skip.
 */
export interface ReplicaState extends GroupLife, LogPoint {
  /** How often the group was repaired. */
  readonly generation: number;
  /** The agreed time. */
  readonly nowMs: number;
  /** The range of its log. */
  readonly from: number;
  readonly to: number;
  readonly nodeIds: readonly number[];
  readonly leads: boolean;
  /** Whether the replica has stopped, or is within the next instance, of which it may have acknowledged a part. */
  readonly isMidway: boolean;
}

export interface NodeState {
  /** Changes with each start. */
  readonly process: string;
  readonly replicas: readonly ReplicaState[];
  /** The groups that exist, as its replica of group 0 knows them. */
  readonly groups: readonly (GroupLife & { readonly isFounded: boolean })[];
  readonly skips: readonly SkipRecord[];
}

/** With `barriers`, the answer has only those of these replicas that have passed a read barrier. */
export interface SurveyRequest {
  readonly ask: 'survey';
  readonly groupIdx: 0;
  readonly barriers?: readonly number[];
}

/** The answer has the values of some instances from the beginning of the range. */
export interface ReadRequest extends GroupLife {
  readonly ask: 'read';
  readonly generation: number;
  readonly from: number;
  readonly to: number;
}

export type ArchiveRequest = SurveyRequest | ReadRequest;

export const BARRIER_MS = 1_000;
const PAGE_BYTES = 1024 * 1024;

export const isArchiveRequest = (fields: Readonly<Record<string, unknown>>): boolean => {
  const { ask, barriers = [], life, generation, from, to } = fields;
  const numbers = ask === 'survey' ? barriers : ask === 'read' && [life, generation, from, to];
  return Array.isArray(numbers) && numbers.every(Number.isSafeInteger);
};

export const answerArchiver = (
  runtime: OperatedRuntime<MachineServices>,
  request: ArchiveRequest,
): Promise<unknown> => (request.ask === 'survey' ? survey(runtime, request) : read(runtime, request));

const survey = async (
  runtime: OperatedRuntime<MachineServices>,
  { barriers }: SurveyRequest,
): Promise<NodeState> => {
  const { groups, calls, directory, services, node } = runtime;
  const passed = barriers?.map((groupIdx) =>
    calls.readBarrier(groupIdx, { timeoutMs: BARRIER_MS }).then(
      () => groups.at(groupIdx),
      () => undefined,
    ),
  );
  const asked = passed === undefined ? groups.all : await Promise.all(passed);
  return {
    process: `${node.self.storageId}/${node.self.boot}`,
    replicas: asked.flatMap((each) => (each === undefined || each.isStopped ? [] : stateOf(each))),
    groups: directory
      .show()
      .filter(({ state }) => state !== 'destroyed')
      .map(({ groupIdx, life }) => ({ groupIdx, life, isFounded: !directory.isUnfounded(groupIdx) })),
    skips: services.skips.records,
  };
};

const generationOf = ({ view }: OperatedGroup): number => view.configuration.formerEras?.length ?? 0;

const stateOf = (group: OperatedGroup): ReplicaState => {
  const { groupIdx, bootstrap, executor, view, members, leads } = group;
  return {
    groupIdx,
    life: bootstrap.life,
    generation: generationOf(group),
    instanceId: executor.executedUpTo,
    checksum: executor.checksum,
    nowMs: executor.nowMs,
    from: view.minChosen,
    to: executor.availableUpTo,
    nodeIds: members.map(({ nodeId }) => nodeId),
    leads,
    isMidway: executor.executedOfNext > 0 || executor.isStalled,
  };
};

const read = async (
  { calls }: OperatedRuntime<MachineServices>,
  request: ReadRequest,
): Promise<Uint8Array[]> => {
  const { groupIdx, life, generation, from } = request;
  const group = calls.group(groupIdx);
  const to = Math.min(request.to, group.executor.availableUpTo);
  const hasIt =
    group.bootstrap.life === life && generationOf(group) === generation && from >= 1 && from <= to;
  const records = hasIt ? await group.logRepair.read({ from, to, bytesMax: PAGE_BYTES }) : [];
  if (records[0]?.instanceId === from && records.at(-1)?.instanceId === from + records.length - 1)
    return records.map(({ value }) => value);
  throw new GaiosError('INSTANCE_NOT_FOUND', undefined, { facts: { groupIdx, instanceId: from } });
};
