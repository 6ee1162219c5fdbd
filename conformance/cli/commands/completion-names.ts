/**
 * The names of protocols, models and mutants. They are in a module of their own, because loading
 * them would delay every other completion.
 */
import { bindings, faultLists } from '../../bindings/index.ts';
import { titleOf } from '../../runner/index.ts';

export { protocolNames } from '../../explorer/index.ts';

export function protocols(): readonly string[] {
  return [...new Set(bindings.flatMap((b) => [b.protocol, titleOf(b)]))];
}

export function models(protocol: string | undefined): readonly string[] {
  const all = protocol === undefined || protocol === 'all';
  const own = bindings.filter((b) => all || b.protocol === protocol || titleOf(b) === protocol);
  return [
    ...new Set(
      own.flatMap((b) =>
        b.models.map((model) => (all ? `${titleOf(b)}/${model.name}` : model.name)),
      ),
    ),
  ];
}

export function faultListsOf(protocol?: string): typeof faultLists {
  return protocol === undefined || protocol === 'all'
    ? faultLists
    : faultLists.filter((c) => c.protocol.startsWith(protocol));
}
