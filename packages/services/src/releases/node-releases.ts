/** What the services know of releases. They run no code of a release. */

import type { ControlledGroup, ServicesContext } from '@gaios/engine/internal';
import { GaiosError, type SMCtx } from '@gaios/sm-base';
import { ReleaseRegistry } from './registry.ts';

export class NodeReleases {
  /** Group 0 has the registry on every node. */
  readonly registry = new ReleaseRegistry();
  /** The ids of the machines that this node runs from releases. The plug-in sets it if the node has the option `machines`. */
  smIds: ReadonlySet<number> | undefined;
  readonly #groups: ServicesContext<ControlledGroup>['groups'];

  constructor(groups: ServicesContext<ControlledGroup>['groups']) {
    this.#groups = groups;
  }

  /**
   * Makes a group wait until group 0 has replayed its log. The registry names the machines that this node's own release
   * lacks, and without them the group would stall.
   */
  hasAllMachines(groupIdx: number): Promise<undefined> | undefined {
    const first = groupIdx === 0 || this.smIds === undefined ? undefined : this.#groups.at(0);
    return first?.hasReplayed === false ? first.replayed().then(() => undefined) : undefined;
  }

  /**
   * Returns why `propose` must refuse raw values for these machines, if it must. An entry of a released machine can carry
   * code, so only the services may write one. `targets` are as `propose` takes them.
   */
  rawRefusal(targets: unknown): GaiosError | undefined {
    const released = this.smIds;
    if (released === undefined) return undefined;
    const smIds = [targets]
      .flat()
      .map((each) => (each as Partial<SMCtx> | undefined)?.smId ?? each) as number[];
    const smId = smIds.find((each) => released.has(each));
    if (smId === undefined) return undefined;
    const detail = `machine ${smId} belongs to a release, and takes no raw values: call it through node.machine`;
    return new GaiosError('INVALID_ARGUMENT', detail, { facts: { smId }, outcome: 'not-executed' });
  }
}
