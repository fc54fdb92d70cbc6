/** Tells a peer the sender's `masterPriority` (packages/engine, leadership/priorities.ts). Replaces the last such message. */
export interface PrioritiesMessage {
  readonly kind: 'Priorities';
  /** The priority in all groups that are not listed. */
  readonly priority: number;
  readonly groups: readonly { readonly groupIdx: number; readonly priority: number }[];
}
