/** Gives a starting group its state, from the newest undamaged checkpoint from which the log continues. */

import type { Pin, StoredCheckpoint } from '@gaios/checkpoint';
import { TIMEOUTS } from '@gaios/checkpoint/internal';
import { isStateOf, type StoredReplica } from '@gaios/core';
import { isOnlyVoter } from '@gaios/core/internal';
import type { GaiosError, StateMachine } from '@gaios/sm-base';
import type { LocalCheckpoint } from '../execution/installation.ts';
import { sleep } from '../util/sleep.ts';
import { endOf } from '../recovery/bootstrap.ts';
import { machinesAhead, setAsideAhead } from './ahead-of-log.ts';
import type { CheckpointChecks } from './checks.ts';
import type { GroupDistrust } from './distrust.ts';
import type { GroupInstallation } from './group-installation.ts';
import { followLoads, followReading } from './load-progress.ts';
import type { GroupReplay } from './replay.ts';
import { proneMachines, setAsideShortWrites } from './short-writes.ts';
import { candidates, isUnusable, setAsideCheckpoint, verifiedForStart } from './startup.ts';
import type { CheckpointedGroup, CheckpointShared } from './types.ts';

interface StartParts {
  readonly replay: GroupReplay;
  readonly distrust: GroupDistrust;
  readonly installation: GroupInstallation;
  readonly checks: Pick<CheckpointChecks, 'check'>;
}

type Ahead = readonly StateMachine[] | Promise<readonly StateMachine[]>;

export class GroupStart {
  readonly #shared: CheckpointShared;
  readonly #group: CheckpointedGroup;
  readonly #parts: StartParts;
  /**
   * A pin on the checkpoint that is being loaded. Loading may take long, and newer checkpoints could displace this one
   * meanwhile.
   */
  #pin: Pin | undefined;
  /** The last instance that the log on disk had at the start, whether it was chosen or only accepted. */
  #end = 0;

  constructor(shared: CheckpointShared, group: CheckpointedGroup, parts: StartParts) {
    this.#shared = shared;
    this.#group = group;
    this.#parts = parts;
  }

  /**
   * Does the slow work that must precede execution, such as loading a checkpoint, and then calls `begun`. Most groups
   * have nothing to do, and begin at once. If `opened` is given, no machine is called before it resolves.
   */
  begin(stored: StoredReplica, opened: Promise<void> | undefined, begun: () => void): void {
    const { groupIdx, view } = this.#group;
    const checkpoints = this.#shared.store.list(groupIdx);
    this.#end = endOf(stored);
    const { above, usable } = candidates(checkpoints, view);
    const findAhead = (): StateMachine[] =>
      machinesAhead(this.#group, stored, above === undefined ? usable : [...usable, above]);
    if (opened !== undefined) return void this.load(opened.then(findAhead)).then(begun);
    const ahead = findAhead();
    const minChosen = stored.stored?.meta.minChosen ?? 1;
    const hasNothing = checkpoints.length === 0 && this.#shared.store.differsAt(groupIdx) === 0;
    if (hasNothing && minChosen <= 1 && ahead.length === 0) begun();
    else void this.load(ahead).then(begun);
  }

  /**
   * Loads the best checkpoint on this disk, after setting aside the states of the machines in `ahead`. Resolves when
   * execution continues, or the group has stopped.
   */
  async load(ahead: Ahead = []): Promise<void> {
    let again: Promise<void> | undefined;
    const found = this.#find(ahead, () => void (again = this.load()));
    found.catch((error: unknown) => this.#group.stop(error));
    await this.#group.installations.begin(found.catch(() => undefined));
    if (again !== undefined) return again;
    this.#release();
  }

  /**
   * Sets aside the checkpoints that do not belong to this group. It does nothing while the log has no history id, since
   * their owner cannot be told then.
   */
  async claim(): Promise<void> {
    const { groupIdx, view } = this.#group;
    const { configuration } = view;
    if (configuration.gid !== 0)
      await this.#shared.aside.claim(groupIdx, (each) => isStateOf(configuration, each));
  }

  /**
   * Chooses and verifies the checkpoint to load. `tryAnother` is called if a machine later finds that checkpoint
   * damaged.
   */
  async #find(ahead: Ahead, tryAnother: () => void): Promise<LocalCheckpoint | undefined> {
    const { groupIdx, view, audit } = this.#group;
    const { store, self } = this.#shared;
    const { distrust, replay } = this.#parts;
    await setAsideAhead(this.#group, await ahead, this.#shared);
    await this.claim();
    const differsAt = store.differsAt(groupIdx);
    const all = candidates(store.list(groupIdx), view).usable;
    if (differsAt === 0 && all[0] !== undefined && proneMachines(this.#group, all[0]).length > 0)
      await setAsideShortWrites(this.#shared, this.#group, all);
    const sound = store.list(groupIdx).filter(({ manifest }) => manifest.instanceId >= differsAt);
    const { above, usable } = candidates(sound, view);
    // A group's only voter need not install a checkpoint that its accepted values reach, because everything that it has
    // accepted is chosen.
    const hasLog =
      isOnlyVoter(view.configuration, self.nodeId) && this.#end >= (above?.manifest.instanceId ?? 0);
    if (above !== undefined && !hasLog && (await this.#finish(above))) return undefined;
    // Verify that checkpoint even though it is not installed, since the log will soon be deleted up to it.
    if (above !== undefined && hasLog) await this.#verified(above);
    for (const checkpoint of usable) {
      const local = await this.#verified(checkpoint);
      if (local === undefined) continue;
      distrust.replacedBy(checkpoint);
      replay.begin(local);
      const onDamaged = (error: GaiosError): void => {
        void setAsideCheckpoint(this.#shared, checkpoint, error);
        tryAnother();
      };
      return { ...local, onDamaged };
    }
    const needsIt = hasLog && (view.minChosen > 1 || differsAt > 0);
    if (above !== undefined && needsIt && (await this.#finish(above))) return undefined;
    if (differsAt > 0) audit.beginStopped(differsAt);
    return undefined;
  }

  /**
   * Installs a checkpoint that is ahead of the log. Either its installation was interrupted, or it contains instances
   * that this log does not know to be chosen. Returns false if another checkpoint is needed.
   */
  async #finish(checkpoint: StoredCheckpoint): Promise<boolean> {
    const { installation, replay } = this.#parts;
    if (!installation.mayReplaceLog(checkpoint, await this.#isChecked(checkpoint))) return false;
    const local = await this.#verified(checkpoint);
    if (local === undefined) return false;
    const onDamaged = (error: GaiosError): void => installation.giveUp(checkpoint, error);
    const { verdict, finished } = this.#group.installations.start({ ...local, onDamaged });
    if (verdict === 'unfit')
      await setAsideCheckpoint(this.#shared, checkpoint, new Error('it does not fit this log'));
    if (verdict !== 'installed') return verdict === 'stopped';
    replay.begin(local);
    const pin = this.#pin;
    this.#pin = undefined;
    void finished.then(() => pin?.release());
    void finished.then(() => installation.ended(checkpoint, 0));
    return true;
  }

  /**
   * Whether a checkpoint counts as checked at the start. Only a group's sole voter runs the check: it may have made the
   * checkpoint from a damaged file just before a crash, and no peer could repair that. So its start waits for as long
   * as the check cannot be completed.
   */
  async #isChecked(checkpoint: StoredCheckpoint): Promise<boolean> {
    if (!isOnlyVoter(this.#group.view.configuration, this.#shared.self.nodeId)) return true;
    const { store, clock } = this.#shared;
    while (!this.#group.isStopped) {
      try {
        await this.#parts.checks.check(checkpoint);
        return true;
      } catch {
        // Stop retrying if the checkpoint has left the store, which means that it was found damaged.
        if (store.get(checkpoint.groupIdx, checkpoint.id) === undefined) break;
      }
      await sleep(clock, TIMEOUTS.pollMs);
    }
    return false;
  }

  /**
   * Returns the checkpoint if it is intact, as far as this start needs it, and sets it aside otherwise. This is checked
   * first because an installation deletes the log that the checkpoint replaces.
   */
  async #verified(checkpoint: StoredCheckpoint): Promise<LocalCheckpoint | undefined> {
    const { store } = this.#shared;
    const { groupIdx, id } = checkpoint;
    // The checkpoint may have been removed in favour of a newer one.
    if (store.get(groupIdx, id) === undefined) return undefined;
    const pin = store.pin(groupIdx, id);
    try {
      const local = await followReading(this.#shared, 'verify', checkpoint, () =>
        verifiedForStart(this.#shared, this.#group, checkpoint),
      );
      this.#release();
      this.#pin = pin;
      return followLoads(this.#shared, checkpoint, local);
    } catch (error) {
      pin.release();
      if (!isUnusable(error)) throw error;
      await setAsideCheckpoint(this.#shared, checkpoint, error);
      return undefined;
    }
  }

  #release(): void {
    this.#pin?.release();
    this.#pin = undefined;
  }
}
