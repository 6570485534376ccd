import { isLinkLocal, type ResolveHost, resolveHostNow } from '@lictor/base/system';
import type { ProbeContext } from './context.ts';

/** Returns the resolver for a check's target. */
export function resolverOf({ refuseLinkLocal }: ProbeContext): ResolveHost {
  return refuseLinkLocal ? refusingLinkLocal(resolveHostNow) : resolveHostNow;
}

/** Removes link-local addresses after resolution, so that no name can lead to one (CVE-2022-29153: SSRF through checks). */
export function refusingLinkLocal(resolve: ResolveHost): ResolveHost {
  return async (host) => {
    const allowed = (await resolve(host)).filter((address) => !isLinkLocal(address));
    if (allowed.length === 0) throw new Error(refusalOf(host));
    return allowed;
  };
}

/** Returns the error text for a link-local IP address, or undefined. Node calls no lookup function for a target that is an IP address. */
export function explainLinkLocal(host: string): string | undefined {
  return isLinkLocal(host) ? refusalOf(host) : undefined;
}

function refusalOf(host: string): string {
  return `dial tcp: ${host} is a link-local address, refused by check_refuse_link_local`;
}
