/**
 * The rules by which a Kubernetes Deployment keeps the wanted number of pods of the newest revision. All that it knows of
 * a pod is whether it is ready. Pure.
 */

export interface Strategy {
  readonly maxSurge: number;
  readonly maxUnavailable: number;
}

export interface Deployment extends Strategy {
  readonly wanted: number;
  readonly revision: number;
  /** A new pod waits for the volume of an old one, as in a StatefulSet. */
  readonly hasDisks: boolean;
}

interface PodState {
  readonly revision: number;
  readonly isReady: boolean;
  readonly isTerminating: boolean;
}

interface Actions<P> {
  /** How many pods to create. */
  readonly missing: number;
  /** The pods of the newest revision to stop. */
  readonly surplus: readonly P[];
  /** The pods of older revisions to stop. */
  readonly outdated: readonly P[];
}

/** Pods that are not ready are stopped first, and the others in the order of `pods`. */
export const reconcile = <P extends PodState>(deployment: Deployment, pods: readonly P[]): Actions<P> => {
  const { wanted, revision, maxSurge, maxUnavailable, hasDisks } = deployment;
  const active = pods
    .filter(({ isTerminating }) => !isTerminating)
    .toSorted((a, b) => Number(a.isReady) - Number(b.isReady));
  const fresh = active.filter((pod) => pod.revision === revision);
  const room = wanted + maxSurge - (hasDisks ? pods : active).length;
  const availableMin = wanted - maxUnavailable;
  let spare = active.length - availableMin - fresh.filter(({ isReady }) => !isReady).length;
  let available = active.filter(({ isReady }) => isReady).length;
  const outdated: P[] = [];
  for (const pod of active.filter((each) => each.revision !== revision)) {
    if (spare-- <= 0 || (pod.isReady && available-- <= availableMin)) break;
    outdated.push(pod);
  }
  return {
    missing: Math.max(0, Math.min(room, wanted - fresh.length)),
    surplus: fresh.slice(0, Math.max(0, fresh.length - wanted)),
    outdated,
  };
};
