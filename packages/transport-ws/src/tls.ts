/**
 * Mutual TLS. Certificates name nodes and not hosts, so that a node can move to another address and keep its
 * certificate. The check of the host name is therefore replaced by a check of the node id.
 */

import { TLSSocket, type ConnectionOptions, type PeerCertificate, type TlsOptions } from 'node:tls';
import type { Socket } from 'node:net';
import type { TransportTls } from './options.ts';

const nodeUri = /^URI:gaios:\/\/node\/([1-9]\d{0,4})$/;
const versions = { minVersion: 'TLSv1.3', maxVersion: 'TLSv1.3' } as const;

export function serverTls({ ca, cert, key }: TransportTls): TlsOptions {
  return { ca, cert, key, ...versions, requestCert: true, rejectUnauthorized: true };
}

/** Options for dialling `nodeId`. */
export function clientTls({ ca, cert, key }: TransportTls, nodeId: number): ConnectionOptions {
  const checkServerIdentity = (_host: string, certificate: PeerCertificate): Error | undefined => {
    if (nodesNamed(certificate.subjectaltname).includes(nodeId)) return undefined;
    return Object.assign(new Error(notNamed(nodeId)), { code: 'ERR_TLS_CERT_ALTNAME_INVALID' });
  };
  return { ca, cert, key, ...versions, rejectUnauthorized: true, checkServerIdentity };
}

export function notNamed(nodeId: number): string {
  return `the certificate does not name node ${nodeId}`;
}

/** The nodes named by the peer's verified certificate; undefined if the connection does not use TLS. */
export function certificateNodes(socket: Socket): readonly number[] | undefined {
  if (!(socket instanceof TLSSocket)) return undefined;
  return socket.authorized ? nodesNamed(socket.getPeerCertificate().subjectaltname) : [];
}

/** When the peer's certificate expires, by the wall clock; undefined if the connection does not use TLS. */
export function certificateExpiresMs(socket: Socket): number | undefined {
  const expiresMs =
    socket instanceof TLSSocket ? Date.parse(socket.getPeerCertificate()?.valid_to) : Number.NaN;
  return Number.isNaN(expiresMs) ? undefined : expiresMs;
}

/** Node quotes names that contain commas. These are never ours, and splitting them could produce one that looks so. */
export function nodesNamed(subjectAltName: string | undefined): number[] {
  const names = subjectAltName?.match(/(?:[^,"]|"(?:[^"\\]|\\.)*")+/g) ?? [];
  return names.flatMap((name) => {
    const match = nodeUri.exec(name.trim());
    return match ? [Number(match[1])] : [];
  });
}

/** Failures that retrying cannot fix, like those of certificates; by the codes of OpenSSL and Node. */
export function isTlsFailure(code: string): boolean {
  return /^(ERR_SSL_|ERR_TLS_|CERT_|UNABLE_TO_|SELF_SIGNED|DEPTH_ZERO|EPROTO$)/.test(code);
}
