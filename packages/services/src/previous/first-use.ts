/**
 * Guards the first use of a command that a later Gaios has added to a recipe. The log has recorded the command when all
 * voters had it. But nodes may go back to the older Gaios until it is used, and they would stall at its entry.
 */

import { votersOf } from '@gaios/core';
import type { Definition } from '@gaios/machine';
import { GaiosError } from '@gaios/sm-base';
import type { LocalMachine } from '../machines/local-machine.ts';
import { codeFor, nodesInWords, type Survey } from '../machines/peer-code.ts';

export class FirstUse {
  readonly #machine: LocalMachine;
  /** Simultaneous calls share it. */
  #survey: Promise<Survey> | undefined;

  constructor(machine: LocalMachine) {
    this.#machine = machine;
  }

  closesWayBack(definition: Definition, command: string): boolean {
    const since = definition.find('command', command)?.since;
    return since !== undefined && since !== this.#machine.minGaiosVersion;
  }

  /**
   * The running members that lack the command. A member that is down does not count, so a quorum is enough to serve.
   * Rejects with UNAVAILABLE if a running voter has not answered.
   */
  async nodesWithout(definition: Definition, command: string): Promise<number[]> {
    const { shared, replica, facts, group } = this.#machine;
    const members = group.members.map(({ nodeId }) => nodeId);
    this.#survey ??= shared.peerCode
      .survey(replica, facts, members)
      .finally(() => (this.#survey = undefined));
    const survey = await this.#survey;
    const silent = votersOf(group.view.configuration).filter(
      (nodeId) => survey.get(nodeId) === undefined && shared.peers.liveness.isUp(nodeId),
    );
    if (silent.length > 0) {
      const detail = `the first use of ${replica.name}.${command} waits for an answer from ${nodesInWords(silent)}`;
      throw new GaiosError('UNAVAILABLE', detail, { facts });
    }
    return members.filter((nodeId) => {
      const code = survey.get(nodeId);
      return code !== undefined && codeFor(code, definition)?.commands.includes(command) !== true;
    });
  }
}
