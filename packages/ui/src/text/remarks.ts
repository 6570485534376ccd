/** What a form says below a field. A problem takes the place of the hint, and keeps the form from being submitted. */
export interface Remarks {
  readonly hint?: string | undefined;
  readonly problem?: string | undefined;
}
