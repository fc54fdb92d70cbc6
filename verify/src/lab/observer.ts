/**
 * Callbacks for everything that happens in the laboratory. The trace of a scenario (transcript/trace.ts) is written from
 * them.
 */

import type { ReplicaEvent, Send, Speaker, Message, Write } from '@gaios/core';

export interface LabObserver {
  /** A node receives a message from another node. */
  received(nodeId: number, from: Speaker, message: Message): void;
  /** A write is handed to the disk. */
  wrote(nodeId: number, write: Write): void;
  /** A write has become durable. */
  durable(nodeId: number, write: Write): void;
  /** A node sends a message, possibly to itself. */
  sent(nodeId: number, send: Send): void;
  /** `ran`: the operations of the instance that users' machines executed. */
  executed(nodeId: number, instanceId: number, value: Uint8Array, ran: readonly string[]): void;
  event(nodeId: number, event: ReplicaEvent): void;
  readAnswered(nodeId: number, readId: number, instanceId: number): void;
  restarted(nodeId: number): void;
}
