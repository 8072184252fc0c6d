/** The public API for adapter authors, published as `lockkeeper/adapter`. */

export type { Code } from '../errors/codes.ts';
export { LockkeeperError, type Problem } from '../errors/error.ts';
export type { Params, PlanValue, ProviderBlock, ReleaseContext, Scalar } from '../model/config/plan.ts';
export type {
  AdoptedLine,
  Applied,
  Connection,
  CredentialSpec,
  FieldChange,
  LiveResource,
  Op,
  OpCall,
  OutputSpec,
  Outputs,
  Previous,
  ProviderHttp,
  ProviderRequest,
  Reading,
  Remembered,
  ResourceChange,
} from '../model/op/op.ts';
export { fieldHashes, isValue, type Resolved, type ResolvedParams, type Side, sideOf, type Value } from '../model/op/value.ts';
export { scalar, templated, value } from '../plan/value-forms.ts';
export { path } from './http/path.ts';
export { refusedAsExisting } from './http/refused-create.ts';
export { sha256, stateDigest } from './params/digest.ts';
export { invalid, keyText, known, manyValues, oneValue } from './params/param.ts';
