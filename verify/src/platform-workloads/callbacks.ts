/** The workload `callbacks` on the platform: each process checks what it is told while the autopilot moves its groups. */

import { Program as Listener } from '../callbacks/program.ts';
import type { Platform } from '../platform/platform.ts';
import type { Application, Program } from '../platform/program.ts';

export const callbacks = (platform: Platform): Application => {
  const { site, history } = platform;
  const agreed = new Map<string, string>();
  const listeners = new WeakMap<Program, Listener>();
  // A second cluster has versions of its own.
  const failed = (error: unknown): void => void (history.clusters.size > 1 || site.failWith(error));
  return {
    optionsOf: (program) => {
      const listener = new Listener({
        nodeId: program.host,
        agreed,
        tell: (text) => site.tell(text),
        count: site.count,
        failed,
      });
      listeners.set(program, listener);
      return listener.callbacks;
    },
    machinesOf: (program, groupIdx, life) => {
      listeners.get(program)?.starts(groupIdx, life);
      return [];
    },
    started: (program, node) => listeners.get(program)?.runs(node),
    check: () => {
      for (const program of platform.programs) listeners.get(program)?.checkCurrent();
    },
  };
};
