/** Whether a debugger may hold this process. A breakpoint looks like code that hangs, so no time limit applies then. */

import type * as Inspector from 'node:inspector';
import { performance } from 'node:perf_hooks';

/** An answer is reused for this long, since asking takes as long as a small handler. No debugger attaches that quickly. */
const REUSE_MS = 1;

let inspector: typeof Inspector | undefined;
let isPortOpen = false;
let askedMs = -Infinity;

/** Node.js does not tell whether a debugger is attached, only whether its port is open. A signal can open it at any time. */
export const isDebugged = (): boolean => {
  const nowMs = performance.now();
  // A test's fake timers may set the clock back.
  if (Math.abs(nowMs - askedMs) < REUSE_MS) return isPortOpen;
  askedMs = nowMs;
  isPortOpen =
    process.features.inspector &&
    (inspector ??= process.getBuiltinModule('node:inspector')).url() !== undefined;
  return isPortOpen;
};
