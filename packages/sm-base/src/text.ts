/**
 * Helpers for text that comes from outside: parsing it as JSON, reading it from environment variables, and printing it
 * safely.
 */

/** The deepest nesting that `parseJson` accepts. It is far deeper than anything that Gaios writes. */
const JSON_DEPTH_MAX = 32;

/**
 * `JSON.parse` with bounded nesting. `JSON.parse` itself takes any depth, but whatever walks the value afterwards, such
 * as `JSON.stringify`, runs out of stack.
 *
 * @throws SyntaxError
 */
export const parseJson = (text: string): unknown => {
  const value: unknown = JSON.parse(text);
  if (isDeeper(value, JSON_DEPTH_MAX)) throw new SyntaxError(`nested deeper than ${JSON_DEPTH_MAX} levels`);
  return value;
};

const isDeeper = (value: unknown, levels: number): boolean =>
  typeof value === 'object' &&
  value !== null &&
  (levels === 0 || Object.values(value).some((each) => isDeeper(each, levels - 1)));

/** Control characters, separators of lines, and the marks that reorder the text around them. */
const UNPRINTABLE = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu;
const SHORT: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };

/**
 * Makes text safe for one line of a terminal or a log. Line breaks and control characters become escapes such as `\n`
 * and `\u001b`. These are the escapes of JSON, so a line of JSON keeps its meaning.
 */
export const printable = (text: string): string =>
  text.replaceAll(
    UNPRINTABLE,
    (char) => SHORT[char] ?? `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );

/**
 * Returns the `GAIOS_` and `AWS_` environment variables whose values are in quotes, with the quotes removed. `docker
 * run --env-file` keeps the quotes that a shell would remove.
 */
export const unquotedVariables = (
  env: Readonly<Record<string, string | undefined>>,
): Record<string, string> =>
  Object.fromEntries(
    Object.entries(env).flatMap(([name, value = '']) => {
      const quoted = /^(GAIOS|AWS)_/.test(name) ? /^(["'])(.*)\1$/.exec(value.trim()) : null;
      return quoted === null ? [] : [[name, quoted[2]!]];
    }),
  );
