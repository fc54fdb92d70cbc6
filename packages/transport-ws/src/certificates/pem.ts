/** Reads certificates from PEM texts, and checks that authority, certificate and key can be used together. */

import { createPrivateKey, X509Certificate, type KeyObject } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { invalidOptions } from '@gaios/sm-base/internal';
import type { TlsOptions } from './types.ts';

const CERTIFICATE = /-----BEGIN ([A-Z0-9 ]*CERTIFICATE)-----[^-]+-----END \1-----/g;

/** Parses all certificates in one field of the option `tls`. @throws GaiosError INVALID_OPTIONS */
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
    const read = (pem: string): X509Certificate => parse(pem, () => new X509Certificate(pem));
    return [read(first), ...others.map(read)];
  });

/**
 * Checks that the certificates and the key can be parsed, and that the key fits the certificate. @throws GaiosError
 * INVALID_OPTIONS
 */
export const checkUsable = (tls: TlsOptions): void => {
  certificatesOf(tls, 'ca');
  const [own, ...others] = certificatesOf(tls, 'cert');
  attempt('key', 'cannot be used', () => {
    if (tls.key.includes('ENCRYPTED')) throw new Error('it has a passphrase');
    const key = privateKeyIn(tls.key.toString());
    // Check here that the key fits the certificate. OpenSSL compares the two only if their keys are of the same type.
    if (own.checkPrivateKey(key)) return;
    if (others.some((each) => each.checkPrivateKey(key)))
      throw new Error('its certificate must come first in the chain, before those of the authorities');
    throw new Error('it is not the key of the certificate');
  });
  attempt('cert', 'cannot be used', () => createSecureContext(tls));
};

const privateKeyIn = (text: string): KeyObject => {
  if (text.includes('PRIVATE KEY-----')) return parse(text, () => createPrivateKey(text));
  if (text.includes('CERTIFICATE-----')) throw new Error('it is a certificate, and has no private key');
  throw new Error(
    'it has no line -----BEGIN PRIVATE KEY-----. If it is in DER, PKCS #12 or base64, convert it to PEM',
  );
};

/**
 * Runs a parser, and gives a clearer error if the PEM text has lost its line breaks. That often happens in an
 * environment variable, and OpenSSL then only calls the text unsupported.
 */
const parse = <T>(pem: string, call: () => T): T => {
  try {
    return call();
  } catch (error) {
    if (/-----BEGIN [A-Z0-9 ]+-----\r?\n/.test(pem)) throw error;
    throw new Error('it needs real line breaks, not spaces or \\n', { cause: error });
  }
};

const attempt = <T>(field: keyof TlsOptions, what: string, call: () => T): T => {
  try {
    return call();
  } catch (error) {
    const problem = `${what}: ${(error as Error).message}`;
    throw invalidOptions([{ option: `tls.${field}`, value: 'a PEM text', problem }]);
  }
};
