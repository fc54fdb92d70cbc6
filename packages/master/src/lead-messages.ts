/**
 * Messages between nodes about who should lead a group, sent with the option `balanceMasters` (packages/engine,
 * leadership/balancer.ts).
 */

export interface LeadMessageMap {
  /** Asks the leader of a group to hand it over to the sender. No answer means: perhaps later. */
  AskToLead: {
    readonly groupIdx: number;
    /** The sender's `masterPriority` for this group. */
    readonly priority: number;
  };
  /** Refuses `AskToLead`. The asking node does not ask again as long as this leader leads. */
  RefuseToYield: { readonly groupIdx: number };
  /** A user has transferred the group to the receiver, which must not yield it to nodes that ask for it. */
  GivenByUser: { readonly groupIdx: number };
}

export type LeadMessageKind = keyof LeadMessageMap;
export type LeadMessageOf<K extends LeadMessageKind> = { readonly kind: K } & LeadMessageMap[K];
export type LeadMessage = { [K in LeadMessageKind]: LeadMessageOf<K> }[LeadMessageKind];
