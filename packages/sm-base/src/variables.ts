/** Environment variables as people write them into files. */

type Variables = Readonly<Record<string, string | undefined>>;

/**
 * The variables of Gaios and of AWS whose values are in quotes, without those quotes. `docker run --env-file` keeps the
 * quotes that a shell would remove.
 */
export const unquotedVariables = (env: Variables): Record<string, string> =>
  Object.fromEntries(
    Object.entries(env).flatMap(([name, value = '']) => {
      const quoted = /^(GAIOS|AWS)_/.test(name) ? /^(["'])(.*)\1$/.exec(value.trim()) : null;
      return quoted === null ? [] : [[name, quoted[2]!]];
    }),
  );
