/** The two forms of the option `tls`. */

export interface TlsOptions {
  /**
   * PEM texts. `ca` must have signed the certificates of all peers. Each certificate names its node as
   * `URI:gaios://node/<nodeId>`, or by the host of its address (docs/security.md).
   */
  readonly ca: string | Buffer;
  readonly cert: string | Buffer;
  readonly key: string | Buffer;
}

/** Paths of the PEM files. The node reads them again while it runs, and uses what has changed (docs/security.md). */
export interface TlsFiles {
  readonly caFile: string;
  readonly certFile: string;
  readonly keyFile: string;
}
