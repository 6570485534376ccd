import { createTestCa, TEST_CLUSTER_ID, type TestCaOptions } from '@lictor/pki/testing';
import { until } from '../../support/process.ts';
import { type ProxyKind, TestMesh } from './mesh.ts';

/** Each datacenter has its own CA, so two trust each other only when they are given the same root. */
export async function sharedCaFlag({ keyType = 'ec', keyBits = 256 }: TestCaOptions = {}): Promise<string> {
  const ca = await createTestCa({ nowMs: Date.now() - 3_600_000, keyType, keyBits });
  const root = `private_key = ${JSON.stringify(ca.signer.key.pem.reveal())} root_cert = ${JSON.stringify(ca.rootPem)}`;
  return `-hcl=connect { ca_config { cluster_id = "${TEST_CLUSTER_ID}" private_key_type = "${keyType}" private_key_bits = ${keyBits} ${root} } }`;
}

/** Starts dc1 and dc2, joined by WAN gossip. */
export async function startDatacenters(kind: ProxyKind, key?: TestCaOptions): Promise<[TestMesh, TestMesh]> {
  const ca = await sharedCaFlag(key);
  const [dc1, dc2] = await Promise.all([TestMesh.startWith(kind, ca), TestMesh.startWith(kind, ca, '-datacenter=dc2')]);
  await dc2.put(`/v1/agent/join/127.0.0.1:${dc1.agent.ports['serf-wan']}?wan=true`);
  await until(async () => (await dc1.agent.json<string[]>('/v1/catalog/datacenters')).length === 2, 'the datacenters know each other');
  return [dc1, dc2];
}
