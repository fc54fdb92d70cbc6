/** For `gaios dev`: fits what a machine has stored to a class that is not strict (../strict/adapt.ts). */

import { printable } from '@gaios/sm-base';
import type { Definition } from '../replica/definition.ts';
import { removeEffect } from '../replica/outbox.ts';
import type { Adapted } from '../replica/rules.ts';
import { strictOf, type Header, type Store } from '../replica/store.ts';
import { allTimers, cancelTimer } from '../replica/timers.ts';
import { allDurations } from '../strict/durations.ts';
import { firstWaiting } from '../strict/waiting-timers.ts';

export const adaptToLegacy = (store: Store, header: Header, target: Definition, adapted: Adapted): void => {
  const { deadLetters, messages } = strictOf(header);
  const strictTimers = [...firstWaiting(store, header, Infinity), ...allDurations(store, header)];
  if (deadLetters + messages + strictTimers.length > 0)
    adapted('the class is no longer strict, so its dead letters, messages and durations were dropped', true);
  delete header.strict;
  delete header.revision;
  const timers = allTimers(store).filter(({ name }) => target.find('timer', name) === undefined);
  for (const { name, key } of timers) cancelTimer(store, header, name, key);
  const effects = store.effectsAfter(0).filter(({ name }) => target.find('effect', name) === undefined);
  for (const { position } of effects)
    removeEffect(store, header, [position, store.effect(position)?.id ?? '']);
  for (const name of new Set([...timers, ...effects].map((each) => each.name)))
    adapted(`${printable(name)} was removed, so its pending work was dropped`, true);
};
