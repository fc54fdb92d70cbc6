/** Mutual TLS, and which node a certificate stands for. That check replaces the usual one of the host name. */

import { X509Certificate } from 'node:crypto';
import { TLSSocket, type ConnectionOptions, type PeerCertificate } from 'node:tls';
import { isIP, type Socket } from 'node:net';
import { parseAddress } from '@gaios/sm-base';
import type { Credential } from './credentials.ts';
import type { TransportTls } from './options.ts';

export interface NodeOnRecord {
  readonly nodeId: number;
  readonly addresses: readonly string[];
}

const nodeUri = /^URI:gaios:\/\/node\/([1-9]\d{0,4})$/;
const versions = { minVersion: 'TLSv1.3', maxVersion: 'TLSv1.3' } as const;

/** Options for dialling `node`. Without one, the caller has to judge the names in the certificate. */
export function clientTls(
  { ca, cert, key }: TransportTls,
  node: NodeOnRecord | undefined,
): ConnectionOptions {
  const checkServerIdentity = (_host: string, { raw }: PeerCertificate): Error | undefined => {
    const certificate = new X509Certificate(raw);
    if (node === undefined || namesNode(certificate, node)) return undefined;
    return Object.assign(new Error(notNamed(certificate, node)), { code: 'ERR_TLS_CERT_ALTNAME_INVALID' });
  };
  const checks = { allowPartialTrustChain: true, rejectUnauthorized: true, checkServerIdentity };
  return { ca, cert, key, ...versions, ...checks };
}

/**
 * A certificate with a `gaios://` URI stands for what its URIs say, wherever that node is. Any other stands for the
 * nodes whose host it has as a DNS name or IP address. A wildcard does not count, since it cannot tell nodes apart.
 */
export function namesNode(certificate: X509Certificate, { nodeId, addresses }: NodeOnRecord): boolean {
  if (hasOwnUri(certificate)) return nodesNamed(certificate.subjectAltName).includes(nodeId);
  return addresses.map(hostOf).some((host) => {
    if (isIP(host) !== 0) return certificate.checkIP(host) !== undefined;
    return host !== '' && certificate.checkHost(host, { wildcards: false, subject: 'never' }) !== undefined;
  });
}

/** The socket, if its other end must show a certificate. Every TLS socket must, unless a pre-shared key has authenticated it. */
export function certified(socket: Socket, { psk }: Credential): TLSSocket | undefined {
  return psk === undefined ? (socket as TLSSocket) : undefined;
}

/** Why the peer's certificate is not that of any node: it has neither a node's URI, nor the host of one of these addresses. */
export function whyNoNode(socket: TLSSocket | undefined, addresses: readonly string[]): string | undefined {
  if (socket === undefined) return undefined;
  const raw = socket.authorized ? socket.getPeerCertificate()?.raw : undefined;
  if (raw === undefined) return 'there is no valid certificate';
  const certificate = new X509Certificate(raw);
  const [nodeId = 0] = nodesNamed(certificate.subjectAltName);
  if (namesNode(certificate, { nodeId, addresses })) return undefined;
  return `the certificate names neither a node, nor the host in \`discover\`: ${certificate.subjectAltName}`;
}

/**
 * Why the peer's certificate is not that of `node`; undefined if it is, or if the connection needs no certificate.
 * @param isOnRecord whether the node has an address on record
 */
export function whyNotNode(
  socket: TLSSocket | undefined,
  node: NodeOnRecord,
  isOnRecord: boolean,
): string | undefined {
  if (socket === undefined) return undefined;
  const raw = socket.authorized ? socket.getPeerCertificate()?.raw : undefined;
  if (raw === undefined) return 'there is no valid certificate';
  const certificate = new X509Certificate(raw);
  // Host names say nothing about a node that has no address on record. The caller refuses it as unknown.
  if (!isOnRecord && !hasOwnUri(certificate)) return undefined;
  return namesNode(certificate, node) ? undefined : notNamed(certificate, node);
}

function notNamed(certificate: X509Certificate, { nodeId, addresses: [address = ''] }: NodeOnRecord): string {
  const host = hasOwnUri(certificate) ? '' : `, nor its exact host ${hostOf(address)}`;
  return `the certificate does not name node ${nodeId}${host}`;
}

export function hasOwnUri({ subjectAltName = '' }: X509Certificate): boolean {
  return /(^|, )URI:"?gaios:/i.test(subjectAltName);
}

/** Certificates have neither the final dot of an absolute name, nor the interface of a link-local address. */
function hostOf(address: string): string {
  return (parseAddress(address)?.host ?? '').replace(/\.$|%.*/, '');
}

/** When the peer's certificate expires, by the wall clock; undefined if it has shown none. */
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

/** Failures of the protocol, which retrying cannot fix; by the codes of OpenSSL and Node. */
export function isTlsFailure(code: string): boolean {
  return /^(ERR_SSL_|ERR_TLS_|EPROTO$)/.test(code);
}

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;
/** OpenSSL's X509_CERT_AUX, in DER: trusted for `serverAuth` and `clientAuth`. */
const TRUST = Buffer.from('3016301406082b0601050507030106082b06010505070302', 'hex');

/**
 * Lets an intermediate authority be the `ca` by itself, so that a cluster need not trust all that its root has signed.
 *
 * OpenSSL ends a chain only at a self-signed certificate, or at one that is marked as trusted. So each authority whose
 * issuer is not in the text gets that mark. `allowPartialTrustChain` would do the same, but TLS servers of Node.js ignore it.
 */
export function trustAnchors(ca: string | Buffer): string {
  const text = ca.toString();
  const all = (text.match(CERTIFICATE) ?? []).flatMap((pem) => parsed(pem) ?? []);
  return text.replaceAll(CERTIFICATE, (pem) => {
    const certificate = parsed(pem);
    if (certificate?.ca !== true || all.some((issuer) => certificate.checkIssued(issuer))) return pem;
    const lines = Buffer.concat([certificate.raw, TRUST])
      .toString('base64')
      .replaceAll(/.{1,64}/g, '$&\n');
    return `-----BEGIN TRUSTED CERTIFICATE-----\n${lines}-----END TRUSTED CERTIFICATE-----`;
  });
}

/** What is no certificate is left for OpenSSL to refuse. */
function parsed(pem: string): X509Certificate | undefined {
  try {
    return new X509Certificate(pem);
  } catch {
    return undefined;
  }
}
