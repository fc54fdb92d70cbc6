/** Checks the options of the services, and fills in their defaults. */

import { boolShape, objectShape, type Shapes, type Violation } from '@gaios/engine/internal';
import { clientsViolations } from './client-options.ts';
import type { ServiceOptions, ServicePorts } from './service-types.ts';

export interface CheckedServiceOptions {
  readonly holdUpgrades: boolean;
  readonly development: boolean;
}

export const serviceShapes: Shapes<ServiceOptions> = {
  clients: objectShape,
  holdUpgrades: boolShape,
  development: boolShape,
};

export const serviceViolations = (
  { clients }: ServiceOptions,
  ports: ServicePorts | undefined,
): Violation[] => (clients === undefined ? [] : clientsViolations(clients, ports?.clients !== undefined));

export const checkedServiceOptions = (options: ServiceOptions): CheckedServiceOptions => ({
  holdUpgrades: options.holdUpgrades ?? false,
  development: options.development ?? false,
});
