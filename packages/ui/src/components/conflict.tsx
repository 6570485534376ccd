import { Diff } from './diff.tsx';
import { Notice } from './values.tsx';

interface Props {
  /** The version that the draft began with, and the one that the servers have now. */
  readonly base: string;
  readonly stored: string;
  readonly isDeleted?: boolean;
  readonly advice?: string;
  readonly onContinue: () => void;
}

/** Shows what another writer has changed. Until the user continues from there, the editor must write against its base, which fails. */
export function Conflict({ base, stored, isDeleted, advice = 'The fields that you have edited will replace theirs.', onContinue }: Props) {
  return (
    <Notice tone="warn">
      <div class="stack">
        <p>
          It was {isDeleted ? 'deleted' : 'changed'} while you were editing. {advice}
        </p>
        <Diff before={base} after={stored} />
        <div>
          <button type="button" onClick={onContinue}>
            Continue from this version
          </button>
        </div>
      </div>
    </Notice>
  );
}
