/** Plays the controller of the chart's StatefulSet, with its volumes and its DNS, on addresses of 127.0.0.0/8. */

import { cpSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { until } from '@gaios/test-harness/sockets';
import { find, type Manifest } from './chart.ts';
import { Pod, writeNames } from './pod.ts';

export class StatefulSet {
  /** By ordinal. */
  readonly pods: Pod[] = [];
  /** Also the pods that are gone. */
  readonly history: Pod[] = [];
  /** How hook and server ended, for each pod that was terminated. */
  readonly terminations: NonNullable<Awaited<ReturnType<Pod['terminate']>>>[] = [];
  readonly #folder: string;
  /** The address of each pod that DNS knows, by the pod's name. */
  readonly #published = new Map<string, string>();
  #manifests: readonly Manifest[] = [];

  constructor(folder: string) {
    this.#folder = folder;
  }

  get #set(): Manifest {
    return find(this.#manifests, 'StatefulSet');
  }

  /** Scales. `rollOut` replaces the pods whose template has changed. */
  async apply(manifests: readonly Manifest[]): Promise<void> {
    this.#manifests = manifests;
    for (const manifest of manifests) this.store(manifest);
    const { replicas, podManagementPolicy } = this.#set.spec;
    const isRemovedFirst = !JSON.stringify(this.#set.spec.template).includes('GAIOS_DISCOVER');
    await Promise.all(this.pods.splice(replicas).map((pod) => this.#terminate(pod, isRemovedFirst)));
    while (this.pods.length < replicas) {
      if (podManagementPolicy !== 'Parallel') await this.#available();
      this.#create(this.pods.length);
    }
  }

  /** A key of a Secret keeps its first value, as the chart sees to it in a real cluster. */
  store({ kind, metadata, data = {} }: Manifest): void {
    const folder = this.#made(`${kind}-${metadata.name}`);
    const isSecret = kind === 'Secret';
    for (const key of isSecret ? [] : readdirSync(folder)) if (!(key in data)) rmSync(join(folder, key));
    for (const [key, value] of Object.entries<string>(data)) {
      try {
        writeFileSync(join(folder, key), Buffer.from(value, isSecret ? 'base64' : 'utf8'), {
          flag: isSecret ? 'wx' : 'w',
        });
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
      }
    }
  }

  /** From the highest ordinal down, each when all pods are available. */
  async rollOut(): Promise<void> {
    await this.#available();
    for (const [ordinal, { template }] of [...this.pods.entries()].toReversed()) {
      if (isDeepStrictEqual(template, this.#set.spec.template)) continue;
      await this.deletePods([ordinal]);
      await this.#available();
    }
  }

  /** @param meanwhile runs when the pods are gone, before their successors are made */
  async deletePods(ordinals: readonly number[], meanwhile = (): void => {}): Promise<void> {
    await Promise.all(ordinals.map((ordinal) => this.#terminate(this.pods[ordinal], ordinals.length > 1)));
    meanwhile();
    for (const ordinal of ordinals) this.#create(ordinal);
  }

  /** As when its machine fails. */
  async killPod(ordinal: number): Promise<void> {
    await this.pods[ordinal].process.signal('SIGKILL');
    this.#create(ordinal);
  }

  deleteClaim(name: string): void {
    rmSync(join(this.#folder, name), { recursive: true });
  }

  /** As a move to other storage does, it gives the files new inodes. */
  copyClaim(name: string): void {
    const path = join(this.#folder, name);
    cpSync(path, `${path}.copy`, { recursive: true });
    this.deleteClaim(name);
    renameSync(`${path}.copy`, path);
  }

  /** All pods and their volumes are gone at once. */
  async destroy(): Promise<void> {
    for (const { process, placement } of this.pods.splice(0)) {
      await process.signal('SIGKILL');
      this.deleteClaim(`data-${placement.name}`);
    }
  }

  /** The hook waits in vain if its node was removed, or if a majority stops. Skipping it then saves that time. */
  async #terminate(pod: Pod, skipsHook: boolean): Promise<void> {
    const end = await pod.terminate(skipsHook);
    if (end !== undefined) this.terminations.push(end);
    this.#publish(pod.placement.name, undefined);
  }

  #create(ordinal: number): void {
    const { metadata, spec } = this.#set;
    const name = `${metadata.name}-${ordinal}`;
    const volumes = Object.fromEntries([
      ...spec.volumeClaimTemplates.map((claim: Manifest) => [
        claim.metadata.name,
        this.#made(`${claim.metadata.name}-${name}`),
      ]),
      ...spec.template.spec.volumes.map((volume: Manifest) => [volume.name, this.#folderOf(volume, name)]),
    ]);
    // Never the address that the pod had, and if possible one that another pod had.
    const taken = this.pods.map(({ placement }) => placement.address);
    const address = Array.from({ length: 9 }, (_, at) => `127.0.0.${11 + at}`).find(
      (each) => !taken.includes(each),
    )!;
    this.#publish(name, address);
    this.pods[ordinal] = new Pod(spec.template, {
      name,
      address,
      volumes,
      configMap: (wanted) => find(this.#manifests, 'ConfigMap', wanted).data,
      secret: (wanted, key) => readFileSync(join(this.#folder, `Secret-${wanted}`, key), 'utf8'),
      names: join(this.#folder, 'names.json'),
    });
    this.history.push(this.pods[ordinal]);
  }

  #folderOf({ name, configMap, secret, persistentVolumeClaim }: Manifest, pod: string): string {
    if (persistentVolumeClaim !== undefined) return this.#made(persistentVolumeClaim.claimName);
    if (configMap !== undefined) return join(this.#folder, `ConfigMap-${configMap.name}`);
    return secret === undefined
      ? this.#made(`${name}-${pod}`)
      : join(this.#folder, `Secret-${secret.secretName}`);
  }

  #made(name: string): string {
    mkdirSync(join(this.#folder, name), { recursive: true });
    return join(this.#folder, name);
  }

  #publish(pod: string, address: string | undefined): void {
    const { metadata, spec } = find(this.#manifests, 'Service', this.#set.spec.serviceName);
    const service = `${metadata.name}.${metadata.namespace}.svc.cluster.local`;
    if (address === undefined) this.#published.delete(pod);
    else if (spec.publishNotReadyAddresses) this.#published.set(pod, address);
    writeNames(join(this.#folder, 'names.json'), {
      ...Object.fromEntries([...this.#published].map(([name, each]) => [`${name}.${service}`, [each]])),
      [service]: [...this.#published.values()],
    });
  }

  async #available(): Promise<void> {
    const leastMs = this.#set.spec.minReadySeconds * 1000;
    const isAvailable = ({ readySinceMs = Infinity }: Pod): boolean =>
      performance.now() - readySinceMs >= leastMs;
    const hasEnded = (): boolean => this.pods.some(({ process }) => process.hasEnded);
    const facts = (): string =>
      this.pods
        .filter((pod) => !isAvailable(pod))
        .map(({ placement, process }) => `${placement.name}:\n${process.out.slice(-3000)}${process.err}`)
        .join('\n');
    await until('all pods are available', () => this.pods.every(isAvailable) || hasEnded(), {
      facts,
      limitMs: 120_000,
    });
    if (hasEnded()) throw new Error(`a pod has ended:\n${facts()}`);
  }
}
