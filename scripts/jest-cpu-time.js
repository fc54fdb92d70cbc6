/** Measures the CPU time of each test file, for the table of turns (place-tests.mjs). It needs Linux. */
import { appendFileSync, readFileSync } from 'node:fs';
import { relative } from 'node:path';

/** The unit of the times in /proc, which Linux keeps the same on every machine. */
const TICKS_PER_SECOND = 100;

/** The CPU time of this process and of the children that have ended: fields 14 to 17 of proc_pid_stat(5). */
const cpuSeconds = () => {
  const stat = readFileSync('/proc/self/stat', 'utf8');
  const fromThird = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return fromThird.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0) / TICKS_PER_SECOND;
};

/** Returns a function that appends the time since this call to the file `TEST_TIMES_FILE`, if there is such a variable. */
export const measureCpuTime = (testPath) => {
  const file = process.env.TEST_TIMES_FILE;
  if (file === undefined) return () => {};
  const before = cpuSeconds();
  return () => appendFileSync(file, `${Math.ceil(cpuSeconds() - before)} ${relative('.', testPath)}\n`);
};
