/** Judges what the clients have printed. Each check returns the violations that it finds. */

import { checkLinearizable } from '../../verify/src/sim/checkers/linearizability.ts';

// oxlint-disable-next-line typescript/no-explicit-any -- whatever client.mjs prints
export type Line = Record<string, any>;

export const ofKind = (lines: Line[], kind: string) => lines.filter((line) => line.kind === kind);

const groupBy = (lines: Line[], keyOf: (line: Line) => unknown) => {
  const groups = new Map<unknown, Line[]>();
  for (const line of lines) {
    const group = groups.get(keyOf(line)) ?? [];
    group.push(line);
    groups.set(keyOf(line), group);
  }
  return groups;
};

/** The outcome of a call that a killed client had begun is unknown. */
export const callsOf = (lines: Line[]): Line[] => {
  const ends = groupBy([...ofKind(lines, 'return'), ...ofKind(lines, 'failure')], ({ id }) => id);
  return ofKind(lines, 'call').map((call) => {
    const end = ends.get(call.id)?.[0];
    const outcome = end?.kind === 'return' ? 'executed' : (end?.outcome ?? 'unknown');
    return { ...call, outcome, result: end?.result, returnedAt: outcome === 'executed' ? end.at : Infinity };
  });
};

/** The events of a feed from its first on, as the test's own watcher has seen them. */
const feedOf = (lines: Line[], feed: string): Line[] =>
  ofKind(lines, 'event')
    .filter((line) => line.client === 'test' && line.feed === feed)
    .map(({ event }) => event);

/** The state is the value, which is the id of the call that wrote it, and so stands for its version, too. */
const register = {
  initial: '',
  key: (state: string) => state,
  step: (state: string, { op, id, expected = '', outcome, result }: Line) => {
    const isKnown = outcome === 'executed';
    if (op === 'get') return (result?.value ?? '') === state ? state : undefined;
    if (op === 'delete') return isKnown && result !== (state !== '') ? undefined : '';
    const writes = op === 'set' || expected === state;
    if (isKnown && writes !== (result !== undefined)) return undefined;
    return writes ? id : state;
  },
};

export const linearizability = (lines: Line[]): string[] => {
  const calls = callsOf(lines).filter(({ key, outcome }) => key !== undefined && outcome !== 'not-executed');
  return [...groupBy(calls, ({ key }) => key)].flatMap(([key, ofKey]) => {
    const history = ofKey.map((call) => ({
      operation: call,
      calledAt: call.at,
      returnedAt: call.returnedAt,
    }));
    const { verdict } = checkLinearizable(register, history, 5_000_000);
    return verdict === 'linearizable' ? [] : [`key ${String(key)} is ${verdict}: ${JSON.stringify(ofKey)}`];
  });
};

/** A write shows as an event with its version, and an `add` as a job with its id. */
export const exactlyOnce = (lines: Line[]): string[] => {
  const written = groupBy(feedOf(lines, 'map'), ({ value }) => value);
  const added = groupBy(ofKind(lines, 'took'), ({ body }) => body);
  return callsOf(lines).flatMap(({ id, op, outcome, result }) => {
    if (!['set', 'compareAndSet', 'add'].includes(op)) return [];
    const runs = [...new Set((op === 'add' ? added : written).get(id)?.map((run) => run.job ?? run.version))];
    const isRight = outcome === 'unknown' ? runs.length <= 1 : runs.join() === String(result ?? '');
    return isRight ? [] : [`${op} ${id} was ${outcome} with ${result}, and ran as [${runs.join()}]`];
  });
};

/** For each grant, the last time at which it was seen to be held; in the order of the grants. */
export const holdsOf = (lines: Line[]): Line[] =>
  [...groupBy(ofKind(lines, 'held'), ({ client, since }) => `${client} ${since}`).values()]
    .map((samples) => samples.at(-1)!)
    .toSorted((a, b) => a.since - b.since);

export const mutualExclusion = (lines: Line[]): string[] =>
  holdsOf(lines).flatMap((hold, index, holds) => {
    const before = holds[index - 1];
    if (before === undefined || (before.until < hold.since && BigInt(before.token) < BigInt(hold.token)))
      return [];
    return [`${JSON.stringify(hold)} does not follow ${JSON.stringify(before)}`];
  });

/** Every job was taken and finished once, and only one worker was told that it has finished it. */
export const noJobLost = (lines: Line[]): string[] => {
  const calls = callsOf(lines);
  const events = groupBy(feedOf(lines, 'queue'), ({ id }) => id);
  const taken = new Set(ofKind(lines, 'took').map(({ job }) => job));
  const finishers = groupBy(calls, ({ op, result, job }) => op === 'finish' && result === true && job);
  const added = calls.filter(({ op, outcome }) => op === 'add' && outcome === 'executed');
  return [...new Set([...added.map(({ result }) => result), ...events.keys()])].flatMap((id) => {
    const life = (events.get(id) ?? []).map(({ type }) => type).join(' ');
    const isRight =
      /^(ready taken )+finished$/.test(life) && taken.has(id) && (finishers.get(id)?.length ?? 0) <= 1;
    return isRight ? [] : [`job ${id}: ${life}`];
  });
};

/** Every watcher has seen a stretch of the same feed. Each change of the map has the next version. */
export const noGap = (lines: Line[]): string[] => {
  const feeds = { map: feedOf(lines, 'map'), queue: feedOf(lines, 'queue') };
  const watchers = groupBy(ofKind(lines, 'event'), ({ client, feed }) => `${client} ${feed}`);
  return [...watchers.values()].flatMap((seen) => {
    const first = Number(seen[0].cursor.split('.').at(-1));
    const wrong = seen.find(
      ({ feed, event }, index) =>
        JSON.stringify(event) !== JSON.stringify(feeds[feed][first + index - 1]) ||
        (feed === 'map' && event.version !== first + index),
    );
    return wrong === undefined ? [] : [`out of place: ${JSON.stringify(wrong)}`];
  });
};
