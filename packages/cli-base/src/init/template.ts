/** A project that `gaios init` can write. */

export interface Template {
  /** What the help says of it. */
  readonly description: string;
  /** The folders with its files, besides `templates/common/`. */
  readonly folders: readonly URL[];
  /** The sentence that says what to read first. */
  readonly first: string;
  /** The last steps that the command suggests. */
  readonly steps: readonly string[];
  /** Further variables of the image, each after a space. */
  readonly variables: string;
}
