/** The OpenAPI 3.1 document of the client port (docs/clients.md). Results have no schemas, so they are not described. */

import type { ListedMachine, ListedMember } from './listing.ts';
import { mapSchemas, type JsonSchema } from './json-schema.ts';

export interface OpenApiOptions {
  /** The path of the port; empty at the root. */
  readonly path: string;
  /** That of Gaios. */
  readonly version: string;
}

const ref = (kind: string, name: string): JsonSchema => ({ $ref: `#/components/${kind}/${name}` });
const json = (schema: JsonSchema): object => ({ 'application/json': { schema } });
const objectOf = (properties: JsonSchema, required = Object.keys(properties)): JsonSchema => ({
  type: 'object',
  properties,
  ...(required.length > 0 && { required }),
});

const STRING = { type: 'string' };
const VALUE = {
  description:
    'Any value. A type that JSON does not have is written as an object with one key, such as {"$date": "…"}.',
};

const SCHEMAS = {
  CallResult: objectOf({ result: VALUE }, []),
  CallRejection: objectOf({ rejection: objectOf({ code: STRING, details: VALUE }, ['code']) }),
  CallFailure: objectOf({
    error: objectOf({
      code: STRING,
      message: STRING,
      outcome: { type: 'string', enum: ['not-executed', 'unknown', 'executed'] },
      retryable: {
        type: 'boolean',
        description: 'Whether sending the request again is safe, and may succeed.',
      },
      facts: { type: 'object', additionalProperties: true },
    }),
  }),
};

const RESPONSES = {
  Result: { description: "The handler's return value.", content: json(ref('schemas', 'CallResult')) },
  Rejection: {
    description: 'The handler rejected the call.',
    content: json(ref('schemas', 'CallRejection')),
  },
  Failure: {
    description: 'The call failed. `outcome` says whether a command was executed.',
    content: json(ref('schemas', 'CallFailure')),
  },
};

const parameter = (name: string, description: string, schema: JsonSchema, more = {}): object => ({
  name,
  in: 'query',
  description,
  schema,
  ...more,
});

const PARAMETERS = {
  key: parameter('key', 'Chooses the group.', STRING, { required: true }),
  optionalKey: parameter('key', 'Chooses the group, instead of `groupIdx`. It needs `groups`.', STRING),
  groups: parameter('groups', 'The number of groups that keys are spread over.', {
    type: 'integer',
    minimum: 1,
  }),
  groupIdx: parameter('groupIdx', 'The group. The default is 0.', { type: 'integer', minimum: 0 }),
  timeoutMs: parameter('timeoutMs', 'How long the node keeps trying.', {
    type: 'integer',
    minimum: 1,
    maximum: 60_000,
  }),
  idempotencyKey: parameter(
    'Idempotency-Key',
    'A repeated request with the same key gets the first answer, and does not run the command again.',
    { ...STRING, maxLength: 255 },
    { in: 'header' },
  ),
  consistency: parameter(
    'consistency',
    'With `local` or `bounded(500)`, a near replica answers, which may lack the latest commands.',
    STRING,
  ),
  seen: parameter(
    'seen',
    'The header `Gaios-Position` of your last response. The view sees at least that.',
    STRING,
  ),
  after: parameter('after', 'The id of the last event that you have seen.', STRING),
  accessToken: parameter(
    'access_token',
    'The token, for an EventSource, which cannot send a header.',
    STRING,
  ),
  lastEventId: parameter(
    'Last-Event-ID',
    'The same as `after`. If both are given, this header is used.',
    STRING,
    { in: 'header' },
  ),
};

/** Hands out identifiers that generators accept, and that differ in more than case and punctuation. */
class Identifiers {
  readonly #taken = new Set<string>();

  take(wanted: string): string {
    const base = wanted.replace(/\W/g, '_');
    for (let count = 1; ; count++) {
      const name = count === 1 ? base : `${base}_${count}`;
      const plain = name.replaceAll('_', '').toLowerCase();
      if (this.#taken.has(plain)) continue;
      this.#taken.add(plain);
      return name;
    }
  }
}

class Document {
  readonly paths: Record<string, object> = {};
  readonly schemas: Record<string, JsonSchema> = { ...SCHEMAS };
  readonly tags = new Map<string, object>();
  readonly #identifiers = new Identifiers();

  constructor() {
    for (const name of Object.keys(SCHEMAS)) this.#identifiers.take(name);
  }

  add(machine: ListedMachine): void {
    const { smId, smName, className, members } = machine;
    const tag = smName ?? `machine${smId}`;
    if (!this.tags.has(tag)) this.tags.set(tag, { name: tag, description: `The class ${className}.` });
    const add = (name: string, method: string, operation: (id: string) => object, suffix = ''): void => {
      const path = `/machines/${smName ?? smId}/${encodeURIComponent(name)}${suffix}`;
      if (path in this.paths) return;
      const operationId = this.#identifiers.take(`${tag}_${name}${suffix}`);
      this.paths[path] = { [method]: { operationId, tags: [tag], ...operation(operationId) } };
    };
    for (const member of members) {
      if (member.kind === 'feed') {
        add(member.name, 'get', (id) => this.#stream(machine, member, id));
        continue;
      }
      const method = member.kind === 'view' && !member.takesArgument ? 'get' : 'post';
      add(member.name, method, (id) => this.#call(machine, member, id));
    }
    if (machine.offersWatch)
      add('watch', 'get', () => stream('All events', parametersOf(machine, false, ...STREAM_PARAMETERS)));
    // Last, so that no other operation of the machine loses its identifier.
    for (const member of members.filter(({ kind }) => kind === 'view'))
      add(member.name, 'get', (id) => this.#stream(machine, member, id), '/live');
  }

  /** The argument is described as a string, since few generators can turn a parameter into JSON themselves. */
  #stream(machine: ListedMachine, { name, kind, argument, derivesKey }: ListedMember, id: string): object {
    const own =
      argument &&
      parameter(
        'argument',
        'The argument as JSON.',
        {
          ...STRING,
          contentMediaType: 'application/json',
          contentSchema: this.#hoisted(argument.schema, id),
        },
        { required: !argument.isOptional },
      );
    const parameters = [
      ...(own === undefined ? [] : [own]),
      ...parametersOf(machine, derivesKey, ...STREAM_PARAMETERS),
    ];
    return kind === 'feed'
      ? stream(`The feed ${name}`, parameters)
      : stream(
          `The view ${name}, live`,
          parameters,
          'is a CallResult or a CallRejection, and comes whenever that changes',
        );
  }

  #call(machine: ListedMachine, { name, kind, argument, derivesKey }: ListedMember, id: string): object {
    return {
      summary: `The ${kind} ${name}`,
      parameters:
        kind === 'command'
          ? parametersOf(machine, derivesKey, 'idempotencyKey')
          : parametersOf(machine, derivesKey, ...(kind === 'view' ? VIEW_PARAMETERS : [])),
      ...(argument !== undefined && {
        requestBody: { required: !argument.isOptional, content: json(this.#hoisted(argument.schema, id)) },
      }),
      responses: {
        200: ref('responses', 'Result'),
        422: ref('responses', 'Rejection'),
        default: ref('responses', 'Failure'),
      },
    };
  }

  /** Moves a schema and its `$defs` into the components, since `#` now means the whole document. */
  #hoisted({ $defs = {}, ...root }: JsonSchema, operationId: string): JsonSchema {
    const parts = [
      { pointer: '#', name: 'argument', schema: root },
      ...Object.entries($defs as Record<string, JsonSchema>).map(([name, schema]) => ({
        pointer: `#/$defs/${name.replaceAll('~', '~0').replaceAll('/', '~1')}`,
        name,
        schema,
      })),
    ].map((part) => ({ ...part, name: this.#identifiers.take(`${operationId}_${part.name}`) }));
    const moved = ({ $ref, ...rest }: JsonSchema): JsonSchema => {
      const target = parts.find(({ pointer }) => $ref === pointer || $ref === encodeURI(pointer));
      // Any other reference would dangle, and make the whole document invalid.
      return target === undefined ? rest : { ...ref('schemas', target.name), ...rest };
    };
    for (const { name, schema } of parts) this.schemas[name] = mapSchemas(schema, moved);
    return moved({ $ref: '#' });
  }
}

const parametersOf = (
  { groups }: ListedMachine,
  derivesKey: boolean | undefined,
  ...more: (keyof typeof PARAMETERS)[]
): JsonSchema[] => {
  const where = groups === undefined ? ['groupIdx', 'optionalKey', 'groups'] : ['key'];
  return [...(derivesKey === true ? [] : where), 'timeoutMs', ...more].map((name) => ref('parameters', name));
};

const stream = (
  summary: string,
  parameters: readonly object[],
  data = 'is an event as JSON, and `id` its cursor',
): object => ({
  summary,
  parameters,
  responses: {
    200: {
      description: `Server-sent events. \`data\` ${data}. A \`failure\` event ends the stream.`,
      content: { 'text/event-stream': { schema: STRING } },
    },
    default: ref('responses', 'Failure'),
  },
});

const VIEW_PARAMETERS = ['consistency', 'seen'] as const;
const STREAM_PARAMETERS = ['after', 'lastEventId', 'accessToken'] as const;

export const openApiOf = (machines: readonly ListedMachine[], { path, version }: OpenApiOptions): object => {
  const document = new Document();
  for (const machine of machines) document.add(machine);
  return {
    openapi: '3.1.0',
    info: { title: 'Gaios machines', version },
    servers: [{ url: path || '/' }],
    // The same with and without tokens, so that a client that was generated in development works in production.
    security: [{ bearer: [] }, {}],
    tags: [...document.tags.values()],
    paths: document.paths,
    components: {
      securitySchemes: { bearer: { type: 'http', scheme: 'bearer' } },
      parameters: PARAMETERS,
      responses: RESPONSES,
      schemas: document.schemas,
    },
  };
};
