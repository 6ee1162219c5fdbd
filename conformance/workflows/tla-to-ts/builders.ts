/** Generates the expressions with which a binding converts the code's data to TLA+ values. */
import type { Emitter } from './emit.ts';
import type { Shape, Variant } from './learn.ts';
import { member, propertyName, quoted } from './syntax.ts';

/**
 * Returns the source of `toTla`, the function that converts data whose type does not determine the
 * TLA+ value.
 */
export function toTlaText(modelValues: ReadonlySet<string>): string {
  return `/** Model values are strings in the code. Add a name here when you add it to a configuration. */
const MODEL_VALUES = new Set<string>([${[...modelValues].map(quoted).join(', ')}]);

/** Converts data that can be one of several kinds of TLA+ value. */
function toTla(t: Tla, x: unknown): TlaValue {
  if (typeof x === 'boolean') return t.bool(x);
  if (typeof x === 'number') return t.int(x);
  if (typeof x === 'string') return MODEL_VALUES.has(x) ? t.model(x) : t.str(x);
  // Under Jest, instanceof is false for the result of structuredClone.
  const kind = Object.prototype.toString.call(x);
  if (kind === '[object Set]') return t.set([...(x as Set<unknown>)].map((item) => toTla(t, item)));
  if (Array.isArray(x)) return t.seq(x.map((item) => toTla(t, item)));
  if (typeof x !== 'object' || x === null) throw new Error(\`\${x} is not a TLA+ value\`);
  return t.map((kind === '[object Map]' ? [...(x as Map<unknown, unknown>)] : Object.entries(x)).map(([key, value]) => [toTla(t, key), toTla(t, value)]));
}`;
}

export class Builders {
  private readonly emitter: Emitter;
  private readonly modelValues: ReadonlySet<string>;

  constructor(emitter: Emitter, modelValues: ReadonlySet<string>) {
    this.emitter = emitter;
    this.modelValues = modelValues;
  }

  /**
   * Returns an expression that converts the data `x` to a TLA+ value.
   * @param outer the shapes that contain this one. A message can contain a message of its own kind
   */
  build(shape: Shape, x: string, outer: readonly Shape[] = []): string {
    const scalars = scalarsOf(shape);
    const collections = [
      shape.set,
      shape.sequence,
      shape.fn,
      ...(shape.records.size > 0 ? [shape.records] : []),
    ].filter(Boolean);
    const isAmbiguous =
      (shape.models.size > 0 && shape.strings.size > 0) ||
      collections.length > 1 ||
      !hasDistinctTags([...shape.records.values()]);
    if (isAmbiguous || outer.includes(shape) || scalars.length + collections.length === 0)
      return this.general(shape, x);
    const results = scalars.map(({ type, builder }) => ({
      test: `typeof ${x} === '${type}'`,
      result: `t.${builder}(${x})`,
    }));
    return choice([...results, ...this.collections(shape, x, [...outer, shape])]);
  }

  private general(shape: Shape, x: string): string {
    const clash = stringsIn(shape, new Set()).find((name) => this.modelValues.has(name));
    if (clash === undefined) return `toTla(t, ${x})`;
    return `notWritten(${quoted(`The conversion in binding.ts that tells the string "${clash}" from the model value ${clash}`)}, ${x})`;
  }

  private collections(
    { set, sequence, fn, records }: Shape,
    x: string,
    outer: readonly Shape[],
  ): readonly Branch[] {
    // Each level of nesting needs its own parameter names.
    const [item, key, value] = ['x', 'key', 'value'].map((name) =>
      outer.length === 1 ? name : `${name}${outer.length}`,
    );
    const each = (shape: Shape): string => {
      const result = this.build(shape, `${item}`, outer);
      return /^(t\.\w+)\(\w+\)$/.exec(result)?.[1] ?? `(${item}) => ${result}`;
    };
    if (set !== undefined) return [{ result: `t.set([...${x}].map(${each(set)}))` }];
    if (sequence !== undefined) {
      if (!this.emitter.isTuple(sequence))
        return [{ result: `t.seq(${x}.map(${each(sequence.item)}))` }];
      return [
        {
          result: `t.seq([${sequence.items.map((shape, i) => this.build(shape, `${x}[${i}]`, outer)).join(', ')}])`,
        },
      ];
    }
    if (fn !== undefined) {
      const entries = this.emitter.isObjectKey(fn.key) ? `Object.entries(${x})` : `[...${x}]`;
      const pair = `[${this.build(fn.key, `${key}`, outer)}, ${this.build(fn.value, `${value}`, outer)}]`;
      return [{ result: `t.map(${entries}.map(([${key}, ${value}]) => ${pair}))` }];
    }
    return [...records.values()].map(({ tag, fields }) => {
      const built = [...fields].map(
        ([name, shape]) => `${propertyName(name)}: ${this.build(shape, member(x, name), outer)}`,
      );
      return {
        test: tag && `${member(x, tag.field)} === ${quoted(tag.value)}`,
        result: `t.record({ ${built.join(', ')} })`,
      };
    });
  }
}

interface Branch {
  readonly test?: string | undefined;
  readonly result: string;
}

/** Chains conditional expressions. The last branch needs no test. */
function choice(branches: readonly Branch[]): string {
  return branches
    .map(({ test, result }, i) => (i === branches.length - 1 ? result : `${test} ? ${result} : `))
    .join('');
}

function scalarsOf(shape: Shape): readonly { readonly type: string; readonly builder: string }[] {
  return [
    ...(shape.int ? [{ type: 'number', builder: 'int' }] : []),
    ...(shape.bool ? [{ type: 'boolean', builder: 'bool' }] : []),
    ...(shape.models.size > 0 ? [{ type: 'string', builder: 'model' }] : []),
    ...(shape.strings.size > 0 ? [{ type: 'string', builder: 'str' }] : []),
  ];
}

/** True if one field tells all these kinds of record apart. */
function hasDistinctTags(variants: readonly Variant[]): boolean {
  const field = variants[0]?.tag?.field;
  const values = new Set(
    variants.flatMap(({ tag }) => (tag !== undefined && tag.field === field ? [tag.value] : [])),
  );
  return variants.length <= 1 || values.size === variants.length;
}

/** The strings and field names at any depth of a shape. */
function stringsIn(shape: Shape | undefined, seen: Set<Shape>): readonly string[] {
  if (shape === undefined || seen.has(shape)) return [];
  seen.add(shape);
  const fields = [...shape.records.values()].flatMap((variant) => [...variant.fields]);
  const parts = [
    shape.set,
    shape.sequence?.item,
    shape.fn?.key,
    shape.fn?.value,
    ...fields.map(([, field]) => field),
  ];
  return [
    ...shape.strings,
    ...fields.map(([name]) => name),
    ...parts.flatMap((part) => stringsIn(part, seen)),
  ];
}
