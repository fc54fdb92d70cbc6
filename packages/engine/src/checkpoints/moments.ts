/**
 * One group's part in a backup that captures the whole cluster at one moment (docs/internals/protocol.md, "The moment
 * of a backup").
 *
 * The backup puts a marker into the log of each group. After that marker, every replica executes nothing until the
 * moment is released or cancelled, or its time is up. The backup releases the moment once the markers of all groups are
 * chosen. So nothing before one group's marker can depend on anything after another group's marker. The node that has
 * proposed a marker is the group's *source*, from which the backup takes the checkpoint.
 */

import { GaiosError } from '@gaios/sm-base';
import { Alarm, type StoredCheckpoint } from '@gaios/checkpoint';
import type { CheckpointInfo } from '../api/checkpoint-types.ts';
import { keepLatest } from '../util/lists.ts';
import { limited } from '../util/with-timeout.ts';
import type { CheckpointCreation, NewTemporaryFolder } from './creation.ts';
import {
  HOLD_MS_MAX,
  markerOf,
  stepsOfMoment,
  type MarkerValue,
  type Moment,
  type MomentEnd,
} from './marker.ts';
import { infoOf, type CheckpointedGroup, type CheckpointShared } from './types.ts';

/**
 * How many of the latest moments a replica remembers. A backup may ask any replica for its checkpoint of one of them.
 */
const MOMENTS_KEPT = 4;
const PAGE_BYTES = 256 * 1024;

/** The id of a moment, and the instance at which its marker was chosen. */
export interface MarkedMoment extends Pick<Moment, 'id'> {
  readonly instanceId: number;
}

export interface MarkOptions {
  /** How long the marker may take to be chosen. */
  readonly timeoutMs: number;
  /** If this function is given, this node makes a temporary checkpoint, in the folder that the function creates. */
  readonly newFolder?: NewTemporaryFolder | undefined;
  /**
   * Called as soon as the checkpoint is made. Unless this function takes a hold on the checkpoint, it may be deleted at
   * any time.
   */
  readonly hold: (made: CheckpointInfo) => void;
}

export interface Marking {
  /**
   * Resolves with the marker's instance when the marker is chosen. It does not wait for the execution, so that a slow
   * group holds up no other.
   */
  readonly chosen: Promise<number>;
  readonly made: Promise<CheckpointInfo>;
}

/** A marker that this replica has executed. */
interface Executed {
  readonly instanceId: number;
  readonly endHold: (end: MomentEnd) => void;
  readonly ended: Promise<void>;
}

/** The moment whose marker this node has proposed. It is kept until this node has made the moment's checkpoint. */
interface Own extends Marking {
  readonly id: string;
  /**
   * Whether the backup has released or cancelled the moment. It is needed if that happens before the marker is executed
   * here.
   */
  end?: MomentEnd;
}

type Step = 'take' | MomentEnd;

/** A search of the log, from the instance `from` on, for the first entry with one of these steps of a moment. */
interface Search<S extends Step> {
  readonly id: string;
  readonly steps: readonly S[];
  readonly from: number;
}

interface Found<S extends Step> {
  readonly instanceId: number;
  readonly step: S;
}

const endOf = (id: string, marker: number): Search<MomentEnd> => ({
  id,
  steps: ['release', 'cancel'],
  from: marker + 1,
});

const nothing = (): void => {};

export class GroupMoments {
  readonly #shared: CheckpointShared;
  readonly #group: CheckpointedGroup;
  readonly #creation: CheckpointCreation;
  readonly #executed = new Map<string, Executed>();
  readonly #alarms = new Set<Alarm>();
  /** The searches that wait for the next chosen value. */
  readonly #searching: (() => void)[] = [];
  #own: Own | undefined;
  #isStopped = false;

  constructor(shared: CheckpointShared, group: CheckpointedGroup, creation: CheckpointCreation) {
    this.#shared = shared;
    this.#group = group;
    this.#creation = creation;
  }

  // ---------------------------------------------------------------- every replica

  /**
   * Pauses execution after a moment's marker until the moment ends, and then makes the checkpoint. It also pauses while
   * the log is replayed after a restart, since the backup may still be running.
   */
  marked(instanceId: number, { id, holdMs }: Moment, isReplayed: boolean): void {
    const resume = this.#group.executor.hold(instanceId);
    const released = this.#group.slowProposals?.heldForBackup(this.#group.groupIdx);
    let resolve = nothing;
    const ended = new Promise<void>((done) => (resolve = done));
    const endHold = (end: MomentEnd | 'timeout'): void => {
      if (!this.#alarms.delete(alarm)) return;
      alarm.cancel();
      // After a timeout, put a `cancel` into the log. The backup then distrusts any later release, even if its own
      // clock has stood still.
      if (end === 'timeout') this.#say({ kind: 'cancel', moment: { id } }).catch(nothing);
      if (end !== 'cancel' && !isReplayed && !this.keepsEarlier(instanceId))
        this.#creation.marked(instanceId, true);
      released?.();
      resume();
      resolve();
    };
    const alarm = new Alarm(this.#shared.time, () => endHold('timeout'));
    this.#alarms.add(alarm);
    alarm.in(holdMs);
    keepLatest(this.#executed, id, { instanceId, endHold, ended }, MOMENTS_KEPT);
    if (this.#own?.id === id && this.#own.end !== undefined) return endHold(this.#own.end);
    this.#find(endOf(id, instanceId), () => this.#alarms.has(alarm)).then(
      ({ step }) => endHold(step),
      nothing,
    );
  }

  /**
   * Whether this node must skip the checkpoint of the marker at this instance, because it would abort an earlier
   * checkpoint that is being made for a backup.
   */
  keepsEarlier(instanceId: number): boolean {
    const own = this.#own && this.#executed.get(this.#own.id);
    return own !== undefined && own.instanceId < instanceId;
  }

  /**
   * Resolves with this replica's checkpoint of a moment. Rejects with CHECKPOINT_NOT_FOUND, GROUP_STALLED, or the error
   * with which the checkpoint has failed.
   */
  async checkpointOf({ id, instanceId }: MarkedMoment): Promise<CheckpointInfo> {
    const { executor, groupIdx } = this.#group;
    if (!this.#executed.has(id)) {
      if (executor.isStalled) throw executor.stalledError();
      await executor.between(nothing, instanceId);
    }
    const executed = this.#executed.get(id);
    await executed?.ended;
    // The checkpoint counts only if the marker was executed at the expected instance. A marker that was chosen before
    // an earlier proposal of its node is executed at a later instance, and the group has not paused in between.
    const made = executed?.instanceId === instanceId ? await this.#madeAt(instanceId) : undefined;
    if (made?.manifest.instanceId === instanceId) return infoOf(made);
    const detail = `node ${this.#shared.self.nodeId} has no checkpoint of the moment of the backup`;
    throw new GaiosError('CHECKPOINT_NOT_FOUND', detail, { facts: { groupIdx, instanceId } });
  }

  stop(): void {
    this.#isStopped = true;
    for (const { endHold } of this.#executed.values()) endHold('cancel');
    for (const alarm of this.#alarms) alarm.cancel();
    this.#wake();
  }

  // ---------------------------------------------------------------- the source

  /** Whether this node has proposed a marker, and has not made its checkpoint yet. */
  get isSource(): boolean {
    return this.#own !== undefined;
  }

  /** Resolves when `isSource` is false. */
  async whenFree(): Promise<void> {
    while (this.#own !== undefined) await this.#own.made.catch(nothing);
  }

  /**
   * Writes a backup's pending checkpoint at once, because the group is about to be destroyed. Returns whether a backup
   * still waits for that checkpoint.
   */
  hurry(): boolean {
    if (this.isSource) this.#creation.hurry();
    return this.isSource;
  }

  /** Proposes the marker. @throws GaiosError CHECKPOINT_NOT_FOUND if this node is still the source of another moment */
  mark(moment: Moment, { timeoutMs, newFolder, hold }: MarkOptions): Marking {
    const { id } = moment;
    const { groupIdx, executor, audit } = this.#group;
    if (this.#own !== undefined)
      throw new GaiosError('CHECKPOINT_NOT_FOUND', 'another backup is making its checkpoint', {
        facts: { groupIdx },
      });
    audit.comparison.checkpointRounds.endRest();
    const from = executor.availableUpTo + 1;
    const search = { id, steps: ['take'], from } as const;
    const chosen = this.#whenChosen(search, this.#say({ kind: 'take', moment }), timeoutMs).then(
      ({ instanceId }) => instanceId,
    );
    const make = async (): Promise<CheckpointInfo> => {
      const info = await this.checkpointOf({ id, instanceId: await chosen });
      hold(info);
      return info;
    };
    const making = newFolder === undefined ? make() : this.#creation.withTemporary(newFolder, make);
    const made = making.finally(() => (this.#own = undefined));
    made.catch(nothing);
    this.#own = { id, chosen, made };
    return { chosen, made };
  }

  /**
   * Cancels a moment, so that the group goes on without a checkpoint. If the `cancel` entry is lost, the other replicas
   * go on when `holdMs` has passed.
   */
  cancel(id: string): void {
    this.#end(id, 'cancel').catch(nothing);
  }

  /**
   * Releases a moment, so that the replicas go on. Call when the markers of all groups are chosen. Resolves with true
   * if the release is in the log before any `cancel`, which a replica proposes when its pause times out. Rejects as a
   * proposal does.
   */
  async release(id: string, timeoutMs: number): Promise<boolean> {
    const instanceId = this.#own?.id === id ? await this.#own.chosen : undefined;
    if (instanceId === undefined) return false;
    const { step } = await this.#whenChosen(endOf(id, instanceId), this.#end(id, 'release'), timeoutMs);
    return step === 'release';
  }

  /**
   * Ends this replica's pause at once, and proposes the entry that ends the pause of the others. It cannot wait for
   * that entry, which may be stuck behind a proposal that its caller has given up, until this replica goes on.
   */
  #end(id: string, kind: MomentEnd): Promise<unknown> {
    if (this.#own?.id === id) this.#own.end = kind;
    this.#executed.get(id)?.endHold(kind);
    return this.#say({ kind, moment: { id } });
  }

  // ---------------------------------------------------------------- inside

  /**
   * Proposes a step of a moment. The timeout is longer than any pause, because a proposal that times out would delay
   * the later ones.
   */
  #say(value: MarkerValue): Promise<unknown> {
    const options = { timeoutMs: 2 * HOLD_MS_MAX, waitForRoom: true };
    return this.#group.proposals.propose(markerOf(value), options, true);
  }

  /**
   * Resolves with the checkpoint of the marker at this instance, or with undefined if that checkpoint was skipped or
   * aborted.
   */
  #madeAt(instanceId: number): Promise<StoredCheckpoint | undefined> {
    return this.#creation.at(instanceId).catch((error: unknown) => {
      if (error instanceof GaiosError && error.code === 'ABORTED') return undefined;
      throw error;
    });
  }

  /** Like `#find`, for a step that this node has just proposed. Rejects with TIMEOUT, and as the proposal does. */
  #whenChosen<S extends Step>(
    search: Search<S>,
    proposed: Promise<unknown>,
    timeoutMs: number,
  ): Promise<Found<S>> {
    let isWanted = true;
    const found = new Promise<Found<S>>((resolve, reject) => {
      this.#find(search, () => isWanted).then(resolve, reject);
      proposed.catch(reject);
    });
    const limits = { timeoutMs, facts: { groupIdx: this.#group.groupIdx } };
    return limited(this.#shared.clock, found, limits).finally(() => (isWanted = false));
  }

  /** Reads the chosen values, ahead of their execution, until one contains a step that the search is for. */
  async #find<S extends Step>({ id, steps, from }: Search<S>, isWanted: () => boolean): Promise<Found<S>> {
    const { executor, logRepair, groupIdx } = this.#group;
    for (let next = from; ;) {
      while (next > executor.availableUpTo && !this.#isStopped && isWanted()) await this.#nextChosen();
      const mayRead = !this.#isStopped && isWanted() && next >= this.#group.view.minChosen;
      const range = { from: next, to: executor.availableUpTo, bytesMax: PAGE_BYTES };
      const records = mayRead ? await logRepair.read(range) : [];
      if (records[0]?.instanceId !== next) {
        const detail = 'the log no longer has the moment of the backup';
        throw new GaiosError('CHECKPOINT_NOT_FOUND', detail, { facts: { groupIdx } });
      }
      for (const { instanceId, value } of records) {
        const step = stepsOfMoment(value, id).find((each): each is S => steps.includes(each as S));
        if (step !== undefined) return { instanceId, step };
      }
      next += records.length;
    }
  }

  #nextChosen(): Promise<void> {
    this.#group.executor.onAvailable = this.#wake;
    return new Promise((resolve) => this.#searching.push(resolve));
  }

  readonly #wake = (): void => {
    this.#group.executor.onAvailable = undefined;
    for (const resolve of this.#searching.splice(0)) resolve();
  };
}
