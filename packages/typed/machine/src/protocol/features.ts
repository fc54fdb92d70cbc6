/**
 * The rules of execution that Gaios has added over time, and where each begins (docs/internals/machines.md, "Features").
 * Old entries must replay as they ran, so a row never changes once it is released. Code asks for a feature by its name,
 * and compares no revisions or API levels.
 */

/** The API level of the releases that this Gaios builds. Raise it whenever a release gets a new rule or a new method. */
export const API_LEVEL = 3;

/** A feature is on from this revision of the machine, or from this API level of its release, whichever comes first. */
interface Start {
  readonly revision?: number;
  readonly level?: number;
}

const STARTS = {
  /** Drafts have real maps and sets, can be frozen, and handle long arrays. */
  completeDrafts: { revision: 2 },
  /** An upgrade without `migrate` initializes new fields at any depth. */
  deepNewFields: { revision: 2 },
  /** A recipe may change its state without drafts. */
  changesInPlace: { revision: 2 },
  /** The recipes have owners, and the corrected rules for jobs. */
  revisedRecipes: { revision: 2 },
  /** The log may have entries of the kinds `shared` and `purge`, at which Gaios 0.3.0 stalls. */
  sharedAndPurgeEntries: { revision: 2 },
  /** PRAGMAs in a step of the schema take effect, and a step that awaits fails. */
  revisedSteps: { revision: 2 },
  /** Only SQLite's count of violations decides about deferred foreign keys. */
  countedDeferredKeys: { revision: 2 },
  /** A database that begins with this feature binds whole numbers as INTEGER. */
  integerBinding: { revision: 2 },
  /** The row of a session is written once for all its commands in a row. */
  batchedSessionRows: { revision: 2 },

  /** A release has its own global object and random stream. */
  ownGlobal: { level: 2 },
  /** Migrations run only in their order, and a switch without a new step reads no table. */
  orderedMigrations: { level: 2 },
  /** A large migration in memory starts over without drafts. */
  plainMigrations: { level: 2 },
  /** SQL gets the agreed time and random numbers, and the database has the methods that Drizzle needs. */
  agreedSql: { revision: 3, level: 2 },

  /** Text and blobs are bound alike by all versions of better-sqlite3. */
  portableBinding: { revision: 4 },
  /** `PRAGMA optimize` does not depend on the layout of the pages. */
  exactOptimize: { revision: 4 },
  /** A table that is created from a query has no column whose name SQLite has drawn at random. */
  countedColumnNames: { revision: 4 },
  /** A handler fails if it has built a query of Drizzle, and has not run it. */
  unrunQueriesFail: { revision: 4 },

  /** Changes of sessions and replies go to a journal first, and only later to their tables. */
  sessionJournal: { revision: 5 },
} as const satisfies Readonly<Record<string, Start>>;

export type Features = { readonly [Name in keyof typeof STARTS]: boolean };

/** A cache of the features of each revision and level, since every handler asks for them. */
const derived: Features[][] = [];

/** `level` is that of the release in force. A class of the process has none. */
export const featuresOf = (revision: number, level = 0): Features =>
  ((derived[revision] ??= [])[level] ??= Object.fromEntries(
    Object.entries<Start>(STARTS).map(([name, start]) => [
      name,
      revision >= (start.revision ?? Infinity) || level >= (start.level ?? Infinity),
    ]),
  ) as Features);

/**
 * The revision that a switch to a release of this API level puts in force, as far as the machine's kind of state has it.
 * A revision never goes down, so no later release takes these features away.
 */
export const revisionAtLevel = (level: number): number => (level >= 3 ? 4 : 2);
