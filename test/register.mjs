/** Lets a test worker load TypeScript. The hook that is registered last is asked first. */
import 'tsx';
import { register } from 'node:module';

register('./strip-types.mjs', import.meta.url);
