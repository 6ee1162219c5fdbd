/** The work of the processes in which `lockstep mutate` judges mutants of code. */
import { faultLists } from '../../bindings/index.ts';
import {
  endOf,
  linkInProtocol,
  linkText,
  machineFor,
  protocolNames,
} from '../../explorer/index.ts';
import { mutantWorker } from '../../mutation/index-node.ts';
import { hostedExplorer } from '../../runner/index-node.ts';

export const work: ReturnType<typeof mutantWorker> = mutantWorker(
  faultLists,
  ({ protocol, id, choice }, model, kept, subject, way) => {
    // The page has only the models that the protocols list.
    if (id === undefined || choice !== undefined || !protocolNames().includes(protocol))
      return undefined;
    const at =
      way &&
      kept.run((program) =>
        subject.open(({ mutant }) => endOf(machineFor(program, mutant, true), way)),
      );
    return linkText(linkInProtocol(protocol, model, id, at), hostedExplorer(process.cwd()));
  },
);
