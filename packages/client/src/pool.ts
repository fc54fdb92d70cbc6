/** The addresses that a client knows, given or advertised, each with its connection. */

import type { NodeUrl } from '@gaios/proto/client';
import { GaiosError } from '@gaios/sm-base';
import type { Connection } from './connection.ts';
import { advertisedUrl } from './options.ts';

/** How many addresses are dialled at a time. More than one, since an address may swallow what is sent to it. */
const DIALS = 3;
/** More than a cluster has nodes. */
const ADVERTISED_MAX = 256;

export class Pool {
  readonly #given: readonly Connection[];
  readonly #make: (url: string) => Connection;
  /** By node. */
  readonly #advertised = new Map<number, Connection>();
  /** The given ones come first. */
  all: readonly Connection[];

  constructor(urls: readonly string[], make: (url: string) => Connection) {
    this.#make = make;
    this.#given = urls.map(make);
    this.all = this.#given;
  }

  get open(): Connection[] {
    return this.all.filter(({ state }) => state === 'open');
  }

  /** Why nothing is open. */
  get failure(): GaiosError {
    const reasons = this.all.map(({ url, failure }) => failure?.message ?? `${url}: no answer`);
    return new GaiosError('UNAVAILABLE', `no node could be reached: ${reasons.slice(0, 8).join('; ')}`);
  }

  /** The refusal of a node, if no address is left to hope for. */
  get refusal(): GaiosError | undefined {
    if (this.all.some(({ state, failure }) => state === 'open' || failure === undefined)) return undefined;
    // An advertised address may lead elsewhere from here, so only the given ones decide.
    const refused = this.#given.filter(({ failure }) => failure?.code !== 'UNAVAILABLE');
    return refused.find(({ state }) => state === 'closed')?.failure;
  }

  /** Addresses of nodes that are not named stay, since `source` may only have missed them. */
  learn(source: Connection, nodes: readonly NodeUrl[]): void {
    for (const { nodeId, url: text } of nodes) {
      const url = advertisedUrl(text, source.url);
      const isFull = this.#advertised.size >= ADVERTISED_MAX && !this.#advertised.has(nodeId);
      if (url === undefined || isFull) continue;
      const connection = this.all.find((each) => each.url === url) ?? this.#make(url);
      connection.nodeId ||= nodeId;
      this.#advertised.set(nodeId, connection);
      this.all = [...new Set([...this.all, connection])];
    }
    const wanted = new Set([...this.#given, ...this.#advertised.values()]);
    this.all = this.all.filter((each) => wanted.has(each) || each.state !== 'closed');
  }

  /** The open connection to a node. If there is none, it is dialled. */
  reach(nodeId: number): Connection | undefined {
    const open = this.all.find((each) => each.nodeId === nodeId && each.state === 'open');
    if (open !== undefined) return open;
    this.#advertised.get(nodeId)?.dial();
    // A given address may lead to the node where the advertised one does not.
    for (const each of this.#given)
      if (each.nodeId === nodeId || (each.nodeId === 0 && each.failure === undefined)) each.dial();
    return undefined;
  }

  /** Dials those that have waited longest. */
  dialSome(): void {
    const closed = this.all.filter(({ state }) => state === 'closed');
    for (const each of closed.toSorted((a, b) => a.redialMs - b.redialMs || 0).slice(0, DIALS)) each.dial();
  }
}
