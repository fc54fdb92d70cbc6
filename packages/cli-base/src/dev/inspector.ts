/** Passes the debugger's port from `gaios dev` to the process that runs the machines, and on to the next after a reload. */

import type { ForkOptions } from 'node:child_process';
import inspector from 'node:inspector';
import { HOST, type ReservedPorts } from './ports.ts';

export interface InspectorSettings {
  readonly host: string;
  readonly port: number;
  /** Whether each process waits until a debugger attaches. */
  readonly waits: boolean;
}

const FLAG = /^"?--inspect([-_]brk|[-_]wait)?(=\S*|")?$/;

const nodeOptions = (): string[] => process.env['NODE_OPTIONS']?.split(' ') ?? [];

/** Undefined without a debugger. The port is chosen once, so that a debugger finds the next process after a reload. */
export const handOverInspector = async (ports: ReservedPorts): Promise<InspectorSettings | undefined> => {
  const url = inspector.url();
  const flags = [...process.execArgv, ...nodeOptions()].filter((each) => FLAG.test(each));
  if (url === undefined && flags.length === 0) return undefined;
  const waits = flags.some((each) => FLAG.exec(each)?.[1] !== undefined);
  // Either `npm` has taken the port, or an editor's preload has opened it, and will open another in each child.
  if (url === undefined || flags.length === 0) return { host: HOST, port: await ports.reserve(0), waits };
  inspector.close();
  const { hostname, port } = new URL(url);
  return { host: hostname.replaceAll(/[[\]]/g, ''), port: Number(port), waits };
};

/** A new process loads the code while the old one still has the port. */
export const withoutInspectFlags = (): ForkOptions => ({
  execArgv: process.execArgv.filter((each) => !FLAG.test(each)),
  env: {
    ...process.env,
    NODE_OPTIONS: nodeOptions()
      .filter((each) => !FLAG.test(each))
      .join(' '),
  },
});

export const openInspector = (settings: InspectorSettings | undefined): void => {
  if (settings !== undefined && inspector.url() === undefined)
    inspector.open(settings.port, settings.host, settings.waits);
};
