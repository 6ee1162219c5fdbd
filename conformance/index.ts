/** Binds pure state-transition functions to a TLA+ specification. Nothing here needs Node. */
export { rememberingModel } from './bindings/index.ts';
export {
  type AnyBinding,
  anyBinding,
  asName,
  asNames,
  asNumber,
  asNumbers,
  type Binding,
  type BoundModel,
  notWritten,
  type OfPart,
  ofPart,
  type Plain,
  type Refinement,
  type SpecStep,
  type Tla,
  type TlaValue,
  type Wide,
  type WideModel,
} from './runner/index.ts';
