/** The border between the services and the typed machines that are stacked on them (ARCHITECTURE.md, "Typed machines are a plug-in"). */

import type { ControlledGroup, MachineLifecycle } from '@gaios/engine/internal';
import type { AttemptOptions, HandlesParts, MachineService } from '@gaios/handles/internal';
import type { GaiosError } from '@gaios/sm-base';
import type { Performer, PerformOptions } from '../api/machine-types.ts';
import type { PurgedMachine } from '../api/purged-machine.ts';
import type { ReleasesStatus } from '../api/release-types.ts';
import type { MachinesStatus } from '../api/service-types.ts';
import type { SkipRecord } from '../api/skip-types.ts';
import type { MachinesContext } from '../machines/context.ts';
import type { Observation } from '../machines/load/observation.ts';
import type { Locator } from '../machines/locator.ts';
import type { Guard, NodeRequest, NodeService, PeerHandler, RequestOptions } from '../machines/requests.ts';
import type { Router } from '../machines/router.ts';

export type ServicesOfHandles = Pick<
  HandlesParts,
  'service' | 'laneService' | 'laneOfSchema' | 'isPerforming'
>;

/**
 * The services of typed machines. The engine calls their `MachineLifecycle` in place of that of the services below, to which
 * they pass each call on. The members of this interface are all that the rest of a node asks of them.
 */
export interface PluginServices extends MachineLifecycle {
  /** Answers a request for a typed machine of this node, or for their names. Returns undefined for other requests. @throws GaiosError */
  answer(request: NodeRequest, options: RequestOptions): Promise<unknown> | undefined;
  /** Returns the guard of a request that goes to a peer, given the guard of its caller. */
  guardOf(request: NodeRequest, guard: Guard | undefined): Guard | undefined;
  /** Returns the id for a machine's name, if this node knows it without asking for a group. */
  smIdOf(smName: string): number | undefined;
  /** Returns the services through which the node's own handles make their calls. */
  servicesOfHandles(service: MachineService): ServicesOfHandles;
  /** Registers the performer of an effect, and returns a function that unregisters it. @throws GaiosError */
  perform(
    machineClass: unknown,
    name: string,
    performer: Performer<never>,
    options: PerformOptions<never>,
  ): () => void;
  /** Returns why `propose` must refuse raw values for these machines, if it must. `targets` are as `propose` takes them. */
  rawRefusal(targets: unknown): GaiosError | undefined;
  /** Returns the part of a group's status that concerns its typed machines. */
  status(groupIdx: number): MachinesStatus;
  /** What the node's status shows of releases. Undefined without the option `machines`. */
  readonly releasesStatus: ReleasesStatus | undefined;
  /** The skips that the cluster has decided, as far as this node knows. */
  readonly skipRecords: readonly SkipRecord[];
  /** Returns the part that each typed machine of a group has in a purge. */
  purging(groupIdx: number): readonly PurgedMachine[];
}

/** What the services give to the plug-in. */
export interface SharedWithPlugin {
  readonly context: MachinesContext<ControlledGroup>;
  readonly below: MachineLifecycle & {
    /** Serves all groups of the cluster, wherever they run. */
    readonly service: MachineService & NodeService;
    /** The plug-in enters the `static groups` of its classes here, by smId. */
    readonly staticGroups: Map<number, number>;
    /** The plug-in enters the smIds of its classes that have key functions here. */
    readonly derivingKeys: Set<number>;
    askPeer(
      to: number,
      topic: string,
      body: { readonly groupIdx: number },
      options: AttemptOptions,
    ): Promise<unknown>;
    /** Registers the handler for the requests of peers that have this topic. */
    answerPeers(topic: string, handler: PeerHandler): void;
    /** @throws GaiosError CLOSED, and why the group does not run here */
    groupAt(groupIdx: number): ControlledGroup;
  };
  /** Serves the groups that run on this node. */
  readonly local: NodeService;
  readonly router: Router;
  readonly locator: Locator;
  readonly observation: Observation;
  /** The plug-in enters the smIds of its classes here, so that the node's handles need not copy their requests. */
  readonly ofClasses: Set<number>;
}
