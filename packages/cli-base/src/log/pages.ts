/** Searches the log of a running node by time. The admin port gives pages by instance only, so this bisects. */

import { decodeBatch } from '@gaios/sm-base';
import type { AnswerOf } from '@gaios/operations/internal';

export type Page = AnswerOf<'/log/fetch'>;
/** Fetches the page that begins at an instance, or at the oldest one after it. */
export type PageAt = (from: number) => Promise<Page>;

/** So much log, about 4 MiB, is copied in less time than the command takes to start. */
const NEAR_PAGES = 8;

/** The time of each entry. It is 0 for an entry that only fills a gap in the log. */
export const timesOf = ({ values }: Page): number[] =>
  values.map((value) => decodeBatch(Buffer.from(value, 'base64')).timeMs);

/** The last instance before a time, or else the oldest. `oldest` is the first page of the log. */
export const lastBefore = async (pageAt: PageAt, oldest: Page, timeMs: number): Promise<number> => {
  let [before, end] = [oldest.from, oldest.chosenUpTo + 1];
  for (let [from, page] = [before, oldest]; ; page = await pageAt(from)) {
    const times = timesOf(page);
    const late = times.findIndex((each) => each >= timeMs);
    const early = times.slice(0, late < 0 ? undefined : late).findLastIndex((each) => each > 0);
    if (early < 0) end = from;
    else before = page.from + early;
    if ((early >= 0 && late >= 0) || end - before <= 1) return before;
    from = Math.floor((before + end) / 2);
  }
};

/** Whether only a few pages lie between two instances. */
export const isNear = async (pageAt: PageAt, first: number, last: number): Promise<boolean> => {
  let from = first;
  for (let count = 0; count < NEAR_PAGES && from < last; count++) {
    const page = await pageAt(from);
    from = page.from + page.values.length;
  }
  return from >= last;
};
