import type { CreateGateway } from './gateway.ts';

/** The gateways that the built-in proxy runs, by the kind of their registration. */
export const GATEWAY_KINDS: Readonly<Record<string, CreateGateway>> = {};
