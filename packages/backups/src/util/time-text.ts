import { formatDate } from '@gaios/sm-base/internal';

const DATE_MS_MAX = 8.64e15;

/** A time in ISO 8601, or its number if no date has it. */
export const timeText = (ms: number): string => (Math.abs(ms) <= DATE_MS_MAX ? formatDate(ms) : String(ms));
