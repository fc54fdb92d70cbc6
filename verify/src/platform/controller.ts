/** Creates and stops pods by the rules of a Kubernetes Deployment, and notes what excuses the loss of their volumes. */

import { reconcile, type Strategy } from '@gaios/testkit-base/internal';
import { FIRST_IMAGE, type Image } from './images.ts';
import { Pod } from './pod.ts';
import type { Surroundings } from './program.ts';
import { Volume, type Loss } from './volume.ts';

const RECONCILE_MS = 100;
/** For how long after a fault the cluster may still be recovering from it. */
const RECOVERY_MS = 10_000;

export class Controller {
  pods: readonly Pod[] = [];
  /** The volumes that have no pod, and still exist. */
  readonly kept: Volume[] = [];
  image = FIRST_IMAGE;
  /** How long it takes until a new pod has its image. */
  pullMs = 0;
  readonly #around: Surroundings;
  #wanted = 0;
  #revision = 1;
  #strategy: Strategy = { maxSurge: 0, maxUnavailable: 1 };
  #created = 0;

  constructor(around: Surroundings) {
    this.#around = around;
    around.site.every(RECONCILE_MS, () => this.#reconcile());
  }

  get wanted(): number {
    return this.#wanted;
  }

  /** What `kubectl rollout status` would wait for. */
  get lack(): string | undefined {
    const pod = this.pods.find(({ isReady, revision }) => !isReady || revision !== this.#revision);
    const unready = this.pods.find(({ isReady }) => !isReady);
    if (pod !== undefined) return `${(unready ?? pod).name} is ${unready ? 'not ready' : 'not replaced'}`;
    return this.pods.length === this.#wanted ? undefined : `there are ${this.pods.length} pods`;
  }

  scale(wanted: number): void {
    this.#around.site.touch(`the platform scales to ${wanted}`);
    this.#wanted = wanted;
  }

  rollOut(strategy: Strategy, image: Image): void {
    this.#around.site.touch(
      `the platform rolls out ${JSON.stringify(image)} with ${JSON.stringify(strategy)}`,
    );
    this.image = image;
    this.#strategy = strategy;
    this.#revision++;
  }

  /** As `kubectl drain` does, which may not know yet that another pod is dead. */
  evict(pod: Pod): void {
    pod.terminate(() => undefined);
  }

  /** As `kubectl delete pod` does, whatever happens to other pods. */
  delete(pod: Pod): void {
    this.#terminate(pod, false);
  }

  #reconcile(): void {
    const { random, plan } = this.#around.site;
    const { maxSurge, maxUnavailable } = this.#strategy;
    const { missing, surplus, outdated } = reconcile(
      { ...this.#strategy, wanted: this.#wanted, revision: this.#revision, hasDisks: plan.hasDisks },
      random.chance(0.5) ? this.pods : this.pods.toReversed(),
    );
    for (let left = missing; left > 0; left--) this.#create();
    for (const pod of surplus) this.#terminate(pod, false);
    for (const pod of outdated) this.#terminate(pod, maxSurge + maxUnavailable === 1);
  }

  /** `isAlone`: the platform stops no further pod until a new one is ready. Then no fault excuses a loss. */
  #terminate(pod: Pod, isAlone: boolean): void {
    const { site } = this.#around;
    const sinceMs = site.nowMs - RECOVERY_MS;
    const isTooFew = this.#wanted < site.plan.replicas;
    pod.terminate(() => {
      if (isTooFew) return 'the platform has left fewer nodes than `replicas`';
      if (isAlone || pod.hasLeftEarly || site.disturbedMs < sinceMs) return undefined;
      return 'several nodes were stopped, and a fault has kept their replacements away for as long as they lived';
    });
  }

  #create(): void {
    const volume = this.kept.pop() ?? new Volume(this.#emptiestZone);
    volume.loss = undefined;
    const given = {
      name: `pod-${++this.#created}`,
      revision: this.#revision,
      image: this.image,
      pullMs: this.pullMs,
      volume,
    };
    this.pods = [...this.pods, new Pod(this.#around, given, (pod, loss) => this.#gone(pod, loss))];
  }

  #gone(pod: Pod, loss: Loss): void {
    this.pods = this.pods.filter((each) => each !== pod);
    if (this.#around.site.plan.hasDisks && pod.volume.loss === undefined) this.kept.push(pod.volume);
    pod.volume.loss ??= loss;
  }

  get #emptiestZone(): string | undefined {
    const zones = Array.from({ length: this.#around.site.plan.zones }, (_, at) => `zone-${at + 1}`);
    const load = (zone: string): number =>
      this.pods.filter(({ volume, revision }) => volume.zone === zone && revision === this.#revision).length;
    return zones.toSorted((a, b) => load(a) - load(b))[0];
  }
}
