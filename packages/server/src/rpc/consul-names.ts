import type { RpcMethod } from '@lictor/protocol/internal';

const RENAMED: { readonly [M in RpcMethod]?: string } = {
  'ACL.Bootstrap': 'ACL.BootstrapTokens',
  'ACL.ResolveToken': 'ACL.TokenRead',
  'ACL.TokenSelf': 'ACL.TokenRead',
  'Catalog.VirtualIp': 'Catalog.VirtualIPForService',
  'Event.Fire': 'Internal.EventFire',
  'Intention.Create': 'Intention.Apply',
  'Intention.Delete': 'Intention.Apply',
  'Intention.DeleteExact': 'Intention.Apply',
  'Intention.GetExact': 'Intention.Get',
  'Intention.Update': 'Intention.Apply',
  'Intention.UpsertExact': 'Intention.Apply',
  'Intention.Upstreams': 'Internal.IntentionUpstreams',
  'Operator.Keyring': 'Internal.KeyringOperation',
  'PreparedQuery.Create': 'PreparedQuery.Apply',
  'PreparedQuery.Delete': 'PreparedQuery.Apply',
  'PreparedQuery.Update': 'PreparedQuery.Apply',
  'Session.Create': 'Session.Apply',
  'Session.Destroy': 'Session.Apply',
};

/** The name of a method in the labels of metrics: that of Consul's method for the same job, by which dashboards select. */
export function consulNameOf(method: RpcMethod): string {
  return RENAMED[method] ?? method;
}
