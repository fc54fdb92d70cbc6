/**
 * Proves that the sender of a request to the admin port knows the secret of the nodes, without sending the secret. The
 * node gives a challenge, which is valid for one request to this node, for a short time:
 *
 *   GET /challenge                                    → { nodeId, challenge }
 *   POST … authorization: Gaios-HMAC-SHA256 <challenge> <proof>
 *
 * The proof is an HMAC over method, path, challenge and the hash of the body. The node does not store the challenges
 * that it gives, so nobody can make it forget one by asking for many. It recognises them by an HMAC with a key of this
 * process. It stores only used challenges until they expire, and using one takes the secret.
 *
 * A browser can make a proof, too, although it cannot encrypt with the secret. So the proof does not rely on TLS.
 */

import { createHash, createHmac, timingSafeEqual } from 'node:crypto';
import { trimSecret, type Clock, type Random } from '@gaios/sm-base';
import type { NodeOptions } from '../../api/node-types.ts';

export const PROOF_SCHEME = 'Gaios-HMAC-SHA256';

/** Long enough for a slow link and a body. A recorded request is worthless afterwards. */
const CHALLENGE_MS = 30_000;
/** As for the option `secret`. */
export const SECRET_BYTES_MIN = 16;
const CHALLENGE = /^(\d{1,15})\.([0-9a-f]{14,28})\.([0-9a-f]{64})$/;

export interface AdminRequest {
  readonly method: string;
  /** Including the query. */
  readonly path: string;
  readonly body: string | Uint8Array;
}

/** Returns the `authorization` header for a request. The challenge must come from the node that gets the request. */
export const proveRequest = (secret: string | Uint8Array, challenge: string, request: AdminRequest): string =>
  `${PROOF_SCHEME} ${challenge} ${proofOf(secret, challenge, request).toString('hex')}`;

const proofOf = (
  secret: string | Uint8Array,
  challenge: string,
  { method, path, body }: AdminRequest,
): Buffer => {
  const bodyHash = createHash('sha256').update(body).digest('hex');
  // This prefix differs from everything that the handshake between peers signs with the same secret.
  return createHmac('sha256', secret)
    .update(`gaios admin 1\n${method}\n${path}\n${challenge}\n${bodyHash}\n`)
    .digest();
};

export type ProofVerdict = 'proved' | 'absent' | 'wrong' | 'expired' | 'used';

export class ProofChecker {
  /** Each secret as it was given, and without the white space that its file may have added. */
  readonly #secrets: readonly Uint8Array[];
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #random: Random;
  readonly #key: Buffer;
  /** The used challenges and when they expire, in order of use. */
  readonly #used = new Map<string, number>();

  constructor(secret: NonNullable<NodeOptions['secret']>, clock: Pick<Clock, 'monotonicMs'>, random: Random) {
    this.#secrets = [secret].flat().flatMap((each) => {
      const bytes = Buffer.from(each);
      const trimmed = trimSecret(bytes);
      return trimmed.length < SECRET_BYTES_MIN ? [bytes] : [bytes, trimmed];
    });
    this.#clock = clock;
    this.#random = random;
    this.#key = Buffer.from(Array.from({ length: 5 }, () => this.#randomHex()).join(''), 'hex');
  }

  challenge(): string {
    const expiresMs = Math.ceil(this.#clock.monotonicMs() + CHALLENGE_MS);
    const fresh = `${expiresMs}.${this.#randomHex()}${this.#randomHex()}`;
    return `${fresh}.${this.#seal(fresh).toString('hex')}`;
  }

  check(authorization: string | undefined, request: AdminRequest): ProofVerdict {
    const [scheme = '', challenge = '', proof = '', ...more] = (authorization ?? '').split(' ');
    if (scheme.toLowerCase() !== PROOF_SCHEME.toLowerCase()) return 'absent';
    const [, expiresMs = '', drawn = '', seal = ''] = CHALLENGE.exec(challenge) ?? [];
    if (more.length > 0 || !isSame(seal, this.#seal(`${expiresMs}.${drawn}`))) return 'wrong';
    if (!this.#secrets.some((secret) => isSame(proof, proofOf(secret, challenge, request)))) return 'wrong';
    return this.#use(challenge, Number(expiresMs));
  }

  #use(challenge: string, expiresMs: number): ProofVerdict {
    const nowMs = this.#clock.monotonicMs();
    for (const [used, untilMs] of this.#used) if (untilMs <= nowMs) this.#used.delete(used);
    if (expiresMs <= nowMs) return 'expired';
    if (this.#used.has(challenge)) return 'used';
    this.#used.set(challenge, expiresMs);
    return 'proved';
  }

  #seal(fresh: string): Buffer {
    return createHmac('sha256', this.#key).update(fresh).digest();
  }

  /** 53 random bits. */
  #randomHex(): string {
    return this.#random.nextInteger().toString(16).padStart(14, '0');
  }
}

const isSame = (hex: string, expected: Buffer): boolean => {
  const given = Buffer.from(hex, 'hex');
  return given.length === expected.length && timingSafeEqual(given, expected);
};
