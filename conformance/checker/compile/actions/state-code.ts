/** Generates the code that moves whole variables into the slots of a state, and out of them. */
import { nth } from '../../common/cast.ts';
import type { VarSym } from '../../semantics/ir.ts';
import type { Gen } from '../generator/gen.ts';
import { readVariable, segmentName } from '../generator/state.ts';
import { genStoreCode } from './store.ts';

/**
 * Declares `readS`, `readT` and `assign`, which move whole values out of the buffers and into them.
 */
export function valuesCode(g: Gen): void {
  const { variables } = g.model.module;
  const { globals } = g.link;
  for (const mode of ['S', 'T'] as const) {
    const ctx = { ...g.root(mode, true), unrecorded: true };
    globals.line(
      `function read${mode}() { return [${variables.map((v) => readVariable(g, v, ctx, v.loc).js).join(', ')}]; }`,
    );
  }
  const ctx = g.root('S', true);
  for (const v of variables) genStoreCode(g, v, { js: `v[${v.index}]`, rep: 'id' }, ctx);
  globals.parts.push('function assign(v) { Z.give();', ctx.block.out, '}');
}

/** Gives a variable its current value in the next state. */
export function copyCode({ layout }: Gen, v: number): string {
  const { k, size } = nth(layout.shapes, v);
  return k === 'set' ? `${segmentName(v)}.keep();` : `Z.keep(${layout.base[v]}, ${size});`;
}

/**
 * Returns code that fails if a variable's value cannot be enumerated. As in TLC, the state is still
 * counted.
 */
export function listed({ layout }: Gen, variables: readonly VarSym[]): string {
  const checks = variables.map(({ index }) => {
    const { k, size } = nth(layout.shapes, index);
    const segment = segmentName(index);
    return k === 'set'
      ? `${segment}.sizeNext(); LISTED(W, ${segment}.next.items, 0, ${segment}.next.count);`
      : `LISTED(W, T, ${layout.base[index]}, ${size});`;
  });
  return `if (H.unlisted) { ${checks.join(' ')} }`;
}
