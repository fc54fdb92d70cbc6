/** The node follows its TLS files. The files are real, and the tests decide when they are polled. */

import { X509Certificate } from 'node:crypto';
import { mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { Authority } from '@gaios/test-harness/certificates';
import { systemClock } from '../../engine/src/adapters/system-ports.ts';
import { checkOptions } from '../../operations/src/api/node-options.ts';
import { OwnCertificate } from '../src/certificates/certificates.ts';

const authority = new Authority();
const other = new Authority('other');
const years = (from, to) => ({ fromMs: Date.UTC(from, 0, 1), toMs: Date.UTC(to, 0, 1) });
const first = authority.node(1, undefined, years(2020, 2080));
const renewed = authority.node(1, undefined, years(2020, 2090));
const options = { nodeId: 1, nodes: [{ nodeId: 1, address: 'a.gaios.test:7000' }] };
let folder;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'gaios-tls-'));
  mount('one', first);
});
afterEach(() => rmSync(folder, { recursive: true }));

const pathOf = (field) => join(folder, 'data', field);
const files = () => ({ caFile: pathOf('ca'), certFile: pathOf('cert'), keyFile: pathOf('key') });

function write(texts) {
  for (const [field, text] of Object.entries(texts)) {
    if (text === undefined) rmSync(pathOf(field));
    else writeFileSync(pathOf(field), text);
  }
}

/** As Kubernetes updates a volume. */
function mount(version, texts) {
  mkdirSync(join(folder, version));
  for (const [field, text] of Object.entries(texts)) writeFileSync(join(folder, version, field), text);
  symlinkSync(version, join(folder, 'next'));
  renameSync(join(folder, 'next'), join(folder, 'data'));
}

function watched() {
  let due;
  let polled;
  const setTimer = (ms, callback) => {
    if (ms === 1000) [due] = [callback, polled?.()];
    return { cancel() {} };
  };
  const own = new OwnCertificate(files(), options, { ...systemClock, setTimer });
  const [logged, taken] = [[], []];
  own.tls.onChange((tls) => taken.push(tls));
  own.watch((level, message) => logged.push(`${level} ${message}`));
  const poll = async (times = 2) => {
    for (let left = times; left > 0; left--) await new Promise((resolve) => ((polled = resolve), due()));
  };
  return { own, logged, taken, poll };
}

test('a swapped link is followed, once, and the expiry with it', async () => {
  const { own, logged, taken, poll } = watched();
  await poll();
  expect([own.expiresMs, taken]).toEqual([Date.UTC(2080, 0, 1), []]);
  mount('two', renewed);
  await poll(4);
  expect([own.expiresMs, taken.length]).toEqual([Date.UTC(2090, 0, 1), 1]);
  expect(logged).toEqual(['info the TLS files were reloaded']);
});

test.each([
  ['tls.key: cannot be used: it is not the key of the certificate', { cert: renewed.cert }],
  ['tls.cert: is not a certificate: it is cut off', { cert: renewed.cert.slice(0, 200) }],
  ['tls.ca: is not a certificate: it is cut off', { ca: authority.pem + other.pem.slice(0, 200) }],
  ['tls.ca: is not a certificate: it has no line', { ca: '' }],
  ['tls.key: cannot be used', { key: renewed.key.slice(0, 80) }],
  ['tls.key: cannot be used: it is a certificate', { key: renewed.cert }],
  ['has no line -----BEGIN PRIVATE KEY-----', { key: btoa(renewed.key) }],
  ['tls.key: cannot be used: it needs real line breaks', { key: first.key.replaceAll('\n', '\\n') }],
  ['tls.cert: is not a certificate: it needs real line breaks', { cert: first.cert.replaceAll('\n', '\\n') }],
  ['must come first in the chain', { cert: authority.pem + first.cert }],
  ['ENOENT', { key: undefined }],
  ['is not signed by `tls.ca`', { ca: other.pem }],
  ['must name this node', authority.node(2)],
  ['without a wildcard', authority.node(1, ['DNS:*.gaios.test'])],
  ['expired at', authority.node(1, undefined, years(2020, 2021))],
  ['is not valid before', authority.node(1, undefined, years(2085, 2090))],
  ['serverAuth and clientAuth', authority.node(1, undefined, undefined, ['serverAuth'])],
  ['of this node as a server (', authority.node(1, undefined, undefined, [], 'nsCertType=client')],
  [
    'of this node as a client (INVALID_PURPOSE)',
    authority.node(1, undefined, undefined, [], 'nsCertType=server'),
  ],
])('the old files stay in use until they are mended: %s', async (text, texts) => {
  const { own, logged, taken, poll } = watched();
  write(texts);
  await poll(4);
  expect(own.notices).toEqual([expect.stringContaining(text)]);
  expect([own.expiresMs, taken, logged]).toEqual([Date.UTC(2080, 0, 1), [], [`warn ${own.notices[0]}`]]);
  write(renewed);
  await poll();
  expect([own.expiresMs, own.notices]).toEqual([Date.UTC(2090, 0, 1), []]);
});

test('a bundle that is caught between its two certificates is not taken', async () => {
  write({ ca: authority.pem + other.pem });
  const { taken, poll } = watched();
  write({ ca: authority.pem });
  await poll(1);
  write({ ca: authority.pem + other.pem });
  await poll();
  expect(taken).toEqual([]);
});

test.each([
  ['a BOM and CRLF', (text) => Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`)],
  ['no final newline', (text) => Buffer.from(text.trim())],
  ['UTF-16', (text) => Buffer.from(`\uFEFF${text}`, 'utf16le')],
  ['a comment and indentation', (text) => Buffer.from(`# für Gaios\n${text.replaceAll(/^/gm, ' \t')}\n`)],
])('files, and bundles of them, may have %s', (_name, saved) => {
  const { cert, key } = authority.node(1, ['DNS:a.gaios.test'], undefined, ['serverAuth', 'clientAuth']);
  write({ ca: Buffer.concat([saved(other.pem), saved(authority.pem)]), cert: saved(cert), key: saved(key) });
  const { own } = watched();
  expect(own.notices).toEqual([]);
  expect(own.tls.current.ca).toContain(`\n${authority.pem}`);
  expect(new X509Certificate(own.tls.current.cert).subjectAltName).toBe('DNS:a.gaios.test');
});

test('a missing file is named at the start', () => {
  write({ key: undefined });
  expect(watched).toThrow(/tls\.keyFile = ".*key": cannot be read: ENOENT/);
});

test.each([
  [{ secret: [] }, 'must list 1 to 4 secrets'],
  [{ secret: ['long enough to be a secret', 'short'] }, 'secret[1] = 5: must have at least 16 bytes'],
  [{ secret: ['long enough to be a secret', undefined] }, 'or a list of them'],
  [{ tls: { caFile: 'ca', certFile: 'cert' } }, 'caFile, certFile and keyFile'],
  [{ tls: { caFile: 'ca', certFile: 'cert', keyFile: 'key', ca: 'ca' } }, 'caFile, certFile and keyFile'],
])('%j is refused', (given, text) => {
  expect(() => checkOptions({ ...options, dataDir: folder, ...given })).toThrow(text);
});
