/**
 * Restores a backup, and delivers its messages by hand. The simulator checks that a checkpoint holds what the log up to its
 * instance makes, so the machines are made from the logs.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { encodeValue } from '@gaios/codec';
import { resultOf, type Reply } from '@gaios/handles/internal';
import { busyChannels, encodeEntry, replicaOf, waitingIn } from '@gaios/machine';
import type { Channel, Entry, MachineReplica, Message, Receipt, UpgradeEntry } from '@gaios/machine';
import type { StateMachine } from '@gaios/sm-base';
import { SeededRandom } from '@gaios/testkit';
import { construct, stateIn } from '@gaios/testkit/internal';
import { violated, type World } from '@gaios/testkit-base/internal';
import type { BackupResult } from 'gaios';
import { checkAttachment } from '../harness/attachment-checker.ts';
import { banks, centsIn, keptIn, linesAfter, type BankName, type BankState, type Line } from './bank.ts';
import { MessageChecker } from './message-checker.ts';

/** Returns how many messages were under way in the backup. @throws SimViolation */
export const checkRestore = (world: World, name: BankName, { checkpoints }: BackupResult): number => {
  const folder = mkdtempSync(join(tmpdir(), 'gaios-restore-'));
  const groups = checkpoints.map(({ groupIdx }) => new Restored(construct(banks[name], folder), groupIdx));
  try {
    for (const { groupIdx, instanceId } of checkpoints) groups[groupIdx]?.begin(world, instanceId);
    const underWay = groups.reduce((sum, { messages }) => sum + messages, 0);
    // A pair notices a mismatch only at a delivery, so each gets one.
    for (const sender of groups) sender.payAll(groups.length);
    while (groups.some(({ messages }) => messages > 0))
      for (const sender of groups) for (const channel of sender.channels) deliver(sender, channel, groups);
    checkJournals(groups.map(({ state }) => linesAfter(state, 0)));
    for (const { groupIdx, state } of groups)
      checkAttachment(`the restored group ${groupIdx}`, keptIn(state));
    const cents = groups.reduce((sum, { state }) => sum + centsIn(state), 0);
    if (cents !== 0) violated('restore', `the groups have ${cents} cents together`);
    return underWay;
  } finally {
    for (const { replica } of groups) replica.release();
    rmSync(folder, { recursive: true, force: true });
  }
};

const deliver = (sender: Restored, channel: Channel, groups: readonly Restored[]): void => {
  const { groupIdx, smId, previous, concluded } = channel;
  const [message] = sender.replica.read(sender.groupIdx, (store) => [waitingIn(store, channel).next().value]);
  const { id, name, payload, version } = message;
  const messages: Message[] = [[id, name, payload, version]];
  const from = { groupIdx: sender.groupIdx, smId, life: 0 };
  const receipt = groups[groupIdx]?.execute({
    kind: 'delivery',
    from,
    previous,
    number: concluded + 1,
    messages,
  }) as Receipt;
  const [outcome] = 'outcomes' in receipt ? receipt.outcomes : [];
  if (outcome === undefined)
    return violated(
      'restore',
      `group ${groupIdx} takes no message ${concluded + 1} of group ${sender.groupIdx}: ${JSON.stringify(receipt)}`,
    );
  const to = { groupIdx, smId };
  sender.execute({ kind: 'channel', to, step: 'bind', life: 0 });
  sender.execute({ kind: 'channel', to, step: 'delivered', outcomes: [[id, outcome]] });
};

/** Each group has an order of its own, so the kinds of lines are taken one after the other. */
const checkJournals = (journals: readonly (readonly Line[])[]): void => {
  const checker = new MessageChecker();
  for (const kind of ['sent', 'took', 'answered'])
    for (const [groupIdx, lines] of journals.entries())
      for (const line of lines) if (line.kind === kind) checker.see(groupIdx, line);
  checker.finish();
};

class Restored {
  readonly replica: MachineReplica;
  readonly groupIdx: number;
  readonly #machine: StateMachine;
  readonly #random: SeededRandom;
  #last = { instanceId: 0, nowMs: 1 };

  constructor(machine: StateMachine, groupIdx: number) {
    this.#machine = machine;
    this.replica = replicaOf(machine) as MachineReplica;
    this.groupIdx = groupIdx;
    this.#random = new SeededRandom(groupIdx);
  }

  get state(): BankState {
    return stateIn(this.#machine, this.groupIdx) as BankState;
  }

  get messages(): number {
    return this.replica.header(this.groupIdx).strict?.messages ?? 0;
  }

  get channels(): Channel[] {
    return this.replica.read(this.groupIdx, busyChannels);
  }

  /** Executes the log up to the backup. Then does what nodes would: upgrades the machine. */
  begin(world: World, upTo: number): void {
    const { replica, groupIdx } = this;
    for (const { value, instanceId, batchIndex, nowMs } of world.watcher.operations.history(groupIdx)) {
      if (instanceId > upTo) break;
      void this.#machine.execute(Buffer.from(value, 'latin1'), { groupIdx, instanceId, batchIndex, nowMs });
      this.#last = { instanceId, nowMs };
    }
    const { version, rules, commands } = replica.definition;
    const from = replica.version(groupIdx);
    if (from < version)
      this.execute(rules.prepareUpgrade?.({ groupIdx, ...this.#last }, from, commands) as UpgradeEntry);
  }

  payAll(groups: number): void {
    const payments = Array.from({ length: groups }, (_, to) => ({ cents: 1, path: [to], ending: 'returns' }));
    const argument = encodeValue({ groupIdx: this.groupIdx, payments, effectsMax: 1, rejects: false });
    const command = {
      kind: 'command',
      name: 'transfer',
      argument,
      session: '',
      number: 0,
      floor: 0,
      ignoresBacklog: true,
    } as const;
    this.execute({ kind: 'commands', commands: [command] });
  }

  execute(entry: Entry): unknown {
    const { groupIdx } = this;
    const value = encodeEntry({ ...entry, version: this.replica.version(groupIdx) }, this.#random);
    this.#last.instanceId++;
    const reply = this.#machine.execute(value, { groupIdx, batchIndex: 0, ...this.#last }) as Reply;
    return resultOf(entry.kind, reply.status, reply.value);
  }
}
