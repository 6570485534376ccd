export { type AgentTls, type AgentTlsIssuer, createAgentTlsIssuer, createGossipKey } from './credentials.ts';
