/**
 * Sends the messages of a group, and adds the group's index and incarnation to them. It also answers peers on behalf of
 * a group that has stopped.
 */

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

  add(to: number, historyId: number, message: Message): void {
    const groupIdx = this.#groupIdx;
    const life = this.#life;
    const { driver, liveness } = this.#shared;
    if (message.kind === 'SendNewValue')
      driver.outbox.add(to, { groupIdx, life, historyId, seenMs: liveness.seen.ms, message });
    else
      driver.outbox.add(
        to,
        life === 0 ? { groupIdx, historyId, message } : { groupIdx, life, historyId, message },
      );
  }

  /**
   * Sends only the `Release` messages among the last messages of a replica that ends. They tell the peers that it has
   * stopped leading.
   */
  releases(sends: readonly Send[]): void {
    const { driver, self } = this.#shared;
    for (const { to, historyId, message } of sends) {
      if (message.kind !== 'Release' || to === self.nodeId) continue;
      this.add(to, historyId, message);
      driver.begin();
    }
  }

  answerStopped({ nodeId }: Speaker, message: Message, view: ReplicaView): void {
    const { driver, self } = this.#shared;
    const answer = stoppedAnswer(self, view, message);
    if (answer === undefined) return;
    this.add(nodeId, view.historyId, answer);
    driver.begin();
  }
}

/**
 * Returns the answer of a group that has stopped on this node or left it, or undefined if the message needs none. Its
 * replica will never send again, so it leads at no ballot and serves no reads. A peer that takes it for the leader is
 * told so. Otherwise the peer would follow it, or stay bound to it, for as long as this node runs.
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

/** Copies the `origin` of a relayed message into its answer, so that the answer goes back through the same relay. */
const originOf = ({ origin }: { readonly origin?: number | undefined }): { readonly origin?: number } =>
  origin === undefined ? {} : { origin };
