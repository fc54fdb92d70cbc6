/** Something that a node has, and that must go when the cluster is quiet. */
export interface Leftover {
  /** What it is, in words that stay the same while it lasts. */
  readonly what: string;
  /** Tells it from a later one of the same description. */
  readonly identity?: object;
  /** A node that never comes to rest may need it all the time. */
  readonly mayServeWork?: true;
  /** It is the hold for the receiver of a checkpoint, which may last longer than all others. */
  readonly isForReceiver?: boolean;
  /** What else helps to find its cause. */
  readonly detail?: string;
}
