/** Sent to a peer whose link to the sender loses packets (packages/engine, peers/link-loss.ts). */
export interface SteadyLinksMessage {
  readonly kind: 'SteadyLinks';
  /** The nodes that the sender reaches without loss. */
  readonly nodeIds: readonly number[];
}
