/** Recognizes addresses that only this machine can reach. For the syntax of addresses see `address.ts` in sm-base. */

import { isIP } from 'node:net';

/** Whether this is an IP address of the loopback interface. */
export function isLoopbackIp(address: string): boolean {
  const ip = address.toLowerCase().startsWith('::ffff:') ? address.slice('::ffff:'.length) : address;
  if (isIP(ip) === 4) return ip.startsWith('127.');
  return ip === '::1' || ip === '0:0:0:0:0:0:0:1';
}

/** Whether the host may be on loopback. Any host name passes here, and is checked again when it is resolved. */
export function isLoopbackHost(host: string): boolean {
  return isIP(host) === 0 ? true : isLoopbackIp(host);
}
