/** An entry of a machine in one line, for the console and for `gaios log`. */

type Fields = Readonly<Record<string, unknown>>;
type Show = (value: unknown) => string;

const listOf = (value: unknown): readonly unknown[] => value as readonly unknown[];

const callOf = ({ name, argument }: Fields, show: Show): string =>
  `${String(name)}(${argument === undefined ? '' : show(argument)})`;

const wordings: Readonly<Record<string, (fields: Fields, show: Show) => string>> = {
  command: callOf,
  commands: ({ commands }, show) =>
    listOf(commands)
      .map((each) => callOf(each as Fields, show))
      .join('; '),
  upgrade: ({ from, to }) =>
    from === 0 ? `begin with version ${Number(to)}` : `upgrade from version ${Number(from)} to ${Number(to)}`,
  switch: ({ version, to, hash, label, isConfirmed }) =>
    `${version === 0 ? 'begin with' : `switch from version ${Number(version)} to`} release ${Number(to)} ` +
    `(${[String(hash).slice(0, 12), label, isConfirmed === true && 'confirmed'].filter(Boolean).join(', ')})`,
  deployed: ({ commands }) => `all voters have the commands ${listOf(commands).join(', ')}`,
  deadLetters: ({ action, ids }) => `${String(action)} dead letters ${listOf(ids).join(', ')}`,
  performed: ({ effects }, show) =>
    `performed ${(effects as readonly unknown[][])
      .map(([, id, outcome]) => `${String(id)}${outcome === undefined ? '' : `: ${show(outcome)}`}`)
      .join('; ')}`,
  delivery: ({ from, messages }, show) => {
    const { groupIdx, smId } = from as Fields;
    const calls = (messages as readonly unknown[][]).map(([, name, argument]) =>
      callOf({ name, argument }, show),
    );
    return `from machine ${Number(smId)} in group ${Number(groupIdx)}: ${calls.join('; ')}`;
  },
  newer: ({ version }) => `an entry of format ${Number(version)} that needs a newer Gaios`,
};

/**
 * `described`: from `describeEntry`. A command looks like its call. Sessions are left out, since their ids would let a
 * reader act in them. The text may hold control characters.
 */
export const entryText = (described: Fields, show: Show): string => {
  const { kind, version, session: _session, ...fields } = described;
  const rest = Object.keys(fields).length === 0 ? '' : ` ${show(fields)}`;
  const text = wordings[String(kind)]?.(described, show) ?? `${String(kind)}${rest}`;
  return version && !['upgrade', 'switch', 'newer'].includes(String(kind))
    ? `${text} [version ${Number(version)}]`
    : text;
};
