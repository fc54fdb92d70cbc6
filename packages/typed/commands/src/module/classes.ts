/** Finds the exported classes that belong in a release. */

import { STRICT } from '@gaios/machine';
import * as recipes from '@gaios/recipes';
import type { MachineClass } from '@gaios/cli-base/tools/internal';

const RECIPES = new Set(Object.keys(recipes).filter((name) => name.endsWith('Machine')));

/** Compares names, as `isMachineClass` does. */
const isRecipe = (Class: { readonly name: string } | null): boolean =>
  Class !== null && (RECIPES.has(Class.name) || isRecipe(Object.getPrototypeOf(Class) as typeof Class));

export const couldBeReleased = (Class: MachineClass): boolean =>
  STRICT in Class.prototype && 'smId' in Class && !isRecipe(Class);
