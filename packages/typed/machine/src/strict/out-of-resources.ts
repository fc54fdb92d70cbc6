/**
 * Recognises a stack overflow and a failed allocation. The size of the stack and the free memory differ between replicas,
 * so these errors must not become verdicts.
 *
 * V8 gives them no class of their own, and a handler can throw the same class with the same words, which a caller may have
 * chosen. But V8 and Node.js do not make their errors through the global constructors, and a handler does.
 */

import { types } from 'node:util';

const CAUSES_MAX = 8;
const MESSAGES = [
  'Maximum call stack size exceeded',
  'Array buffer allocation failed',
  'Failed to allocate memory',
];
const CONSTRUCTORS = ['Error', 'RangeError', 'SyntaxError'] as const;
const TOO_LARGE = /^Invalid regular expression: \/(.*)\/([a-z]*): Regular expression too large$/s;
/** Groups that are nested this deeply take a small part of any stack. The default stack ends at a few thousand. */
const NESTING_MAX = 200;

/**
 * Whether `thrown`, or one of its causes, is such an error of the engine. If it looks like one, `again` must run the handler
 * once more, undo it, and return what it has thrown. So no other handler pays for the watch on the constructors.
 */
export const isOutOfResources = (thrown: unknown, again: () => unknown): boolean => {
  if (suspectsIn(thrown).length === 0) return false;
  const made = new WeakSet<object>();
  const suspects = suspectsIn(recordingErrors(made, again));
  // A second run that ends differently shows that the first one depended on this process.
  return suspects.length === 0 || suspects.some((each) => !made.has(each) && !isTooLargeForAnyStack(each));
};

const suspectsIn = (error: unknown, depth = 0): Error[] => {
  if (!types.isNativeError(error) || depth === CAUSES_MAX) return [];
  return [...(looksLikeEngine(error) ? [error] : []), ...suspectsIn(error.cause, depth + 1)];
};

/** Other errors of the engine quote their input, as those of `JSON.parse` do. So both ends of a message must fit. */
const looksLikeEngine = (error: NodeJS.ErrnoException): boolean => {
  const { name } = (Object.getPrototypeOf(error) as object | null)?.constructor ?? {};
  const { message, code } = error;
  if (typeof message !== 'string') return false;
  if (name === 'SyntaxError')
    return (
      message.startsWith('Invalid regular expression: /') &&
      /: (Stack overflow|Regular expression too large)$/.test(message)
    );
  const isOfNode = code === 'ERR_MEMORY_ALLOCATION_FAILED';
  return (name === 'RangeError' || (name === 'Error' && isOfNode)) && MESSAGES.includes(message);
};

/**
 * V8 calls a pattern too large if it exceeds a fixed limit, which is a verdict. In Node.js 26, it says the same if the stack
 * ends while it compiles nested groups. So the limit is the cause only if a flat pattern also fails here, outside the handler.
 */
const isTooLargeForAnyStack = ({ message }: Error): boolean => {
  const [, source, flags] = TOO_LARGE.exec(message) ?? [];
  if (source === undefined || isDeeplyNested(source)) return false;
  try {
    // V8 compiles a pattern at its first use, once for Latin-1 and once for other text.
    for (const text of ['', '€']) new RegExp(source, flags).test(text);
    return false;
  } catch (error) {
    return TOO_LARGE.test((error as Error).message);
  }
};

const isDeeplyNested = (source: string): boolean => {
  let depth = 0;
  for (const character of source.replaceAll(/\\./gs, '').replaceAll(/\[[^\]]*\]/g, '')) {
    if (character === '(' && ++depth > NESTING_MAX) return true;
    if (character === ')') depth--;
  }
  return false;
};

/** Runs `body`, and adds to `made` each error that it constructs. */
const recordingErrors = <T>(made: WeakSet<object>, body: () => T): T => {
  const real = Object.fromEntries(CONSTRUCTORS.map((name) => [name, globalThis[name]]));
  const record = (error: object): object => (made.add(error), error);
  const watch: ProxyHandler<ErrorConstructor> = {
    apply: (target, _, given) => record(Reflect.construct(target, given) as object),
    construct: (target, given, subclass) => record(Reflect.construct(target, given, subclass) as object),
  };
  try {
    for (const name of CONSTRUCTORS) Reflect.set(globalThis, name, new Proxy(globalThis[name], watch));
    return body();
  } finally {
    Object.assign(globalThis, real);
  }
};
