import type { ApiToken } from '@lictor/sdk';
import { formatGoTime } from '../../../text/dates.ts';
import { type Field, fieldLines, grantLines, metaFields } from '../shared/output.ts';

const LABEL_WIDTH = 18;

export function renderToken(token: ApiToken, showsMeta: boolean): string[] {
  return [...tokenFields(token, showsMeta), ...grantLines(token), ''];
}

export function renderTokenList(tokens: readonly ApiToken[], showsMeta: boolean): string[] {
  return tokens.flatMap((token) => renderToken(token, showsMeta));
}

export function tokenFields(token: ApiToken, showsMeta: boolean): string[] {
  const fields: Field[] = [
    ['AccessorID', token.AccessorID],
    ['SecretID', token.SecretID],
    ['Description', token.Description],
    ['Local', token.Local],
    ['Auth Method', token.AuthMethod ? `${token.AuthMethod} (Namespace: )` : undefined],
    ['Create Time', formatGoTime(token.CreateTime)],
    ['Expiration Time', token.ExpirationTime ? formatGoTime(token.ExpirationTime) : undefined],
    ...metaFields(token, showsMeta),
  ];
  return fieldLines(fields, LABEL_WIDTH);
}
