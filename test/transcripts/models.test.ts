/** Results that are put together: from several models, from shards, and from the cache. */
import { CONFORM } from './commands.ts';
import { ASYNC, REDUCER, STATEFUL } from './projects.ts';
import { type Edit, type Files, transcripts } from './transcript.ts';

/** Adds a model that is searched, and one that takes random walks. */
function withModels(files: Files): Files {
  const { 'binding.mjs': binding = '', 'Till.cfg': config = '' } = files;
  const models = `models: [
    { name: 'one', config: 'One.cfg' },
    { name: 'three', config: 'Till.cfg' },
    { name: 'fifty', config: 'Fifty.cfg', walks: { count: 3, depth: 10 } },
  ],
  source:`;
  return {
    ...files,
    'One.cfg': config.replace('3', '1'),
    'Fifty.cfg': config.replace('3', '50'),
    'binding.mjs': binding.replace('source:', models),
  };
}

const SHARDS = [`${CONFORM} --shard 1/2`, `${CONFORM} --shard 2/2`, 'merge'];
const CACHED = `${CONFORM} --cache cache`;

const WRONG_ABOVE_ONE: Edit = ['till.mjs', 'this.balance -= 1', 'this.balance = 0'];
const NEVER_WITHDRAWS: readonly Edit[] = [
  ['Till.tla', 'balance > 0', 'balance > 99'],
  ['till.mjs', 'balance > 0', 'balance > 99'],
];

transcripts('several-models', {
  'conform-pass': { files: withModels(REDUCER), steps: [CONFORM, `${CONFORM} --json`] },
  'conform-divergence': { files: withModels(STATEFUL), steps: [WRONG_ABOVE_ONE, CONFORM] },
  'conform-limit': { files: withModels(REDUCER), steps: [`${CONFORM} --max-states 3`] },
  'conform-large-model': {
    files: withModels(REDUCER),
    steps: [['binding.mjs', 'walks: { count: 3, depth: 10 }', "size: 'large'"], CONFORM],
  },
  'shards-pass': { files: withModels(STATEFUL), steps: [...SHARDS, 'merge --json'] },
  'shards-divergence': { files: withModels(STATEFUL), steps: [WRONG_ABOVE_ONE, ...SHARDS] },
  'shards-gap': { files: withModels(REDUCER), steps: [...NEVER_WITHDRAWS, ...SHARDS] },
  'shards-missing': { files: withModels(REDUCER), steps: [`${CONFORM} --shard 1/2`, 'merge'] },
  'cache-pass': { files: withModels(STATEFUL), steps: [CACHED, CACHED, `${CACHED} --json`] },
  'cache-gap': { files: withModels(REDUCER), steps: [...NEVER_WITHDRAWS, CACHED, CACHED] },
  'cache-async': { files: ASYNC, steps: [CACHED, CACHED] },
});
