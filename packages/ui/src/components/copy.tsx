import { useState } from 'preact/hooks';

export function CopyButton({ label, text }: { label: string; text: string }) {
  const [outcome, setOutcome] = useState<string>();
  return (
    <button
      type="button"
      aria-live="polite"
      onBlur={() => setOutcome(undefined)}
      onClick={() =>
        void copy(text).then(
          () => setOutcome('Copied'),
          () => setOutcome('The browser has refused to copy'),
        )
      }
    >
      {outcome ?? label}
    </button>
  );
}

async function copy(text: string): Promise<void> {
  if (isSecureContext) return navigator.clipboard.writeText(text);
  // Agents often serve plain HTTP, where browsers offer only the older interface.
  const provide = (event: ClipboardEvent): void => {
    event.clipboardData?.setData('text/plain', text);
    event.preventDefault();
  };
  document.addEventListener('copy', provide);
  const isCopied = document.execCommand('copy');
  document.removeEventListener('copy', provide);
  if (!isCopied) throw new Error('not copied');
}
