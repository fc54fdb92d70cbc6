/** Parsers for command line arguments. They reject invalid arguments before any node is asked. */

import { InvalidArgumentError, Option } from 'commander';
import type { TargetMember } from 'gaios/engine';
import { parseAddress } from '@gaios/sm-base';

const NODE_ID_MAX = 65_535;
const GROUP_MAX = 65_535;
/** Instances are below 2^47. */
export const INSTANCE_MAX = 2 ** 47 - 1;
/** The longest `timeoutMs` that a node accepts. */
const SECONDS_MAX = 24 * 3600;

/** Parses digits only: no sign, no exponent, no spaces. */
export const integer =
  (min: number, max: number) =>
  (text: string): number => {
    const value = /^\d{1,16}$/.test(text) ? Number(text) : Number.NaN;
    if (value >= min && value <= max) return value;
    throw new InvalidArgumentError(`It must be an integer from ${min} to ${max}.`);
  };

/** For a flag that may be repeated, or an argument with several values. */
export const repeated =
  <T>(parse: (text: string) => T) =>
  (text: string, before: readonly T[] = []): readonly T[] => [...before, parse(text)];

export const nodeId = integer(1, NODE_ID_MAX);
export const groupIdx = integer(0, GROUP_MAX);
export const instanceId = integer(0, INSTANCE_MAX);

/** `host:port`, `ipv4:port` or `[ipv6]:port`. */
export const address = (text: string): string => {
  const parsed = parseAddress(text);
  if (parsed !== undefined && parsed.port > 0) return text;
  throw new InvalidArgumentError('It must be host:port, ipv4:port or [ipv6]:port.');
};

/** An address for a message. Whatever stands before an @, or in a query, may be a secret. */
export const withoutCredentials = (text: string): string =>
  /[?#].*@/s.test(text) ? '…' : text.replace(/^(\w+:\/\/)?.*@/s, '$1').replace(/[?#].*/s, '');

/** Returns milliseconds. */
export const seconds = (text: string): number => integer(1, SECONDS_MAX)(text) * 1000;

/** For a time that a machine counts, which may be years. Returns milliseconds. */
export const longSeconds = (text: string): number => integer(1, 36_500 * SECONDS_MAX)(text) * 1000;

/** The user types seconds; the parsed value is in ms. */
export const timeoutOption = (what: string, defaultMs: number): Option =>
  new Option('--timeout <seconds>', what).argParser(seconds).default(defaultMs, String(defaultMs / 1000));

export const waitOption = (what: string): Option =>
  new Option('--wait <seconds>', `wait up to this long ${what}`).argParser(seconds).default(0, 'do not wait');

/** `4=host:port`, or `4=host:port/learner`. */
export const member = (text: string): TargetMember => {
  const [, id, at, role = 'voter'] = /^(\d{1,5})=([^/\s]+)(?:\/(voter|learner))?$/.exec(text) ?? [];
  if (id === undefined || at === undefined) {
    throw new InvalidArgumentError(`"${text}" is not of the form id=host:port or id=host:port/learner.`);
  }
  return { nodeId: nodeId(id), address: address(at), role: role as TargetMember['role'] };
};
