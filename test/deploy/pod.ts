/** Plays the kubelet for one pod: real processes, with the commands, variables, probes and hook of its template. */

import { renameSync, writeFileSync } from 'node:fs';
import { request as http } from 'node:http';
import { request as https } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';
import { GAIOS, ServerProcess } from '@gaios/test-harness/server-process';
import type { Manifest } from './chart.ts';

export interface Placement {
  readonly name: string;
  readonly address: string;
  /** The folder of each volume, by its name. */
  readonly volumes: Readonly<Record<string, string>>;
  /** The data of a ConfigMap, as it is now. */
  readonly configMap: (name: string) => Record<string, string>;
  readonly secret: (name: string, key: string) => string;
  /** The file with the names of the cluster's DNS. */
  readonly names: string;
}

/** Replaces the DNS of the played cluster: the addresses of each name. */
export const writeNames = (file: string, names: Record<string, readonly string[]>): void => {
  writeFileSync(`${file}.new`, JSON.stringify(names));
  renameSync(`${file}.new`, file);
};

const PROBE_EVERY_MS = 100;

const expanded = (text: string, env: Record<string, string>): string =>
  text.replaceAll(/\$\((\w+)\)/g, (whole, name) => env[name] ?? whole);

export class Pod {
  readonly template: Manifest;
  readonly placement: Placement;
  /** That of the container that runs, or that ran last. */
  process!: ServerProcess;
  container!: Manifest;
  /** Since when the readiness probe has passed. */
  readySinceMs: number | undefined;
  /** The statuses other than 200 that a liveness probe would get. */
  readonly notLive: number[] = [];
  readonly #server: Manifest;
  #isTerminating = false;

  constructor(template: Manifest, placement: Placement) {
    this.template = template;
    this.placement = placement;
    [this.#server] = template.spec.containers;
    void this.#run();
  }

  /** The lines of JSON that the server has printed. */
  get lines(): Manifest[] {
    if (this.container !== this.#server) return [];
    return this.process.out
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line));
  }

  /** Runs a command in the container that runs. */
  exec([program, ...args]: readonly string[]): ServerProcess {
    const start = { gaios: GAIOS, node: [process.execPath] }[program];
    if (start === undefined) throw new Error(`the image has no ${program}`);
    const { name, address, names } = this.placement;
    const env = this.#environment();
    // The module is a file of this repository.
    const given = args[0] === 'serve' ? args : args.map((each) => expanded(this.#mounted(each), env));
    return new ServerProcess([...start, ...given], {
      ...env,
      NODE_OPTIONS: `--import=${new URL('pod-network.mjs', import.meta.url).href}`,
      PLAYED_HOSTNAME: name,
      PLAYED_ADDRESS: address,
      PLAYED_NAMES: names,
    });
  }

  /**
   * The hook, then SIGTERM, and SIGKILL at the end of the grace period. Resolves with how hook and server ended, if the
   * server had started.
   */
  async terminate(
    skipsHook: boolean,
  ): Promise<{ hook: number | string; server: number | string } | undefined> {
    this.#isTerminating = true;
    if (this.container !== this.#server) return void (await this.process.signal('SIGTERM'));
    const graceMs = this.template.spec.terminationGracePeriodSeconds * 1000;
    const timer = setTimeout(() => void this.process.signal('SIGKILL'), graceMs);
    const hook = skipsHook ? 'skipped' : await this.exec(this.#server.lifecycle.preStop.exec.command).ended;
    const server = await this.process.signal('SIGTERM');
    clearTimeout(timer);
    return { hook, server };
  }

  /** An init container that fails is not tried again. */
  async #run(): Promise<void> {
    for (const container of [...this.template.spec.initContainers, this.#server]) {
      this.container = container;
      this.process = this.exec(container.command);
      if (container === this.#server) return this.#probeWhileRunning();
      if ((await this.process.ended) !== 0 || this.#isTerminating) return;
    }
  }

  #environment(): Record<string, string> {
    const fields: Record<string, string> = {
      'metadata.name': this.placement.name,
      'spec.nodeName': `computer-of-${this.placement.name}`,
    };
    const { envFrom = [], env: variables } = this.container;
    const env: Record<string, string> = {};
    for (const { configMapRef } of envFrom) Object.assign(env, this.placement.configMap(configMapRef.name));
    for (const { name, value, valueFrom } of variables) {
      const { fieldRef, secretKeyRef: key } = valueFrom ?? {};
      const given: string =
        value ?? (key ? this.placement.secret(key.name, key.key) : fields[fieldRef.fieldPath]) ?? '';
      env[name] = expanded(given, env)
        .split(',')
        .map((each) => this.#mounted(each))
        .join(',');
    }
    return env;
  }

  /** The root file system is read-only, and has none of the pod's files. */
  #mounted(value: string): string {
    if (!value.startsWith('/')) return value;
    const mount = this.container.volumeMounts.find(({ mountPath }: Manifest) =>
      value.startsWith(`${mountPath}/`),
    );
    if (mount === undefined) throw new Error(`${value} is on no volume`);
    return this.placement.volumes[mount.name] + value.slice(mount.mountPath.length);
  }

  /** Far more often than a kubelet, so that the test takes less time and misses less. */
  async #probeWhileRunning(): Promise<void> {
    const { readinessProbe } = this.#server;
    const livenessProbe = { httpGet: { ...readinessProbe.httpGet, path: '/live' } };
    while (!this.process.hasEnded) {
      const live = await this.#probe(livenessProbe);
      if (live !== 200 && live !== undefined) this.notLive.push(live);
      const isReady = (await this.#probe(readinessProbe)) === 200;
      this.readySinceMs = isReady ? (this.readySinceMs ?? performance.now()) : undefined;
      await sleep(isReady ? 5 * PROBE_EVERY_MS : PROBE_EVERY_MS);
    }
    this.readySinceMs = undefined;
  }

  /** Undefined if nothing answers. Like a kubelet, it does not verify the certificate. */
  #probe({ httpGet: { path, port: portName, scheme } }: Manifest): Promise<number | undefined> {
    const port = this.#server.ports.find(({ name }: Manifest) => name === portName).containerPort;
    const options = { host: this.placement.address, port, path, agent: false, rejectUnauthorized: false };
    return new Promise((resolve) => {
      (scheme === 'HTTPS' ? https : http)(options, (response) => resolve(response.resume().statusCode))
        .on('error', () => resolve(undefined))
        .end();
    });
  }
}
