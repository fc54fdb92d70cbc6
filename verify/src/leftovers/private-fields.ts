/** Reads the private fields of objects as a debugger does, so that a checker needs no hooks in the product. */

import { Session } from 'node:inspector';
import { runInThisContext } from 'node:vm';

export type Field = readonly [name: string, value: unknown];

/** The inspector speaks JSON, so objects pass through a global. It is that of the main realm, also under jest. */
const slot: { object?: object | undefined; values?: unknown[] | undefined } = {};
const SLOT = 'gaiosInspected';
(runInThisContext('globalThis') as Record<string, unknown>)[SLOT] = slot;

/** The prototypes of the objects that have no private fields. Asking costs much more than the rest of a walk. */
const withoutFields = new WeakSet<object>();
let session: Session | undefined;

/** A session in its own thread answers before `post` returns. */
const post = (method: string, parameters: object): unknown => {
  if (session === undefined) (session = new Session()).connect();
  let answer: { readonly exceptionDetails?: unknown } | undefined;
  session.post(
    method,
    parameters,
    (error, result) => (answer = error ? { exceptionDetails: error } : result),
  );
  if (answer === undefined || answer.exceptionDetails !== undefined)
    throw new Error(`the inspector fails at ${method}: ${JSON.stringify(answer?.exceptionDetails)}`);
  return answer;
};

/** The inspector's description of a value. */
interface Remote {
  readonly type: string;
  readonly objectId?: string;
}

interface Properties {
  /** A getter has no `value`, and is not called. */
  readonly privateProperties?: readonly { readonly name: string; readonly value?: Remote }[];
}

/** The private fields whose values are objects. */
export const privateFieldsOf = (object: object): Field[] => {
  const prototype = Object.getPrototypeOf(object) as object | null;
  if (prototype === null || withoutFields.has(prototype)) return [];
  slot.object = object;
  const evaluation = { expression: `${SLOT}.object`, objectGroup: SLOT };
  const { objectId } = (post('Runtime.evaluate', evaluation) as { result: Remote }).result;
  const own = { objectId, ownProperties: true };
  const { privateProperties = [] } = post('Runtime.getProperties', own) as Properties;
  if (privateProperties.length === 0) withoutFields.add(prototype);
  const found = privateProperties.filter(({ value }) => value?.type === 'object' && value.objectId);
  post('Runtime.callFunctionOn', {
    objectId,
    functionDeclaration: `(...values) => void (${SLOT}.values = values)`,
    arguments: found.map(({ value }) => ({ objectId: value?.objectId })),
  });
  post('Runtime.releaseObjectGroup', { objectGroup: SLOT });
  const fields = found.map(({ name }, at): Field => [name, slot.values?.[at]]);
  slot.object = slot.values = undefined;
  return fields;
};
