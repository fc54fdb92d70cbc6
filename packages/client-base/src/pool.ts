/**
 * The addresses that a client knows, given or advertised, each with its connection. A load balancer, or a name with several
 * addresses, leads to several nodes. Such an address gets spare connections, one for each further node that is needed.
 */

import type { NodeUrl } from '@gaios/proto/client';
import { GaiosError } from '@gaios/sm-base';
import type { Connection } from './connection.ts';
import { advertisedUrl } from './options.ts';
import type { ClientPorts } from './types.ts';

/** How many addresses are dialled at a time. More than one, since an address may swallow what is sent to it. */
const DIALS = 3;
/** The fewest and the most advertised addresses that there is room for. The most is more than a cluster has nodes. */
const ADVERTISED = [8, 256] as const;
/** The wait between two spare connections doubles from the first to the second, ms. */
const SPARE_MS = [50, 4_000] as const;

export class Pool {
  readonly #given: readonly Connection[];
  readonly #ports: ClientPorts;
  readonly #make: (url: string) => Connection;
  /** By node, the one that was named last at the end. */
  readonly #advertised = new Map<number, Connection>();
  /** Twice the longest list that a node has sent. */
  #advertisedMax: number = ADVERTISED[0];
  /** Each is dialled only once. */
  readonly #spares = new Set<Connection>();
  #sparesDialled = 0;
  #nextSpareMs = -Infinity;
  /** The given ones come first. */
  all: readonly Connection[];

  constructor(urls: readonly string[], ports: ClientPorts, make: (url: string) => Connection) {
    this.#ports = ports;
    this.#make = make;
    this.#given = urls.map(make);
    this.all = this.#given;
  }

  get open(): Connection[] {
    return this.all.filter(({ state }) => state === 'open');
  }

  /** Why nothing is open. */
  get failure(): GaiosError {
    const reasons = this.#ofAddresses.map(({ url, failure }) => failure?.message ?? `${url}: no answer`);
    return new GaiosError('UNAVAILABLE', `no node could be reached: ${reasons.slice(0, 8).join('; ')}`);
  }

  /** The refusal of a node, if no address is left to hope for. */
  get refusal(): GaiosError | undefined {
    if (this.open.length > 0 || this.#ofAddresses.some(({ failure }) => failure === undefined))
      return undefined;
    // An advertised address may lead elsewhere from here, so only the given ones decide.
    const refused = this.#given.filter(({ failure }) => failure?.code !== 'UNAVAILABLE');
    return refused.find(({ state }) => state === 'closed')?.failure;
  }

  /**
   * Addresses of nodes that are not named stay, since `source` may only have missed them. But each rollout may bring new
   * nodes. So those addresses are dialled last, and the oldest make room.
   */
  learn(source: Connection, nodes: readonly NodeUrl[]): void {
    this.#advertisedMax = Math.min(ADVERTISED[1], Math.max(this.#advertisedMax, 2 * nodes.length));
    const first = new Set(this.#given);
    for (const { nodeId, url: text } of nodes.slice(0, ADVERTISED[1])) {
      const url = advertisedUrl(text, source.url);
      if (url === undefined) continue;
      const connection = this.#ofAddresses.find((each) => each.url === url) ?? this.#make(url);
      connection.nodeId ||= nodeId;
      this.#advertised.delete(nodeId);
      this.#advertised.set(nodeId, connection);
      first.add(connection);
      this.all = [...new Set([...this.all, connection])];
    }
    for (const nodeId of this.#advertised.keys())
      if (this.#advertised.size > this.#advertisedMax) this.#advertised.delete(nodeId);
    const wanted = new Set([...this.#given, ...this.#advertised.values()]);
    this.all = this.all
      .filter((each) => wanted.has(each) || each.state !== 'closed')
      .toSorted((a, b) => Number(first.has(b)) - Number(first.has(a)));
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

  /**
   * The open connection with the shortest round trip among those that suit. It dials and measures those that may be
   * nearer, for the next time.
   */
  nearest(suits: (connection: Connection) => boolean): Connection | undefined {
    const suitable = this.all.filter(suits).toSorted((a, b) => a.distanceMs - b.distanceMs || 0);
    const best = suitable.find(({ state, distanceMs }) => state === 'open' && distanceMs < Infinity);
    for (const each of suitable)
      if (each.distanceMs === Infinity || each.distanceMs < (best?.distanceMs ?? Infinity)) each.measure();
    return best;
  }

  /** Dials those that have waited longest. */
  dialSome(): void {
    const closed = this.all.filter(({ state }) => state === 'closed');
    for (const each of closed.toSorted((a, b) => a.redialMs - b.redialMs || 0).slice(0, DIALS)) each.dial();
  }

  /** For when no open connection will do: dials an address again that is in use, in the hope of another node. */
  dialSpare(): void {
    const { clock, random } = this.#ports;
    const nowMs = clock.monotonicMs();
    if (nowMs < this.#nextSpareMs) return;
    const shared = this.#ofAddresses.filter((each) => each.state !== 'closed' && !this.#isOfOneNode(each));
    if (shared.length === 0) return;
    if (nowMs > this.#nextSpareMs + SPARE_MS[1]) this.#sparesDialled = 0;
    const spare = this.#make((shared[Math.floor(random.next() * shared.length)] as Connection).url);
    const waitMs = Math.min(SPARE_MS[1], SPARE_MS[0] * 2 ** this.#sparesDialled++);
    this.#nextSpareMs = nowMs + waitMs * (0.5 + random.next() / 2);
    this.#spares.add(spare);
    this.all = [...this.all, spare];
    spare.dial();
  }

  /** Whether this is a spare connection that has led to a node which the client has already. */
  isNeedless(connection: Connection, nodeId: number): boolean {
    return this.#spares.has(connection) && this.open.some((each) => each.nodeId === nodeId);
  }

  closed(connection: Connection): void {
    if (this.#spares.delete(connection)) this.all = this.all.filter((each) => each !== connection);
  }

  /** One for each address. */
  get #ofAddresses(): Connection[] {
    return this.all.filter((each) => !this.#spares.has(each));
  }

  /** One node advertises it, and the others have addresses of their own. */
  #isOfOneNode(connection: Connection): boolean {
    const advertised = [...this.#advertised.values()];
    return advertised.length > 1 && advertised.filter((each) => each === connection).length === 1;
  }
}
