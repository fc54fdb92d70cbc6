/** Follows docs/kubernetes.md and the chart's README. It works in a folder that kubernetes.long.test.ts has prepared, and its argument names the scenario. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { sh } from './container.mjs';
import { startControlPlane, until } from './control-plane.mjs';
import { HOSTS, Kubelet, log } from './kubelet.mjs';

const root = fileURLToPath(new URL('../..', import.meta.url));
const kubelet = new Kubelet();

/** The lines of the guide's shell block that has these words. */
const guide = (words) =>
  ['docs/kubernetes.md', 'deploy/helm/gaios/README.md']
    .flatMap((page) => [...readFileSync(root + page, 'utf8').matchAll(/^```sh\n(.*?)\n```/gms)])
    .map((match) => match[1])
    .find((block) => block.includes(words))
    .split('\n');

/** Runs lines as an operator would, who copies HASH from the last output. `kubectl exec` needs a real kubelet, so it is played. */
const run = async (...lines) => {
  let output = '';
  for (const given of lines) {
    const line = given.replace(/ +#.*/, '').replace('HASH', /--plan-hash (\w+)/.exec(output)?.[1]);
    log(`$ ${line}`);
    const [, name, container, command] = /^kubectl exec (\S+)(?: -c (\S+))? -- (.*)/.exec(line) ?? [];
    const isMeant = (pod) =>
      pod.name === name && !pod.isDeleted && pod.running?.name === (container ?? pod.spec.containers[0].name);
    const pod = name && (await until(`${name} runs`, () => kubelet.pods.find(isMeant)));
    output = await (pod ? pod.running.exec(command.split(' ')) : sh(line));
    console.log(output);
  }
  return output;
};

const threeReady = () =>
  until(
    'three pods are ready',
    () => kubelet.pods.length === 3 && kubelet.pods.every((pod) => pod.isReady && !pod.isDeleted),
  );

/** Resolves when a pod with the bad image has said what is wrong, and has had time to become ready nonetheless. */
const badPodIsHeld = async (cause) => {
  const isBad = (pod) => pod.spec.containers[0].image.endsWith(':bad');
  await until('the bad pod fails', () => kubelet.pods.some((pod) => isBad(pod) && cause.test(pod.output)));
  await sleep(15_000);
  assert.deepEqual(
    kubelet.pods.filter(isBad).map((pod) => pod.wasReady),
    [undefined],
  );
};

const acknowledged = [];
const setting = ({ network }, key, options) =>
  fetch(`http://${network.ip}:3000/settings/${key}`, {
    headers: { 'content-type': 'application/json', connection: 'close' },
    signal: AbortSignal.timeout(15_000),
    ...options,
  });

const checkSettings = async () => {
  await threeReady();
  for (const [at, key] of acknowledged.entries())
    assert.deepEqual(await (await setting(kubelet.pods[at % 3], key)).json(), [key]);
};

/** Writes through the ready pods meanwhile, and then reads all that was ever acknowledged. */
const underLoad = async (act) => {
  const before = acknowledged.length;
  const timer = setInterval(() => {
    const [key, ready] = [Date.now(), kubelet.pods.filter((pod) => pod.isReady && !pod.isDeleted)];
    const put = { method: 'PUT', body: `[${key}]` };
    if (ready.length > 0)
      setting(ready[key % ready.length], key, put).then(
        ({ ok }) => ok && acknowledged.push(key),
        () => {},
      );
  }, 1000);
  await until('a write', () => acknowledged.length > before);
  await act();
  await threeReady();
  clearInterval(timer);
  await checkSettings();
};

const deployment = async () => {
  const setImage = (tag) => `kubectl set image deployment/app app=registry.example.com/app:${tag}`;
  await run(...guide('kubectl apply -f app.yaml'));
  await threeReady();

  const first = [...kubelet.pods];
  await underLoad(() => run(setImage('v2'), 'kubectl rollout status deployment/app'));
  assert.deepEqual(
    first.flatMap((pod) => pod.exits),
    [0, 0, 0],
  );
  log('passed: a rollout');

  const second = kubelet.pods.map((pod) => pod.name);
  await underLoad(async () => {
    await run(setImage('bad'));
    await badPodIsHeld(/stalled|cannot (run|execute)/);
    await run(...guide('kubectl rollout undo'));
  });
  assert.deepEqual(
    kubelet.pods.map((pod) => pod.name),
    second,
  );
  log('passed: a bad image');

  kubelet.pullMs = 5_000;
  await underLoad(() => run(`kubectl delete pod ${second[0]} ${second[1]}`));
  kubelet.pullMs = 0;
  log('passed: two deleted pods');

  const [survivor, ...lost] = kubelet.pods;
  for (const pod of lost) pod.destroy();
  await until(
    'the new pods wait',
    () => !survivor.isReady && kubelet.pods.some((pod) => pod.output.includes('has no leader')),
  );
  const lostNames = lost.map((pod) => pod.name).join(' ');
  await run(
    ...guide('repair online').map((line) => line.replace('POD', survivor.name).replace('LOST', lostNames)),
  );
  await underLoad(threeReady);
  assert.deepEqual(survivor.exits, [75]);
  log('passed: the rescue');
};

const chart = async () => {
  const upgrade = (tag) => `helm upgrade gaios deploy/helm/gaios --reuse-values --set image.tag=${tag}`;
  let last = 'installed';
  const passes = async (what) => {
    await threeReady();
    assert.match(await run('kubectl exec gaios-1 -- gaios map get last'), new RegExp(last));
    await run(`kubectl exec gaios-0 -- gaios map set last "${(last = what.replaceAll(' ', '-'))}"`);
    log(`passed: ${what}`);
  };
  await run(...guide('--set autopilot.enabled=true'), `kubectl exec gaios-0 -- gaios map set last "${last}"`);

  await run(upgrade('v2'), 'kubectl rollout status statefulset/gaios');
  await passes('a rollout');

  await run(upgrade('bad'));
  await badPodIsHeld(/DATABASE_URL/);
  await run('helm rollback gaios', 'kubectl delete pod gaios-2');
  await passes('a bad image');

  await run('kubectl delete pod gaios-1 gaios-2');
  await passes('two deleted pods');

  await run(...guide('gaios repair plan'));
  await passes('the rescue');
};

await startControlPlane(HOSTS);
await kubelet.start((image) => [
  ['/usr', '/usr', 'ro'],
  [dirname(dirname(process.execPath)), '/opt/node', 'ro'],
  [root, '/checkout', 'ro'],
  [resolve(image.endsWith(':bad') ? 'bad' : 'good'), '/app', 'ro'],
  [resolve('../node_modules'), '/app/node_modules', 'ro'],
  [resolve('cache'), '/cache', 'rw'],
]);
await { deployment, chart }[process.argv[2]]();
process.exit();
