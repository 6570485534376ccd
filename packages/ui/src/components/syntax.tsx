import { useEffect, useState } from 'preact/hooks';
import { choice } from '../api/location.ts';
import { checkSyntax } from '../text/syntax/check.ts';
import { describeFault, detectLanguage, type Fault, LANGUAGES, type Language } from '../text/syntax/language.ts';
import { Select } from './fields.tsx';
import { Notice } from './values.tsx';

type SyntaxResult = Awaited<ReturnType<typeof checkSyntax>>;

/** The language of a named text: the one that the address has, or else the detected one. */
export function syntaxOf(name: string, text: string): readonly [Language, (language: Language) => void] {
  return choice('syntax', LANGUAGES, detectLanguage(name, text));
}

export function SyntaxSelect({ name, text }: { name: string; text: string }) {
  const [language, choose] = syntaxOf(name, text);
  return (
    <div class="beside">
      <Select label="Syntax" value={language} onChange={choose} options={LANGUAGES} />
    </div>
  );
}

/** Checks a text once it has not changed for `delayMs`. Until then the last result stands, so that it does not flicker during typing. */
export function useSyntaxCheck(language: Language, text: string, delayMs = 0): SyntaxResult {
  const [checked, setChecked] = useState<{ readonly language: Language; readonly result: SyntaxResult }>();
  useEffect(() => {
    let isCurrent = true;
    const check = async (): Promise<void> => {
      // The check is only advice, so a parser that cannot be fetched must not stop the user.
      const result = await checkSyntax(language, text).catch(() => undefined);
      if (isCurrent) setChecked({ language, result });
    };
    const timer = setTimeout(() => void check(), delayMs);
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [language, text]);
  return checked?.language === language ? checked.result : undefined;
}

export function faultIn(result: SyntaxResult): Fault | undefined {
  return result === 'valid' ? undefined : result;
}

export function SyntaxWarning({ language, fault }: { language: Language; fault: Fault | undefined }) {
  if (fault === undefined) return null;
  return (
    <Notice tone="warn">
      <p role="status">
        Programs may fail to read this as {LANGUAGES[language]}. {describeFault(fault)}
      </p>
    </Notice>
  );
}
