/** The form in which keys are compared. It ignores case, as Go does for JSON, and underscores, because Consul's files use snake_case. */
export function foldKey(key: string): string {
  return key.toLowerCase().replaceAll('_', '');
}
