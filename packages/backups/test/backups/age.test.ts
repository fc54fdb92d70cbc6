/** Keys of age as people give them, and the encrypted stream. */

import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, expect, test } from '@jest/globals';
import { generateHybridIdentity, generateIdentity, identityToRecipient } from 'age-encryption';
import { needs } from '../../../../test/support/needs.ts';
import { encrypt, keysMissingFrom, PrivateKeys } from '../../src/adapters/age.ts';
import { publicKeysIn, warningsAboutKeys, whyNoPublicKeys } from '../../src/api/age-keys.ts';
import { readPrivateKeys } from '../../../operations/src/config/key-file.ts';
import { readOptions } from '../../../operations/src/config/read-options.ts';
import { KeyChange } from '../../src/archive/key-change.ts';
import { encryptionProblems } from '../../../operations/src/health/backups.ts';
import { joined } from '../../src/util/joined.ts';

const [KEY, OTHER, HYBRID] = [
  await generateIdentity(),
  await generateIdentity(),
  await generateHybridIdentity(),
];
const [TO, TO_OTHER, TO_HYBRID] = await Promise.all([KEY, OTHER, HYBRID].map(identityToRecipient));
const KEY_FILE = `# created: 2026-03-01T06:00:00Z\n# public key: ${TO}\n${KEY}\n`;

const folder = mkdtempSync(join(tmpdir(), 'gaios-age-'));
afterAll(() => rmSync(folder, { recursive: true }));

const fileWith = (contents: string | Uint8Array): string => {
  writeFileSync(join(folder, 'key.txt'), contents);
  return join(folder, 'key.txt');
};

const mistyped = (key: string) => `${key.slice(0, 30)}${key[30] === '2' ? '3' : '2'}${key.slice(31)}`;

const encrypted = async (to: string[], bytes: Buffer): Promise<Buffer> => {
  let result: Buffer;
  await encrypt(
    to,
    (write) => write(bytes),
    async (pieces) => void (result = await joined(pieces)),
  );
  return result;
};

const decrypted = (keys: string[], bytes: Buffer) =>
  joined(new PrivateKeys(keys).decrypt('the file', [bytes]));

test.each([
  ['as age-keygen writes it', KEY_FILE, [KEY]],
  ['with a byte order mark and CRLF', `\uFEFF${KEY}\r\n`, [KEY]],
  ['in UTF-16', Buffer.from(`\uFEFF${KEY_FILE.replaceAll('\n', '\r\n')}`, 'utf16le'), [KEY]],
  ['with what age-keygen prints', `Public key: ${TO}\n${KEY_FILE}`, [KEY]],
  [
    'with several keys, of which one is a comment',
    `${KEY_FILE}\n# ${OTHER}\n  ${HYBRID} # new`,
    [KEY, HYBRID],
  ],
])('a key file %s is read', (_, contents, keys) => expect(readPrivateKeys(fileWith(contents))).toEqual(keys));

test.each([
  [KEY_FILE.replace(KEY, mistyped(KEY)), 'the key in line 3 is incomplete or mistyped'],
  [KEY.slice(0, -1), 'the key in line 1 is incomplete or mistyped'],
  [TO, 'the file has only public keys'],
  ['', 'the file has no private key of age'],
  ['-----BEGIN AGE ENCRYPTED FILE-----', 'the file is itself encrypted'],
])('a wrong key file is refused with its cause (%#)', (contents, why) =>
  expect(() => readPrivateKeys(fileWith(contents))).toThrow(why),
);

test('public keys are taken as a list or as text, and anything else is refused with its cause', () => {
  for (const given of [[TO, TO_HYBRID], `${TO_HYBRID}, ${TO}`, [`${TO}\r\n${TO_HYBRID}\r\n`, TO]]) {
    expect(whyNoPublicKeys(given)).toBeUndefined();
    expect(publicKeysIn(given)).toEqual([TO, TO_HYBRID].toSorted());
  }
  for (const given of ['', [], null, 7, 'key.txt', 'ssh-ed25519 AAAA', [TO, undefined]])
    expect(whyNoPublicKeys(given)).toContain('must be one or more public keys');
  for (const given of [mistyped(TO), TO.slice(0, -1)]) expect(whyNoPublicKeys(given)).toContain('mistyped');
  for (const given of [KEY, KEY_FILE, [TO, HYBRID]])
    expect(whyNoPublicKeys(given)).toContain('a private key');
});

test('a post-quantum key beside a classic one gets a warning', () => {
  expect(warningsAboutKeys([TO, TO_HYBRID])).toEqual([
    expect.stringContaining('a quantum computer could read'),
  ]);
  for (const keys of [[], [TO_HYBRID], [TO, TO_OTHER]]) expect(warningsAboutKeys(keys)).toEqual([]);
});

test('the header of a file tells which keys it lacks', async () => {
  const bytes = await encrypted([TO, TO_HYBRID], randomBytes(9));
  const file = Readable.from([bytes.subarray(0, 99), bytes.subarray(99)]);
  expect(await keysMissingFrom(file, [TO, TO_OTHER, TO_HYBRID])).toEqual([TO_OTHER]);
});

test('a change of keys calls for a backup that begins after all nodes have the new keys', async () => {
  const files = { old: await encrypted([TO_OTHER], Buffer.of(1)), plain: Buffer.of(1) };
  files.early = files.late = await encrypted([TO], Buffer.of(1));
  let peers = [[TO_OTHER]];
  const read = (name) => Readable.from([files[name]]);
  const change = new KeyChange({
    encryptTo: [TO],
    read,
    keysOfPeers: () => Promise.resolve(peers),
  });
  expect([await change.needsBackup('old'), change.isPending('old')]).toEqual([false, true]);
  await change.backupBegins('early');
  peers = [[TO]];
  await change.backupBegins('late');
  for (const name of ['old', 'plain', 'early']) expect(await change.needsBackup(name)).toBe(true);
  for (const name of ['late', undefined]) expect(await change.needsBackup(name)).toBe(false);
});

test("the server's setting takes several keys, and never shows a private one", () => {
  const args = ['--node-id=1', '--nodes=1=127.0.0.1:7100', '--data-dir=/srv/data', '--backups-to=/b'];
  const read = (keys: string) => readOptions({ args, env: { GAIOS_BACKUPS_ENCRYPT_TO: keys } }).backups;
  expect(read(`${TO},${TO_OTHER}`).encryptTo).toEqual([TO, TO_OTHER]);
  let error;
  try {
    read(KEY);
  } catch (thrown) {
    error = thrown;
  }
  expect(error.message).toContain('GAIOS_BACKUPS_ENCRYPT_TO: has a private key');
  expect(error.message + JSON.stringify(error.facts)).not.toContain(KEY.slice(16));
});

test('any one of the keys decrypts, and without one the error names them all', async () => {
  const plain = randomBytes(70_000);
  const bytes = await encrypted([TO, TO_HYBRID], plain);
  for (const keys of [[OTHER, KEY], [HYBRID]])
    expect((await decrypted(keys, bytes)).equals(plain)).toBe(true);
  const facts = { encryptedTo: [TO, TO_HYBRID.slice(0, 62)] };
  for (const keys of [[], [OTHER]])
    await expect(decrypted(keys, bytes)).rejects.toMatchObject({ code: 'CHECKPOINT_ENCRYPTED', facts });
});

test('with the right key, a file that is changed or cut anywhere is damaged', async () => {
  const bytes = await encrypted([TO], Buffer.from('some text'));
  const keys = new PrivateKeys([KEY]);
  const codeOf = (file: Buffer) => joined(keys.decrypt('the file', [file])).catch(({ code }) => code);
  const codes = new Set();
  for (let at = 0; at < bytes.length; at += 3) {
    const changed = Buffer.from(bytes);
    changed[at] ^= 1;
    codes.add(await codeOf(changed)).add(await codeOf(bytes.subarray(0, at)));
  }
  expect([...codes]).toEqual(['CHECKPOINT_DAMAGED']);
});

needs('age')('the age program decrypts, also if the length is a whole number of chunks', async () => {
  const plain = randomBytes(5 * 65_536);
  const input = await encrypted([TO_OTHER, TO], plain);
  expect(execFileSync('age', ['--decrypt', '-i', fileWith(KEY_FILE)], { input }).equals(plain)).toBe(true);
});

test('the event loop gets turns while much is encrypted', async () => {
  let [turns, isDone] = [0, false];
  const count = () => void (isDone || (turns++, setImmediate(count)));
  const fill = (write) => (count(), write(Buffer.alloc(2 * 1024 * 1024)));
  await encrypt([TO], fill, async (pieces) => void (await joined(pieces)));
  isDone = true;
  expect(turns).toBeGreaterThanOrEqual(8);
});

test('a failure on either side ends both, and leaves no whole file', async () => {
  const failure = new Error('no space');
  const fill = async (write) => {
    for (let at = 0; at < 20; at++) await write(Buffer.alloc(65_536));
  };
  const takeSome = async (pieces) => {
    for await (const { length } of pieces) if (length > 1_000) throw failure;
  };
  for (const take of [() => Promise.reject(failure), takeSome])
    await expect(encrypt([TO], fill, take)).rejects.toBe(failure);
  const taken = [];
  const takeAll = async (pieces) => {
    for await (const piece of pieces) taken.push(piece);
  };
  const fail = (write) => fill(write).then(() => Promise.reject(failure));
  await expect(encrypt([TO], fail, takeAll)).rejects.toBe(failure);
  await expect(decrypted([KEY], Buffer.concat(taken))).rejects.toMatchObject({ code: 'CHECKPOINT_DAMAGED' });
});

test('the cluster is unhealthy if a node does not encrypt, or has other keys', () => {
  const problemsOf = (...all) => encryptionProblems(all.map((backups, at) => ({ nodeId: at + 1, backups })));
  const encrypts = { encryptTo: [TO] };
  expect([problemsOf({}, {}), problemsOf(encrypts, encrypts, undefined)]).toEqual([[], []]);
  for (const problems of [problemsOf(encrypts, {}), problemsOf(undefined, { lacksEncryption: true })])
    expect(problems).toEqual([expect.stringContaining('encryptTo is not set on node 2')]);
  expect(problemsOf(encrypts, { encryptTo: [TO, TO_OTHER] })).toEqual([
    expect.stringContaining('different keys'),
  ]);
});
