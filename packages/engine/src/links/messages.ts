/** The messages of flow control. */

import type { PeerPayload } from '@gaios/proto';

export type FlowMessage = Extract<PeerPayload, { kind: 'flow' }>['message'];
export type FlowMessageOf<Kind extends FlowMessage['kind']> = Extract<FlowMessage, { kind: Kind }>;
