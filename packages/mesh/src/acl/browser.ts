// The checks that the web UI's forms share with the servers. They have an entry of their own, so that only those forms fetch the parser.
export { policyNameFault, roleNameFault } from './names.ts';
export { parsePolicy } from './parse-rules.ts';
export { isIdentityName, POLICY_TEMPLATES } from './templates.ts';
