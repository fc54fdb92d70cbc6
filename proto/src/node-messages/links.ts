/**
 * What two nodes tell each other about the link between them (packages/engine/README.md, "Narrow links").
 */

/** Flow control. `isAlive`: the sender sends heartbeats and hears the receiver, so this is a sign of life. */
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

/** Sent to a peer whose link to the sender loses packets (packages/engine, links/link-loss.ts). */
export interface SteadyLinksMessage {
  readonly kind: 'SteadyLinks';
  /** The nodes that the sender reaches without loss. */
  readonly nodeIds: readonly number[];
}

/** Whether other voters have faster links than a leader (packages/engine, links/link-comparison.ts). */
export interface ProbeMessageMap {
  /**
   * The sender's links are full at this rate, all together. It asks the receiver to probe its links to these nodes. A
   * rate of zero says that the sender's links to all the nodes that it asks are stuck.
   */
  AskForProbe: { readonly bytesPerSecond: number; readonly nodeIds: readonly number[] };
  /** The nodes to which the sender's links are faster. */
  ProbeResult: { readonly nodeIds: readonly number[] };
  /** Fills a link during a probe. The receiver ignores it. */
  Padding: { readonly data: Uint8Array };
}

export type ProbeMessage = {
  [K in keyof ProbeMessageMap]: { readonly kind: K } & ProbeMessageMap[K];
}[keyof ProbeMessageMap];
