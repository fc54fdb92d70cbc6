/** The life of a release with the autopilot. Each test goes on where the one before ended. */

import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { afterAll, expect, jest } from '@jest/globals';
import { Authority } from '@gaios/test-harness/certificates';
import { needs } from '../support/needs.ts';
import type { Manifest } from './chart.ts';
import {
  acknowledgedSoFar,
  exec,
  expectNothingLost,
  follow,
  mustSurvive,
  printed,
  set,
  status,
  uninstall,
  upgrade,
} from './played-release.ts';

jest.setTimeout(240_000);
afterAll(uninstall);

const idsOfPods = (): Promise<number[]> =>
  Promise.all(set.pods.map(async (_, ordinal) => (await status(ordinal)).nodeId));

const voters = async (): Promise<number[]> =>
  (await status(0)).groups[0].members.flatMap(({ nodeId, role }: Manifest) =>
    role === 'voter' ? nodeId : [],
  );

/** Of three pods, each comes to be a voter, and no other node is one. */
const expectVoters = async (): Promise<void> => {
  const ids = new Set(await idsOfPods());
  const areRight = async (): Promise<boolean> => isDeepStrictEqual(new Set(await voters()), ids);
  for (let tries = 0; tries < 300 && !(await areRight()); tries++) await sleep(100);
  expect(new Set(await voters())).toEqual(ids);
};

needs('helm', '/proc')('the pods bootstrap a cluster', async () => {
  await follow('--set module=');
  await expectVoters();
  await expectNothingLost();
});

needs('helm', '/proc')(
  'three pods become five, and three again, with no command and no failed call',
  async () => {
    const first = [...set.pods];
    await follow('--wait --set replicas=5');
    expect(set.pods.map((pod) => first.indexOf(pod))).toEqual([0, 1, 2, -1, -1]);
    // A restart gives the vote of pod 2 to a new pod, which then has to hand it back.
    await set.deletePods([2]);
    await set.rollOut();
    const added = (await idsOfPods()).slice(3);
    expect((await voters()).filter((id) => added.includes(id))).toHaveLength(1);
    await expectNothingLost();
    await follow('--wait --set replicas=3');
    for (const ordinal of [3, 4]) set.deleteClaim(`data-gaios-${ordinal}`);
    expect(set.terminations).toEqual([0, 1, 2].map(() => ({ hook: 0, server: 0 })));
    await expectVoters();
    await expectNothingLost();
    expect(printed('failed')).toEqual([]);
  },
);

needs('helm', '/proc')('a pod whose volume is lost joins as a new node', async () => {
  const [, id] = await idsOfPods();
  await follow('disk check ID', 'ID', String(id));
  await follow('delete pvc data-gaios-1 --wait');
  expect(await idsOfPods()).not.toContain(id);
  await expectVoters();
  await expectNothingLost();
});

needs('helm', '/proc')('the autopilot is turned off and on again, and the pods keep their ids', async () => {
  const ids = await idsOfPods();
  await follow('autopilot.enabled=false', '2,3,1', ids.join());
  expect(await status(0)).not.toHaveProperty('autopilot');
  await follow('--wait --set autopilot.enabled=true');
  expect(await status(0)).toHaveProperty('autopilot');
  expect(await idsOfPods()).toEqual(ids);
  await expectVoters();
  await expectNothingLost();
});

needs('helm', '/proc')('after a repair, the empty pods join', async () => {
  mustSurvive(await expectNothingLost());
  await follow('repair plan');
  await set.rollOut();
  await expectVoters();
  await expectNothingLost();
});

needs('helm', '/proc')(
  'new pods with TLS restore a backup, and a pod that the certificate does not name joins',
  async () => {
    mustSurvive(acknowledgedSoFar());
    await exec(0, ['gaios', 'backup', '--to', '/backups/monday.tar']);
    await set.destroy();
    const names = ['gaios-0', 'gaios-1', 'gaios-2', '*'].map(
      (pod) => `DNS:${pod}.gaios-peers.default.svc.cluster.local`,
    );
    const { ca, cert, key } = new Authority().node(1, names);
    const data = { 'ca.crt': btoa(ca), 'tls.crt': btoa(cert), 'tls.key': btoa(key) };
    set.store({ kind: 'Secret', metadata: { name: 'certificate' }, data });
    set.store({
      kind: 'Secret',
      metadata: { name: 's3' },
      data: { AWS_ACCESS_KEY_ID: btoa('a key'), AWS_SECRET_ACCESS_KEY: btoa('a key') },
    });
    await follow(
      'restore.from=s3',
      '--set',
      "--set tls.existingSecret=certificate --set-json 'secret.keys=[]' --set",
    );
    await upgrade('--set', 'replicas=4');
    await set.rollOut();
    await exec(3, ['gaios', 'status', '--check']);
    await expectNothingLost();
  },
);
