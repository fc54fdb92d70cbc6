/**
 * What two nodes tell each other about the link between them (docs/internals/subsystems.md, "Narrow links").
 */

/** Flow control, since 0.8.0. `isAlive`: the sender sends heartbeats and hears the receiver, so this is a sign of life. */
export interface FlowMessageMap {
  /** Asks for an `Ack`. It follows the values on its channel, so the answer shows that they are no longer on their way. */
  Mark: { readonly id: number; readonly isAlive: boolean };
  Ack: { readonly id: number; readonly isAlive: boolean };
  /** A part of a large payload, and a mark. The sender is done with all payloads before `oldestId`. */
  Fragment: {
    readonly id: number;
    readonly isAlive: boolean;
    readonly payloadId: number;
    readonly oldestId: number;
    readonly offset: number;
    readonly totalBytes: number;
    readonly data: Uint8Array;
  };
  /** The sender has values under way in these lanes (packages/engine, links/lanes.ts). */
  Backlog: { readonly lanes: readonly number[] };
}

export type FlowMessageOf<K extends keyof FlowMessageMap> = { readonly kind: K } & FlowMessageMap[K];
export type FlowMessage = { [K in keyof FlowMessageMap]: FlowMessageOf<K> }[keyof FlowMessageMap];

/** Sent to a peer whose link to the sender loses packets (packages/engine, peers/link-loss.ts). */
export interface SteadyLinksMessage {
  readonly kind: 'SteadyLinks';
  /** The nodes that the sender reaches without loss. */
  readonly nodeIds: readonly number[];
}
