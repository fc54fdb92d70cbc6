/** A real kube-apiserver with its etcd, on loopback. No controller and no kubelet runs, so no pod is ever made. */

import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { ServerProcess } from '@gaios/test-harness/server-process';
import { Authority } from '@gaios/test-harness/certificates';
import { freePort } from '../support/ports.ts';
import type { Manifest } from './chart.ts';

export interface ApiServer {
  readonly kubeconfig: string;
  /** GET, or POST if there is a body. */
  call(path: string, body?: Manifest): Promise<{ status: number; text: string }>;
}

/** `ServerProcess.killAll` ends it. */
export const startApiServer = async (folder: string): Promise<ApiServer> => {
  const saved = (name: string, contents: string | Uint8Array): string => {
    writeFileSync(join(folder, name), contents, { mode: 0o600 });
    return join(folder, name);
  };
  const [etcd, peer] = [`http://127.0.0.1:${await freePort()}`, `http://127.0.0.1:${await freePort()}`];
  const port = await freePort();
  const token = randomUUID();
  const { ca, cert, key } = new Authority().node(1, ['IP:127.0.0.1']);
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const signer = saved('signer.key', privateKey.export({ type: 'pkcs1', format: 'pem' }));

  const processes = [
    [
      'etcd',
      `--data-dir=${join(folder, 'etcd')}`,
      `--listen-client-urls=${etcd}`,
      `--advertise-client-urls=${etcd}`,
      `--listen-peer-urls=${peer}`,
      `--initial-advertise-peer-urls=${peer}`,
      `--initial-cluster=default=${peer}`,
    ],
    [
      'kube-apiserver',
      `--etcd-servers=${etcd}`,
      '--bind-address=127.0.0.1',
      '--advertise-address=127.0.0.1',
      '--endpoint-reconciler-type=none',
      `--secure-port=${port}`,
      `--tls-cert-file=${saved('tls.crt', cert)}`,
      `--tls-private-key-file=${saved('tls.key', key)}`,
      `--token-auth-file=${saved('tokens.csv', `${token},test,test,system:masters\n`)}`,
      '--authorization-mode=RBAC',
      '--service-account-issuer=test',
      `--service-account-key-file=${signer}`,
      `--service-account-signing-key-file=${signer}`,
      '--service-cluster-ip-range=10.96.0.0/24',
      // The default account of a namespace is made by a controller.
      '--disable-admission-plugins=ServiceAccount',
    ],
  ].map((command) => new ServerProcess(command));

  const server = `https://127.0.0.1:${port}`;
  const call: ApiServer['call'] = (path, body) =>
    new Promise((resolve, reject) => {
      const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
      const options = { method: body === undefined ? 'GET' : 'POST', headers, ca, agent: false };
      request(server + path, options, (response) => {
        text(response).then((answer) => resolve({ status: response.statusCode!, text: answer }), reject);
      })
        .on('error', reject)
        .end(body && JSON.stringify(body));
    });
  while ((await call('/readyz').catch(() => undefined))?.status !== 200) {
    const ended = processes.find(({ hasEnded }) => hasEnded);
    if (ended !== undefined) throw new Error(ended.err.slice(-4000));
    await sleep(200);
  }

  const config = {
    'current-context': 'test',
    clusters: [{ name: 'test', cluster: { server, 'certificate-authority': saved('ca.crt', ca) } }],
    users: [{ name: 'test', user: { token } }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test', namespace: 'test' } }],
  };
  return { kubeconfig: saved('kubeconfig', JSON.stringify(config)), call };
};
