/**
 * Opens the port for peers, and chooses the address that this node advertises (docs/reference/self-managing.md,
 * "Addresses"). The choice is made again after each lookup, so no guess is permanent. The cluster records an address only
 * after another node has reached this one there (autopilot/address-proofs.ts).
 */

import { isAddress, usesSrv, type Discover } from '@gaios/engine/internal';
import { GaiosError, isSameAddress } from '@gaios/sm-base';
import type { DiscoveryNetwork } from '@gaios/sm-base/internal';
import type { Discovery } from './discovery.ts';
import { hostOf, isName, portOf, withHost, type Endpoint } from './lookup.ts';

export interface AddressOptions {
  readonly discover: Discover;
  readonly address: string | undefined;
  readonly listenAddress: string | undefined;
}

/** The addresses in a member's log. */
export interface Recorded {
  readonly own: string;
  readonly others: readonly string[];
}

/** How often a recorded host name is tried. DNS may be too slow for the first try. */
const NAME_TRIES = 3;

export class OwnAddress {
  /** Valid after `listen`. */
  advertised: string;
  readonly #discovery: Discovery;
  readonly #network: DiscoveryNetwork;
  readonly #options: AddressOptions;
  readonly #recorded: Recorded | undefined;
  /** Where this node listens. */
  #bound: Endpoint = { address: '', ip: undefined };
  /** The last discovered endpoint that was this node's. An answer of DNS may leave it out. */
  #listed: Endpoint | undefined;
  #nameTries = 0;

  constructor(
    discovery: Discovery,
    options: AddressOptions & { readonly network: DiscoveryNetwork },
    recorded: Recorded | undefined,
  ) {
    this.advertised = recorded?.own ?? '';
    this.#discovery = discovery;
    this.#network = options.network;
    this.#options = options;
    this.#recorded = recorded;
  }

  /** For people: why other computers cannot reach this node, if that is certain. */
  get problem(): string | undefined {
    const { address, ip } = this.#bound;
    if (!isLoopback(ip) || this.#outerIps.every((each) => this.#network.isOwn(each))) return undefined;
    return `this node listens only on loopback (${ip}), where other computers cannot reach it. Set \`listenAddress\` to ${withHost(address, '0.0.0.0')}`;
  }

  /** The advertised address, and the discovered ones that are the same, or whose name stands for it. */
  get spellings(): string[] {
    const isAdvertised = ({ address, ip }: Endpoint): boolean =>
      [address, ip && withHost(address, ip)].some((each) => isSameAddress(each, this.advertised));
    return [this.advertised, ...this.#endpoints.filter(isAdvertised).map(({ address }) => address)];
  }

  /** Why `listen` must wait. A member never waits, since its cluster may need it while DNS is down. */
  async whyUnknown(): Promise<string | undefined> {
    const { address, listenAddress } = this.#options;
    const isGiven = address !== undefined || (listenAddress !== undefined && !isWildcard(listenAddress));
    if (isGiven || this.#recorded !== undefined) return undefined;
    const isLocal = this.#ownEndpoints.some((each) => !isHostAlias(each) || !this.#hasOtherHosts);
    if (isLocal || (await this.#routed(this.#outerIps)) !== undefined) return undefined;
    const [ip] = this.#outerIps;
    if (ip !== undefined) return `this computer has no route to ${ip}, which \`discover\` names`;
    return this.#discovery.lookup.problem ?? 'DNS does not know the names in `discover`';
  }

  /** Opens `listenAddress`, if it is set and not open yet. That needs no lookup. Rejects as `listen` does. */
  async openListenAddress(): Promise<void> {
    const { listenAddress } = this.#options;
    if (listenAddress !== undefined && this.#bound.address === '')
      await this.#open(await this.#discovery.lookup.endpointOf(listenAddress));
  }

  /** Rejects with TRANSPORT_ADDRESS or TRANSPORT_INSECURE. */
  async listen(): Promise<void> {
    const { address, listenAddress } = this.#options;
    const { lookup } = this.#discovery;
    if (listenAddress !== undefined) await this.openListenAddress();
    else if (address !== undefined) await this.#listenAt(await lookup.endpointOf(address));
    else await this.#listenAsDiscovered();
    // Stays only while this computer has no route to any other.
    this.advertised ||= withHost(this.#bound.address, '127.0.0.1');
    await this.update();
  }

  /** Call after a lookup. Never rejects. */
  async update(): Promise<void> {
    const { address } = this.#bound;
    this.advertised =
      this.#options.address ??
      (await this.#recordedName()) ??
      (isWildcard(address) ? await this.#ofAnInterface() : address);
  }

  get #endpoints(): readonly Endpoint[] {
    return this.#discovery.lookup.latest.endpoints;
  }

  get #outerIps(): string[] {
    return this.#endpoints.flatMap(({ ip }) => (ip === undefined || isLoopback(ip) ? [] : ip));
  }

  /** The advertised one comes first. */
  get #ownEndpoints(): Endpoint[] {
    const rank = ({ address }: Endpoint): number => Number(isSameAddress(address, this.advertised));
    return this.#endpoints.filter(({ ip }) => this.#isOwn(ip)).toSorted((a, b) => rank(b) - rank(a));
  }

  /** Also true if that is not known. */
  get #hasOtherHosts(): boolean {
    return this.#endpoints.length === 0 || this.#endpoints.some(({ ip }) => !this.#isOwn(ip));
  }

  #isOwn(ip: string | undefined): boolean {
    return ip !== undefined && (isLoopback(ip) || this.#network.isOwn(ip));
  }

  async #listenAt(endpoint: Endpoint): Promise<void> {
    const lacksDns = endpoint.ip === undefined && this.#recorded !== undefined;
    if (lacksDns || (isHostAlias(endpoint) && this.#hasOtherHosts)) return this.#openAll(endpoint);
    const error = await failureOf(this.#open(endpoint));
    if (error === undefined) return;
    const advice = `. If it is forwarded to this computer, as by NAT, also set \`listenAddress\`, such as ${withHost(endpoint.address, '0.0.0.0')}`;
    throw error.facts['code'] === 'EADDRNOTAVAIL' ? withAdvice(error, advice) : error;
  }

  /** An address can be opened only once. So the first that opens is this node's, also if several nodes share a computer. */
  async #listenAsDiscovered(): Promise<void> {
    let inUse: GaiosError | undefined;
    for (const endpoint of this.#ownEndpoints) {
      const needsAll = isLoopback(endpoint.ip) && this.#hasOtherHosts;
      const error = await failureOf(needsAll ? this.#openAll(endpoint) : this.#open(endpoint));
      if (error === undefined) return;
      if (error.facts['code'] === 'EADDRINUSE') inUse ??= error;
    }
    const advice =
      ', and `discover` names no free address of this computer. Add one, or set the option `address`';
    if (inUse !== undefined) throw withAdvice(inUse, advice);
    const written = [this.#options.discover].flat().filter(isAddress);
    const { own = written[0]! } = this.#recorded ?? {};
    const address = written.some((each) => portOf(each) === portOf(own)) ? own : written[0]!;
    await this.#openAll({ address, ip: isName(address) ? undefined : hostOf(address) });
  }

  /** Opens the endpoint's port on all interfaces. `::` serves both families, for as long as the cluster's is not known. */
  async #openAll(endpoint: Endpoint): Promise<void> {
    const open = (ip: string): Promise<void> => this.#open({ address: withHost(endpoint.address, ip), ip });
    const isIpv4 = this.#outerIps[0]?.includes(':') === false;
    try {
      if (isIpv4 || (await failureOf(open('::'))) !== undefined) await open('0.0.0.0');
    } catch (error) {
      // A node without credentials may listen only on loopback.
      if ((error as GaiosError).code !== 'TRANSPORT_INSECURE' || !isLoopback(endpoint.ip)) throw error;
      await this.#open(endpoint);
    }
  }

  async #open(endpoint: Endpoint): Promise<void> {
    await this.#discovery.listen(endpoint.address);
    this.#bound = endpoint;
  }

  /** A host name outlasts the IP address, and a certificate may have it. So a node keeps the name that still leads to it. */
  async #recordedName(): Promise<string | undefined> {
    const { token, ownAddresses } = this.#discovery;
    const address = this.#recorded?.own;
    if (address === undefined || !isName(address) || isSameAddress(address, this.#bound.address))
      return undefined;
    if (hostOf(address).endsWith('.invalid') || (isLocalhost(address) && this.#hasOtherHosts))
      return undefined;
    const isDnsDown = this.#outerIps.length === 0 && this.#hasOtherHosts;
    if (isDnsDown || ownAddresses.has(address)) return address;
    if (this.#nameTries++ < NAME_TRIES) await this.#discovery.ask(address, { token, address });
    return ownAddresses.has(address) ? address : undefined;
  }

  /** For a node that listens on all interfaces. */
  async #ofAnInterface(): Promise<string> {
    const { address: bound } = this.#bound;
    const { discover, listenAddress } = this.#options;
    // A service record may name a port of the host that is forwarded to this container.
    const forwarded = [...this.#endpoints, this.#listed].find(
      (each) =>
        each && !this.#isOwn(each.ip) && usesSrv(discover) && this.#discovery.ownAddresses.has(each.address),
    );
    const own = [...this.#ownEndpoints, this.#listed].find((each) => each && this.#mayAdvertise(each));
    this.#listed = own ?? forwarded;
    if (own !== undefined && listenAddress !== undefined && !isHostAlias(own))
      return withHost(bound, own.ip!);
    if (this.#listed !== undefined) return this.#listed.address;
    const ip = (await this.#routed(this.#outerIps)) ?? (await this.#withoutLookup());
    return ip === undefined ? this.advertised : withHost(bound, ip);
  }

  #mayAdvertise(endpoint: Endpoint): boolean {
    const { address, ip } = endpoint;
    if (!this.#isOwn(ip) || portOf(address) !== portOf(this.#bound.address)) return false;
    return !isLoopback(ip) || isHostAlias(endpoint) || !this.#hasOtherHosts;
  }

  /** A member keeps its IP address while that is still one of its own. Otherwise it goes by the route to the other members. */
  async #withoutLookup(): Promise<string | undefined> {
    if (!this.#hasOtherHosts) return this.#routed([this.#endpoints[0]!.ip!]);
    const host = hostOf(this.advertised);
    if (!isLoopback(host) && this.#network.isOwn(host)) return host;
    return this.#routed((this.#recorded?.others ?? []).filter((each) => !isName(each)).map(hostOf));
  }

  /** Sorted, since DNS shuffles its answers, and the result should not change with them. */
  async #routed(ips: readonly string[]): Promise<string | undefined> {
    for (const ip of ips.toSorted()) {
      const source = await this.#network.sourceFor(ip);
      if (source !== undefined && (isLoopback(ip) || !isLoopback(source))) return source;
    }
    return undefined;
  }
}

const isLoopback = (ip = ''): boolean => /^((::ffff:)?127\.|[0:]+:0*1$)/i.test(ip);

const isWildcard = (address: string): boolean => ['0.0.0.0', '::'].includes(hostOf(address));

const isLocalhost = (address: string): boolean => /(^|\.)localhost\.?$/i.test(hostOf(address));

/** A name that leads to loopback only here: Debian's /etc/hosts gives a computer's own name the address 127.0.1.1. */
const isHostAlias = ({ address, ip }: Endpoint): boolean =>
  isLoopback(ip) && isName(address) && !isLocalhost(address);

/** Resolves with the error if the address cannot be opened. Rejects with any other error. */
const failureOf = (opening: Promise<void>): Promise<GaiosError | void> =>
  opening.catch((error: unknown) => {
    if (error instanceof GaiosError && error.code === 'TRANSPORT_ADDRESS') return error;
    throw error;
  });

const withAdvice = (cause: GaiosError, advice: string): GaiosError =>
  new GaiosError('TRANSPORT_ADDRESS', `${cause.message}${advice}`, { facts: cause.facts, cause });
