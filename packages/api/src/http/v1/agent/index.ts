import { agentChecksRoutes } from './checks.ts';
import { createAgentConnectRoutes } from './connect.ts';
import { agentDoctorRoutes } from './doctor.ts';
import { agentSecretUsageRoutes } from './secret-usage.ts';
import { agentHealthRoutes } from './health.ts';
import { agentLifecycleRoutes } from './lifecycle.ts';
import { agentTelemetryRoutes } from './telemetry.ts';
import { agentProxiesRoutes } from './proxies.ts';
import { agentSelfRoutes } from './self.ts';
import { agentServiceRoutes } from './service.ts';

/** /v1/agent: endpoints that this agent answers by itself. */
export const createAgentRoutes = () => [
  ...agentSelfRoutes,
  ...agentLifecycleRoutes,
  ...agentTelemetryRoutes,
  ...agentServiceRoutes,
  ...agentHealthRoutes,
  ...agentChecksRoutes,
  ...createAgentConnectRoutes(),
  ...agentDoctorRoutes,
  ...agentSecretUsageRoutes,
  ...agentProxiesRoutes,
];
