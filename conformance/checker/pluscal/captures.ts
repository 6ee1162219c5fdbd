/**
 * The translator replaces names without regard to their scope, so two things with one name become
 * one.
 */
import type { Expression, Mention } from './expression.ts';
import type { Finding } from './mistake.ts';
import { boundNames } from './parsed.ts';
import type { Parsed } from './parser.ts';
import { allStatements, expressionsOf, type Macro, type Statement, variablesOf } from './tree.ts';

interface Binder extends Mention {
  /** Bound by a `with` statement, whose name the translator never replaces. */
  readonly isWith: boolean;
}

/** The names in a macro, including those in the macros that it calls. */
interface Usage {
  readonly bound: readonly Binder[];
  /** Names that are neither parameters nor bound. */
  readonly free: readonly Mention[];
}

type MacroCall = Extract<Statement, { kind: 'macro' }>;

/**
 * Finds names that a macro or a binder captures.
 * @param declared the constants and definitions that the algorithm can use
 */
export function captures(
  { algorithm, macros }: Parsed,
  declared: readonly string[],
): readonly Finding[] {
  const variables = variablesOf(algorithm);
  const global = new Set([...declared, ...variables.map(({ name }) => name)]);
  const usages = new Usages(macros);
  const parts = [...algorithm.procedures, ...(algorithm.processes ?? [])];
  const statements = allStatements([...algorithm.body, ...parts.flatMap(({ body }) => body)]);
  const bound = [
    ...usages.within(statements).bound,
    ...variables.flatMap(({ value }) => boundNames(value)),
  ];
  const hiding = bound.flatMap(({ text, at }): readonly Finding[] => {
    const variable = variables.find(({ name }) => name === text);
    if (variable === undefined) return [];
    return [
      {
        at,
        message: `${text} is bound here and is also the variable of line ${variable.at.line}; the translation confuses them. Rename one`,
      },
    ];
  });
  const inCalls = (body: readonly Statement[]): readonly Finding[] =>
    usages
      .calls(body)
      .flatMap(({ call, macro }) => [
        ...ofArguments(call, macro, usages),
        ...ofParameters(macro, usages, global),
      ]);
  // A macro that is never called does no harm.
  return [
    ...hiding,
    ...[statements, ...usages.called().map(({ written }) => allStatements(written))].flatMap(
      inCalls,
    ),
  ];
}

/** A parameter replaces every occurrence of its name, also in the macros that the macro calls. */
function ofParameters(
  { name, params, written }: Macro,
  usages: Usages,
  global: ReadonlySet<string>,
): readonly Finding[] {
  const inner = usages.calls(allStatements(written)).map(({ macro }) => usages.of(macro));
  const own = allStatements(written)
    .flatMap(bindersOf)
    .filter(({ isWith }) => isWith);
  const others = [
    ...own,
    ...inner.flatMap(({ bound, free }) => [
      ...bound,
      ...free.filter(({ text }) => global.has(text)),
    ]),
  ];
  return others
    .filter(({ text }) => params.includes(text))
    .map(({ text, at }) => ({ at, message: replacedText(text, name) }));
}

function replacedText(name: string, macro: string): string {
  return `the translation replaces ${name} with the argument of macro ${macro}, whose parameter has the same name. Rename one`;
}

function ofArguments({ args }: MacroCall, macro: Macro, usages: Usages): readonly Finding[] {
  const { name, params } = macro;
  const used = new Set(args.flatMap(freeNames).map(({ text }) => text));
  return usages.of(macro).bound.flatMap(({ text, at }): readonly Finding[] => {
    if (!params.includes(text))
      return used.has(text)
        ? [
            {
              at,
              message: `${text} is bound here and captures the ${text} in an argument of macro ${name}. Rename one`,
            },
          ]
        : [];
    // A name as the argument renames the bound name and its uses alike.
    return /^\d*[A-Za-z]\w*$/.test(args[params.indexOf(text)]?.single ?? '')
      ? []
      : [{ at, message: replacedText(text, name) }];
  });
}

function freeNames(expression: Expression): readonly Mention[] {
  const bound = boundNames(expression);
  return expression.mentions().filter(({ text }) => !bound.some((one) => one.text === text));
}

function bindersOf(statement: Statement): readonly Binder[] {
  const own =
    statement.kind === 'with' ? [{ text: statement.name, at: statement.at, isWith: true }] : [];
  return [
    ...own,
    ...expressionsOf(statement)
      .flatMap(boundNames)
      .map((name) => ({ ...name, isWith: false })),
  ];
}

class Usages {
  private readonly macros: readonly Macro[];
  private readonly known: Map<Macro, Usage> = new Map();

  constructor(macros: readonly Macro[]) {
    this.macros = macros;
  }

  /** The macros that the statements given to `within` call, directly or through others. */
  called(): readonly Macro[] {
    return [...this.known.keys()];
  }

  calls(
    statements: readonly Statement[],
  ): readonly { readonly call: MacroCall; readonly macro: Macro }[] {
    return statements.flatMap((call) =>
      call.kind === 'macro'
        ? this.macros.filter(({ name }) => name === call.name).map((macro) => ({ call, macro }))
        : [],
    );
  }

  of(macro: Macro): Usage {
    const known = this.known.get(macro);
    if (known !== undefined) return known;
    const { bound, free } = this.within(allStatements(macro.written));
    const usage = { bound, free: free.filter(({ text }) => !macro.params.includes(text)) };
    this.known.set(macro, usage);
    return usage;
  }

  within(statements: readonly Statement[]): Usage {
    const inner = [...new Set(this.calls(statements).map(({ macro }) => macro))].map((macro) => ({
      ...this.of(macro),
      macro,
    }));
    const bound = [
      ...statements.flatMap(bindersOf),
      // A bound name that is a parameter gets the name of the argument.
      ...inner.flatMap(({ bound: all, macro }) =>
        all.filter(({ text, isWith }) => isWith || !macro.params.includes(text)),
      ),
    ];
    const targets = statements.flatMap((one) =>
      one.kind === 'assign' ? one.parts.map(({ variable, at }) => ({ text: variable, at })) : [],
    );
    const free = [
      ...targets,
      ...statements.flatMap(expressionsOf).flatMap(freeNames),
      ...inner.flatMap((usage) => usage.free),
    ];
    return {
      bound: [...new Set(bound)],
      free: [...new Set(free)].filter(({ text }) => !bound.some((one) => one.text === text)),
    };
  }
}
