/** What a node does for the moment of a backup (moment.ts): it proposes the markers of its groups, and keeps their checkpoints. */

import {
  HOLD_MS_MAX,
  isMoment,
  reasonOf,
  type CheckpointInfo,
  type CheckpointOptions,
  type MarkedMoment,
  type NewTemporaryFolder,
  type OperatedRuntime,
} from '@gaios/engine/internal';
import { GaiosError } from '@gaios/sm-base';
import type { MachineServices } from '@gaios/services/internal';
import { isFull, noRoom } from '../adapters/temporary-folders.ts';
import type { BackupHolds } from './holds.ts';
import { MOMENT_ANSWER_MS } from './moment.ts';
import type { MomentAnswer, MomentRequest, Prepared } from './requests.ts';

export interface MomentResponderParts extends Pick<
  OperatedRuntime<MachineServices>,
  'node' | 'checkpoints' | 'calls'
> {
  /** Undefined if the checkpoints are not in real files. */
  readonly newTemporaryFolder: NewTemporaryFolder | undefined;
}

/** The share of a hold after which a node answers for the groups whose markers are chosen. */
const ANSWER_SHARE = 0.7;
/** A hold may last this share of the default timeout of a call. */
const TIMEOUT_SHARE = 0.8;

/** The checkpoints that this node makes as the source of a moment, by group. They may outlive their groups. */
interface Made {
  readonly id: string;
  readonly groups: Map<number, Promise<CheckpointInfo>>;
}

export class MomentResponder {
  readonly #parts: MomentResponderParts;
  readonly #holds: BackupHolds;
  /** Of the last moment of each node that is making a backup. */
  readonly #made = new Map<number, Made>();

  constructor(parts: MomentResponderParts, holds: BackupHolds) {
    this.#parts = parts;
    this.#holds = holds;
  }

  /**
   * Resolves when the group can take a marker without delay, so that no group is held for one that is dead or far behind.
   * Markers need cluster version 2, to which older data is raised here.
   */
  async prepare(groupIdx: number, given: CheckpointOptions): Promise<Prepared> {
    const { checkpoints, calls, node } = this.#parts;
    const options = calls.checkLong(given);
    const { timeoutMs = 0, signal } = options;
    const { moments } = this.#checked(groupIdx);
    await calls.group(groupIdx).requireClusterVersion(2, 'a backup', { timeoutMs, signal });
    await checkpoints.waitFor(groupIdx, moments.whenFree(), options);
    await checkpoints.waitFor(groupIdx, calls.ownBarrier(groupIdx, timeoutMs), options);
    const holdMs = Math.ceil(TIMEOUT_SHARE * node.options.tuning.timeoutMs);
    return { holdMsMax: Math.min(HOLD_MS_MAX, holdMs) };
  }

  /** `by`: the node that makes the backup. @throws GaiosError INVALID_ARGUMENT */
  async answer(
    given: Partial<Record<keyof MomentRequest, unknown>> | undefined,
    by: number,
  ): Promise<MomentAnswer> {
    if (!isMomentRequest(given))
      throw new GaiosError(
        'INVALID_ARGUMENT',
        'the node does not understand the request for the moment of a backup',
      );
    const { step, groups } = given;
    const used = step === 'release' ? this.#used : [];
    const answerFor = async (groupIdx: number): Promise<number> =>
      step === 'mark' ? this.#mark(groupIdx, given, by) : this.#end(groupIdx, given);
    return {
      groups: await Promise.all(groups.map((groupIdx) => answerFor(groupIdx).catch(described))),
      used,
    };
  }

  /** This node's checkpoint of a moment, whether it was the source or not. It is held for the backup of node `by`. */
  async checkpointOf(
    groupIdx: number,
    moment: MarkedMoment,
    by: number,
    options: CheckpointOptions,
  ): Promise<CheckpointInfo> {
    const { checkpoints, calls } = this.#parts;
    const own = this.#made.get(by);
    const making =
      (own !== undefined && own.id === moment.id ? own.groups.get(groupIdx) : undefined) ??
      checkpoints.of(calls.group(groupIdx).groupIdx).moments.checkpointOf(moment);
    const made = await checkpoints.waitFor(groupIdx, making, calls.checkLong(options));
    this.#holds.take('backup', { by, groupIdx, id: made.id });
    return made;
  }

  /** The backups of that node have ended. */
  forget(by: number): void {
    this.#made.delete(by);
  }

  get #used(): number[] {
    return this.#parts.checkpoints.all.flatMap(({ group: { groupIdx, machines, executor } }) =>
      machines.users().some(({ smId }) => executor.lastOperationOf(smId) !== undefined) ? groupIdx : [],
    );
  }

  #checked(groupIdx: number): ReturnType<MomentResponderParts['checkpoints']['of']> {
    const { checkpoints, calls } = this.#parts;
    const found = checkpoints.of(calls.group(groupIdx).groupIdx);
    checkpoints.checkCanTake(found.group);
    return found;
  }

  #mark(groupIdx: number, { id, holdMs, isTemporary }: MomentRequest, by: number): Promise<number> {
    const { newTemporaryFolder, node } = this.#parts;
    const { moments } = this.#checked(groupIdx);
    const newFolder = isTemporary ? newTemporaryFolder : undefined;
    // The backup may ask for this checkpoint only after those of many other groups.
    const hold = (made: CheckpointInfo): void => {
      if (this.#made.get(by)?.id === id) this.#holds.take('backup', { by, groupIdx, id: made.id });
    };
    const marking = moments.mark({ id, holdMs }, { timeoutMs: ANSWER_SHARE * holdMs, newFolder, hold });
    const made = marking.made.catch((error: unknown) => {
      throw newFolder !== undefined && isFull(error) ? noRoom(node.nodeId, groupIdx, error) : error;
    });
    made.catch(() => {});
    if (this.#made.get(by)?.id !== id) this.#made.set(by, { id, groups: new Map() });
    this.#made.get(by)!.groups.set(groupIdx, made);
    return marking.chosen;
  }

  async #end(groupIdx: number, { step, id }: MomentRequest): Promise<0> {
    const { checkpoints, calls } = this.#parts;
    const { moments } = checkpoints.of(calls.group(groupIdx).groupIdx);
    if (step === 'cancel') moments.cancel(id);
    else if (!(await moments.release(id, MOMENT_ANSWER_MS))) throw new GaiosError('TIMEOUT');
    return 0;
  }
}

const isMomentRequest = (
  given: Partial<Record<keyof MomentRequest, unknown>> | undefined,
): given is MomentRequest => {
  const { step, groups, isTemporary, ...moment } = given ?? {};
  return (
    (step === 'mark' || step === 'release' || step === 'cancel') &&
    isMoment(moment) &&
    typeof isTemporary === 'boolean' &&
    Array.isArray(groups) &&
    groups.every((groupIdx) => Number.isSafeInteger(groupIdx))
  );
};

const described = (error: unknown): MomentAnswer['groups'][number] => ({
  code: error instanceof GaiosError ? error.code : 'CHECKPOINT_FAILED',
  message: reasonOf(error),
});
