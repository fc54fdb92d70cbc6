/**
 * Parses and formats the addresses of nodes: `host:port`, `ipv4:port` or `[ipv6]:port`. There is one parser for all
 * packages, so that the configuration of a group contains only addresses that the transport can dial. It does not use
 * `node:net`, because this package imports no Node modules.
 */

import { GaiosError } from './errors.ts';

export interface HostPort {
  /** The host name or IP address. An IPv6 address has no brackets here. */
  readonly host: string;
  readonly port: number;
}

const PORT_MAX = 65_535;
/** The longest DNS name (RFC 1035). */
const HOST_LENGTH_MAX = 253;
/** A host name as in RFC 1123. It may also contain `_`, which container names use. */
const HOST_NAME = /^(?!-)[A-Za-z0-9_-]{1,63}(\.[A-Za-z0-9_-]{1,63})*\.?$/;
const IPV4 = /^(25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(\.(25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)){3}$/;
const IPV6_GROUP = /^[0-9A-Fa-f]{1,4}$/;
/** The interface of a link-local address (RFC 4007). */
const IPV6_ZONE = /%[0-9A-Za-z.:-]+$/;
const IPV6_GROUPS = 8;

/** Returns undefined for an invalid address. Port 0 is valid, for listening. */
export function parseAddress(text: string): HostPort | undefined {
  const match = /^(?:\[([^\]]+)\]|([^:[\]]+)):(\d{1,5})$/.exec(text);
  if (!match) return undefined;
  const [, ipv6, name, digits] = match;
  const port = Number(digits);
  if (port > PORT_MAX) return undefined;
  if (ipv6 !== undefined) return isIpv6(ipv6) ? { host: ipv6, port } : undefined;
  if (name === undefined || name.length > HOST_LENGTH_MAX || !HOST_NAME.test(name)) return undefined;
  // Refuse a name of only digits and dots that is not an IPv4 address. It is more likely a typing error than a host
  // name.
  if (/^[\d.]+$/.test(name) && !IPV4.test(name)) return undefined;
  return { host: name, port };
}

export function formatAddress({ host, port }: HostPort): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Whether two addresses are the same. Host names compare without case (RFC 4343), and so do the digits of IPv6. */
export function isSameAddress(one: string | undefined, other: string | undefined): boolean {
  return comparable(one) === comparable(other);
}

/**
 * Normalizes an address for comparison, by putting its host in lower case. The interface name after `%` keeps its case.
 * An address that cannot be parsed stays as it is, since other transports may have case-sensitive addresses of another
 * form.
 */
const comparable = (address: string | undefined): string | undefined => {
  const parsed = typeof address === 'string' ? parseAddress(address) : undefined;
  if (parsed === undefined) return address;
  return formatAddress({ ...parsed, host: parsed.host.replace(/^[^%]+/, (host) => host.toLowerCase()) });
};

/** Parses an address at which other nodes can reach a node; its port is not 0. @throws GaiosError INVALID_ADDRESS */
export function requireAddress(address: unknown): HostPort {
  const parsed = typeof address === 'string' ? parseAddress(address) : undefined;
  if (parsed !== undefined && parsed.port > 0) return parsed;
  const detail = `not a valid address for a node: ${JSON.stringify(address)}`;
  throw new GaiosError('INVALID_ADDRESS', detail, { facts: { address } });
}

const isIpv6 = (text: string): boolean => {
  const halves = text.replace(IPV6_ZONE, '').split('::');
  if (halves.length > 2) return false;
  const groups = halves.map((half, at) => countGroups(half, at === halves.length - 1));
  const count = groups.reduce((sum, each) => sum + each, 0);
  // `::` stands for at least one group of zeros. NaN (an invalid group) fails both comparisons.
  return halves.length === 2 ? count < IPV6_GROUPS : count === IPV6_GROUPS;
};

/** Counts groups of 16 bits. An IPv4 address at the end counts as two. Returns NaN if a group is invalid. */
const countGroups = (half: string, isLast: boolean): number => {
  if (half === '') return 0;
  const parts = half.split(':');
  return parts.reduce((count, part, at) => {
    if (IPV6_GROUP.test(part)) return count + 1;
    return isLast && at === parts.length - 1 && IPV4.test(part) ? count + 2 : Number.NaN;
  }, 0);
};
