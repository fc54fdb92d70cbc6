/**
 * Tells whether the function of `db.prepare` gives one query for all arguments. A stand-in cannot notice `typeof` or `===`, in the
 * function or in one that it calls. So the function's text must show that it tests nothing, and calls only Drizzle.
 */

/** Drizzle's functions, and the methods of its builders. `__name` is the bundler's. */
const CALLS_OF_DRIZZLE = new Set(
  `sql eq ne gt gte lt lte and or not like notLike between notBetween inArray notInArray isNull isNotNull exists notExists
  asc desc count countDistinct sum sumDistinct avg avgDistinct min max alias getTableColumns union unionAll intersect except
  select selectDistinct insert update delete from values set where returning limit offset orderBy groupBy having as with mapWith
  innerJoin leftJoin rightJoin fullJoin crossJoin onConflictDoNothing onConflictDoUpdate findFirst findMany
  return __name`.split(/\s+/),
);

/** A part of a template, from its beginning or the end of a substitution, up to its end or the next substitution. */
const TEMPLATE_TEXT = /(?:\\[^]|\$(?!\{)|[^\\`$])*(?:`|\$\{)/y;
/** Spacing or a comment, a text, a word, or a sign. The other signs of JavaScript can test or compute. */
const BUILDER_TOKEN =
  /(\s+|\/\/.*|\/\*[^]*?\*\/)|'(?:\\.|[^\\'])*'|"(?:\\.|[^\\"])*"|[\w$#]+|=>|\.\.\.|[.,:;(){}[\]`]/y;
const TESTING_WORDS = new Set('if switch for while do try typeof instanceof in function new'.split(' '));

/** The tokens of the text, without what is within templates. Undefined if it has a sign that `BUILDER_TOKEN` lacks. */
const tokensOfBuilder = (text: string): string[] | undefined => {
  const tokens: string[] = [];
  /** For each open brace, whether it begins a substitution. */
  const braces: boolean[] = [];
  for (let at = 0; at < text.length;) {
    BUILDER_TOKEN.lastIndex = at;
    const [token, spacing] = BUILDER_TOKEN.exec(text) ?? [];
    if (token === undefined) return undefined;
    at += token.length;
    if (spacing === undefined) tokens.push(token);
    if (token === '{') braces.push(false);
    if (token !== '`' && !(token === '}' && braces.pop() === true)) continue;
    TEMPLATE_TEXT.lastIndex = at;
    const [part] = TEMPLATE_TEXT.exec(text) ?? [];
    if (part === undefined) return undefined;
    at += part.length;
    if (part.endsWith('{')) braces.push(true);
    tokens.push(part.endsWith('{') ? '{' : ')');
  }
  return tokens;
};

export const isPlainBuilder = (build: (...values: never[]) => unknown): boolean =>
  tokensOfBuilder(Function.prototype.toString.call(build))?.every((token, at, tokens) => {
    const [owner, dot, before] = [tokens[at - 3], tokens[at - 2], tokens[at - 1] ?? ','];
    // A word before a colon is the name of a field.
    if (TESTING_WORDS.has(token)) return before === '.' || tokens[at + 1] === ':';
    if (token !== '(' && token !== '`' && token !== '[') return true;
    if (/^(=>|\.\.\.|[,:;({[])$/.test(before)) return true;
    // The bundler numbers the names that clash. A method of `this` is the user's own.
    const isCallOfDrizzle = CALLS_OF_DRIZZLE.has(before.replace(/\d+$/, ''));
    return token !== '[' && isCallOfDrizzle && !(dot === '.' && owner === 'this');
  }) ?? false;
