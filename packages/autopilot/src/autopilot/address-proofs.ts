/**
 * Calls back the peers that advertise another address than the recorded one. A peer that has dialled this node is up,
 * whatever it advertises. So without a call back, a wrong address would show only when that connection breaks.
 */

import { printable, type Identity } from '@gaios/sm-base';
import type { Reply } from '../discovery/discovery.ts';

interface Proof {
  readonly peer: Identity;
  readonly address: string;
  isProven: boolean;
  isAsking: boolean;
  askedMs: number;
  failures: number;
  problem?: string;
}

/** After this many calls have failed, people are told. */
const FAILURES_SHOWN = 3;

export class AddressProofs {
  readonly #ask: (address: string) => Promise<Reply>;
  readonly #intervalMs: number;
  readonly #proofs = new Map<number, Proof>();

  constructor(ask: (address: string) => Promise<Reply>, intervalMs: number) {
    this.#ask = ask;
    this.#intervalMs = intervalMs;
  }

  get lines(): string[] {
    return [...this.#proofs.values()]
      .filter(({ isProven, failures }) => !isProven && failures >= FAILURES_SHOWN)
      .map(({ peer, address, problem }) =>
        printable(
          `node ${peer.nodeId} advertises ${address}, but this node does not reach it there (${problem}). If that address is wrong, set the option \`address\` on node ${peer.nodeId}`,
        ),
      );
  }

  has(nodeId: number, address: string): boolean {
    const proof = this.#proofs.get(nodeId);
    return proof?.address === address && proof.isProven;
  }

  /** Every node calls, and not only the leader of group 0, since the leader needs a proof of its own address, too. */
  check(peer: Identity, address: string, nowMs: number): void {
    let proof = this.#proofs.get(peer.nodeId);
    if (
      proof?.address !== address ||
      proof.peer.storageId !== peer.storageId ||
      proof.peer.boot !== peer.boot
    ) {
      proof = { peer, address, isProven: false, isAsking: false, askedMs: -Infinity, failures: 0 };
      this.#proofs.set(peer.nodeId, proof);
    }
    if (proof.isProven || proof.isAsking || nowMs < proof.askedMs + this.#intervalMs) return;
    proof.askedMs = nowMs;
    void this.#call(proof);
  }

  /** Forgets all other peers. */
  keep(isKept: (nodeId: number) => boolean): void {
    for (const nodeId of this.#proofs.keys()) if (!isKept(nodeId)) this.#proofs.delete(nodeId);
  }

  async #call(proof: Proof): Promise<void> {
    proof.isAsking = true;
    const { answer, problem = 'another node answers there' } = await this.#ask(proof.address);
    proof.isAsking = false;
    proof.isProven = answer?.member?.storageId === proof.peer.storageId;
    if (proof.isProven) return;
    proof.failures++;
    proof.problem = problem;
  }
}
