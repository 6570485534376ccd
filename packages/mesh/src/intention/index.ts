export { type CompiledIntentions, compileIntentions } from './compile.ts';
export { type Decision, type DecisionLayer, describeIntention, type IntentionSource, ruleIdOf, type Verdict } from './decision.ts';
export { describeRule } from './describe-rule.ts';
export { DEFAULT_REASONS, type DefaultPolicy, type EvaluationInput, evaluateIntention, strongestRules } from './evaluate.ts';
export { hasPathRule } from './permission.ts';
export { compareIntentions, intentionPrecedence, matchIntentions, sortIntentions } from './precedence.ts';
export { encodeIntention } from './encode.ts';
export {
  checkLegacyEditAllowed,
  createIntentionsEntry,
  decodeIntentionsEntry,
  deleteSource,
  deleteSourceById,
  encodeIntentionsEntry,
  intentionsOfEntry,
  updateSourceById,
  upsertSource,
} from './entry.ts';
export type { IntentionSourceFields, ServiceIntentions } from './entry-schema.ts';
export { exactSource, type LegacyIdentity, legacySource, parseIntentionName } from './request.ts';
export type { IntentionWriteMode } from './validate-entry.ts';
export { CLIENT_CERT_HEADER, meshGatewayUri, RELAYED_CALLER_PREFIX } from './relayed-caller.ts';
export { auditWarnings, isAudited, type TokenGuard, tokenGuardsOf, usesAudit } from './audit.ts';
export { AuditLog } from './audit-log.ts';
export { createDefaultRule, type MatchedRules, splitDefaultRule } from './default-rule.ts';
export { type ExplainedDecision, parseRequestSketch, type RequestSketch } from './explanation.ts';
export { suggestIntentions } from './suggest.ts';
