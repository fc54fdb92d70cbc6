/** What the classes of this folder know of their node, and of the groups of the cluster. */

import type { ServicesContext } from '@gaios/engine/internal';
import type { CheckedServiceOptions } from '../api/service-options.ts';

export interface MachinesContext extends ServicesContext {
  readonly options: ServicesContext['options'] & CheckedServiceOptions;
}
