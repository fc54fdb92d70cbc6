/** Opens the port for peers, and finds the address at which the other nodes reach it. */

import { formatAddress, GaiosError, isSameAddress, parseAddress } from '@gaios/sm-base';
import type { DiscoveryNetwork } from '@gaios/sm-base/internal';
import type { Discover } from '../api/engine-options.ts';
import type { Discovery } from './discovery.ts';

export interface AddressOptions {
  readonly discover: Discover;
  readonly address: string | undefined;
  readonly listenAddress: string | undefined;
}

const ALL_INTERFACES = ['0.0.0.0', '::'];

/** `onRecord` is this node's address in its log. Rejects with TRANSPORT_ADDRESS or TRANSPORT_INSECURE. */
export const listen = async (
  discovery: Discovery,
  network: DiscoveryNetwork,
  { discover, address, listenAddress = address }: AddressOptions,
  onRecord: string | undefined,
): Promise<string> => {
  const { addresses } = address === undefined ? await discovery.lookUp() : { addresses: [] };
  if (listenAddress !== undefined) await discovery.listen(listenAddress);
  const preferred = addresses.toSorted((a, b) => Number(b === onRecord) - Number(a === onRecord));
  const bound = listenAddress ?? (await listenOnAny(discovery, preferred, discover));
  if (address !== undefined) return address;
  // A host name outlasts the IP address, and a certificate may have it. So a node keeps the name that still leads to it.
  if (onRecord !== undefined && isName(onRecord) && !isSameAddress(onRecord, bound)) {
    const info = { token: discovery.token, address: onRecord };
    discovery.answerWith(() => info);
    if ((await discovery.ask(onRecord, info)).answer?.token === info.token) return onRecord;
  }
  const { host, port } = parseAddress(bound)!;
  if (!ALL_INTERFACES.includes(host)) return bound;
  return formatAddress({ host: await network.ownHost(parseAddress(addresses[0] ?? '')?.host), port });
};

/**
 * Only an address of this computer can be opened, and only once. So the first that opens is this node's, also if several
 * nodes share a computer. If `discover` does not name this computer yet, the node listens on all its interfaces.
 */
const listenOnAny = async (
  discovery: Discovery,
  addresses: readonly string[],
  discover: Discover,
): Promise<string> => {
  let inUse: GaiosError | undefined;
  for (const address of addresses) {
    try {
      await discovery.listen(address);
      return address;
    } catch (error) {
      if (!(error instanceof GaiosError) || error.code !== 'TRANSPORT_ADDRESS') throw error;
      if (error.facts['code'] === 'EADDRINUSE') inUse ??= error;
    }
  }
  if (inUse !== undefined) {
    const detail = `${inUse.message}, and \`discover\` names no free address of this computer. Add one, or set the option \`address\``;
    throw new GaiosError('TRANSPORT_ADDRESS', detail, { facts: inUse.facts, cause: inUse });
  }
  const { host, port } = parseAddress(addresses[0] ?? ([discover].flat()[0] as string))!;
  const all = formatAddress({ host: host.includes(':') ? '::' : '0.0.0.0', port });
  await discovery.listen(all);
  return all;
};

const isName = (address: string): boolean => /^[^:[]*[a-z][^:]*:\d+$/i.test(address);
