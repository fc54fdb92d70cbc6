/** Sends the messages of a group, with its index and incarnation, and answers for it after it has stopped. */

import type { Identity } from '@gaios/sm-base';
import { ballotNode, type Message, type ReplicaView, type Send, type Speaker } from '@gaios/core';
import type { GroupShared } from './types.ts';

export class GroupSender {
  readonly #groupIdx: number;
  readonly #life: number;
  readonly #shared: GroupShared;

  constructor(groupIdx: number, life: number, shared: GroupShared) {
    this.#groupIdx = groupIdx;
    this.#life = life;
    this.#shared = shared;
  }

  add(to: number, gid: number, message: Message): void {
    const groupIdx = this.#groupIdx;
    const life = this.#life;
    const { driver, liveness } = this.#shared;
    if (message.kind === 'SendNewValue')
      driver.outbox.add(to, { groupIdx, life, gid, seenMs: liveness.seen.ms, message });
    else driver.outbox.add(to, life === 0 ? { groupIdx, gid, message } : { groupIdx, life, gid, message });
  }

  /** Sends the last messages of a replica that ends, which say that it no longer leads. */
  releases(sends: readonly Send[]): void {
    const { driver, self } = this.#shared;
    for (const { to, gid, message } of sends) {
      if (message.kind !== 'Release' || to === self.nodeId) continue;
      this.add(to, gid, message);
      driver.begin();
    }
  }

  answerStopped({ nodeId }: Speaker, message: Message, view: ReplicaView): void {
    const { driver, self } = this.#shared;
    const answer = stoppedAnswer(self, view, message);
    if (answer === undefined) return;
    this.add(nodeId, view.gid, answer);
    driver.begin();
  }
}

/**
 * The answers of a group that has stopped on this node or left it. Its replica is silent for good, so it leads at no
 * ballot and serves no reads. Nodes that ask whether it leads get an answer, so that none follows it or stays bound to
 * it while this node is still running.
 */
export const stoppedAnswer = (
  self: Identity,
  { ballot }: Pick<ReplicaView, 'ballot'>,
  message: Message,
): Message | undefined => {
  if (message.kind === 'RefusedFor' && ballotNode(message.ballot) === self.nodeId) {
    return { kind: 'Release', ballot: message.ballot };
  }
  if (message.kind === 'AskForReadIndex') {
    const { boot, requestId } = message;
    return { kind: 'ReadIndex', boot, requestId, instanceId: 0, ...originOf(message) };
  }
  if (message.kind !== 'SendNewValue') return undefined;
  const { boot } = message;
  const verdict = { verdict: 'not-leader', expected: 0, leader: 0, ballot } as const;
  return { kind: 'SendNewValueReply', boot, ...verdict, ...originOf(message) };
};

/** The answer to a relayed message goes back through the same relay. */
const originOf = ({ origin }: { readonly origin?: number | undefined }): { readonly origin?: number } =>
  origin === undefined ? {} : { origin };
