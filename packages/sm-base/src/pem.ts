/** Repairs the damage that editors and shells do to PEM files. */

/**
 * Normalizes PEM text for OpenSSL. If `cat` has joined files that have a byte order mark or lack their final newline,
 * OpenSSL stops reading the bundle at that point, without an error. And PowerShell writes redirected output as UTF-16.
 */
export function cleanPem(pem: string | Uint8Array): string {
  const text = typeof pem === 'string' ? pem : Array.from(pem, (byte) => String.fromCodePoint(byte)).join('');
  // Drop every character that is not printable ASCII or a line break. That removes byte order marks, and the zero bytes
  // of UTF-16.
  return text
    .replaceAll(/[^\r\n -~]/g, '')
    .replaceAll(/-----END [A-Z0-9 ]+-----/g, '$&\n')
    .split(/\r\n?|\n/)
    .map((line) => line.trim())
    .join('\n');
}
