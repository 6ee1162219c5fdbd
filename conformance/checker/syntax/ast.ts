/**
 * The abstract syntax of TLA+ modules, from `parseModule`. Names are not resolved yet, operators
 * keep their symbols, and every node has a location.
 */
import type { Loc, Source } from '../common/errors.ts';

export interface PlacedName {
  readonly name: string;
  readonly loc: Loc;
}

/** A declared parameter: `arity` 0 is an ordinary one, `Op(_, _)` has arity 2. */
export interface Param extends PlacedName {
  readonly arity: number;
}

/** The variables that a quantifier binds: one name, or the names of a tuple pattern `<<x, y>>`. */
export type Pattern =
  | { readonly k: 'name'; readonly name: string; readonly loc: Loc }
  | { readonly k: 'tuplePattern'; readonly names: readonly PlacedName[]; readonly loc: Loc };

/**
 * `x, y \in S` is two bounds with the same `set` node; `<<x, y>> \in S` is one with a tuple
 * pattern.
 */
export interface Bound {
  readonly pattern: Pattern;
  readonly set: AstExpr;
}

/** One element of an EXCEPT path: `[e1, e2]` (several are a tuple) or `.field`. */
export type Selector =
  | { readonly k: 'index'; readonly args: readonly AstExpr[]; readonly loc: Loc }
  | { readonly k: 'field'; readonly name: string; readonly loc: Loc };

/**
 * One step of `A!B(x)!C`: a name with its arguments, or a subexpression selector (`1`, `<<`, `>>`,
 * `:`, `@`; `!(a, b)` is a step named '').
 */
export interface PathStep {
  readonly name: string;
  readonly args: readonly AstExpr[];
  readonly loc: Loc;
}

/**
 * Expressions. Operators written infix, prefix or postfix are `apply` nodes whose `name` is the ONE
 * canonical ASCII symbol: `/\`, `\/`, `=>`, `<=>`, `~`, `=`, `/=` (also `#`), `\in`, `\notin`,
 * `\subseteq`, `\cup` (also `\union`), `\cap`, `\`, `+`, `-`, `-.` (negation), `*`, `/`, `\div`,
 * `%`, `^`, `..`, `<`, `>`, `<=` (also `=<`, `\leq`), `>=`, `'` (prime), `^+`, `^*`, `^#`,
 * `SUBSET`, `UNION`, `DOMAIN`, `UNCHANGED`, `ENABLED`, `[]`, `<>`, `~>`, `-+->`, `\cdot`, `\o`
 * (also `\circ`), `@@`, `:>`, `(+)` (also `\oplus`), ... Unicode forms are mapped to them too. `\X`
 * is the node `times`.
 */
export type AstExpr = { readonly loc: Loc } & (
  | { readonly k: 'num'; readonly value: bigint } // decimal, \b, \o, \h
  | { readonly k: 'real'; readonly text: string }
  | { readonly k: 'str'; readonly value: string } // escapes decoded
  | { readonly k: 'bool'; readonly value: boolean }
  | { readonly k: 'builtinSet'; readonly name: 'BOOLEAN' | 'STRING' }
  // a name without arguments; also an operator passed as argument, symbol included
  | { readonly k: 'id'; readonly name: string }
  // Op(a, b) and every infix, prefix, postfix operator
  | { readonly k: 'apply'; readonly name: string; readonly args: readonly AstExpr[] }
  // Inst!Op(x), Op!1, Inst(a)!Op; at least two steps
  | { readonly k: 'path'; readonly steps: readonly PathStep[] }
  | { readonly k: 'at' } // @ inside EXCEPT
  | { readonly k: 'fcnApply'; readonly fn: AstExpr; readonly args: readonly AstExpr[] }
  | { readonly k: 'dot'; readonly rec: AstExpr; readonly field: string }
  | { readonly k: 'tuple'; readonly items: readonly AstExpr[] }
  | { readonly k: 'times'; readonly items: readonly AstExpr[] } // S \X T \X U, one node
  | { readonly k: 'setEnum'; readonly items: readonly AstExpr[] }
  | { readonly k: 'setFilter'; readonly bound: Bound; readonly body: AstExpr }
  | { readonly k: 'setMap'; readonly bounds: readonly Bound[]; readonly body: AstExpr }
  | { readonly k: 'fcn'; readonly bounds: readonly Bound[]; readonly body: AstExpr }
  | { readonly k: 'fcnSet'; readonly from: AstExpr; readonly to: AstExpr }
  | {
      readonly k: 'record';
      readonly fields: readonly { readonly name: string; readonly value: AstExpr }[];
    }
  | {
      readonly k: 'recordSet';
      readonly fields: readonly { readonly name: string; readonly value: AstExpr }[];
    }
  | {
      readonly k: 'except';
      readonly fn: AstExpr;
      readonly updates: readonly {
        readonly path: readonly Selector[];
        readonly value: AstExpr;
        readonly loc: Loc;
      }[];
    }
  | {
      readonly k: 'quant';
      readonly q: 'A' | 'E';
      readonly bounds: readonly Bound[];
      readonly body: AstExpr;
    }
  | {
      readonly k: 'unboundedQuant';
      readonly q: 'A' | 'E' | 'AA' | 'EE';
      readonly names: readonly PlacedName[];
      readonly body: AstExpr;
    }
  | {
      readonly k: 'choose';
      readonly pattern: Pattern;
      readonly set: AstExpr | undefined;
      readonly body: AstExpr;
    }
  | { readonly k: 'if'; readonly cond: AstExpr; readonly then: AstExpr; readonly else: AstExpr }
  | {
      readonly k: 'case';
      readonly arms: readonly { readonly guard: AstExpr; readonly value: AstExpr }[];
      readonly other: AstExpr | undefined;
    }
  | { readonly k: 'let'; readonly defs: readonly Unit[]; readonly body: AstExpr }
  // a bulleted list
  | { readonly k: 'junction'; readonly op: '/\\' | '\\/'; readonly items: readonly AstExpr[] }
  | { readonly k: 'lambda'; readonly params: readonly Param[]; readonly body: AstExpr }
  | { readonly k: 'boxAction'; readonly action: AstExpr; readonly sub: AstExpr } // [A]_v
  | { readonly k: 'angleAction'; readonly action: AstExpr; readonly sub: AstExpr } // <<A>>_v
  | {
      readonly k: 'fairness';
      readonly strong: boolean;
      readonly sub: AstExpr;
      readonly action: AstExpr;
    } // WF_v(A), SF_v(A)
  | {
      readonly k: 'label';
      readonly name: string;
      readonly params: readonly string[];
      readonly body: AstExpr;
    }
);

export type ExprOf<K extends AstExpr['k']> = Extract<AstExpr, { readonly k: K }>;

/** `x <- e` of INSTANCE ... WITH; `name` may be an operator symbol. */
export interface Substitution {
  readonly name: string;
  readonly value: AstExpr;
  readonly loc: Loc;
}

export interface InstanceOf {
  readonly module: string;
  readonly substitutions: readonly Substitution[];
  readonly loc: Loc;
}

/** The fields that all definitions share. */
export interface Head {
  readonly local: boolean;
  readonly name: string;
  readonly nameLoc: Loc;
}

/**
 * The units of a module, and of LET (where only recursive, opDef, fcnDef and moduleDef occur).
 * Proofs are skipped.
 */
export type Unit = { readonly loc: Loc } & (
  | { readonly k: 'constants'; readonly decls: readonly Param[] }
  | { readonly k: 'variables'; readonly decls: readonly PlacedName[] }
  | { readonly k: 'recursive'; readonly decls: readonly Param[] }
  // also `a (+) b == e`, named "(+)"
  | (Head & { readonly k: 'opDef'; readonly params: readonly Param[]; readonly body: AstExpr })
  // f[x \in S] == e
  | (Head & { readonly k: 'fcnDef'; readonly bounds: readonly Bound[]; readonly body: AstExpr })
  | (Head & {
      readonly k: 'moduleDef';
      readonly params: readonly Param[];
      readonly instance: InstanceOf;
    }) // I(x) == INSTANCE M WITH ...
  // INSTANCE M WITH ...
  | { readonly k: 'instance'; readonly local: boolean; readonly instance: InstanceOf }
  // body undefined: ASSUME ... PROVE
  | {
      readonly k: 'assume';
      readonly name: string | undefined;
      readonly body: AstExpr | undefined;
      /** Set if the keyword is AXIOM. */
      readonly isAxiom?: true;
    }
  | { readonly k: 'theorem'; readonly name: string | undefined; readonly body: AstExpr | undefined }
  | { readonly k: 'module'; readonly module: Module }
);

export interface Module {
  readonly name: string;
  readonly extends: readonly PlacedName[];
  readonly units: readonly Unit[];
  readonly source: Source;
  readonly loc: Loc;
}

/** A parsed TLC configuration file. Every entry keeps its location for error messages. */
export interface Config {
  readonly source: Source;
  readonly specification: CfgName | undefined;
  readonly init: CfgName | undefined;
  readonly next: CfgName | undefined;
  readonly invariants: readonly CfgName[];
  readonly properties: readonly CfgName[];
  readonly constraints: readonly CfgName[];
  readonly actionConstraints: readonly CfgName[];
  readonly symmetry: readonly CfgName[];
  readonly view: CfgName | undefined;
  readonly alias: CfgName | undefined;
  readonly postconditions: readonly CfgName[];
  readonly possible: readonly CfgName[];
  readonly periodic: readonly CfgName[];
  readonly checkDeadlock: boolean | undefined;
  /** `C = value`, and `Op(1) = value` with its arguments */
  readonly assignments: readonly {
    readonly name: string;
    readonly module: string | undefined;
    readonly args?: readonly CfgValue[];
    readonly value: CfgValue;
    readonly loc: Loc;
  }[];
  /** `C <- Op` and `C <-[Mod] Op` */
  readonly replacements: readonly {
    readonly name: string;
    readonly module: string | undefined;
    readonly by: string;
    readonly loc: Loc;
  }[];
}

export type CfgName = PlacedName;

/** A value in a `.cfg` file. An identifier is a model value. */
export type CfgValue =
  | { readonly k: 'num'; readonly value: bigint }
  | { readonly k: 'str'; readonly value: string }
  | { readonly k: 'bool'; readonly value: boolean }
  | { readonly k: 'model'; readonly name: string }
  | { readonly k: 'set'; readonly items: readonly CfgValue[] };
