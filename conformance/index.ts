/**
 * Does a program do what its TLA+ specification says? Bring both and a binding between them: load the specification with
 * `lockstep-consensus/tla`, run a check in `withProgram`, and print what it finds. Nothing here needs Node.
 */
export * from './bindings/index.ts';
export { rememberingModel } from './bindings/system/model.ts';
export { withProgram } from './checker/internal.ts';
export * from './runner/compare/index.ts';
export {
  type NamedTrace,
  type ReplayFailure,
  type ReplayResult,
  replay,
  type TraceOutcome,
  type TraceResult,
} from './runner/replay/index.ts';
export { failureText } from './runner/replay/text.ts';
export * from './runner/report/index.ts';
export { decodeTrace, type OpenTrace, openTraces, type RecordedTrace } from './traces/open.ts';
