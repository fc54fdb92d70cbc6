/**
 * Guards the first use of a command that a later Gaios has added to a recipe. The log has recorded the command when all
 * voters had it. But nodes may go back to the older Gaios until it is used, and they would stall at its entry.
 */

import { decodeValue, encodeValue } from '@gaios/codec';
import { votersOf } from '@gaios/core';
import { answerTo, type CommandEntry, type Definition } from '@gaios/machine';
import type { Reply } from '@gaios/machine/caller';
import { recordedReply } from '@gaios/machine/internal';
import { GaiosError } from '@gaios/sm-base';
import type { CallRequest } from '../machines/requests.ts';
import type { LocalMachine } from '../machines/local-machine.ts';
import { codeFor, nodesInWords, type Survey } from '../machines/peer-code.ts';

export const closesWayBack = (machine: LocalMachine, definition: Definition, command: string): boolean => {
  const since = definition.find('command', command)?.since;
  return since !== undefined && since !== machine.minGaiosVersion;
};

/** The reply to a first use that would change nothing: it would fail, or it is a repeat of one that has failed. */
export const failureOfFirstUse = (
  machine: LocalMachine,
  definition: Definition,
  { name, caller, sequence, owner = '' }: CallRequest<'command'>,
  { argument, idempotency }: Pick<CommandEntry, 'argument' | 'idempotency'>,
): Promise<Reply | undefined> =>
  machine.group.executor.between(() => {
    if (machine.inForce() !== definition || !closesWayBack(machine, definition, name)) return undefined;
    const { replica, facts } = machine;
    return replica.read(
      facts.groupIdx,
      (store) =>
        definition.rules.failureOf?.(store, name, argument, caller, replica.observer) ??
        (sequence && recordedReply(store, sequence, owner)) ??
        (idempotency && answerTo(store, { name, idempotency, caller })),
    );
  });

/**
 * Goes into the log in place of a first use that fails. Every version of a strict recipe rejects it, since no lease has such a
 * revision. It uses up the call's number in its session and its idempotency key, so no other copy of the call can run.
 */
export const PLACEHOLDER = {
  name: 'renewLease',
  argument: encodeValue({ lease: '-', seen: Number.MAX_SAFE_INTEGER }),
} as const;

/** Any other reply is that of the session, of the key, or of a copy that came first. */
export const isOfPlaceholder = ({ status, value }: Reply): boolean =>
  status === 'rejected' && (decodeValue(value) as unknown[])[0] === 'LEASE_GONE';

export class FirstUse {
  readonly #machine: LocalMachine;
  /** Simultaneous calls share it. */
  #survey: Promise<Survey> | undefined;

  constructor(machine: LocalMachine) {
    this.#machine = machine;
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
