/**
 * Hooks of Node's module loader, with which every thread of a node runs the code that its first thread has loaded, whatever a
 * deployment has put on the disk since. The first thread reports what it loads, and the later ones are given that.
 */

import type { InitializeHook, LoadFnOutput, LoadHook, ResolveFnOutput, ResolveHook } from 'node:module';
import type { MessagePort } from 'node:worker_threads';

/** What the loader has answered, by question. */
export type Answers = ReadonlyMap<string, ResolveFnOutput | LoadFnOutput>;

export interface HookData {
  readonly answers: Answers;
  /** Only in the first thread: gets each question with its answer. */
  readonly port: MessagePort | undefined;
}

/** The hooks cannot supply the other formats on every version of Node.js. thread-main.ts compares their files instead. */
const SUPPLIED = new Set(['module', 'module-typescript', 'json']);

let data: HookData;

export const initialize: InitializeHook<HookData> = (given) => {
  data = given;
};

/** Synchronous if `ask` is, so that it serves both `registerHooks` and `register`. `kept` is what to repeat of an answer. */
const repeated = <A extends ResolveFnOutput | LoadFnOutput>(
  question: string,
  ask: () => A | Promise<A>,
  kept: (answer: A) => A | undefined,
): A | Promise<A> => {
  const known = data.answers.get(question) as A | undefined;
  if (known !== undefined) return { shortCircuit: true, ...known };
  const report = (answer: A): A => {
    const part = kept(answer);
    if (part !== undefined) data.port?.postMessage([question, part]);
    return answer;
  };
  const answer = ask();
  return answer instanceof Promise ? answer.then(report) : report(answer);
};

export const resolve: ResolveHook = (specifier, context, next) =>
  [...context.conditions].includes('require')
    ? next(specifier, context)
    : repeated(
        JSON.stringify([context.parentURL, specifier]),
        () => next(specifier, context),
        ({ url, format }) => ({ url, format }),
      );

/** The loader may move the memory of bytes to another thread. */
const textOf = (source: NonNullable<LoadFnOutput['source']>): string =>
  typeof source === 'string' ? source : new TextDecoder().decode(source);

export const load: LoadHook = (url, context, next) =>
  repeated(
    url,
    () => next(url, context),
    ({ format, source }) =>
      SUPPLIED.has(format ?? '') && source ? { format, source: textOf(source) } : undefined,
  );
