/**
 * Checks the names and types of the options of `Node.run`, before options.ts looks at their values. TypeScript finds
 * such mistakes only for those who use it, and unknown names only in an object literal. Unknown names are refused
 * because a misspelt `secret` must not mean that there is none.
 */

import type { EngineOptions } from './types.ts';
import { optionRows } from './tuning.ts';
import { isThenable } from '../util/thenable.ts';

/** One thing that is wrong with the options. */
export interface Violation {
  readonly option: string;
  readonly value: unknown;
  readonly problem: string;
}

/** Describes a value that must not be shown, or cannot be. */
export const whatIs = (value: unknown): string => {
  if (value === undefined || value === null) return 'nothing';
  if (isThenable(value)) return 'a promise';
  return typeof value === 'object' ? 'an object' : `a ${typeof value}`;
};

/** Undefined: the check in options.ts covers the type as well. */
type Shape = { readonly is: (value: unknown) => boolean; readonly problem: string } | undefined;

export type Shapes<Options> = { readonly [K in keyof Required<Options>]: Shape };

export const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null;

const has = (value: unknown, methods: readonly string[]): boolean =>
  isObject(value) && methods.every((name) => typeof value[name] === 'function');

const isBytes = (value: unknown): value is string | Uint8Array =>
  typeof value === 'string' || value instanceof Uint8Array;

/** PEM text contains this marker. A path, which is the likely mistake, does not. */
const isPem = (value: unknown): boolean => isBytes(value) && value.toString().includes('-----BEGIN ');

const isPath = (value: unknown): boolean => typeof value === 'string' && value !== '' && !isPem(value);

const isTls = (value: unknown): boolean => {
  if (!isObject(value)) return false;
  const texts = [value['ca'], value['cert'], value['key']];
  const files = [value['caFile'], value['certFile'], value['keyFile']];
  if (files.every((file) => file === undefined)) return texts.every(isPem);
  return files.every(isPath) && texts.every((pem) => pem === undefined);
};

export const boolShape: Shape = {
  is: (value) => typeof value === 'boolean',
  problem: 'must be true or false',
};
export const textShape: Shape = { is: (value) => typeof value === 'string', problem: 'must be a string' };
export const objectShape: Shape = { is: isObject, problem: 'must be an object' };

const engineShapes: Shapes<EngineOptions> = {
  nodeId: undefined,
  nodes: {
    is: (value) => Array.isArray(value) && value.every(isObject),
    problem: 'must be an array of { nodeId, address }',
  },
  dataDir: undefined,
  ifMoved: {
    is: (value) => value === 'rebuild' || value === 'refuse' || value === 'trust',
    problem: 'must be rebuild, refuse or trust',
  },
  clusterName: textShape,
  zone: textShape,
  groupCount: undefined,
  stateMachines: undefined,
  groupKinds: undefined,
  secret: {
    is: (value) => isBytes(value) || (Array.isArray(value) && Array.from(value).every(isBytes)),
    problem: 'must be a string or a Uint8Array, or a list of them',
  },
  tls: {
    is: isTls,
    problem:
      'must have either ca, cert and key as PEM text (not file names), or caFile, certFile and keyFile',
  },
  listenAddress: textShape,
  timeoutMs: undefined,
  largeValueMode: boolShape,
  synchronous: undefined,
  changeValueBeforePropose: boolShape,
  leaseReads: boolShape,
  bootstrap: boolShape,
  masterPriority: undefined,
  balanceMasters: boolShape,
  followNodeId: undefined,
  useMaster: undefined,
  onMasterChange: undefined,
  onMembershipChange: undefined,
  onGroupChange: undefined,
  checkpoints: boolShape,
  useCheckpointReplayer: boolShape,
  logger: {
    is: (value) => has(value, ['log']),
    problem: 'must have log(level, message, facts); for pino, pass pinoLogger(pino)',
  },
  metrics: {
    is: (value) => has(value, ['count', 'gauge', 'observe']),
    problem: 'must have count, gauge and observe; for prom-client, pass promMetrics(client)',
  },
  ports: objectShape,
  tuning: objectShape,
};

export const shapeViolations = (options: unknown, others: object): Violation[] => {
  const shapes: Readonly<Record<string, Shape>> = { ...engineShapes, ...others };
  if (!isObject(options))
    return [{ option: 'options', value: whatIs(options), problem: 'must be an object' }];
  return Object.entries(options).flatMap(([option, value]) => {
    if (value === undefined) return [];
    if (!Object.hasOwn(shapes, option)) return { option, value: whatIs(value), problem: whyNone(option) };
    const shape = shapes[option];
    // Reports the type and not the value, which may be a secret, or large.
    return shape === undefined || shape.is(value)
      ? []
      : { option, value: whatIs(value), problem: shape.problem };
  });
};

const whyNone = (option: string): string =>
  Object.hasOwn(optionRows, option)
    ? 'is an option of `tuning`, not of `Node.run` itself'
    : 'is not an option';
