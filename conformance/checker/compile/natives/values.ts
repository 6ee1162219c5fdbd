/**
 * String conversions (SVG, atoi, TLCExt's model values), and the modules Bitwise and Combinatorics.
 */
import { overflowError, TlaError } from '../../common/errors.ts';
import { type Heap, K_STR } from '../../values/heap.ts';
import { binomial } from '../../values/sizes.ts';
import { int } from '../generator/code.ts';
import {
  entries,
  library,
  type Native,
  type NativeTable,
  recordOf,
  value,
  wrongArgument,
} from './support.ts';

/** Serializes an SVG element. Attributes use single quotes, and `_` in their names becomes `-`. */
function svgText(heap: Heap, element: number): string {
  const field = (name: string): number => heap.field(element, heap.str(name));
  const attrs = entries(heap, field('attrs')).map(
    ([key, value]) => ` ${heap.strVal(key).replaceAll('_', '-')}='${heap.strVal(value)}'`,
  );
  const children = entries(heap, field('children')).map(([, child]) => svgText(heap, child));
  const inner = heap
    .strVal(field('innerText'))
    .replaceAll('<<', '&lt;&lt;')
    .replaceAll('>>', '&gt;&gt;');
  const name = heap.strVal(field('name'));
  return `<${name}${attrs.join('')}>${inner}${children.join('')}</${name}>`;
}

function point(heap: Heap, x: number, y: number): number {
  return recordOf(heap, { x: heap.int(Math.trunc(x) + 0), y: heap.int(Math.trunc(y) + 0) });
}

/** The position of node n of m on a circle. */
function ringNode(heap: Heap, cx: number, cy: number, r: number, n: number, m: number): number {
  const centre = { x: heap.intVal(cx), y: heap.intVal(cy) };
  const radius = heap.intVal(r);
  const angle = heap.intVal(n) * ((2 * Math.PI) / heap.intVal(m));
  return point(heap, centre.x + radius * Math.cos(angle), centre.y + radius * Math.sin(angle));
}

function pointOnLine(heap: Heap, from: number, to: number, segment: number): number {
  const along = (name: string): number => {
    const a = heap.intVal(heap.field(from, heap.str(name)));
    return a + (heap.intVal(heap.field(to, heap.str(name))) - a) / heap.intVal(segment);
  };
  return point(heap, along('x'), along('y'));
}

export const SVG: NativeTable = {
  SVGElemToString: library((heap, e) => heap.str(svgText(heap, e))),
  NodeOfRingNetwork: library(ringNode),
  PointOnLine: library(pointOnLine),
};

function atoi(heap: Heap, v: number): number {
  const text = heap.kind(v) === K_STR ? heap.strVal(v) : '';
  if (!/^[+-]?\d+$/.test(text) || Number(text) < -2147483648 || Number(text) > 2147483647)
    wrongArgument(heap, '', 'atoi', 'string', v);
  return Number(text) + 0;
}

export const IO_UTILS: NativeTable = { atoi: library(atoi, 'int') };

export const TLC_EXT: NativeTable = {
  TLCModelValue: library((heap, name) => heap.model(heap.strVal(name))),
};

// Bitwise and Combinatorics compute as Java does, with 32 bits.

/** An operator on integers that a plain function computes. */
function onIntegers(f: (...args: number[]) => number): Native {
  return (g, args, ctx, loc) =>
    int(g.at(loc, `${g.shared(f)}(${args.map((_, i) => g.int(value(args, i), ctx)).join(', ')})`));
}

/**
 * Flips the bits below the highest one that is set; TLC's mask for 0 and for negative numbers is
 * Java's.
 */
function not(x: number): number {
  return ~x & (2147483647 >> (Math.clz32(x) - 1));
}

export const BITWISE: NativeTable = {
  '&': onIntegers((x, y) => x & y),
  '|': onIntegers((x, y) => x | y),
  '^^': onIntegers((x, y) => x ^ y),
  Not: onIntegers(not),
  shiftR: onIntegers((x, n) => (x >>> n) | 0),
};

function choose(n: number, k: number): number {
  if (n < 0 || k < 0)
    throw new TlaError('evaluation', 'The arguments of choose should be natural numbers');
  const out = binomial(n, k);
  if (out > 2147483647) throw overflowError(`${n} choose ${k} is not a 32-bit integer`);
  return out;
}

export const COMBINATORICS: NativeTable = { choose: onIntegers(choose) };
