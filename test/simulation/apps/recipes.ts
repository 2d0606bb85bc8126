import type { EntryOf } from '../scenario.js';
import { OUR_CLIENT } from './our-client.js';
import type { Recipe } from './recipe.js';
import { REDISSON_RECIPES } from './redisson.js';
import { STRING_RECIPES } from './string-recipes.js';

export const RECIPES: Readonly<Record<EntryOf<'recipe'>, Recipe>> = {
  ...STRING_RECIPES,
  ...REDISSON_RECIPES,
  'our-client': OUR_CLIENT,
};

export const RECIPE_SCRIPTS = Object.values(RECIPES).flatMap(({ scripts }) => scripts);
