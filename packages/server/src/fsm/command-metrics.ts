import type { MetricLabels } from '@lictor/base';

interface CommandMetric {
  readonly name: string;
  readonly labels?: MetricLabels;
}

/** Consul's metrics by command type. A fixed table, so that a log entry can never create a metric. */
export const COMMAND_METRICS: ReadonlyMap<string, CommandMetric> = new Map<string, CommandMetric>([
  ['acl.auth-method.delete', { name: 'fsm.acl.authmethod', labels: { op: 'delete' } }],
  ['acl.auth-method.set', { name: 'fsm.acl.authmethod', labels: { op: 'upsert' } }],
  ['acl.binding-rule.delete', { name: 'fsm.acl.bindingrule', labels: { op: 'delete' } }],
  ['acl.binding-rule.set', { name: 'fsm.acl.bindingrule', labels: { op: 'upsert' } }],
  ['acl.bootstrap', { name: 'fsm.acl.token' }],
  ['acl.policy.delete', { name: 'fsm.acl.policy' }],
  ['acl.policy.set', { name: 'fsm.acl.policy' }],
  ['acl.role.delete', { name: 'fsm.acl.role' }],
  ['acl.role.set', { name: 'fsm.acl.role' }],
  ['acl.token.delete', { name: 'fsm.acl.token' }],
  ['acl.token.reap', { name: 'fsm.acl.token' }],
  ['acl.token.set', { name: 'fsm.acl.token' }],
  ['autopilot.set-config', { name: 'fsm.autopilot' }],
  ['catalog.deregister', { name: 'fsm.deregister' }],
  ['catalog.register', { name: 'fsm.register' }],
  ['config-entry.apply', { name: 'fsm.config_entry' }],
  ['config-entry.delete', { name: 'fsm.config_entry' }],
  ['connect-ca.delete-provider-record', { name: 'fsm.ca', labels: { op: 'delete-provider-state' } }],
  ['connect-ca.leaf-issued', { name: 'fsm.ca.leaf', labels: { op: 'increment-index' } }],
  ['connect-ca.next-serial', { name: 'fsm.ca', labels: { op: 'increment-provider-serial' } }],
  ['connect-ca.set-config', { name: 'fsm.ca', labels: { op: 'set-config' } }],
  ['connect-ca.set-provider-record', { name: 'fsm.ca', labels: { op: 'set-provider-state' } }],
  ['connect-ca.set-roots', { name: 'fsm.ca', labels: { op: 'set-roots' } }],
  ['connect-ca.set-roots-and-config', { name: 'fsm.ca', labels: { op: 'set-roots-config' } }],
  ['coordinate.batch-update', { name: 'fsm.coordinate.batch-update' }],
  ['feature-level.raise', { name: 'fsm.system_metadata', labels: { op: 'upsert' } }],
  ['intention.apply', { name: 'fsm.intention' }],
  ['kv.apply', { name: 'fsm.kvs' }],
  ['peering.remove', { name: 'fsm.peering', labels: { op: 'delete' } }],
  ['peering.write', { name: 'fsm.peering', labels: { op: 'write' } }],
  ['prepared-query.delete', { name: 'fsm.prepared-query' }],
  ['prepared-query.set', { name: 'fsm.prepared-query' }],
  ['session.create', { name: 'fsm.session' }],
  ['session.destroy', { name: 'fsm.session' }],
  ['tombstone.reap', { name: 'fsm.tombstone' }],
  ['txn.apply', { name: 'fsm.txn' }],
]);
