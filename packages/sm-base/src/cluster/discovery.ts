/**
 * The further ports that a node with the option `discover` needs, in addition to those of ports.ts. It uses them both
 * before and after it has a node id.
 */

import type { LogStorage } from '../ports.ts';

/**
 * The network for discovery, over which processes that need not be members ask each other questions. Both sides prove
 * that they have the cluster's name and credentials.
 */
export interface DiscoveryNetwork {
  /** The IP addresses of a host, of one family. Rejects if there are none. */
  resolve(host: string): Promise<readonly string[]>;
  /** The targets of a name's SRV records, as host:port. Rejects if there are none. */
  resolveSrv(name: string): Promise<readonly string[]>;
  /** Whether an interface of this computer has this IP address. */
  isOwn(ip: string): boolean;
  /** The local IP address from which this computer would reach `ip`. Undefined if there is no route. */
  sourceFor(ip: string): Promise<string | undefined>;
  /**
   * Opens the port for peers, and answers questions on it. The transport later takes the port over, and closes it when
   * the transport closes. Rejects as `Transport.start` does, and may then be called with another address. `facts.code`
   * is EADDRINUSE if the address belongs to this computer but is taken.
   */
  listen(address: string, answer: (question: string) => string): Promise<void>;
  /**
   * Asks the process at this address a question, and resolves with the answer. Resolves with undefined if the node
   * there runs without `discover`. Rejects with an error whose message says why there is no answer.
   */
  ask(address: string, question: string, timeoutMs: number): Promise<string | undefined>;
}

export interface DiscoveryOptions {
  /** The addresses in the option `discover`. A certificate for one of their hosts is accepted for any node id. */
  readonly shared: readonly string[];
  /** The option `address`. */
  readonly address: string | undefined;
  readonly nodeId: NodeFolder['nodeId'];
}

/** The key of the method by which the default transport gives its `DiscoveryNetwork`. */
export const OPEN_DISCOVERY: unique symbol = Symbol('gaios.openDiscovery');

/** A data folder for which the node id may not be known yet. */
export interface NodeFolder {
  /**
   * The id of the node whose disk is in the folder. Undefined if there is no disk, or if the disk is about to be set
   * aside.
   */
  nodeId(): number | undefined;
  /** Whether the folder keeps a disk that was set aside, or a disk that is about to be set aside. */
  hasSetAside(): boolean;
  /**
   * Whether an empty node on this folder has ever met an existing cluster, and so must not bootstrap a new one.
   * `noteMet` records that permanently.
   */
  hasMet(): boolean;
  noteMet(): void;
  open(nodeId: number): Promise<LogStorage>;
  /**
   * Fills the folder with a disk that `build` creates. `build` gets a new working folder, and returns the path of the
   * disk below it. After a crash, the folder has either the whole disk or none of it.
   */
  fill?(build: (workplace: string) => Promise<string>): Promise<void>;
  /** Releases the lock that a call of `nodeId` may have taken on the folder. `open` releases it, too. */
  release?(): void;
}

export interface DiscoveryPorts {
  readonly network: DiscoveryNetwork;
  readonly folder: NodeFolder;
  /** Calls `handOver` when the platform asks the process to stop. Returns a function that removes this handler. */
  readonly onStop: (handOver: () => Promise<void>) => () => void;
}

/**
 * The placeholder address that is recorded for a member whose real address another node has taken. Nobody dials a host
 * in `.invalid` (RFC 6761).
 */
export const vacatedAddress = (nodeId: number): string => `gone.invalid:${nodeId}`;

/** The longest human-readable text that the nodes of a cluster with `discover` send each other, in characters. */
export const SENTENCE_LENGTH_MAX = 1_000;
