/**
 * The generations of all groups, as the nodes write them to their disks. Checks that a repair leaves one history, and
 * destroys none (verify/README.md, "A cluster that manages itself").
 */

import type { Configuration } from '@gaios/core';
import { violated } from '@gaios/testkit-base/internal';
import { Contacts } from './contacts.ts';
import { votersIn } from '../history.ts';
import { entriesIn } from './journal.ts';
import type { Observed } from './observed.ts';
import type { Program } from '../program.ts';
import type { Volume } from '../volume.ts';

const LOOK_MS = 250;

interface Generation {
  readonly groupIdx: number;
  /** Its first configuration, and its newest. */
  readonly first: Configuration;
  now: Configuration;
  /** The disks that its repair has shut out. */
  readonly shutOut: readonly string[];
  /** When its last acknowledged write began. */
  servedMs: number;
  /** When it first acknowledged a write after the last fault. */
  servesSinceMs: number;
  /** The disks of its voters when the last fault had just ended. Moving a vote after that excuses nothing. */
  voters: readonly string[];
  /** All of those have been up since, so it may take a repaired node for a copy in staging. */
  wasWhole: boolean;
}

const disksOf = ({ members, outgoing = [] }: Configuration): string[] =>
  [...members, ...outgoing].flatMap(({ storageId }) => (storageId === '' ? [] : storageId));

const follows = (later: Generation, { first }: Generation): boolean =>
  later.first.formerEras?.some(({ gid }) => gid === first.gid) === true;

export class Generations {
  /** How long a node may serve after it could have learned of a repair: two lookups, with their timeouts. */
  readonly meetMs: number;
  readonly #platform: Observed;
  readonly #contacts: Contacts;
  readonly #byHistoryId = new Map<number, Generation>();
  /** The replicas that were shut out, and then left their log, each with its last entry. */
  readonly #dropped: { readonly name: string; readonly volume: Volume; readonly entry: string }[] = [];

  constructor(platform: Observed) {
    this.#platform = platform;
    this.#contacts = new Contacts(platform);
    this.meetMs = 2 * platform.site.plan.tuning.silentAfterMs;
    if (platform.site.plan.hasJournals === true) platform.site.every(LOOK_MS, () => this.#noteWhole());
  }

  /** Whether two generations of group 0 run, of which neither can know that it should stop. */
  get isSplit(): boolean {
    const historyIds = this.#platform.programs.flatMap(
      ({ node, volume }) => (node && volume.historyIdOf(0)) ?? [],
    );
    const running = historyIds.flatMap((historyId) => this.#byHistoryId.get(historyId) ?? []);
    return running.some((a) => running.some((b) => a !== b && this.#mayBothServe(a, b)));
  }

  servedMs(historyId: number): number {
    return this.#byHistoryId.get(historyId)?.servedMs ?? -Infinity;
  }

  concluded(program: Program, groupIdx: number, now: Configuration): void {
    const known = this.#byHistoryId.get(now.gid);
    if (known !== undefined) return void (now.version > known.now.version && (known.now = now));
    const former = this.#byHistoryId.get(now.formerEras?.at(-1)?.gid ?? 0);
    const shutOut = former ? disksOf(former.now).filter((each) => !disksOf(now).includes(each)) : [];
    const times = { servedMs: -Infinity, servesSinceMs: -Infinity };
    this.#byHistoryId.set(now.gid, {
      groupIdx,
      first: now,
      now,
      shutOut,
      voters: [],
      wasWhole: false,
      ...times,
    });
    if (former === undefined) return;
    const { site } = this.#platform;
    site.touch(`${program.name} applies a repair of group ${groupIdx}`);
    site.count(groupIdx === 0 ? 'group 0 repaired' : 'another group repaired');
    // Only the first node has a choice. The others must follow it, or its generation would have no quorum.
    const answering = this.#contacts
      .of(program.host, program.startedMs)
      .find(({ volume }) => shutOut.includes(volume.disk.storageId));
    if (answering !== undefined)
      site.fail(
        'late repair',
        `${program.name} applies a repair of group ${groupIdx} that shuts out ${answering.name}, which is up`,
      );
  }

  /** A node is about to delete the log of a group. */
  drops({ name, volume }: Program, groupIdx: number): void {
    const own = this.#byHistoryId.get(volume.historyIdOf(groupIdx) ?? 0);
    const { storageId } = volume.disk;
    if (own === undefined || !disksOf(own.now).includes(storageId)) return;
    if (
      ![...this.#byHistoryId.values()].some((each) => follows(each, own) && each.shutOut.includes(storageId))
    )
      return;
    const entry = volume.disk
      .peek(groupIdx)
      .records.flatMap(({ value }) => entriesIn(value))
      .at(-1);
    if (entry !== undefined) this.#dropped.push({ name: `group ${groupIdx} on ${name}`, volume, entry });
  }

  /** @throws SimViolation */
  checkSetAside(): void {
    for (const { name, volume, entry } of this.#dropped.splice(0))
      if (!volume.entries.includes(entry))
        violated('set aside', `a repair has shut out the replica of ${name}, and it was deleted`);
  }

  /** A generation has acknowledged a write on this pod. */
  served(historyId: number, name: string, beganMs: number): void {
    const { site } = this.#platform;
    const own = this.#byHistoryId.get(historyId);
    if (own === undefined) return;
    if (own.servesSinceMs < site.disturbedMs) own.servesSinceMs = site.nowMs;
    own.servedMs = Math.max(own.servedMs, beganMs);
    this.#notePrevailing(own);
    for (const other of this.#byHistoryId.values()) {
      if (other === own || other.groupIdx !== own.groupIdx || this.#platform.history.clusters.size > 1)
        continue;
      const sinceMs = Math.max(own.servesSinceMs, other.servesSinceMs);
      const untilMs = Math.min(own.servedMs, other.servedMs);
      if (follows(other, own) && other.servedMs > -Infinity) site.count('old generation serves');
      if (untilMs <= Math.max(sinceMs, site.disturbedMs) + this.meetMs) continue;
      if (this.isSplit) continue;
      site.fail(
        'two generations',
        `group ${own.groupIdx} serves on ${name}, and in another generation, long after the two could have met`,
      );
    }
  }

  /** For two generations of group 0. Within one cluster, group 0 says which generation of another group counts. */
  #mayBothServe(a: Generation, b: Generation): boolean {
    if (follows(a, b)) return false;
    if (follows(b, a)) return a.wasWhole;
    // Survivors that knew nothing of each other were repaired one by one.
    return disksOf(a.first).every((each) => !disksOf(b.first).includes(each));
  }

  /** Outside group 0, either generation may win, as long as the other one ends. */
  #notePrevailing({ groupIdx, now, servesSinceMs }: Generation): void {
    const { site, history } = this.#platform;
    const { gid = now.gid } = history.groups.get(groupIdx) ?? {};
    const aloneMs = site.nowMs - Math.max(servesSinceMs, site.disturbedMs, this.servedMs(gid));
    if (groupIdx !== 0 && gid !== now.gid && aloneMs > this.meetMs && !this.isSplit)
      history.prevails(groupIdx, now);
  }

  #noteWhole(): void {
    const { site, programs } = this.#platform;
    const isMeeting = site.nowMs <= site.disturbedMs + this.meetMs / 2;
    for (const [historyId, generation] of this.#byHistoryId) {
      if (generation.groupIdx !== 0) continue;
      const isUp = (storageId: string): boolean =>
        programs.some(
          ({ volume }) => volume.disk.storageId === storageId && volume.historyIdOf(0) === historyId,
        );
      if (isMeeting) generation.voters = votersIn(generation.now.members).map(({ storageId }) => storageId);
      const isWhole = generation.voters.length > 0 && generation.voters.every(isUp);
      generation.wasWhole = isWhole || (generation.wasWhole && !isMeeting);
    }
  }
}
