/**
 * The house rules that can be checked automatically. Each reads one file and returns its violations
 * as `line: message`. Rules about code use the syntax tree, so comments and strings may mention
 * forbidden constructs.
 */
import ts from 'typescript';

export interface TidyFile {
  /** Path relative to the repository, with `/`. */
  readonly path: string;
  readonly text: string;
}

export interface Rule {
  readonly name: string;
  readonly applies: (path: string) => boolean;
  readonly check: (file: TidyFile) => readonly string[];
}

const isCode = (path: string): boolean => /\.(tsx?|mjs|cjs)$/.test(path);
const isPure = (path: string): boolean =>
  path.startsWith('src/') && !path.startsWith('src/node/') && isCode(path);
/** The loop of a replica has no I/O, but keeps its state in objects. */
const isFunctional = (path: string): boolean => isPure(path) && !path.startsWith('src/replica/');
const isTest = (path: string): boolean => path.startsWith('test/') && isCode(path);
/** The formatter skips generated types. */
const GENERATED = /^conformance\/(bindings\/[^/]+\/generated|.+\/templates\/[^/]+\/types\.ts$)/;
const isFormatted = (path: string): boolean => isCode(path) && !GENERATED.test(path);

/** The only files that may cast. They explain each cast, and other code calls their helpers. */
export const CAST_HELPERS: readonly string[] = [
  'src/core/assert.ts',
  'conformance/runner/compare/cast.ts',
  'conformance/checker/common/cast.ts',
];

type Report = (node: ts.Node, message: string) => void;

const parsed = new WeakMap<TidyFile, ts.SourceFile>();

function parse(file: TidyFile): ts.SourceFile {
  const known =
    parsed.get(file) ?? ts.createSourceFile(file.path, file.text, ts.ScriptTarget.ESNext, true);
  parsed.set(file, known);
  return known;
}

/** Visits every node of the file; JSDoc is not visited. */
function walk(file: TidyFile, visit: (node: ts.Node, report: Report) => void): readonly string[] {
  const source = parse(file);
  const found: string[] = [];
  const report: Report = (node, message) => {
    found.push(
      `${source.getLineAndCharacterOfPosition(node.getStart(source)).line + 1}: ${message}`,
    );
  };
  const go = (node: ts.Node): void => {
    visit(node, report);
    ts.forEachChild(node, go);
  };
  go(source);
  return found;
}

/** Every place where the text matches, with its line. */
function grep(file: TidyFile, pattern: RegExp, message: string): readonly string[] {
  return file.text.split('\n').flatMap((line, index) => {
    const match = pattern.exec(line);
    return match === null ? [] : [`${index + 1}: ${message}: ${match[0].trim()}`];
  });
}

function checkAny(file: TidyFile): readonly string[] {
  return walk(file, (node, report) => {
    if (node.kind === ts.SyntaxKind.AnyKeyword) report(node, '`any` switches the types off');
  });
}

function checkNonNull(file: TidyFile): readonly string[] {
  return walk(file, (node, report) => {
    if (ts.isNonNullExpression(node)) report(node, '`!` hides a case that can happen');
    const definite =
      (ts.isVariableDeclaration(node) || ts.isPropertyDeclaration(node)) &&
      node.exclamationToken !== undefined;
    if (definite) report(node, '`!:` hides a variable that is not set');
  });
}

/**
 * Allows `as const`, which only narrows a type, and the engine's `typed[i] as number` for an index
 * that is known to be in bounds.
 */
function isHonestCast(file: TidyFile, type: ts.TypeNode): boolean {
  if (ts.isTypeReferenceNode(type) && type.typeName.getText() === 'const') return true;
  return (
    /^conformance\/(checker|engines\/embedded)\//.test(file.path) &&
    type.kind === ts.SyntaxKind.NumberKeyword
  );
}

function checkCasts(file: TidyFile): readonly string[] {
  return walk(file, (node, report) => {
    if (!ts.isAsExpression(node) && !ts.isTypeAssertionExpression(node)) return;
    if (!isHonestCast(file, node.type))
      report(node, `a cast to ${node.type.getText()} silences the compiler`);
  });
}

function checkObjectCalls(file: TidyFile): readonly string[] {
  return walk(file, (node, report) => {
    if (ts.isCallExpression(node) && node.expression.getText() === 'Object')
      report(node, '`Object(x)` returns `any`, so it is a cast');
  });
}

function checkSilencers(file: TidyFile): readonly string[] {
  return grep(
    file,
    /(\/\/|\/\*|^\s*\*)\s*(@ts-\w+|eslint-disable\S*|biome-ignore-all\b|(v8|c8|istanbul) ignore\b)/,
    'a comment that silences a tool',
  );
}

const TEST_CALLS: ReadonlySet<string> = new Set([
  'it',
  'test',
  'describe',
  'suite',
  'bench',
  'context',
]);
const TEST_EVASIONS: ReadonlySet<string> = new Set([
  'skip',
  'only',
  'todo',
  'fails',
  'skipIf',
  'runIf',
]);

/** The only file that may skip tests. It reports the missing program. */
const SKIPS_ALOUD = 'test/conformance/engines/real.ts';

function checkSkipped(file: TidyFile): readonly string[] {
  if (file.path === SKIPS_ALOUD) return [];
  return walk(file, (node, report) => {
    if (ts.isIdentifier(node) && /^(xit|xtest|xdescribe|fit|fdescribe)$/.test(node.text))
      report(node, `${node.text}: every test runs, or it is deleted`);
    if (!ts.isPropertyAccessExpression(node) || !TEST_EVASIONS.has(node.name.text)) return;
    const base = /^\w+/.exec(node.expression.getText())?.[0] ?? '';
    if (TEST_CALLS.has(base) || /^(ctx|t)$/.test(base))
      report(node, `.${node.name.text}: every test runs, or it is deleted`);
  });
}

/**
 * A test's own limit fails on a slow host. `vi.waitFor` always has one, because it ignores
 * vitest.config.ts.
 */
function checkTimeouts(file: TidyFile): readonly string[] {
  const isLimit = (argument: ts.Expression): boolean =>
    ts.isNumericLiteral(argument) ||
    (ts.isObjectLiteralExpression(argument) &&
      argument.properties.some(({ name }) => name?.getText() === 'timeout'));
  return walk(file, (node, report) => {
    if (!ts.isCallExpression(node)) return;
    const callee = node.expression.getText();
    const takesLimit = /^(it|test|describe|(before|after)(All|Each))\b|^expect\s*\.poll$/.test(
      callee,
    );
    if (
      /^vi\.(waitFor|waitUntil|setConfig)$/.test(callee) ||
      (takesLimit && node.arguments.some(isLimit))
    )
      report(
        node,
        'a timeout of its own: wait with expect.poll, and leave the limits to vitest.config.ts',
      );
  });
}

/** Whether a declaration lists its names in one place and their values in another. */
function isTupleDeclaration({ name, initializer }: ts.VariableDeclaration): boolean {
  if (!ts.isArrayBindingPattern(name) || initializer === undefined) return false;
  const value = ts.isAsExpression(initializer) ? initializer.expression : initializer;
  // After a spread, the value of each name is only known at run time.
  return ts.isArrayLiteralExpression(value) && !value.elements.some(ts.isSpreadElement);
}

function checkTuples(file: TidyFile): readonly string[] {
  return walk(file, (node, report) => {
    if (ts.isVariableDeclaration(node) && isTupleDeclaration(node))
      report(node, 'declare each variable beside its value');
  });
}

/** The line width of biome.json. The formatter does not wrap comments. */
const LINE_WIDTH = 100;
const COMMENT_START = /^\s*(?:\/\/|\/\*+|\*) ?/;
/** A table row, an indented example, a directive, or a single word such as a URL. */
const UNBREAKABLE = /^(?:\|| {4}|biome-ignore |\S+$)/;

/** The comments of a file. Text in a string is no comment, even if it looks like one. */
function commentsOf(source: ts.SourceFile): readonly ts.CommentRange[] {
  const around = (node: ts.Node): readonly ts.CommentRange[] => {
    if (ts.isJSDoc(node) || ts.isJsxText(node)) return [];
    if (!ts.isToken(node)) return node.getChildren(source).flatMap(around);
    return [
      ...(ts.getLeadingCommentRanges(source.text, node.pos) ?? []),
      ...(ts.getTrailingCommentRanges(source.text, node.end) ?? []),
    ];
  };
  return around(source);
}

function checkCommentWidth(file: TidyFile): readonly string[] {
  const source = parse(file);
  let comments: readonly ts.CommentRange[] | undefined;

  return file.text.split(/\r?\n/).flatMap((line, index) => {
    if (line.length <= LINE_WIDTH) return [];
    if (COMMENT_START.test(line) && UNBREAKABLE.test(line.replace(COMMENT_START, ''))) return [];

    comments ??= commentsOf(source);
    const margin = source.getPositionOfLineAndCharacter(index, LINE_WIDTH);
    const lineEnd = margin + line.length - LINE_WIDTH;
    return comments.some(({ pos, end }) => pos < lineEnd && margin < end)
      ? [`${index + 1}: wrap this comment at ${LINE_WIDTH} columns`]
      : [];
  });
}

/** Globals that make code impure. */
const IMPURE: ReadonlySet<string> = new Set(
  (
    'process console Date performance setTimeout setInterval setImmediate clearTimeout clearInterval queueMicrotask crypto globalThis global ' +
    'window document self navigator localStorage require module Buffer fetch XMLHttpRequest WebSocket Worker Atomics SharedArrayBuffer ' +
    'WeakRef FinalizationRegistry eval Function Intl'
  ).split(' '),
);

/** Whether an identifier is a global, and not a member, a key or a name that the file declares. */
function isFreeName(node: ts.Identifier, declared: ReadonlySet<string>): boolean {
  const parent = node.parent;
  if (declared.has(node.text)) return false;
  if (ts.isPropertyAccessExpression(parent) && parent.name === node) return false;
  if (ts.isQualifiedName(parent) && parent.right === node) return false;
  if (
    (ts.isPropertyAssignment(parent) ||
      ts.isPropertySignature(parent) ||
      ts.isMethodSignature(parent)) &&
    parent.name === node
  )
    return false;
  return (
    !(ts.isBindingElement(parent) && parent.propertyName === node) &&
    !ts.isImportSpecifier(parent) &&
    !ts.isExportSpecifier(parent)
  );
}

function declaredNames(file: TidyFile): ReadonlySet<string> {
  const names = new Set<string>();
  walk(file, (node) => {
    const declares =
      ts.isParameter(node) ||
      ts.isVariableDeclaration(node) ||
      ts.isBindingElement(node) ||
      ts.isFunctionDeclaration(node);
    if (declares && node.name !== undefined && ts.isIdentifier(node.name))
      names.add(node.name.text);
  });
  return names;
}

function checkPurity(file: TidyFile): readonly string[] {
  const declared = declaredNames(file);
  return walk(file, (node, report) => {
    if (
      ts.isStringLiteral(node) &&
      node.text.startsWith('node:') &&
      ts.isImportDeclaration(node.parent)
    )
      report(node, `${node.text} is of Node`);
    if (ts.isMetaProperty(node) && node.keywordToken === ts.SyntaxKind.ImportKeyword)
      report(node, 'import.meta is of the runtime');
    if (ts.isCallExpression(node) && node.expression.kind === ts.SyntaxKind.ImportKeyword)
      report(node, 'import() is a promise');
    if (ts.isPropertyAccessExpression(node) && node.getText() === 'Math.random')
      report(node, 'randomness is an input');
    if (ts.isIdentifier(node) && IMPURE.has(node.text) && isFreeName(node, declared))
      report(node, `${node.text}: time, chance and the world are inputs`);
  });
}

function checkNoClassNoPromise(file: TidyFile): readonly string[] {
  return walk(file, (node, report) => {
    if (ts.isClassLike(node))
      report(node, 'no classes: a state is data, a transition is a function');
    if (node.kind === ts.SyntaxKind.AsyncKeyword || ts.isAwaitExpression(node))
      report(node, 'no async: a transition is one step');
    if (ts.isIdentifier(node) && node.text === 'Promise')
      report(node, 'no promises: a transition is one step');
  });
}

/** Properties must be readonly, including their arrays and collections. */
function checkReadonly(file: TidyFile): readonly string[] {
  return walk(file, (node, report) => {
    if (!ts.isPropertySignature(node) && !ts.isIndexSignatureDeclaration(node)) return;
    const isReadonly =
      node.modifiers?.some((modifier) => modifier.kind === ts.SyntaxKind.ReadonlyKeyword) ?? false;
    if (!isReadonly) report(node, `${node.getText()} is not readonly`);
    const type = node.type;
    if (type === undefined) return;
    if (ts.isArrayTypeNode(type) || ts.isTupleTypeNode(type))
      report(node, `${node.getText()}: the array is not readonly`);
    if (ts.isTypeReferenceNode(type) && /^(Map|Set|Array)$/.test(type.typeName.getText()))
      report(node, `${node.getText()}: the collection is not readonly`);
  });
}

function checkImmer(file: TidyFile): readonly string[] {
  return walk(file, (node, report) => {
    const fromImmer =
      ts.isStringLiteral(node) &&
      /^immer(\/|$)/.test(node.text) &&
      (ts.isImportDeclaration(node.parent) || ts.isExportDeclaration(node.parent));
    if (fromImmer) report(node, 'immer comes from src/core/immer.ts, where autofreeze is off');
  });
}

// Written in pieces, so that this file does not contain what it forbids.
const MACHINE_PATH = new RegExp(
  `(?<![\\w.:~})-])/(${['wo' + 'rk', 'ho' + 'me', 'ro' + 'ot', 'Us' + 'ers'].join('|')})/[\\w.@-]+`,
);
const LOCAL_HOST = new RegExp(
  `\\b(${['artifac' + 'tory', 'nex' + 'us\\d*', 'verdac' + 'cio', 'pkgs\\.dev\\.azure', 'npm\\.pkg\\.git' + 'hub'].join('|')})[\\w.-]*\\.[a-z]{2,}\\b`,
  'i',
);
const REGISTRY =
  /(?:^\s*(?:@[\w-]+:)?registry\s*=|"(?:resolved|registry)":\s*"|--registry[= ])\s*(?!https:\/\/registry\.npmjs\.org\/)(?:https?:\/\/\S*)/;
const UNFINISHED = new RegExp(
  `\\b(${['TO' + 'DO', 'FIX' + 'ME', 'XX' + 'X', 'HA' + 'CK'].join('|')})\\b`,
);

const everywhere = (): boolean => true;

export const RULES: readonly Rule[] = [
  { name: 'no any', applies: isCode, check: checkAny },
  { name: 'no non-null assertion', applies: isCode, check: checkNonNull },
  {
    name: 'no silencing cast',
    applies: (path) => isCode(path) && !isTest(path) && !CAST_HELPERS.includes(path),
    check: checkCasts,
  },
  { name: 'no call of Object', applies: isCode, check: checkObjectCalls },
  { name: 'no comment silences a tool', applies: isCode, check: checkSilencers },
  { name: 'no tuple declaration', applies: isFormatted, check: checkTuples },
  { name: 'comments fit the line width', applies: isFormatted, check: checkCommentWidth },
  { name: 'no test is skipped or run alone', applies: isTest, check: checkSkipped },
  { name: 'no test has its own timeout', applies: isTest, check: checkTimeouts },
  {
    name: 'nothing is left unfinished',
    applies: everywhere,
    check: (file) => grep(file, UNFINISHED, 'unfinished'),
  },
  { name: 'src is pure', applies: isPure, check: checkPurity },
  { name: 'src has no class and no promise', applies: isFunctional, check: checkNoClassNoPromise },
  { name: 'src is readonly', applies: isFunctional, check: checkReadonly },
  {
    name: 'immer is imported once',
    // The tests of codecs need the frozen collections that a user's immer makes.
    applies: (path) =>
      isCode(path) &&
      ![
        'src/core/immer.ts',
        'test/src/node/library/exact-copy.test.ts',
        'test/src/node/library/lossy-codecs.test.ts',
      ].includes(path),
    check: checkImmer,
  },
  {
    name: 'no path of one machine',
    applies: everywhere,
    check: (file) => grep(file, MACHINE_PATH, 'a path of one machine'),
  },
  {
    name: 'no registry but the public one',
    applies: everywhere,
    check: (file) => [
      ...grep(file, REGISTRY, 'a registry'),
      ...grep(file, LOCAL_HOST, 'a registry'),
    ],
  },
];
