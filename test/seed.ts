/**
 * Property tests use a fixed seed, so that a push fails only because of its own changes. To try
 * other seeds: SEED=$RANDOM npx vitest run test/src/raft
 */
import fc from 'fast-check';

export const SEED: number = Number(process.env['SEED'] ?? 20_261_221);

fc.configureGlobal({ ...fc.readConfigureGlobal(), seed: SEED });
