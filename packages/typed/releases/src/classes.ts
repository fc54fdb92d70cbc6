/** Finds the machines among the exports of a release, and refuses the classes that belong elsewhere. */

import { REPLICA, smIdOf, STRICT } from '@gaios/machine';
import type { ReleasedClass } from '@gaios/machine/internal';
import { GaiosError, printable, StateMachine } from '@gaios/sm-base';

export const MOVE = 'Export it from the module of `gaios serve`, or pass it to `Node.run`';

interface Context {
  /** The exports of `gaios/recipes`. */
  readonly recipes: object;
  /** For messages: the file, and if possible the line, of the export with this name. */
  readonly placeOf: (name?: string) => string;
}

/** @throws GaiosError INVALID_RELEASE */
export const classesOf = (exports: unknown, { recipes, placeOf }: Context): Map<number, ReleasedClass> => {
  const refusal = (why: string, name?: string): GaiosError =>
    new GaiosError('INVALID_RELEASE', printable(`${placeOf(name)}: ${why}`));
  const named = Object.entries((isMachineClass(exports) ? { default: exports } : exports) ?? {});
  const names = new Map(
    named.flatMap(([name, each]) => (isMachineClass(each) ? [[each, name] as const] : [])),
  );
  const classes = new Map<number, ReleasedClass>();
  for (const Class of servedOf([...names.keys()])) {
    const why = whyNotReleased(Class, recipes) ?? whyNoId(Class, classes);
    if (why !== undefined) throw refusal(why, names.get(Class));
    classes.set(smIdOf(Class), Class);
  }
  if (classes.size === 0)
    throw refusal('it exports no machine. Export a class that extends StrictMachine or StrictSqliteMachine');
  return classes;
};

const isMachineClass = (value: unknown): value is ReleasedClass =>
  typeof value === 'function' && value.prototype instanceof StateMachine;

/** Leaves out earlier versions, which the newest class makes itself, and abstract bases, which have no id. */
const servedOf = (exported: readonly ReleasedClass[]): ReleasedClass[] => {
  const earlier = new Set(exported.flatMap((each) => earlierVersionsOf(each, isMachineClass)));
  const isBase = (Class: ReleasedClass): boolean =>
    !('smId' in Class) && exported.some((other) => other.prototype instanceof Class);
  return exported.filter((each) => !earlier.has(each) && !isBase(each));
};

/** `previous` is never inherited. `later` ends a cycle, which the class is refused for when it is made. */
export const earlierVersionsOf = <C extends new (...given: never[]) => unknown>(
  Class: C,
  isClass: (value: unknown) => value is C,
  later: readonly C[] = [Class],
): C[] => {
  const previous: unknown = Object.hasOwn(Class, 'previous') && Reflect.get(Class, 'previous');
  if (!(STRICT in Class.prototype) || !isClass(previous) || later.includes(previous)) return [];
  return [previous, ...earlierVersionsOf(previous, isClass, [...later, previous])];
};

const whyNotReleased = (Class: ReleasedClass, recipes: object): string | undefined => {
  const isOwn = (recipe: unknown): boolean =>
    isMachineClass(recipe) && (Class === recipe || Class.prototype instanceof recipe);
  if (Object.values(recipes).some(isOwn))
    return `${Class.name} is a recipe, whose code comes with Gaios and not with a release. ${MOVE}`;
  if (STRICT in Class.prototype) return undefined;
  if (REPLICA in Class.prototype)
    return `${Class.name} extends a class of gaios/migrate, which only replays old data. Export the typed machine that names it as \`static previous\``;
  return `${Class.name} has another base class, but a release holds only classes that extend StrictMachine or StrictSqliteMachine. ${MOVE}`;
};

const whyNoId = (Class: ReleasedClass, others: ReadonlyMap<number, ReleasedClass>): string | undefined => {
  try {
    const other = others.get(smIdOf(Class));
    return other && `${other.name} and ${Class.name} have the same smId. Export only one of them`;
  } catch (error) {
    return (error as GaiosError).message;
  }
};
