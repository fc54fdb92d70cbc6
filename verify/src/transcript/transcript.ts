/**
 * A transcript as text. It consists of comments that tell the story, and steps. A step is a command, a line `----`, and
 * what happened, up to an empty line. Parsing and printing are inverse, so that rewriting changes only what happened.
 */

export interface TranscriptStep {
  /** The line number of the command, from 1. */
  readonly line: number;
  readonly command: string;
  readonly expected: readonly string[];
}

/** A comment or an empty line, unchanged. */
export interface TranscriptProse {
  readonly prose: string;
}

export type TranscriptItem = TranscriptStep | TranscriptProse;

export const isStep = (item: TranscriptItem): item is TranscriptStep => 'command' in item;

const RULE = '----';

export const parseTranscript = (text: string): TranscriptItem[] => {
  const lines = text.replace(/\n$/, '').split('\n');
  const items: TranscriptItem[] = [];
  for (let at = 0; at < lines.length; at++) {
    const line = lines[at] ?? '';
    if (line.trim() === '' || line.startsWith('#')) {
      items.push({ prose: line });
      continue;
    }
    // A newly written command has no `----` below it yet. Rewriting adds that.
    const expected: string[] = [];
    const first = at + 1;
    if (lines[at + 1] === RULE) {
      for (at += 2; at < lines.length && lines[at] !== ''; at++) expected.push(lines[at] ?? '');
      at--;
    }
    items.push({ line: first, command: line.trim(), expected });
  }
  return items;
};

export const printTranscript = (items: readonly TranscriptItem[]): string => {
  const lines: string[] = [];
  for (const item of items) {
    if (!isStep(item)) {
      lines.push(item.prose);
      continue;
    }
    lines.push(item.command, RULE, ...item.expected, '');
  }
  // Each step prints an empty line at its end. If the text already has one there, only one is kept.
  const tidy = lines.filter((line, at) => line !== '' || lines[at - 1] !== '');
  return `${tidy.join('\n').trimEnd()}\n`;
};
