/** Splits the source of a class, as `Function.prototype.toString` gives it, into tokens and members. The source is valid JavaScript. */

export interface Token {
  /** A string, a regular expression or a piece of a template is `"`. `?.` is `.`, and `${` is `(`. */
  readonly text: string;
  readonly beginsLine: boolean;
  /** For a bracket, the index of its partner. */
  partner?: number;
}

/** The tokens from `from` up to, but without, `to`. */
export interface Range {
  readonly from: number;
  readonly to: number;
}

export interface ClassMember extends Range {
  readonly name: string;
  readonly isStatic: boolean;
  /** A method, an accessor, or a field that holds a function. */
  readonly isFunction: boolean;
}

const NAME = /#?[\p{ID_Start}$_][\p{ID_Continue}$]*/u;
const SKIPPED = /(?:\s|\/\/.*|\/\*[^]*?\*\/)*/y;
const STRING = /"[^"\\]*(?:\\[^][^"\\]*)*"|'[^'\\]*(?:\\[^][^'\\]*)*'/y;
const REGEXP = /\/(?:\\.|\[(?:\\.|[^\]\\\n])*\]|[^/\\[\n])+\/\w*/y;
const TEMPLATE_PIECE = /[^](?:\\[^]|\$(?!\{)|[^`\\$])*(?:`|\$\{)/y;
const OTHER = new RegExp(
  String.raw`${NAME.source}|\d[\w.]*|\.\.\.|\?\.(?!\d)|=>|\+\+|--|[=!]==?|(?:\*\*|<<|>>>?|&&|\|\||\?\?|[-+*/%&|^<>])=?|[^]`,
  'uy',
);
const OPERATORS = /^(?:return|typeof|void|delete|throw|new|in|of|instanceof|case|else|do|await|yield)$/;

export const isName = (text = ''): boolean => /^#?[\p{ID_Start}$_]/u.test(text) && !OPERATORS.test(text);

/** Whether an expression can end with the token at this index. */
export const endsValue = (tokens: readonly Token[], at: number): boolean => {
  const text = tokens[at]?.text ?? '';
  return isName(text) || tokens[at - 1]?.text === '.' || /^(?:["\d)\]}]|\+\+|--)/.test(text);
};

export const tokensOf = (source: string): Token[] => {
  const tokens: Token[] = [];
  const open: { readonly at: number; readonly isInTemplate: boolean }[] = [];
  let [offset, beginsLine] = [0, false];
  const read = (pattern: RegExp): string | undefined => {
    pattern.lastIndex = offset;
    const [text] = pattern.exec(source) ?? [];
    offset += text?.length ?? 0;
    return text;
  };
  const add = (text: string, isInTemplate = false): void => {
    const at = tokens.push({ text, beginsLine }) - 1;
    beginsLine = false;
    if (/^[([{]$/.test(text)) open.push({ at, isInTemplate });
    const partner = /^[)\]}]$/.test(text) ? open.pop()?.at : undefined;
    if (partner !== undefined) [tokens[at]!.partner, tokens[partner]!.partner] = [partner, at];
  };
  while (((beginsLine = read(SKIPPED)!.includes('\n')), offset < source.length)) {
    const resumesTemplate = source[offset] === '}' && open.at(-1)?.isInTemplate === true;
    const piece = resumesTemplate || source[offset] === '`' ? read(TEMPLATE_PIECE) : undefined;
    if (piece !== undefined) {
      if (resumesTemplate) add(')');
      add('"');
      if (!piece.endsWith('`')) add('(', true);
    } else if (read(STRING) !== undefined) add('"');
    else if (source[offset] === '/' && !endsValue(tokens, tokens.length - 1) && read(REGEXP)) add('"');
    else add(read(OTHER)!.replace(/^\?\.$/, '.'));
  }
  return tokens;
};

/** The index after the token, or after its partner if it opens a bracket. */
export const after = (tokens: readonly Token[], at: number): number =>
  Math.max(at, tokens[at]?.partner ?? at) + 1;

/** The index after the expression that begins at `from`. */
export const endOfExpression = (tokens: readonly Token[], from: number): number => {
  let at = from;
  for (; at < tokens.length; at = after(tokens, at)) {
    const { text, beginsLine } = tokens[at]!;
    const beginsNext =
      at > from && beginsLine && endsValue(tokens, at - 1) && !/^(?:in|instanceof)$/.test(text);
    if (/^[;,)\]}]$/.test(text) || (beginsNext && /^[#\p{ID_Start}$_]/u.test(text))) break;
  }
  return at;
};

/** The members of a class. The range of a field is its initializer, and that of a method begins with its parameters. */
export const membersOf = (tokens: readonly Token[]): ClassMember[] => {
  const members: ClassMember[] = [];
  let head: string[] = [];
  for (let at = (tokens.at(-1)?.partner ?? tokens.length) + 1; at < tokens.length;) {
    const { text, beginsLine } = tokens[at]!;
    const [name = '', isStatic] = [head.at(-1), head[0] === 'static' && head.length > 1];
    let next = after(tokens, at);
    if (text === '=') {
      next = endOfExpression(tokens, at + 1);
      members.push({ name, isStatic, isFunction: isFunctionAt(tokens, at + 1), from: at + 1, to: next });
    } else if (text === '(') {
      next = after(tokens, next);
      members.push({ name, isStatic, isFunction: true, from: at, to: next });
    } else if (/^[;{}]$/.test(text) || (beginsLine && name !== '')) {
      members.push({ name, isStatic, isFunction: false, from: at, to: at });
      if (!/^[;{}]$/.test(text)) next = at;
    } else {
      head.push(text);
      at = next;
      continue;
    }
    [head, at] = [[], next];
  }
  return members;
};

/** A bundler that keeps names wraps a function in a call of `__name`. */
const isFunctionAt = (tokens: readonly Token[], at: number): boolean =>
  tokens[at]?.text.startsWith('__name') === true
    ? isFunctionAt(tokens, at + 2)
    : tokens[at]?.text === 'function' || tokens[after(tokens, at)]?.text === '=>';
