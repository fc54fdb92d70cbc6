/**
 * Follows a command or view on the node that serves it, to count it for its key and to make its spans. Both come from the
 * request and never from the log, so the log holds no key or trace id, and other replicas and replays make no spans.
 */

import { decodeValue } from '@gaios/codec';
import { errorTypeOf, shortKey, type Reply, type Span, type Tracer } from '@gaios/handles/internal';
import { andThen, notExecuted } from '@gaios/engine/internal';
import {
  type NodeRequest,
  type RequestOptions,
  type Run,
  attributesOf,
  isCall,
  type Call,
} from '@gaios/services/internal';
import type { LocalMachine } from '../local-machine.ts';

export const isFollowed = (
  { shared: { observation } }: LocalMachine,
  request: NodeRequest,
): request is Call => (observation.tracer !== undefined || observation.meter.isMeasuring) && isCall(request);

/** Calls `serve` at once, which keeps the order of commands. */
export const follow = <Answer>(
  machine: LocalMachine,
  request: Call,
  options: RequestOptions,
  serve: (options: RequestOptions) => Promise<Answer>,
): Promise<Answer> => {
  const { clock, observation } = machine.shared;
  const arrivedMs = clock.monotonicMs();
  const toWallMs = clock.wallMs() - arrivedMs;
  const span = observation.tracer && spanOf(observation.tracer, machine, request, arrivedMs + toWallMs);
  // Most calls are not sampled.
  if (span?.isRecording !== true && !(observation.meter.isMeasuring && request.key !== undefined))
    return serve(options);
  return followToEnd(machine, { request, options, span, arrivedMs, toWallMs }, serve);
};

interface Followed {
  readonly request: Call;
  readonly options: RequestOptions;
  readonly span: Span | undefined;
  readonly arrivedMs: number;
  /** Add it to a reading of the monotonic clock. */
  readonly toWallMs: number;
}

const followToEnd = async <Answer>(
  machine: LocalMachine,
  { request, options, span, arrivedMs, toWallMs }: Followed,
  serve: (options: RequestOptions) => Promise<Answer>,
): Promise<Answer> => {
  const { clock, observation } = machine.shared;
  let allowedMs = arrivedMs;
  const allowed = (): void => void (allowedMs = clock.monotonicMs());
  const { guard } = options;
  let pending: Promise<Answer> | undefined;
  let run: Run | undefined;
  let errorType: string | undefined;
  observation.followed++;
  try {
    pending = serve({ ...options, guard: guard && ((argument) => andThen(guard(argument), allowed)) });
    allowed();
    const reply = (await pending) as Reply;
    run = observation.runs.get(reply.value);
    // A repeat gets the recorded reply, and has no run of its own.
    observation.runs.delete(reply.value);
    if (reply.status === 'failed') [errorType] = decodeValue(reply.value) as [string];
    return reply as Answer;
  } catch (error) {
    errorType = errorTypeOf(error);
    throw pending === undefined ? notExecuted(error) : error;
  } finally {
    observation.followed--;
    if (typeof request.key === 'string' && observation.meter.isMeasuring)
      observation.meter.count(
        'keys',
        machine.replica.name,
        shortKey(request.key),
        run ? run.endedMs - run.beganMs : 0,
      );
    if (span?.isRecording === true && run !== undefined)
      for (const [name, fromMs, toMs] of stagesOf(arrivedMs, allowedMs, run))
        span.stage(name, fromMs + toWallMs, toMs + toWallMs);
    span?.end(errorType, clock.monotonicMs() + toWallMs);
  }
};

/** A client may send any name, and the names of spans must be few. */
const spanOf = (tracer: Tracer, machine: LocalMachine, request: Call, startTime: number): Span => {
  const { replica, shared } = machine;
  const { members } = machine.peek((_, groupIdx) => replica.inForce(groupIdx)) ?? replica.definition;
  const name = members.has(request.name) ? `${replica.name}.${request.name}` : replica.name;
  const attributes = attributesOf(request, shared.nodeId);
  return tracer.continue(request.traceparent, name, { kind: 'server', attributes, startTime });
};

type Stage = readonly [name: string, fromMs: number, toMs: number];

/** A view has no proposal. It waits for the leader's confirmation, and for the commands before it, in one step. */
const stagesOf = (arrivedMs: number, allowedMs: number, { beganMs, endedMs, timeline }: Run): Stage[] => {
  // A timeline may name the beginning of a turn, which can lie before the call.
  const sentMs = Math.min(beganMs, Math.max(allowedMs, timeline?.sentMs ?? 0));
  const chosenMs = Math.min(beganMs, Math.max(sentMs, timeline?.chosenMs ?? beganMs));
  return [
    ['queue', arrivedMs, sentMs],
    ['consensus', sentMs, chosenMs],
    ...(timeline === undefined ? [] : [['execution queue', chosenMs, beganMs] as const]),
    ['handler', beganMs, endedMs],
  ];
};

/** Runs one attempt of a performer. Its span begins a trace, since the log does not say which call has added the effect. */
export const performInSpan = (
  { replica, facts, shared }: LocalMachine,
  {
    name,
    attempt,
    signal,
  }: { readonly name: string; readonly attempt: number; readonly signal: AbortSignal },
  perform: () => unknown,
): unknown => {
  const { tracer } = shared.observation;
  if (tracer === undefined) return perform();
  const attributes = { ...attributesOf(facts, shared.nodeId), 'gaios.attempt': attempt };
  const span = tracer.continue(undefined, `${replica.name}.${name}`, { kind: 'consumer', attributes });
  // A performer that ignores its signal may never return.
  const outcome = new Promise((resolve, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason));
    Promise.resolve(span.run(perform)).then(resolve, reject);
  });
  return span.follow(outcome);
};
