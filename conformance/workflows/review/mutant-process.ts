/** The work of the processes that judge a review's mutants. They need no fault list. */
import { mutantWorker } from '../../mutation/index-node.ts';

export const work: ReturnType<typeof mutantWorker> = mutantWorker([], () => undefined);
