/** Reads a trace that is written as TLA+ text as JavaScript values, without a model. */
import type { Source } from '../checker/index.ts';
import { exactInteger, type ItfValue } from './itf/plain.ts';
import { refuse } from './itf/scanner.ts';
import type { TlaNode } from './value.ts';

/** The most elements of an interval that are listed. */
const MAX_INTERVAL = 1_000_000;

/** A model value becomes its name. @throws TlaError `usage` */
export function plainOfText(source: Source, node: TlaNode): ItfValue {
  const part = (item: TlaNode): ItfValue => plainOfText(source, item);
  switch (node.k) {
    case 'int':
      return exactInteger(node.text);
    case 'bool':
    case 'str':
      return node.value;
    case 'name':
      return node.name;
    case 'set':
      return new Set(node.items.map(part));
    case 'tuple':
      return node.items.map(part);
    case 'record':
      return Object.fromEntries([...node.fields].map(([name, value]) => [name, part(value)]));
    case 'function': {
      const map = new Map(node.pairs.map(([key, value]) => [part(key), part(value)]));
      return map.size === node.pairs.length
        ? map
        : refuse(source, node, 'a key occurs twice in this function');
    }
    case 'interval': {
      const from = part(node.from);
      const to = part(node.to);
      if (typeof from !== 'number' || typeof to !== 'number' || to - from >= MAX_INTERVAL)
        return refuse(source, node, `an interval has at most ${MAX_INTERVAL} integers here`);
      return new Set(Array.from({ length: to - from + 1 }, (_, n) => from + n));
    }
  }
}
