/**
 * Turns the option `discover` into addresses. A lookup may be slow, fail, hang or cost money. So callers work with the
 * latest answer, and this class decides when to look again.
 */

import {
  isAddress,
  isObject,
  limited,
  NODES_MAX,
  reasonOf,
  srvNameOf,
  type Discover,
} from '@gaios/engine/internal';
import { formatAddress, GaiosError, parseAddress, type Clock, type Random } from '@gaios/sm-base';
import type { DiscoveryNetwork } from '@gaios/sm-base/internal';

export interface Endpoint {
  readonly address: string;
  /** What the host stands for on this computer. Undefined if the host is a name that could not be resolved. */
  readonly ip: string | undefined;
}

export interface LookupResult {
  readonly endpoints: readonly Endpoint[];
  readonly beganMs: number;
  readonly endedMs: number;
}

export interface LookupPorts {
  readonly network: DiscoveryNetwork;
  readonly clock: Clock;
  readonly random: Random;
}

/** Twice as many as a cluster can have, since a rollout may list the old and the new nodes. */
export const ADDRESSES_MAX = 2 * NODES_MAX;

/** The pauses between lookups, as multiples of `silentAfterMs`. DNS is cheap, but a function often calls a cloud's API. */
const PAUSES = {
  dns: { urgent: 0, calm: 0, firstRetry: 0.05, lastRetry: 0.4 },
  function: { urgent: 0.2, calm: 12, firstRetry: 0.4, lastRetry: 3 },
};
/** After how many times `silentAfterMs` a lookup counts as failed, and after how many its late answer is ignored. */
const HUNG = 2;
const OUTDATED = 12;

export class Lookup {
  /** Has no endpoints until a lookup has succeeded. */
  latest: LookupResult = { endpoints: [], beganMs: -Infinity, endedMs: -Infinity };
  /** For people. Undefined if the last lookup has succeeded. */
  problem: string | undefined = '`discover` has not answered yet';
  readonly #discover: Discover;
  readonly #ports: LookupPorts;
  readonly #silentAfterMs: number;
  readonly #pauses: (typeof PAUSES)['dns'];
  /** When the lookup began that is under way. */
  #pendingSinceMs: number | undefined;
  /** Resolves when the latest lookup has ended. */
  #ended: Promise<void> = Promise.resolve();
  #endedMs = -Infinity;
  #failures = 0;
  #backoff = 0;

  constructor(discover: Discover, ports: LookupPorts, silentAfterMs: number) {
    this.#discover = discover;
    this.#ports = ports;
    this.#silentAfterMs = silentAfterMs;
    this.#pauses = PAUSES[typeof discover === 'function' ? 'function' : 'dns'];
  }

  get addresses(): string[] {
    return this.latest.endpoints.map(({ address }) => address);
  }

  /** Begins a lookup if one is due, and waits at most `timeoutMs` for it. Never rejects. */
  async refresh(need: 'urgent' | 'calm', timeoutMs = this.#silentAfterMs / 2): Promise<void> {
    const { clock } = this.#ports;
    const nowMs = clock.monotonicMs();
    if (nowMs >= (this.#pendingSinceMs ?? Infinity) + HUNG * this.#silentAfterMs)
      this.#failed('there is no answer in time');
    const dueMs = this.#endedMs + Math.max(this.#pauses[need], this.#backoff) * this.#silentAfterMs;
    if (this.#pendingSinceMs === undefined && nowMs >= dueMs) await this.lookNow(timeoutMs);
  }

  /** Waits at most `timeoutMs` for the lookup that is under way, or begins one without a pause. Never rejects. */
  async lookNow(timeoutMs = this.#silentAfterMs / 2): Promise<void> {
    const { clock } = this.#ports;
    if (this.#pendingSinceMs === undefined) {
      const nowMs = (this.#pendingSinceMs = clock.monotonicMs());
      this.#ended = this.#endpoints().then(
        (endpoints) => this.#succeeded({ endpoints, beganMs: nowMs, endedMs: clock.monotonicMs() }),
        (error: unknown) => (this.#pendingSinceMs === nowMs ? this.#failed(messageOf(error)) : undefined),
      );
    }
    await limited(clock, this.#ended, { timeoutMs, facts: {} }).catch(() => {});
  }

  /** Never rejects. */
  async endpointOf(address: string): Promise<Endpoint> {
    return { address, ip: (await this.#ipsOf(address))[0] };
  }

  /** The IP addresses of the host in `address`. None if DNS fails, or does not answer in time. */
  async #ipsOf(address: string): Promise<readonly string[]> {
    if (!isName(address)) return [hostOf(address)];
    const timeoutMs = HUNG * this.#silentAfterMs;
    return limited(this.#ports.clock, this.#resolve(address), { timeoutMs, facts: {} }).catch(() => []);
  }

  #succeeded(result: LookupResult): void {
    const { beganMs, endedMs } = result;
    if (this.#pendingSinceMs === beganMs) this.#pendingSinceMs = undefined;
    if (beganMs < this.latest.beganMs || endedMs > beganMs + OUTDATED * this.#silentAfterMs) return;
    this.latest = result;
    this.problem = undefined;
    this.#endedMs = endedMs;
    this.#failures = this.#backoff = 0;
  }

  /** The jitter keeps nodes that share a rate limit from calling at the same moment again. */
  #failed(reason: string): void {
    const { clock, random } = this.#ports;
    const { firstRetry, lastRetry } = this.#pauses;
    this.problem = `\`discover\` gives no addresses: ${reason}`;
    this.#pendingSinceMs = undefined;
    this.#endedMs = clock.monotonicMs();
    this.#backoff = Math.min(firstRetry * 2 ** this.#failures++, lastRetry) * (1 - random.next() / 2);
  }

  async #endpoints(): Promise<Endpoint[]> {
    const discover = this.#discover;
    const endpoints = await (typeof discover === 'function'
      ? Promise.all(checked(await discover()).map((address) => this.endpointOf(address)))
      : this.#expand([discover].flat()));
    checked(endpoints.map(({ address }) => address));
    return [...new Map(endpoints.map((endpoint) => [endpoint.address, endpoint])).values()];
  }

  /** A name in a list stays a name, unless it has several addresses. It outlasts its IP address, and certificates have it. */
  async #expand(entries: readonly string[]): Promise<Endpoint[]> {
    const [first] = entries;
    if (entries.length === 1 && isAddress(first)) return endpointsAt(first, await this.#resolve(first));
    const listed = entries.map(async (entry) => {
      const name = srvNameOf(entry);
      return name === undefined ? [entry] : this.#ports.network.resolveSrv(name);
    });
    const resolved = checked((await Promise.all(listed)).flat()).map(async (address) => {
      const ips = await this.#ipsOf(address);
      return ips.length > 1 ? endpointsAt(address, ips) : [{ address, ip: ips[0] }];
    });
    return (await Promise.all(resolved)).flat();
  }

  async #resolve(address: string): Promise<readonly string[]> {
    return isName(address) ? this.#ports.network.resolve(hostOf(address)) : [hostOf(address)];
  }
}

/** Some clients of APIs reject with a plain object. */
const messageOf = (error: unknown): string =>
  isObject(error) && typeof error['message'] === 'string' ? error['message'] : reasonOf(error);

const checked = (addresses: unknown): readonly string[] => {
  const problem = whyNoAddresses(addresses);
  if (problem !== undefined) throw new GaiosError('INVALID_ARGUMENT', problem);
  return addresses as readonly string[];
};

/** Quotes no item, since a URL may hold a password. */
const whyNoAddresses = (list: unknown): string | undefined => {
  if (!Array.isArray(list)) return 'it must return an array of host:port';
  if (list.length === 0) return 'its list is empty';
  if (list.length > ADDRESSES_MAX) return `it must give a list of at most ${ADDRESSES_MAX} addresses`;
  const at = list.findIndex((item) => !isAddress(item));
  if (at === -1) return undefined;
  const item: unknown = list[at];
  const hasSpace = typeof item === 'string' && /\s/.test(item);
  return `item ${at + 1} of its list ${hasSpace ? 'has a space or a line break' : 'is not a string of the form host:port'}`;
};

const endpointsAt = (address: string, ips: readonly string[]): Endpoint[] =>
  ips.map((ip) => ({ address: withHost(address, ip), ip }));

export const hostOf = (address: string): string => parseAddress(address)!.host;

export const portOf = (address: string): number => parseAddress(address)!.port;

export const withHost = (address: string, host: string): string =>
  formatAddress({ host, port: portOf(address) });

/** Whether the host of this address is a name, and not an IP address. */
export const isName = (address: string): boolean => !/^(\[|[\d.]+:)/.test(address);
