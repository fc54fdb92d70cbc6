/** Sends the messages of a group, with its index and life, and answers for it after it has stopped. */

import type { Identity } from '@gaios/sm-base';
import type { Message, ReplicaView, Send, Speaker } from '@gaios/core';
import type { Driver } from '../driver/driver.ts';
import type { GroupBootstrap } from '../recovery/bootstrap.ts';
import { stoppedAnswer } from './stopped-answers.ts';

export interface GroupSenderParts {
  readonly groupIdx: number;
  readonly birth: GroupBootstrap;
  readonly self: Identity;
  readonly driver: Driver;
}

export class GroupSender {
  readonly #parts: GroupSenderParts;

  constructor(parts: GroupSenderParts) {
    this.#parts = parts;
  }

  add(to: number, gid: number, message: Message): void {
    const { groupIdx, birth, driver } = this.#parts;
    driver.outbox.add(
      to,
      birth.life === 0 ? { groupIdx, gid, message } : { groupIdx, life: birth.life, gid, message },
    );
  }

  /** Sends the last messages of a replica that ends, which say that it no longer leads. */
  releases(sends: readonly Send[]): void {
    const { driver, self } = this.#parts;
    for (const { to, gid, message } of sends) {
      if (message.kind !== 'Release' || to === self.nodeId) continue;
      this.add(to, gid, message);
      driver.begin();
    }
  }

  answerStopped({ nodeId }: Speaker, message: Message, view: ReplicaView): void {
    const { driver, self } = this.#parts;
    const answer = stoppedAnswer(self, view, message);
    if (answer === undefined) return;
    this.add(nodeId, view.gid, answer);
    driver.begin();
  }
}
