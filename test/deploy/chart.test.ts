/** The chart as text: what it renders, and which values it refuses. */

import { execFileSync, spawnSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { LAST_RELEASE } from '../../bench/src/harness/release.ts';
import { root } from '../install/project.ts';
import { AGE_KEYS } from '../support/age-keys.ts';
import { needs } from '../support/needs.ts';
import { CHART, find, helm, render, type Manifest } from './chart.ts';

const read = (path: string): string => readFileSync(join(root, path), 'utf8');

needs('helm')('helm lint accepts the chart', () => {
  expect(helm(['lint', '--strict', CHART])).toContain('0 chart(s) failed');
});

needs('helm')('the pods start together, are found before they are ready, and are kept apart', () => {
  const manifests = render();
  const { spec } = find(manifests, 'StatefulSet');
  const { labels } = spec.template.metadata;
  expect(spec).toMatchObject({ replicas: 3, podManagementPolicy: 'Parallel' });
  expect(find(manifests, 'Service', spec.serviceName).spec).toMatchObject({
    clusterIP: 'None',
    publishNotReadyAddresses: true,
    selector: labels,
  });
  expect(find(manifests, 'PodDisruptionBudget').spec).toEqual({
    maxUnavailable: 1,
    selector: { matchLabels: labels },
  });
  expect(spec.template.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution).toEqual([
    { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: labels } },
  ]);
  expect(spec.template.spec.containers[0].securityContext.readOnlyRootFilesystem).toBe(true);
});

needs('helm')('`gaios call` in a pod finds the client port, with TLS by the name in the certificate', () => {
  const clientsOf = (...flags: string[]): string =>
    find(render(...flags), 'StatefulSet').spec.template.spec.containers[0].env.find(
      ({ name }: Manifest) => name === 'GAIOS_CLIENTS',
    ).value;
  expect(clientsOf('--set', 'ports.clients=7301,config.encryptedNetwork=true')).toBe('localhost:7301');
  expect(clientsOf('--set', 'clients.tls.existingSecret=tls')).toBe(
    'https://$(POD_NAME).gaios-peers.default.svc.cluster.local:7300',
  );
});

needs('helm')(
  'a new installation makes a certificate for the client port, with the names that clients dial',
  () => {
    const manifests = render();
    const { data } = find(manifests, 'Secret', 'gaios-clients-tls');
    const [authority, own] = ['ca.crt', 'tls.crt'].map((key) => new X509Certificate(atob(data[key])));
    expect(own.verify(authority.publicKey)).toBe(true);
    const names = ['gaios', 'gaios.default.svc', 'gaios-7.gaios-peers.default.svc.cluster.local', 'other'];
    expect(names.map((name) => own.checkHost(name) !== undefined)).toEqual([true, true, true, false]);
    expect(JSON.stringify(manifests)).not.toMatch(/encrypted_?network|anonymous/i);
  },
);

needs('helm')('an upgrade that is only rendered has the objects of an installation', () => {
  const namesOf = (...flags: string[]) =>
    render(...flags).map(({ kind, metadata }) => `${kind} ${metadata.name}`);
  expect(namesOf('--is-upgrade')).toEqual(namesOf());
});

needs('helm')('with a Secret of your own, the chart makes that certificate only when asked', () => {
  const flags = ['--set', 'secret.existingSecret=mine'];
  const hasCertificate = (value: string): boolean =>
    JSON.stringify(render(...flags, '--set', value)).includes('gaios-clients-tls');
  expect(() => render(...flags)).toThrow('the client port needs TLS');
  const values = [
    'clients.tls.selfSigned=true',
    'clients.tls.existingSecret=a',
    'config.encryptedNetwork=true',
  ];
  expect(values.map(hasCertificate)).toEqual([true, false, false]);
  expect(() => render('--set', 'clients.tls.selfSigned=true,clients.tls.existingSecret=a')).toThrow(
    'only one',
  );
});

needs('helm')('values that cannot work are refused with the cause', () => {
  expect(() => render('--set', 'replicas=2')).toThrow('at least initialReplicas');
  expect(() => render('--set', 'initialReplicas=1')).toThrow('config.bootstrap=false');
  expect(() => render('--set', 'config.dataDir=/x')).toThrow('config.dataDir is set by the chart');
  expect(() => render('--set-json', 'secret.keys=[]')).toThrow('secret.keys or tls.existingSecret');
  expect(() => render('--set', 'restore.from=/backup,replicas=5')).toThrow('a restore makes a new cluster');
  expect(() => render('--set', 'restore.from=/backup')).toThrow('needs restore.as');
  expect(() => render('--set', 'backups.to=s3://bucket,s3.region=auto')).toThrow('Set s3.existingSecret');
  expect(() => render('--set', 'backups.to=/backups,extraVolumeMounts[0].mountPath=/back')).toThrow(
    'backups.to must be an s3:// address, or a path in one of extraVolumeMounts',
  );
  expect(() => render('--set', 'config.backups.to=/tmp')).toThrow('Use the value backups');
  expect(() => render('--set', 'replica=5')).toThrow('replica');
});

needs('helm')('values that would endanger a cluster with the autopilot are refused with the cause', () => {
  const refusals = {
    'autopilot.voters=5': 'at least autopilot.voters',
    'initialReplicas=1': 'set autopilot.voters=3',
    'config.replicas=5': 'Use the value autopilot.voters',
    'config.tuning.handOverMs=5m': 'Use the value stopWaitSeconds',
    'backups.restore=true': 'backups.restore needs backups.to',
    'backups.restore=true,backups.to=/b,backups.encryptTo=age1x': 'cannot read encrypted backups',
    'autopilot.enabled=false,backups.restore=true': 'needs autopilot.enabled',
    'autopilot.enabled=false,nodeIds={2,1}': 'an id for each of the 3 pods',
    'autopilot.enabled=false,nodeIds={2,1,3},restore.from=/b,restore.as=copy': 'Remove the value nodeIds',
  };
  for (const [values, cause] of Object.entries(refusals))
    expect(() => render('--set', `autopilot.enabled=true,${values}`)).toThrow(cause);
});

needs('helm')('the pods get a placement only if one is chosen', () => {
  const placementWith = (values) =>
    find(
      render('--set', `autopilot.enabled=true${values}`),
      'StatefulSet',
    ).spec.template.spec.containers[0].env.find(({ name }) => name === 'GAIOS_PLACEMENT')?.value;
  expect(['', ',autopilot.placement=everywhere'].map(placementWith)).toEqual([undefined, 'everywhere']);
  expect(() => placementWith(',autopilot.placement=all')).toThrow('placement');
});

needs('helm')('with the autopilot, the grace period covers the hook and the longest hand-over', () => {
  const { spec } = find(render('--set', 'autopilot.enabled=true,stopWaitSeconds=100'), 'StatefulSet').spec
    .template;
  expect(spec.containers[0].env).toContainEqual({ name: 'GAIOS_TUNING_HAND_OVER_MS', value: '100s' });
  expect(spec.terminationGracePeriodSeconds).toBe(100 + 4 * 100 + 30);
});

needs(
  'helm',
  'tar',
  'history',
)('the values of an installation of the last release give its manifests', () => {
  const folder = mkdtempSync(join(tmpdir(), 'gaios-chart-'));
  try {
    const input = execFileSync('git', ['archive', `${LAST_RELEASE}:deploy/helm/gaios`], { cwd: root });
    execFileSync('tar', ['-xC', folder], { input });
    const others =
      'replicas=5,tls.existingSecret=tls,backups.to=s3://b,s3.existingSecret=s3,s3.region=auto,maintenance={1},networkPolicy.enabled=true,config.tuning.timeoutMs=5s';
    for (const values of ['replicas=3', others]) {
      // The chart's own Secret is random.
      const textOf = (chart: string): string =>
        helm([
          'template',
          'gaios',
          chart,
          '--set',
          `secret.existingSecret=mine,clients.tls.existingSecret=mine,${values}`,
        ]).replaceAll(/(gaios[-:])\d+\.\d+\.\d+/g, '$1VERSION');
      expect(textOf(CHART)).toBe(textOf(folder));
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
});

needs('helm')('the nodes get the public keys, and only the restore gets the private one', () => {
  const keys = AGE_KEYS.map(({ publicKey }) => publicKey).join();
  const folder = 'backups.to=/b,extraVolumeMounts[0].mountPath=/b';
  const restore = 'restore.from=/b,restore.as=copy,restore.existingSecret=key';
  const { spec } = find(render('--set', `${folder},${restore},backups.encryptTo={${keys}}`), 'StatefulSet')
    .spec.template;
  expect(spec.containers[0].env).toContainEqual({ name: 'GAIOS_BACKUPS_ENCRYPT_TO', value: keys });
  expect(spec.volumes).toContainEqual({ name: 'restore', secret: { secretName: 'key' } });
  const readers = [...spec.initContainers, ...spec.containers].filter(({ volumeMounts }: Manifest) =>
    volumeMounts.some(({ mountPath }: Manifest) => mountPath === '/etc/gaios/restore'),
  );
  expect(readers.map(({ command }) => command.at(-1))).toEqual(['--decrypt-with=/etc/gaios/restore/key.txt']);
  const { privateKey, publicKey } = AGE_KEYS[0];
  expect(() => render('--set', `${folder},backups.encryptTo=${privateKey}`)).toThrow('must stay secret');
  expect(() => render('--set', `backups.encryptTo=${publicKey}`)).toThrow('needs backups.to');
});

needs('helm')('values that an earlier chart did not have may be missing, as with --reuse-values', () => {
  const added =
    'enabled autopilot nodeIds image.digest clients backups s3 maintenance restore affinity serviceAccount podMonitor prometheusRule networkPolicy initContainers';
  const missing = render('--set', added.replaceAll(/(\S+) ?/g, '$1=null,').slice(0, -1));
  expect(find(missing, 'StatefulSet')).toEqual(find(render(), 'StatefulSet'));
  expect(render('--set', 'enabled=false,podMonitor.enabled=true').filter(Boolean)).toEqual([]);
});

needs('helm')('before Kubernetes 1.34, the readiness probe stands in for minReadySeconds', () => {
  const probeOn = (version: string) =>
    find(render('--kube-version', version), 'StatefulSet').spec.template.spec.containers[0].readinessProbe;
  expect(probeOn('1.33.4-eks-1')).toMatchObject({ periodSeconds: 2, successThreshold: 6 });
  expect(probeOn('1.34.0')).not.toHaveProperty('successThreshold');
});

needs('helm')('the admin token is used only where it is encrypted', () => {
  const usesToken = (values: string): boolean[] => {
    const manifests = render('--set', `podMonitor.enabled=true${values}`);
    return ['StatefulSet', 'PodMonitor'].map((kind) =>
      JSON.stringify(find(manifests, kind)).includes('admin-token'),
    );
  };
  expect(() => usesToken('')).toThrow('podMonitor needs a way to read the metrics');
  expect(JSON.stringify(render())).not.toMatch(/ADMIN_TOKEN|ADMIN_PUBLIC_METRICS|ENCRYPTED_NETWORK/);
  expect(usesToken(',config.adminPublicMetrics=true')).toEqual([false, false]);
  expect(usesToken(',tls.existingSecret=tls')).toEqual([true, true]);
  expect(usesToken(',config.encryptedNetwork=true')).toEqual([true, true]);
});

needs('helm')('each file of options has all of `config`', () => {
  const manifests = render(
    '--set',
    'config.encryptedNetwork=true,config.adminPublicMetrics=true,nodeIds={1,2,3}',
  );
  const files = Object.values(find(manifests, 'ConfigMap').data).map((text) => parse(text));
  expect(files).toMatchObject(
    Array.from({ length: 4 }, () => ({ encryptedNetwork: true, adminPublicMetrics: true })),
  );
});

needs('helm', 'promtool')('its rules are the alerts, limited to the job that its PodMonitor sets', () => {
  // If this fails, copy the second file over the first.
  expect(read('deploy/helm/gaios/alerts.yml')).toBe(read('deploy/monitoring/alerts.yml'));
  const manifests = render(
    '--set',
    'podMonitor.enabled=true,prometheusRule.enabled=true,tls.existingSecret=tls',
  );
  const [{ relabelings }] = find(manifests, 'PodMonitor').spec.podMetricsEndpoints;
  expect(relabelings[0]).toEqual({ targetLabel: 'job', replacement: 'default/gaios' });
  expect(relabelings[2].replacement).toBe('${1}.gaios-peers.default.svc.cluster.local:7200');
  const { spec } = find(manifests, 'PrometheusRule');
  const queries: string = spec.groups[0].rules.map(({ expr }: Manifest) => expr).join('\n');
  expect(new Set(queries.match(/(?<=\b(gaios_\w+|up)\b).{0,20}/g))).toEqual(
    new Set(['{job="default/gaios"']),
  );
  const checked = spawnSync('sh', ['-c', 'cat | promtool check rules /dev/stdin'], {
    input: JSON.stringify(spec),
    encoding: 'utf8',
  });
  expect(checked.stdout + checked.stderr).toContain('SUCCESS');
});

test('the chart fits both images and the version of the package', () => {
  const { version } = JSON.parse(read('package.json'));
  const { runAsUser, runAsGroup } = parse(read('deploy/helm/gaios/values.yaml')).podSecurityContext;
  expect(parse(read('deploy/helm/gaios/Chart.yaml')).appVersion).toBe(version);
  expect(runAsUser).toBeGreaterThan(0);
  for (const dockerfile of ['deploy/Dockerfile', 'packages/cli-base/templates/common/Dockerfile.template'])
    expect(read(dockerfile)).toContain(`\nUSER ${runAsUser}:${runAsGroup}\nVOLUME /data\n`);
});

needs('helm')('a release gets its time limit, since the volumes outlast the pods', () => {
  const { command } = find(render(), 'StatefulSet').spec.template.spec.containers[0];
  expect(command).toEqual(['gaios', 'serve', '--persistent-data']);
});

needs('helm')('no probe ends a pod during a long start or migration, unless livenessSeconds says so', () => {
  const serverWith = (...flags: string[]) =>
    find(render(...flags), 'StatefulSet').spec.template.spec.containers[0];
  expect(Object.keys(serverWith()).filter((key) => key.endsWith('Probe'))).toEqual(['readinessProbe']);
  expect(serverWith('--set', 'livenessSeconds=595').livenessProbe).toMatchObject({
    httpGet: { path: '/live' },
    periodSeconds: 10,
    failureThreshold: 61,
  });
});
