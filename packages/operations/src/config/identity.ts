/** The id of a node from its host name, and its peers from a pattern: so that all nodes can share one configuration. */

import { parseAddress } from '@gaios/sm-base';
import { srvNameOf, type NodeAddress } from '@gaios/engine/internal';
import { Unreadable } from './unreadable.ts';

/**
 * The number at the end of the host name, without its domain, is an ordinal: it counts from 0, as the pods of a
 * StatefulSet do. If the pattern names the hosts by `{id}`, it is the id itself.
 * @throws Unreadable
 */
export const idOfHost = (hostname: string, pattern: string | undefined): number => {
  const [, digits] = /^[^.]*?(\d+)(?:\.|$)/.exec(hostname) ?? [];
  if (digits === undefined) throw new Unreadable(`the host name ${hostname} does not end in a number`);
  return Number(digits) + (pattern?.includes('{id}') && !pattern.includes('{ordinal}') ? 0 : 1);
};

/** Checks a value of `discover` or `address`. It is not quoted, since a URL may hold a password. @throws Unreadable */
export const checkReachable = (address: string): void => {
  const { host = '', port = 0 } = parseAddress(address) ?? {};
  const refuse = (problem: string): never => {
    throw new Unreadable(`${problem}. Write host:port with the port for peers, as in app.internal:7100`);
  };
  if (address.includes('/')) refuse('must not be a URL');
  if (/^\d+\s*=/.test(address)) refuse('must not have a node id');
  if (/\s/.test(address)) refuse('has a space, but the items of a list are separated by commas');
  if (address.includes(';')) refuse('has a semicolon, but the items of a list are separated by commas');
  if (/["']|^\[[^\]]*$|^[^[]*\]/.test(address)) refuse('has a stray quote or bracket');
  if (/^_[^:]*$/.test(address)) refuse('has no port, and a name with SRV records needs the prefix dnssrv+');
  if (/^[^[].*:.*:/.test(address)) refuse('has several colons, but an IPv6 address needs brackets');
  if (!/:\d+$/.test(address)) refuse('has no port');
  if (port === 0) refuse('is not a valid address');
  if (host === '0.0.0.0' || host === '::')
    refuse('names no computer; such an address belongs in listenAddress');
};

/** Checks an item of `discover`. @throws Unreadable */
export const checkDiscovered = (entry: string): void => {
  if (!entry.startsWith('dnssrv+')) return checkReachable(entry);
  if (srvNameOf(entry) === undefined)
    throw new Unreadable(
      'must have a DNS name without a port after dnssrv+, as in dnssrv+app.service.consul',
    );
};

/** The first `count` nodes are the voters. A later node adds itself as a learner, and waits to be made a member. */
export const nodesOfPattern = (pattern: string, count: number, ownId: number): NodeAddress[] => {
  const at = (nodeId: number): NodeAddress => ({
    nodeId,
    address: pattern.replaceAll('{id}', String(nodeId)).replaceAll('{ordinal}', String(nodeId - 1)),
  });
  const voters = Array.from({ length: count }, (_, ordinal) => at(ordinal + 1));
  return ownId > count ? [...voters, { ...at(ownId), role: 'learner' }] : voters;
};
