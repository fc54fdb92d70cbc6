/** What all machines of a node share to show their load: the meter, the tracer, and the log of slow handlers. */

import { Tracer, type Reply } from '@gaios/handles/internal';
import type { Timeline } from '@gaios/engine/internal';
import type { MachinesContext } from '../context.ts';
import { LoadMeter } from './load-meter.ts';

/** One run of a handler or view on this node, by the monotonic clock. */
export interface Run {
  readonly beganMs: number;
  readonly endedMs: number;
  /** Of the proposal of a command, if the node traces. */
  timeline?: Timeline;
}

/** The last line about a slow member, and the slow runs since then. */
interface SlowLine {
  readonly atMs: number;
  readonly durationMs: number;
  unlogged: number;
}

export class Observation {
  readonly meter: LoadMeter;
  readonly tracer: Tracer | undefined;
  /** By `smId/name`, over all groups. */
  readonly slowLines = new Map<string, SlowLine>();
  /** How many calls wait to hear of their run. Without any, no run is kept. */
  followed = 0;
  /** By the bytes of the reply, which reach the caller even where the reply itself is copied. */
  readonly runs = new WeakMap<Uint8Array, Run>();

  constructor({ clock, options }: MachinesContext) {
    this.meter = new LoadMeter(clock);
    this.tracer = options.tracing && new Tracer(options.tracing);
  }

  /** A proposal of this node was executed. Its machine may work on bytes, and then `result` is anything. */
  readonly proposalExecuted = (result: unknown, timeline: Timeline): void => {
    const replies = (result as Reply | undefined)?.replies;
    for (const reply of (Array.isArray(replies) ? replies : [result]) as (Reply | undefined)[]) {
      const run = reply?.value && this.runs.get(reply.value);
      if (run) run.timeline = timeline;
    }
  };
}
