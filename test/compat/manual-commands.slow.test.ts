/** The commands in each release's manual that need no files of the reader. */
import { it } from 'vitest';
import { follow } from './examples/follow.ts';
import { examplesOf, titled } from './examples/released.ts';

it.for(titled(examplesOf('command')))(
  'lockstep %s still gives the documented exit code',
  ([, example]) => follow(example),
);
