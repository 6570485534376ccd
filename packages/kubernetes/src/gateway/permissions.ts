import { GROUP } from '../common/names.ts';
import { EXPERIMENTAL_GROUP } from './objects.ts';

const GATEWAY_API = ['gateway.networking.k8s.io'];
const WITH_STATUS = ['gateways', 'listenersets', 'httproutes', 'grpcroutes', 'tlsroutes', 'tcproutes', 'backendtlspolicies'];
const FOLLOW = ['list', 'watch'];

/** What the controller of the Gateway API may do. It asks only for Secrets of the type `kubernetes.io/tls`, which a role cannot express. */
export const GATEWAY_PERMISSIONS = {
  cluster: [
    { apiGroups: GATEWAY_API, resources: ['gatewayclasses'], verbs: [...FOLLOW, 'create'] },
    { apiGroups: [EXPERIMENTAL_GROUP], resources: ['xmeshes'], verbs: [...FOLLOW, 'create'] },
    { apiGroups: [EXPERIMENTAL_GROUP], resources: ['xmeshes/status'], verbs: ['patch'] },
    { apiGroups: GATEWAY_API, resources: [...WITH_STATUS, 'referencegrants'], verbs: FOLLOW },
    {
      apiGroups: GATEWAY_API,
      resources: ['gatewayclasses', ...WITH_STATUS].map((plural) => `${plural}/status`),
      verbs: ['patch'],
    },
    {
      apiGroups: [GROUP],
      resources: ['gatewayclassconfigs', 'gatewaypolicies', 'meshservices', 'routeauthfilters', 'routeretryfilters', 'routetimeoutfilters'],
      verbs: FOLLOW,
    },
    { apiGroups: [GROUP], resources: ['gatewaypolicies/status', 'routeauthfilters/status'], verbs: ['patch'] },
    { apiGroups: [''], resources: ['namespaces'], verbs: ['get'] },
    { apiGroups: [''], resources: ['configmaps', 'namespaces', 'pods', 'secrets'], verbs: FOLLOW },
    { apiGroups: [''], resources: ['services', 'serviceaccounts'], verbs: [...FOLLOW, 'create', 'patch', 'delete'] },
    { apiGroups: ['discovery.k8s.io'], resources: ['endpointslices'], verbs: FOLLOW },
    { apiGroups: ['apps'], resources: ['deployments'], verbs: [...FOLLOW, 'create', 'patch', 'delete'] },
  ],
  namespace: [],
};
