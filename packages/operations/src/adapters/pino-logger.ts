/** Passes log messages to a pino logger, which the user creates and owns. */

import type { Logger, LogLevel } from '@gaios/sm-base';

/** The part of pino that is used. So pino itself remains a dependency of the user. */
export type PinoLike = Readonly<Record<LogLevel, (facts: object, message: string) => void>>;

/** Returns the port for `NodeOptions.logger`: `pinoLogger(pino())`. */
export const pinoLogger = (pino: PinoLike): Logger => ({
  log(level, message, facts = {}) {
    // pino serializes an error under `err`.
    const { error, ...rest } = facts;
    pino[level](error === undefined ? rest : { ...rest, err: error }, message);
  },
});
