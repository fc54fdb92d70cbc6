/**
 * Messages between nodes about who should lead a group, sent with the option `balanceMasters` (packages/engine,
 * leadership/balancer.ts).
 */

export interface LeadMessageMap {
  /**
   * Asks the leader of a group to hand leadership over to the sender. If no answer comes, the sender may ask again
   * later.
   */
  AskToLead: {
    readonly groupIdx: number;
    /** The sender's `masterPriority` for this group. */
    readonly priority: number;
  };
  /** Refuses `AskToLead`. The asking node does not ask again as long as this leader leads. */
  RefuseToYield: { readonly groupIdx: number };
  /**
   * Says that a user has transferred the leadership of the group to the receiver. The receiver must therefore refuse
   * `AskToLead` for that group.
   */
  GivenByUser: { readonly groupIdx: number };
}

export type LeadMessageKind = keyof LeadMessageMap;
export type LeadMessageOf<K extends LeadMessageKind> = { readonly kind: K } & LeadMessageMap[K];
export type LeadMessage = { [K in LeadMessageKind]: LeadMessageOf<K> }[LeadMessageKind];
