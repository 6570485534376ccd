import type { IconNode } from 'lucide';
import { h } from 'preact';

/** An icon of the set `lucide`, in the size and colour of the text around it. Without a label it is a decoration that screen readers skip. */
export function Icon({ of, label }: { of: IconNode; label?: string | undefined }) {
  return (
    <svg class="icon" viewBox="0 0 24 24" role="img" aria-label={label} aria-hidden={label === undefined}>
      {of.map(([tag, attributes]) => h(tag, attributes))}
    </svg>
  );
}

export function IconButton({ icon, label, onClick }: { icon: IconNode; label: string; onClick: () => void }) {
  return (
    <button type="button" aria-label={label} title={label} onClick={onClick}>
      <Icon of={icon} />
    </button>
  );
}
