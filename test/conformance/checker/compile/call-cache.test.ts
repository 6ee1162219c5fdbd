import { describe, expect, it } from 'vitest';
import { CallCache } from '../../../../conformance/checker/compile/runtime/call-cache.ts';
import { checkModel, loadModel } from '../../../../conformance/checker/published.ts';

describe('CallCache', () => {
  it('the cache of operator calls never returns a result that was cached for different arguments', () => {
    const cache = new CallCache(2);
    const call = (a: number, b: number): CallCache => {
      cache.push(a);
      cache.push(b);
      return cache;
    };
    expect(call(2, 4).find()).toBe(-2);
    // The calls outnumber the entries, so some results are evicted.
    let found = 0;
    for (let a = 0; a < 300; a++) for (let b = 0; b < 300; b++) call(a, b).keep(a * 1000 + b);
    for (let a = 0; a < 300; a++) {
      for (let b = 0; b < 300; b++) {
        const r = call(a, b).find();
        if (r === -2) continue;
        found++;
        expect(r).toBe(a * 1000 + b);
      }
    }
    expect(found).toBeGreaterThan(1000);
  });
});

it('a remembered result may be a set that is too large to list', () => {
  const text = String.raw`---- MODULE M ----
EXTENDS Integers
VARIABLES s, n
Parts(S) == SUBSET {x + 1 : x \in S}
Init == s = 1 .. 40 /\ n = 0
Next == n' = (n + 1) % 300 /\ UNCHANGED s
Inv == \E part \in Parts(s) : n \notin part
====`;
  const model = loadModel(
    { path: 'M.tla', text },
    { path: 'M.cfg', text: 'INIT Init NEXT Next INVARIANT Inv' },
    () => undefined,
  );
  expect(checkModel(model)).toMatchObject({ verdict: 'ok', distinct: 300 });
});
