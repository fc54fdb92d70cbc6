/**
 * Each program writes to the journals of its own replicas, so it is known which generation has acknowledged an entry.
 * Checks what becomes of those entries (verify/README.md, "A cluster that manages itself").
 */

import { violated } from '@gaios/testkit-base/internal';
import type { Node } from 'gaios/engine';
import type { Generations } from './generations.ts';
import { entryOf, JOURNAL } from './journal.ts';
import type { Observed } from './observed.ts';
import type { Program } from '../program.ts';

const WRITE_MS = 700;
const TIMEOUT_MS = 3_000;

interface Acknowledged {
  readonly entry: string;
  readonly groupIdx: number;
  readonly gid: number;
  readonly instanceId: number;
}

export class JournalWriters {
  isWriting = false;
  readonly #platform: Observed;
  readonly #generations: Generations;
  readonly #acknowledged: Acknowledged[] = [];
  #serial = 0;

  constructor(platform: Observed, generations: Generations) {
    this.#generations = generations;
    this.#platform = platform;
    if (platform.site.plan.hasJournals !== true) return;
    platform.site.every(WRITE_MS, () => {
      if (this.isWriting) this.writeEverywhere();
    });
  }

  writeEverywhere(): void {
    for (const program of this.#platform.programs) {
      const { node, journals, isEnding, clock } = program;
      if (node === undefined || isEnding || clock.isFrozen) continue;
      // Most of these calls are expected to fail while a quorum is missing.
      for (const groupIdx of journals.keys()) this.#write(program, node, groupIdx).catch(() => {});
    }
  }

  /** Every replica of these groups must get each acknowledged entry, unless a repair has given it up. @throws SimViolation */
  async checkReplicas(groupIdxs: readonly number[]): Promise<void> {
    const { site, history } = this.#platform;
    const due = this.#acknowledged.filter((each) => groupIdxs.includes(each.groupIdx) && this.#isKept(each));
    const lackOf = ({ name, volume, journals }: Program, groupIdx: number): string | undefined => {
      const { members = [] } = history.groups.get(groupIdx) ?? {};
      if (members.every(({ storageId }) => storageId !== volume.disk.storageId)) return undefined;
      const entries = new Set(journals.get(groupIdx)?.entries);
      const missing = due.find((each) => each.groupIdx === groupIdx && !entries.has(each.entry));
      return missing && `group ${groupIdx} has acknowledged ${missing.entry} but ${name} does not have it`;
    };
    const lack = (): string | undefined =>
      this.#platform.programs.flatMap((program) => groupIdxs.flatMap((at) => lackOf(program, at) ?? []))[0];
    await site.until('acknowledged', lack, site.within(30_000));
  }

  /** An entry that a repair has given up must still be in some folder. @throws SimViolation */
  checkLost(): void {
    const { site, history } = this.#platform;
    const lost = this.#acknowledged.filter((each) => !this.#isKept(each));
    if (lost.length === 0) return;
    site.count('writes lost by a repair');
    const held = new Set(history.volumes.flatMap((volume) => volume.entries));
    const gone = lost.find(({ entry }) => !held.has(entry));
    if (gone !== undefined)
      violated('set aside', `a repair of group ${gone.groupIdx} has lost ${gone.entry} and no folder has it`);
  }

  /** The groups that have acknowledged nothing since then, in their present generation. */
  silentSince(sinceMs: number): number[] {
    return [...this.#platform.history.groups].flatMap(([groupIdx, { gid }]) =>
      this.#generations.servedMs(gid) < sinceMs ? groupIdx : [],
    );
  }

  #isKept({ groupIdx, gid, instanceId }: Acknowledged): boolean {
    const { gid: present, formerEras = [] } = this.#platform.history.groups.get(groupIdx) ?? {};
    const at = formerEras.findIndex((era) => era.gid === gid);
    return gid === present || (at >= 0 && formerEras.slice(at).every((era) => instanceId <= era.certainUpTo));
  }

  async #write(program: Program, node: Node, groupIdx: number): Promise<void> {
    const { site } = this.#platform;
    const entry = entryOf(++this.#serial);
    const beganMs = site.nowMs;
    const { instanceId } = await node.propose(groupIdx, Buffer.from(entry), JOURNAL, {
      timeoutMs: TIMEOUT_MS,
    });
    const { gid } = node.showMembership(groupIdx);
    this.#acknowledged.push({ entry, groupIdx, gid, instanceId });
    this.#generations.served(gid, program.name, beganMs);
  }
}
