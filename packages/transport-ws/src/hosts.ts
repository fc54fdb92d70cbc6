/** What the system knows about hosts: the addresses of a name, and those of this computer. */

import { createSocket } from 'node:dgram';
import callbackDns from 'node:dns';
import dns, { type Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { isIP, isIPv6, SocketAddress } from 'node:net';
import { networkInterfaces } from 'node:os';
import { setImmediate } from 'node:timers';
import { formatAddress, GaiosError } from '@gaios/sm-base';
import type { LookupRequest } from '@gaios/sm-base/internal';

/** The port to which `sourceFor` connects its UDP socket. Any port will do, since nothing is sent. */
const discardPort = 9;

/** Whether the host is in the domain `.invalid`. Such a host has no address (RFC 6761), so it is never looked up. */
const isInvalidHost = (host: string): boolean => /\.invalid\.?$/i.test(host);

/** Looks up the addresses of a peer's host. It is the lookup function of the `Resolver` that dials peers. */
export function lookUpPeer({ name, done }: LookupRequest): void {
  const family = isIP(name);
  // Use the same hints as `net.connect` does.
  const hints = process.platform === 'win32' ? 0 : callbackDns.ADDRCONFIG;
  if (family !== 0) setImmediate(done, null, [{ address: name, family }]);
  else if (isInvalidHost(name)) setImmediate(done, Object.assign(new Error(name), { code: 'ENOTFOUND' }), []);
  else callbackDns.lookup(name, { all: true, hints }, done);
}

/** Returns a message that says why a name has no addresses, or why they may be out of date. */
export function lookupProblem(name: string, problem: 'late' | NodeJS.ErrnoException): string {
  if (problem === 'late') return `the DNS lookup of ${name} has not answered yet`;
  return problem.code === 'ENOTFOUND'
    ? `${name} is unknown to DNS`
    : `the DNS lookup of ${name} failed: ${problem.code ?? problem.message}`;
}

/**
 * Returns all addresses of a host, but of only one family, preferably IPv4, since a node that has both would count
 * twice. It uses `dns.lookup`, which also reads /etc/hosts and applies the search domains.
 */
export async function resolveAll(host: string): Promise<string[]> {
  const all = await query(host, () => dns.lookup(host, { all: true }));
  const ipv4 = all.filter(({ family }) => family === 4);
  return [...new Set((ipv4.length > 0 ? ipv4 : all).map(({ address }) => address))];
}

/**
 * The original `dns.resolveSrv`, or undefined if the program has already chosen its own name servers. `dns.setServers`
 * replaces that function, so a comparison shows whether it was called later. `getServers` is called with `?.` because
 * Bun lacks it, and must get as far as the error which says that Bun cannot run a node.
 */
const systemLookup =
  dns.getServers?.().join() === new dns.Resolver().getServers().join() ? dns.resolveSrv : undefined;

/**
 * Looks up SRV records. It creates a new resolver whenever /etc/resolv.conf has changed, because a resolver of Node.js
 * reads that file only once.
 */
export class SrvResolver {
  #system: { readonly resolvConf: string; readonly resolver: Resolver } | undefined;

  /**
   * Returns the addresses of all targets of a service, whatever their priority. The target `.` is left out, since it
   * means that there is no service (RFC 2782).
   */
  async resolve(service: string): Promise<string[]> {
    const records = await query(service, () => this.#resolver().resolveSrv(service));
    return records.flatMap(({ name, port }) =>
      /^\.?$/.test(name) ? [] : formatAddress({ host: name, port }),
    );
  }

  #resolver(): Pick<Resolver, 'resolveSrv'> {
    const resolvConf = dns.resolveSrv === systemLookup ? readResolvConf() : undefined;
    if (resolvConf === undefined) return dns;
    if (this.#system?.resolvConf !== resolvConf) this.#system = { resolvConf, resolver: new dns.Resolver() };
    return this.#system.resolver;
  }
}

function readResolvConf(): string | undefined {
  try {
    return readFileSync('/etc/resolv.conf', 'utf8');
  } catch {
    return undefined;
  }
}

async function query<T>(name: string, ask: () => Promise<T>): Promise<T> {
  if (isInvalidHost(name)) throw new GaiosError('TRANSPORT_ADDRESS', `${name} is unknown to DNS`);
  return ask().catch((cause: NodeJS.ErrnoException) => {
    throw new GaiosError('TRANSPORT_ADDRESS', lookupProblem(name, cause), { cause });
  });
}

/**
 * Returns the IP addresses of this computer. The list is empty in a sandbox that forbids netlink sockets, as systemd's
 * `RestrictAddressFamilies` can.
 */
export function interfaceIps(): string[] {
  try {
    return Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address));
  } catch {
    return [];
  }
}

/** Returns an IP address in the spelling that the system uses. An IPv6 address can be written in many ways. */
export function canonicalIp(ip: string): string {
  return isIPv6(ip) ? new SocketAddress({ address: ip, family: 'ipv6' }).address : ip;
}

/**
 * Returns the local address from which this computer would reach `ip`. It connects a UDP socket, which sends nothing,
 * but makes the kernel choose a route.
 */
export async function sourceFor(ip: string): Promise<string | undefined> {
  const socket = createSocket(isIPv6(ip) ? 'udp6' : 'udp4');
  try {
    socket.connect(discardPort, ip);
    await once(socket, 'connect');
    return socket.address().address;
  } catch {
    return undefined;
  } finally {
    socket.close();
  }
}
