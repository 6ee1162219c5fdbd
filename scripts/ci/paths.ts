/** The kinds of files that CI tells apart. Paths are relative to the repository, with `/`. */
import { GATE_TESTS } from './gate-tests.ts';

export const isTest = (path: string): boolean => /^test\/.*\.test\.ts$/.test(path);

export const isSlowTest = (path: string): boolean =>
  /^test\/.*\.slow\.test\.ts$/.test(path) || GATE_TESTS.includes(path);

export const isManual = (path: string): boolean => /^(docs\/|(spec\/.*|[^/]*)\.md$)/.test(path);

/** The files that `.ci/languages` checks or is configured by. */
export const isOtherLanguage = (path: string): boolean =>
  /\.(go|rs|py|toml)$|(^|\/)go\.(mod|sum)$|^\.ci\/languages$/.test(path);
