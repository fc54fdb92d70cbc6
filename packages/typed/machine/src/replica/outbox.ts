/** The rules of the outbox of effects (docs/typed/effects.md). */

import type { EffectRef } from '../protocol/entry-kinds.ts';
import { nonceOf } from '../protocol/entry.ts';
import type { Operation } from './rules.ts';
import { strictOf, type Header, type Store, type StoredEffect } from './store.ts';

/** Checked before a handler runs and never within it, so one handler may take the outbox beyond its limits. */
export const isBacklogFull = (header: Header): boolean => {
  const { effects, effectBytes, limits } = header;
  const { messages, messageBytes, deadLetters, deadLetterBytes } = strictOf(header);
  return (
    effects + messages + deadLetters >= limits.effectsMax ||
    effectBytes + messageBytes + deadLetterBytes >= limits.effectBytesMax
  );
};

/** With the nonce in it, no repair or restore uses an id again. */
export const nextEffectId = (operation: Operation): string =>
  `${nonceOf(operation.value)}-${++operation.effects}`;

export const addEffect = (
  store: Store,
  header: Header,
  { id, name, payload }: Pick<StoredEffect, 'id' | 'name' | 'payload'>,
): void => {
  store.putEffect({ position: ++header.effectsAdded, id, name, addedMs: header.nowMs, payload });
  header.effects++;
  header.effectBytes += payload.length;
};

/** Returns the entry; undefined if it is gone, as two masters may both report it. */
export const removeEffect = (
  store: Store,
  header: Header,
  [position, id]: EffectRef,
): StoredEffect | undefined => {
  const effect = store.effect(position);
  if (effect?.id !== id) return undefined;
  store.deleteEffect(position);
  header.effects--;
  header.effectBytes -= effect.payload.length;
  return effect;
};
