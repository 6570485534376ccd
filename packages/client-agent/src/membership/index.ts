export { findServers, joinTargets, retryJoin } from './retry-join.ts';
export { memberName, memberTags } from './member-tags.ts';
export { AgentMembership, type MembershipDeps, toApiCoordinate } from './membership.ts';
