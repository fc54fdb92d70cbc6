/** What the classes of this folder know of their node, and of the groups of the cluster. */

import type { ServedGroup, ServicesContext } from '@gaios/engine/internal';
import type { CallRules } from '@gaios/machine/internal';
import type { StartReader } from '../api/reader-types.ts';
import type { CheckedServiceOptions } from '../api/service-options.ts';
import type { Watchdog } from '../api/watchdog.ts';

export interface MachinesContext<G extends ServedGroup = ServedGroup> extends ServicesContext<G> {
  readonly options: ServicesContext['options'] & CheckedServiceOptions;
  readonly callRules: CallRules;
  /** The clock is the system's. In virtual time no view can block a node, and a time limit would not be deterministic. */
  readonly isRealTime?: boolean;
  readonly watchdog?: Watchdog | undefined;
  /** Starts a reader. Undefined if this node can have no readers. */
  readonly startReader?: StartReader | undefined;
}
