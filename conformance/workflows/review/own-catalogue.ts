/**
 * What a review must know about Lockstep's own protocols. It is imported on demand, because loading
 * them takes as long as a small check.
 */
import { known } from '../../bindings/index.ts';
import { protocolNames } from '../../explorer/index.ts';
import type { OwnCatalogue } from './request.ts';

const listed = Object.values(known).flatMap(({ equivalent = [], surviving = [] }) => [
  ...equivalent,
  ...surviving,
]);

export const catalogue: OwnCatalogue = {
  explored: protocolNames(),
  known: new Map(listed.map(({ id, reason }) => [id, reason])),
};
