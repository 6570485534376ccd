import { mayReadInstance, visible } from '../../queries/acl.ts';
import { findMeshGateways } from '../../queries/peering-addresses.ts';
import type { ReadEndpoints } from '../types.ts';

/** A datacenter's own part of the federation states. The agent that is asked collects the parts of all datacenters. */
export const federationStateReads = {
  'FederationState.Get': (reader) => findMeshGateways(reader),
  'FederationState.MeshGateways': (reader, _request, context) =>
    visible(context, findMeshGateways(reader), ({ Node, Service }) => mayReadInstance(context.authorizer, Node.Node, Service.Service)),
} satisfies ReadEndpoints;
