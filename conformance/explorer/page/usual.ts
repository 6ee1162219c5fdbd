/** The order in which the page offers a protocol's models. */
import type { Library } from '../api/types.ts';

type Models = Library['protocols'][number]['models'];

/**
 * These models show the most of a protocol. Its binding lists smaller models first, for quick
 * tests.
 */
const USUAL: readonly string[] = ['replication', 'default'];

export function usualFirst(models: Models): Models {
  const isUsual = ({ name }: Models[number]): boolean => USUAL.includes(name);
  return [...models.filter(isUsual), ...models.filter((model) => !isUsual(model))];
}
