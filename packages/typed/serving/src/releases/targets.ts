/**
 * Decides when a node tries to make its own release the target: as the leader of group 0, for the first call of a new
 * machine, and for an operator. Code changes only with a restart, which is an event. So a settled cluster asks nothing.
 */

import type { MachineTarget } from '@gaios/handles/internal';
import { GaiosError } from '@gaios/sm-base';
import { type ReleasesStatus, type ReleaseWait, type Decision, PollTimer } from '@gaios/services/internal';
import type { PeerAsker } from '../machines/trials/all-groups.ts';
import { TrialRequests } from '../machines/trials/trial-requests.ts';
import { hasManualUpgrade } from '../machines/upgrader.ts';
import { choose, proposeToRegistry, readRegistry, type ChoiceParts, type Outcome } from './choice.ts';
import { OwnCalls } from './own-calls.ts';
import { PeerReleases } from './peer-releases.ts';
import type { ReleasedMachines } from './released-machines.ts';

/** A machine of a release, in a group of this node. */
export interface ReleasedReplica {
  readonly machine: { readonly facts: MachineTarget };
  /** A class of this process executes its entries. */
  readonly runsClass: boolean;
  /** Whether an adoption has to wait for this replica to switch, or to delete the log from before. */
  readonly needsClasses: boolean;
  /** It runs another release than this node's own, and no switch to that one has failed. */
  readonly awaitsOwnRelease: boolean;
}

export interface TargetsParts extends Pick<ChoiceParts, 'context' | 'released' | 'groups'> {
  readonly router: PeerAsker;
  readonly replicas: () => readonly ReleasedReplica[];
}

export class Targets {
  readonly released: ReleasedMachines;
  readonly peers: PeerReleases;
  readonly trials: TrialRequests;
  readonly ownCalls: OwnCalls;
  readonly #parts: ChoiceParts;
  readonly #replicas: TargetsParts['replicas'];
  readonly #timer: PollTimer;
  #firstSurvey: ReturnType<PeerReleases['survey']> | undefined;
  #choosing: Promise<Outcome> | undefined;
  #waiting: ReleaseWait | undefined;
  /**
   * The version of each group's configuration as last seen. It is watched because a voter that a release waits for may
   * be removed.
   */
  readonly #versions = new Map<number, number | undefined>();
  /** This node leads group 0. */
  #leads = false;
  #isStopped = false;

  constructor({ context, released, groups, router, replicas }: TargetsParts) {
    this.released = released;
    this.#replicas = replicas;
    this.#timer = new PollTimer(context, {
      // A failed attempt counts as one that has to be repeated. A group 0 that cannot serve says why itself.
      attempt: () =>
        this.#choose()
          .catch((): Outcome => ({ waiting: this.#waiting, asksAgain: true }))
          .then((outcome) => this.#attempted(outcome)),
      isBusy: () => this.#choosing !== undefined,
    });
    this.peers = new PeerReleases(context, router, () => {
      const needClasses = replicas().flatMap((each) => (each.needsClasses ? each.machine.facts : []));
      const [obstacle] = needClasses.flatMap(({ groupIdx }) => whyKeepsLog(context, groupIdx) ?? []);
      return {
        hash: released.own.hash,
        level: released.own.level ?? 1,
        holdsUpgrades:
          context.options.holdUpgrades || [...released.own.classes.values()].some(hasManualUpgrade),
        needClasses,
        ...(obstacle !== undefined && { obstacle }),
      };
    });
    this.trials = new TrialRequests(groups, context.clock);
    this.#parts = { context, released, groups, trials: this.trials, peers: this.peers };
    this.ownCalls = new OwnCalls(this.#parts, {
      isPending: () => replicas().some((each) => each.awaitsOwnRelease),
      isBlocked: () => this.#waiting !== undefined,
    });
  }

  /**
   * Whether a new machine, which the registry does not have, must begin as a class, since the cluster has not adopted
   * releases. If not, the registry has the machine now. Rejects as `decide` does.
   */
  async beginsAsClass(smId: number): Promise<boolean> {
    const { registry } = this.released;
    const isFirst = registry.number === 0;
    // A cluster that runs classes must not come to depend on group 0.
    if (this.#replicas().some((each) => each.runsClass && (isFirst || each.machine.facts.smId === smId)))
      return true;
    if (isFirst) {
      // All groups of a new node ask at once, and each answer looks at all groups.
      const survey = await (this.#firstSurvey ??= this.peers
        .survey(this.#parts.groups.nodeIds.members)
        .finally(() => (this.#firstSurvey = undefined)));
      if ([...survey.values()].some((answer) => answer !== undefined && answer.hash === undefined))
        return true;
    }
    // An attempt that is under way may have asked the nodes before the last of them had this release.
    await this.#choosing?.catch(() => {});
    const { waiting, isAdoption } = await this.#choose();
    if (registry.keptFor(smId) !== undefined) return false;
    if (isAdoption === true) return true;
    // Callers may not see the data that the error of a migration quotes. Before the first target there is none.
    throw errorOf(waiting, registry.number === 0);
  }

  /** Rejects with NOT_DEPLOYED or MACHINE_MIGRATION_FAILED unless this node's release is the target afterwards. */
  async decide(decision: Decision): Promise<void> {
    const { waiting } = await choose(this.#parts, undefined, decision);
    if (waiting !== undefined && !(waiting.reason === 'adoption' && this.released.isTarget))
      throw errorOf(waiting, true);
  }

  /** Asks for a new target number, if the target is still stale after a read barrier. */
  async markStale(isStale: () => boolean): Promise<void> {
    const { context } = this.#parts;
    const { registry } = this.released;
    await readRegistry(context);
    if (isStale() && !registry.isTargetStale)
      await proposeToRegistry(context, { kind: 'outrun', after: registry.number });
  }

  /** Called when a group has executed something, or its leader may have changed. */
  review(groupIdx: number): void {
    if (groupIdx !== 0 && !this.#hasWork) return;
    const group = this.#parts.context.groups.at(groupIdx);
    const leads = groupIdx === 0 ? group?.leads === true : this.#leads;
    const version = group?.view.configuration.version;
    if (leads === this.#leads && version === this.#versions.get(groupIdx)) return;
    this.#leads = leads;
    this.#versions.set(groupIdx, version);
    this.reconsider();
  }

  /** The nodes, the groups or the registry have changed. */
  reconsider(): void {
    this.#timer.resetWait();
    if (this.#hasWork) return this.#timer.set();
    this.#waiting = undefined;
    this.#timer.cancel();
  }

  stop(): void {
    this.#isStopped = true;
    this.trials.stop();
    this.ownCalls.open();
    this.reconsider();
  }

  status(): ReleasesStatus {
    const { own, registry } = this.released;
    const { target, history } = registry;
    const isPending = this.#replicas().some(
      (each) => each.runsClass && !registry.keptFor(each.machine.facts.smId),
    );
    const adoption = isPending ? 'pending' : registry.adoption;
    const waiting = this.trials.waiting ?? this.#waiting;
    return {
      own: { hash: own.hash, ...(own.label !== undefined && { label: own.label }) },
      smIds: [...own.classes.keys()],
      ...(target && { target }),
      history,
      ...(waiting && { waiting }),
      ...(adoption !== 'none' && { adoption }),
    };
  }

  #choose(): Promise<Outcome> {
    return (this.#choosing ??= choose(this.#parts, this.#waiting).finally(
      () => (this.#choosing = undefined),
    ));
  }

  #attempted({ waiting, asksAgain }: Outcome): void {
    if (!this.#hasWork) return;
    if ((asksAgain === true || waiting === undefined) && !this.#timer.isSet) this.#timer.set();
    const isNews = waiting?.message !== this.#waiting?.message;
    this.#waiting = waiting;
    if (waiting === undefined || !isNews) return;
    const { hash, label } = this.released.own;
    const { reason, message, error } = waiting;
    const level = reason === 'migration' ? 'error' : reason === 'confirmation' ? 'warn' : 'info';
    this.#parts.context.telemetry.log(level, 'a release waits', { hash, label, reason: message, error });
  }

  get #hasWork(): boolean {
    if (this.#isStopped || !this.#leads) return false;
    return !this.released.isTarget || this.released.registry.adoption === 'underWay';
  }
}

const errorOf = (waiting: ReleaseWait | undefined, mayQuote: boolean): GaiosError => {
  if (waiting === undefined) return new GaiosError('UNAVAILABLE', 'the target has changed during the call');
  const { reason, message, error, ...facts } = waiting;
  if (reason === 'group') return new GaiosError('UNAVAILABLE', message, { facts });
  if (reason !== 'migration') return new GaiosError('NOT_DEPLOYED', message, { facts: { ...facts, reason } });
  return new GaiosError('MACHINE_MIGRATION_FAILED', mayQuote ? `${message}: ${error}` : message, { facts });
};

/** What only the user can change about a group that keeps its old log. */
const whyKeepsLog = (context: TargetsParts['context'], groupIdx: number): string | undefined => {
  const { notOfferedBy = [], cleanerPaused, replayer } = context.checkpointsOf(groupIdx) ?? {};
  const group = `group ${groupIdx}`;
  if (context.groups.at(groupIdx)?.executor.isStalled === true) return `its replica of ${group} is stalled`;
  if (notOfferedBy.length > 0) return `machine ${notOfferedBy[0]} of ${group} offers no checkpoints`;
  if (cleanerPaused === true) return `the log cleaner of ${group} is paused`;
  return replayer?.paused === true ? `the checkpoint replayer of ${group} is paused` : undefined;
};
