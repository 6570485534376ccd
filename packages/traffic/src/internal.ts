// The other packages of Lictor import these. They are no public API and may change in any release.
export { HTTP2_ONLY_CALLER } from './outbound/mixed-pool.ts';
export { ORIGINAL_PATH } from './http/read-request.ts';
export { compileVariable, truncated, type Variable, type VariableContext, type VariableSource } from './http/variables.ts';
export { type HeaderLimit, MAX_HEADER_BYTES } from './http/header-limits.ts';
