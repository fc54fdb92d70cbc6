/** What a node does for one machine in a purge (packages/operations/README.md, "Purges"). */

import { allChannels, isNew } from '@gaios/machine';
import { resultOf } from '@gaios/handles/internal';
import { featuresOf, revisionOf } from '@gaios/machine/internal';
import { GaiosError, type Slices } from '@gaios/sm-base';
import type { TimeLeft } from '@gaios/engine/internal';
import type { LocalMachine } from '../local-machine.ts';

export class MachinePurge {
  /** Counts the progress of `purgeFiles`. */
  steps = 0;
  readonly #machine: LocalMachine;

  constructor(machine: LocalMachine) {
    this.#machine = machine;
  }

  get smId(): number {
    return this.#machine.replica.smId;
  }

  get setAside(): readonly string[] {
    return this.#machine.replica.purgeOfFiles?.setAside() ?? [];
  }

  /** The number of the last event that is at least this old. Call it after a read barrier. */
  lastEvent(ageMs: number): number {
    const { replica, group, shared } = this.#machine;
    const header = replica.header(group.groupIdx);
    return replica.eventTimes.lastUpTo(Math.max(header.nowMs, shared.clock.wallMs()) - ageMs, header);
  }

  /** Whether a watcher may still want an event up to this number, or an effect or a message is pending. */
  needsGrace(lastEvent: number): boolean {
    const { replica, group } = this.#machine;
    const { eventsEmitted, events, effects, strict } = replica.header(group.groupIdx);
    return lastEvent > eventsEmitted - events || effects > 0 || (strict?.messages ?? 0) > 0;
  }

  /** A receiver keeps its last outcomes until the next delivery confirms them. So each receiver gets an empty one. */
  async confirmOutcomes(left: TimeLeft): Promise<void> {
    const { replica, group, shared, facts } = this.#machine;
    const from = { ...facts, life: group.bootstrap.life };
    for (const channel of replica.read(group.groupIdx, allChannels)) {
      const { groupIdx, smId, life, previous, concluded, stopped } = channel;
      if (life === undefined || previous === '' || stopped !== undefined) continue;
      if (!shared.directory.exists(groupIdx) || (shared.directory.entryOf(groupIdx)?.life ?? 0) !== life)
        continue;
      const delivery = { from, previous, number: concluded + 1, messages: [] };
      const receipt = await shared.service.request(
        { kind: 'deliver', groupIdx, smId, life, delivery, internals: [] },
        left(),
      );
      // After a mismatch, later deliveries have confirmed the outcomes, or will.
      if ('isPaused' in receipt)
        throw new GaiosError('UNAVAILABLE', `a backup has paused the messages to group ${groupIdx}`);
    }
  }

  /** Writes the entries of the purge. Rejects with NOT_DEPLOYED, and as a proposal does. */
  async erase({ ageMs, events }: { ageMs: number; events: number }, left: TimeLeft): Promise<void> {
    const machine = this.#machine;
    const { replica, group, facts } = machine;
    const header = replica.header(group.groupIdx);
    if (isNew(header)) return;
    if (!featuresOf(revisionOf(header)).sharedAndPurgeEntries) {
      const detail = `${replica.name} has not left its old class or rules yet. Purge again when its upgrade has taken effect`;
      throw new GaiosError('NOT_DEPLOYED', detail, { facts });
    }
    const areAgesKnown = replica.read(group.groupIdx, (store) => replica.answerAges.areKnown(store, ageMs));
    for (let isComplete = false; !isComplete;) {
      const entry = {
        kind: 'purge',
        ageMs: areAgesKnown ? ageMs : 0,
        events,
        version: machine.entryVersion(),
      } as const;
      const reply = await machine.propose(machine.encode(entry), { waitForRoom: true, ...left() }, true);
      isComplete = reply.status !== 'early' && resultOf('purge', reply.status, reply.value) === true;
    }
  }

  /** Removes what is left of deleted data from the machine's files. Rejects with UNAVAILABLE, and errors of the disk. */
  async purgeFiles(mustShrink: boolean): Promise<void> {
    const { replica, group } = this.#machine;
    const files = replica.purgeOfFiles?.of(group.groupIdx);
    if (files === undefined) return;
    try {
      if (mustShrink || files.shrinksQuickly) return await this.#work((slices) => files.shrink(slices), true);
    } catch (error) {
      // Erasing needs no room on the disk.
      if (mustShrink || !(error instanceof GaiosError && error.code.startsWith('STORAGE_'))) throw error;
    }
    await this.#work((slices) => files.overwrite(slices), false);
  }

  async #work(body: (slices: Slices) => Promise<void>, blocksGroup: boolean): Promise<void> {
    const { executor } = this.#machine.group;
    const { work, slices } = await executor.between(() => {
      const begun = executor.beginWork();
      const own = begun.slices();
      if (blocksGroup) own.hold();
      return { work: begun, slices: own };
    }, 0);
    try {
      await body({
        hold: () => slices.hold(),
        pause: () => {
          this.steps++;
          return slices.pause();
        },
      });
    } finally {
      work.end();
    }
  }
}
