/**
 * Stands in for the scheduler and the kubelets: volumes, variables, init containers, restarts, the readiness probe, the
 * `preStop` hook, SIGTERM and SIGKILL. It has no liveness probes, no limits, and no rules for placing pods.
 */
import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { makeNetwork, startContainer } from './container.mjs';
import { change, CORE, DOMAIN, follow } from './control-plane.mjs';

export const HOSTS = ['host-1', 'host-2', 'host-3', 'host-4'];
export const log = (line) => console.log(`${(performance.now() / 1000).toFixed(1)} ${line.slice(0, 400)}`);

export class Kubelet {
  pods = [];
  /** How long a new pod waits for its image. */
  pullMs = 0;
  #seen = new Set();

  /** `mountsOf` gives the folders of an image. */
  async start(mountsOf) {
    this.mountsOf = mountsOf;
    this.secrets = await follow(`${CORE}/secrets`);
    this.configMaps = await follow(`${CORE}/configmaps`);
    this.claims = await follow(`${CORE}/persistentvolumeclaims`);
    const objects = await follow(`${CORE}/pods`);
    setInterval(() => {
      for (const object of objects.values()) this.#schedule(object);
      for (const pod of this.pods) pod.sync(objects.get(pod.name));
    }, 200);
  }

  #schedule(object) {
    const claims = object.spec.volumes.flatMap(({ persistentVolumeClaim: claim }) =>
      claim ? [this.claims.get(claim.claimName)] : [],
    );
    if (
      this.#seen.has(object.metadata.uid) ||
      claims.some((claim) => !claim || claim.metadata.deletionTimestamp)
    )
      return;
    const load = (host) => this.pods.filter((pod) => pod.host === host && !pod.isDeleted).length;
    const pod = new Pod(this, object, HOSTS.toSorted((a, b) => load(a) - load(b))[0]);
    this.pods.push(pod);
    void pod
      .run(this.#seen.add(object.metadata.uid).size)
      .then(() => (this.pods = this.pods.filter((each) => each !== pod)));
  }
}

class Pod {
  isReady = false;
  isDeleted = false;
  /** The container that runs. */
  running;
  /** How each run of the main container has ended. */
  exits = [];
  output = '';
  #reports = Promise.resolve();

  constructor(kubelet, { metadata: { name, uid }, spec }, host) {
    Object.assign(this, { kubelet, name, uid, spec, host, path: `${CORE}/pods/${name}` });
  }

  async run(number) {
    const { name, uid, spec, path } = this;
    await change('POST', `${path}/binding`, {
      metadata: { name },
      target: { kind: 'Node', name: this.host },
    });
    this.network = await makeNetwork(number);
    this.#report('Pending');
    await sleep(this.kubelet.pullMs);
    for (const init of spec.initContainers ?? [])
      while (!this.isDeleted && (await this.#runContainer(init)) !== 0) await sleep(1000);
    while (!this.isDeleted) {
      this.#report('Running');
      this.exits.push(await this.#runContainer(spec.containers[0]));
      // The first restart comes at once, and later ones back off.
      if (!this.isDeleted) await sleep(this.exits.length === 1 ? 1000 : 10_000);
    }
    this.network.holder.kill('SIGKILL');
    await this.#reports;
    await change('DELETE', path, { gracePeriodSeconds: 0, preconditions: { uid } });
  }

  /** The pod vanishes without a warning, as with its host. */
  destroy() {
    this.isDeleted = true;
    this.running.signal('SIGKILL');
  }

  sync(object) {
    this.isDeleted ||= object?.metadata.uid !== this.uid || object.metadata.deletionTimestamp !== undefined;
    if (this.running === undefined) return;
    if (this.isDeleted) this.running.stopped ??= this.#stop(this.running);
    else for (const volume of this.spec.volumes) if (volume.configMap) this.#folderOf(volume);
  }

  async #stop({ lifecycle, exec, signal }) {
    const grace = sleep(1000 * this.spec.terminationGracePeriodSeconds);
    if (lifecycle)
      await Promise.race([
        grace,
        exec(lifecycle.preStop.exec.command).catch(() => log(`${this.name} preStop fails`)),
      ]);
    log(`${this.name} gets SIGTERM`);
    signal('SIGTERM');
    await grace;
    signal('SIGKILL');
  }

  /** Makes a volume, or adds and removes its keys. The files of a ConfigMap change under a running pod, too. */
  #folderOf({ name, secret, configMap, persistentVolumeClaim: claim }) {
    const { claims, secrets, configMaps } = this.kubelet;
    const folder = resolve(
      'volumes',
      claim ? claims.get(claim.claimName).metadata.uid : `${this.uid}-${name}`,
    );
    if (mkdirSync(folder, { recursive: true })) chmodSync(folder, 0o777);
    const { data } = (secret ? secrets.get(secret.secretName) : configMaps.get(configMap?.name)) ?? {};
    if (data === undefined) return folder;
    for (const key of readdirSync(folder)) if (!(key in data)) rmSync(`${folder}/${key}`);
    for (const [key, value] of Object.entries(data))
      if (
        !existsSync(`${folder}/${key}`) ||
        (configMap && readFileSync(`${folder}/${key}`, 'utf8') !== value)
      )
        writeFileSync(`${folder}/${key}`, value, secret ? 'base64' : 'utf8');
    return folder;
  }

  async #runContainer(container) {
    const { name, spec, network } = this;
    const env = {
      PATH: '/app/node_modules/.bin:/opt/node/bin:/usr/bin',
      HOSTNAME: name,
      NODE_COMPILE_CACHE: '/cache',
    };
    const expand = (text) => text.replaceAll(/\$\((\w+)\)/g, (all, variable) => env[variable] ?? all);
    const fields = { 'metadata.name': name, 'spec.nodeName': this.host, 'status.podIP': network.ip };
    for (const each of container.env)
      env[each.name] = expand(each.value ?? fields[each.valueFrom.fieldRef.fieldPath] ?? '');
    const volumes = container.volumeMounts.map((mount) => [
      this.#folderOf(spec.volumes.find((volume) => volume.name === mount.name)),
      mount.mountPath,
      mount.readOnly ? 'ro' : 'rw',
    ]);
    const started = await startContainer({
      network,
      names: spec.subdomain ? [name, `${name}.${spec.subdomain}.${DOMAIN}`] : [name],
      mounts: [...this.kubelet.mountsOf(container.image), ...volumes],
      env,
      command: container.command.map(expand),
      log: (line) => {
        this.output += `${line}\n`;
        if (!line.includes('"level":"info"')) log(`${name}: ${line}`);
      },
    });
    this.running = { ...container, ...started };
    if (container.readinessProbe) void this.#probe(this.running);
    const ending = await started.ended;
    log(`${name}: ${container.name} ends with ${ending}`);
    this.running = undefined;
    this.#setReady(false);
    return ending;
  }

  async #probe(running) {
    const { httpGet, periodSeconds, timeoutSeconds, failureThreshold } = running.readinessProbe;
    const { containerPort } = running.ports.find(({ name }) => name === httpGet.port);
    const url = `http://${this.network.ip}:${containerPort}${httpGet.path}`;
    for (let failures = 0; ; await sleep(1000 * periodSeconds)) {
      const options = {
        headers: { connection: 'close' },
        signal: AbortSignal.timeout(1000 * timeoutSeconds),
      };
      const response = await fetch(url, options).catch(() => {});
      if (this.running !== running) return;
      failures = response?.ok ? 0 : failures + 1;
      if (failures === 0 || failures >= failureThreshold) this.#setReady(failures === 0);
    }
  }

  #setReady(isReady) {
    if (isReady === this.isReady) return;
    log(`${this.name} is ${isReady ? 'ready' : 'not ready'}`);
    this.isReady = isReady;
    this.wasReady = true;
    this.#report('Running');
  }

  #report(phase) {
    const { ip } = this.network;
    const ready = {
      type: 'Ready',
      status: this.isReady ? 'True' : 'False',
      lastTransitionTime: new Date().toISOString(),
    };
    const status = { phase, podIP: ip, podIPs: [{ ip }], conditions: [ready] };
    this.#reports = this.#reports.then(() => change('PATCH', `${this.path}/status`, { status }));
  }
}
