/**
 * Checks that the current exports are compatible with a release. Types are compared by variance: a
 * value that a program receives may become more specific, and a value that it passes in may be
 * accepted by a wider type.
 */
import ts from 'typescript';

/** `given`: the program gets such a value. `taken`: the program makes one. */
type Use = 'given' | 'taken';

/** The incompatibilities, each with its path. */
type Problems = readonly string[];

const FINE: Problems = [];

interface Parameter {
  readonly name: string;
  readonly type: ts.Type;
  readonly isOptional: boolean;
  readonly isRest: boolean;
}

const opposite = (use: Use): Use => (use === 'given' ? 'taken' : 'given');
const hasModifier = (symbol: ts.Symbol, flags: ts.ModifierFlags): boolean =>
  symbol.declarations?.some((d) => (ts.getCombinedModifierFlags(d) & flags) !== 0) ?? false;
const isPrivate = (symbol: ts.Symbol): boolean =>
  symbol.name.startsWith('#') ||
  hasModifier(symbol, ts.ModifierFlags.Private | ts.ModifierFlags.Protected);
/**
 * No object literal and no other class has such a type, so a program cannot implement or mock it.
 */
const isNominal = (type: ts.Type): boolean =>
  type
    .getProperties()
    .some((symbol) => isPrivate(symbol) && !hasModifier(symbol, ts.ModifierFlags.Static));
/** A class's prototype is skipped, because its instance type is compared separately. */
const isPrototype = (symbol: ts.Symbol): boolean => (symbol.flags & ts.SymbolFlags.Prototype) !== 0;
/** Strips the id from a symbol-keyed name, because it differs between declarations. */
const nameOf = (symbol: ts.Symbol): string => symbol.name.replace(/^(__@.*)@\d+$/, '$1');
const isOptional = (symbol: ts.Symbol): boolean => (symbol.flags & ts.SymbolFlags.Optional) !== 0;
const isExternal = (type: ts.Type): boolean =>
  type.symbol?.declarations?.some((d) => /node_modules/.test(d.getSourceFile().fileName)) ?? false;

function isObject(type: ts.Type): boolean {
  return (
    (type.flags & ts.TypeFlags.Object) !== 0 ||
    (type.isIntersection() && type.types.every(isObject))
  );
}

export class Comparison {
  private readonly checker: ts.TypeChecker;
  private readonly mayGrow: boolean;
  /** Finished and pending comparisons, because types can be recursive. */
  private readonly known: Record<Use, WeakMap<ts.Type, Map<ts.Type, Problems>>> = {
    given: new WeakMap(),
    taken: new WeakMap(),
  };
  /** Pairs each old type parameter with its current counterpart. */
  private readonly parameters: WeakMap<ts.Type, ts.Type> = new WeakMap();

  /** @param mayGrow whether a type that only Lockstep's own code makes may gain required members */
  constructor(checker: ts.TypeChecker, mayGrow = false) {
    this.checker = checker;
    this.mayGrow = mayGrow;
  }

  /** The incompatibilities in a module's exports. Each is reported once, at its first path. */
  of(old: ts.Symbol, now: ts.Symbol, path: string): Problems {
    return [...new Set(this.modules(old, now, path))];
  }

  private modules(old: ts.Symbol, now: ts.Symbol, path: string): Problems {
    const today = new Map(
      this.checker.getExportsOfModule(now).map((symbol) => [symbol.name, this.resolved(symbol)]),
    );
    return this.checker.getExportsOfModule(old).flatMap((symbol) => {
      const place = `${path}.${symbol.name}`;
      const found = today.get(symbol.name);
      return found === undefined
        ? [`${place} is gone`]
        : this.exported(this.resolved(symbol), found, place);
    });
  }

  private resolved(symbol: ts.Symbol): ts.Symbol {
    return symbol.flags & ts.SymbolFlags.Alias ? this.checker.getAliasedSymbol(symbol) : symbol;
  }

  private exported(old: ts.Symbol, now: ts.Symbol, path: string): Problems {
    if (old.flags & ts.SymbolFlags.ValueModule) return this.modules(old, now, path);
    const problems: string[] = [];
    if (old.flags & ts.SymbolFlags.Value) {
      if ((now.flags & ts.SymbolFlags.Value) === 0) return [`${path} is no value any more`];
      problems.push(
        ...this.types(
          this.checker.getTypeOfSymbol(old),
          this.checker.getTypeOfSymbol(now),
          'given',
          path,
        ),
      );
    }
    if (old.flags & ts.SymbolFlags.Type) {
      if ((now.flags & ts.SymbolFlags.Type) === 0) return [`${path} is no type any more`];
      problems.push(...this.declared(old, now, path));
    }
    return problems;
  }

  /**
   * Compares a named type. A program may implement any type without private members, for example
   * in a mock, even if no function of the package takes such a value.
   */
  private declared(old: ts.Symbol, now: ts.Symbol, path: string): Problems {
    const problems = this.typeParameters(parametersOf(old), parametersOf(now), path);
    const before = this.checker.getDeclaredTypeOfSymbol(old);
    const after = this.checker.getDeclaredTypeOfSymbol(now);
    if (isObject(before) && !isNominal(before) && isNominal(after))
      return [...problems, `${path} has private members now`];
    const given = this.types(before, after, 'given', path);
    const taken = this.types(before, after, 'taken', path);
    const inMocks = this.mayGrow || isNominal(before) ? FINE : taken;
    const abstract = addedTo(before, after).filter((symbol) =>
      hasModifier(symbol, ts.ModifierFlags.Abstract),
    );
    const inSubclasses = abstract.map(
      (symbol) => `${path}.${nameOf(symbol)} is needed in subclasses now`,
    );
    return [...problems, ...inSubclasses, ...inMocks, ...(taken.length === 0 ? FINE : given)];
  }

  private typeParameters(
    old: readonly ts.TypeParameterDeclaration[],
    now: readonly ts.TypeParameterDeclaration[],
    path: string,
  ): readonly string[] {
    if (now.length < old.length) return [`${path} has fewer type parameters`];
    const both = old.flatMap((parameter, n) => {
      const today = now[n];
      return today === undefined
        ? []
        : [
            {
              name: parameter.name.text,
              types: [parameter, today].map((p) => this.checker.getTypeAtLocation(p)),
            },
          ];
    });
    for (const { types } of both)
      if (types[0] !== undefined && types[1] !== undefined) this.parameters.set(types[0], types[1]);
    const narrower = both.flatMap(({ name, types }) => {
      const [before, after] = types.map((type) => this.checker.getBaseConstraintOfType(type));
      return after === undefined
        ? FINE
        : this.types(before ?? this.checker.getUnknownType(), after, 'taken', `${path}<${name}>`);
    });
    return now.slice(old.length).every((p) => p.default !== undefined)
      ? narrower
      : [...narrower, `${path} needs more type parameters`];
  }

  /** Compares each pair of object types once. A recursive reference is assumed to be compatible. */
  private types(old: ts.Type, now: ts.Type, use: Use, path: string): Problems {
    if (old === now) return FINE;
    if (!isObject(old) || !isObject(now)) return this.compare(old, now, use, path);
    const known = this.known[use].get(old) ?? new Map<ts.Type, Problems>();
    this.known[use].set(old, known);
    const before = known.get(now);
    if (before !== undefined) return before;
    known.set(now, FINE);
    const problems = this.compare(old, now, use, path);
    known.set(now, problems);
    return problems;
  }

  private compare(old: ts.Type, now: ts.Type, use: Use, path: string): Problems {
    // Where the record has no declaration, nothing was promised.
    if ((old.flags | now.flags) & ts.TypeFlags.Any) return FINE;
    if (old.isUnion() || now.isUnion()) return this.unions(old, now, use, path);
    if (old.flags & ts.TypeFlags.TypeParameter && now.flags & ts.TypeFlags.TypeParameter) {
      return (this.parameters.get(old) ?? now) === now ? FINE : [this.changed(old, now, path)];
    }
    if (!isObject(old) || !isObject(now)) return this.assignable(old, now, use, path);
    const list = this.elements(old);
    const today = this.elements(now);
    if (list !== undefined && today !== undefined) return this.lists(old, now, use, path);
    if (isExternal(old) || isExternal(now)) {
      if (old.symbol !== now.symbol) return this.assignable(old, now, use, path);
      return this.pairs(this.argumentsOf(old), this.argumentsOf(now), use, path);
    }
    return this.objects(old, now, use, path);
  }

  private text(type: ts.Type): string {
    return this.checker
      .typeToString(type, undefined, ts.TypeFormatFlags.NoTruncation)
      .slice(0, 200);
  }

  private changed(old: ts.Type, now: ts.Type, path: string): string {
    return `${path} was ${this.text(old)} and is ${this.text(now)}`;
  }

  private assignable(old: ts.Type, now: ts.Type, use: Use, path: string): Problems {
    const [from, to] = use === 'given' ? [now, old] : [old, now];
    if (this.checker.isTypeAssignableTo(from, to)) return FINE;
    // A type that depends on type parameters is compared by its text.
    return this.checker.typeToString(old) === this.checker.typeToString(now)
      ? FINE
      : [this.changed(old, now, path)];
  }

  /** Every member that the producer may send must be known to the consumer. */
  private unions(old: ts.Type, now: ts.Type, use: Use, path: string): Problems {
    const kinds = (type: ts.Type): readonly ts.Type[] => (type.isUnion() ? type.types : [type]);
    const [come, expected] = use === 'given' ? [kinds(now), kinds(old)] : [kinds(old), kinds(now)];
    return come.flatMap((from) => {
      const tried = expected.map((to) => ({
        to,
        problems:
          use === 'given' ? this.types(to, from, use, path) : this.types(from, to, use, path),
      }));
      if (tried.some(({ problems }) => problems.length === 0)) return FINE;
      // One member may match several, as `{ type: 'a' | 'b' }` matches
      // `{ type: 'a' } | { type: 'b' }`.
      if (this.checker.isTypeAssignableTo(from, use === 'given' ? old : now)) return FINE;
      if (use === 'given' && this.isNewInputOrMessage(from, expected)) return FINE;
      // If only one candidate is an object type, report the differences from that candidate.
      const [alike, ...others] = isObject(from) ? tried.filter(({ to }) => isObject(to)) : [];
      if (alike !== undefined && others.length === 0) return alike.problems;
      return [
        `${path}: ${this.text(from)} ${use === 'given' ? 'was never given before' : 'is taken no more'}`,
      ];
    });
  }

  /**
   * A union of inputs or messages may gain members. Such members have a `type` with a capital
   * letter, as in the specification, or are envelopes between servers, which have a `kind` and a
   * `group`.
   */
  private isNewInputOrMessage(member: ts.Type, earlier: readonly ts.Type[]): boolean {
    const isEnvelope = [member, ...earlier].every(
      (type) => type.getProperty('kind') && type.getProperty('group'),
    );
    const tagsOf = (type: ts.Type): readonly string[] => {
      const property = type.getProperty(isEnvelope ? 'kind' : 'type');
      const tag = property && this.checker.getTypeOfSymbol(property);
      return (tag?.isUnion() ? tag.types : [tag]).flatMap((name) =>
        name?.isStringLiteral() ? [name.value] : [],
      );
    };
    const tags = tagsOf(member);
    const known = earlier.flatMap(tagsOf);
    return (
      tags.length > 0 &&
      known.length > 0 &&
      tags.every((tag) => (isEnvelope || /^[A-Z]/.test(tag)) && !known.includes(tag))
    );
  }

  private argumentsOf(type: ts.Type): readonly ts.Type[] {
    return isReference(type) ? this.checker.getTypeArguments(type) : [];
  }

  private pairs(
    old: readonly ts.Type[],
    now: readonly ts.Type[],
    use: Use,
    path: string,
  ): Problems {
    return old.flatMap((type, n) => {
      const today = now[n];
      return today === undefined ? [`${path} has fewer parts`] : this.types(type, today, use, path);
    });
  }

  /** The element types of an array or tuple. */
  private elements(type: ts.Type): readonly ts.Type[] | undefined {
    return this.checker.isArrayLikeType(type) ? this.argumentsOf(type) : undefined;
  }

  private lists(old: ts.Type, now: ts.Type, use: Use, path: string): Problems {
    const before = this.argumentsOf(old);
    const after = this.argumentsOf(now);
    const tuple = this.checker.isTupleType(old);
    const tupleNow = this.checker.isTupleType(now);
    if (tuple && tupleNow) {
      if (before.length !== after.length) return [this.changed(old, now, path)];
      return this.pairs(before, after, use, `${path}[]`);
    }
    const isReadonly = (type: ts.Type): boolean =>
      this.checker.typeToString(type).startsWith('readonly ');
    const [from, to] = use === 'given' ? [now, old] : [old, now];
    if (this.checker.isTupleType(to) || (isReadonly(from) && !isReadonly(to)))
      return [this.changed(old, now, path)];
    return before.flatMap((type) =>
      after.flatMap((today) => this.types(type, today, use, `${path}[]`)),
    );
  }

  private objects(old: ts.Type, now: ts.Type, use: Use, path: string): Problems {
    const today = new Map(
      this.checker.getPropertiesOfType(now).map((symbol) => [nameOf(symbol), symbol]),
    );
    const before = this.checker
      .getPropertiesOfType(old)
      .filter((symbol) => !isPrivate(symbol) && !isPrototype(symbol));
    const problems = before.flatMap((symbol) =>
      this.property(symbol, today.get(nameOf(symbol)), now, use, `${path}.${nameOf(symbol)}`),
    );
    if (use === 'taken') problems.push(...newDemands(old, now, path));
    const index = this.checker.getIndexInfosOfType(old).flatMap(({ keyType, type }) => {
      const found = this.checker.getIndexInfoOfType(
        now,
        keyType === this.checker.getNumberType() ? ts.IndexKind.Number : ts.IndexKind.String,
      );
      return found === undefined
        ? [this.changed(old, now, path)]
        : this.types(type, found.type, use, `${path}[]`);
    });
    const calls = (type: ts.Type): readonly ts.Signature[] => type.getCallSignatures();
    const news = (type: ts.Type): readonly ts.Signature[] => type.getConstructSignatures();
    return [
      ...problems,
      ...index,
      ...this.overloads(calls(old), calls(now), use, path),
      ...this.overloads(news(old), news(now), use, path),
    ];
  }

  private property(
    old: ts.Symbol,
    now: ts.Symbol | undefined,
    owner: ts.Type,
    use: Use,
    path: string,
  ): Problems {
    if (now === undefined || isPrivate(now)) {
      const index = this.checker.getIndexInfoOfType(owner, ts.IndexKind.String);
      return index === undefined
        ? [`${path} is gone`]
        : this.types(this.checker.getTypeOfSymbol(old), index.type, use, path);
    }
    if (use === 'given' && isOptional(now) && !isOptional(old))
      return [`${path} may be missing now`];
    if (use === 'taken' && isOptional(old) && !isOptional(now)) return [`${path} is needed now`];
    return this.types(
      this.checker.getTypeOfSymbol(old),
      this.checker.getTypeOfSymbol(now),
      use,
      path,
    );
  }

  /** Removes `undefined` from an optional type. */
  private without(type: ts.Type, isMissing: boolean): ts.Type {
    if (!isMissing || !type.isUnion()) return type;
    const isNull = type.types.some((member) => member.flags & ts.TypeFlags.Null);
    return isNull ? type : this.checker.getNonNullableType(type);
  }

  private overloads(
    old: readonly ts.Signature[],
    now: readonly ts.Signature[],
    use: Use,
    path: string,
  ): Problems {
    return old.flatMap((signature) => {
      const tried = now.map((today) => this.signatures(signature, today, use, path));
      if (tried.some((problems) => problems.length === 0)) return FINE;
      return (
        tried.toSorted((a, b) => a.length - b.length)[0] ?? [`${path} cannot be called any more`]
      );
    });
  }

  private signatures(old: ts.Signature, now: ts.Signature, use: Use, path: string): Problems {
    const declared = (s: ts.Signature): readonly ts.TypeParameterDeclaration[] =>
      s.typeParameters?.flatMap(
        (p) => p.symbol.declarations?.filter(ts.isTypeParameterDeclaration) ?? [],
      ) ?? [];
    const generic = this.typeParameters(declared(old), declared(now), path);
    const before = this.parametersOf(old);
    const after = this.parametersOf(now);
    const parameters = before.flatMap((parameter, n) =>
      this.parameter(parameter, after[n] ?? restOf(after), use, `${path}(${parameter.name})`),
    );
    const added = after
      .slice(before.length)
      .filter((p) => use === 'given' && !p.isOptional && !p.isRest);
    const asks = (s: ts.Signature): string => {
      const predicate = this.checker.getTypePredicateOfSignature(s);
      return predicate === undefined ? '' : `${predicate.kind} ${predicate.parameterIndex ?? ''}`;
    };
    return [
      ...generic,
      ...parameters,
      ...added.map(({ name }) => `${path}(${name}) is needed now`),
      ...(asks(old) === asks(now) || asks(old) === ''
        ? FINE
        : [`${path} says less of what it was given`]),
      ...this.types(old.getReturnType(), now.getReturnType(), use, `${path}()`),
    ];
  }

  private parameter(old: Parameter, now: Parameter | undefined, use: Use, path: string): Problems {
    if (now === undefined) return [`${path} is gone`];
    if (use === 'given' && old.isOptional && !now.isOptional && !now.isRest)
      return [`${path} is needed now`];
    if (use === 'taken' && now.isOptional && !old.isOptional) return [`${path} may be missing now`];
    const areOptional = old.isOptional && now.isOptional;
    const before = this.without(old.type, areOptional);
    const after = this.without(now.type, areOptional);
    if (old.isRest === now.isRest) return this.types(before, after, opposite(use), path);
    const [element] = now.isRest ? this.argumentsOf(after) : [];
    return element === undefined
      ? [this.changed(old.type, now.type, path)]
      : this.types(before, element, opposite(use), path);
  }

  private parametersOf(signature: ts.Signature): readonly Parameter[] {
    return signature.getParameters().map((symbol) => {
      const declaration = symbol.valueDeclaration;
      const parameter =
        declaration !== undefined && ts.isParameter(declaration) ? declaration : undefined;
      return {
        name: symbol.name.replace(/^__\d+$/, '{}'),
        type: this.checker.getTypeOfSymbol(symbol),
        isOptional: parameter !== undefined && this.checker.isOptionalParameter(parameter),
        isRest: parameter?.dotDotDotToken !== undefined,
      };
    });
  }
}

/** The members that a program must now supply when it makes a value of this type. */
function newDemands(old: ts.Type, now: ts.Type, path: string): Problems {
  // Only the class or a subclass could make the old instances, so they inherit each new member.
  if (isNominal(old) && isNominal(now) && old.symbol?.name === now.symbol?.name) return FINE;
  if (isNominal(now)) return [`${path} has private members now`];
  return addedTo(old, now).map((symbol) => `${path}.${nameOf(symbol)} is needed now`);
}

/** The new public members that are not optional. */
function addedTo(old: ts.Type, now: ts.Type): readonly ts.Symbol[] {
  const names = new Set(old.getProperties().map(nameOf));
  return now
    .getProperties()
    .filter((symbol) => !names.has(nameOf(symbol)) && !isOptional(symbol) && !isPrivate(symbol));
}

const restOf = (parameters: readonly Parameter[]): Parameter | undefined =>
  parameters.findLast(({ isRest }) => isRest);

function parametersOf(symbol: ts.Symbol): readonly ts.TypeParameterDeclaration[] {
  const declaration = symbol.declarations?.find(
    (d) => ts.isInterfaceDeclaration(d) || ts.isTypeAliasDeclaration(d) || ts.isClassDeclaration(d),
  );
  return declaration === undefined ? [] : ts.getEffectiveTypeParameterDeclarations(declaration);
}

function isReference(type: ts.Type): type is ts.TypeReference {
  return 'target' in type;
}
