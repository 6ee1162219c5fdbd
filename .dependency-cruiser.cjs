/**
 * The import rules that docs/architecture.md describes. test/layers.test.ts plants a violation of
 * each.
 */
const CHECKER = 'conformance/checker';

/** In each list, a folder may import only the folders before it. */
const FOLDERS = [
  'checker',
  'support',
  'traces',
  'engines',
  'runner',
  'mutation',
  'bindings',
  'explorer',
  'clusters',
  'workflows',
  'cli',
];
const CHECKER_PHASES = [
  'common',
  'values',
  'syntax',
  'modules',
  'semantics',
  'compile',
  'vacuity',
  'reference',
  'audit',
  'causes',
  'explore',
];
const COMPILER_PHASES = [
  'analysis',
  'runtime',
  'generator',
  'passes',
  'collections',
  'natives',
  'expressions',
  'actions',
  'program',
];

const forbid = (name, comment, from, to) => ({ name, comment, severity: 'error', from, to });

/** @param open for some folders, the further modules that they may import */
function inOrder(name, parent, folders, open = {}) {
  return folders.map((folder, i) =>
    forbid(
      `${name}-${folder}`,
      `The order in ${parent}/ is: ${folders.join(', ')}.`,
      { path: `^${parent}/${folder}/` },
      {
        path: `^${parent}/`,
        pathNot: [`^${parent}/(${folders.slice(0, i + 1).join('|')})/`, ...(open[folder] ?? [])],
      },
    ),
  );
}

const SHIPPED = '^(src|conformance)/';
/** The templates are users' projects, with dependencies of their own. */
const TEMPLATES = '^conformance/workflows/init/templates/';

const general = [
  forbid('no-circular', 'A cycle has no order to read it in.', {}, { circular: true }),
  forbid('not-resolvable', 'The import names no file.', {}, { couldNotResolve: true }),
  forbid(
    'no-test-imports',
    'Shipped code imports no tests or scripts.',
    { path: SHIPPED },
    { path: '^(test|scripts)/' },
  ),
  forbid(
    'test-files-stand-alone',
    'Importing a test file runs its tests again.',
    {},
    { path: '^test/.*\\.test\\.ts$' },
  ),
  forbid(
    'no-dev-dependency',
    'Shipped code imports only installed or bundled packages, and the types of the optional TypeScript compiler.',
    { path: SHIPPED, pathNot: TEMPLATES },
    {
      dependencyTypes: ['npm-dev', 'npm-no-pkg', 'npm-unknown'],
      pathNot:
        '/(commander|diff|fast-check|get-tsconfig|ignore|jsonc-parser|picocolors|preact|preact-render-to-string|tar|typescript)/',
    },
  ),
  forbid(
    'typescript-loads-lazily',
    'The compiler is large and is not a dependency, so code loads the copy in dist/ with loadCompiler.',
    { path: SHIPPED },
    { path: 'node_modules/typescript/', dependencyTypesNot: ['type-only', 'type-import'] },
  ),
  forbid(
    'immer-once',
    'src/core/immer.ts turns automatic freezing off, and another import could see it on.',
    { path: SHIPPED, pathNot: '^src/core/immer\\.ts$' },
    { path: '(^|/)node_modules/immer/' },
  ),
  forbid(
    'grammar-in-tests-only',
    'The tree-sitter grammar is the oracle for our parser, so the two stay apart.',
    { pathNot: '^test/' },
    { path: '(^|/)node_modules/(web-tree-sitter|@tlaplus)/' },
  ),
  forbid(
    'fast-tests-need-only-node',
    'A test that needs another program may be skipped, so it belongs in a file NAME.slow.test.ts.',
    { path: '^test/.*\\.test\\.ts$', pathNot: '\\.slow\\.test\\.ts$' },
    { path: '^test/conformance/engines/real\\.ts$', reachable: true },
  ),
];

const src = [
  forbid(
    'src-knows-no-checker',
    'src/ never imports the code that checks it.',
    { path: '^src/' },
    { path: '^(conformance|spec)/' },
  ),
  forbid(
    'protocol-imports-core-only',
    'Protocols never import one another.',
    { path: '^src/(core|basic|paxos|multi-paxos|raft|pull-raft|client|storage)/' },
    { path: '^src/', pathNot: '^src/(core|$1)/' },
  ),
  forbid(
    'pure-below-node',
    'Only src/node does I/O. The rest needs immer, ts-pattern, and SHA-256 for trace logs.',
    { path: '^src/(?!node/)' },
    { pathNot: ['^src/(?!node/)', '(^|/)node_modules/(immer|ts-pattern|@noble/hashes)/'] },
  ),
  forbid(
    'applications-stay-apart',
    'The store and the library import the server, which imports neither.',
    { path: '^src/node/(server|store|library)/' },
    { path: '^src/node/', pathNot: '^src/node/(server|$1)/' },
  ),
  forbid(
    'parts-of-the-world',
    'The connections and the disk of a server know neither each other nor the server.',
    { path: '^src/node/server/(tcp|disk)/' },
    { path: '^src/node/', pathNot: '^src/node/server/($1|world)/' },
  ),
];

/** The entry point `lockstep-consensus/conformance`. */
const BINDING_ENTRY = '^conformance/index\\.ts$';
/** The seeded faults lie beside the bindings, but only `mutate` and the explorer use them. */
const FAULTS = '^conformance/bindings.*/(index|known|mutants[^/]*|reports|stories)\\.ts$';

const conformance = [
  ...inOrder('order', 'conformance', FOLDERS, { bindings: [BINDING_ENTRY] }),
  forbid(
    'bindings-use-the-package',
    'A built-in binding gets no more of Lockstep than the binding of a user, who can then copy it.',
    { path: '^conformance/bindings/', pathNot: FAULTS },
    { path: ['^conformance/(?!bindings/)', FAULTS], pathNot: BINDING_ENTRY },
  ),
  forbid(
    'bindings-stand-alone',
    "A copy of a protocol's binding needs no other folder of bindings than the shared one.",
    { path: '^conformance/bindings/([^/]+)/' },
    { path: '^conformance/bindings/', pathNot: '^conformance/bindings/(common|$1)/' },
  ),
  ...inOrder('checker', CHECKER, CHECKER_PHASES),
  ...inOrder('compiler', `${CHECKER}/compile`, COMPILER_PHASES),
  forbid(
    'by-the-entry-point',
    'A folder imports another only through its index.ts or index-node.ts.',
    { path: '^conformance/([^/]+)/' },
    {
      path: '^conformance/',
      pathNot: ['^conformance/$1/', '^conformance/[^/]+/index(-node)?\\.ts$', BINDING_ENTRY],
    },
  ),
  forbid(
    'engines-know-no-code',
    'These folders deal with specifications alone.',
    { path: '^conformance/(checker|support|traces|engines)/' },
    { path: '^src/' },
  ),
  forbid(
    'checks-know-no-protocol',
    'The checks serve every protocol, so they import none.',
    { path: '^conformance/(runner|mutation|workflows)/' },
    { path: '^src/(?!core/)' },
  ),
  forbid(
    'comparison-knows-no-kind',
    'The search and the walks know the code only through the interface Sides.',
    { path: '^conformance/runner/compare/' },
    { path: '^conformance/runner/(kinds\\.ts$|(mapped|declared|pure|stateful)/)' },
  ),
  forbid(
    'replay-knows-no-kind',
    'The replay and the property-based tests get their sides from kinds.ts, or from a caller.',
    {
      path: '^conformance/runner/(replay/(index|behaviours)|wide/(comparer|focus|test))\\.ts$',
    },
    { path: '^conformance/runner/(mapped|declared|pure|stateful)/' },
  ),
  forbid(
    'centre-needs-no-store',
    'The store is an accessory, which only the tools for clusters and their commands import.',
    { path: '^conformance/(?!clusters/|cli/)' },
    { path: '^src/node/(store/|index\\.ts$)' },
  ),
  forbid(
    'reference-is-independent',
    'The reference interpreter shares only resolved syntax with the compiler, or one fault could mislead both.',
    { path: `^${CHECKER}/reference/` },
    { path: `^${CHECKER}/(?!common/|reference/|semantics/(ir|rewrite)\\.ts$)` },
  ),
  forbid(
    'overrides-are-applied-once',
    'Later passes get a flat model, or each would apply instances and overrides in its own way.',
    { pathNot: `^${CHECKER}/semantics/` },
    { path: `^${CHECKER}/semantics/(flatten|origins|overrides|scope|substitutions)\\.ts$` },
  ),
  forbid(
    'errors-first',
    "Every command loads the checker's error type, so that module imports only the size limits.",
    { path: `^${CHECKER}/common/(errors|sizes)\\.ts$` },
    { pathNot: `^${CHECKER}/common/sizes\\.ts$` },
  ),
  forbid(
    'browser-code-needs-no-node',
    "Nothing that the explorer's page or a portable entry point reaches imports a module of Node.",
    {
      path: '^conformance/(((checker|support|traces|engines|runner|mutation|bindings)/)?index\\.ts|explorer/page/(main\\.tsx|worker\\.ts))$',
    },
    { pathNot: '^(src|conformance)/|node_modules/', reachable: true },
  ),
  forbid(
    'page-asks-its-session',
    "The explorer's page knows the interface of a session, but neither the checker nor a protocol.",
    { path: '^conformance/explorer/page/' },
    {
      path: SHIPPED,
      pathNot: '^conformance/(support/|explorer/(page/|api/|session/library\\.ts$))',
    },
  ),
  forbid(
    'page-is-an-end',
    "The explorer's page is built on its own, for a browser.",
    { path: '^conformance/explorer/(?!page/)' },
    { path: '^conformance/explorer/page/' },
  ),
];

module.exports = {
  forbidden: [...general, ...src, ...conformance],
  options: {
    doNotFollow: { path: 'node_modules' },
    // These are users' projects, whose packages are not installed here.
    exclude: '^(conformance/bindings/other-rafts|scripts/bench/libraries|test/applications/shop)/',
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['import', 'node', 'default', 'types'],
      extensions: ['.ts', '.tsx', '.mjs', '.js'],
    },
  },
};
