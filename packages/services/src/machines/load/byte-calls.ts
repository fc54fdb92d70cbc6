/** Counts the calls of handles on machines on bytes, for `gaios top`. The engine runs such a machine, and does not time it. */

import { classNameOf } from '@gaios/engine/internal';
import type { StateMachine } from '@gaios/sm-base';
import { shortKey } from '@gaios/handles/internal';
import { subjectOf } from './handler-times.ts';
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
