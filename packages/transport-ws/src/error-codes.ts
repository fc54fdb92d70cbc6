/** The error codes of this package. After a change, run `npm run error-codes` (CONTRIBUTING.md, "An error code"). */

export const errorCodes = {
  // Network
  /**
   * The node cannot listen on an address. Usually the port is in use, or the host is not this computer.
   *
   * What to do: Stop the process that uses the port, or choose another port. Behind NAT or in a container, set
   * `listenAddress`.
   */
  TRANSPORT_ADDRESS: 'the address cannot be used',
  /**
   * The node has neither `secret` nor `tls`. That works only on loopback, and only if the node can keep its cookie in the
   * home folder or the temporary folder.
   *
   * What to do: Give all nodes the same `secret`, or set up `tls` (docs/security.md).
   */
  TRANSPORT_INSECURE: 'listening beyond loopback requires a secret or TLS',
} as const;
