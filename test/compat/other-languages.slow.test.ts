/**
 * The tutorial for Go, Rust and Python of each release, with that release's copies of the adapter
 * libraries.
 */
import { it } from 'vitest';
import { realToolchain } from '../conformance/engines/real.ts';
import { follow } from './examples/follow.ts';
import { examplesOf, titled } from './examples/released.ts';

it.for(titled(examplesOf('tutorial')))(
  '%s still finds the bug, and then proves the corrected code',
  ([, example], ctx) => {
    if (example.language !== undefined) realToolchain(ctx, example.language);
    follow(example);
  },
);
