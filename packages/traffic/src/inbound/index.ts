export { GuardedExchange } from './guarded-exchange.ts';
export { InboundRules, type InboundRulesDeps } from './rules.ts';
export { InboundSettings } from './settings.ts';

export { forwardClientCert } from './client-cert.ts';
export { stripInternalHeaders } from './internal-headers.ts';
