/** Turns a DNS name in `--admin` that stands for several nodes, such as a headless service, into one client for each. */

import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { formatAddress, parseAddress } from '@gaios/sm-base';
import { askEach } from './ask.ts';
import { AdminClient, type Credentials } from './client.ts';

export type Resolve = (
  host: string,
) => Promise<readonly { readonly address: string; readonly family: number }[]>;

/** A node that hangs delays every command by this long, ms. */
export const STATUS_MS = 3_000;

/**
 * An address that cannot be reached is left out, since DNS may be stale, and one computer may have several addresses. If a
 * member is down, the other nodes say so. Never rejects with CliError: the name itself then fails with the reason.
 */
export const clientsAt = async (
  address: string,
  credentials: Credentials,
  resolve: Resolve = (host) => lookup(host, { all: true }),
): Promise<readonly AdminClient[]> => {
  const named = [new AdminClient(address, credentials)];
  const { host = '', port = 0 } = parseAddress(address) ?? {};
  const found = isIP(host) === 0 ? await resolve(host).catch(() => []) : [];
  if (new Set(found.map(({ family }) => family)).size === found.length) return named;
  // The certificates have the name.
  const tls = credentials.tls && { tls: { servername: host, ...credentials.tls } };
  const heard = await askEach(
    found.map(
      (each) => new AdminClient(formatAddress({ host: each.address, port }), { ...credentials, ...tls }),
    ),
    (client) => client.status({ timeout: STATUS_MS }),
  );
  const byDisk = new Map<string, AdminClient>();
  for (const each of heard) {
    if ('answer' in each) byDisk.set(each.answer.storageId, each.client);
    else if (each.error.exit !== 'unreachable') byDisk.set(each.client.address, each.client);
  }
  const idOf = ({ knownStatus }: AdminClient): number => knownStatus?.nodeId ?? 0;
  return byDisk.size === 0 ? named : [...byDisk.values()].toSorted((a, b) => idOf(a) - idOf(b));
};
