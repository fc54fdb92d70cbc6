/** Reads certificates from PEM texts, and checks that authority, certificate and key can be used together. */

import { createPrivateKey, X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { invalidOptions } from '../api/options.ts';
import type { TlsOptions } from '../api/types.ts';

const CERTIFICATE = /-----BEGIN ([A-Z0-9 ]*CERTIFICATE)-----[^-]+-----END \1-----/g;

/** @throws GaiosError INVALID_OPTIONS */
export const certificatesOf = (
  tls: TlsOptions,
  field: 'ca' | 'cert',
): [X509Certificate, ...X509Certificate[]] =>
  attempt(field, 'is not a certificate', () => {
    const text = tls[field].toString();
    const [first, ...others] = text.match(CERTIFICATE) ?? [];
    if (text.split('-----BEGIN').length > text.split(/-----END [A-Z0-9 ]+-----/).length)
      throw new Error('it is cut off');
    if (first === undefined) throw new Error('it has no line -----BEGIN CERTIFICATE-----');
    return [new X509Certificate(first), ...others.map((pem) => new X509Certificate(pem))];
  });

/** @throws GaiosError INVALID_OPTIONS */
export const checkUsable = (tls: TlsOptions): void => {
  certificatesOf(tls, 'ca');
  const [own] = certificatesOf(tls, 'cert');
  attempt('key', 'cannot be used', () => {
    if (tls.key.includes('ENCRYPTED')) throw new Error('it has a passphrase');
    // OpenSSL itself compares them only if they are of the same type.
    if (!own.checkPrivateKey(createPrivateKey(tls.key)))
      throw new Error('it is not the key of the certificate');
  });
  attempt('cert', 'cannot be used', () => createSecureContext(tls));
};

const attempt = <T>(field: keyof TlsOptions, what: string, call: () => T): T => {
  try {
    return call();
  } catch (error) {
    const problem = `${what}: ${(error as Error).message}`;
    throw invalidOptions([{ option: `tls.${field}`, value: 'a PEM text', problem }]);
  }
};
