/** The life of a release without the autopilot. Each test goes on where the one before ended. */

import { readdirSync } from 'node:fs';
import { get } from 'node:https';
import { join } from 'node:path';
import { afterAll, expect, jest } from '@jest/globals';
import { until } from '@gaios/test-harness/sockets';
import { Authority } from '@gaios/test-harness/certificates';
import { needs } from '../support/needs.ts';
import {
  acknowledgedSoFar,
  clientsPort,
  exec,
  expectNothingLost,
  folder,
  follow,
  isReady,
  mustSurvive,
  printed,
  secretOf,
  set,
  status,
  uninstall,
  upgrade,
} from './played-release.ts';

jest.setTimeout(240_000);
afterAll(uninstall);

const expectVoters = async (...ids: number[]): Promise<void> => {
  const members = ids.map((nodeId) => ({ nodeId, role: 'voter' }));
  expect((await status(0)).groups).toMatchObject([{ members }, { members }]);
};

needs('helm', '/proc')('the pods start in parallel, and bootstrap a cluster', async () => {
  const twoGroups = '--set config.groupCount=2 --set-json extraEnv=[{"name":"LEDGER_GROUPS","value":"2"}]';
  await follow('--set module=', '--set autopilot.enabled=true', twoGroups);
  await expectVoters(1, 2, 3);
  await exec(0, ['gaios', 'call']);
  await expectNothingLost();
});

needs('helm', '/proc')('a rolling update that changes the secret fails no call', async () => {
  // For the next test, which so needs no update of its own.
  await follow('backups.to=');
  await follow('secret.keys={secret-2,secret}');
  expect(set.terminations).toEqual(Array.from({ length: 6 }, () => ({ hook: 0, server: 0 })));
  expect(printed('failed')).toEqual([]);
  await expectNothingLost();
});

needs('helm', '/proc')('the pods make backups on a schedule, and have all that S3 needs', async () => {
  const made = (): string[] => readdirSync(join(folder, 'backups'), { recursive: true }) as string[];
  await until('there is a backup', () => made().some((path) => /-node\d\/backup\.json$/.test(path)));
  await exec(0, ['gaios', 'checkpoint', 'verify', '/backups/gaios']);
  await exec(0, ['gaios', 'serve', '--check', '--backups-to=s3://backups/gaios']);
});

needs('helm', '/proc')('a leader that is killed returns at another address, with its disk', async () => {
  const ordinal = (await status(0)).groups[0].leader - 1;
  const { storageId } = await status(ordinal);
  const { address } = set.pods[ordinal].placement;
  await set.killPod(ordinal);
  await set.rollOut();
  expect(set.pods[ordinal].placement.address).not.toBe(address);
  expect((await status(ordinal)).storageId).toBe(storageId);
  await expectNothingLost();
});

needs('helm', '/proc')('a pod whose volume is lost rebuilds, and votes again', async () => {
  const { storageId } = await status(1);
  await follow('disk check ID', 'ID', '2');
  await follow('delete pvc data-gaios-1 --wait');
  expect((await status(1)).storageId).not.toBe(storageId);
  await exec(0, ['gaios', 'ready', '--for-restart', '--wait', '60']);
  await expectVoters(1, 2, 3);
  await expectNothingLost();
});

needs('helm', '/proc')('three pods become five, and three again, while the first three run on', async () => {
  const first = [...set.pods];
  await follow('member add 5');
  await expectVoters(1, 2, 3, 4, 5);
  await expectNothingLost();
  await follow('member remove 5');
  await follow('replicas=3\nkubectl delete pvc');
  await expectVoters(1, 2, 3);
  await exec(0, ['gaios', 'status', '--check']);
  await expectNothingLost();
  expect(set.pods.map((pod) => first.indexOf(pod))).toEqual([0, 1, 2]);
  expect(printed('failed', first)).toEqual([]);
});

needs('helm', '/proc')(
  'a pod in maintenance has its log read and its copy adopted, while the others serve',
  async () => {
    const { storageId } = await status(1);
    await follow('maintenance={1}');
    set.copyClaim('data-gaios-1');
    await follow('disk adopt');
    expect(set.pods.map(isReady)).toEqual([true, false, true]);
    await follow("'maintenance=[]'\nkubectl rollout");
    expect((await status(1)).storageId).toBe(storageId);
    await expectNothingLost();
  },
);

needs('helm', '/proc')('a repair in maintenance brings the cluster back from one volume', async () => {
  mustSurvive(await expectNothingLost());
  await follow('repair plan');
  await follow('member add 2');
  await expectVoters(1, 2, 3);
  await expectNothingLost();
});

needs('helm', '/proc')('new pods restore a backup, and serve only when the restore has ended', async () => {
  mustSurvive(acknowledgedSoFar());
  await exec(0, ['gaios', 'backup', '--to', '/backups/monday.tar']);
  const { gid } = (await status(0)).groups[0];
  await set.destroy();
  await follow('restore.from=s3');
  expect((await status(0)).groups[0].gid).not.toBe(gid);
  await expectVoters(1, 2, 3);
  await expectNothingLost();
});

needs('helm', '/proc')('the cluster moves to a certificate with the names of its pods', async () => {
  const names = [0, 1, 2].map((ordinal) => `DNS:gaios-${ordinal}.gaios-peers.default.svc.cluster.local`);
  const { ca, cert, key } = new Authority().node(1, names);
  const data = { 'ca.crt': btoa(ca), 'tls.crt': btoa(cert), 'tls.key': btoa(key) };
  set.store({ kind: 'Secret', metadata: { name: 'certificate' }, data });
  await upgrade('--set', 'tls.existingSecret=certificate');
  await set.rollOut();
  await upgrade(
    '--set-json',
    'secret.keys=[]',
    '--set',
    'clients.tls.existingSecret=certificate',
    '--set',
    'clients.tokenKeys={client-token,second}',
  );
  await set.rollOut();
  await exec(0, ['gaios', 'master', 'balance']);
  const answerTo = (token: string): Promise<number | undefined> =>
    new Promise((resolve, reject) => {
      const target = { host: set.pods[0].placement.address, port: clientsPort, path: '/machines/9/none' };
      const options = { ca, servername: names[0].slice(4), headers: { authorization: `Bearer ${token}` } };
      get({ ...target, ...options, agent: false }, (response) => resolve(response.resume().statusCode)).on(
        'error',
        reject,
      );
    });
  const tokens = ['client-token', 'second', 'admin-token'].map(secretOf);
  expect(await Promise.all(tokens.map(answerTo))).toEqual([404, 404, 401]);
  expect(set.terminations.slice(-6).map(({ hook }) => hook)).toEqual([0, 0, 0, 0, 0, 0]);
  await expectNothingLost();
});
