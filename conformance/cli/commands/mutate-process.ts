/** The work of the processes in which `lockstep mutate` and `lockstep review` judge mutants of code. */
import { catalogues } from '../../bindings/mutants.ts';
import { endOf, linkInProtocol, linkText, machineFor } from '../../explorer/open/links-node.ts';
import { protocolNames } from '../../explorer/open/subjects-node.ts';
import { mutantWorker } from '../../mutation/code/child-node.ts';
import { hostedExplorer } from '../../runner/project/settings.ts';

export const work: ReturnType<typeof mutantWorker> = mutantWorker(catalogues, ({ protocol, id }, model, kept, subject, way) => {
  if (id === undefined || !protocolNames().includes(protocol)) return undefined;
  const at = way && kept.run((program) => subject.open(({ mutant }) => endOf(machineFor(program, mutant, true), way)));
  return linkText(linkInProtocol(protocol, model, id, at), hostedExplorer(process.cwd()));
});
