const HIDDEN = '<hidden>';
/** A secret of this length is part of no other name by chance. */
const UNIQUE_LENGTH = 12;
/** Such a secret, as `root`, is also an ordinary word or number. Hiding it would damage the text, and give the secret away by the gaps. */
const ORDINARY = /^(?:.{0,3}|[a-z]{4,5})$/is;
/** The characters of names and paths. A dot counts only between two of them, because it also ends a sentence. */
const ENDS_IN_NAME = /[\w/-]\.?$/;
const BEGINS_IN_NAME = /^\.?[\w/-]/;

/** Hides secrets that another program has repeated in a text. A short one is hidden only where it stands alone, so that paths stay whole. */
export function hideInText(text: string, secrets: readonly string[]): string {
  // The longest come first, so that a secret which contains another one is hidden as a whole.
  const sought = secrets.filter((secret) => !ORDINARY.test(secret)).toSorted((a, b) => b.length - a.length);
  return sought.reduce(hideOne, text);
}

function hideOne(text: string, secret: string): string {
  return text.replaceAll(secret, (_found, at: number) => {
    const end = at + secret.length;
    const isInName = ENDS_IN_NAME.test(text.slice(Math.max(0, at - 2), at)) || BEGINS_IN_NAME.test(text.slice(end, end + 2));
    return isInName && secret.length < UNIQUE_LENGTH ? secret : HIDDEN;
  });
}

/** Replaces the password of a URL, as Go does. Any other text stays as it is. */
export function hideUrlPassword(url: string): string {
  return url.replace(/^([^/]*\/\/[^/?#:]*):[^/?#]*@/, '$1:***@');
}
