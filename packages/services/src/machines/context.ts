/** What the classes of this folder know of their node, and of the groups of the cluster. */

import type { ServedGroup, ServicesContext } from '@gaios/engine/internal';
import type { Handles } from '@gaios/handles/internal';
import type { StartReader } from '../api/reader-types.ts';
import type { CheckedServiceOptions } from '../api/service-options.ts';
import type { Watchdog } from '../api/watchdog.ts';

/** What a node needs to call the typed machines of other nodes, even if it runs none itself. */
export interface TypedCaller {
  /** The class that makes the node's handles. */
  readonly Handles: typeof Handles;
  /**
   * The calls that a node with `authorize` refuses unless `clients.countersAndExpiry` is set. `smId` decides for a call
   * that no node has checked against its class.
   */
  readonly optIn: { readonly smId: number; readonly names: readonly string[] };
}

export interface MachinesContext<G extends ServedGroup = ServedGroup> extends ServicesContext<G> {
  readonly options: ServicesContext['options'] & CheckedServiceOptions;
  readonly caller: TypedCaller;
  /** The clock is the system's. In virtual time no view can block a node, and a time limit would not be deterministic. */
  readonly isRealTime?: boolean;
  readonly watchdog?: Watchdog | undefined;
  /** Starts a reader. Undefined if this node can have no readers. */
  readonly startReader?: StartReader | undefined;
}
