/** Checks that a cluster records only addresses at which another node has reached the member (verify/README.md, X12). */

import type { Configuration, Member } from '@gaios/core';
import { vacatedAddress } from '@gaios/sm-base/internal';
import type { Site } from './site.ts';
import type { Volume } from './volume.ts';

export class AddressChecker {
  readonly #site: Site;
  /** By address: the volumes of the processes that have got another's question there. */
  readonly #reached = new Map<string, Set<Volume>>();
  readonly #checked = new WeakSet<Configuration>();

  constructor(site: Site) {
    this.#site = site;
  }

  reached(address: string, volume: Volume): void {
    this.#reached.set(address, (this.#reached.get(address) ?? new Set<Volume>()).add(volume));
  }

  /** A member that has no disk yet stands for whichever process was reached at its address. */
  check(groups: Iterable<[number, Configuration]>, volumeOf: (member: Member) => Volume | undefined): void {
    for (const [groupIdx, configuration] of groups) {
      if (this.#checked.has(configuration)) continue;
      this.#checked.add(configuration);
      for (const member of configuration.members) {
        const { nodeId, address } = member;
        const [volume, reached] = [volumeOf(member), this.#reached.get(address)];
        if (address === vacatedAddress(nodeId) || (reached && (!volume || reached.has(volume)))) continue;
        this.#site.fail(
          'address',
          `group ${groupIdx} has node ${nodeId} at ${address}, where no other node has reached it`,
        );
      }
    }
  }
}
