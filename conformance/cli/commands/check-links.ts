/** The part of the explorer that `check` loads once it has a counterexample. */
export { linkText, linkToTrace } from '../../explorer/index.ts';
