/** The border between the services and the typed machines that build on them (ARCHITECTURE.md, "Typed machines are a plug-in"). */

import type { ControlledGroup, Services, Subscriptions } from '@gaios/engine/internal';
import type { AttemptOptions, HandlesParts, MachineService } from '@gaios/handles/internal';
import type { SMFac, StateMachine } from '@gaios/sm-base';
import type { Performer, PerformOptions } from '../api/machine-types.ts';
import type { ReleasesStatus } from '../api/release-types.ts';
import type { SkipRecord } from '../api/skip-types.ts';
import type { MasterTasks } from '../leader/master-tasks.ts';
import type { MachinesContext } from '../machines/context.ts';
import type { Observation } from '../machines/load/observation.ts';
import type { Locator } from '../machines/locator.ts';
import type { NodeAnswer, NodeRequest, NodeService, PeerHandler } from '../machines/requests.ts';
import type { Router } from '../machines/router.ts';
import type { NodeReleases } from '../releases/node-releases.ts';
import type { ServedMachines } from './served-machines.ts';

export type ServicesOfHandles = Pick<
  HandlesParts,
  'service' | 'laneService' | 'laneOfSchema' | 'isPerforming'
>;

/** A group whose machines may be added to. */
export type AddingGroup = { readonly groupIdx: number; readonly machines: Pick<SMFac, 'add'> };

/** The handlers of the two requests that concern no single machine. @throws GaiosError if the group does not run here */
export type CatalogHandlers = { [K in 'list' | 'named']: (request: NodeRequest<K>) => NodeAnswer<K> };

/** The services of typed machines on one node. These members are all that the rest of the node asks of them. */
export interface PluginServices {
  /** Returns the machines of a group: the user's, and those of the releases. */
  machinesOf(given: StateMachine[], groupIdx: number, life: number): readonly StateMachine[];
  /** Claims the typed machines of a group that is about to start. @throws GaiosError INVALID_ARGUMENT */
  take(groupIdx: number, machines: readonly StateMachine[]): void;
  /** Adds a machine to a group that runs, and claims it if it is typed. If this throws, nothing is added. */
  add(group: AddingGroup, machine: StateMachine): void;
  /** Lets the effects of a group finish before a handover, and then its master tasks. */
  readonly finishWork: Services['finishWork'];
  /** Returns the services through which the node's own handles make their calls. */
  servicesOfHandles(service: MachineService): ServicesOfHandles;
  /** Registers the performer of an effect, and returns a function that unregisters it. @throws GaiosError */
  perform(
    machineClass: unknown,
    name: string,
    performer: Performer<never>,
    options: PerformOptions<never>,
  ): () => void;
  /** What the node's status shows of releases. Undefined without the option `machines`. */
  readonly releasesStatus: ReleasesStatus | undefined;
  /** The skips that the cluster has decided, as far as this node knows. */
  readonly skipRecords: readonly SkipRecord[];
  /** Closes the files of the plug-in and of its machines, after the groups have stopped or the start has failed. */
  close(): Promise<void>;
}

/** What the services give to the plug-in. */
export interface SharedWithPlugin {
  readonly context: MachinesContext<ControlledGroup>;
  /** The services have subscribed already, so the plug-in chooses whether it hears of an event before or after them. */
  readonly listeners: Subscriptions;
  readonly below: {
    /** The plug-in enters each typed machine here while it runs. */
    readonly served: Pick<ServedMachines, 'add' | 'remove' | 'ended'>;
    readonly releases: Pick<NodeReleases, 'registry' | 'smIds'>;
    readonly masterTasks: Pick<MasterTasks, 'finish'>;
    /** Serves all groups of the cluster, wherever they run. */
    readonly service: MachineService & NodeService;
    /** The plug-in enters the `static groups` of its classes here, by smId. */
    readonly staticGroups: Map<number, number>;
    /** The plug-in enters the smIds of its classes that have key functions here. */
    readonly derivingKeys: Set<number>;
    /** The plug-in enters the smIds of its classes here, by their `static smName`. */
    readonly smIdsByName: Map<string, number>;
    /** The plug-in replaces these handlers, whose answers are those of a node without typed machines. */
    readonly catalog: CatalogHandlers;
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
