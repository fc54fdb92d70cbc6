/** A real API server accepts the chart, and the Deployment of the guide. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect } from '@jest/globals';
import { ServerProcess } from '@gaios/test-harness/server-process';
import { needs } from '../support/needs.ts';
import { startApiServer } from './api-server.ts';
import { CHART, example, find, helm, render, type Manifest } from './chart.ts';

const folder = mkdtempSync(join(tmpdir(), 'gaios-api-server-'));
afterAll(async () => {
  await ServerProcess.killAll();
  rmSync(folder, { recursive: true, force: true });
});

/** Takes each branch of the templates that the defaults do not. */
const OTHER_VALUES = Object.entries({
  module: '/app/machines.mjs',
  config: { groupCount: 8, tuning: { cleanLagMax: 1_000_000 } },
  secret: { existingSecret: 'mine', keys: ['new', 'old'] },
  tls: { existingSecret: 'certificate' },
  persistence: { storageClass: 'fast' },
  antiAffinity: 'preferred',
  listenHost: '[::]',
  imagePullSecrets: [{ name: 'registry' }],
  extraEnv: [{ name: 'UV_THREADPOOL_SIZE', value: '8' }],
  extraVolumes: [{ name: 'more', emptyDir: {} }],
  extraVolumeMounts: [{ name: 'more', mountPath: '/more' }],
  podAnnotations: { a: 'b' },
  podLabels: { c: 'd' },
  nodeSelector: { e: 'f' },
  tolerations: [{ key: 'g', operator: 'Exists' }],
  priorityClassName: 'system-cluster-critical',
  image: { repository: 'mine', digest: `sha256:${'a'.repeat(64)}` },
  clients: { tokenKeys: ['a', 'b'], tls: { existingSecret: 'clients', requireCertificate: true } },
  backups: { to: 's3://backups/gaios' },
  s3: { existingSecret: 's3', region: 'auto', endpoint: 'https://s3.example.com' },
  restore: { from: 's3://backups/monday.tar', as: 'production', flags: ['--partial'] },
  serviceAccount: { create: true, annotations: { h: 'i' } },
  affinity: {
    nodeAffinity: {
      preferredDuringSchedulingIgnoredDuringExecution: [
        { weight: 1, preference: { matchExpressions: [{ key: 'j', operator: 'Exists' }] } },
      ],
    },
  },
  initContainers: [
    {
      name: 'own',
      image: 'own',
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
    },
  ],
  networkPolicy: { enabled: true, adminFrom: [{ namespaceSelector: {} }] },
}).flatMap(([name, value]) => ['--set-json', `${name}=${JSON.stringify(value)}`]);

const pathOf = ({ apiVersion, kind }: Manifest): string =>
  `/${apiVersion === 'v1' ? 'api' : 'apis'}/${apiVersion}/namespaces/test/${kind.toLowerCase().replace(/y$/, 'ie')}s`;

/** The pod that the controller would make. Admission checks pods, and not their templates. */
const podOf = ({ spec: { template } }: Manifest): Manifest => {
  const claim = { name: 'data', persistentVolumeClaim: { claimName: 'data-gaios-0' } };
  const spec = { ...template.spec, volumes: [...template.spec.volumes, claim] };
  return { apiVersion: 'v1', kind: 'Pod', metadata: { ...template.metadata, name: 'gaios-0' }, spec };
};

needs('helm', 'kube-apiserver', 'etcd')(
  'it takes the manifests strictly, and an upgrade keeps the secrets and restarts no pod for scaling',
  async () => {
    const api = await startApiServer(folder);
    const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
    expect(await api.call('/api/v1/namespaces', { metadata: { name: 'test', labels } })).toMatchObject({
      status: 201,
    });
    const tryOut = (manifest: Manifest) =>
      api.call(`${pathOf(manifest)}?dryRun=All&fieldValidation=Strict`, manifest);

    for (const manifest of example('app.yaml'))
      expect(await tryOut(manifest)).toEqual({ status: 201, text: expect.any(String) });
    for (const flags of [[], OTHER_VALUES, ['--set', 'autopilot.enabled=true']]) {
      const manifests = render('--namespace', 'test', ...flags);
      const pod = podOf(find(manifests, 'StatefulSet'));
      for (const manifest of [...manifests, pod])
        expect(await tryOut(manifest)).toEqual({ status: 201, text: expect.any(String) });
      // The server does refuse what it should.
      expect((await tryOut({ ...pod, spec: { ...pod.spec, unknown: 1 } })).status).toBe(400);
      expect((await tryOut({ ...pod, spec: { ...pod.spec, securityContext: {} } })).status).toBe(403);
    }

    const stored = async (apiVersion: string, kind: string, name = 'gaios'): Promise<Manifest> =>
      JSON.parse((await api.call(`${pathOf({ apiVersion, kind })}/${name}`)).text);
    const upgrade = (value: string): string =>
      helm(['upgrade', 'gaios', CHART, '--reuse-values', '--set', value], api.kubeconfig);
    helm(['install', 'gaios', CHART], api.kubeconfig);
    const { data } = await stored('v1', 'Secret');
    const certificate = (await stored('v1', 'Secret', 'gaios-clients-tls')).data;
    const { template } = (await stored('apps/v1', 'StatefulSet')).spec;
    expect(Object.keys(data)).toEqual(['admin-token', 'client-token', 'secret']);

    expect(helm(['upgrade', 'gaios', CHART, '--dry-run'], api.kubeconfig)).toContain('kind: StatefulSet');
    // The clients of this release speak plain text, so an upgrade must not turn TLS on unasked.
    helm(['install', 'plain', CHART, '--set', 'config.encryptedNetwork=true'], api.kubeconfig);
    expect(() => helm(['upgrade', 'plain', CHART, '--reset-values'], api.kubeconfig)).toThrow(
      'the client port needs TLS',
    );

    expect(upgrade('replicas=5')).toContain(
      'gaios member add 5 gaios-4.gaios-peers.test.svc.cluster.local:7100',
    );
    expect((await stored('apps/v1', 'StatefulSet')).spec).toMatchObject({ replicas: 5, template });
    upgrade(
      'replicas=3,restore.from=s3://backups/one,restore.as=production,s3.existingSecret=s3,s3.region=auto',
    );
    const seed = async (): Promise<string | undefined> =>
      JSON.parse((await api.call('/api/v1/namespaces/test/configmaps/gaios-restore')).text).data
        ?.RESTORE_SEED;
    const first = await seed();
    upgrade('restore.from=s3://backups/other');
    expect([first, await seed()]).toEqual([expect.stringMatching(/^\w{24}$/), first]);
    upgrade('restore.from=');
    expect(await seed()).toBeUndefined();
    upgrade('secret.keys={secret-2}');
    expect((await stored('v1', 'Secret')).data).toEqual({ ...data, 'secret-2': expect.any(String) });
    expect((await stored('v1', 'Secret', 'gaios-clients-tls')).data).toEqual(certificate);

    expect(() => upgrade('autopilot.enabled=true,replicas=5')).toThrow('in two upgrades');
    upgrade('autopilot.enabled=true');
    const managed = (await stored('apps/v1', 'StatefulSet')).spec.template;
    const variablesOf = ({ spec }: Manifest): string[] =>
      spec.containers[0].env.map(({ name }: Manifest) => name);
    expect(variablesOf(managed)).toContain('GAIOS_DISCOVER');
    expect(variablesOf(managed)).not.toContain('GAIOS_NODE_ID');
    expect(upgrade('replicas=5')).not.toContain('member add');
    expect((await stored('apps/v1', 'StatefulSet')).spec).toMatchObject({ replicas: 5, template: managed });
    expect(() => upgrade('autopilot.enabled=false')).toThrow('list the id of each pod in nodeIds');
    expect(upgrade('autopilot.enabled=false,nodeIds={2,3,1,7,4}')).toContain('member add 7 gaios-3.');
    expect(variablesOf((await stored('apps/v1', 'StatefulSet')).spec.template)).not.toContain(
      'GAIOS_DISCOVER',
    );
  },
  240_000,
);
