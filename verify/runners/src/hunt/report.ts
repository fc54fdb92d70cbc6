/** Formats the verdicts of `pnpm planted`. */

import { invariants } from '@gaios/core';
import type { Detector } from '@gaios/typed-verify/planted/bug';
import { bugOf } from '../lists/bugs.ts';
import type { Found, Verdict } from './verdict.ts';

/** Maximum length of a check's message on one line. */
const WHAT_MAX = 120;

export const brief = (what: string): string => {
  const id = /invariant (L\d+) is broken/.exec(what)?.[1];
  const own = id && `invariant ${id}: ${invariants.find((each) => each.id === id)?.sentence}`;
  const line = (own ?? what.split('\n')[0] ?? '').replace(/[^\x20-\x7e]/g, '?');
  return line.length <= WHAT_MAX ? line : `${line.slice(0, WHAT_MAX)}...`;
};

const count = (value: number): string => value.toLocaleString('en-US');

const effort = ({ detector, after }: Found): string => {
  const units: Readonly<Record<Detector['by'], string>> = {
    simulator: 'seed',
    laboratory: 'seed',
    leases: 'seed',
    model: 'state',
    transcript: 'run',
    masters: 'seed',
    journal: 'seed',
    strict: 'seed',
    bank: 'seed',
    releases: 'seed',
    recipes: 'seed',
    callers: 'seed',
    bytes: 'seed',
    backups: 'seed',
    slots: 'seed',
    versions: 'seed',
    purges: 'seed',
    archive: 'seed',
    forks: 'seed',
    damage: 'seed',
    skips: 'seed',
    identity: 'seed',
    platform: 'seed',
    callbacks: 'seed',
    trouble: 'seed',
    order: 'seed',
    leftovers: 'seed',
    probe: 'run',
  };
  return `${count(after)} ${units[detector.by]}${after === 1 ? '' : 's'}`;
};

const sentence = (found: Found): string =>
  `${found.detector.by}: ${brief(found.what)} (after ${effort(found)})`;

export const lineOf = (verdict: Verdict): string => {
  const { name, found, outside, wrong, seconds } = verdict;
  const text = found === undefined ? '' : sentence(found);
  const behind = outside === undefined ? '' : `; without the replica's own assertions ${sentence(outside)}`;
  const failed = wrong === undefined ? '' : `${wrong} `;
  return `${name} | ${bugOf(name).rule} | ${failed}${text}${behind} | ${seconds.toFixed(1)} s`;
};

export const summaryOf = (verdicts: readonly Verdict[], seconds: number): string => {
  const wrong = verdicts.filter((verdict) => verdict.wrong !== undefined).map(({ name }) => name);
  const end = wrong.length === 0 ? 'all found' : `NOT FOUND: ${wrong.join(', ')}`;
  return `${verdicts.length} bugs planted, ${end}, in ${seconds.toFixed(0)} s`;
};
