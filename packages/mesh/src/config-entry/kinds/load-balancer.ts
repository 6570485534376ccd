import { rejected, type schema } from '@lictor/protocol/internal';
import { boolean, integer, list, nanoseconds, object, pointer, string, toggle } from '../../fields.ts';
import { quote, rejectedAt } from '../../problems.ts';

export const loadBalancer = object({
  Policy: string(),
  RingHashConfig: toggle(object({ MinimumRingSize: integer(), MaximumRingSize: integer() })),
  LeastRequestConfig: toggle(object({ ChoiceCount: integer() })),
  HashPolicies: list(
    object({
      Field: string(),
      FieldValue: string(),
      CookieConfig: pointer(object({ Session: boolean(), TTL: nanoseconds(), Path: string() })),
      SourceIP: boolean(),
      Terminal: boolean(),
    }),
  ),
});
export type LoadBalancer = schema.Infer<typeof loadBalancer>;

const POLICIES = ['', 'random', 'round_robin', 'least_request', 'ring_hash', 'maglev'];
const HASH_POLICIES = ['ring_hash', 'maglev'];
const HASH_FIELDS = ['header', 'cookie', 'query_parameter'];

/** @throws LictorError `rejected` */
export function validateLoadBalancer(balancer: LoadBalancer): void {
  const policy = quote(balancer.Policy);
  if (!POLICIES.includes(balancer.Policy)) throw rejected(`Bad LoadBalancer policy: ${policy} is not supported`);
  if (balancer.Policy !== 'ring_hash' && balancer.RingHashConfig !== undefined) {
    throw rejected(`Bad LoadBalancer configuration. RingHashConfig specified for incompatible load balancing policy ${policy}`);
  }
  if (balancer.Policy !== 'least_request' && balancer.LeastRequestConfig !== undefined) {
    throw rejected(`Bad LoadBalancer configuration. LeastRequestConfig specified for incompatible load balancing policy ${policy}`);
  }
  if (!HASH_POLICIES.includes(balancer.Policy) && balancer.HashPolicies.length > 0) {
    throw rejected(`Bad LoadBalancer configuration: HashPolicies specified for non-hash-based Policy: ${policy}`);
  }
  balancer.HashPolicies.forEach((hash, index) => {
    const problem = findHashPolicyProblem(hash);
    if (problem !== undefined) throw rejectedAt(['HashPolicies', index], `Bad LoadBalancer HashPolicy[${index}]: ${problem}`);
  });
}

function findHashPolicyProblem(hash: LoadBalancer['HashPolicies'][number]): string | undefined {
  const field = quote(hash.Field);
  if (hash.Field !== '' && !HASH_FIELDS.includes(hash.Field)) return `${field} is not a supported field`;
  if (hash.SourceIP && hash.Field !== '') return `A single hash policy cannot hash both a source address and a ${field}`;
  if (hash.SourceIP && hash.FieldValue !== '') return 'A FieldValue cannot be specified when hashing SourceIP';
  if (hash.Field !== '' && hash.FieldValue === '') return `Field ${field} was specified without a FieldValue`;
  if (hash.FieldValue !== '' && hash.Field === '') return 'FieldValue requires a Field to apply to';
  if (hash.CookieConfig === undefined) return undefined;
  if (hash.Field !== 'cookie') return `cookie_config provided for ${field}`;
  return hash.CookieConfig.Session && hash.CookieConfig.TTL !== 0 ? 'a session cookie cannot have an associated TTL' : undefined;
}

export function validateLocalityMode(mode = ''): void {
  if (['', 'none', 'failover'].includes(mode)) return;
  throw rejectedAt(['PrioritizeByLocality', 'Mode'], `Bad PrioritizeByLocality mode: ${quote(mode)} is not one of "none" and "failover"`);
}
