/** Whether a debugger may hold this process. A breakpoint looks like code that hangs, so no time limit applies then. */

import type * as Inspector from 'node:inspector';

let inspector: typeof Inspector | undefined;

/** Node.js does not tell whether a debugger is attached, only whether its port is open. A signal can open it at any time. */
export const isDebugged = (): boolean =>
  process.features.inspector &&
  (inspector ??= process.getBuiltinModule('node:inspector')).url() !== undefined;
