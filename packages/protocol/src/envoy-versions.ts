/** The releases of Envoy that Lictor supports, newest first. Any patch of these releases works. */
export const ENVOY_VERSIONS: readonly string[] = ['1.40.0', '1.39.0', '1.38.0', '1.37.0', '1.36.4'];

/**
 * Returns a warning for an unsupported version of Envoy, or undefined. No version is refused, because Envoy itself rejects what it does not
 * understand.
 */
export function envoyVersionWarning(version: string): string | undefined {
  const releases = ENVOY_VERSIONS.map(releaseOf);
  if (releases.includes(releaseOf(version))) return undefined;
  return `Envoy ${version} is not among the supported versions, ${releases.at(-1)} to ${releases[0]}`;
}

function releaseOf(version: string): string {
  return version.split('.', 2).join('.');
}
