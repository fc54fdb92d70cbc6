/** What users' machines still have to do when the clients have returned: due timers, effects and messages. */

import { busyChannels, channelTo, isBacklogFull, type Channel, type MachineReplica } from '@gaios/machine';
import type { VirtualClock } from '@gaios/testkit-base';
import type { Phase } from '@gaios/testkit-base/internal';

export interface Debtor {
  /** For people. */
  readonly name: string;
  readonly groupIdx: number;
  /** The leader's; undefined without a leader. */
  readonly replica: MachineReplica | undefined;
}

export interface DebtsParts {
  readonly clock: VirtualClock;
  readonly debtors: () => readonly Debtor[];
  /** The effects that have a performer, as `smId/name`. */
  readonly performed: ReadonlySet<string>;
}

/** What one machine owed at one moment. */
interface Debt {
  readonly nowMs: number;
  readonly effectsAdded: number;
  readonly channels: readonly Channel[];
}

/** How long the run waits for work that other work has caused. Such a chain may go on for ever, so its end is not demanded. */
const FOLLOW_UP_MS = 10_000;

/** What is owed at the beginning of this phase must be done. */
export const settling = (parts: DebtsParts): Phase => {
  const debts = new Map<string, Debt>();
  let paidMs = Infinity;
  const lacks = (): string | undefined => {
    const owed = firstOwed(parts, debts);
    if (owed !== undefined) return owed;
    const nowMs = parts.clock.monotonicMs();
    paidMs = Math.min(paidMs, nowMs);
    return nowMs - paidMs < FOLLOW_UP_MS ? firstOwed(parts, new Map()) : undefined;
  };
  return { name: 'timers must fire, effects be performed, and messages end', lacks };
};

/** Adds the present debt of each machine that has none in `debts`. */
const firstOwed = (
  { debtors, performed, clock }: DebtsParts,
  debts: Map<string, Debt>,
): string | undefined => {
  for (const { name, groupIdx, replica } of debtors()) {
    if (replica === undefined) return `${name} has no leader`;
    const header = replica.header(groupIdx);
    const { nowMs, effectsAdded, strict } = header;
    const debt = debts.get(name) ?? {
      nowMs: Math.max(nowMs, clock.wallMs()),
      effectsAdded,
      channels: replica.read(groupIdx, busyChannels),
    };
    debts.set(name, debt);
    const effect = replica
      .effectsAfter(groupIdx, 0)
      .find((each) => performed.has(`${replica.smId}/${each.name}`));
    if (effect !== undefined && effect.position <= debt.effectsAdded)
      return `${name} has an entry of the effect ${effect.name} that is not performed`;
    const channel = debt.channels.find(
      (owed) => (replica.read(groupIdx, (store) => channelTo(store, owed))?.concluded ?? 0) < owed.sent,
    );
    if (channel !== undefined)
      return `${name} has a message to machine ${channel.smId} of group ${channel.groupIdx} that gets no outcome`;
    const hasRoomForTimer = (strict?.timersWaiting ?? 0) > 0 && !isBacklogFull(header);
    if (hasRoomForTimer || replica.nextTimerMs(groupIdx) <= debt.nowMs)
      return `${name} has a timer that is due and does not fire`;
  }
  return undefined;
};
