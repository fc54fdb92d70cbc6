/** What the build tells the loader, for messages. It is kept in the source map, which is no part of the hash. */

export interface Notes {
  readonly file?: string;
  /** The line on which the module exports each name. */
  readonly x_exports?: readonly [string, number][];
  readonly x_warnings?: readonly string[];
  /** The global variables that the user's own code names. */
  readonly x_globals?: readonly string[];
}

export const withNotes = (map: string, notes: Notes): string =>
  JSON.stringify({ ...(JSON.parse(map) as object), ...notes });

/** A map that cannot be read has none. */
export const notesOf = (map = '{}'): Notes => {
  try {
    const { file, x_exports = [], x_warnings = [], x_globals = [] } = JSON.parse(map) as Notes;
    return {
      ...(typeof file === 'string' && { file }),
      x_exports: [...new Map(x_exports)],
      x_warnings: x_warnings.map(String),
      x_globals: x_globals.map(String),
    };
  } catch {
    return {};
  }
};
