/** The rules of the outbox of effects (docs/effects.md). */

import type { EffectRef } from '../protocol/entry.ts';
import type { Header, Store, StoredEffect } from './store.ts';

/** Checked before a handler runs and never within it, so one handler may take the outbox beyond its limits. */
export const isBacklogFull = ({ effects, effectBytes, limits }: Header): boolean =>
  effects >= limits.effectsMax || effectBytes >= limits.effectBytesMax;

export const addEffect = (
  store: Store,
  header: Header,
  { id, name, payload }: Pick<StoredEffect, 'id' | 'name' | 'payload'>,
): void => {
  store.putEffect({ position: ++header.effectsAdded, id, name, addedMs: header.nowMs, payload });
  header.effects++;
  header.effectBytes += payload.length;
};

/** Two masters may both report the same entry. */
export const removeEffect = (store: Store, header: Header, [position, id]: EffectRef): void => {
  const effect = store.effect(position);
  if (effect?.id !== id) return;
  store.deleteEffect(position);
  header.effects--;
  header.effectBytes -= effect.payload.length;
};
