export { type CanonicalPath, canonicalisePath, spellRulePath } from './canonical-path.ts';
export {
  type CanonicalisationResult,
  type CanonicalRequest,
  canonicaliseRequest,
  type RawRequest,
} from './canonical-request.ts';
