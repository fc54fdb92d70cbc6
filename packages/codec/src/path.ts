/** Paths such as `argument.jobs[3].when`, which tell in an error where the cause lies. They are short and printable. */

import { printable } from '@gaios/sm-base';
import type { Container } from './format.ts';

const KEY_LENGTH_MAX = 40;
/** A longer path loses its middle. */
const STEPS_MAX = 24;

export const shorten = (text: string): string =>
  printable(
    text.length > KEY_LENGTH_MAX ? `${text.slice(0, KEY_LENGTH_MAX).replace(/\p{Cs}$/u, '')}…` : text,
  );

const quote = (key: string): string =>
  printable(JSON.stringify(key.length > KEY_LENGTH_MAX ? `${key.slice(0, KEY_LENGTH_MAX)}…` : key));

/** The step into a container. `index` counts the keys and the values of a map alike; `key` is that of a value. */
export const stepOf = (kind: Container, index: number, key: unknown): string => {
  if (kind === 'array') return `[${index}]`;
  if (kind === 'set') return `.values()[${index}]`;
  if (kind === 'map') {
    if (index % 2 === 0) return `.keys()[${index / 2}]`;
    if (typeof key === 'string') return `.get(${quote(key)})`;
    return typeof key === 'number' ? `.get(${key})` : `.values()[${(index - 1) / 2}]`;
  }
  if (typeof key === 'symbol') return `[${shorten(key.toString())}]`;
  const name = key as string;
  return name.length <= KEY_LENGTH_MAX && /^[A-Za-z_$][\w$]*$/.test(name) ? `.${name}` : `[${quote(name)}]`;
};

/** A container on a stack. The stack is a linked list, since V8 would give an array room for 17 of them. */
export interface Nested<Frame> {
  readonly outer: Frame | undefined;
  /** 1 for the root. */
  readonly depth: number;
}

/** The frames of a stack, the root first. */
export const framesOf = <Frame extends Nested<Frame>>(innermost: Frame | undefined): Frame[] => {
  const frames: Frame[] = [];
  for (let frame = innermost; frame !== undefined; frame = frame.outer) frames.push(frame);
  return frames.toReversed();
};

export const pathOf = <Frame>(
  root: string,
  frames: readonly Frame[],
  step: (frame: Frame) => string,
): string => {
  const join = (some: readonly Frame[]): string => some.map(step).join('');
  if (frames.length <= STEPS_MAX) return root + join(frames);
  return `${root}${join(frames.slice(0, STEPS_MAX / 2))}…${join(frames.slice(-STEPS_MAX / 2))}`;
};
