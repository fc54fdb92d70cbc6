/** The settings in a YAML or JSON file. JSON is a subset of YAML, so one parser reads both. */

import { dirname, resolve } from 'node:path';
import type { Document, LineCounter, YAMLMap } from 'yaml';
import { yaml } from '#yaml';
import { attempt, CONFIG, settingRows, type Complain, type Entry, type Written } from './settings.ts';
import { Unreadable } from './unreadable.ts';
import { readText } from './text-file.ts';
import { whyUnknown } from './unknown.ts';

/** The deepest value is a list of sections. */
const VALUE_DEPTH_MAX = 2;
/** Aliases could multiply the values of a small file. */
const ALIASES_MAX = 100;

/** Where the library's message would quote the file, which may hold a secret, or speaks of its own API. */
const CAUSES: Readonly<Record<string, string>> = {
  MULTIPLE_DOCS: 'a second document begins here, but there must be only one',
  TAB_AS_INDENT: 'is indented with a tab, but YAML needs spaces',
  BAD_DQ_ESCAPE: 'has an invalid escape: inside double quotes, write \\\\ for a backslash',
  BAD_DIRECTIVE: 'a line must not begin with %',
  TAG_RESOLVE_FAILED: 'a value that begins with ! needs quotes',
  RESOURCE_EXHAUSTION: 'is nested too deeply',
};

/** What a copy from a web page brings along confuses the parser, whose message then misleads. */
const pastingMistake = (line: string): string | undefined => {
  if (line.startsWith('```')) return 'is the fence of a Markdown block: delete it';
  return line.includes('\u00a0') ? 'has a no-break space: replace it with a plain space' : undefined;
};

/** YAML takes a bracket or a brace for the beginning of a list or a map, and then complains about what follows it. */
const missingQuotes = (line: string): string | undefined => {
  if (/(?:: +|[=[,] *|- +)\[[\da-f]*:[\w:.%]*\]:\d/i.test(line))
    return 'an IPv6 address needs quotes, as in "[::1]:7100" or ["1=[::1]:7100"]';
  return /(?::|^ *-) +\{\w+\}\S/.test(line) ? 'a value that begins with { needs quotes' : undefined;
};

export const fileEntries = (path: string, complain: Complain): Entry[] =>
  attempt(complain, path, () => new SettingsFile(path, complain).entries()) ?? [];

/** Editors allow the comments of JavaScript in JSON. Blanks take their place, so that lines keep their numbers. */
const withoutComments = (json: string): string =>
  json.replaceAll(/"(?:[^"\\\n]|\\.)*"?|(?<=^|[\s,{}[\]"\d])(?:\/\/.*|\/\*[^]*?(?:\*\/|$))/g, (found) =>
    found.startsWith('"') ? found : found.replaceAll(/./g, ' '),
  );

class SettingsFile {
  readonly #path: string;
  readonly #text: string;
  readonly #complain: Complain;
  readonly #lines: LineCounter = new (yaml().LineCounter)();
  readonly #document: Document;
  readonly #seen = new Set<string>();
  #aliases = 0;

  constructor(path: string, complain: Complain) {
    this.#path = path;
    this.#complain = complain;
    const text = readText(path);
    this.#text = text;
    const isJson = /^\s*(\{\s*["/]|\/[/*])/.test(text);
    // With the failsafe schema every scalar stays text, so `clusterName: 007` and `synchronous: off` keep their meaning.
    this.#document = yaml().parseDocument(isJson ? withoutComments(text).replaceAll('\t', ' ') : text, {
      schema: 'failsafe',
      lineCounter: this.#lines,
      prettyErrors: false,
      uniqueKeys: false,
    });
  }

  entries(): Entry[] {
    const { errors, warnings, contents } = this.#document;
    // Later errors mostly follow from the first.
    const [error] = [...errors, ...warnings];
    if (error !== undefined) {
      const line = this.#text.split('\n')[this.#lines.linePos(error.pos[0]).line - 1] ?? '';
      const cause =
        pastingMistake(line) ??
        CAUSES[error.code] ??
        missingQuotes(line) ??
        `is not valid YAML or JSON: ${error.message.replace(/: .*/s, '')}`;
      this.#complain(this.#at(error.pos[0]), cause);
      return [];
    }
    if (isNothing(contents)) return [];
    if (!yaml().isMap(contents))
      throw new Unreadable('must consist of lines such as `dataDir: ./data`, or be a JSON object');
    return this.#section(contents, '');
  }

  #at(offset: number): string {
    return `${this.#path}:${this.#lines.linePos(offset).line}`;
  }

  #section({ items }: YAMLMap, prefix: string): Entry[] {
    return items.flatMap(({ key: name, value }) => {
      if (!yaml().isScalar(name)) throw new Unreadable('has a key that is not a name');
      const key = prefix + String(name.value);
      // Without a space after its colon, a key runs on into its value.
      const [shown = ''] = key.split(/[:=]/);
      const where = `${this.#at(name.range?.[0] ?? 0)}: ${shown.slice(0, 80)}`;
      const entries = attempt(this.#complain, where, () => {
        if (shown !== key) throw new Unreadable('needs a colon and a space before its value');
        return this.#entry(key, this.#resolved(value), where);
      });
      return entries ?? [];
    });
  }

  #entry(key: string, value: unknown, where: string): Entry[] {
    if (/[^\S ]/.test(key)) throw new Unreadable('has a no-break space or a tab: indent with plain spaces');
    if (this.#seen.has(key)) throw new Unreadable('is given twice');
    this.#seen.add(key);
    const row = settingRows.find((each) => each.key === key && each !== CONFIG);
    const first = settingRows.find((each) => each.key.startsWith(`${key}.`));
    if (row === undefined && first === undefined) throw new Unreadable(whyUnknown(key, 'key'));
    if (isNothing(value)) return [];
    if (row !== undefined)
      return [{ row, written: this.#written(value, 0), where, base: dirname(resolve(this.#path)) }];
    if (yaml().isMap(value)) return this.#section(value, `${key}.`);
    throw new Unreadable(`must be a section, with keys such as ${first?.key.slice(key.length + 1)}`);
  }

  #written(value: unknown, depth: number): Written {
    if (!yaml().isSeq(value) && !yaml().isMap(value))
      return yaml().isScalar(value) ? String(value.value) : '';
    if (depth === VALUE_DEPTH_MAX) throw new Unreadable('is nested too deeply');
    const inner = (each: unknown): Written => this.#written(this.#resolved(each), depth + 1);
    if (yaml().isSeq(value)) return value.items.map(inner);
    const fields = value.items.map(
      (pair) => [yaml().isScalar(pair.key) ? String(pair.key.value) : '', inner(pair.value)] as const,
    );
    if (new Map(fields).size < fields.length) throw new Unreadable('has an item with the same key twice');
    return Object.fromEntries(fields);
  }

  #resolved(value: unknown): unknown {
    if (!yaml().isAlias(value)) return value;
    if (++this.#aliases > ALIASES_MAX) throw new Unreadable(`the file has more than ${ALIASES_MAX} aliases`);
    const target = value.resolve(this.#document);
    if (target === undefined)
      throw new Unreadable('is an alias without an anchor: a value that begins with * needs quotes');
    return target;
  }
}

/** A key without a value, or with `null`, is not set. */
const isNothing = (value: unknown): boolean =>
  value === null ||
  (yaml().isScalar(value) && value.type === 'PLAIN' && /^(|~|null)$/i.test(value.source ?? ''));
