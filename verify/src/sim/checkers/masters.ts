/**
 * Checks what nodes are told about masters (docs/master.md). A process must be told each version at most once and in
 * order, and all processes must be told the same.
 */

import { violated } from '@gaios/testkit-base/internal';

export class Masters {
  /** The master of each version, by group and version. */
  readonly #known = new Map<string, number>();
  /** The last version that each process was told, by incarnation and group. */
  readonly #told = new Map<string, number>();

  /** Forgets what the process was told. A group that merely returns to a process must not repeat a version. */
  dropped(incarnation: string, groupIdx: number): void {
    this.#told.delete(`${incarnation}/${groupIdx}`);
  }

  told(incarnation: string, groupIdx: number, node: number, version: number): void {
    const last = this.#told.get(`${incarnation}/${groupIdx}`) ?? 0;
    if (version <= last) {
      violated('masters', `${incarnation} is told version ${version} of group ${groupIdx} after ${last}`);
    }
    this.#told.set(`${incarnation}/${groupIdx}`, version);
    const known = this.#known.get(`${groupIdx}/${version}`) ?? node;
    this.#known.set(`${groupIdx}/${version}`, known);
    if (known !== node) {
      violated(
        'masters',
        `version ${version} of group ${groupIdx} names node ${known}, but also node ${node}`,
      );
    }
  }
}
