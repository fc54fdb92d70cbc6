/**
 * Splits SQL into statements and tokens, by the rules of SQLite's tokenize.c and complete.c. better-sqlite3 offers
 * neither the authorizer nor the end of a statement, and EXPLAIN would already apply a PRAGMA.
 */

export interface Token {
  /** The token's text in lower case, and without quotes. */
  readonly text: string;
  /** Quoted text is never a keyword. It may be a name even in single quotes. */
  readonly isQuoted: boolean;
}

export interface SqlStatement {
  readonly sql: string;
  /** The statement's tokens, without the closing semicolon. There is at least one. */
  readonly tokens: readonly Token[];
}

const SKIPPED = /[ \t-\r\uFEFF]+|--[^\n]*|\/\*[^]*?(?:\*\/|$)/;
const QUOTED = /(?:'[^']*'?)+|(?:"[^"]*"?)+|(?:`[^`]*`?)+|\[[^\]]*\]?/;
/** A keyword, a name, a number or a parameter. */
const WORD = /[:@#]?[\w$\u0080-\uFFFF]+/;
export const TOKEN = new RegExp(`(${SKIPPED.source})|(${QUOTED.source})|${WORD.source}|[^]`, 'g');

export const splitStatements = (text: string): readonly SqlStatement[] => {
  // SQLite reads up to the first NUL.
  const [sql = ''] = text.split('\0', 1);
  const statements: SqlStatement[] = [];
  let tokens: Token[] = [];
  let start = 0;
  const finish = (end: number): void => {
    if (tokens.length > 0) statements.push({ sql: sql.slice(start, end), tokens });
    [tokens, start] = [[], end];
  };
  for (const { 0: token, 1: skipped, 2: quoted, index } of sql.matchAll(TOKEN)) {
    if (skipped !== undefined) continue;
    if (token === ';' && !isInTrigger(tokens)) finish(index + 1);
    else tokens.push({ text: lowerCase(quoted === undefined ? token : unquote(token)), isQuoted: !!quoted });
  }
  finish(sql.length);
  return statements;
};

/** The keyword or punctuation at this index, which counts from the end if it is negative; '' if there is none. */
export const keywordAt = (tokens: readonly Token[], index: number): string => {
  const token = tokens.at(index);
  return token === undefined || token.isQuoted ? '' : token.text;
};

/** The first keywords of a statement, with spaces between them. */
export const headOf = (tokens: readonly Token[]): string =>
  Array.from({ length: 8 }, (_, index) => keywordAt(tokens, index)).join(' ');

/** The body of a trigger has semicolons. It ends with `; END`, whereas the `END` of a `CASE` follows no semicolon. */
const isInTrigger = (tokens: readonly Token[]): boolean =>
  /^(explain (query plan )?)?create (temp |temporary )?trigger /.test(headOf(tokens)) &&
  !(keywordAt(tokens, -2) === ';' && keywordAt(tokens, -1) === 'end');

const unquote = (token: string): string => {
  const quote = token.charAt(0);
  return quote === '[' ? token.slice(1, -1) : token.slice(1, -1).replaceAll(quote + quote, quote);
};

/** SQLite ignores the case of ASCII letters only. */
const lowerCase = (text: string): string => text.replace(/[A-Z]+/g, (letters) => letters.toLowerCase());
