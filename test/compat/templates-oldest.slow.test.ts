/**
 * The first version of each TypeScript project of `lockstep init`. A change is most likely to break
 * these, so they have a cheap file of their own.
 */
import { it } from 'vitest';
import { follow } from './examples/follow.ts';
import { examplesOf, isOldest, titled } from './examples/released.ts';

it.for(titled(examplesOf('template').filter(isOldest)))(
  'the project of %s still works as its README says',
  ([, example]) => follow(example),
);
