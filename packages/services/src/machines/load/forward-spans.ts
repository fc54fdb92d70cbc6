/** The spans of the calls that a node passes on to another. */

import { type MachineTarget, type Tracer } from '@gaios/handles/internal';
import type { CallRequest, NodeRequest, NodeService } from '../requests.ts';

export type Call = CallRequest<'command' | 'view'>;

export const isCall = (request: NodeRequest): request is Call =>
  request.kind === 'command' || request.kind === 'view';

export const attributesOf = ({ groupIdx, smId }: MachineTarget, nodeId: number): Record<string, number> => ({
  'gaios.sm_id': smId,
  'gaios.group': groupIdx,
  'gaios.node': nodeId,
});

/** Gives a span to each call that this node passes on to another. */
export const withForwardSpans = (
  router: NodeService,
  tracer: Tracer,
  { nodeId, serves }: { readonly nodeId: number; readonly serves: (groupIdx: number) => boolean },
): NodeService => ({
  request: (request, options) => {
    const asked = request as NodeRequest;
    if (!isCall(asked) || serves(asked.groupIdx)) return router.request(request, options);
    const attributes = attributesOf(asked, nodeId);
    const span = tracer.continue(asked.traceparent, 'forward', { kind: 'server', attributes });
    const traceparent = span.traceparent ?? asked.traceparent;
    return span.follow(router.request({ ...request, traceparent }, options));
  },
});
