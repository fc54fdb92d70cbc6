/** Inspects the source text of classes, to find out what a method does, including the methods that it calls. */

import { codeOf, membersOf, wordsIn, type Method } from './class-source.ts';

/** Matches the method names of a logger. Calls of these methods are treated as having no effect. */
export const LOGS = /^(?:trace|debug|info|log|warn|error)$/;
/**
 * Matches the keywords and functions whose calls are harmless even if their result is unused. They change nothing but
 * their arguments, like the functions that consume a stream. A bundler may append digits to their names.
 */
const HARMLESS_FUNCTION =
  /^(?:super|if|for|while|switch|catch|return|yield|await|async|console|Object|Promise|(?:pipeline|finished|json|text|buffer|arrayBuffer)\d*|once|sleep|(?:assert|check|validate)\w*)$/;
const DECLARATION =
  /\b(?:const|let|var|function)\b\s*(?:[[{][^;]*?[\]}]\s*(?:=|of)|[\w$]+)|,\s*[\w$]+\s*=(?!=)|\([^()]*\)\s*=>|[\w$]+\s*=>/g;
/**
 * Matches an assignment, or a call that changes a collection. It captures the variable with which the target begins.
 */
const WRITE =
  /(?<![.#\w$])([a-z_$][\w$]*)(?:\.[\w$]+|\[[^\]]*\])*(?:\s*=(?![=>])|\.(?:set|add|clear|delete|splice|emit)\()|Object\.assign\(([\w$]+)[.,]/gi;
/**
 * Matches a call whose result is unused, which must therefore be made for its side effect. It captures the variable,
 * and the method if there is one.
 */
const DROPPED_CALL =
  /(?:^|[;{})]|[\w$\]'][ \t]*\n|\belse\b|\bvoid\b|=>(?<=forEach\([^;=]*=>))\s*(?:await\s+)?([a-z_$][\w$]*)(?:\??\.([\w$]+))*\s*(?:\?\.)?\((?![^()]*\)\s*\{)/gi;
/** Matches the start of a timer that outlives the call. */
const TIMER = /(?<![.#\w$])(?:setInterval\(|setTimeout\(\s*(?:\(|async\b|function\b|this\.))/;
/**
 * Matches a `#private` field that is initialized from a variable. Unless that variable is a parameter of the
 * constructor, all objects of the class share its value.
 */
const ALIAS = /(#[\w$]+)\s*=\s*(?!null|undefined|this\b)([a-z_$][\w$]*)[\w$.]*\s*(?:[;\n]|$)/gi;

const methodsOf = (Class: unknown): Method[] => {
  const members = membersOf(codeOf(Class));
  const { parameters = '', body = '' } = members?.methods.find(({ name }) => name === 'constructor') ?? {};
  const aliases = [...`${members?.fields};${body}`.matchAll(ALIAS)].flatMap(([, field, variable]) =>
    wordsIn(parameters).includes(variable!) ? [] : [field],
  );
  const hidden = (members?.methods ?? []).filter(({ name }) => name !== 'constructor');
  // Also read the methods on the prototype. One may have been added later, and `membersOf` cannot split the text of
  // every class.
  const fields = Object.getOwnPropertyDescriptors((Class as { prototype?: object }).prototype ?? {});
  const added = Object.entries(fields).flatMap(([name, { value }]): Method[] => {
    if (typeof value !== 'function' || name === 'constructor') return [];
    const [, head = '', rest = ''] = /^([^)]*)([^]*)/.exec(codeOf(value))!;
    return [{ name, parameters: head, body: rest }];
  });
  const unalias = (text: string, field: string): string => (aliases.includes(field) ? 'sharedObject' : text);
  return [...hidden, ...added].map((method) => ({
    ...method,
    body: method.body.replace(/this\.(#[\w$]+)(?=\??\.|\[|\()/g, unalias),
  }));
};

/**
 * Returns the methods named in `roots`, and all methods that they may call. A call is assumed to reach the method of
 * that name in each of the classes.
 */
const reachedFrom = (classes: readonly unknown[], roots: readonly string[]): Method[] => {
  const all = classes.flatMap(methodsOf);
  const names = new Set(roots);
  // The loop also visits the names that it adds.
  for (const name of names)
    for (const { body } of all.filter((each) => each.name === name))
      for (const [, called] of body.matchAll(/\.([#\w$]+)/g)) names.add(called!);
  return all.filter(({ name }) => names.has(name));
};

/**
 * Whether `loadSnapshot` evidently changes something outside its own object, such as an index in a variable of its
 * module.
 */
export const loadsOutside = (classes: readonly unknown[]): boolean =>
  reachedFrom(classes, ['loadSnapshot']).some(({ parameters, body }) => {
    const declared = [parameters, ...(body.match(DECLARATION) ?? [])].flatMap(wordsIn);
    const own = new Set(['this', 'const', 'let', 'var', ...declared]);
    return (
      TIMER.test(body) ||
      [...body.matchAll(WRITE)].some(([, variable, target]) => !own.has((variable ?? target)!)) ||
      [...body.matchAll(DROPPED_CALL)].some(
        ([, variable = '', method = '']) =>
          !own.has(variable) && !HARMLESS_FUNCTION.test(variable) && !LOGS.test(method),
      )
    );
  });

/**
 * Whether a field is evidently state: `beginSnapshot` reads it, and so do operations or queries. A counter that they
 * only set or increment is not state.
 */
export const isSavedState = (classes: readonly unknown[], field: string): boolean => {
  const reads = (roots: readonly string[]): boolean =>
    reachedFrom(classes, roots).some(({ body }) => {
      const uses = body.replace(/(?:^|[;{}])\s*this\.[\w$]+\s*(?:\+\+|--|[-+]?=(?!=))/g, ';');
      return [...uses.matchAll(/\bthis\.([\w$]+)/g)].some(([, name]) => name === field);
    });
  return reads(['beginSnapshot']) && reads(['execute', 'executeBatch', 'query']);
};
