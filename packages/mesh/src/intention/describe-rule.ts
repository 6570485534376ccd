/** Finds the names in a reason that `describeIntention` has written. */
const NAMES_IN_REASON = /intention: (?:peer\((?<peer>.+?)\)\/)?[^/]*\/(?<source>.+?) => [^/]*\/(?<destination>.+?) \(ID: /;
const NAMES_IN_ID = /^(?<destination>[^/]+)\/(?:peer\((?<peer>.+?)\)\/)?(?<source>.+)$/;

/**
 * Names the rule behind a decision in the direction of its calls: `web → billing`, or `default policy`. A rule's ID begins with the
 * destination, and that of the deprecated API is a UUID, so neither is fit to be read.
 */
export function describeRule({ Rule, Reason = '' }: { readonly Rule?: string | undefined; readonly Reason?: string }, arrow = '→'): string {
  if (!Rule) return 'default policy';
  const names = (NAMES_IN_ID.exec(Rule) ?? NAMES_IN_REASON.exec(Reason))?.groups;
  if (names === undefined) return Rule;
  const { peer, source, destination } = names;
  return `${peer === undefined ? '' : `peer:${peer}/`}${source} ${arrow} ${destination}`;
}
