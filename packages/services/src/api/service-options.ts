/** Checks the options of the services, and fills in their defaults. */

import { types } from 'node:util';
import {
  boolShape,
  type EngineOptions,
  type EnginePorts,
  objectShape,
  type Shapes,
  type Violation,
} from '@gaios/engine/internal';
import { tracingShape } from '@gaios/machine/caller';
import { clientsViolations } from './client-options.ts';
import type { ServiceOptions, ServicePorts } from './service-types.ts';

export interface CheckedServiceOptions {
  readonly performEffects: boolean;
  readonly holdUpgrades: boolean;
  readonly development: boolean;
  readonly tracing: ServiceOptions['tracing'];
}

const isUrl = (value: unknown): boolean => Object.prototype.toString.call(value) === '[object URL]';

const limitShape = {
  is: (value: unknown): boolean => value === 0 || (Number.isSafeInteger(value) && (value as number) >= 100),
  problem: 'must be a whole number of milliseconds, at least 100; or 0 for no limit',
};

export const serviceShapes: Shapes<ServiceOptions> = {
  machines: {
    is: (value) => (typeof value === 'string' && value !== '') || isUrl(value) || types.isUint8Array(value),
    problem: "must name a module, such as new URL('./machines.ts', import.meta.url)",
  },
  performers: {
    is: (value) => Array.isArray(value) && value.every((each) => Array.isArray(each)),
    problem: "must be an array, such as [performer(Orders, 'mail', sendMail)]",
  },
  performEffects: boolShape,
  clients: objectShape,
  holdUpgrades: boolShape,
  development: boolShape,
  handlerLimitMs: limitShape,
  migrationLimitMs: limitShape,
  tracing: tracingShape,
};

export const serviceViolations = (
  options: ServiceOptions & Pick<EngineOptions, 'nodes' | 'secret' | 'tls'>,
  ports: (ServicePorts & EnginePorts) | undefined,
): Violation[] => {
  const { clients, machines, nodes, secret, tls } = options;
  const violations = clients === undefined ? [] : clientsViolations(clients, ports?.clients !== undefined);
  // Whoever brings a transport decides whom it admits.
  const isOpen = secret === undefined && tls === undefined && ports?.transport === undefined;
  if (machines === undefined || !isOpen || !(nodes?.length > 1)) return violations;
  const problem =
    'is required with `machines` and several nodes, because the nodes then run code that they get from each other. ' +
    'Give all nodes the same `secret`, or `tls`';
  return [...violations, { option: 'secret', value: undefined, problem }];
};

export const checkedServiceOptions = (options: ServiceOptions): CheckedServiceOptions => ({
  performEffects: options.performEffects ?? true,
  holdUpgrades: options.holdUpgrades ?? false,
  development: options.development ?? false,
  tracing: options.tracing,
});
