/** The error codes of this package. After a change, run `npm run error-codes` (CONTRIBUTING.md, "An error code"). */

export const errorCodes = {
  // Clients
  /**
   * The node did not accept the token. It is missing, wrong or expired.
   *
   * What to do: Pass a valid `token`. If your tokens expire, pass a function that returns a fresh one
   * (docs/clients.md).
   */
  UNAUTHENTICATED: 'the token is missing or wrong',
  /**
   * Something answers at the address, but the connection was refused. The cluster, protocol version, certificate,
   * origin or path does not match.
   *
   * What to do: Correct what the message names, and check that the address is the node's port for clients. Retrying
   * will not help.
   */
  CONNECTION_REFUSED: 'the node and the client do not accept each other',
} as const;
