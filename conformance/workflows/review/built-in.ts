/**
 * What a review must know about Lockstep's own protocols. It is imported on demand, because loading
 * them takes as long as a small check.
 */
import { known } from '../../bindings/index.ts';
import { protocolNames } from '../../explorer/index.ts';
import type { ReviewedProject } from './project.ts';

const listed = Object.values(known).flatMap(({ equivalent = [], surviving = [] }) => [
  ...equivalent,
  ...surviving,
]);

const INPUTS =
  /^([^/]+\.json$|(src|conformance)\/tsconfig|src\/(?!node\/)|conformance\/bindings\/|spec\/.*(?<!\.cfg|\.md)$)/;

export const settings: Omit<ReviewedProject, 'entry'> = {
  home: '',
  rigour: 'light',
  isPure: true,
  containsEngine: true,
  inputs: (path) => INPUTS.test(path),
  explored: protocolNames(),
  known: new Map(listed.map(({ id, reason }) => [id, reason])),
};
