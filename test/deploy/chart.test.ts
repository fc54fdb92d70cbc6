/** The chart as text: what it renders, and which values it refuses. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { root } from '../install/project.ts';
import { needs } from '../support/needs.ts';
import { CHART, find, helm, render } from './chart.ts';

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

needs('helm')('values that cannot work are refused with the cause', () => {
  expect(() => render('--set', 'replicas=2')).toThrow('at least initialReplicas');
  expect(() => render('--set', 'initialReplicas=1')).toThrow('config.bootstrap=false');
  expect(() => render('--set', 'config.dataDir=/x')).toThrow('config.dataDir is set by the chart');
  expect(() => render('--set-json', 'secret.keys=[]')).toThrow('secret.keys or tls.existingSecret');
  expect(() => render('--set', 'replica=5')).toThrow('replica');
});

test('the chart fits the image and the version of the package', () => {
  const { version } = JSON.parse(read('package.json'));
  const { runAsUser, runAsGroup } = parse(read('deploy/helm/gaios/values.yaml')).podSecurityContext;
  expect(parse(read('deploy/helm/gaios/Chart.yaml')).appVersion).toBe(version);
  expect(runAsUser).toBeGreaterThan(0);
  expect(read('deploy/Dockerfile')).toContain(`\nUSER ${runAsUser}:${runAsGroup}\nVOLUME /data\n`);
});
