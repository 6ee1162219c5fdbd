/** Formats TLA+ values as TypeScript literals of the generated types. */
import { elementsOf, type Heap, K_FN, K_REC, K_SEQ, K_SET } from '../../checker/index.ts';
import { propertyName, quoted } from '../../support/index.ts';
import { scalarOf } from '../../traces/index.ts';
import type { Emitter } from './emit.ts';
import { emptyShape, type Shape } from './learn.ts';

/**
 * @param shape the shape of the place that holds the value. It decides, for example, whether a
 *   function is an object or a Map
 */
export function literal(
  heap: Heap,
  emitter: Emitter,
  id: number,
  shape: Shape = emptyShape(),
): string {
  const part = (value: number, of: Shape | undefined): string => literal(heap, emitter, value, of);
  const collection = (kind: string, items: readonly string[]): string => {
    if (emitter.form === 'json') return `[${items.join(', ')}]`;
    return items.length === 0 ? `new ${kind}()` : `new ${kind}([${items.join(', ')}])`;
  };
  switch (heap.kind(id)) {
    case K_SET:
      return collection(
        'Set',
        elementsOf(heap, id).map((element) => part(element, shape.set)),
      );
    case K_SEQ: {
      const { sequence } = shape;
      const positions = sequence !== undefined && emitter.isTuple(sequence) ? sequence.items : [];
      return `[${Array.from({ length: heap.len(id) }, (_, i) => part(heap.fnValue(id, i), positions[i] ?? sequence?.item)).join(', ')}]`;
    }
    case K_FN: {
      const { key = emptyShape(), value = emptyShape() } = shape.fn ?? {};
      const entries = elementsOf(heap, heap.domain(id)).map(
        (k, i) => [k, part(heap.fnValue(id, i), value)] as const,
      );
      if (emitter.isObjectKey(key))
        return object(entries.map(([k, text]) => [String(scalarOf(heap, k)), text]));
      // The compiler does not infer a union from entries of different types.
      return collection(
        `Map<${emitter.type(key)}, ${emitter.type(value)}>`,
        entries.map(([k, text]) => `[${part(k, key)}, ${text}]`),
      );
    }
    case K_REC: {
      const values = new Map(
        heap
          .shapeFields(heap.domain(id))
          .map((field, i) => [heap.strVal(field), heap.fnValue(id, i)]),
      );
      const variant = [...shape.records.values()].find(
        ({ fields }) =>
          fields.size === values.size &&
          [...values].every(([name, value]) => fields.get(name)?.known.has(value)),
      );
      return object(
        [...values].map(([name, value]) => [name, part(value, variant?.fields.get(name))]),
      );
    }
    default: {
      // `strVal` throws for a value that has no literal.
      const value = scalarOf(heap, id) ?? heap.strVal(id);
      return typeof value === 'string' ? quoted(value) : String(value);
    }
  }
}

function object(entries: readonly (readonly [name: string, value: string])[]): string {
  return `{ ${entries.map(([name, value]) => `${propertyName(name)}: ${value}`).join(', ')} }`;
}
