/**
 * Calls of machines that a node passes to one that runs their group (docs/membership.md). The bodies are encoded and
 * checked by packages/services/src/machines/forward-codec.ts.
 */

interface Seen {
  /** The latest agreed time that the sender has seen in any group. */
  readonly seenMs?: number | undefined;
}

export interface ForwardMessageMap {
  /** `timeoutMs`: how long the receiver may try. */
  ForwardedRequest: Seen & { readonly id: number; readonly timeoutMs: number; readonly body: Uint8Array };
  ForwardedAnswer: Seen & {
    readonly id: number;
    /** The leader of the group; 0: none is known. */
    readonly leader: number;
    readonly isError: boolean;
    readonly body: Uint8Array;
  };
}

export type ForwardMessageKind = keyof ForwardMessageMap;
export type ForwardMessageOf<K extends ForwardMessageKind> = { readonly kind: K } & ForwardMessageMap[K];
export type ForwardMessage = { [K in ForwardMessageKind]: ForwardMessageOf<K> }[ForwardMessageKind];
