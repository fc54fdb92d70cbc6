/** Notes since when each pod could find each running node by DNS, and get its answer. */

import type { Observed } from './observed.ts';
import type { Program } from '../program.ts';

/** Shorter than any fault. */
const LOOK_MS = 100;

export class Contacts {
  /** By the node that answers, and the host that asks. */
  #sinceMs = new Map<Program, Map<number, number>>();

  constructor(platform: Observed) {
    if (platform.site.plan.hasJournals === true) platform.site.every(LOOK_MS, () => this.#look(platform));
  }

  /** The nodes that have been within the reach of this host ever since that time. */
  of(host: number, sinceMs: number): Program[] {
    return [...this.#sinceMs].flatMap(([program, hosts]) =>
      !program.isEnding && (hosts.get(host) ?? Infinity) <= sinceMs ? program : [],
    );
  }

  #look(platform: Observed): void {
    const { network, site, pods, programs } = platform;
    const { hosts, published } = network;
    const before = this.#sinceMs;
    this.#sinceMs = new Map();
    if (network.dnsFault !== undefined || hosts.lookupFaults.size + hosts.late.size > 0) return;
    for (const program of programs) {
      if (program.node === undefined || !published.includes(program.host)) continue;
      const askers = pods.filter(({ host }) => !platform.isCut(host, program.host));
      const sinceMs = (host: number): number => before.get(program)?.get(host) ?? site.nowMs;
      this.#sinceMs.set(program, new Map(askers.map(({ host }) => [host, sinceMs(host)])));
    }
  }
}
