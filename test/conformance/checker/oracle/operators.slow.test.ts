/**
 * Each operator on operands of every type. TLC accepts some odd ones, and the audit would raise a
 * false alarm if only the compiler did.
 */
import { expect, it } from 'vitest';
import { Opinion } from '../../../../conformance/checker/audit/opinion.ts';
import { evaluated } from '../../../../conformance/checker/explore/stepper.ts';
import { loadModel } from '../../../../conformance/checker/published.ts';
import { NO_STEP } from '../../../../conformance/checker/reference/names.ts';
import { NoValue } from '../../../../conformance/checker/reference/values.ts';
import { bodyOf } from '../../../../conformance/checker/semantics/ir.ts';

const OPERANDS =
  String.raw`1 ; TRUE ; "ab" ; m ; {} ; {1} ; {m, "a"} ; {<<1>>} ; 1 .. 0 ; Nat ; SUBSET {1} ; <<>> ; <<1, 2>> ; [a |-> 1] ; 0 :> 0`.split(
    ' ; ',
  );

const FORMS = String.raw`
A = B ; A \in B ; A \subseteq B ; A \cup B ; A \cap B ; A \ B ; A \X B ; {A, B} ; A[B] ; [A -> B] ; [A EXCEPT ![B] = 0] ; A .. B ; A /\ B
A \in SUBSET B ; A \in Seq(B) ; A \in [B -> Nat] ; A \in [{"a"} -> B] ; A \in [a : B] ; A \in B \X B ; A \in B \cup {2} ; A \in UNION B
A \o B ; Append(A, B) ; A @@ B ; A :> B ; A (+) B ; A (-) B ; A \sqsubseteq B ; BagIn(A, B) ; CopiesIn(A, B) ; kSubset(A, B)
SUBSET A ; UNION A ; DOMAIN A ; A.a ; [a : A] ; [A EXCEPT !.a.b = 0] ; {x \in A : TRUE} ; [x \in A |-> x] ; CHOOSE x \in A : TRUE ; \E <<x>> \in A : TRUE
Len(A) ; Head(A) ; Tail(A) ; SubSeq(A, 1, 0) ; SubSeq(A, 1, 1) ; SelectSeq(A, LAMBDA x : TRUE) ; SortSeq(A, LAMBDA x, y : TRUE)
Cardinality(A) ; IsFiniteSet(A) ; Permutations(A) ; ToString(A) ; IsABag(A) ; BagUnion(A) ; BagCardinality(A) ; Max(A) ; IsInjective(A)
AntiFunction(A) ; SetToSeq(A) ; SetToSeqs(A) ; FoldLeft(+, 0, A) ; FoldRightDomain(+, A, 0) ; FoldSet(+, 0, A) ; FoldFunction(+, 0, A)`
  .trim()
  .split(/ ; |\n/);

const filled = (form: string, hole: RegExp) =>
  form.match(hole) ? OPERANDS.map((operand) => form.replace(hole, `(${operand})`)) : [form];

it.each(FORMS)(
  'the compiler and the interpreter give the same result for the operator %s on operands of every type',
  (form) => {
    const expressions = filled(form, /\bA\b/g).flatMap((half) => filled(half, /\bB\b/g));
    const definitions = expressions.map((expression, i) => `E${i} == <<${expression}>>`).join('\n');
    const text = `---- MODULE M ----\nEXTENDS Integers, SequencesExt\nCONSTANT m\n${definitions}\n====`;
    const model = loadModel(
      { path: 'M.tla', text },
      { path: 'M.cfg', text: 'CONSTANT m = m' },
      () => undefined,
    );
    // The interpreter tolerates any key in an EXCEPT.
    model.run.followsTlc = true;
    const lazy = new Opinion(model, 'sample');
    const eager = new Opinion(model, 'sample', 'eager');
    const disagreements = model.module.definitions.flatMap((op, i) => {
      const x = bodyOf(op);
      const id = evaluated(model, x);
      // The compiler has to list some operands that the interpreter does not.
      if (id === undefined && expressions[i]?.includes('(Nat)')) return [];
      const opinion = id === undefined ? eager : lazy;
      const compiled =
        id === undefined
          ? 'error'
          : opinion.ask({ name: '', x }, () => opinion.u.show(opinion.value(id)));
      const found = opinion.ask({ name: '', x }, () =>
        opinion.u.show(opinion.interpreter.value(x, undefined, NO_STEP)),
      );
      const interpreted = found instanceof NoValue ? 'error' : found;
      return compiled === undefined || interpreted === undefined || compiled === interpreted
        ? []
        : `${expressions[i]}: ${compiled}, ${interpreted}`;
    });
    expect(disagreements).toEqual([]);
    expect(lazy.answers + eager.answers).toBeGreaterThan(expressions.length / 2);
  },
);
