export type { Authorizer } from './acl/authorizer.ts';
export { parseRules } from './acl/parse-rules.ts';
export type { PolicyRule } from './acl/rule.ts';
export {
  type CanonicalisationResult,
  canonicaliseRequest,
  type CanonicalRequest,
  type RawRequest,
} from './canonical-request/canonical-request.ts';
export { encodeConfigEntry, parseConfigEntry } from './config-entry/parse.ts';
export { compileChain } from './discovery-chain/compile.ts';
export { ChainError, type ConfigEntryLookup } from './discovery-chain/entries.ts';
export type { ChainInput } from './discovery-chain/resolvers.ts';
export { compileFilter, type Filter } from './filter/compile.ts';
export type { FilterType } from './filter/field-type.ts';
export { FilterError } from './filter/filter-error.ts';
export { type CompiledIntentions, compileIntentions } from './intention/compile.ts';
export type { Decision, IntentionSource, Verdict } from './intention/decision.ts';
export type { ServiceIntentions } from './intention/entry-schema.ts';
export { intentionsOfEntry } from './intention/entry.ts';
export { type DefaultPolicy, evaluateIntention, type EvaluationInput } from './intention/evaluate.ts';
export { type NormalisedService, normaliseService } from './service/normalise.ts';
export { validateService } from './service/validate-definition.ts';
export * from './deprecated.ts';
