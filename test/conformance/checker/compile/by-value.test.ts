import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { CacheSite } from '../../../../conformance/checker/compile/runtime/cache-site.ts';
import { ValueCache } from '../../../../conformance/checker/compile/runtime/value-cache.ts';
import { checkModel, loadModel } from '../../../../conformance/checker/published.ts';

describe('ValueCache', () => {
  it('the cache of operator calls never returns a result that was cached for different arguments', () => {
    const cache = new ValueCache(2);
    const call = (a: number, b: number): ValueCache => {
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

  it('findOne agrees with find, even after results have been evicted', () => {
    const cache = new ValueCache(1);
    const ids = Array.from({ length: 40_000 }, (_, id) => id);
    expect(cache.findOne(0)).toBe(-2);
    for (const id of ids) {
      cache.push(id);
      cache.keep(id + 1);
    }
    const found = ids.map((id) => {
      cache.push(id);
      return cache.find();
    });
    expect(ids.filter((id) => cache.findOne(id) !== found[id])).toEqual([]);
  });
});

it('an input that is outside its domain causes no error if the expression does not need it', () => {
  const text = String.raw`---- MODULE M ----
EXTENDS Naturals
VARIABLES f, n
Below(S, limit) == {x \in S : x < limit}
Init == f = [i \in 1..2 |-> i] /\ n = 0
Next == n' = (n + 1) % 300 /\ Below({}, f[n]) = {} /\ UNCHANGED f
====`;
  const config = { path: 'M.cfg', text: 'INIT Init NEXT Next' };
  const model = loadModel({ path: 'M.tla', text }, config, () => undefined);
  expect(checkModel(model)).toMatchObject({ verdict: 'ok', distinct: 300 });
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

describe('a costly value of a new set is mostly found in the cache, however it is spelled', () => {
  const gaps = (set: string) =>
    String.raw`{p \in Seat \X Seat : \E a \in ${set} : <<a, a>> = p \/ <<1, a>> = p}`;

  it.each([
    String.raw`\E all \in {taken \cup {s}} : taken' = all /\ n' = Gaps(all)`,
    String.raw`LET all == taken \cup {s} IN taken' = all /\ n' = Gaps(all)`,
    String.raw`LET all == {x \in Seat : x = s \/ x \in taken} IN n' = Gaps(all) /\ taken' = all`,
    String.raw`LET all == taken \cup {s} IN taken' = all /\ n' = Cardinality(${gaps('all')})`,
    String.raw`taken' = taken \cup {s} /\ LET g == ${gaps("taken'")} IN n' = Cardinality(g)`,
    String.raw`taken' = taken \cup {s} /\ n' = Gaps(taken \cup {s})`,
    String.raw`taken' = taken \cup {s} /\ n' = Gaps(taken')`,
    String.raw`taken' = taken \cup {s} /\ n' = Gaps(taken)'`,
  ])('%s', (step) => {
    const text = String.raw`---- MODULE M ----
EXTENDS Naturals, FiniteSets
VARIABLES taken, n
Seat == 1..8
Gaps(S) == Cardinality(${gaps('S')})
Init == taken = {} /\ n = 0
Next == \E s \in Seat : ${step}
Right == n = Cardinality(taken) + Cardinality(taken \ {1})
====`;
    const config = { path: 'M.cfg', text: 'INIT Init NEXT Next INVARIANT Right' };
    const hit = vi.spyOn(CacheSite.prototype, 'hit');
    onTestFinished(() => hit.mockRestore());

    const result = checkModel(loadModel({ path: 'M.tla', text }, config, () => undefined));
    expect(result).toMatchObject({ verdict: 'ok', distinct: 256, generated: 2049 });
    expect(hit.mock.calls.length).toBeGreaterThan(result.generated / 2);
  });
});

it('a property that is cached by the slots that it reads evaluates no inputs for a second cache', () => {
  const text = String.raw`---- MODULE M ----
EXTENDS Naturals, Sequences
VARIABLE log
Ones == {i \in DOMAIN log : log[i] = 1}
Others == {i \in DOMAIN log : log[i] > 1}
Init == log = <<>>
Next == \E n \in 1..3 : log' = IF Len(log) < 8 THEN Append(log, n) ELSE <<>>
Apart == \A i, k \in Ones : \A j, l \in Others : {log[i], log[k]} \cap {log[j], log[l]} = {}
====`;
  const config = { path: 'M.cfg', text: 'INIT Init NEXT Next INVARIANT Apart' };
  const begin = vi.spyOn(CacheSite.prototype, 'begin');
  onTestFinished(() => begin.mockRestore());

  const result = checkModel(loadModel({ path: 'M.tla', text }, config, () => undefined));
  expect(result).toMatchObject({ verdict: 'ok', distinct: 9841 });
  expect(begin).not.toHaveBeenCalled();
});
