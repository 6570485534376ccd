import { useLayoutEffect } from 'preact/hooks';

/** The number of editors with changes that are not saved. */
let drafts = 0;

/** Makes the UI ask before it leaves the page, while the component has a draft. */
export function useDraftGuard(isEdited: boolean): void {
  useLayoutEffect(() => {
    if (!isEdited) return undefined;
    drafts++;
    return () => void drafts--;
  }, [isEdited]);
}

export function hasDraft(): boolean {
  return drafts > 0;
}

/** Asks the user before an unsaved draft is discarded. A change of the address or of the token unmounts the page, so both call this. */
export function mayLeavePage(): boolean {
  return !hasDraft() || confirm('Discard the changes that you have not saved?');
}
