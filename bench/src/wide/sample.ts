/** Runs one piece of work once, and measures it. */

import { GCProfiler, getHeapStatistics } from 'node:v8';
import { endedChildrenCpuMs, ownCpuMs, usageOf } from '../harness/usage.ts';
import type { Prepare } from './row.ts';
import { Scene, type Setting } from './scene.ts';

export interface Sample {
  readonly items: number;
  readonly elapsedMs: number;
  /** Of this process, of the programs that it has run, and of the servers that the scene has adopted. */
  readonly cpuMs: number;
  /** The longest time in which the event loop of this process ran no timer. */
  readonly pauseMs: number;
  /** The same, but counting only the CPU time of the process, which a busy computer changes less. */
  readonly cpuPauseMs: number;
  /** What the work has added to the heap and to buffers, after a full collection. */
  readonly keptBytes: number;
  /** The most that it had added after any collection. That includes old garbage. */
  readonly peakBytes: number;
}

const TICK_MS = 4;

const othersCpuMs = ({ pids }: Scene): number => endedChildrenCpuMs() + usageOf(pids).cpuMs || 0;

const heldBytes = (): number => {
  globalThis.gc?.();
  const { used_heap_size: heap, external_memory: external } = getHeapStatistics();
  return heap + external;
};

/** Returns the function that ends the watch. */
const watchLoop = (): (() => Pick<Sample, 'pauseMs' | 'cpuPauseMs'>) => {
  const longest = { pauseMs: 0, cpuPauseMs: 0 };
  let last = { ms: performance.now(), cpuMs: ownCpuMs() };
  const tick = (): void => {
    const now = { ms: performance.now(), cpuMs: ownCpuMs() };
    longest.pauseMs = Math.max(longest.pauseMs, now.ms - last.ms);
    longest.cpuPauseMs = Math.max(longest.cpuPauseMs, Math.min(now.ms - last.ms, now.cpuMs - last.cpuMs));
    last = now;
  };
  const timer = setInterval(tick, TICK_MS).unref();
  return () => {
    clearInterval(timer);
    tick();
    return longest;
  };
};

export const takeSample = async (prepare: Prepare, setting: Setting): Promise<Sample> => {
  const scene = new Scene(setting);
  try {
    const work = await prepare(scene);
    const bytesBefore = heldBytes();
    const collections = new GCProfiler();
    collections.start();
    const endWatch = watchLoop();
    const cpuBeforeMs = othersCpuMs(scene) + ownCpuMs();
    const startMs = performance.now();
    await work.run();
    const elapsedMs = performance.now() - startMs;
    const cpuMs = ownCpuMs() + othersCpuMs(scene) - cpuBeforeMs;
    const pauses = endWatch();
    const peak = collections
      .stop()
      .statistics.map(({ afterGC }) => afterGC.heapStatistics)
      .reduce((most, { usedHeapSize, externalMemory }) => Math.max(most, usedHeapSize + externalMemory), 0);
    const keptBytes = Math.max(0, heldBytes() - bytesBefore);
    await work.check();
    const peakBytes = Math.max(keptBytes, peak - bytesBefore);
    return { items: work.items ?? scene.size, elapsedMs, cpuMs, ...pauses, keptBytes, peakBytes };
  } finally {
    await scene.close();
  }
};
