export { type Authorizer, parseRules, type PolicyRule } from './acl/index.ts';
export { type CanonicalisationResult, canonicaliseRequest, type CanonicalRequest, type RawRequest } from './canonical-request/index.ts';
export { encodeConfigEntry, parseConfigEntry } from './config-entry/index.ts';
export { ChainError, type ChainInput, compileChain, type ConfigEntryLookup } from './discovery-chain/index.ts';
export { compileFilter, type Filter, FilterError, type FilterType } from './filter/index.ts';
export {
  type CompiledIntentions,
  compileIntentions,
  type Decision,
  type DefaultPolicy,
  evaluateIntention,
  type EvaluationInput,
  intentionsOfEntry,
  type IntentionSource,
  type ServiceIntentions,
  type Verdict,
} from './intention/index.ts';
export { type NormalisedService, normaliseService, validateService } from './service/index.ts';
export * from './deprecated.ts';
