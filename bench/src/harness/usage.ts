/** The resources that processes use, as the kernel counts them (Linux). NaN on other systems. */

import { readFileSync } from 'node:fs';

export interface Usage {
  /** User and system time of all threads. */
  readonly cpuMs: number;
  /** Bytes handed to the disk. */
  readonly writtenBytes: number;
}

/** USER_HZ, which is the same on all Linux machines that Node runs on. */
const TICK_MS = 10;

/** The sum of utime and stime, of the process or of its children that were waited for. */
export const cpuMsOf = (stat: string, who: 'self' | 'children'): number => {
  // The name before these fields may contain spaces and parentheses.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const at = who === 'self' ? 11 : 13;
  return (Number(fields[at]) + Number(fields[at + 1])) * TICK_MS;
};

export const writtenBytesOf = (io: string): number =>
  Number(/^write_bytes: (\d+)$/m.exec(io)?.[1] ?? Number.NaN);

const readProc = (pid: number | 'self', file: string): string | undefined => {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8');
  } catch {
    return undefined;
  }
};

/** The processes that the main thread of a process has started, as far as they still run. */
export const childrenOf = (pid: number): number[] =>
  readProc(pid, `task/${pid}/children`)?.match(/\d+/g)?.map(Number) ?? [];

export const usageOf = (pids: readonly number[]): Usage => {
  let cpuMs = 0;
  let writtenBytes = 0;
  for (const pid of pids) {
    cpuMs += cpuMsOf(readProc(pid, 'stat') ?? '', 'self');
    writtenBytes += writtenBytesOf(readProc(pid, 'io') ?? '');
  }
  return { cpuMs, writtenBytes };
};

/** CPU time of this process, on any system. */
export const ownCpuMs = (): number => {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
};

/** CPU time of this process's children that have ended. */
export const endedChildrenCpuMs = (): number => cpuMsOf(readProc('self', 'stat') ?? '', 'children');

/** Resident memory, bytes. */
export const residentBytes = (pid: number): number =>
  Number(/^VmRSS:\s+(\d+) kB$/m.exec(readProc(pid, 'status') ?? '')?.[1] ?? Number.NaN) * 1024;
