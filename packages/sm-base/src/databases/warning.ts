/** Something that has succeeded, but is most likely a mistake. */
export interface Warning {
  readonly message: string;
  /** The database lacks tables that the class was meant to have, so it can hardly work. */
  readonly lacksTables?: true;
}
