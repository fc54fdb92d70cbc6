/**
 * Sets up mutual TLS, and decides which node a certificate identifies. That check replaces the usual check of the host
 * name.
 */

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

/**
 * Returns the TLS options for dialling `node`. If `node` is undefined, the caller has to check the names in the
 * certificate.
 */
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
 * Whether a certificate identifies this node. A certificate with a `gaios://` URI identifies the nodes in its URIs, at
 * any address. Any other certificate identifies the nodes whose host it lists as a DNS name or IP address. A wildcard
 * does not count, since it cannot tell nodes apart.
 */
export function namesNode(certificate: X509Certificate, { nodeId, addresses }: NodeOnRecord): boolean {
  if (hasOwnUri(certificate)) return nodesNamed(certificate.subjectAltName).includes(nodeId);
  return addresses.map(hostOf).some((host) => {
    if (isIP(host) !== 0) return certificate.checkIP(host) !== undefined;
    return host !== '' && certificate.checkHost(host, { wildcards: false, subject: 'never' }) !== undefined;
  });
}

/**
 * Returns the socket if its other end must show a certificate, and undefined if a pre-shared key has authenticated it
 * instead.
 */
export function certified(socket: Socket, { psk }: Credential): TLSSocket | undefined {
  return psk === undefined ? (socket as TLSSocket) : undefined;
}

/**
 * Returns why the peer's certificate identifies no node at all. Returns undefined if it has a node's URI or the host of
 * one of these addresses, or if no certificate is needed.
 */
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
 * Returns why the peer's certificate does not identify `node`. Returns undefined if it does, or if the connection needs
 * no certificate.
 * @param isOnRecord whether this side knows an address of that node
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
  // Skip the check of host names for a node whose address is not known, since there is nothing to compare them with.
  // The caller refuses that node as unknown.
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

/**
 * Returns the host of an address as a certificate spells it: without the final dot of an absolute name, and without the
 * interface of a link-local address.
 */
function hostOf(address: string): string {
  return (parseAddress(address)?.host ?? '').replace(/\.$|%.*/, '');
}

/** When the peer's certificate expires, by the wall clock; undefined if it has shown none. */
export function certificateExpiresMs(socket: Socket): number | undefined {
  const expiresMs =
    socket instanceof TLSSocket ? Date.parse(socket.getPeerCertificate()?.valid_to) : Number.NaN;
  return Number.isNaN(expiresMs) ? undefined : expiresMs;
}

/**
 * Returns the node ids in a certificate's `gaios://node/` URIs. Node.js quotes names that contain commas. Such names
 * are never node URIs, and are kept whole, because splitting them could produce a part that looks like one.
 */
export function nodesNamed(subjectAltName: string | undefined): number[] {
  const names = subjectAltName?.match(/(?:[^,"]|"(?:[^"\\]|\\.)*")+/g) ?? [];
  return names.flatMap((name) => {
    const match = nodeUri.exec(name.trim());
    return match ? [Number(match[1])] : [];
  });
}

/** Whether an error code of OpenSSL or Node.js means a failure of TLS itself, which retrying cannot fix. */
export function isTlsFailure(code: string): boolean {
  return /^(ERR_SSL_|ERR_TLS_|EPROTO$)/.test(code);
}

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;
/**
 * The suffix that marks a certificate as trusted for `serverAuth` and `clientAuth`. It is OpenSSL's X509_CERT_AUX, in
 * DER.
 */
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

/**
 * Parses a certificate, or returns undefined if the text is invalid. Such text is passed on unchanged, for OpenSSL to
 * refuse.
 */
function parsed(pem: string): X509Certificate | undefined {
  try {
    return new X509Certificate(pem);
  } catch {
    return undefined;
  }
}
