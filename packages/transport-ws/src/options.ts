/** All numeric options of the transport with their limits and defaults, and the check of all options. */

import {
  GaiosError,
  parseAddress,
  type PeerAddress,
  type Clock,
  type Logger,
  type Metrics,
  type Random,
} from '@gaios/sm-base';
import { isLoopbackHost } from './loopback.ts';

export interface TransportPorts {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger?: Logger;
  readonly metrics?: Metrics;
}

export interface OptionRow {
  readonly byDefault: number;
  readonly min: number;
  readonly max: number;
  readonly unit: 'ms' | 'bytes' | 'count';
  readonly reason: string;
}

const kib = 1024;
const mib = 1024 * kib;

/** Limits and defaults. The option `tuning` overrides the defaults. */
export const transportOptionRows = {
  handshakeTimeoutMs: {
    byDefault: 5_000,
    min: 50,
    max: 120_000,
    unit: 'ms',
    reason: 'How long a new connection between nodes may take to open and authenticate.',
  },
  handshakeBytesMax: {
    byDefault: 8 * kib,
    min: 2 * kib,
    max: 64 * kib,
    unit: 'bytes',
    reason:
      'the hello of a node has up to 3 KiB; a stranger can make us hold this much and one read of a socket',
  },
  handshakesMax: {
    byDefault: 64,
    min: 2,
    max: 4_096,
    unit: 'count',
    reason:
      'limit for incoming connections that are not authenticated yet; one more closes the oldest of them',
  },
  connectionsMax: {
    byDefault: 1_024,
    min: 8,
    max: 65_536,
    unit: 'count',
    reason:
      'limit for all incoming sockets: two for each peer, and others, the oldest of which makes room for a new one',
  },
  dialStaggerMs: {
    byDefault: 100,
    min: 0,
    max: 10_000,
    unit: 'ms',
    reason:
      'How much later the node with the higher id dials, so that two nodes usually open only one connection.',
  },
  lookupWaitMs: {
    byDefault: 100,
    min: 0,
    max: 120_000,
    unit: 'ms',
    reason: 'If a DNS lookup takes longer than this, the node dials the last good address of the host.',
  },
  connectRetryMs: {
    byDefault: 200,
    min: 10,
    max: 120_000,
    unit: 'ms',
    reason: 'How often a node starts a new TCP connection while a peer does not answer.',
  },
  backoffMinMs: {
    byDefault: 50,
    min: 1,
    max: 60_000,
    unit: 'ms',
    reason: 'How long a node first waits before it dials a peer again. The wait doubles each time.',
  },
  backoffMaxMs: {
    byDefault: 2_000,
    min: 1,
    max: 600_000,
    unit: 'ms',
    reason: 'The longest wait before a node dials a peer again.',
  },
  refusedRetryMs: {
    byDefault: 10_000,
    min: 1,
    max: 3_600_000,
    unit: 'ms',
    reason: 'How long a node waits before it dials a peer that has refused it.',
  },
  settleMs: {
    byDefault: 1_000,
    min: 1,
    max: 60_000,
    unit: 'ms',
    reason:
      'If two nodes dial each other at once, one connection is closed. The other connection must be up within this time.',
  },
  pingIntervalMs: {
    byDefault: 2_000,
    min: 20,
    max: 600_000,
    unit: 'ms',
    reason: 'How often a node pings its peers, to find those that vanished without closing the connection.',
  },
  redialAfterMs: {
    byDefault: 1_000,
    min: 40,
    max: 3_600_000,
    unit: 'ms',
    reason:
      'If a peer is silent for this long, the node dials it again. The old connection stays until the new one is up.',
  },
  silenceMaxMs: {
    byDefault: 8_000,
    min: 40,
    max: 3_600_000,
    unit: 'ms',
    reason:
      'A connection is closed if nothing arrives on it for this long. It must be at least two ping intervals.',
  },
  probeMs: {
    byDefault: 1_000,
    min: 10,
    max: 60_000,
    unit: 'ms',
    reason:
      'If a second process claims a node id, the first process must answer a ping within this time, or it counts as dead.',
  },
  consensusPayloadBytesMax: {
    byDefault: 4 * mib,
    min: kib,
    max: 64 * mib,
    unit: 'bytes',
    reason:
      'each payload is one frame here; larger ones would delay heartbeats and belong on the bulk channel',
  },
  bulkPayloadBytesMax: {
    byDefault: 64 * mib,
    min: kib,
    max: 1024 * mib,
    unit: 'bytes',
    reason:
      'fits a framed value of 50 MiB in large-value mode; the receiver allocates the size of the payload',
  },
  chunkBytes: {
    byDefault: 256 * kib,
    min: kib,
    max: 4 * mib,
    unit: 'bytes',
    reason:
      'a chunk is well below a millisecond of work, and other sockets get their turn between two chunks',
  },
  consensusQueueBytesMax: {
    byDefault: 8 * mib,
    min: kib,
    max: 1024 * mib,
    unit: 'bytes',
    reason:
      'about how far a slow peer may lag; beyond this the oldest payloads are dropped, which Paxos tolerates',
  },
  bulkQueueBytesMax: {
    byDefault: 128 * mib,
    min: kib,
    max: 4096 * mib,
    unit: 'bytes',
    reason: 'fits two of the largest payloads; beyond this the newest are dropped',
  },
  downQueueBytesMax: {
    byDefault: mib,
    min: 0,
    max: 1024 * mib,
    unit: 'bytes',
    reason:
      'per channel without a connection: enough to start with, but no pile of stale messages for a dead peer',
  },
  queuePayloadsMax: {
    byDefault: 16_384,
    min: 1,
    max: 1_048_576,
    unit: 'count',
    reason: 'limits the queues even if payloads are tiny',
  },
  downQueuePayloadsMax: {
    byDefault: 1_024,
    min: 1,
    max: 1_048_576,
    unit: 'count',
    reason:
      'per channel without a connection: a tiny payload may keep 8 KiB of memory that it shares with others, so during a long outage its bytes alone are no limit',
  },
  urgentQueueMax: {
    byDefault: 16,
    min: 1,
    max: 1_024,
    unit: 'count',
    reason: 'limit for heartbeats that wait for a full socket; only the newest are useful',
  },
  socketBytesMax: {
    byDefault: 512 * kib,
    min: 64 * kib,
    max: 64 * mib,
    unit: 'bytes',
    reason: 'limit for bytes that wait in the socket; small, since urgent payloads cannot overtake them',
  },
  flushMs: {
    byDefault: 1_000,
    min: 0,
    max: 60_000,
    unit: 'ms',
    reason: 'How long a node that is closing tries to send its queued messages.',
  },
  bootsRememberedMax: {
    byDefault: 16,
    min: 1,
    max: 1_024,
    unit: 'count',
    reason: 'number of disks per node id whose highest boot is remembered; nodes rarely get a new disk',
  },
} as const satisfies Record<string, OptionRow>;

export type TransportOptionName = keyof typeof transportOptionRows;
export type TransportTuning = { readonly [name in TransportOptionName]: number };

export interface TransportTls {
  /** PEM texts. The peers' certificates must be signed by `ca`, and must name their nodes as `namesNode` requires. */
  readonly ca: string | Buffer;
  readonly cert: string | Buffer;
  readonly key: string | Buffer;
}

export interface TransportOptions {
  /** 1 to 128 characters; the same on every node. */
  readonly clusterName: string;
  /** `host:port` to listen on. With port 0, the system chooses one. */
  readonly listenAddress: string;
  /**
   * Returns a more specific reason why a node is not among the peers, if one is known. The refused node is told that
   * reason.
   */
  readonly whyUnknown?: (peer: { readonly nodeId: number; readonly storageId: string }) => string | undefined;
  /** The nodes that may connect. An entry for this node itself is ignored. */
  readonly peers: readonly PeerAddress[];
  /**
   * The secret that all nodes share, of at least 16 bytes. If it is a list, each of the secrets is accepted, and a dial
   * tries them in turn. Without `secret` and `tls`, the user's cookie file is the secret, and only loopback addresses
   * are allowed.
   */
  readonly secret?: string | Uint8Array | readonly (string | Uint8Array)[];
  readonly tls?: TransportTls;
  /**
   * If this is true and both `secret` and `tls` are set, a peer needs only one of the two. A dial then uses the secret
   * only if the peer has no certificate.
   */
  readonly acceptsEither?: boolean;
  readonly tuning?: Readonly<Partial<Record<TransportOptionName, number>>>;
}

export const secretBytesMin = 16;
const clusterNameMax = 128;
/** Node ids have 16 bits. */
export const nodeIdMax = 65_535;

/**
 * Validates the options, and returns the tuning with its defaults filled in. @throws GaiosError INVALID_OPTIONS with
 * all violations in `facts.violations`
 */
export function checkOptions(options: TransportOptions): TransportTuning {
  const violations = [...basicViolations(options), ...peerViolations(options.peers)];
  const tuning: Record<string, number> = {};
  for (const [name, row] of Object.entries<OptionRow>(transportOptionRows)) {
    const value = options.tuning?.[name as TransportOptionName] ?? row.byDefault;
    tuning[name] = value;
    if (!Number.isSafeInteger(value) || value < row.min || value > row.max) {
      violations.push(`${name} is ${value}, must be an integer from ${row.min} to ${row.max} (${row.unit})`);
    }
  }
  for (const name of Object.keys(options.tuning ?? {})) {
    if (!(name in transportOptionRows)) violations.push(`${name} is not an option of the transport`);
  }
  if (violations.length > 0)
    throw new GaiosError('INVALID_OPTIONS', violations.join('; '), { facts: { violations } });
  return tuning as TransportTuning;
}

/** Without a secret and TLS, only loopback addresses are allowed. @throws GaiosError TRANSPORT_INSECURE */
export function checkSecure(options: TransportOptions): void {
  if (isSecured(options)) return;
  const exposed = [options.listenAddress, ...options.peers.map((peer) => peer.address)].filter(
    (address) => !isLoopbackHost(parseAddress(address)?.host ?? ''),
  );
  if (exposed.length === 0) return;
  throw new GaiosError(
    'TRANSPORT_INSECURE',
    `${[...new Set(exposed)].join(', ')}: not on loopback, and there is neither a secret nor TLS`,
    { facts: { addresses: exposed } },
  );
}

export function isSecured(options: TransportOptions): boolean {
  return options.secret !== undefined || options.tls !== undefined;
}

function basicViolations(options: TransportOptions): string[] {
  const violations: string[] = [];
  const { clusterName, listenAddress, secret, tls, acceptsEither } = options;
  if (clusterName.length === 0 || clusterName.length > clusterNameMax) {
    violations.push(`clusterName has ${clusterName.length} characters, must have 1 to ${clusterNameMax}`);
  }
  if (!parseAddress(listenAddress)) violations.push(`listenAddress "${listenAddress}" is not host:port`);
  const lengths = [secret ?? []].flat().map((each) => Buffer.byteLength(each));
  if (secret !== undefined && lengths.length === 0) violations.push('secret is an empty list');
  for (const length of lengths.filter((each) => each < secretBytesMin))
    violations.push(`secret has ${length} bytes, must have at least ${secretBytesMin}`);
  if (acceptsEither === true && (secret === undefined || tls === undefined))
    violations.push('acceptsEither needs both secret and tls');
  return violations;
}

/** Everything that is wrong with a list of peers. */
export function peerViolations(peers: readonly PeerAddress[]): string[] {
  const violations: string[] = [];
  const seen = new Set<number>();
  for (const { nodeId, address } of peers) {
    if (!Number.isInteger(nodeId) || nodeId < 1 || nodeId > nodeIdMax) {
      violations.push(`node id ${nodeId} is not an integer from 1 to ${nodeIdMax}`);
    }
    if (seen.has(nodeId)) violations.push(`node id ${nodeId} is named twice`);
    seen.add(nodeId);
    if (!parseAddress(address)) violations.push(`address "${address}" of node ${nodeId} is not host:port`);
  }
  return violations;
}
