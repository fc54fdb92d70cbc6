/**
 * One group's part in a backup that is one moment of the cluster (docs/internals/protocol.md, "The moment of a backup").
 *
 * Every replica executes nothing after the moment's marker until the moment is released or cancelled, or its time is up.
 * The backup releases it once the markers of all groups are chosen. So nothing before any marker can depend on anything
 * after another. The node that has proposed the marker is the *source*, from which the backup takes the checkpoint.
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

/** A backup may ask any replica for its checkpoint of one of so many last moments. */
const MOMENTS_KEPT = 4;
const PAGE_BYTES = 256 * 1024;

/** Where the marker of a moment was chosen. */
export interface MarkedMoment extends Pick<Moment, 'id'> {
  readonly instanceId: number;
}

export interface MarkOptions {
  /** How long the marker may take to be chosen. */
  readonly timeoutMs: number;
  /** If it is given, this node's checkpoint is a temporary one. */
  readonly newFolder?: NewTemporaryFolder | undefined;
  /** Called as soon as the checkpoint is made. Unless this takes a hold on it, it may be deleted at any time. */
  readonly hold: (made: CheckpointInfo) => void;
}

export interface Marking {
  /** Resolves when the marker is chosen. It does not wait for the execution, so that a slow group holds up no other. */
  readonly chosen: Promise<number>;
  readonly made: Promise<CheckpointInfo>;
}

/** A marker that this replica has executed. */
interface Executed {
  readonly instanceId: number;
  readonly endHold: (end: MomentEnd) => void;
  readonly ended: Promise<void>;
}

/** The moment of which this node is the source, until its checkpoint is made. */
interface Own extends Marking {
  readonly id: string;
  /** What the backup has decided, if that has come before the marker was executed. */
  end?: MomentEnd;
}

type Step = 'take' | MomentEnd;

/** The first of these steps of a moment in the log, from an instance on. */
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

  /** A marker is being executed. It holds in a replay, too, since a restart may be quicker than the backup. */
  marked(instanceId: number, { id, holdMs }: Moment, isReplayed: boolean): void {
    const resume = this.#group.executor.hold(instanceId);
    const released = this.#group.slowProposals?.heldForBackup(this.#group.groupIdx);
    let resolve = nothing;
    const ended = new Promise<void>((done) => (resolve = done));
    const endHold = (end: MomentEnd | 'timeout'): void => {
      if (!this.#alarms.delete(alarm)) return;
      alarm.cancel();
      // The backup must not trust a release that comes after this, even if its own clock has stood still.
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

  /** Whether the marker at this instance must make no checkpoint here, since that would replace the one of a backup. */
  keepsEarlier(instanceId: number): boolean {
    const own = this.#own && this.#executed.get(this.#own.id);
    return own !== undefined && own.instanceId < instanceId;
  }

  /** This replica's checkpoint of a moment. Rejects with CHECKPOINT_NOT_FOUND, GROUP_STALLED, and as making it does. */
  async checkpointOf({ id, instanceId }: MarkedMoment): Promise<CheckpointInfo> {
    const { executor, groupIdx } = this.#group;
    if (!this.#executed.has(id)) {
      if (executor.isStalled) throw executor.stalledError();
      await executor.between(nothing, instanceId);
    }
    const executed = this.#executed.get(id);
    await executed?.ended;
    // A marker that was chosen too early is executed at a later instance, and the group has not held in between.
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

  /** The group is about to be destroyed. Returns whether a backup still waits for its checkpoint. */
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

  /** Lets the group go on without a checkpoint. If the entry is lost, the time ends the holds. */
  cancel(id: string): void {
    this.#end(id, 'cancel').catch(nothing);
  }

  /**
   * Call when the markers of all groups are chosen. Resolves with whether the log shows that no replica has given up
   * before. Rejects as a proposal does.
   */
  async release(id: string, timeoutMs: number): Promise<boolean> {
    const instanceId = this.#own?.id === id ? await this.#own.chosen : undefined;
    if (instanceId === undefined) return false;
    const { step } = await this.#whenChosen(endOf(id, instanceId), this.#end(id, 'release'), timeoutMs);
    return step === 'release';
  }

  /** This replica goes on at once. The entry may have to wait for that, behind a proposal that its caller has given up. */
  #end(id: string, kind: MomentEnd): Promise<unknown> {
    if (this.#own?.id === id) this.#own.end = kind;
    this.#executed.get(id)?.endHold(kind);
    return this.#say({ kind, moment: { id } });
  }

  // ---------------------------------------------------------------- inside

  /** A proposal that is given up holds back the later ones, so its limit is longer than any hold. */
  #say(value: MarkerValue): Promise<unknown> {
    const options = { timeoutMs: 2 * HOLD_MS_MAX, waitForRoom: true };
    return this.#group.proposals.propose(markerOf(value), options, true);
  }

  /** Undefined if the checkpoint was skipped or given up. */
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

  /** Reads the chosen values ahead of the execution, until one has what is searched. */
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
