/** Reads from the source text of classes what a method does, together with the methods that it calls. */

import { codeOf, membersOf, wordsIn, type Method } from './class-source.ts';

/** The methods of a logger. Nothing depends on a call of one. */
export const LOGS = /^(?:trace|debug|info|log|warn|error)$/;
/** Functions whose result may be dropped although they change nothing but their arguments, such as those that consume a stream. A bundler may number their names. */
const HARMLESS_FUNCTION =
  /^(?:super|if|for|while|switch|catch|return|yield|await|async|console|Object|Promise|(?:pipeline|finished|json|text|buffer|arrayBuffer)\d*|once|sleep|(?:assert|check|validate)\w*)$/;
const DECLARATION =
  /\b(?:const|let|var|function)\b\s*(?:[[{][^;]*?[\]}]\s*(?:=|of)|[\w$]+)|,\s*[\w$]+\s*=(?!=)|\([^()]*\)\s*=>|[\w$]+\s*=>/g;
/** An assignment, or a call that changes a collection. It captures the variable with which the target begins. */
const WRITE =
  /(?<![.#\w$])([a-z_$][\w$]*)(?:\.[\w$]+|\[[^\]]*\])*(?:\s*=(?![=>])|\.(?:set|add|clear|delete|splice|emit)\()|Object\.assign\(([\w$]+)[.,]/gi;
/** A call whose result is dropped, so that it is made for its effect. It captures the variable, and the method if there is one. */
const DROPPED_CALL =
  /(?:^|[;{})]|[\w$\]'][ \t]*\n|\belse\b|\bvoid\b|=>(?<=forEach\([^;=]*=>))\s*(?:await\s+)?([a-z_$][\w$]*)(?:\??\.([\w$]+))*\s*(?:\?\.)?\((?![^()]*\)\s*\{)/gi;
/** A timer that outlives the call. */
const TIMER = /(?<![.#\w$])(?:setInterval\(|setTimeout\(\s*(?:\(|async\b|function\b|this\.))/;
/** A `#private` field that begins as a variable. Unless that is a parameter, all objects of the class share its value. */
const ALIAS = /(#[\w$]+)\s*=\s*(?!null|undefined|this\b)([a-z_$][\w$]*)[\w$.]*\s*(?:[;\n]|$)/gi;

const methodsOf = (Class: unknown): Method[] => {
  const members = membersOf(codeOf(Class));
  const { parameters = '', body = '' } = members?.methods.find(({ name }) => name === 'constructor') ?? {};
  const aliases = [...`${members?.fields};${body}`.matchAll(ALIAS)].flatMap(([, field, variable]) =>
    wordsIn(parameters).includes(variable!) ? [] : [field],
  );
  const hidden = (members?.methods ?? []).filter(({ name }) => name !== 'constructor');
  // A method may have been put on the prototype later, and the text of a class cannot always be split.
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

/** The methods with these names, and all that they may call. A call counts for the method of that name in every class. */
const reachedFrom = (classes: readonly unknown[], roots: readonly string[]): Method[] => {
  const all = classes.flatMap(methodsOf);
  const names = new Set(roots);
  // The loop also visits the names that it adds.
  for (const name of names)
    for (const { body } of all.filter((each) => each.name === name))
      for (const [, called] of body.matchAll(/\.([#\w$]+)/g)) names.add(called!);
  return all.filter(({ name }) => names.has(name));
};

/** Whether a load evidently changes something that is not its object's, such as an index in its module. */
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

/** Whether `beginSnapshot` names this field, and operations or queries use its value. A counter that they only set is no state. */
export const isSavedState = (classes: readonly unknown[], field: string): boolean => {
  const reads = (roots: readonly string[]): boolean =>
    reachedFrom(classes, roots).some(({ body }) => {
      const uses = body.replace(/(?:^|[;{}])\s*this\.[\w$]+\s*(?:\+\+|--|[-+]?=(?!=))/g, ';');
      return [...uses.matchAll(/\bthis\.([\w$]+)/g)].some(([, name]) => name === field);
    });
  return reads(['beginSnapshot']) && reads(['execute', 'executeBatch', 'query']);
};
