import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { connect } from '../../../typed/client/src/index.ts';
import { Authority } from '@gaios/test-harness/certificates';
import { LiveNodes } from '@gaios/test-harness/live-nodes';
import { gaios } from '@gaios/test-harness/command';

test('with TLS, reading needs only the authority, and changes need a client certificate', async () => {
  const authority = new Authority();
  const operator = authority.node(9, ['gaios://admin']);
  const live = await LiveNodes.start({
    ids: [1],
    groupCount: 1,
    secret: false,
    options: () => ({ tls: authority.node(1) }),
  });
  try {
    const file = (name: string, text: string): string => {
      writeFileSync(join(live.directory, name), text);
      return join(live.directory, name);
    };
    const asked = ['--admin', live.adminOf(1), '--tls-ca', file('ca', authority.pem)];
    const shown = ['--tls-cert', file('cert', operator.cert), '--tls-key', file('key', operator.key)];
    expect(await gaios(['status', ...asked])).toMatchObject({ code: 0, err: '' });
    const add = ['member', 'add-learner', '2', '127.0.0.1:1', ...asked];
    expect(await gaios(add)).toMatchObject({ code: 2, err: expect.stringContaining('or a certificate') });
    expect(await gaios([...add, ...shown])).toMatchObject({ code: 0 });
    const foreign = ['--admin', live.adminOf(1), '--tls-ca', file('other', new Authority('other').pem)];
    expect(await gaios(['status', ...foreign])).toMatchObject({ code: 3 });
    expect(await gaios(['status', '--admin', live.adminOf(1)])).toMatchObject({
      code: 3,
      err: expect.stringContaining('the port speaks TLS: use --tls-ca'),
    });
    const half = await gaios(['status', ...asked, '--tls-cert', join(live.directory, 'cert')]);
    expect(half).toMatchObject({ code: 2, err: expect.stringContaining('must be given together') });
  } finally {
    await live.close();
  }
});

test('an intermediate authority serves as `ca` on all ports, and its root is not trusted', async () => {
  const root = new Authority('company');
  const [cluster, sibling] = ['cluster', 'sibling'].map((name) => new Authority(name, undefined, root));
  const clients = { address: '127.0.0.1:0', tls: cluster.node(9, ['IP:127.0.0.1']) };
  const live = await LiveNodes.start({
    ids: [1, 2],
    groupCount: 1,
    secret: false,
    options: (id) => ({ tls: cluster.node(id), clients }),
  });
  try {
    const outcomesFor = async (authority: Authority): Promise<unknown[]> => {
      const own = authority.node(9, ['gaios://admin']);
      const tls = { ca: cluster.pem, cert: own.cert + authority.pem, key: own.key };
      const flags = Object.entries(tls).flatMap(([name, pem]) => {
        writeFileSync(join(live.directory, name), pem);
        return [`--tls-${name}`, join(live.directory, name)];
      });
      const { code } = await gaios(['master', 'balance', '--admin', live.adminOf(1), ...flags]);
      const connected = connect(live.node(1).clientUrl!, { tls }).then((client) => client.close());
      return [code === 0, await connected.catch((error) => error.code)];
    };
    expect(await outcomesFor(cluster)).toEqual([true, undefined]);
    for (const other of [sibling, root])
      expect(await outcomesFor(other)).toEqual([false, 'CONNECTION_REFUSED']);
  } finally {
    await live.close();
  }
});
