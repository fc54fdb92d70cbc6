/**
 * A small certificate authority for tests. It writes X.509 v3 certificates with ECDSA P-256 by hand, so that neither
 * the `openssl` command nor a package is needed. It has just enough DER for OpenSSL to accept them.
 */

import { generateKeyPairSync, randomBytes, sign, type KeyObject } from 'node:crypto';

export interface Certificate {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

/** Ms since 1970. */
export interface Validity {
  readonly fromMs: number;
  readonly toMs: number;
}

const always: Validity = { fromMs: Date.UTC(2020, 0, 1), toMs: Date.UTC(2099, 11, 31) };

const usageIds = { serverAuth: '2b06010505070301', clientAuth: '2b06010505070302' };

/** Extensions for which OpenSSL refuses a certificate that has the right usages. */
const flaws = {
  'nsCertType=client': () => extension('6086480186f8420101', der(0x03, Buffer.of(7, 0x80))),
  'nsCertType=server': () => extension('6086480186f8420101', der(0x03, Buffer.of(6, 0x40))),
  'an unknown critical extension': () => extension('2a0304', boolean(true), true),
};

export class Authority {
  readonly #keys = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
  readonly #name: string;
  readonly pem: string;

  /** With an `issuer`, this is an intermediate authority. */
  constructor(name = 'test authority', validity = always, issuer?: Authority) {
    this.#name = name;
    this.pem = (issuer ?? this).#issue(
      name,
      this.#keys.publicKey,
      [extension('551d13', sequence(boolean(true)), true)],
      validity,
    );
  }

  /** A certificate for a node. `uris` overrides the names in it; those with `DNS:` or `IP:` are no URIs. */
  node(
    nodeId: number,
    uris: readonly string[] = [`gaios://node/${nodeId}`],
    validity = always,
    usages: readonly (keyof typeof usageIds)[] = [],
    flaw?: keyof typeof flaws,
  ): Certificate {
    const keys = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
    const names = sequence(...uris.map(generalName));
    const ids = usages.map((usage) => der(0x06, Buffer.from(usageIds[usage], 'hex')));
    const limits = ids.length === 0 ? [] : [extension('551d25', sequence(...ids))];
    const cert = this.#issue(
      `node ${nodeId}`,
      keys.publicKey,
      [extension('551d11', names), ...limits, ...(flaw === undefined ? [] : [flaws[flaw]()])],
      validity,
    );
    const key = keys.privateKey.export({ type: 'pkcs8', format: 'pem' }) as string;
    return { ca: this.pem, cert, key };
  }

  #issue(subject: string, key: KeyObject, extensions: readonly Buffer[], validity: Validity): string {
    const ecdsaWithSha256 = sequence(der(0x06, Buffer.from('2a8648ce3d040302', 'hex')));
    const toSign = sequence(
      der(0xa0, der(0x02, Buffer.of(2))),
      der(0x02, Buffer.concat([Buffer.of(1), randomBytes(8)])),
      ecdsaWithSha256,
      distinguishedName(this.#name),
      sequence(time(validity.fromMs), time(validity.toMs)),
      distinguishedName(subject),
      key.export({ type: 'spki', format: 'der' }),
      der(0xa3, sequence(...extensions)),
    );
    const signature = sign('sha256', toSign, this.#keys.privateKey);
    const certificate = sequence(
      toSign,
      ecdsaWithSha256,
      der(0x03, Buffer.concat([Buffer.of(0), signature])),
    );
    const lines = certificate.toString('base64').match(/.{1,64}/g)!;
    return `-----BEGIN CERTIFICATE-----\n${lines.join('\n')}\n-----END CERTIFICATE-----\n`;
  }
}

function generalName(name: string): Buffer {
  if (name.startsWith('DNS:')) return der(0x82, Buffer.from(name.slice(4)));
  if (name.startsWith('IP:')) return der(0x87, Buffer.from(name.slice(3).split('.').map(Number)));
  return der(0x86, Buffer.from(name));
}

function der(tag: number, content: Buffer): Buffer {
  const { length } = content;
  const bytes = length < 128 ? [length] : length < 256 ? [0x81, length] : [0x82, length >> 8, length & 255];
  return Buffer.concat([Buffer.of(tag, ...bytes), content]);
}

function sequence(...parts: readonly Buffer[]): Buffer {
  return der(0x30, Buffer.concat(parts));
}

function boolean(value: boolean): Buffer {
  return der(0x01, Buffer.of(value ? 255 : 0));
}

function time(atMs: number): Buffer {
  return der(0x18, Buffer.from(new Date(atMs).toISOString().replaceAll(/[-:T]|\.\d+/g, '')));
}

function distinguishedName(commonName: string): Buffer {
  const oid = der(0x06, Buffer.from('550403', 'hex'));
  return sequence(der(0x31, sequence(oid, der(0x0c, Buffer.from(commonName)))));
}

function extension(oid: string, value: Buffer, critical = false): Buffer {
  const parts = [der(0x06, Buffer.from(oid, 'hex')), ...(critical ? [boolean(true)] : []), der(0x04, value)];
  return sequence(...parts);
}
