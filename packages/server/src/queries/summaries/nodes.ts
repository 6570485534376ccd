import { flatMapInSteps, type Steps } from '@lictor/base';
import { healthCheck, type JsonText, type Node, type NodeInfo, nodeService, schema } from '@lictor/protocol/internal';
import { checksTable } from '../../state/tables/checks.ts';
import { keyPrefix } from '../../state/tables/keys.ts';
import { nodesTable } from '../../state/tables/nodes.ts';
import { servicesTable } from '../../state/tables/services.ts';
import type { StateReader } from '../../state/types.ts';
import { isHidden, mayReadCheck, type ReadContext, visible } from '../acl.ts';

const serviceJson = schema.encoder(nodeService, 'catalog');
const checkJson = schema.encoder(healthCheck, 'catalog');

/** The nodes that the caller may read, by name. With a peer, the reader and the context have to be those of that peer. */
export function listNodes(
  reader: StateReader,
  peer: string,
  context: ReadContext,
  matches: (node: NodeInfo) => boolean,
): Steps<JsonText<NodeInfo>[]> {
  return flatMapInSteps(reader.scan(nodesTable), (node) =>
    isHidden(context, 'node', node.Node) ? [] : [describeNode(reader, node, peer, context)].filter(matches).map(encodeNodeInfo),
  );
}

export function describeNode(reader: StateReader, node: Node, peer: string, context: ReadContext): NodeInfo {
  const { authorizer } = context;
  const prefix = keyPrefix(node.Node);
  return {
    ID: node.ID,
    Node: node.Node,
    Address: node.Address,
    TaggedAddresses: node.TaggedAddresses,
    Meta: node.Meta,
    Services: visible(context, [...reader.scan(servicesTable, prefix)], ({ Service }) => authorizer.allows('service', Service, 'read')),
    Checks: visible(context, [...reader.scan(checksTable, prefix)], (check) => mayReadCheck(authorizer, check)),
    ...(peer !== '' && { PeerName: peer }),
  };
}

/** Services and checks have the form of the catalog's endpoints, except that missing tags are `null`. */
export function encodeNodeInfo(node: NodeInfo): JsonText<NodeInfo> {
  const Services = node.Services.map((service) =>
    Object.assign(serviceJson(service) as object, service.Tags.length === 0 && { Tags: null }),
  );
  const Checks = node.Checks.map((check) => {
    const json = checkJson(check) as { ServiceTags: unknown; Definition: { H2PingUseTLS: unknown } };
    if (check.ServiceTags.length === 0) json.ServiceTags = null;
    // `H2PingUseTLS` defaults to true in checks of every type, so it is shown only for H2PING checks.
    if (!check.Definition.H2PING) json.Definition.H2PingUseTLS = undefined;
    return json;
  });
  return JSON.stringify({ ...node, Services, Checks });
}
