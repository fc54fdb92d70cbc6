/**
 * Remembers the last version of each group's master, or of its members, that this process has reported to the user, so
 * that no change is reported twice. A group that returns to this node executes its log again, and its new replica does
 * not know what the old one has reported.
 */

import type { Group } from '../group/group.ts';

export type GroupAt = (groupIdx: number) => Pick<Group, 'bootstrap' | 'membership'> | undefined;

export class ReportedVersions {
  readonly #groupAt: GroupAt;
  /**
   * The last reported versions, by group index. They are kept for each incarnation (`life`) and history id, since
   * versions begin anew in each incarnation, and may go back when a repair gives the group a new history id.
   */
  readonly #groups = new Map<number, { readonly life: number; readonly byHistoryId: Map<number, number> }>();

  constructor(groupAt: GroupAt) {
    this.#groupAt = groupAt;
  }

  /** Records a version as reported. Returns false if this version or a later one was reported before. */
  add(groupIdx: number, version: number, group = this.#groupAt(groupIdx)): boolean {
    if (group === undefined) return true;
    const { life } = group.bootstrap;
    const { gid } = group.membership.machine.configuration;
    let reported = this.#groups.get(groupIdx);
    if (reported?.life !== life) this.#groups.set(groupIdx, (reported = { life, byHistoryId: new Map() }));
    if (version <= (reported.byHistoryId.get(gid) ?? 0)) return false;
    reported.byHistoryId.set(gid, version);
    return true;
  }
}
