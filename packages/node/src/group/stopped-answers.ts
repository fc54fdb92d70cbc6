/**
 * The answers of a group that has stopped on this node or left it. Its replica is silent for good, so it leads at no
 * ballot and serves no reads. Nodes that ask whether it leads get an answer, so that none follows it or stays bound to
 * it while this node is still running.
 */

import type { Identity } from '@gaios/sm-base';
import { ballotNode, type Message, type ReplicaView } from '@gaios/core';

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
