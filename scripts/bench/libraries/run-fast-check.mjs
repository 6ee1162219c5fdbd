/** Usage: node run-fast-check.mjs LIBRARY SEED */
import fc from 'fast-check';

const { property } = await import(`./${process.argv[2]}/model.mjs`);
await fc.assert(property, { seed: Number(process.argv[3]) });
console.log('Property passed');
