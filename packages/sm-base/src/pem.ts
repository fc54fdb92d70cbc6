/** What editors and shells make of PEM files. */

/**
 * The text as OpenSSL wants it. It stops reading a bundle, without an error, at what `cat` makes of files that have a
 * byte order mark or lack their final newline. And PowerShell redirects into UTF-16.
 */
export function cleanPem(pem: string | Uint8Array): string {
  const text = typeof pem === 'string' ? pem : Array.from(pem, (byte) => String.fromCodePoint(byte)).join('');
  // PEM is ASCII. Dropping all else removes byte order marks, and the zeros of UTF-16.
  return text
    .replaceAll(/[^\r\n -~]/g, '')
    .replaceAll(/-----END [A-Z0-9 ]+-----/g, '$&\n')
    .split(/\r\n?|\n/)
    .map((line) => line.trim())
    .join('\n');
}
