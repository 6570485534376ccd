const MAX_POLICY_NAME_LENGTH = 128;

/** Returns the rule that the name of a policy breaks, in Consul's words. */
export function policyNameFault(name: string): string | undefined {
  if (name.length > MAX_POLICY_NAME_LENGTH) return `Length must be greater than 0 and less than ${MAX_POLICY_NAME_LENGTH}`;
  if (/^(?:builtin)?\//i.test(name)) return "Names cannot be prefixed with '/' or 'builtin/'";
  return /^[\w-]+(?:\/[\w-]*)?$/.test(name) ? undefined : "Only alphanumeric characters, a single '/', '-' and '_' are allowed";
}

/** Returns the rule that the name of a role breaks, in Consul's words. */
export function roleNameFault(name: string): string | undefined {
  return /^[\w-]{1,256}$/.test(name) ? undefined : "Only alphanumeric characters, '-' and '_' are allowed";
}
