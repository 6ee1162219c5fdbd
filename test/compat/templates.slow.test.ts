/**
 * The later versions of the TypeScript projects of `lockstep init`, with their own commands and
 * tests.
 */
import { it } from 'vitest';
import { follow } from './examples/follow.ts';
import { examplesOf, isOldest, titled } from './examples/released.ts';

it.for(titled(examplesOf('template').filter((example) => !isOldest(example))))(
  'the project of %s still works as its README says',
  ([, example]) => follow(example),
);
