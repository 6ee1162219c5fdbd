/** The pages of each release's manual in which the reader writes files or creates a project. */
import { it } from 'vitest';
import { follow } from './examples/follow.ts';
import { examplesOf, titled } from './examples/released.ts';

it.for(titled(examplesOf('page')))(
  'the examples of %s still give the documented exit codes',
  ([, example]) => follow(example),
);
