/**
 * Random specifications of processes that exchange messages through a bag and a set. They exercise
 * segments, filters and the cache of steps.
 */
import { PROCESSES, type Specification } from './specs.ts';
import type { Tape } from './tape.ts';

const HEAD = `---- MODULE M ----
EXTENDS Integers, FiniteSets, Bags, TLC
CONSTANT P
VARIABLES bag, set, at, n
vars == <<bag, set, at, n>>
Msg(type, to, v) == [type |-> type, to |-> to, v |-> v]
Add(b, m) == IF m \\in DOMAIN b THEN [b EXCEPT ![m] = @ + 1] ELSE b @@ (m :> 1)
Busy == Cardinality({p \\in P : at[p] > 0})
Waiting(p) == Cardinality({m \\in DOMAIN bag : m.to = p /\\ bag[m] > 0})
Perms == Permutations(P)
View == <<bag, set, at>>
`;

/** The names in scope: a process, and the messages that quantifiers have bound. */
interface Names {
  readonly p: string;
  readonly messages: readonly string[];
}

class MessageWriter {
  private readonly t: Tape;

  constructor(t: Tape) {
    this.t = t;
  }

  private field({ messages }: Names, field: string, otherwise: string): string {
    return this.t.of([otherwise, ...messages.map((m) => `${m}.${field}`)]);
  }

  private number(s: Names): string {
    return this.t.one(
      () => this.field(s, 'v', this.t.of(['0', '1'])),
      () => `at[${this.field(s, 'to', s.p)}]`,
      () => `(1 - at[${s.p}])`,
      () =>
        `(${this.t.of(['Busy', `Waiting(${s.p})`, 'Cardinality(set)', 'Cardinality(DOMAIN bag)', 'BagCardinality(bag)'])} % 2)`,
    );
  }

  private message(s: Names): string {
    if (this.t.rarely(40)) return `Msg("a", ${s.p}, "1")`;
    if (this.t.rarely(8)) return 'Msg("a", CHOOSE q \\in P : TRUE, 0)';
    return this.t.of([
      `Msg(${this.t.of(['"a"', '"b"'])}, ${this.field(s, 'to', s.p)}, ${this.number(s)})`,
      ...s.messages,
    ]);
  }

  /** A quantifier over messages, up to its body. It mostly starts with tests that read no state. */
  private over(quantifier: 'E' | 'A', s: Names, prime = ''): readonly [string, Names] {
    const { t } = this;
    const m = t.name('m');
    const tests = [
      `${m}.type = ${t.of(['"a"', '"b"'])}`,
      `${m}.to ${t.of(['=', '#'])} ${s.p}`,
      `${m}.v = ${this.number(s)}`,
    ];
    const premise = tests.filter(() => t.below(2) === 0).join(' /\\ ') || 'TRUE';
    const head = `\\${quantifier} ${m} \\in ${t.of(['DOMAIN bag', 'set'])}${prime} : ${premise} ${quantifier === 'E' || t.rarely(4) ? '/\\' : '=>'}`;
    return [head, { ...s, messages: [...s.messages, m] }];
  }

  /** @param prime makes it a predicate of a step */
  private test(s: Names, depth: number, prime = ''): string {
    const quantified = (quantifier: 'E' | 'A'): string => {
      const [head, inner] = this.over(quantifier, s, prime);
      return `(${head} ${depth > 0 ? this.test(inner, depth - 1, prime) : `at${prime}[${s.p}] = ${this.number(inner)}`})`;
    };
    return this.t.one(
      () => `at${prime}[${s.p}] ${this.t.of(['<=', '>=', '='])} ${this.number(s)}`,
      () =>
        `${this.message(s)} ${this.t.of(['\\notin', '\\in'])} ${this.t.of(['DOMAIN bag', 'set'])}${prime}`,
      () => `CopiesIn(${this.message(s)}, bag${prime}) < 2`,
      () => `{${this.message(s)}} \\subseteq ${this.t.of(['set', 'DOMAIN bag'])}${prime}`,
      () =>
        `${this.t.of(['set', 'DOMAIN bag'])}${prime} ${this.t.of(['\\subseteq', '\\in SUBSET'])} [type : {"a", "b"}, to : P, v : {${this.number(s)}}]`,
      () => quantified('A'),
      () => quantified('E'),
      () => `${quantified('E').replace('\\E', '\\A').replace(' : ', ' : ~(')})`,
      () =>
        this.t.of(
          prime === '' ? ['set = {}', 'Busy < 2'] : ['UNCHANGED bag', "set' # set", "Busy' = Busy"],
        ),
    );
  }

  private nextBag(s: Names): string {
    const m = this.message(s);
    const other = this.message(s);
    return this.t.of([
      `Add(bag, ${m})`,
      'bag',
      `[k \\in DOMAIN bag \\ {${m}} |-> bag[k]]`,
      `(bag (-) SetToBag({${m}})) (+) SetToBag({${other}})`,
      `(${m} :> 2) @@ bag`,
      `Add(bag (-) SetToBag({${m}}), ${other})`,
      `SetToBag(set \\cup {${m}})`,
    ]);
  }

  private nextSet(s: Names): string {
    const m = this.message(s);
    const other = this.message(s);
    return this.t.of([
      `set \\cup {${m}}`,
      'set',
      `(set \\ {${m}}) \\cup {${other}}`,
      `{k \\in set : k.to # ${s.p}}`,
      'DOMAIN bag',
    ]);
  }

  private action(s: Names, depth: number): string {
    const { t } = this;
    const step = (): string => {
      const changes = `bag' = (${this.nextBag(s)}) /\\ set' = (${this.nextSet(s)}) /\\ at' = [at EXCEPT ![${s.p}] = ${this.number(s)}]`;
      return `(${changes}${t.rarely(4) ? ` /\\ ${this.test(s, 0, "'")}` : ''})`;
    };
    if (depth === 0) return step();
    const receive = (): string => {
      const [head, inner] = this.over('E', s);
      return `(${head} ${this.action(inner, depth - 1)})`;
    };
    return this.t.one(
      step,
      receive,
      receive,
      () => `(${this.action(s, depth - 1)} \\/ ${this.action(s, depth - 1)})`,
      () => `(${this.test(s, 1)} /\\ ${this.action(s, depth - 1)})`,
    );
  }

  write(): Specification {
    const { t } = this;
    const s: Names = { p: 'p', messages: [] };
    const symmetry = t.rarely(3) ? 'Perms' : undefined;
    const view = symmetry === undefined && t.rarely(4) ? 'View' : undefined;
    const some = (name: string): readonly string[] => (t.below(2) === 1 ? [name] : []);
    const invariants = some('Inv');
    const constraints = some('Bound');
    const actionConstraints = some('Kept');
    const text = `${HEAD}Init == bag = <<>> /\\ set = {} /\\ at = [p \\in P |-> 0] /\\ n = 0
Send(p) == bag' = Add(bag, ${this.message(s)}) /\\ set' = set \\cup {${this.message(s)}} /\\ UNCHANGED at
Other(p) == ${this.action(s, 3)}
Next == \\E p \\in P : n < 3 /\\ n' = n + 1 /\\ (Send(p) \\/ Other(p))
Inv == ${t.of(['n < 3 \\/ \\E', '\\A'])} p \\in P : ${this.test(s, 1)}
Bound == n < 2 \\/ \\E p \\in P : ${this.test(s, 1)}
Kept == n < 1 \\/ \\E p \\in P : ${this.test(s, 1, "'")}
Fair == Init /\\ [][Next]_vars /\\ \\A p \\in P : WF_vars(n < 3 /\\ n' = n + 1 /\\ Other(p))
Live == <>(\\A p \\in P : ${this.test(s, 0)})
====
`;
    const constants = `CONSTANT P = {${PROCESSES.join(', ')}}\nCHECK_DEADLOCK FALSE`;
    const lines = [
      `${constants}\nINIT Init\nNEXT Next`,
      ...invariants.map((name) => `INVARIANT ${name}`),
      ...constraints.map((name) => `CONSTRAINT ${name}`),
      ...actionConstraints.map((name) => `ACTION_CONSTRAINT ${name}`),
      ...(view === undefined ? [] : [`VIEW ${view}`]),
      ...(symmetry === undefined ? [] : [`SYMMETRY ${symmetry}`]),
    ];
    return {
      text,
      config: `${lines.join('\n')}\n`,
      temporalConfig: `${constants}\nSPECIFICATION Fair\nPROPERTY Live\n`,
    };
  }
}

export function randomMessageSpecification(t: Tape): Specification {
  return new MessageWriter(t).write();
}
