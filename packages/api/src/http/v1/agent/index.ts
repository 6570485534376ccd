import { agentChecksRoutes } from './checks.ts';
import { createAgentConnectRoutes } from './connect.ts';
import { agentDoctorRoutes } from './doctor/index.ts';
import { agentHealthRoutes } from './health.ts';
import { agentHostRoutes } from './host.ts';
import { agentLifecycleRoutes } from './lifecycle.ts';
import { agentMembersRoutes } from './members.ts';
import { agentMetricsRoutes } from './metrics.ts';
import { agentMonitorRoutes } from './monitor.ts';
import { agentProxiesRoutes } from './proxies.ts';
import { proxySnapshotRoutes } from './proxy-snapshot.ts';
import { agentSelfRoutes } from './self.ts';
import { agentServiceRoutes } from './service.ts';
import { agentServicesRoutes } from './services.ts';
import { agentTokenRoutes } from './token.ts';
import { agentTrafficRoutes } from './traffic.ts';

/** /v1/agent: endpoints that this agent answers by itself. */
export const createAgentRoutes = () => [
  ...agentSelfRoutes,
  ...agentHostRoutes,
  ...agentMembersRoutes,
  ...agentLifecycleRoutes,
  ...agentMetricsRoutes,
  ...agentMonitorRoutes,
  ...agentTokenRoutes,
  ...agentServicesRoutes,
  ...agentServiceRoutes,
  ...agentHealthRoutes,
  ...agentChecksRoutes,
  ...createAgentConnectRoutes(),
  ...agentDoctorRoutes,
  ...agentProxiesRoutes,
  ...proxySnapshotRoutes,
  ...agentTrafficRoutes,
];
