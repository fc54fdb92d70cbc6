/** Tells a peer where the sender serves clients, so that it can pass that on to its own (docs/clients.md). */
export interface ClientUrlMessage {
  readonly kind: 'ClientUrl';
  readonly url: string;
}
