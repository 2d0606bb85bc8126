import type { EntryOf, Scenario } from '../scenario.js';
import { COUNT } from './look-alikes.js';
import { COUNT_ATTEMPT } from './ordinary-data.js';
import { ourClient } from './our-client.js';
import type { Recipe } from './recipe.js';
import { REDISSON_RECIPES } from './redisson.js';
import { STRING_RECIPES } from './string-recipes.js';

export const RECIPES: Readonly<Record<EntryOf<'recipe'>, Recipe>> = {
  ...STRING_RECIPES,
  ...REDISSON_RECIPES,
  'our-client': ourClient('heard'),
};

export function recipeOf({ recipe, emitter }: Scenario): Recipe {
  return recipe === 'our-client' && emitter ? ourClient(emitter) : RECIPES[recipe];
}

export const RECIPE_SCRIPTS = [
  ...Object.values(RECIPES).flatMap(({ scripts }) => scripts),
  COUNT,
  COUNT_ATTEMPT,
];
