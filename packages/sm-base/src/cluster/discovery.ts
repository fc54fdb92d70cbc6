/** What a node with the option `discover` needs besides the ports of ports.ts, before it has an id and afterwards. */

import type { LogStorage } from '../ports.ts';

/** Questions between processes that need not be members. Both sides prove the cluster's name and credentials. */
export interface DiscoveryNetwork {
  /** The IP addresses of a host, of one family. Rejects if there are none. */
  resolve(host: string): Promise<readonly string[]>;
  /** The targets of a name's SRV records, as host:port. Rejects if there are none. */
  resolveSrv(name: string): Promise<readonly string[]>;
  /** Whether an interface of this computer has this IP address. */
  isOwn(ip: string): boolean;
  /** The IP address from which this computer would reach that one. Undefined if there is no route. */
  sourceFor(ip: string): Promise<string | undefined>;
  /**
   * Opens the port for peers, which the transport takes over when it starts, and closes when it closes. Rejects as
   * `Transport.start` does, and may then be called with another address. `facts.code` is EADDRINUSE if the address is
   * one of this computer.
   */
  listen(address: string, answer: (question: string) => string): Promise<void>;
  /**
   * Resolves with the answer, or with undefined if a node answers that runs without `discover`. Rejects with an error
   * whose message says why there is no answer.
   */
  ask(address: string, question: string, timeoutMs: number): Promise<string | undefined>;
}

export interface DiscoveryOptions {
  /** The addresses in the option `discover`. A certificate for one of their hosts stands for any node. */
  readonly shared: readonly string[];
  /** The option `address`. */
  readonly address: string | undefined;
  readonly nodeId: NodeFolder['nodeId'];
}

/** The key of the method by which the default transport gives its `DiscoveryNetwork`. */
export const OPEN_DISCOVERY: unique symbol = Symbol('gaios.openDiscovery');

/** A data folder whose node may not be known yet. */
export interface NodeFolder {
  /** The node whose disk is in the folder. Undefined if there is no disk, or if it is about to be set aside. */
  nodeId(): number | undefined;
  /** Whether the folder keeps a disk that was set aside, or is about to be. */
  hasSetAside(): boolean;
  /** Whether an empty node on this folder has waited for a cluster that exists. `noteMet` makes that true for good. */
  hasMet(): boolean;
  noteMet(): void;
  open(nodeId: number): Promise<LogStorage>;
  /** Takes the disk that `build` makes below a new folder, and whose path it gives. After a crash, all of it is there, or none. */
  fill?(build: (workplace: string) => Promise<string>): Promise<void>;
  /** `nodeId` may lock the folder. This ends the lock, and so does `open`. */
  release?(): void;
}

export interface DiscoveryPorts {
  readonly network: DiscoveryNetwork;
  readonly folder: NodeFolder;
  /** Calls `handOver` when the platform asks the process to stop. Returns the function that ends this. */
  readonly onStop: (handOver: () => Promise<void>) => () => void;
}

/** The address on record for a member whose address another node has taken. Nobody dials a host in `.invalid` (RFC 6761). */
export const vacatedAddress = (nodeId: number): string => `gone.invalid:${nodeId}`;

/** The longest sentence that the nodes of such a cluster send each other. */
export const SENTENCE_LENGTH_MAX = 1_000;
