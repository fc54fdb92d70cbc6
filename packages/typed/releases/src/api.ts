/** What the code of a release may expect of the process that runs it. Logs keep releases for good, so this only grows. */

export { API_LEVEL } from '@gaios/machine/internal';

/** The exports of `gaios` that a release may use. The others, such as `Node`, belong to the process. */
export const GAIOS_EXPORTS = [
  'CallError',
  'decodeValue',
  'encodeValue',
  'errorCodes',
  'GaiosError',
  'groupOfKey',
  'isRejection',
  'Machine',
  'printable',
  'reject',
  'StrictMachine',
  'unchecked',
] as const;

/** The entries of Gaios that a release may import, as this process has them. */
export interface ReleaseModules {
  readonly gaios: Readonly<Record<(typeof GAIOS_EXPORTS)[number], unknown>>;
  readonly 'gaios/sqlite': object;
  readonly 'gaios/recipes': object;
  readonly 'gaios/migrate': object;
}

/** The variable by which the code of a release reaches its `process`, which has no environment variables. */
export const PROCESS = 'gaios$process';
