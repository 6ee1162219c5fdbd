/**
 * Who may import whom. The order of the layers is the design: an arrow in the wrong direction is a defect even where the program works.
 * Pure code knows nothing of its checker, protocols know nothing of one another, and the engine knows nothing of either.
 */
const protocols = '(paxos|multi-paxos|raft|pull-raft|client|storage)';
const generic = '(adapters|lockstep|replay|validate|mutation|spec-mutation|review|report|crosscheck|project|shards)';
const phases = '^conformance/checker';

/** The phases of the engine: each may import the earlier phases that are listed for it, itself and common/, nothing else of the engine. */
const mayImport = {
  values: [],
  syntax: [],
  modules: ['values', 'syntax'],
  semantics: ['values', 'syntax', 'modules'],
  compile: ['values', 'syntax', 'modules', 'semantics'],
  vacuity: ['values', 'syntax', 'modules', 'semantics', 'compile'],
  reference: ['semantics'],
  audit: ['values', 'semantics', 'compile', 'reference'],
  explore: ['values', 'syntax', 'modules', 'semantics', 'compile', 'vacuity', 'reference', 'audit'],
};

const phaseRules = Object.entries(mayImport).map(([phase, earlier]) => ({
  name: `phase-${phase}`,
  comment: `conformance/checker/${phase} imports only ${['common', ...earlier].join(', ')}.`,
  severity: 'error',
  from: { path: `${phases}/${phase}/` },
  to: { path: `${phases}/`, pathNot: [`${phases}/(${['common', phase, ...earlier].join('|')})/`] },
}));

module.exports = {
  forbidden: [
    { name: 'no-circular', comment: 'A cycle has no order to read it in.', severity: 'error', from: {}, to: { circular: true } },
    {
      name: 'not-resolvable',
      comment: 'An import that leads nowhere.',
      severity: 'error',
      from: {},
      to: { couldNotResolve: true },
    },
    {
      name: 'src-knows-no-checker',
      comment: 'The code under src/ never imports what checks it.',
      severity: 'error',
      from: { path: '^src/' },
      to: { path: '^(conformance|test|scripts|spec)/' },
    },
    {
      name: 'core-imports-nothing-of-src',
      comment: 'src/core is what everything else stands on.',
      severity: 'error',
      from: { path: '^src/core/' },
      to: { path: '^src/', pathNot: '^src/core/' },
    },
    {
      name: 'protocol-imports-core-only',
      comment: 'A protocol imports src/core and itself; protocols never import one another.',
      severity: 'error',
      from: { path: `^src/${protocols}/` },
      to: { path: '^src/', pathNot: ['^src/core/', '^src/$1/'] },
    },
    {
      name: 'pure-below-node',
      comment: 'Whole systems and the loop of a replica run without the server.',
      severity: 'error',
      from: { path: '^src/(system|replica)/' },
      to: { path: '^src/node/' },
    },
    {
      name: 'server-knows-no-application',
      comment: 'The server runs any state machine, so it imports neither the key-value store nor the library.',
      severity: 'error',
      from: { path: '^src/node/server/' },
      to: { path: '^src/node/', pathNot: '^src/node/server/' },
    },
    {
      name: 'applications-stay-apart',
      comment: 'The key-value store and the library both run on the server, and do not import each other.',
      severity: 'error',
      from: { path: '^src/node/(store|library)/' },
      to: { path: '^src/node/', pathNot: '^src/node/(server|$1)/' },
    },
    {
      name: 'parts-of-the-world',
      comment: 'The connections and the disk of a server know neither each other nor the server.',
      severity: 'error',
      from: { path: '^src/node/server/(tcp|disk)/' },
      to: { path: '^src/node/', pathNot: ['^src/node/server/$1/', '^src/node/server/world/'] },
    },
    {
      name: 'src-imports-few-packages',
      comment: 'The pure code needs immer (through src/core/immer.ts alone) and ts-pattern, and SHA-256 for trace logs.',
      severity: 'error',
      from: { path: '^src/', pathNot: '^src/node/' },
      to: {
        dependencyTypesNot: ['local', 'localmodule'],
        path: 'node_modules|^[a-z@]',
        pathNot: ['^(src|conformance|test|scripts)/', '(^|/)node_modules/(immer|ts-pattern|@noble/hashes)/'],
      },
    },
    {
      name: 'immer-once',
      comment: 'One import turns autofreeze off; a second one could see it on.',
      severity: 'error',
      from: { path: '^(src|conformance)/', pathNot: '^src/core/immer\\.ts$' },
      to: { path: '(^|/)node_modules/immer/' },
    },
    {
      name: 'engine-stands-alone',
      comment: 'conformance/checker imports nothing of src/ and nothing of the rest of conformance/.',
      severity: 'error',
      from: { path: `${phases}/` },
      to: { path: '^(src|test|scripts|conformance)/', pathNot: `${phases}/` },
    },
    {
      name: 'engine-by-its-doors',
      comment:
        'Others import index.ts, internal.ts and errors.ts of conformance/checker; what is behind them may change. Only the tests of the engine itself look there.',
      severity: 'error',
      from: { pathNot: [`${phases}/`, '^test/conformance/checker/'] },
      to: { path: `${phases}/`, pathNot: `${phases}/(index|internal|common/errors)\\.ts$` },
    },
    ...phaseRules,
    {
      name: 'reference-is-independent',
      comment: 'The reference interpreter shares only resolved syntax with the compiler, or one fault could mislead both.',
      severity: 'error',
      from: { path: `${phases}/reference/` },
      to: { path: `${phases}/semantics/`, pathNot: `${phases}/semantics/(ir|chains)\\.ts$` },
    },
    {
      name: 'errors-first',
      comment: 'The error type of the engine imports nothing.',
      severity: 'error',
      from: { path: `${phases}/common/errors\\.ts$` },
      to: { path: '.' },
    },
    {
      name: 'grammar-in-tests-only',
      comment: 'The parser is our own; the grammar for editors is its oracle.',
      severity: 'error',
      from: { pathNot: '^test/' },
      to: { path: '(^|/)node_modules/(web-tree-sitter|@tlaplus)/' },
    },
    {
      name: 'text-imports-nothing',
      comment: 'Decoding and escaping serve every layer, in Node and in the browser.',
      severity: 'error',
      from: { path: '^conformance/support/text/' },
      to: { path: '.' },
    },
    {
      name: 'itf-above-the-engine-only',
      comment: 'The trace format knows values, not protocols and not the checks.',
      severity: 'error',
      from: { path: '^conformance/traces/itf/' },
      to: { path: '^(src|conformance)/', pathNot: [`${phases}/`, '^conformance/(text|itf)/'] },
    },
    {
      name: 'traces-above-itf-only',
      comment:
        "Traces of other tools are made of the engine's values, as ITF is; they know no check, so that a check can be given any of them.",
      severity: 'error',
      from: { path: '^conformance/traces/' },
      to: { path: '^(src|conformance)/', pathNot: [`${phases}/`, '^conformance/(text|itf|traces)/'] },
    },
    {
      name: 'engines-know-no-code',
      comment: 'An engine checks a specification; it knows neither the code under src/ nor the checks that use it.',
      severity: 'error',
      from: { path: '^conformance/engines/' },
      to: { path: '^(src|conformance)/', pathNot: [`${phases}/`, '^conformance/(text|itf|traces|engines)/'] },
    },
    {
      name: 'checks-know-no-protocol',
      comment: 'The checks, and the folders that read their files and write their reports, serve every protocol, so they may know none.',
      severity: 'error',
      from: { path: `^conformance/${generic}/` },
      to: { path: ['^src/', '^conformance/(bindings|conform|vitest|cli)/'], pathNot: '^src/core/' },
    },
    {
      name: 'bindings-know-no-check',
      comment: 'A binding is an abstraction function and an action table; it does not know what is done with it.',
      severity: 'error',
      from: { path: '^conformance/bindings/' },
      to: {
        path: `^conformance/(${generic.slice(1, -1)}|engines|conform|vitest|cli)/`,
        // What a binding is, and what values it is made of; and what a list of mutants is.
        pathNot: ['^conformance/runner/compare/(binding|plain|tla)\\.ts$', '^conformance/mutation/code/catalogue\\.ts$'],
      },
    },
    {
      name: 'cli-is-the-end',
      comment: 'Nothing imports the command line but tests and scripts.',
      severity: 'error',
      from: { path: '^(src|conformance)/', pathNot: '^conformance/cli/' },
      to: { path: '^conformance/cli/' },
    },
    {
      name: 'node-at-the-edges',
      comment: 'Everything but the edges runs in a browser: Node only where files, processes and sockets are the purpose.',
      severity: 'error',
      from: {
        path: '^(src|conformance)/',
        pathNot: ['^src/node/', '^conformance/(adapters|cli|engines|project|shards|conform|vitest|init|cluster|backup)/', '-node\\.ts$'],
      },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'page-asks-its-session',
      comment:
        'The page of the explorer knows the interface of a session, and neither the engine nor a protocol; nothing imports the page.',
      severity: 'error',
      from: { path: '^conformance/explorer/page/' },
      to: { path: '^(src|conformance)/', pathNot: '^conformance/(text/|explorer/(page/|api/|session/library\\.ts$))' },
    },
    {
      name: 'page-is-an-end',
      comment: 'The page of the explorer is built on its own, for a browser.',
      severity: 'error',
      from: { path: '^(src|conformance)/', pathNot: '^conformance/explorer/page/' },
      to: { path: '^conformance/explorer/page/' },
    },
    {
      name: 'no-test-imports',
      comment: 'What is shipped never imports tests or scripts.',
      severity: 'error',
      from: { path: '^(src|conformance)/' },
      to: { path: '^(test|scripts)/' },
    },
    {
      name: 'fast-tests-need-only-node',
      comment: 'A test that needs another program may be skipped, so it belongs in a file NAME.slow.test.ts.',
      severity: 'error',
      from: { path: '^test/.*\\.test\\.ts$', pathNot: '\\.slow\\.test\\.ts$' },
      to: { path: '^test/conformance/engines/real\\.ts$', reachable: true },
    },
    {
      name: 'no-dev-dependency',
      comment:
        'What is shipped needs only what is installed with it, or is bundled (scripts/build/bundle.ts). Mutants are made with the compiler, which is asked for when it is needed; the page is shipped with what it needs in it; the projects that `lockstep init` writes have dependencies of their own.',
      severity: 'error',
      from: {
        path: '^(src|conformance)/',
        pathNot: ['^conformance/mutation/code/sources-node\\.ts$', '^conformance/explorer/page/', '^conformance/workflows/init/templates/'],
      },
      to: { dependencyTypes: ['npm-dev', 'npm-no-pkg', 'npm-unknown'], pathNot: '/(commander|get-tsconfig|picocolors)/' },
    },
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['import', 'node', 'default', 'types'],
      extensions: ['.ts', '.tsx', '.mjs', '.js'],
    },
  },
};
