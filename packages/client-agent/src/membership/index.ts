export { findServers } from './find-servers.ts';
export { joinTargets } from './join-targets.ts';
export { retryJoin } from './retry-join.ts';
export { memberName, memberTags } from './member-tags.ts';
export { AgentMembership, type MembershipDeps, toApiCoordinate } from './membership.ts';
