/** Counts the calls of handles on machines on bytes, for `gaios top`. The engine runs such a machine, and does not time it. */

import { classNameOf } from '@gaios/engine/internal';
import type { StateMachine } from '@gaios/sm-base';
import { shortKey, type Caller } from '@gaios/handles/internal';
import { decodeValue } from '@gaios/codec';
import type { LoadMeter } from './load-meter.ts';
import type { NodeRequest } from '../requests.ts';

/** Call it on the node that serves the request, so that the cluster's sum counts it once. */
export const countCall = (meter: LoadMeter, request: NodeRequest, called: StateMachine): void => {
  if (request.kind !== 'command' && request.kind !== 'view') return;
  const machine = `${request.smId} (on bytes, not timed)`;
  const className = classNameOf(called);
  const subject = subjectOf(request.caller);
  meter.count('members', machine, request.kind === 'view' ? 'read' : 'propose', 0, className);
  if (subject !== undefined) meter.count('subjects', '', subject, 0);
  if (typeof request.key === 'string') meter.count('keys', machine, shortKey(request.key), 0, className);
};

/** An entry may hold any bytes in place of a caller, and an observer must not throw. */
export const subjectOf = (caller: Uint8Array | undefined): string | undefined => {
  try {
    const subject = caller && (decodeValue(caller) as Partial<Caller>).subject;
    return typeof subject === 'string' ? subject : undefined;
  } catch {
    return undefined;
  }
};
