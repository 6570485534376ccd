import type { Fault, Language } from './language.ts';

/** Each parser is fetched when a text first needs it. HCL has none, because keys also hold its second version, which Lictor does not read. */
const PARSERS: Partial<Record<Language, () => Promise<(text: string) => Fault | undefined>>> = {
  json: async () => (await import('./json.ts')).findJsonFault,
  yaml: async () => (await import('./yaml.ts')).findYamlFault,
};

/** Returns the first fault of a text, `valid`, or undefined for a text that is empty or of a language that is not checked. */
export async function checkSyntax(language: Language, text: string): Promise<Fault | 'valid' | undefined> {
  const load = PARSERS[language];
  if (load === undefined || text.trim() === '') return undefined;
  return (await load())(text) ?? 'valid';
}
