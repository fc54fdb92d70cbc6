import { expect, test } from '@jest/globals';
import { gaios } from '@gaios/test-harness/command';

const SECRET = 'Zx81kQ/p0aVb7';
const admin = ['--admin', '127.0.0.1:1'];
const clients = ['--clients', '127.0.0.1:1'];

test.each([
  [['status', ...admin, `--token=${SECRET}`], {}],
  [['status', ...admin, `-t${SECRET}`], {}],
  [['status', '--admin', `http://ann:${SECRET}@127.0.0.1:1`], {}],
  [['status', `--admin=127.0.0.1:1?token=${SECRET}`], {}],
  [['status'], { GAIOS_ADMIN: `ann:${SECRET}@127.0.0.1:1` }],
  [['status', ...admin, '--token-file', SECRET], {}],
  [['status', ...admin], { GAIOS_SECRET_FILE: SECRET }],
  [['status', ...admin, '--tls-key', `-----BEGIN PRIVATE KEY-----\n${SECRET}`], {}],
  [['call', ...clients, '--token-file', SECRET], {}],
  [['call', '--clients', `http://ann:${SECRET}@127.0.0.1:1`], {}],
  [['call', '--clients', `http://ann:${SECRET}#1@127.0.0.1:1`], {}],
  [['map', 'list', ...clients, `--token=${SECRET}`], {}],
  [['backup', ...admin, '--to', 's3://bucket/a.tar', '--s3-secret-access-key-file', SECRET], {}],
  [['backup', ...admin, '--to', `s3://id:${SECRET}@bucket/a.tar`], {}],
  [['backup', ...admin, '--to', 's3://bucket/a.tar', '--s3-endpoint', `http://a:${SECRET}@127.0.0.1:1`], {}],
  [['serve', `--clients-token=${SECRET}`], {}],
])('the error of %j does not repeat the secret', async (args, env) => {
  for (const json of [[], ['--json']]) {
    const { code, out, err } = await gaios([...args, ...json], { env });
    expect(code).toBe(2);
    expect(out + err).not.toMatch(/Zx81|p0aV/);
  }
});
