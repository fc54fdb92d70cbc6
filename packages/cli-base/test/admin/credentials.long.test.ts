import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { Authority } from '@gaios/test-harness/certificates';
import { LiveNodes, SECRET } from '@gaios/test-harness/live-nodes';

let live: LiveNodes;
afterEach(() => live.close());

const start = async (options: object): Promise<void> => {
  live = await LiveNodes.start({ ids: [1], groupCount: 1, options: () => options });
};
const saved = (content: string | Uint8Array): string => {
  writeFileSync(join(live.directory, 'file'), content);
  return join(live.directory, 'file');
};

const windows = Buffer.from(`\uFEFF${SECRET}\r\n`);
const binary = Buffer.from('20ff00fe80c3289fa0e2f0908d81aabbccddee0a', 'hex');

test.each([
  ['LF, as bytes', Buffer.from(`${SECRET}\n`), `${SECRET}\n`],
  ['BOM and CRLF, as bytes', windows, windows],
  ['15 characters and LF, as bytes', 'fifteen letters\n', 'fifteen letters\n'],
  ['BOM and CRLF, with its end trimmed', windows, windows.toString().trimEnd()],
  ['BOM and CRLF, trimmed', windows, SECRET],
  ['CRLF, where the node has LF', Buffer.from(`${SECRET}\r\n`), `${SECRET}\n`],
  ['binary, as bytes', binary, binary],
  ['a no-break space, as a server reads it', `${SECRET}\u00a0\n`, SECRET],
])('the secret file of the nodes works for the command: %s', async (_name, file, secret) => {
  await start({ secret, adminToken: 'reading needs a proof, too' });
  const add = ['member', 'add-learner', 2, '127.0.0.1:1', '--secret-file'];
  expect(await live.run([...add, saved(`another ${SECRET}\n`)])).toMatchObject({ code: 1 });
  expect(await live.run([...add, saved(file)])).toMatchObject({ code: 0 });
});

test.each([`${SECRET}\n`, `\uFEFF${SECRET}\r\n`, `${SECRET} ä\n`, `${SECRET} €à\n`])(
  'the token file of the nodes works for the command: %j',
  async (adminToken) => {
    await start({ adminToken });
    expect(await live.run(['status', '--token-file', saved(adminToken)])).toMatchObject({ code: 0 });
    expect((await live.run(['status', '--token-file', saved(`x${adminToken}`)])).code).not.toBe(0);
    const twoLines = await live.run(['status', '--token-file', saved(`a\n${adminToken}`)]);
    expect(twoLines).toMatchObject({ code: 2, err: expect.stringContaining('one line of text') });
  },
);

test('a node with a token refuses the command with the flag to check', async () => {
  await start({ secret: SECRET, adminToken: 'the token of the monitoring' });
  const refusalOf = async (...flags: string[]) =>
    (await live.run(['status', ...flags], { env: { GAIOS_SECRET_FILE: '' } })).err;
  expect(await refusalOf()).toContain('needs its admin token (--token-file), or the secret');
  expect(await refusalOf('--token-file', saved(SECRET))).toContain('has a different admin token');
  expect(await refusalOf('--secret-file', saved(`x${SECRET}`))).toContain('Check --secret-file');
});

test('a token file with invalid bytes is refused by its name', async () => {
  await start({});
  const path = saved(Buffer.from(`${SECRET} ä`, 'latin1'));
  const ran = await live.run(['status', '--token-file', path]);
  expect(ran).toMatchObject({
    code: 2,
    err: expect.stringContaining(`${path}: the file must hold one line`),
  });
});

test('a secret or token in UTF-16 is refused with the cause', async () => {
  await start({});
  const path = saved(Buffer.from(`\uFEFF${SECRET}\r\n`, 'utf16le'));
  for (const flag of ['--secret-file', '--token-file'])
    expect(await live.run(['status', flag, path])).toMatchObject({
      code: 2,
      err: expect.stringContaining(`${path}: the file is in UTF-16: save it as UTF-8`),
    });
});

test('a token of white space lets nobody in', async () => {
  await start({ adminToken: ' '.repeat(16) });
  expect((await fetch(`http://${live.adminOf(1)}/status`)).status).toBe(401);
});

test('--admin takes a list, like its variable, and host names have no case', async () => {
  await start({ adminAddress: 'LocalHost:0' });
  const port = live.adminOf(1).split(':').at(-1);
  const list = `localhost:${port}, LOCALHOST:${port},${live.adminOf(1)},`;
  const byFlag = await live.run(['status', '--json', '--admin', list]);
  const byVariable = await live.run(['status', '--json'], { env: { GAIOS_ADMIN: list } });
  for (const { out } of [byFlag, byVariable])
    expect(out.match(/"admin":"[^"]*"/g)).toEqual([
      `"admin":"localhost:${port}"`,
      `"admin":"${live.adminOf(1)}"`,
    ]);
});

test('TLS against a plain port says so', async () => {
  await start({});
  const ran = await live.run(['status', '--tls-ca', saved(new Authority().pem)]);
  expect(ran).toMatchObject({ code: 3, err: expect.stringContaining('the port does not speak TLS') });
});
