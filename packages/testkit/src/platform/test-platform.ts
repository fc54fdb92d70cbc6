/** The platform of a `TestCluster` with `discover`. It starts and stops pods only while a test scales or rolls out. */

import type { Node } from 'gaios/engine';
import { reconcile, type Deployment } from './deployment.ts';
import type { MemoryFolder } from './folder.ts';

/** A process that runs or starts. */
export interface PodProcess {
  /** Set when `Node.run` has resolved. */
  readonly node: Node | undefined;
  /** Why `Node.run` has not resolved. */
  readonly waitsFor: string | undefined;
  /** Sends SIGTERM, and resolves when the node has closed. */
  terminate(): Promise<void>;
}

export class TestPod<Image> {
  readonly host: number;
  readonly revision: number;
  readonly image: Image;
  folder: MemoryFolder;
  /** The id under which it has last run. */
  nodeId: number | undefined;
  process: PodProcess | undefined;
  isTerminating = false;

  constructor(host: number, revision: number, image: Image, folder: MemoryFolder) {
    this.host = host;
    this.revision = revision;
    this.image = image;
    this.folder = folder;
  }

  get whyNotReady(): string | undefined {
    const { node, waitsFor = 'it has not started' } = this.process ?? {};
    return node === undefined ? waitsFor : node.readiness({ forTraffic: true }).reasons[0]?.text;
  }

  get isReady(): boolean {
    return this.whyNotReady === undefined;
  }
}

/** What the cluster does for the platform. */
export interface PlatformParts<Image> {
  newFolder(): MemoryFolder;
  /** Sets `process` at once, and settles as `Node.run` does. */
  start(pod: TestPod<Image>): Promise<unknown>;
  removed(pod: TestPod<Image>): void;
  advance(ms: number): Promise<void>;
}

const PROBE_MS = 100;
/** How long the platform waits for its next step. It covers the longest hand-over. */
const PROGRESS_MS = 90_000;

export class TestPlatform<Image> {
  /** The oldest first. */
  pods: readonly TestPod<Image>[] = [];
  image: Image;
  readonly #parts: PlatformParts<Image>;
  /** The folders that wait for a new pod. */
  readonly #kept: MemoryFolder[] = [];
  #deployment: Deployment;
  #hosts = 0;

  constructor(wanted: number, image: Image, parts: PlatformParts<Image>) {
    this.image = image;
    this.#parts = parts;
    this.#deployment = { wanted, revision: 1, ...WITHOUT_DISKS };
  }

  scale(wanted = this.#deployment.wanted): Promise<void> {
    return this.#apply({ wanted });
  }

  rollOut(image: Image, hasDisks: boolean): Promise<void> {
    this.image = image;
    const revision = this.#deployment.revision + 1;
    return this.#apply({ revision, ...(hasDisks ? WITH_DISKS : WITHOUT_DISKS) });
  }

  remove(pod: TestPod<Image>): void {
    this.pods = this.pods.filter((each) => each !== pod);
    this.#parts.removed(pod);
  }

  async #apply(change: Partial<Deployment>): Promise<void> {
    const deployment = (this.#deployment = { ...this.#deployment, ...change });
    const errors: unknown[] = [];
    for (let idleMs = 0; !this.#isDone; idleMs += PROBE_MS) {
      if (errors.length > 0) throw errors[0];
      if (idleMs >= PROGRESS_MS) throw this.#stuck();
      const { missing, surplus, outdated } = reconcile(deployment, this.pods);
      if (missing + surplus.length + outdated.length > 0) idleMs = 0;
      for (let left = missing; left > 0; left--) this.#create();
      for (const pod of surplus) void this.#terminate(pod, false);
      for (const pod of outdated) void this.#terminate(pod, deployment.hasDisks);
      for (const pod of this.pods.filter(({ process, isTerminating }) => !process && !isTerminating))
        this.#parts.start(pod).catch((error: unknown) => pod.isTerminating || errors.push(error));
      await this.#parts.advance(PROBE_MS);
    }
  }

  get #isDone(): boolean {
    const { wanted, revision } = this.#deployment;
    return this.pods.length === wanted && this.pods.every((pod) => pod.revision === revision && pod.isReady);
  }

  #stuck(): Error {
    const reasons = this.pods.flatMap(({ nodeId, whyNotReady }) => {
      const name = nodeId === undefined ? 'a new node' : `node ${nodeId}`;
      return whyNotReady === undefined ? [] : `${name} is not ready: ${whyNotReady}`;
    });
    return new Error([`the platform has made no progress for ${PROGRESS_MS} ms`, ...reasons].join('\n'));
  }

  #create(): void {
    const folder = this.#kept.pop() ?? this.#parts.newFolder();
    this.pods = [...this.pods, new TestPod(++this.#hosts, this.#deployment.revision, this.image, folder)];
  }

  async #terminate(pod: TestPod<Image>, keepsFolder: boolean): Promise<void> {
    pod.isTerminating = true;
    await pod.process?.terminate();
    this.remove(pod);
    if (keepsFolder) this.#kept.push(pod.folder);
  }
}

const WITH_DISKS = { hasDisks: true, maxSurge: 0, maxUnavailable: 1 };
const WITHOUT_DISKS = { hasDisks: false, maxSurge: 1, maxUnavailable: 0 };
