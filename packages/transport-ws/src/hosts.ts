/** What the system knows about hosts: the addresses of a name, and those of this computer. */

import { createSocket } from 'node:dgram';
import dns from 'node:dns/promises';
import { once } from 'node:events';
import { isIPv6 } from 'node:net';
import { networkInterfaces } from 'node:os';
import { formatAddress, GaiosError } from '@gaios/sm-base';
import { failedLookup, isInvalidHost } from './resolver.ts';

/** Any port will do, since nothing is sent. */
const discardPort = 9;

/** Of one family, since a node that has both would count twice. `lookup` also reads /etc/hosts, and the search domains. */
export async function resolveAll(host: string): Promise<string[]> {
  if (isInvalidHost(host)) throw new GaiosError('TRANSPORT_ADDRESS', `${host} is unknown to DNS`);
  const all = await dns.lookup(host, { all: true }).catch((cause: NodeJS.ErrnoException) => {
    throw new GaiosError('TRANSPORT_ADDRESS', failedLookup(host, cause), { cause });
  });
  const ipv4 = all.filter(({ family }) => family === 4);
  return [...new Set((ipv4.length > 0 ? ipv4 : all).map(({ address }) => address))];
}

export async function ownHost(towards: string | undefined): Promise<string> {
  const routed = towards === undefined ? undefined : await routedFrom(towards).catch(() => undefined);
  const outer = interfaces().filter(({ internal, scopeid }) => !internal && !scopeid);
  return routed ?? (outer.find(({ family }) => family === 'IPv4') ?? outer[0])?.address ?? '127.0.0.1';
}

/** With port 0. */
export function interfaceAddresses(): string[] {
  return interfaces().map(({ address }) => formatAddress({ host: address, port: 0 }));
}

function interfaces(): NonNullable<ReturnType<typeof networkInterfaces>[string]> {
  return Object.values(networkInterfaces()).flatMap((each) => each ?? []);
}

/** To connect a UDP socket sends nothing, but makes the kernel choose a route. */
async function routedFrom(host: string): Promise<string> {
  const [ip = host] = await resolveAll(host);
  const socket = createSocket(isIPv6(ip) ? 'udp6' : 'udp4');
  try {
    socket.connect(discardPort, ip);
    await once(socket, 'connect');
    return socket.address().address;
  } finally {
    socket.close();
  }
}
