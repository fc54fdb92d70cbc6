/**
 * Guards against an accidental second cluster. A node that is the only voter in its option `nodes` bootstraps a new
 * cluster whenever its folder is empty. It then has no way to learn that its old cluster has grown and is still
 * running. So such options are refused while the node still knows of its peers.
 */

import { GaiosError } from '@gaios/sm-base';
import type { CheckedOptions } from '../api/options.ts';
import type { NodeAddress } from '../api/types.ts';

type Options = Pick<CheckedOptions, 'nodeId' | 'nodes' | 'bootstrap' | 'isBootstrapTrusted' | 'discover'>;

/** Whether the node needs no other node to bootstrap a cluster. */
export const bootstrapsAlone = ({ nodeId, nodes, bootstrap, discover }: Options): boolean =>
  discover === undefined &&
  bootstrap &&
  nodes.every((node) => (node.role === 'voter') === (node.nodeId === nodeId));

/**
 * Throws if this node would bootstrap alone, and the group has a member that the options do not name. A learner that is
 * listed in `nodes` is fine, since an empty node asks it first. `then` is the end of the advice in the error message.
 * @throws GaiosError INVALID_OPTIONS
 */
export const checkGrowth = (
  options: Options,
  groupIdx: number,
  members: readonly NodeAddress[],
  then: string,
): void => {
  if (options.isBootstrapTrusted || !bootstrapsAlone(options)) return;
  const { nodeId, nodes } = options;
  const isInOptions = (member: NodeAddress): boolean =>
    nodes.some((node) => node.nodeId === member.nodeId && (groupIdx > 0 || node.role === member.role));
  const peer = members.find((member) => member.nodeId !== nodeId && !isInOptions(member));
  if (peer === undefined) return;
  const detail = `node ${nodeId} is the only voter in its option \`nodes\`. If it lost its data folder, it would start a second cluster beside node ${peer.nodeId}. Give node ${nodeId} the option \`bootstrap: false\` (--bootstrap=false), ${then}`;
  throw new GaiosError('INVALID_OPTIONS', detail, { facts: { groupIdx, nodeId } });
};
