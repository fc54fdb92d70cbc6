/**
 * Makes spans through the user's copy of `@opentelemetry/api` (docs/operating.md, "Tracing"). Nothing imports that
 * package, so a bundle does not need it. Between processes, a span's parent travels as a `traceparent` of W3C Trace Context.
 */

import { GaiosError } from '@gaios/sm-base';

/** The module `@opentelemetry/api`: `import * as api from '@opentelemetry/api'`. */
export interface OpenTelemetryApi {
  readonly trace: object;
  readonly context: object;
  readonly ROOT_CONTEXT: object;
}

type Attributes = Readonly<Record<string, string | number>>;

interface SpanContext {
  readonly traceId: string;
  readonly spanId: string;
  readonly traceFlags: number;
  readonly isRemote?: boolean;
}

interface ApiSpan {
  spanContext(): SpanContext;
  isRecording(): boolean;
  setAttributes(attributes: Attributes): unknown;
  setStatus(status: { readonly code: number }): unknown;
  end(wallMs?: number): void;
}

/** The part of the module that is used. */
interface Api extends OpenTelemetryApi {
  readonly trace: {
    getTracer(name: string): { startSpan(name: string, options: object, context: object): ApiSpan };
    setSpan(context: object, span: ApiSpan): object;
    setSpanContext(context: object, span: SpanContext): object;
  };
  readonly context: { active(): object; with<T>(context: object, body: () => T): T };
}

/** The values of `SpanKind` and `SpanStatusCode.ERROR`. */
const KINDS = { internal: 0, server: 1, client: 2, consumer: 4 } as const;
const ERROR = 2;

/** Only a later version than 00 may have further fields. An id of zeros is invalid. */
const TRACEPARENT =
  /^(?!ff)(?!00.{53}.)[\da-f]{2}-(?!0{32})([\da-f]{32})-(?!0{16})([\da-f]{16})-([\da-f]{2})(?:-|$)/;

/** Checks the option `tracing` of a node or client. */
export const tracingShape = {
  is: (value: unknown): boolean => {
    const { trace, context, ROOT_CONTEXT } = (value ?? {}) as Partial<Api>;
    return typeof trace?.getTracer === 'function' && typeof context?.with === 'function' && !!ROOT_CONTEXT;
  },
  problem: "must be the module itself: import * as api from '@opentelemetry/api'",
};

export interface SpanOptions {
  readonly kind: keyof typeof KINDS;
  readonly attributes?: Attributes;
  /** In ms since 1970. Default: now. */
  readonly startTime?: number;
}

/** A span processor is the user's code. What it throws must not change the outcome of a call. */
export class Tracer {
  readonly #api: Api;
  readonly #tracer: ReturnType<Api['trace']['getTracer']>;

  constructor(api: OpenTelemetryApi) {
    this.#api = api as Api;
    this.#tracer = this.#api.trace.getTracer('gaios');
  }

  /** A child of the span that is active in the calling code. */
  start(name: string, options: SpanOptions): Span {
    return this.#start(name, options, this.#api.context.active());
  }

  /** A child of a span of another process. Without a valid `traceparent`, it begins a trace. */
  continue(traceparent: unknown, name: string, options: SpanOptions): Span {
    const { trace, ROOT_CONTEXT } = this.#api;
    const [, traceId, spanId = '', flags = ''] =
      (typeof traceparent === 'string' ? TRACEPARENT.exec(traceparent) : null) ?? [];
    if (traceId === undefined) return this.#start(name, options, ROOT_CONTEXT);
    const parent = { traceId, spanId, traceFlags: Number.parseInt(flags, 16), isRemote: true };
    return this.#start(name, options, trace.setSpanContext(ROOT_CONTEXT, parent));
  }

  #start(name: string, { kind, attributes, startTime }: SpanOptions, parent: object): Span {
    const { trace, context } = this.#api;
    const span = quietly(() =>
      this.#tracer.startSpan(name, { kind: KINDS[kind], attributes, startTime }, parent),
    );
    const own = (): object => (span === undefined ? parent : trace.setSpan(parent, span));
    const isRecording = span?.isRecording() === true;
    const end: Span['end'] = (errorType, wallMs) =>
      quietly(() => {
        if (errorType !== undefined) {
          span?.setAttributes({ 'error.type': errorType });
          span?.setStatus({ code: ERROR });
        }
        span?.end(wallMs);
      });
    return {
      traceparent: span && traceparentOf(span.spanContext()),
      isRecording,
      run: (body) => context.with(own(), body),
      stage: (stage, startMs, endMs) =>
        this.#start(stage, { kind: 'internal', startTime: startMs }, own()).end(undefined, endMs),
      end,
      follow: (promise) => {
        if (!isRecording) return promise;
        return promise.then(
          (result) => {
            end();
            return result;
          },
          (error: unknown) => {
            end(errorTypeOf(error));
            throw error;
          },
        );
      },
    };
  }
}

export interface Span {
  /** Undefined if there is no trace, as in a process without an SDK. */
  readonly traceparent: string | undefined;
  readonly isRecording: boolean;
  /** Runs `body` with this span as the active one. */
  run<T>(body: () => T): T;
  /** Adds a child that is over already. The times are in ms since 1970. */
  stage(name: string, startMs: number, endMs: number): void;
  end(errorType?: string, wallMs?: number): void;
  /** Ends the span when the promise settles. Returns a promise that then settles in the same way. */
  follow<T>(promise: Promise<T>): Promise<T>;
}

/** Never the message, which may quote users' data. `_OTHER` is OpenTelemetry's word for an error without a code. */
export const errorTypeOf = (error: unknown): string => (error instanceof GaiosError ? error.code : '_OTHER');

const traceparentOf = ({ traceId, spanId, traceFlags }: SpanContext): string | undefined => {
  const text = `00-${traceId}-${spanId}-${traceFlags.toString(16).padStart(2, '0')}`;
  return TRACEPARENT.test(text) ? text : undefined;
};

const quietly = <T>(body: () => T): T | undefined => {
  try {
    return body();
  } catch {
    return undefined;
  }
};
