/**
 * Makes stacks name the user's files and lines. Node.js applies source maps only to modules that it has loaded itself,
 * so this wraps `Error.prepareStackTrace`. It changes only the frames of releases.
 */

import { positionText, type Locate } from './positions.ts';

type Prepare = (error: Error, frames: NodeJS.CallSite[]) => unknown;

const FRAME = /(gaios-release-[0-9a-f]{12}):(\d+):(\d+)/g;

// The hook belongs to the process, so this cannot be kept in an instance.
const scripts = new Map<string, WeakRef<Locate>>();
let installed: Prepare | undefined;

export interface Script {
  readonly filename: string;
  /** The frames of the script are translated as long as somebody holds this. */
  readonly locate: Locate;
}

export const registerScript = (hash: string, given: Locate): Script => {
  for (const [name, each] of scripts) if (each.deref() === undefined) scripts.delete(name);
  const filename = `gaios-release-${hash.slice(0, 12)}`;
  const locate = scripts.get(filename)?.deref() ?? given;
  scripts.set(filename, new WeakRef(locate));
  install();
  return { filename, locate };
};

const install = (): void => {
  const previous = Reflect.get(Error, 'prepareStackTrace') as Prepare | undefined;
  if (previous !== undefined && previous === installed) return;
  installed = (error, frames) => {
    const stack = (previous ?? plainStack)(error, frames);
    return typeof stack === 'string' ? stack.replaceAll(FRAME, translate) : stack;
  };
  Error.prepareStackTrace = installed;
};

const plainStack: Prepare = (error, frames) =>
  [Error.prototype.toString.call(error), ...(frames as unknown[])].join('\n    at ');

const translate = (frame: string, filename: string, line: string, column: string): string => {
  const position = scripts.get(filename)?.deref()?.(Number(line), Number(column));
  return position === undefined ? frame : positionText(position);
};
