/** The public API for adapter authors, published as `lockkeeper/adapter`. */

import { type Code, codes } from '../errors/codes.ts';
import { LockkeeperError as CheckedError, type Problem } from '../errors/error.ts';
import { sha256 as hexSha256 } from '../json/sha256.ts';

export type { Code } from '../errors/codes.ts';
export type { Problem } from '../errors/error.ts';
export { goneOrHidden, orAbsent } from '../http/absent.ts';
export type { CredentialSpec } from '../http/credential.ts';
export type { ProviderHttp, ProviderRequest } from '../http/request.ts';

export type { Params, PlanValue, ProviderBlock, ReleaseContext, Scalar } from '../model/config/plan.ts';
export type { Access } from '../model/op/access.ts';
export type { Connection, OpCall } from '../model/op/call.ts';
export type { DatabaseAddress, DatabaseLocation, DatabaseOp } from '../model/op/database.ts';
export type { CopyProgress, CopyRequest, CopySource, DatabaseCopies, DatabaseCopy } from '../model/op/database-copy.ts';
export type { AdoptedLine, Op, OutputSpec } from '../model/op/op.ts';
export type {
  Applied,
  FieldChange,
  LiveResource,
  OriginalComparison,
  Outputs,
  Previous,
  Reading,
  Remembered,
  ResourceChange,
} from '../model/op/resource.ts';
export {
  fieldHashes,
  isValue,
  type Resolved,
  type ResolvedParams,
  type ShownValue,
  type ShownValue as Side,
  shownValueOf,
  shownValueOf as sideOf,
  type Value,
} from '../model/op/value.ts';
export { invalid, keyText, known, manyValues, oneValue } from '../plan/params/param.ts';
export { scalar, templated, value } from '../plan/value-forms.ts';
export type { PluginSecretSource, SecretRequest } from '../secrets/plugin-source.ts';
export { refusedAsExisting } from './http/refused-create.ts';
export { path } from './http/requests.ts';
export { stateDigest } from './params/digest.ts';

// These two have explicit types, so that the published declarations need no Node.js types.
export const sha256: (data: string | Uint8Array) => string = hexSha256;

/** An expected failure with an error code. A custom op may give it any details. */
export const LockkeeperError: new (problem: Problem, options?: ErrorOptions) => CheckedError = CheckedError<Code>;
export type LockkeeperError = CheckedError;

// A plugin may bundle its own copy of this module. Each copy must recognize the errors of the others.
Object.defineProperty(CheckedError, Symbol.hasInstance, {
  configurable: true,
  value(this: unknown, thrown: Partial<CheckedError> | undefined): boolean {
    if (Function.prototype[Symbol.hasInstance].call(this, thrown)) return true;
    return (
      this === CheckedError && thrown?.name === 'LockkeeperError' && Object.hasOwn(codes, thrown.problem?.code ?? '')
    );
  },
});
