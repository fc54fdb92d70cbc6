/**
 * Compares the names in two sets of the reports in `api/`: entries, their exports, the members of these, and the strings
 * of their unions. It does not matter where a declaration is, or whether a type is written inline or has a name.
 */

/** By the names of their files. */
export type Reports = ReadonlyMap<string, string>;

/** A declaration or a member. */
interface Named {
  readonly members: Map<string, Named>;
  /** The words of its type, among which are the names of other declarations. Empty for a class or an interface. */
  readonly mentions: Set<string>;
}

interface Report {
  readonly exports: Map<string, Named>;
  readonly unexported: Map<string, Named>;
}

const DECLARATION =
  /^(?<isExported>export )?(?<isTypeOnly>\(type only\) )?(?:\(as (?<alias>\S+)\) )?(?:abstract )?(?<kind>class|interface|type|const|let|function|namespace) (?<name>[\w$]+)/;
const MEMBER =
  /^ +(?:(?:protected|abstract|readonly|get|set) )*(?<isStatic>static )?(?:readonly )?(?<name>[\w$]+|"[^"]*"|\[[\w$.]+\])\??[:(<]/;
/** A string that is a member of a union, or the whole type of a member. One with spaces is a text, which may be reworded. */
const STRING = /(?<=\| |: )"[^"\s]*"(?=;| \||$)|"[^"\s]*"(?= \|)/g;

const childOf = (parent: Map<string, Named>, name: string): Named => {
  if (!parent.has(name)) parent.set(name, { members: new Map(), mentions: new Set() });
  return parent.get(name) as Named;
};

const parse = (text: string): Report => {
  const report: Report = { exports: new Map(), unexported: new Map() };
  /** The declaration, and the members that enclose the present line. */
  let path: { named: Named; depth: number }[] = [];
  for (const line of text.split('\n')) {
    const depth = line.search(/\S/);
    const declared = DECLARATION.exec(line)?.groups;
    if (declared !== undefined) {
      const { isExported, isTypeOnly, kind, name, alias = name } = declared;
      const named = childOf(isExported ? report.exports : report.unexported, alias);
      path = [{ named, depth: -1 }];
      if (!isTypeOnly && kind !== 'type' && kind !== 'interface') childOf(named.members, '(its value)');
      if (kind === 'class' || kind === 'interface') continue;
    }
    if (depth < 0 || line.startsWith('//')) continue;

    const member = MEMBER.exec(line)?.groups;
    // A line that begins with a bracket goes on with the member that was begun at the same depth.
    path = path.filter((each) => each.depth < depth || (each.depth === depth && member === undefined));
    let { named } = path[path.length - 1];
    if (member !== undefined) {
      named = childOf(named.members, `${member.isStatic ?? ''}${member.name}`);
      path.push({ named, depth });
    }
    for (const [word] of line.matchAll(/\b[A-Z][\w$]*/g)) named.mentions.add(word);
    // The keys of `Omit` and `Exclude` are what a type lacks.
    if (!line.includes('<')) for (const [string] of line.matchAll(STRING)) childOf(named.members, string);
  }
  return report;
};

/** These, and the declarations that they lead to by the names of their types. */
const withMentioned = (start: readonly Named[], scopes: readonly Map<string, Named>[]): Named[] => {
  const found = new Set(start);
  for (const { mentions } of found)
    for (const name of mentions) for (const scope of scopes) if (scope.has(name)) found.add(scope.get(name));
  return [...found];
};

/** `@gaios.machine.internal.txt` is the report of `@gaios/machine/internal`. */
const isInternal = (file: string): boolean => file.endsWith('.internal.txt');

/** The exports of public entries that `released` lacks. A name that another entry had is not new. */
export const addedExports = (released: Reports, present: Reports): string[] => {
  const namesOf = (reports: Reports): Set<string> =>
    new Set(
      [...reports].flatMap(([file, text]) => (isInternal(file) ? [] : [...parse(text).exports.keys()])),
    );
  const known = namesOf(released);
  return [...namesOf(present)].filter((name) => !known.has(name));
};

/** What `released` has and `present` lacks, such as `gaios.txt: Node.propose`. */
export const droppedNames = (released: Reports, present: Reports): string[] => {
  const reports = new Map([...present].map(([file, text]) => [file, parse(text)]));
  const allExports = [...reports.values()].map(({ exports }) => exports);
  return [...released].flatMap(([file, text]) => {
    if (isInternal(file)) return [];
    const [before, after] = [parse(text), reports.get(file)];
    if (after === undefined) return [`${file}: the whole entry`];
    const scopes = [after.unexported, ...allExports];

    const compare = (path: string, olds: readonly Named[], candidates: readonly Named[]): string[] => {
      if (candidates.length === 0) return [`${file}: ${path}`];
      const members = olds.flatMap((old) => [...old.members]);
      const holders = members.length === 0 ? [] : withMentioned(candidates, scopes);
      return members.flatMap(([name, old]) => {
        // Being a value is not inherited from a type that is mentioned.
        const among = name === '(its value)' ? candidates : holders;
        return compare(
          `${path}.${name}`,
          [old],
          among.flatMap((each) => each.members.get(name) ?? []),
        );
      });
    };
    const types = new Map([...before.unexported].filter(([, { members }]) => !members.has('(its value)')));
    const dropped = [...before.exports].flatMap(([name, old]) =>
      compare(name, withMentioned([old], [types]), [after.exports.get(name) ?? []].flat()),
    );
    return [...new Set(dropped)];
  });
};

/** The entry whose report a file is: `@gaios/testkit/sim` for `@gaios.testkit.sim.txt`. */
const entryOf = (file: string): string => file.replace(/\.txt$/, '').replaceAll('.', '/');

/** The identifiers of a path such as `Box.static open` or `Mode."write"`. */
const partsOf = (path: string): string[] =>
  path
    .replace('.(its value)', '')
    .replace('static ', '')
    .match(/[\w$]+/g);

/** The names before the colon of each item under "Removed", in the changelog's first entry. */
const removedIn = (changelog: string): Set<string> => {
  const [, firstEntry = ''] = changelog.split(/^## /m);
  const section = firstEntry.split(/^### /m).find((text) => text.startsWith('Removed\n')) ?? '';
  const heads = section.match(/^- (?:`[^`]*`|[^`:])*/gm) ?? [];
  const names = heads.flatMap((head) => [...head.matchAll(/`([^`]+)`/g)].map(([, name]) => name));
  // `tuning.auditInterval` is `auditInterval` in every type that has it. `Node.propose` is only that of `Node`.
  return new Set(names.map((name) => (/^[A-Z]/.test(name) ? name : name.split('.').at(-1))));
};

interface Texts {
  /** The pages for users of the last release. */
  readonly manual: string;
  /** The present changelog. */
  readonly changelog: string;
}

/** Those of `droppedNames` that the manual shows, unless the changelog lists them as removed. */
export const brokenPromises = (dropped: readonly string[], { manual, changelog }: Texts): string[] => {
  const words = new Set([...manual.matchAll(/[\w$]+/g), ...manual.matchAll(/[\w@/-]+/g)].flat());
  const removed = removedIn(changelog);
  return dropped.filter((line) => {
    const [file, path] = line.split(/: (.*)/);
    const names = path === 'the whole entry' ? [entryOf(file)] : partsOf(path);
    const isListed = removed.has(names.at(-1)) || removed.has(names.join('.'));
    return [entryOf(file), ...names].every((name) => words.has(name)) && !isListed;
  });
};
